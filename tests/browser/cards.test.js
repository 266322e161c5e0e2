// The Upload page keeps a whole card, and the Edit page gives its files back.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { accept, copyVideo, drop, press, write } from './household.js';
import { clock, folder, Node } from './nodes.js';
import { scenario, visit } from './players.js';

scenario('a dropped card comes back whole', {}, () =>
  visit({}, async (page) => {
    const node = await Node.withAccounts();
    const clip = await clock('clip.mp4', 2);
    copyVideo(clip, 'Card/M4ROOT/CLIP/C0001.MP4');
    copyVideo(clip, 'Card/M4ROOT/SUB/C0001S03.MP4');
    write('Card/M4ROOT/CLIP/C0001M01.XML', '<notes/>');
    write(`Card/${'long '.repeat(30)}name.txt`, 'Bring towels');
    write('Card/.hidden/empty', '');
    await accept(page, await node.vsctl('user', 'invite', 'admin'));

    await press(page, 'Upload');
    await drop(page, join(folder, 'Card'));
    await page.getByText(/1 video to upload.*2 other files to keep.*1 other file will not/s).waitFor();
    await page.getByLabel('Keep all other files').check();
    await page.getByText('4 other files to keep').waitFor();
    await page.getByRole('button', { name: 'Upload' }).click();
    await page.getByText('4 other files kept.', { exact: true }).waitFor();

    const verdict = await node.vsctl('verify', join(folder, 'Card'), '--copies', '1');
    assert.match(verdict, /5 of 5 files are intact/);
    await node.vsctl('download', '--folder', 'Card', '--to', join(folder, 'out'), '--as-uploaded');
    assert.equal(readFileSync(join(folder, 'out/M4ROOT/CLIP/C0001M01.XML'), 'utf8'), '<notes/>');

    await page.goto(new URL(`/edit/${await node.vsctl('ls', '-q')}`, page.url()).href);
    const link = page.getByRole('link', { name: 'C0001M01.XML' });
    assert.equal(await link.evaluate(async (a) => (await fetch(a.href)).text()), '<notes/>');
  }),
);

scenario('a second card gets a subfolder, and a changed file takes its path', {}, () =>
  visit({}, async (page) => {
    const node = await Node.withAccounts();
    await accept(page, await node.vsctl('user', 'invite', 'admin'));
    await press(page, 'Upload');

    /**
     * @param {string} local
     * @param {number} kept How many other files the page has kept afterwards.
     */
    const upload = async (local, kept) => {
      await drop(page, join(folder, local));
      await page.getByLabel('Keep all other files').check();
      await page.getByText('1 other file to keep').waitFor();
      await page.getByRole('button', { name: 'Upload' }).click();
      await page.getByText(new RegExp(`^${kept} other files? kept`)).waitFor();
    };
    for (const take of [1, 2]) {
      copyVideo(await clock(`take${take}.mp4`, take), `take${take}/SD/DCIM/100GOPRO/GX010001.MP4`);
      write(`take${take}/SD/notes.txt`, `Take ${take}`);
      await upload(`take${take}/SD`, take);
    }
    await page.getByText('so this one goes to SD/Card 2').waitFor();

    write('take1/SD/notes.txt', 'Corrected');
    await upload('take1/SD', 3);
    await page.getByText('Replaced SD/notes.txt').waitFor();
    assert.deepEqual((await node.vsctl('ls', '--files', '-q')).split('\n'), [
      'SD/Card 2/DCIM/100GOPRO/GX010001.MP4',
      'SD/Card 2/notes.txt',
      'SD/DCIM/100GOPRO/GX010001.MP4',
      'SD/notes.txt',
    ]);

    await page.goto(new URL('/browse/folders?name=SD', page.url()).href);
    const link = page.getByRole('link', { name: 'notes.txt' });
    assert.equal(await link.evaluate(async (a) => (await fetch(a.href)).text()), 'Corrected');
  }),
);
