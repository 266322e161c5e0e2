// Chromium with hls.js or dash.js, and the players of the command line.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { chromium } from 'playwright-core';
import { IS_FULL, WAIT_TIMEOUT_MS, inRepo, killNodes, run, words } from './nodes.js';

// A name of the nodes that Chromium does not take for its own machine.
export const OTHER_MACHINE = 'library.test';
export const PLAYERS = ['hls.js', 'dash.js'];
// The shell is the same engine without windows and profiles, and takes a third less processor time.
const SHELL = 'chromium-headless-shell';
const WHOLE = ['chromium', 'chromium-browser'];
const onPath = (name) => process.env.PATH.split(':').map((dir) => join(dir, name));
let browser;

/** @param {{isWhole?: boolean}} options On a machine that has only loopback, WebRTC needs the whole browser. */
export const launch = ({ isWhole = IS_FULL } = {}) => chromium.launch({
  executablePath: (isWhole ? WHOLE : [SHELL, ...WHOLE]).flatMap(onPath).find(existsSync) ?? assert.fail('chromium is not on PATH'),
  args: ['--disable-gpu', '--disable-quic', '--disable-audio-output', '--autoplay-policy=no-user-gesture-required',
    '--use-fake-device-for-media-stream', '--use-fake-ui-for-media-stream', '--allow-loopback-in-peer-connection',
    `--host-resolver-rules=MAP ${OTHER_MACHINE} 127.0.0.2`],
});

// A test with a browser. Its nodes are killed at its end.
export const scenario = (name, options, body) => test(name, options, async (t) => {
  browser = await launch(options);
  await body(t).finally(() => Promise.all([browser.close(), killNodes()]));
});

// Runs `body` with a tab of a new profile. No script may throw, and nothing may violate the Content-Security-Policy.
export async function visit(options, body) {
  const [context, problems] = [await browser.newContext({ viewport: { width: 480, height: 640 }, ...options }), []];
  context.setDefaultTimeout(WAIT_TIMEOUT_MS);
  context.on('weberror', (error) => problems.push(error.error().stack));
  context.on('console', (message) => /Content.Security.Policy/.test(message.text()) && problems.push(message.text()));
  const result = await body(await context.newPage()).finally(() => context.close());
  assert.deepEqual(problems, []);
  return result;
}

// Runs `body` with a page that has begun to play: the real one for hls.js, a bare one for dash.js.
export const watch = (player, node, id, body) => visit({ bypassCSP: player === 'dash.js' }, async (page) => {
  await page.addInitScript({ path: inRepo('tests/browser/probe.js') });
  await page.goto(node.url + (player === 'hls.js' ? `/watch/${id}?t=0` : '/upload'));
  if (player === 'dash.js') await page.addScriptTag({ path: inRepo('tests/browser/node_modules/dashjs/dist/modern/umd/dash.all.min.js') });
  await page.evaluate(([url, ms]) => probe.start(url, ms), [`${node.url}/videos/${id}/manifest.mpd`, WAIT_TIMEOUT_MS]);
  const result = await body(page);
  assert.deepEqual(await page.evaluate(() => probe.errors), []);
  return result;
});

/**
 * A group of options in the player, with its menu opened.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} name
 */
export async function menu(page, name) {
  const group = page.getByRole('group', { name, exact: true });
  const opener = page.getByRole('button', { name: ['Audio', 'Subtitles'].includes(name) ? name : 'Settings', exact: true });
  // By keyboard, since the button fades out while a video plays.
  await opener.waitFor();
  if (await opener.getAttribute('aria-expanded') === 'false') await opener.press('Enter');
  return group;
}

/**
 * @param {import('playwright-core').Page} page
 * @param {string} name
 * @param {string | RegExp} option
 */
export const choose = async (page, name, option) =>
  (await menu(page, name)).getByRole('menuitemradio', { name: option, exact: true }).press('Enter');

// Each program must decode these kinds of tracks. ffplay exits with 0 whatever happens, so its filters tell.
export async function openOutside(url, kinds) {
  const programs = [
    ['ffprobe', '-v error -read_intervals %+5 -show_entries frame=media_type -of csv', { video: /frame,video/, audio: /frame,audio/ }],
    ['ffplay', '-autoexit -nostats -noframedrop -x 64 -y 64 -vf showinfo -af ashowinfo', { video: / iskey:/, audio: / nb_samples:/ }],
    ['mpv', '--no-config --ytdl=no --quiet --vo=null --ao=null --length=0.5', { video: /^VO: /m, audio: /^AO: /m }],
  ];
  for (const [name, args, signs] of programs) {
    let said = '';
    const running = run(name, [...words(args), url]);
    const hasDecoded = () => kinds.every((kind) => signs[kind].test(said));
    const isDone = () => name === 'ffplay' && hasDecoded();
    for (const output of [running.child.stdout, running.child.stderr]) {
      output.on('data', (text) => { said += text; if (isDone()) running.child.kill('SIGKILL'); });
    }
    await running.catch((error) => assert(isDone(), error.message + said.slice(-2000)));
    assert(hasDecoded(), `${name} ${url}: ${said.slice(-2000)}`);
  }
}
