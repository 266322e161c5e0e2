// A publisher, and what a page shows of its stream.
import { spawn } from 'node:child_process';
import { clip, until, words } from './nodes.js';

/**
 * Sends B-frames and AAC, as OBS does, until the connection ends.
 *
 * @param {string} url
 * @param {number} width
 */
export async function publish(url, width) {
  const file = await clip(`${width}.mp4`, `testsrc2=s=${width}x90:r=15:d=8`, 'sine=r=48000:d=8', '-y -b_strategy 0');
  return spawn('ffmpeg', words(`-re -stream_loop -1 -i ${file} -c copy -f flv ${url}`), { stdio: 'ignore' });
}

/** @param {import('./nodes.js').Node} node */
export const live = async (node, ...args) => JSON.parse(await node.vsctl('live', ...args, '-o', 'json'));

/**
 * Waits until ten new pictures of this width have come in this way.
 *
 * @param {import('playwright-core').Page | import('playwright-core').FrameLocator} page
 * @param {'WebRTC' | 'HLS'} protocol
 * @param {number} width
 */
export async function seePictures(page, protocol, width) {
  const nextPicture = () => page.locator('video').evaluate((video) => new Promise((resolve) => {
    video.requestVideoFrameCallback((_, shown) => resolve(`${video.srcObject ? 'WebRTC' : 'HLS'} ${shown.width}`));
    setTimeout(resolve, 1000);
  }));
  let seen = 0;
  await until(`${width} pixels over ${protocol}`, async () => (await nextPicture()) === `${protocol} ${width}` && ++seen === 10);
}
