// What is converted on request: HEVC with AC-3 for a browser that decodes neither, and sizes for a slow line.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { FULL_ONLY, Node, clock, remux } from './nodes.js';
import { scenario, visit, watch } from './players.js';

/** A library that converts only what is watched, with two minutes whose picture shows its second. */
async function libraryWithHevc() {
  const node = await Node.create();
  await node.vsctl('settings', 'set', 'renditions.background', 'off');

  const source = await clock('clock.mp4', 120, '-y');
  const args = `-y -i ${source} -c:v libx265 -preset ultrafast -x265-params log-level=none:keyint=52 -c:a ac3 -ar 32000`;
  return { node, id: await node.upload(await remux('hevc.mkv', args)) };
}

for (const [player, options] of [['hls.js', {}], ['dash.js', FULL_ONLY]]) {
  scenario(`${player} plays and seeks in what is converted on request`, options, async () => {
    const { node, id } = await libraryWithHevc();

    await watch(player, node, id, async (page) => {
      const { time, number } = await page.evaluate(async () => {
        video.currentTime = 95;
        await probe.playTo(95.5);
        await probe.until(() => probe.hears(440));
        return probe.picture();
      });
      assert(time >= 95 && Math.abs(time - number - 0.5) < 1, `at ${time} s the picture shows ${number}`);

      // One unbroken range shows that the pieces join.
      await page.evaluate(() => probe.until(() => probe.loaded().some(([from, to]) => from <= 96 && to > 112)));
    });
  });
}

scenario('a browser that claims HEVC gets it, and the rendition once that fails', FULL_ONLY, () => visit({}, async (page) => {
  const { node, id } = await libraryWithHevc();
  const tracks = [];
  page.on('request', (request) => tracks.push(...(request.url().match(/(?<=tracks\/)[^/]+(?=.*m3u8)/) ?? [])));
  await page.addInitScript(() => { MediaSource.isTypeSupported = () => true; });

  await page.goto(`${node.url}/watch/${id}`);
  await page.locator('video').evaluate((video) => new Promise((resolve) => {
    video.addEventListener('canplay', () => video.play().then(resolve));
  }));

  assert.deepEqual(tracks.slice(0, 2).sort(), ['a0', 'v0']);
  assert.equal(await page.locator('.note:visible').count(), 0);
}));

scenario('a browser that claims AC-3 leaves it once it fails, also if another language is in its group', FULL_ONLY, () => visit({}, async (page) => {
  const node = await Node.create();
  const tracks = '-map 0:v -map 0:a -map 0:a -c:v copy -c:a:0 ac3 -c:a:1 aac -ar 32000 -metadata:s:a:0 language=eng -metadata:s:a:1 language=deu';
  const id = await node.upload(await remux('two.mkv', `-i ${await clock('short.mp4', 8)} ${tracks}`));
  await page.addInitScript(() => { MediaSource.isTypeSupported = () => true; });

  await page.goto(`${node.url}/watch/${id}`);
  await page.waitForFunction(() => document.querySelector('video').readyState > 2);
  assert.equal(await page.locator('.note:visible').count(), 0);
}));

scenario('with the ladder, the page begins with the upload, and turns to a smaller size on a slow line', {}, () => visit({}, async (page) => {
  const node = await Node.create();
  await node.vsctl('settings', 'set', 'renditions.ladder', 'on');
  const rate = '-b:v 8M -maxrate 8M -bufsize 8M -nal-hrd cbr';
  const id = await node.upload(await remux('heavy.mkv', `-f lavfi -i testsrc2=s=854x480:r=1:d=24 -c:v libx264 -preset ultrafast -g 2 ${rate}`));
  const tracks = [];
  page.on('request', (request) => tracks.push(...(request.url().match(/(?<=tracks\/)[^/]+(?=.*m4s)/) ?? [])));
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Network.enable');
  await devtools.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: 400_000, uploadThroughput: -1 });

  await page.goto(`${node.url}/watch/${id}`);
  await page.locator('video').evaluate((video) => { video.play(); });
  await page.waitForFunction(() => {
    const { hls, currentTime } = document.querySelector('video');
    return currentTime > 0.5 && /tracks\/\d+p\//.test(hls.levels[hls.currentLevel]?.uri);
  });
  assert.equal(tracks[0], 'v0');
}));

/** A video of 8 Mbit/s that is stored on its side, as phones store upright clips. */
async function heavyUprightClip() {
  const rate = '-b:v 8M -maxrate 8M -bufsize 8M -nal-hrd cbr';
  const level = await remux('level.mp4', `-y -f lavfi -i testsrc2=s=854x480:r=1:d=60 -c:v libx264 -preset ultrafast -g 2 ${rate}`);

  // The matrix of the track header, which comes last in the file, becomes a quarter turn.
  const file = readFileSync(level);
  const matrixAt = file.lastIndexOf('tkhd') + 44;
  [0, 0x10000, 0, -0x10000, 0].forEach((value, at) => file.writeInt32BE(value, matrixAt + 4 * at));
  writeFileSync(level, file);
  return level;
}

scenario('without a setting, a guest on a slow line gets an upright clip in a smaller size', {}, () => visit({}, async (page) => {
  const node = await Node.withAccounts();
  const id = await node.upload(await heavyUprightClip());
  const link = `${node.url}${new URL(await node.vsctl('share', id)).pathname}`;
  const masterPlaylist = async () => (await fetch(`${link}/master.m3u8`)).text();
  const before = await masterPlaylist();

  await page.goto(link);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send('Network.enable');
  await devtools.send('Network.emulateNetworkConditions', { offline: false, latency: 0, downloadThroughput: 120_000, uploadThroughput: -1 });
  await page.reload();
  await page.locator('video').evaluate((video) => { video.play().catch(() => {}); });
  await page.waitForFunction(() => {
    const { hls, currentTime } = document.querySelector('video');
    return currentTime > 2 && hls.levels[hls.currentLevel]?.uri.includes('tracks/360p-quick/');
  });

  const { width, height } = await page.locator('video').evaluate((video) => ({ width: video.videoWidth, height: video.videoHeight }));
  assert(width < height && width <= 360, `the picture is ${width}x${height}`);
  assert.equal(await masterPlaylist(), before);
}));
