// The copies of a recording, side by side.
import assert from 'node:assert/strict';
import { copyVideo, DESKTOP, PHONE, press } from './household.js';
import { clip, clock, Node, remux } from './nodes.js';
import { scenario, visit } from './players.js';

/**
 * Opens the page, and waits until it shows this many recordings.
 *
 * @param {import('playwright-core').Page} page
 * @param {Node} node
 * @param {number} recordings
 */
async function findCopies(page, node, recordings) {
  await page.goto(`${node.url}/copies`);
  await press(page, 'Find duplicates');
  assert.equal(await page.getByRole('button', { name: 'Find duplicates' }).count(), 0, 'the search has begun');

  // Fingerprints are made at the lowest priority, so reloading the page in a loop would starve them.
  await node.vsctl('duplicates', '--wait');
  await page.reload();
  assert.equal(await page.getByText('Still comparing').count(), 0);
  assert.equal(await page.getByText('Best copy').count(), recordings);
}

scenario('a copy is found and moved to the trash on a phone', {}, () =>
  visit(PHONE, async (page) => {
    const node = await Node.create();
    const original = await clock('Original.mp4', 4);
    await node.vsctl('upload', copyVideo(original, 'Larger.mp4'), original);

    await findCopies(page, node, 1);
    assert.equal(await page.getByRole('button', { name: /^Trash/ }).count(), 2);

    await page.getByRole('button', { name: 'Trash Original' }).tap();
    await page.getByText('Moved to the trash').waitFor();
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    assert.match(await node.vsctl('trash'), /Original/);

    await page.reload();
    await page.getByText('No duplicates.').waitFor();
  }),
);

scenario('Trash removes only the chosen copy, leaves the page as it is, and can be undone', {}, () =>
  visit(DESKTOP, async (page) => {
    const node = await Node.create();
    const large = await clip('Summit.2002.1080p.mp4', 'testsrc2=s=320x180:r=10:d=8', 'sine=d=8');
    const small = await remux('Summit.2002.480p.mp4', `-i ${large} -vf scale=160:90`);
    const other = await clock('Other.mp4', 4);
    await node.vsctl('upload', large, small, other, copyVideo(other, 'Again.mp4'));

    await findCopies(page, node, 2);
    const card = page.getByRole('listitem').filter({ hasText: 'Scaled: the pictures may differ' });
    const best = page.getByRole('listitem').filter({ hasText: '320×180' });
    const trash = card.getByRole('button', { name: /^Trash/ });
    const { x, y, width, height } = await trash.boundingBox();
    const pointer = [x + width / 2, y + height / 2];

    await page.mouse.click(...pointer);
    await card.getByRole('status').getByText('Moved to the trash').waitFor();
    const trashed = JSON.parse(await node.vsctl('trash', '-o', 'json')).items;
    assert.deepEqual(trashed.map((video) => video.height), [90]);

    // A second click hits no button, and the last video of the recording cannot follow by mistake.
    assert.ok(await page.evaluate((at) => !document.elementFromPoint(...at).closest('button'), pointer));
    assert.ok(await best.getByRole('button', { name: /^Trash/ }).isDisabled());

    await card.getByRole('button', { name: /^Undo/ }).click();
    await trash.waitFor();
    assert.equal(await node.vsctl('trash', '-q'), '');
    assert.ok(await best.getByRole('button', { name: /^Trash/ }).isEnabled());
  }),
);

scenario('without scripts, a page confirms Trash and does not offer to trash the best copy too', {}, () =>
  visit({ ...DESKTOP, javaScriptEnabled: false }, async (page) => {
    const node = await Node.create();
    const file = await clock('Twice.mp4', 4);
    await node.vsctl('upload', file);
    await node.vsctl('upload', file, '--on-duplicate', 'new', '--title', 'Second');

    await page.goto(`${node.url}/copies`);
    await page.getByRole('button', { name: 'Trash Second' }).click();
    await page.getByRole('heading', { name: 'Moved to the trash' }).waitFor();
    assert.deepEqual(await page.getByRole('main').getByRole('button').allTextContents(), ['Undo']);
    assert.doesNotMatch(await node.vsctl('trash'), /Twice/);

    await page.getByRole('button', { name: 'Undo' }).click();
    await page.getByRole('button', { name: 'Trash Second' }).waitFor();
  }),
);
