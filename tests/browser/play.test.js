import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FULL_ONLY, IS_FULL, Node, clip, clock, folder, remux } from './nodes.js';
import { PLAYERS, choose, openOutside, scenario, watch } from './players.js';

const SYNC_MS = 40;
const withBothPlayers = (t, name, options, body) =>
  Promise.all(PLAYERS.map((player) => t.test(`${player}: ${name}`, options, (t) => body(player, t))));

async function chooseWidth(player, page, width) {
  if (player === 'hls.js') {
    await choose(page, 'Quality', new RegExp(`^${width}×`));
  } else {
    await page.evaluate((width) => {
      dash.setRepresentationForTypeById('video', dash.getRepresentationsByType('video').find((one) => one.width === width).id);
    }, width);
  }
  await page.evaluate((width) => probe.until(() => video.videoWidth === width), width);
}

/**
 * hls.js keeps only a few seconds of the old quality, whatever the speed. So the video crawls until a busy machine has
 * loaded the new one, and then races on.
 *
 * @param {import('playwright-core').Page} page
 * @param {number} width
 */
async function chooseWidthWhileRacing(page, width) {
  await page.evaluate((width) => {
    const speed = video.playbackRate;
    video.playbackRate = 0.1;

    let hasNewPiece = false;
    video.hls.on(Hls.Events.FRAG_BUFFERED, (_, { frag }) => {
      hasNewPiece ||= frag.type === 'main' && video.hls.levels[frag.level].width === width;
    });
    probe.until(() => hasNewPiece && probe.loadedTo() > video.currentTime + 15).then(() => (video.playbackRate = speed));
  }, width);
  await chooseWidth('hls.js', page, width);
}

scenario('a long film', { concurrency: 2 }, async (t) => {
  const seconds = IS_FULL ? 600 : 200;
  const seeks = IS_FULL
    ? [300.5, 17, 555.3, 120, 433.9, 61.2, 240, 3.3, 489, 598.5]
    : [100.5, 17, 185.3, 40, 143.9, 61.2, 80, 3.3, 163, 198.5];
  const node = await Node.create();
  const id = await node.upload(await clock('film.mp4', seconds), '360p');

  await withBothPlayers(t, 'ten seeks show the right picture', {}, (player, t) => watch(player, node, id, async (page) => {
    const waits = [];
    for (const time of seeks) {
      const began = Date.now();
      await page.evaluate((time) => probe.playTo((video.currentTime = time) - 0.01), time);
      waits.push(Date.now() - began);
      const seen = await page.evaluate((time) => probe.playTo(time + 0.3).then(() => probe.picture()), time);
      assert(seen.time > time - 0.3 && seen.time < time + 1 + (Date.now() - began) / 1000, `${seen.time} s instead of ${time}`);
      assert.equal(seen.number, Math.floor(seen.time + 0.01));
    }
    await page.evaluate(() => probe.until(() => video.ended));
    t.diagnostic(`seeks took ${waits.join(', ')} ms`);
  }));

  await withBothPlayers(t, 'the quality changes without a gap', {}, (player) => watch(player, node, id, async (page) => {
    await page.evaluate(() => probe.until(() => probe.loadedTo() > 10).then(() => { probe.gaps = []; video.playbackRate = 3; }));
    const first = await page.evaluate(() => video.videoWidth);
    for (const width of [first === 720 ? 640 : 720, first]) {
      await (player === 'hls.js' ? chooseWidthWhileRacing(page, width) : chooseWidth(player, page, width));
    }
    assert.deepEqual(await page.evaluate(() => [probe.gaps, video.played.length]), [[], 1]);
  }));

  await withBothPlayers(t, 'all of it plays, at 16 times the speed', FULL_ONLY, (player) => watch(player, node, id, async (page) => {
    await page.evaluate(() => (video.playbackRate = 16));
    for (let time = 100; time <= 700; time += 100) await page.evaluate((time) => probe.playTo(time), time);
    assert.deepEqual(await page.evaluate(() => [probe.picture().number, video.played.length]), [599, 1]);
  }));

  await Promise.all(['master.m3u8', 'manifest.mpd'].map((file) =>
    t.test(`ffprobe, ffplay and mpv open ${file}`, () => openOutside(`${node.url}/videos/${id}/${file}`, ['video', 'audio']))));
});

