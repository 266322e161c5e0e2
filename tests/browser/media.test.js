// Every file of the optional collection that `fixtures/media.txt` expects to play. VS_ONLY is a pattern for their names.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FULL_ONLY, LONG_MS, Node, inRepo, until } from './nodes.js';
import { PLAYERS, openOutside, scenario, visit, watch } from './players.js';

const collection = process.env.VS_MEDIA && inRepo(process.env.VS_MEDIA);
const skip = FULL_ONLY.skip || (!collection && 'there is no media collection; VS_MEDIA can name its folder');
const names = readFileSync(inRepo('tests/fixtures/media.txt'), 'utf8').match(/^[\w-]+\/.*?(?= +\| \d)/gm);
// Chromium gives up at their damaged packets. The page must say so.
const UNDECODABLE = ['bitflip_moov.mp4', 'sample_with_invalid_nalu.mp4'].map((name) => `malformed/${name}`);
// ffmpeg ends DASH, also its own, with the track that ends first. After a single frame it has read no audio yet.
const SINGLE_FRAME = 'malformed/stts_bomb.mp4';

const isExplained = (url) => visit({}, async (page) => {
  await page.goto(url);
  await page.locator('video').evaluate((video) => void video.play().catch(() => {}));
  // hls.js tries again a few times
  await page.waitForLoadState('networkidle');
  await page.getByText('This browser cannot play the video').waitFor();
});

// Plays the beginning and the end. Returns the kinds of tracks that were decoded.
async function playEnds() {
  await probe.playTo(0.3);
  if (video.duration > 1.5) video.currentTime = video.duration - 0.7;
  await probe.until(() => video.ended);
  return [video.webkitVideoDecodedByteCount && 'video', video.webkitAudioDecodedByteCount && 'audio'].filter(Boolean);
}

scenario('the collection of real media', { skip, concurrency: 3 }, async (t) => {
  const node = await Node.create();
  const check = async (name) => {
    const id = await node.upload(join(collection, name));
    // Encoders have the lowest priority, so on a busy machine one piece takes longer than a request may wait.
    const isEncoded = async () => !(await node.get(`/videos/${id}/all.m3u8`)).includes('X-MADE-UNTIL');
    await until('what browsers need', isEncoded, LONG_MS);
    const { tracks } = await node.get(`/videos/${id}`);
    const kinds = ['video', 'audio'].filter((kind) => tracks.some((track) => track.kind === kind));
    const failures = [];
    const noteFor = (who) => (error) => failures.push(`${who}: ${error.message}`);
    if (UNDECODABLE.includes(name)) await isExplained(`${node.url}/watch/${id}`).catch(noteFor('the page'));
    else for (const player of PLAYERS) {
      await watch(player, node, id, async (page) => assert.deepEqual(await page.evaluate(playEnds), kinds)).catch(noteFor(player));
    }
    await openOutside(`${node.url}/videos/${id}/master.m3u8`, kinds).catch(noteFor('HLS'));
    await openOutside(`${node.url}/videos/${id}/manifest.mpd`, name === SINGLE_FRAME ? ['video'] : kinds).catch(noteFor('DASH'));
    assert(!failures.length, failures.join('\n'));
  };
  await Promise.all(names.filter((name) => name.match(process.env.VS_ONLY)).map((name) =>
    t.test(name, { skip: !existsSync(join(collection, name)) && 'not in the collection' }, () => check(name))));
});
