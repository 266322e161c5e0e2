// The MP4 files of a recording and of a clip are our own. Players know their lengths, play them, and seek in them.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COUNTER, framesAt, inFirefox, numberOf } from './counter.js';
import { press } from './household.js';
import { inspect } from './inspect.js';
import { FULL_ONLY, Node, folder, remux, run, words } from './nodes.js';
import { scenario, visit } from './players.js';

// With B-frames, as OBS sends them, each frame is shown two frames after it is decoded.
const ENCODER = '-pix_fmt yuv420p -preset veryfast -g 50 -sc_threshold 0 -b_strategy 0';
const DELAY_FRAMES = 2;
const SECONDS = 14;
// Each is the middle of a frame.
const STOPS_S = [13.02, 7.02, 9.9, 1.02];
const CLIP_STOPS_S = [7.02, 0.02, 3.9];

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

/**
 * Requires of each player that it knows the length of a file, and shows these frames at these times.
 *
 * @param {import('node:test').TestContext} t
 * @param {Node} node
 * @param {string} id
 * @param {{seconds: number, stops: number[], frames: number[]}} expected
 */
async function assertPlays(t, node, id, { seconds, stops, frames }) {
  const path = `/videos/${id}/stream`;
  const lengthAndFrames = `(${openFile})('${path}').then(async (length) => [length, ...await (${framesAt})([${stops}])])`;

  await t.test('in ffmpeg', async () => {
    // It counts from the start of the audio, and gives the first frame that begins after the time.
    for (const [at, stop] of stops.entries()) {
      const frame = await frameInFfmpeg(node.url + path, stop);
      assert(Math.abs(frame - frames[at]) <= 1, `frame ${frame} at ${stop} s`);
    }
  });
  await t.test('in Chromium', () => visit({}, async (page) => {
    await page.goto(`${node.url}/live`);
    assert.deepEqual(await page.evaluate(lengthAndFrames), [seconds, ...frames]);
  }));
  await t.test('in Firefox', FULL_ONLY, async (t) => {
    assert.deepEqual(await inFirefox(t, node.url, '/live', lengthAndFrames), [seconds, ...frames]);
  });
}

/**
 * Trims a video on its page: it begins where the player is, at 3 s, and ends at a time that is typed.
 *
 * @param {import('playwright-core').Page} page
 * @param {string} url
 */
async function trim(page, url) {
  await page.goto(url);
  await press(page, 'Trim');
  await inspect(page, 'Trim “Lesson”');
  await page.waitForFunction(() => document.querySelector('video').readyState > 0);
  await page.locator('video').evaluate((video) => Object.assign(video, { currentTime: 3 }));
  await page.getByText('Start here').click();
  await page.getByLabel('Trim this video').check();

  await page.getByLabel('Until').fill('soon');
  await press(page, 'Continue');
  await page.getByRole('alert').getByText('soon').waitFor();
  await page.getByLabel('Until').fill('0:12.1');
  await press(page, 'Continue');
  await page.getByText('after your mark').waitFor();
  await press(page, 'Trim');
  assert.equal(page.url(), url);
}

scenario('the files of a recording with B-frames', {}, async (t) => {
  const node = await Node.create();
  const stream = JSON.parse(await node.vsctl('live', 'create', 'Lesson', '-o', 'json'));
  const clip = await remux('counter.mp4', `-f lavfi -i ${COUNTER} -f lavfi -i sine=r=48000:d=${SECONDS} ${ENCODER}`);
  await run('ffmpeg', words(`-v error -i ${clip} -c copy -f flv ${stream.rtmp_url}`));
  await node.vsctl('live', 'end', 'Lesson');

  await t.test('as it was recorded', (t) => {
    const frames = STOPS_S.map((time) => Math.floor(time * 25) - DELAY_FRAMES);
    return assertPlays(t, node, stream.video_id, { seconds: SECONDS, stops: STOPS_S, frames });
  });

  await visit({}, (page) => trim(page, stream.watch_url));
  await t.test('from its third keyframe on', (t) => {
    const frames = CLIP_STOPS_S.map((time) => 100 + Math.floor(time * 25));
    return assertPlays(t, node, stream.video_id, { seconds: 8, stops: CLIP_STOPS_S, frames });
  });
});
