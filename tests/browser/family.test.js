// The first evening of somebody who was invited, from the invitation to a shared folder.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import {
  DESKTOP, PHONE, accept, addProbe, copyVideo, drop, logIn, press, seeSubtitle, subtitles, tapToPlay, write,
} from './household.js';
import { FULL_ONLY, Node, clock, folder, inRepo, remux, until } from './nodes.js';
import { choose, scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

const SECONDS = 200;
const GERMAN_HZ = 880;

/** @param {Page} page */
const hearGerman = (page) => page.evaluate((hertz) => probe.until(() => probe.hears(hertz)), GERMAN_HZ);

/** @param {Node} node */
async function uploadSeries(node) {
  const episode = await clock('episode.mp4', SECONDS, `-f lavfi -i sine=${GERMAN_HZ}:r=16000:d=${SECONDS} -map 0 -map 1 -map 2
    -metadata:s:a:0 language=eng -metadata:s:a:1 language=ger`);
  for (const number of [2, 10, 11]) {
    copyVideo(episode, `shows/Coast/Season 1/${number}.mp4`);
    write(`shows/Coast/Season 1/${number}.de.srt`, subtitles(`Folge ${number}`));
  }
  await node.vsctl('upload', '-r', 'shows');
}

/** @param {Page} page */
async function beginEpisodeTen(page) {
  await press(page, /^Coast 3 episodes/);
  await page.getByRole('heading', { name: 'Season 1' }).waitFor();
  assert.deepEqual(await page.locator('.cards strong').allTextContents(), ['Episode 2', 'Episode 10', 'Episode 11']);
  await press(page, /^Episode 10/);
  await tapToPlay(page);
  assert.equal(await page.locator('video[controls], .note:visible').count(), 0);

  await page.keyboard.press('f');
  await until('full screen', () => page.evaluate(() => document.fullscreenElement?.querySelector('#audio button') != null));
  for (const menu of ['Audio', 'Subtitles']) await choose(page, menu, 'German');
  await hearGerman(page);

  await page.keyboard.press('5');
  await page.evaluate((time) => probe.playTo(time), SECONDS / 2);
  const isLastReport = (answer) => answer.url().endsWith('/position') && answer.request().postDataJSON().position_ms >= SECONDS * 500;
  await Promise.all([page.waitForResponse(isLastReport), page.keyboard.press('k')]);
}

/** @param {Page} page */
async function goOnToEpisodeEleven(page) {
  await page.getByRole('list', { name: 'Continue watching' }).getByRole('link', { name: /^Episode 10 .* left$/ }).tap();
  await tapToPlay(page);
  assert(await page.evaluate(() => video.played.start(0)) >= SECONDS / 2 - 1, 'it goes on where it was left');
  await hearGerman(page);
  await seeSubtitle(page, 'Folge 10');

  await page.evaluate(() => (video.currentTime = video.duration - 0.5));
  await page.getByRole('heading', { name: 'Episode 11' }).waitFor();
  await seeSubtitle(page, 'Folge 11');
  await hearGerman(page);

  await press(page, 'Coast');
  await page.getByRole('link', { name: /^Episode 10 .*Watched/ }).waitFor();
}

/**
 * Returns the link, as a camera reads it from the QR code.
 *
 * @param {Page} page
 * @param {string} name
 */
async function uploadAndShare(page, name) {
  copyVideo(join(folder, 'upright.mp4'), `${name}/Day 1/beach.mp4`);
  write(`${name}/Day 1/beach.de.srt`, Buffer.from(subtitles('Grüße'), 'latin1'));
  write(`${name}/notes.txt`, 'Bring towels');

  await press(page, 'Upload');
  await drop(page, join(folder, name));
  await page.getByText('1 other file will not be uploaded: notes.txt').waitFor();
  await page.getByRole('button', { name: 'Upload' }).tap();
  for (const step of ['Open the folder', 'Share', 'Create link']) await press(page, step);

  const picture = await page.getByRole('img', { name: 'QR code' }).screenshot();
  const camera = await page.context().newPage();
  await camera.addScriptTag({ path: inRepo('tests/browser/node_modules/jsqr/dist/jsQR.js') });
  return camera.evaluate(async (bytes) => {
    const image = await createImageBitmap(new Blob([new Uint8Array(bytes)]));
    const canvas = new OffscreenCanvas(image.width, image.height).getContext('2d');
    canvas.drawImage(image, 0, 0);
    return jsQR(canvas.getImageData(0, 0, image.width, image.height).data, image.width, image.height).data;
  }, [...picture]);
}

/**
 * @param {Page} page
 * @param {string} link
 */
async function watchWithoutAccount(page, link) {
  await page.goto(link);
  const preview = await fetch(await page.locator('[property="og:image"]').getAttribute('content'));
  assert.equal(preview.headers.get('Content-Type'), 'image/jpeg');

  await page.getByRole('navigation', { name: 'Years' }).waitFor();
  await press(page, 'Folders');
  await press(page, /^Day 1/);
  const subfolder = page.url();
  await page.goto(`${await page.getByRole('link', { name: /^beach/ }).evaluate((card) => card.origin + card.pathname)}?t=1:05`);
  await tapToPlay(page);
  assert.equal(Math.round(await page.evaluate(() => video.played.start(0))), 65);
  await choose(page, 'Subtitles', 'German');
  await seeSubtitle(page, 'Grüße');

  assert((await page.locator('video').boundingBox()).height > page.viewportSize().height * 0.8, 'an upright clip gets the screen');
  assert.doesNotMatch(await page.locator('body').textContent(), /HLS|DASH|Track|Download/);
  const targets = await page.getByRole('link').evaluateAll((all) => all.map((one) => one.href));
  assert.deepEqual(targets, [subfolder]);
}

scenario('an invited person watches on two devices, uploads a folder and shares it', {}, async (t) => {
  const node = await Node.withAccounts();
  await uploadSeries(node);
  await remux('upright.mp4', `-f lavfi -i testsrc2=s=36x64:r=2:d=${SECONDS} -preset ultrafast -g 4`);

  for (const [name, options, first, second] of [['eva', {}, PHONE, DESKTOP], ['ida', FULL_ONLY, DESKTOP, PHONE]]) {
    await t.test(`first at ${first.viewport.width} px`, options, async () => {
      await node.vsctl('user', 'add', name, '--role', 'uploader');
      const invitation = await node.vsctl('user', 'invite', name);

      const link = await visit(first, async (page) => {
        await addProbe(page);
        await accept(page, invitation);
        await beginEpisodeTen(page);
        await page.goto(node.url);
        return uploadAndShare(page, `Holiday of ${name}`);
      });

      await visit(second, async (page) => {
        await addProbe(page);
        await page.goto(invitation);
        await page.getByText('This invitation is no longer valid').waitFor();
        await page.goto(node.url);
        await logIn(page, name);
        await goOnToEpisodeEleven(page);
      });

      await visit(first, (page) => addProbe(page).then(() => watchWithoutAccount(page, link)));
    });
  }
});
