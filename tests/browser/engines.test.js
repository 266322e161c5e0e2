// The page plays in Firefox and WebKit. Neither is steered: a proxy adds a script, which reports back.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { subtitles, write } from './household.js';
import { FULL_ONLY, Node, WAIT_TIMEOUT_MS, clock, folder, killNodes, until } from './nodes.js';
import { startProxy } from './proxy.js';

/** Runs in the page, in place of the script that all pages have. */
async function playAndReport() {
  const report = (text) => fetch(`/report?${encodeURIComponent(text)}`);
  const waitFor = async (check) => {
    while (!check()) await new Promise((resolve) => setTimeout(resolve, 50));
  };
  window.addEventListener('error', ({ message }) => report(message));
  document.addEventListener('securitypolicyviolation', ({ violatedDirective }) => report(violatedDirective));

  const video = Object.assign(document.querySelector('video'), { muted: true });
  const pressKey = (key) => document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
  await waitFor(() => video.readyState >= video.HAVE_FUTURE_DATA);
  document.querySelector('media-play-button').click();
  await waitFor(() => video.currentTime > 1);

  for (const key of ['c', '5']) pressKey(key);
  const cue = () => [...video.textTracks].find((track) => track.mode === 'showing')?.activeCues[0];
  await waitFor(() => video.currentTime > video.duration / 2 + 1 && cue());
  const hasStyles = document.querySelector('media-play-button').shadowRoot.styleSheets.length > 0;
  report(`${video.videoWidth} wide, says ${cue().text}, styled: ${hasStyles}`);
}

function miniBrowser() {
  const libraries = join('/usr/lib', readdirSync('/usr/lib').find((name) => name.endsWith('-linux-gnu')));
  return join(libraries, readdirSync(libraries).find((name) => /^webkit2?gtk-/.test(name)), 'MiniBrowser');
}

test('other engines', FULL_ONLY, async (t) => {
  t.after(killNodes);
  write('film.en.srt', subtitles('Hello'));
  // At the default frame rate the first frame is so late that hls.js seeks to it, and WebKitGTK may hang in that seek.
  const file = await clock('film.mp4', 600, '-r 24');

  for (const [engine, command, ...args] of [
    ['Firefox', 'firefox-esr', '--headless', '--no-remote', '--profile', mkdtempSync(join(folder, 'firefox-'))],
    ['WebKit', 'xvfb-run', '--auto-servernum', miniBrowser(), '--autoplay-policy=allow'],
  ]) {
    await t.test(`${engine} plays, seeks and shows subtitles`, async (t) => {
      // Each engine has its own node, so that it does not resume where the other has stopped, with its subtitles.
      const node = await Node.create();
      const id = await node.upload(file);

      const reports = [];
      const proxy = await startProxy(t, node.url, ({ url }) => {
        if (url.startsWith('/report?')) reports.push(decodeURIComponent(url.split('?')[1]));
        return url.endsWith('/app.js') ? { status: 200, type: 'text/javascript', body: `(${playAndReport})()` } : undefined;
      });

      const env = { PATH: process.env.PATH, HOME: folder };
      const browser = spawn(command, [...args, `${proxy}/watch/${id}`], { env, detached: true, stdio: 'ignore' });
      t.after(() => process.kill(-browser.pid));
      await until(`a report of ${engine}`, () => reports.length, 2 * WAIT_TIMEOUT_MS);
      assert.deepEqual(reports, ['720 wide, says Hello, styled: true']);
    });
  }
});
