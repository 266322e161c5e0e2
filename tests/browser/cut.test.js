// A clip that was cut between two keyframes has an opening of another encoder. Each player shows exactly its frames.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FULL_ONLY, Node, PATIENCE_MS, folder, remux, run, until, words } from './nodes.js';
import { PLAYERS, scenario, watch } from './players.js';
import { startProxy } from './proxy.js';

// Each frame shows its number in ten bits. The cut is at frame 33, and the next keyframe is frame 50.
const COUNTER = "color=s=10x2:r=25:d=14,format=gray,geq='255*mod(floor(N/2^X),2)',scale=320:96:flags=neighbor,setsar=1";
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
 * Runs in the page. Plays through the join, and then seeks to each time.
 *
 * @param {number[]} stops
 * @returns {Promise<number[]>} the frame at each time
 */
async function framesAt(stops) {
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
 * Firefox is not steered: a proxy adds a script, which reports back.
 *
 * @param {import('node:test').TestContext} t
 * @param {Node} node
 * @param {string} id
 * @returns {Promise<number[]>}
 */
async function framesInFirefox(t, node, id) {
  let report;
  const script = `(${framesAt})([${STOPS_S}]).then((frames) => fetch('/report?' + frames))`;
  const proxy = await startProxy(t, node.url, ({ url }) => {
    if (url.startsWith('/report?')) report = url.split('?')[1];
    return url.endsWith('/app.js') ? { status: 200, type: 'text/javascript', body: script } : undefined;
  });

  const args = ['--headless', '--no-remote', '--profile', mkdtempSync(join(folder, 'firefox-')), `${proxy}/watch/${id}?t=0`];
  const browser = spawn('firefox-esr', args, { env: { PATH: process.env.PATH, HOME: folder }, detached: true, stdio: 'ignore' });
  t.after(() => process.kill(-browser.pid));
  await until('a report of Firefox', () => report, 2 * PATIENCE_MS);
  return report.split(',').map(Number);
}

/**
 * @param {string} url
 * @returns {Promise<number[]>} all frames that mpv shows
 */
async function framesInMpv(url) {
  const pixels = join(folder, 'mpv.gray');
  await run('mpv', words(`--no-config --ytdl=no --quiet --no-audio --vf=scale=10:1:flags=area,format=gray
    --of=rawvideo --ovc=rawvideo --o=${pixels} ${url}`));

  const greys = readFileSync(pixels);
  const numberAt = (start) => greys.subarray(start, start + 10).reduce((sum, grey, at) => sum + ((grey > 128) << at), 0);
  return Array.from({ length: greys.length / 10 }, (_, nth) => numberAt(10 * nth));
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
    await t.test(`${name} in Firefox`, async (t) => assert.deepEqual(await framesInFirefox(t, node, id), EXPECTED));
  }
});
