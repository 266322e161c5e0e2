// A video reaches its end after a seek to its last moment, which is what starts the next episode.
import { setTimeout as sleep } from 'node:timers/promises';
import { Node, clock } from './nodes.js';
import { scenario, visit } from './players.js';

const DELAY_MS = 150;

scenario('a seek to the last half second ends the video while its first pieces load', {}, async (t) => {
  const node = await Node.create();
  const id = await node.upload(await clock('episode.mp4', 200));

  for (const track of ['a0', 'v0']) {
    await t.test(`the pieces of ${track} come late`, () => visit({}, async (page) => {
      await page.route(new RegExp(`/tracks/${track}/.*m4s`), async (route) => {
        await sleep(DELAY_MS);
        // The seek may have aborted the request.
        await route.continue().catch(() => {});
      });
      await page.goto(`${node.url}/watch/${id}?t=0`);
      await page.waitForFunction(() => document.querySelector('video')?.hls);

      await page.locator('video').evaluate(async (video) => {
        await video.play();
        video.currentTime = video.duration - 0.5;
      });
      await page.waitForFunction(() => document.querySelector('video').ended);
    }));
  }
});
