// Old clips on a phone: the timeline, a corrected date, and a video that comes through the share sheet.

import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

import { PHONE, accept, awaitReload, press } from './household.js';
import { Node, clip, until } from './nodes.js';
import { scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

/** Makes an MP4 file another one. */
const EMPTY_BOX = Buffer.from('\0\0\0\bfree');
const CLIPS = 96;

/** @param {Page} page */
async function scrollAndComeBack(page) {
  const tiles = page.locator('#timeline li');
  assert((await tiles.first().boundingBox()).width > 110, 'three tiles fill a row');
  await tiles.last().scrollIntoViewIfNeeded();
  await until('the next page', async () => (await tiles.count()) === CLIPS);

  const tile = page.locator('#timeline [data-position="70"] a');
  await tile.scrollIntoViewIfNeeded();
  assert((await page.getByLabel('Select', { exact: true }).boundingBox()).y >= 0, 'Select stays in reach');
  const { y } = await tile.boundingBox();
  await Promise.all([page.waitForEvent('load'), tile.tap()]);
  // The list reloads only if the player has noted that the video played, which it does a moment after the first frame.
  await page.waitForFunction(() => Number(sessionStorage.getItem('watching-changed-at')) > performance.timeOrigin);

  await page.keyboard.press('Backspace');
  await awaitReload(page);
  await until('the same place', async () => Math.abs((await tile.boundingBox()).y - y) < 3);
}

/** @param {Page} page */
async function correctADate(page) {
  await page.locator('#years summary', { hasText: '2019' }).tap();
  await press(page, /^July/);
  await page.getByLabel('Select', { exact: true }).check();
  await page.locator('[data-period="2019-07"] .pick input').first().check();
  await press(page, 'Date');
  await page.getByLabel('Date or shift').fill('1966-08');
  await press(page, 'Change');
  await page.getByRole('heading', { name: 'August 1966' }).waitFor();
}

/**
 * Posts a file as the share sheet does.
 *
 * @param {Page} page
 * @param {string} clip
 */
async function share(page, clip) {
  await page.evaluate(() => dispatchEvent(new Event('appinstalled')));
  const hasWorker = async () => Boolean((await navigator.serviceWorker.getRegistration('/upload/shared'))?.active);
  await until('the worker', () => page.evaluate(hasWorker));

  await page.evaluate((bytes) => {
    document.body.innerHTML = `<form method=post action=/upload/shared enctype=multipart/form-data>
      <input type=file name=file></form>`;
    const transfer = new DataTransfer();
    transfer.items.add(new File([Uint8Array.from(bytes)], 'shared.mp4'));
    document.forms[0].file.files = transfer.files;
    document.forms[0].submit();
  }, [...readFileSync(clip), ...EMPTY_BOX]);
  await page.getByText('1 video to upload: shared.mp4').waitFor();

  await page.locator('[name=folder]').fill('Family');
  await page.getByRole('button', { name: 'Upload' }).tap();
  await page.getByText('1 of 1 video ready, 1 recording date guessed').waitFor();
  await page.goto(page.url());
  assert.equal(await page.locator('[name=folder]').inputValue(), 'Family');
}

/**
 * Writes `CLIPS` files with the name and the pictures of a clip. Their bytes differ, since equal files are one tile.
 *
 * @param {string} source
 */
function differentCopies(source) {
  return Array.from({ length: CLIPS }, (_, number) => {
    const path = join(dirname(source), `copy-${number}`, basename(source));
    mkdirSync(dirname(path));
    writeFileSync(path, Buffer.concat([readFileSync(source), ...Array(number + 2).fill(EMPTY_BOX)]));
    return path;
  });
}

scenario('a phone finds an old clip, corrects its date, and shares a new one', {}, async () => {
  const node = await Node.withAccounts();
  const source = await clip('IMG_20190714.mp4', 'testsrc2=s=36x64:r=5:d=1', 'sine=d=1');
  await node.vsctl('upload', ...differentCopies(source));
  await node.vsctl('video', 'date', '@last', '--set', '2024');

  await visit(PHONE, async (page) => {
    await accept(page, await node.vsctl('user', 'invite', 'admin'));
    await page.getByRole('link', { name: `Added by admin ${CLIPS} clips` }).waitFor();
    await press(page, 'Timeline');
    await scrollAndComeBack(page);
    await correctADate(page);
    await share(page, source);
  });
});
