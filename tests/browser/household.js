// Small videos in folders, and the steps that people take on the pages.
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { WAIT_TIMEOUT_MS, folder, inRepo, until } from './nodes.js';

/** @typedef {import('playwright-core').Page} Page */

export const PASSWORD = 'correct-horse-battery';
export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
export const DESKTOP = { viewport: { width: 1440, height: 900 }, hasTouch: true };
export const TV = { viewport: { width: 1920, height: 1080 }, userAgent: 'Mozilla/5.0 (SMART-TV; LINUX; Tizen 8.0)' };

/** @param {string} text */
export const subtitles = (text) => `1\n00:00:00,000 --> 00:10:00,000\n${text}\n`;

/**
 * @param {string} path Below the folder of the test.
 * @param {string | Buffer} content
 */
export function write(path, content) {
  const file = join(folder, path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
  return file;
}

/**
 * Copies an MP4 file with a box at its end that players skip, so that it is no duplicate.
 *
 * @param {string} source
 * @param {string} path
 */
export function copyVideo(source, path, boxBytes = 256) {
  const box = Buffer.alloc(boxBytes, path);
  box.writeUInt32BE(boxBytes);
  box.write('free', 4);
  return write(path, Buffer.concat([readFileSync(source), box]));
}

/**
 * Puts files into a file input. It passes their bytes, because Ubuntu's Chromium is a snap and cannot see our /tmp.
 *
 * @param {import('playwright-core').Locator} input
 * @param {string[]} paths
 */
export async function chooseFiles(input, ...paths) {
  // Playwright's own way to pass bytes gives a file a new date each time, so its upload would not resume.
  const files = paths.map((path) => ({
    name: basename(path),
    gzipped: gzipSync(readFileSync(path), { level: 1 }).toString('base64'),
    lastModified: Math.floor(statSync(path).mtimeMs),
  }));

  await input.evaluate(async (element, files) => {
    const transfer = new DataTransfer();
    for (const { name, gzipped, lastModified } of files) {
      const packed = new Blob([Uint8Array.from(atob(gzipped), (char) => char.charCodeAt(0))]);
      const bytes = await new Response(packed.stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
      transfer.items.add(new File([bytes], name, { lastModified }));
    }
    element.files = transfer.files;
    for (const type of ['input', 'change']) element.dispatchEvent(new Event(type, { bubbles: true }));
  }, files);
}

/**
 * Follows the first link, or presses the first button, with this name, and waits for the page that it leads to.
 *
 * @param {Page} page
 * @param {string | RegExp} name
 */
export async function press(page, name) {
  const named = (role) => page.getByRole(role, { name, exact: true });
  const target = named('link').or(named('button')).first();
  const hasTouch = await page.evaluate(() => navigator.maxTouchPoints > 0);
  await Promise.all([page.waitForEvent('load'), hasTouch ? target.tap() : target.click()]);
}

/**
 * After Back from a video that has played, a list reloads itself to show what was watched. Waits for that reload, which would
 * otherwise interrupt the next step.
 *
 * @param {Page} page
 */
export const awaitReload = (page) => page.waitForFunction(() => {
  const [navigation] = performance.getEntriesByType('navigation');
  return navigation?.type === 'reload' && navigation.loadEventEnd > 0;
});

/**
 * @param {Page} page
 * @param {string} name
 */
export const openMenu = (page, name) => page.getByText('Menu').press('Enter').then(() => press(page, name));

/**
 * @param {Page} page
 * @param {string} invitation
 */
export async function accept(page, invitation) {
  await page.goto(invitation);
  for (const label of ['New password', 'Confirm password']) await page.getByLabel(label).fill(PASSWORD);
  await press(page, 'Save');
  await page.getByRole('searchbox').waitFor();
}

/**
 * @param {Page} page
 * @param {string} name
 */
export async function logIn(page, name, password = PASSWORD) {
  await page.getByLabel('Name').fill(name);
  await page.getByLabel('Password').fill(password);
  await press(page, 'Log in');
}

/**
 * Drops files or folders on the page, as a file manager does.
 *
 * @param {Page} page
 * @param {string[]} files
 */
export async function drop(page, ...files) {
  await page.getByText('Drop videos or folders').waitFor();
  const input = await page.context().newCDPSession(page);
  const data = { items: [], files, dragOperationsMask: 1 };
  for (const type of ['dragEnter', 'dragOver', 'drop']) await input.send('Input.dispatchDragEvent', { type, x: 150, y: 250, data });
}

/** @param {Page} page */
export const addProbe = (page) => page.addInitScript({ path: inRepo('tests/browser/probe.js') });

/**
 * Taps a corner of the picture, and waits until the video plays.
 *
 * @param {Page} page
 */
export async function tapToPlay(page) {
  await page.locator('#player.ready video').tap({ position: { x: 30, y: 30 } });
  await until('the tap to start the video', () => page.locator('video').evaluate((video) => video.played.length));
  await page.evaluate((ms) => probe.start(null, ms), WAIT_TIMEOUT_MS);
}

/**
 * @param {Page} page
 * @param {string} text
 */
export const seeSubtitle = (page, text) => page.evaluate((text) => probe.until(() =>
  [...video.textTracks].some((track) => track.mode === 'showing' && track.activeCues[0]?.text === text)), text);
