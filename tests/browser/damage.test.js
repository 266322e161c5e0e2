// The page plays a damaged video past its gap, and tells an admin of the problem.
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { Node, clock } from './nodes.js';
import { scenario, visit } from './players.js';

const RECORD_HEADER_BYTES = 128;

scenario('a damaged video plays on behind its gap', {}, async () => {
  const node = await Node.create();
  const id = await node.upload(await clock('damaged.mp4', 30));

  const [disk] = JSON.parse(await node.vsctl('disk', 'ls', '-o', 'json')).items;
  const chunks = JSON.parse(await node.vsctl('chunk', 'ls', id, '-o', 'json')).items;
  const { superblock, offset } = chunks.filter(({ track }) => track === 'v0')[1];
  const file = await open(join(disk.path, `${String(superblock).padStart(8, '0')}.vsb`), 'r+');
  await file.write('rot', offset + RECORD_HEADER_BYTES);
  await file.close();

  await visit({}, async (page) => {
    await page.goto(`${node.url}/watch/${id}?t=6`);
    await page.getByText(/of this video is damaged and was skipped/).waitFor();
    await page.locator('video').evaluate((video) => video.play());
    await page.waitForFunction(() => document.querySelector('video').ended);

    await page.goto(node.url);
    await page.locator('#banner').getByRole('link', { name: 'What to do' }).click();
    await page.getByRole('cell', { name: disk.path }).waitFor();
  });
});
