import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { Node, WAIT_TIMEOUT_MS, clock, folder, inRepo } from './nodes.js';
import { scenario, visit } from './players.js';

const PASSWORD = 'correct-horse-battery';
// The browser does not know the cluster's authority.
const PROFILE = { ignoreHTTPSErrors: true };

async function assertPlays(page) {
  await page.locator('video').waitFor();
  await page.waitForLoadState();
  await page.evaluate((ms) => probe.start(null, ms).then(() => probe.playTo(1)), WAIT_TIMEOUT_MS);
  assert.deepEqual(await page.evaluate(() => probe.errors), []);
}

scenario('a viewer logs in, watches and logs out, and a link plays without an account', {}, async () => {
  const node = await Node.create();
  await node.vsctl('cluster', 'secure', '--yes');
  const id = await node.upload(await clock('shared.mp4', 6));
  const vsctl = inRepo(process.env.CARGO_TARGET_DIR || 'target', 'debug', 'vsctl');
  const options = { input: PASSWORD, env: { HOME: folder }, timeout: WAIT_TIMEOUT_MS };
  const added = spawnSync(vsctl, ['user', 'add', 'eva', '--password-stdin'], options);
  assert.equal(added.status, 0, String(added.stderr));

  await visit(PROFILE, async (page) => {
    await page.addInitScript({ path: inRepo('tests/browser/probe.js') });
    const logIn = async (password) => {
      await page.getByLabel('Name').fill('eva');
      await page.getByLabel('Password').fill(password);
      await page.getByRole('button', { name: 'Log in', exact: true }).click();
    };
    // without `https://`, as people type it
    await page.goto(`${node.url}/watch/${id}`);
    await logIn('mistyped');
    await page.getByRole('alert').getByText('incorrect name or password').waitFor();
    await logIn(PASSWORD);
    await page.waitForURL(`https://${node.addr}/watch/${id}`);
    await assertPlays(page);
    assert.equal(await page.evaluate(() => document.cookie), '', 'no script can read the session');

    await page.getByText('Menu').click();
    await page.getByRole('button', { name: 'Log out eva' }).click();
    await page.waitForURL('**/login');
    await page.goto(`https://${node.addr}/watch/${id}`);
    assert.equal(new URL(page.url()).pathname, '/login');

    await page.goto(await node.vsctl('share', id, '--quiet'));
    await assertPlays(page);
    assert.deepEqual(await page.context().cookies(), []);
  });
});
