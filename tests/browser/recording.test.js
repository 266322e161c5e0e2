// The MP4 file of a recording is written by the gateway. Players know its length, play it, and seek in it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COUNTER, framesAt, inFirefox, numberOf } from './counter.js';
import { FULL_ONLY, Node, folder, remux, run, words } from './nodes.js';
import { scenario, visit } from './players.js';

// With B-frames, as OBS sends them, each frame is shown two frames after it is decoded.
const ENCODER = '-pix_fmt yuv420p -preset veryfast -g 50 -sc_threshold 0 -b_strategy 0';
const DELAY_FRAMES = 2;
const SECONDS = 14;
// Each is the middle of a frame.
const STOPS_S = [13.02, 7.02, 9.9, 1.02];
const EXPECTED = [SECONDS, ...STOPS_S.map((time) => Math.floor(time * 25) - DELAY_FRAMES)];

/**
 * Runs in a page of the library.
 *
 * @param {string} src
 * @returns {Promise<number>} the length that is known at the start, in whole seconds
 */
function openFile(src) {
  const video = Object.assign(document.createElement('video'), { src, preload: 'auto' });
  document.body.replaceChildren(video);
  return new Promise((resolve) => video.addEventListener('loadedmetadata', () => resolve(Math.round(video.duration))));
}

/**
 * @param {string} url
 * @param {number} seconds
 */
async function frameInFfmpeg(url, seconds) {
  const pixels = join(folder, 'ffmpeg.gray');
  await run('ffmpeg', words(`-v error -xerror -y -ss ${seconds} -i ${url} -frames:v 1 -vf scale=10:1:flags=area,format=gray
    -f rawvideo ${pixels}`));
  return numberOf(readFileSync(pixels));
}

scenario('the file of a recording with B-frames', {}, async (t) => {
  const node = await Node.create();
  const stream = JSON.parse(await node.vsctl('live', 'create', 'Lesson', '-o', 'json'));
  const clip = await remux('counter.mp4', `-f lavfi -i ${COUNTER} -f lavfi -i sine=r=48000:d=${SECONDS} ${ENCODER}`);
  await run('ffmpeg', words(`-v error -i ${clip} -c copy -f flv ${stream.rtmp_url}`));
  await node.vsctl('live', 'end', 'Lesson');

  const path = `/videos/${stream.video_id}/stream`;
  const lengthAndFrames = `(${openFile})('${path}').then(async (length) => [length, ...await (${framesAt})([${STOPS_S}])])`;

  await t.test('in ffmpeg', async () => {
    // It counts from the start of the audio, and gives the first frame that begins after the time.
    for (const [at, seconds] of STOPS_S.entries()) {
      const frame = await frameInFfmpeg(node.url + path, seconds);
      assert(Math.abs(frame - EXPECTED[1 + at]) <= 1, `frame ${frame} at ${seconds} s`);
    }
  });
  await t.test('in Chromium', () => visit({}, async (page) => {
    await page.goto(`${node.url}/live`);
    assert.deepEqual(await page.evaluate(lengthAndFrames), EXPECTED);
  }));
  await t.test('in Firefox', FULL_ONLY, async (t) => assert.deepEqual(await inFirefox(t, node.url, '/live', lengthAndFrames), EXPECTED));
});