scenario('flash and beep', { concurrency: 2 }, async (t) => {
  const node = await Node.create();
  // a track that starts late is stored with an empty edit
  for (const [name, options, { pictureFrom = 0, soundFrom = 0, delayMs = 0, rendition }] of [
    ['plain.mp4', FULL_ONLY, {}],
    ['late-sound.mkv', {}, { soundFrom: 0.3 }],
    ['late-picture.mkv', FULL_ONLY, { pictureFrom: 0.32 }],
    ['rendition.mp4', FULL_ONLY, { rendition: '360p' }],
    ['late-rendition.mkv', FULL_ONLY, { pictureFrom: 0.32, rendition: '360p' }],
    ['shifted-on-purpose.mp4', {}, { delayMs: 100 }],
  ]) {
    const id = options.skip || await node.upload(await clip(name,
      `color=s=720x32:r=25:d=90,negate=enable='between(mod(n,25),15,19)',trim=start=${pictureFrom}`,
      `aevalsrc='sin(6000*t)/2*between(mod(t-${delayMs / 1000},1),0.6,0.7)':s=48000:d=90,atrim=start=${soundFrom}`), rendition);
    await withBothPlayers(t, name, options, (player, t) => watch(player, node, id, async (page) => {
      if (pictureFrom || soundFrom) {
        const [path] = (await node.get(`/videos/${id}/manifest.mpd`)).match(`tracks/${soundFrom ? 'a0' : 'v0'}/\\w+/init.mp4`);
        assert.match(await node.get(`/videos/${id}/${path}`), /elst.*free/s, 'the gateway has removed an empty edit');
      }
      // hls.js shifts the picture at each change between tracks of different timescales
      const measured = [];
      for (const width of rendition ? [640, 720, 640] : [720]) {
        if (rendition) await chooseWidth(player, page, width);
        measured.push(await page.evaluate(() => probe.soundDelayMs()));
      }
      t.diagnostic(`the sound is ${measured.join(', ')} ms late`);
      assert(measured.every((ms) => Math.abs(ms - delayMs) <= SYNC_MS), `${measured} ms instead of ${delayMs}`);
    }));
  }
});

scenario('languages', { concurrency: 2 }, async (t) => {
  for (const text of ['Hello', 'Hallo']) writeFileSync(join(folder, `${text}.srt`), `1\n00:00:02,000 --> 00:01:30,000\n${text}\n`);
  const node = await Node.create();
  const id = await node.upload(await clock('languages.mkv', 100, `-f lavfi -i sine=880:r=16000:d=100 -i Hello.srt -i Hallo.srt
    -map 0 -map 1 -map 2 -map 3 -map 4 -metadata:s language=eng -metadata:s:a:1 language=ger -metadata:s:s:1 language=ger`));

  const mixed = await node.upload(await remux('codecs.mkv', '-i languages.mkv -map 0 -c copy -c:a:1 libopus -ar:a:1 48000'));
  await t.test('a language in another codec can be chosen', () => watch('hls.js', node, mixed, async (page) => {
    await page.evaluate(() => (video.currentTime = 20));
    await choose(page, 'Subtitles', 'German');
    for (const [language, hertz] of [['German', 880], ['English', 440]]) {
      await choose(page, 'Audio', language);
      // While the old player fades, 880 Hz and silence sound like 440 Hz.
      await page.evaluate((wanted) => probe.until(() => video.played.length && probe.hears(wanted)), hertz);
      assert(await page.evaluate(() => video.currentTime >= 20), 'it goes on where it was');
      await page.evaluate(() => probe.until(() => [...video.textTracks].some((track) => track.mode === 'showing')));
    }
    assert.equal(await page.getByLabel('Quality').count(), 0, 'its one quality is not offered once for each codec');
  }));

  // The library has remembered these choices, and the next test begins without any.
  const forgotten = await fetch(`${node.url}/languages`, { method: 'PATCH', body: '{"audio": "", "subtitles": ""}' });
  assert.deepEqual(await forgotten.json(), { audio: null, subtitles: null });

  await withBothPlayers(t, 'sound and subtitles can be chosen', {}, (player) => watch(player, node, id, async (page) => {
    await page.evaluate(() => probe.until(() => probe.hears(440)));
    assert(await page.evaluate(() => [...video.textTracks].every((track) => track.mode !== 'showing')));
    if (player === 'hls.js') {
      for (const menu of ['Audio', 'Subtitles']) await choose(page, menu, 'German');
    } else {
      await page.evaluate(() => {
        dash.setCurrentTrack(dash.getTracksFor('audio').find((track) => track.lang === 'de'));
        dash.setTextTrack(dash.getTracksFor('text').findIndex((track) => track.lang === 'de'));
      });
    }
    const cues = await page.evaluate(async () => {
      const shown = () => [...video.textTracks].filter((track) => track.mode === 'showing').flatMap((track) => [...track.activeCues]);
      await probe.until(() => probe.hears(880) && shown().length);
      return shown().map((cue) => [cue.text, Math.round(cue.startTime * 4) / 4]);
    });
    assert.deepEqual(cues, [['Hallo', 2]]);
  }));
});
