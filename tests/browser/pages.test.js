import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { closeSync, createReadStream, ftruncateSync, openSync, statSync, writeSync } from 'node:fs';
import { chooseFiles } from './household.js';
import { IS_FULL, LONG_MS, Node, WAIT_TIMEOUT_MS, clock, until } from './nodes.js';
import { scenario, visit } from './players.js';

const [BYTES, UPLOAD_MS] = IS_FULL ? [5e9, LONG_MS] : [64e6, WAIT_TIMEOUT_MS];

// Appends a `free` box. It is sparse, but no two chunks of it are equal.
function inflate(file) {
  const [end, fd, header] = [statSync(file).size, openSync(file, 'r+'), Buffer.from('\0\0\0\x01free--------')];
  header.writeBigUInt64BE(BigInt(BYTES - end), 8);
  for (let at = end; at < BYTES; at += 1 << 18) writeSync(fd, at === end ? header : randomBytes(16), 0, 16, at);
  ftruncateSync(fd, BYTES);
  closeSync(fd);
}

async function sha256(stream) {
  const hash = createHash('sha256');
  for await (const bytes of stream) hash.update(bytes);
  return hash.digest('hex');
}

async function submit(page, file) {
  const input = page.getByLabel('Choose videos');
  // The file of `make browsers` is too large to pass as bytes.
  await (IS_FULL ? input.setInputFiles(file) : chooseFiles(input, file));
  await page.getByRole('button', { name: 'Upload' }).click();
}

// Returns the offset of the first piece beyond `limit` while that is being sent. The page gets its answer after `release()`.
async function submitUpTo(page, file, limit) {
  await page.evaluate((limit) => {
    const [send, released] = [fetch, new Promise((resolve) => (window.release = resolve))];
    window.offsets = [];
    window.fetch = (url, options) => {
      const offset = options.headers['Upload-Offset'];
      if (offset !== undefined) offsets.push(Number(offset));
      return send(url, options).finally(() => offset > limit && released);
    };
  }, limit);
  await submit(page, file);
  return until(`${limit} bytes`, () => page.evaluate((limit) => offsets.find((offset) => offset > limit), limit), UPLOAD_MS);
}

scenario(`an upload of ${BYTES / 1e6} MB resumes after a closed tab and a killed daemon`, {}, (t) => visit({}, async (closed) => {
  const [node, file, began] = [await Node.create(), await clock('large.mp4', 4), Date.now()];
  inflate(file);
  await closed.goto(`${node.url}/upload`);
  const closedAt = await submitUpTo(closed, file, BYTES * 0.1);
  const page = await closed.context().newPage();
  await closed.close();
  await node.kill();
  await node.start();

  await page.goto(`${node.url}/upload`);
  await page.getByText('Upload the same file to resume').waitFor();
  const killedAt = await submitUpTo(page, file, BYTES * 0.3);
  await node.kill();
  await page.evaluate(() => release());
  await page.getByText('Retrying').waitFor();
  await node.start();
  assert.equal(await page.locator('[data-outcome] p').textContent({ timeout: UPLOAD_MS }), 'Ready');
  t.diagnostic(`closed at ${closedAt}, killed at ${killedAt}, ready after ${Date.now() - began} ms`);

  const offsets = [closedAt, ...(await page.evaluate(() => window.offsets))];
  assert.deepEqual(offsets, [...offsets].sort((a, b) => a - b), 'nothing that was acknowledged is sent again');
  const { items } = await node.get('/videos');
  assert.equal(items.length, 1);
  assert.equal(await sha256((await fetch(`${node.url}/videos/${items[0].id}/stream`)).body), await sha256(createReadStream(file)));
}));

scenario('without script: upload, edit, search, trash, restore, status', {}, () => visit({ javaScriptEnabled: false }, async (page) => {
  const [node, title] = [await Node.create(), '<b>Summer</b> & "sea"'];
  const click = (role, name) => page.getByRole(role, { name }).click();
  const search = (text) => page.getByRole('searchbox').fill(text).then(() => page.keyboard.press('Enter'));
  await page.goto(node.url);
  await click('link', 'Upload the first one');
  await submit(page, await clock('holiday.mp4', 4));
  await click('link', 'Edit');
  await page.getByLabel('Title', { exact: true }).fill(title);
  await click('button', 'Save');
  await page.getByRole('heading', { name: title }).waitFor();
  await search('winter');
  await page.getByText('No matches').waitFor();
  await search('summer');
  await until('the poster', () => page.locator('.poster img').evaluate((image) => image.naturalWidth));
  await click('link', title);
  await click('link', 'Edit');
  await click('button', 'Move to the trash');
  await click('button', 'Restore');
  await page.locator('video').waitFor();
  await page.getByText('Menu').click();
  await click('link', 'Status');
  await page.getByText('Your videos have only one copy, on one machine, and there is no backup.').waitFor();
  await page.getByText('Leader: n1').waitFor();
  await node.vsctl('backup', 'create', 'backup');
  await node.upload(await clock('newer.mp4', 2));
  await page.getByText('and does not include 1 newer video.').waitFor();
}));
