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
