import assert from 'node:assert/strict';
import { whileRunning, words } from './nodes.js';
import { scenario, visit } from './players.js';

// Below the ports that outgoing connections and the other tests take.
const DEV_PORT = 9000 + (process.pid % 200) * 4;

const inLab = (line, body) => whileRunning('vsctl', words(`lab ${line} --serve`), /http:\S+\//, (url) => visit({}, async (page) => {
  await page.goto(url);
  await body(page);
}));

scenario('the messages of a conflict are stepped through and played', {}, () =>
  whileRunning('vsd', words(`dev --nodes 3 --port ${DEV_PORT}`), /^ready /m, () =>
    inLab(`consensus --scenario conflict --endpoint 127.0.0.1:${DEV_PORT}`, async (page) => {
      const press = (name) => page.getByRole('button', { name }).click();
      const sentence = () => page.getByRole('status').textContent();
      assert.deepEqual(await page.locator('.lanes text').allTextContents(), ['client', 'n1', 'n2', 'n3']);
      assert.match(await sentence(), /^Step 1 of \d+: n\d sends chunk/);
      await press('Step');
      await press('Step');
      await press('Back');
      assert.match(await sentence(), /^Step 2 /);

      const arrow = page.getByRole('listitem').filter({ hasText: 'receives a conflict error' }).locator('.bad line');
      assert.equal(await arrow.getAttribute('x2'), await page.locator('.lanes text').first().getAttribute('x'));

      await page.getByRole('listitem').nth(-2).click();
      await press('Play');
      await page.getByRole('status').getByText(/^Step (\d+) of \1:/).waitFor();
    })));

scenario('each stall of both clients is drawn', {}, () => inLab('smart-vs-naive --seeds 3', async (page) => {
  const stalls = { smart: 0, 'round-robin': 0 };
  for (const network of await page.getByRole('link').all()) {
    await page.goto(await network.evaluate((link) => link.href));
    for (const chart of await page.locator('section').all()) {
      const drawn = await chart.locator('.stall').count();
      assert.match(await chart.textContent(), new RegExp(`has ${drawn} stall`));
      stalls[await chart.getByRole('heading').textContent()] += drawn;
    }
  }
  assert.ok(stalls.smart < stalls['round-robin'], JSON.stringify(stalls));
}));
