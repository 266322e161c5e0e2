// The copies of a recording, side by side.
import assert from 'node:assert/strict';
import { copyVideo, PHONE, press } from './household.js';
import { clock, Node, until } from './nodes.js';
import { scenario, visit } from './players.js';

scenario('a copy is found and moved to the trash on a phone', {}, () =>
  visit(PHONE, async (page) => {
    const node = await Node.create();
    const original = await clock('Original.mp4', 4);
    await node.vsctl('upload', copyVideo(original, 'Larger.mp4'), original);

    await page.goto(`${node.url}/copies`);
    await press(page, 'Find duplicates');
    await until('the fingerprints', async () => {
      await page.reload();
      return page.getByText('Best copy').count();
    });
    assert.equal(await page.getByRole('button', { name: /^Trash/ }).count(), 2);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));

    await press(page, 'Trash Original');
    await page.getByText('No duplicates.').waitFor();
    assert.match(await node.vsctl('trash'), /Original/);
  }),
);
