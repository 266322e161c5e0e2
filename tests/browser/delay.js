// For `make bench BENCH=live`: sends a picture of the clock, and prints how old it is on a page, in ms.
//
//   node delay.js PAGE HLS|WebRTC FFMPEG 'OUTPUT ARGUMENTS'
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { WAIT_TIMEOUT_MS, until, words } from './nodes.js';
import { launch } from './players.js';

/** The picture has a black or white stripe for each of the lowest bits of the time. */
const BITS = 16;
const FPS = 30;
const SETTLE_MS = 6000;
const MEASURED_MS = 10_000;

const [url, protocol, ffmpeg, outputArgs] = process.argv.slice(2);

async function sendClock() {
  const args = words(`-v error -probesize 32 -fpsprobesize 0 -f rawvideo -pix_fmt gray -s ${BITS}x1 -r ${FPS} -i pipe:0
    -f lavfi -i sine=r=48000 -vf scale=640:360:flags=neighbor,setsar=1,format=yuv420p -flush_packets 1 ${outputArgs}`);
  const encoder = spawn(ffmpeg, args, { stdio: ['pipe', 'ignore', 'inherit'] });
  process.on('exit', () => encoder.kill('SIGKILL'));

  for (let due = performance.now(); ; due += 1000 / FPS) {
    await sleep(Math.max(0, due - performance.now()));
    const now = Date.now();
    encoder.stdin.write(Uint8Array.from({ length: BITS }, (_, bit) => 255 * ((now >> bit) & 1)));
  }
}

/**
 * Runs in the page.
 *
 * @param {HTMLVideoElement} video
 * @param {{bits: number, ms: number}} options
 * @returns {Promise<number[]>} The age of each picture when it is shown.
 */
async function readClock(video, { bits, ms }) {
  const canvas = new OffscreenCanvas(bits, 1).getContext('2d', { willReadFrequently: true });
  canvas.imageSmoothingEnabled = false;

  const ages = [];
  for (const end = Date.now() + ms; Date.now() < end; ) {
    await new Promise((shown) => video.requestVideoFrameCallback(shown));
    const now = Date.now();
    canvas.drawImage(video, 0, 0, bits, 1);
    const reds = canvas.getImageData(0, 0, bits, 1).data.filter((_, at) => at % 4 === 0);
    const drawn = reds.reduce((sum, red, bit) => sum + (red > 127 ? 2 ** bit : 0), 0);
    ages.push((now - drawn) % 2 ** bits);
  }
  return ages;
}

const browser = await launch({ isWhole: true });
const page = await browser.newPage({ viewport: { width: 640, height: 480 } });
setTimeout(() => assert.fail(`${url} shows no pictures`), 2 * WAIT_TIMEOUT_MS);
sendClock();
await sleep(3000);
await page.goto(url);

const video = page.locator('video');
const playsOver = () => video.evaluate((it) => it.currentTime > 0 && !it.paused && (it.srcObject ? 'WebRTC' : 'HLS'));
await until(`a picture over ${protocol}`, async () => (await playsOver()) === protocol);
await sleep(SETTLE_MS);
const ages = await video.evaluate(readClock, { bits: BITS, ms: MEASURED_MS });
assert.equal(await playsOver(), protocol);

console.log(ages.sort((a, b) => a - b)[ages.length >> 1]);
await browser.close();
process.exit();
