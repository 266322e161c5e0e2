// Thumbnails are made once, by a worker, and outlast a restart.
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { copyVideo } from './household.js';
import { IS_FULL, LONG_MS, Node, clip, until, useStandardTiming } from './nodes.js';
import { scenario, visit } from './players.js';

const VIDEOS = IS_FULL ? 48 : 2;
/** All cards are in view, so that none waits to be scrolled to. */
const TALL = { viewport: { width: 1440, height: 2400 } };

/** @param {Node} node */
const made = async (node) => Number(/^vsd_thumbnails_made_total (\S+)/m.exec(await node.get('/metrics'))[1]);

// With short waits, thumbnails are made only on demand.
useStandardTiming();

scenario(`a page of ${VIDEOS} cards needs no ffmpeg after a restart`, {}, async (t) => {
  const worker = await Node.create();
  const gateway = await Node.create(worker, 'node.roles=gateway');
  const source = await clip('source.mp4', 'testsrc2=s=640x360:r=5:d=2', 'sine=r=16000:d=2');
  for (let number = 0; number < VIDEOS; number++) copyVideo(source, `videos/clip-${number}.mp4`);
  await worker.vsctl('upload', '-r', 'videos');
  await until('the worker to make them unasked', async () => (await made(worker)) === VIDEOS, LONG_MS);

  // Until the gateway has noticed the kill, `up` is what it heard before.
  await worker.kill();
  await until('the gateway to miss it', async () => (await gateway.get('/nodes')).items[0].state !== 'up');
  await worker.start();
  await until('the gateway to see it back', async () => (await fetch(`${gateway.url}/videos`)).ok && (await gateway.get('/nodes')).items[0].state === 'up');
  for (const [name, node] of Object.entries({ worker, gateway })) {
    await visit(TALL, async (page) => {
      await page.goto(`${node.url}/?tab=recent`);
      const { widths, ms } = await page.locator('.poster img').evaluateAll(async (images) => {
        await Promise.all(images.map((image) => image.decode()));
        return { widths: images.map((image) => image.naturalWidth), ms: performance.now() };
      });
      assert.deepEqual(widths, Array(VIDEOS).fill(640));
      t.diagnostic(`complete after ${Math.round(ms)} ms at the ${name}`);
    });
  }
  assert.deepEqual([await made(worker), await made(gateway)], [0, 0]);

  await worker.vsctl('purge', '--yes', 'clip-0');
  const kept = (node) => readdirSync(join(node.dir, 'thumbnails/plain')).length;
  await until('that of a purged video to go', () => [worker, gateway].every((node) => kept(node) === VIDEOS - 1));
});
