import assert from 'node:assert/strict';
import { Node, clock, until } from './nodes.js';
import { scenario, watch } from './players.js';

scenario('a page plays on while two of five nodes die, and then its gateway', {}, async (t) => {
  const nodes = [];
  while (nodes.length < 5) nodes.push(await Node.create(nodes[0]));
  // padded to many segments, so that what plays after a death is in no cache
  const file = await clock('padded.mkv', 180, '-b:v 2M -maxrate 2M -bufsize 2M -nal-hrd cbr');
  const rows = async () => (await nodes[0].get('/nodes')).items;
  await until('five nodes that vote and store', async () => (await rows()).filter((row) => row.voter && row.weight).length === 5);
  const id = await nodes[0].vsctl('upload', '--quiet', '--redundancy', 'erasure', file);
  const leader = await until('a leader', async () => (await rows()).find((row) => row.leader));
  const [gateway, follower] = nodes.filter((node) => node.addr !== leader.addr);
  const victims = [nodes.find((node) => node.addr === leader.addr), follower];
  t.diagnostic(`stored as ${(await gateway.get(`/videos/${id}`)).scheme}`);

  await watch('hls.js', gateway, id, async (page) => {
    const tab = await page.context().newPage();
    await tab.goto(`${gateway.url}/status`);
    const down = tab.locator('table').first().locator('[data-state=down]');
    const playThroughDeathOf = async (dying) => {
      await page.evaluate(async () => {
        await probe.until(() => probe.loadedTo() > video.currentTime + 15);
        Object.assign(video, { playbackRate: 3 }).play();
        probe.gaps = [];
      });
      await Promise.all(dying.map((node) => node.kill()));
      await page.evaluate(() => probe.playTo(probe.loadedTo() + 10).then(() => video.pause()));
      const { time, number } = await page.evaluate(() => probe.picture());
      assert(Math.abs(time - 0.5 - number) < 0.7 && time < 170, `second ${number} is shown at ${time} s`);
      assert.deepEqual(await page.evaluate(() => probe.gaps), []);
      assert(await page.locator('#trouble').isHidden());
    };

    await playThroughDeathOf(victims);
    await until('the status page to show two dead nodes', async () => (await down.count()) === 2);
    // three dead nodes are more than the data survives
    await Promise.all(victims.map((node) => node.start()));
    await until('the status page to show them back', async () => (await down.count()) === 0);
    await playThroughDeathOf([gateway]);
    await tab.getByText('This node is not responding').waitFor();
  });
});
