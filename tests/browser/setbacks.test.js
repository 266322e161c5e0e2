// What the pages do between two episodes, while the library is away, and after a second click.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PHONE, copyVideo } from './household.js';
import { Node, folder, remux, until } from './nodes.js';
import { choose, menu, scenario, visit, watch } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

const SECONDS = 60;

/**
 * @param {Page} page
 * @param {string} name
 */
const chosenIn = async (page, name) => (await menu(page, name)).getByRole('menuitemradio', { checked: true }).textContent();

/**
 * Uploads three episodes in Japanese, which have a commentary and audio description in English. Returns their ids.
 *
 * @param {Node} node
 */
async function uploadSeries(node) {
  writeFileSync(join(folder, 'cue.srt'), '1\n00:00:00,000 --> 00:00:50,000\nHello\n');
  const episode = await remux('episode.mkv', `-f lavfi -i testsrc2=s=64x36:r=5:d=${SECONDS} -f lavfi -i sine=r=16000:d=${SECONDS}
    -i cue.srt -map 0 -map 1 -map 1 -map 1 -map 2 -map 2 -c:v libx264 -preset ultrafast -pix_fmt yuv420p -g 5 -c:a aac
    -aac_coder fast -c:s srt -metadata:s language=eng -metadata:s:a:0 language=jpn -disposition:a:0 default
    -disposition:a:1 comment -disposition:a:2 visual_impaired -disposition:s:0 hearing_impaired -disposition:s:1 0`);

  mkdirSync(join(folder, 'Coast'));
  const ids = [];
  for (const number of ['S01E01', 'S01E02', 'S02E01']) {
    ids.push(await node.upload(await remux(`Coast/Coast.${number}.mkv`, `-i ${episode} -map 0 -c copy -metadata comment=${number}`)));
  }
  return ids;
}

/**
 * @param {Page} page
 * @param {string} link
 * @param {string} id Of the video that it leads to.
 */
async function followLink(page, link, id) {
  await page.getByRole('link', { name: link }).press('Enter');
  await page.waitForURL((url) => url.pathname.endsWith(id));
  await page.waitForFunction(() => document.querySelector('video').readyState > 0);
}

scenario('a series', {}, async (t) => {
  const node = await Node.create();
  const ids = await uploadSeries(node);

  await t.test('English means no commentary, and no SDH where there are plain subtitles', async () => {
    await fetch(`${node.url}/languages`, { method: 'PATCH', body: '{"audio": "en", "subtitles": "en"}' });
    await watch('hls.js', node, ids[0], async (page) => {
      assert.deepEqual([await chosenIn(page, 'Audio'), await chosenIn(page, 'Subtitles')], ['Japanese', 'English']);
    });
  });

  await t.test('audio description and SDH stay chosen, and a commentary does not', () => watch('hls.js', node, ids[0], async (page) => {
    await choose(page, 'Audio', 'English, Audio description');
    await choose(page, 'Subtitles', 'English, SDH');
    await choose(page, 'Audio', 'English, Commentary');
    await followLink(page, 'Next: Episode 2', ids[1]);

    assert.equal(await chosenIn(page, 'Audio'), 'English, Audio description');
    assert.equal(await chosenIn(page, 'Subtitles'), 'English, SDH');
    assert.deepEqual(await node.get('/languages'), { audio: 'en-x-ad', subtitles: 'en-x-sdh' });
    await page.getByRole('link', { name: 'Next: Season 2, Episode 1' }).waitFor();
  }));

  await t.test('a position and the next episode wait for a library that is away', () => visit({}, async (page) => {
    await page.goto(`${node.url}/watch/${ids[1]}#autoplay`);
    await page.waitForFunction(() => {
      const { currentTime, buffered } = document.querySelector('video');
      return currentTime > 0 && buffered.end(0) > 30;
    });

    await node.kill();
    await page.locator('video').evaluate((video) => {
      video.currentTime = 20;
      video.pause();
    });
    await page.waitForFunction(() => !document.querySelector('video').seeking);
    await page.getByRole('link', { name: /^Next/ }).press('Enter');
    await page.getByText('The server is not responding').waitFor();

    await node.start();
    await page.waitForURL((url) => url.pathname.endsWith(ids[2]));
    await until('the position', async () => Math.abs((await node.get(`/videos/${ids[1]}`)).position_ms - 20_000) < 1000);
  }));
});

scenario('a phone', {}, async (t) => {
  const node = await Node.create();
  const source = await remux('source.mp4', '-f lavfi -i testsrc2=s=64x36:r=5:d=2 -c:v libx264 -pix_fmt yuv420p');
  const ids = [];
  for (const name of ['VID_20220810_101500.mp4', 'VID_20240301_080000.mp4']) {
    copyVideo(source, name);
    ids.push(await node.upload(join(folder, name)));
  }

  await t.test('the timeline shows days without a pointer, and a clip leads back to its month', () => visit(PHONE, async (page) => {
    await page.goto(`${node.url}/browse/timeline`);
    const day = page.locator('.gallery .muted', { hasText: '10' }).last();
    assert.equal(await day.evaluate((label) => getComputedStyle(label).opacity), '1');

    await page.goto(`${node.url}/watch/${ids[0]}?timeline=true`);
    assert.match(await page.locator('.crumbs a').getAttribute('href'), /name=2022-08$/);
  }));

  await t.test('a second tap on a slow link makes no second stream', () => visit(PHONE, async (page) => {
    await page.goto(`${node.url}/live`);
    await page.getByLabel('Title').fill('Lecture');

    const areSent = await page.getByLabel('Title').evaluate(({ form }) => {
      const submit = () => form.dispatchEvent(new SubmitEvent('submit', { bubbles: true, cancelable: true }));
      return [submit(), submit()];
    });
    assert.deepEqual(areSent, [true, false]);
  }));

  await t.test('a playlist goes on past a file that cannot be played', async () => {
    writeFileSync(join(folder, 'broken.mp4'), 'no video');
    await node.vsctl('upload', '--keep-unplayable', join(folder, 'broken.mp4')).catch(() => {});
    await node.vsctl('playlist', 'create', 'Trip');
    await node.vsctl('playlist', 'add', 'Trip', ids[0], 'broken', ids[1]);
    const [{ id }] = (await node.get('/playlists')).items.filter(({ name }) => name === 'Trip');

    assert.match(await node.get(`/watch/${ids[0]}?playlist=${id}`), new RegExp(`rel="next" href="/watch/${ids[1]}`));
  });
});
