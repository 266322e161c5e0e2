// A clip that was cut between two keyframes has an opening of another encoder. Each player shows exactly its frames.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { COUNTER, framesAt, inFirefox, numberOf } from './counter.js';
import { FULL_ONLY, Node, folder, remux, run, words } from './nodes.js';
import { PLAYERS, scenario, watch } from './players.js';

// The cut is at frame 33, and the next keyframe is frame 50.
const FIRST_FRAME = 33;
const FRAMES = 350;
const ENCODERS = {
  high: 'libx264 -preset veryfast -sc_threshold 0',
  baseline: 'libx264 -preset veryfast -sc_threshold 0 -profile:v baseline',
  vp9: 'libvpx-vp9 -deadline realtime',
  av1: 'libaom-av1 -usage realtime -cpu-used 8',
  hevc: 'libx265 -preset ultrafast -x265-params log-level=error:scenecut=0',
};
// In the opening, right after it, in a later piece, and in the opening again. Each is the middle of a frame.
const STOPS_S = [0.02, 0.66, 0.7, 9.02, 0.3];
const EXPECTED = STOPS_S.map((time) => FIRST_FRAME + Math.floor(time * 25));

/**
 * @param {string} url
 * @returns {Promise<number[]>} all frames that mpv shows
 */
async function framesInMpv(url) {
  const pixels = join(folder, 'mpv.gray');
  await run('mpv', words(`--no-config --ytdl=no --quiet --no-audio --vf=scale=10:1:flags=area,format=gray
    --of=rawvideo --ovc=rawvideo --o=${pixels} ${url}`));

  const greys = readFileSync(pixels);
  return Array.from({ length: greys.length / 10 }, (_, nth) => numberOf(greys.subarray(10 * nth, 10 * nth + 10)));
}

scenario('a clip that was cut without encoding', FULL_ONLY, async (t) => {
  const node = await Node.create();

  for (const [name, encoder] of Object.entries(ENCODERS)) {
    await remux(`${name}-whole.mp4`, `-f lavfi -i ${COUNTER} -f lavfi -i sine=d=14 -pix_fmt yuv420p -g 50 -c:v ${encoder}`);
    const id = await node.upload(await remux(`${name}.mp4`, `-ss 1.3 -i ${name}-whole.mp4 -c copy`));
    const { tracks } = await node.get(`/videos/${id}`);
    assert.equal(tracks.find((track) => track.name === 'v0').transcoded_from, null, name);

    await t.test(`${name} in mpv`, async () => {
      const all = Array.from({ length: FRAMES - FIRST_FRAME }, (_, nth) => FIRST_FRAME + nth);
      assert.deepEqual(await framesInMpv(`${node.url}/videos/${id}/source.m3u8`), all);
    });
    for (const player of PLAYERS) {
      await t.test(`${name} in Chromium with ${player}`, async () => {
        assert.deepEqual(await watch(player, node, id, (page) => page.evaluate(framesAt, STOPS_S)), EXPECTED);
      });
    }
    await t.test(`${name} in Firefox`, async (t) => {
      assert.deepEqual(await inFirefox(t, node.url, `/watch/${id}?t=0`, `(${framesAt})([${STOPS_S}])`), EXPECTED);
    });
  }
});
