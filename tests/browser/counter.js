// A clip whose frames show their numbers, and what players show of it.
import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { WAIT_TIMEOUT_MS, folder, until } from './nodes.js';
import { startProxy } from './proxy.js';

/** A source for ffmpeg of 14 s at 25 frames a second. Each frame shows its number in ten bits. */
export const COUNTER = "color=s=10x2:r=25:d=14,format=gray,geq='255*mod(floor(N/2^X),2)',scale=320:96:flags=neighbor,setsar=1";

/** @param {Uint8Array} greys A frame, scaled to ten pixels. */
export const numberOf = (greys) => greys.reduce((sum, grey, at) => sum + ((grey > 128) << at), 0);

/**
 * Runs in the page. Plays the first 1.5 s, and then seeks to each time.
 *
 * @param {number[]} stops
 * @returns {Promise<number[]>} the frame at each time
 */
export async function framesAt(stops) {
  const video = Object.assign(document.querySelector('video'), { muted: true });
  const canvas = new OffscreenCanvas(10, 1).getContext('2d');
  const waitFor = async (check) => {
    while (!check() && !video.error) await new Promise((resolve) => setTimeout(resolve, 20));
  };

  await waitFor(() => video.readyState >= video.HAVE_FUTURE_DATA);
  await video.play();
  await waitFor(() => video.currentTime > 1.5);
  video.pause();

  const frames = [];
  for (const time of stops) {
    const shown = new Promise((resolve) => video.requestVideoFrameCallback(resolve));
    video.currentTime = time;
    await shown;
    await waitFor(() => !video.seeking);

    canvas.drawImage(video, 0, 0, 10, 1);
    const reds = canvas.getImageData(0, 0, 10, 1).data.filter((_, at) => at % 4 === 0);
    frames.push(reds.reduce((sum, red, at) => sum + ((red > 128) << at), 0));
  }
  return frames;
}

/**
 * Firefox is not steered: a proxy puts a script into a page, which reports back. A whole file comes
 * slowly, so that Firefox has only its beginning at first, as it has of a long one.
 *
 * @param {import('node:test').TestContext} t
 * @param {string} site
 * @param {string} path
 * @param {string} expression Its value is a promise of numbers.
 * @returns {Promise<number[]>}
 */
export async function inFirefox(t, site, path, expression) {
  let report;
  const script = `${expression}.then((numbers) => fetch('/report?' + numbers))`;
  const proxy = await startProxy(t, site, ({ url }) => {
    if (url.startsWith('/report?')) report = url.split('?')[1];
    return url.endsWith('/app.js') ? { status: 200, type: 'text/javascript', body: script } : undefined;
  }, /\/stream$/);

  const args = ['--headless', '--no-remote', '--profile', mkdtempSync(join(folder, 'firefox-')), proxy + path];
  const browser = spawn('firefox-esr', args, { env: { PATH: process.env.PATH, HOME: folder }, detached: true, stdio: 'ignore' });
  t.after(() => process.kill(-browser.pid));
  await until('a report of Firefox', () => report, 2 * WAIT_TIMEOUT_MS);
  return report.split(',').map(Number);
}
