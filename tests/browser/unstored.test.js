// The Upload page lists what it has not stored, and a resumed batch keeps its settings.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { accept, copyVideo, drop, press, write } from './household.js';
import { inspect } from './inspect.js';
import { clock, folder, Node, until } from './nodes.js';
import { scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

const clip = await clock('clip.mp4', 2);

/** @param {Page} page */
const clickUpload = (page) => page.getByRole('button', { name: 'Upload' }).click();

/**
 * Waits until the list has exactly these paths.
 *
 * @param {Page} page
 * @param {string[]} paths
 */
function expectUnstored(page, paths) {
  const expected = paths.toSorted().join();
  const listed = async () => (await page.locator('#unstored li').allTextContents()).sort().join();
  return until(`the list to have ${expected || 'nothing'}`, async () => (await listed()) === expected);
}

/**
 * Closes a tab, and opens the Upload page in a new one.
 *
 * @param {Page} closed
 */
async function reopen(closed) {
  const page = await closed.context().newPage();
  const url = closed.url();
  await closed.close();
  await page.goto(url);
  return page;
}

/**
 * Makes the uploads of this video fail as if the server were down.
 *
 * @param {Page} page
 * @param {string} name
 */
function blockVideo(page, name) {
  return page.route('**/uploads', (route) => {
    const isBlocked = route.request().headers()['upload-metadata'].includes(`filename ${btoa(name)}`);
    return isBlocked ? route.abort() : route.continue();
  });
}

scenario('the list names each file that is left out, cancelled or interrupted, until it is stored', {}, () =>
  visit({}, async (first) => {
    const node = await Node.create();
    for (const name of ['a', 'b', 'c']) copyVideo(clip, `Trip/${name}.mp4`);
    write('Trip/b.xml', '<notes/>');
    const loose = [1, 2, 3, 4, 5].map((number) => `Trip/photo${number}.heic`);
    for (const path of loose) write(path, path);

    await blockVideo(first, 'b.mp4');
    await first.goto(`${node.url}/upload`);
    await drop(first, join(folder, 'Trip'));
    await first.getByText('Files that will not be uploaded').click();
    assert.deepEqual(await first.locator('#left-out li').allTextContents(), loose);
    await clickUpload(first);
    await first.getByText('1 of 3 videos ready').waitFor();
    await expectUnstored(first, loose);

    await first.locator('#transfers li', { hasText: 'c.mp4' }).getByRole('button', { name: 'Cancel' }).click();
    await expectUnstored(first, [...loose, 'Trip/c.mp4']);

    const page = await reopen(first);
    await expectUnstored(page, [...loose, 'Trip/b.mp4', 'Trip/b.xml', 'Trip/c.mp4']);
    await page.getByRole('heading', { name: '8 files not stored' }).waitFor();
    await page.getByRole('list', { name: 'Cancelled' }).getByText('Trip/c.mp4').waitFor();
    await inspect(page, 'Upload');

    await drop(page, join(folder, 'Trip'));
    await page.getByText('This resumes an earlier upload').waitFor();
    await clickUpload(page);
    await page.getByText('1 other file kept.').waitFor();
    await page.reload();
    await expectUnstored(page, loose);

    await page.getByRole('button', { name: 'Clear the list' }).click();
    await page.reload();
    await page.getByText('Drop videos or folders').waitFor();
    assert(await page.locator('#unstored').isHidden());
  }),
);

scenario('a batch that has only other files to go resumes with all its settings', {}, () =>
  visit({}, async (first) => {
    const node = await Node.withAccounts();
    copyVideo(clip, 'Home/Bath.mp4');
    const others = ['Home/notes.txt', 'Home/.hidden/diary.txt'];
    for (const path of others) write(path, path);
    const options = ['Keep all other files', 'Private', 'Also create lower', 'Upload even if'];
    await accept(first, await node.vsctl('user', 'invite', 'admin'));

    await first.route('**/upload/packs', (route) => route.abort());
    await press(first, 'Upload');
    await first.getByText('More options').click();
    for (const option of options) await first.getByLabel(option).check();
    await drop(first, join(folder, 'Home'));
    await first.getByText('2 other files to keep').waitFor();
    await clickUpload(first);
    await first.getByText('1 of 1 video ready').waitFor();

    const page = await reopen(first);
    await drop(page, join(folder, 'Home'));
    await page.getByText(/This resumes an earlier upload.*2 other files to keep/s).waitFor();
    for (const option of options) assert(await page.getByLabel(option).isChecked(), option);
    await expectUnstored(page, others);

    await clickUpload(page);
    await page.getByText('2 other files kept.', { exact: true }).waitFor();
    await expectUnstored(page, []);
    await node.vsctl('verify', join(folder, 'Home'), '--copies', '1');
    assert.equal((await node.vsctl('ls', '-q')).split('\n').length, 1, 'the stored video is not added again');
  }),
);

scenario('a file that cannot be read fails alone', {}, () =>
  visit({}, async (page) => {
    const node = await Node.create();
    for (const name of ['a', 'b']) copyVideo(clip, `Worn/${name}.mp4`);
    for (const name of ['a.xml', 'b.srt', 'P1.heic', 'P2.heic', 'P3.heic']) write(`Worn/${name}`, name);

    await page.goto(`${node.url}/upload`);
    await page.getByLabel('Keep all other files').check();
    await drop(page, join(folder, 'Worn'));
    await page.getByText('2 videos to upload').waitFor();
    const unreadable = ['Worn/a.mp4', 'Worn/b.srt', 'Worn/P2.heic'];
    for (const path of unreadable) rmSync(join(folder, path));
    await clickUpload(page);

    await page.getByText('3 other files kept. 2 other files not kept.').waitFor();
    await expectUnstored(page, unreadable);
    await page.locator('#unstored').getByText('card or disk may be failing').waitFor();
    await node.vsctl('verify', join(folder, 'Worn'), '--copies', '1');
  }),
);
