// What a parent has hidden stays hidden: from the child, from a guest, and on the TV that all share.

import assert from 'node:assert/strict';
import { join } from 'node:path';

import { PHONE, TV, accept, chooseFiles, copyVideo, openMenu, press } from './household.js';
import { inspect } from './inspect.js';
import { Node, clock, folder } from './nodes.js';
import { scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

const FILM = 'Kids/Inferno (2020)/Inferno (2020)';
const PIN = '4711';

/** @param {Node} node */
const countSeenByChild = async (node) => (await node.vsctl('ls', '-q', '--as', 'tom')).split('\n').filter(Boolean).length;

/**
 * @param {Page} page
 * @param {string} path
 */
const statusOf = (page, path) => page.request.get(new URL(path, page.url()).href).then((response) => response.status());

/**
 * @param {Page} phone
 * @param {Node} node
 * @param {string} film
 */
async function hideFilm(phone, node, film) {
  await phone.goto(`${node.url}/edit/${film}`);
  await press(phone, 'Move to the trash');
  await inspect(phone, 'Move to the trash');
  await press(phone, 'All 3 videos');
  assert.equal(await countSeenByChild(node), 1);
  await press(phone, 'Restore');
  assert.equal(await countSeenByChild(node), 4);

  await node.vsctl('playlist', 'create', 'Evening', film);
  const throughLink = `${new URL(await node.vsctl('share', '--playlist', 'Evening')).pathname}/videos/${film}/source.m3u8`;
  await phone.goto(`${node.url}/edit/${film}`);
  await phone.getByLabel('Only some people').check();
  await press(phone, 'Save');
  assert.equal(await countSeenByChild(node), 1);

  await inspect(phone, 'Earlier links have stopped');
  await press(phone, 'Done');
  assert.equal(await statusOf(phone, throughLink), 404);
}

/**
 * The clip is of the other parent, who has trashed it.
 *
 * @param {Page} phone
 * @param {Node} node
 */
async function uploadTrashedClip(phone, node) {
  await node.vsctl('video', 'owner', 'Songs', 'ben');
  await node.vsctl('rm', 'Songs');
  await phone.goto(`${node.url}/upload?folder=Kids`);
  await chooseFiles(phone.getByLabel('Choose videos'), join(folder, 'videos/Kids/Songs.mp4'));
  await phone.getByRole('button', { name: 'Upload' }).tap();
  await phone.getByText('1 left in the trash').waitFor();
  assert.equal(await countSeenByChild(node), 0);

  await phone.getByRole('button', { name: 'Restore' }).tap();
  await phone.getByText('Restored from the trash; in Kids, visible to every account').waitFor();
}

/**
 * Confirms the code that the TV shows. With a PIN, private videos are shown too.
 *
 * @param {Page} phone
 * @param {Page} tv
 * @param {string} account
 * @param {string} [pin]
 */
async function confirm(phone, tv, account, pin) {
  await phone.goto(new URL(`/code?code=${await tv.locator('#code').textContent()}`, phone.url()).href);
  await phone.getByLabel('Sign in as').selectOption(account);
  if (pin) {
    await phone.getByLabel('including private videos').check();
    await phone.getByLabel('PIN to stop').fill(pin);
  }
  await press(phone, 'Sign in');
  await tv.waitForURL((url) => url.pathname === '/');
}

/**
 * @param {Page} phone
 * @param {Page} tv
 * @param {Node} node
 * @param {string} privateVideo The path of its playlist.
 */
async function shareTv(phone, tv, node, privateVideo) {
  await tv.goto(new URL('/who', phone.url()).href);
  await press(tv, 'Add a person');
  await confirm(phone, tv, 'admin');
  assert.deepEqual([await statusOf(tv, privateVideo), await statusOf(tv, '/links')], [404, 403]);

  for (const [account, pin] of [['admin', PIN], ['tom']]) {
    await openMenu(tv, 'Switch user');
    assert.equal(await statusOf(tv, privateVideo), 401);
    await press(tv, 'Add a person');
    await confirm(phone, tv, account, pin);
  }
  assert.equal(await statusOf(tv, privateVideo), 404);

  await openMenu(tv, 'Switch user');
  await inspect(tv, 'Who is watching?');
  await press(tv, 'admin (PIN)');
  await tv.getByLabel('PIN').fill(PIN);
  await press(tv, 'Continue');
  assert.equal(await statusOf(tv, privateVideo), 200);

  assert.equal((await sendPin(phone, PIN)).headers()['set-cookie'], undefined, 'the PIN works on another device');
  for (let attempt = 0; attempt < 5; attempt++) assert.equal((await sendPin(tv, '0000')).status(), 403);
  await node.kill();
  await node.start();
  assert.equal((await sendPin(tv, PIN)).status(), 429, 'a restart has lifted the limit');

  await openMenu(phone, 'Devices');
  await inspect(phone, 'Devices');
  assert.equal(await phone.locator('.lines li').count(), 2, 'the log-in without a PIN has not ended');
  await Promise.all([phone.waitForEvent('load'), phone.locator('li', { hasText: 'with a PIN' }).getByRole('button').tap()]);
  assert.equal(await statusOf(tv, privateVideo), 401);
}

/**
 * @param {Page} page
 * @param {string} pin
 */
function sendPin(page, pin) {
  const { origin } = new URL(page.url());
  return page.request.post(`${origin}/who`, { form: { name: 'admin', pin }, headers: { origin }, maxRedirects: 0 });
}

scenario('a hidden film stays hidden from a child, a guest and a shared TV', {}, () => visit(PHONE, async (phone) => {
  const node = await Node.withAccounts();
  const clip = await clock('clip.mp4', 2);
  for (const path of [`${FILM} - 720p`, `${FILM}-trailer`, 'Kids/Songs']) copyVideo(clip, `videos/${path}.mp4`);
  await node.vsctl('upload', '-r', 'videos');
  const film = await node.vsctl('upload', '-q', '--folder', 'Kids/Inferno (2020)', copyVideo(clip, `${FILM} - 1080p.mp4`));
  await node.vsctl('user', 'add', 'ben', '--role', 'editor');
  await node.vsctl('user', 'add', 'tom', '--only', 'Kids');
  await accept(phone, await node.vsctl('user', 'invite', 'admin'));

  await hideFilm(phone, node, film);
  await uploadTrashedClip(phone, node);
  await visit(TV, (tv) => shareTv(phone, tv, node, `/videos/${film}/source.m3u8`));
}));
