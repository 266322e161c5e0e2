// Editing, selecting, the trash and people. Each page on the way is checked by axe-core in both themes.
import assert from 'node:assert/strict';
import { PASSWORD, PHONE, accept, chooseFiles, copyVideo, logIn, openMenu, press, subtitles, write } from './household.js';
import { inspect } from './inspect.js';
import { Node, clock, remux, until } from './nodes.js';
import { menu, scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

/**
 * @param {Page} page
 * @param {string} action
 */
async function withAll(page, action) {
  await page.getByLabel('Select', { exact: true }).press('Space');
  const button = (name) => page.locator('#selection').getByRole('button', { name, exact: true });
  await button('All').press('Enter');
  await Promise.all([page.waitForEvent('load'), button(action).press('Enter')]);
}

/**
 * Returns the invitation.
 *
 * @param {Page} page
 */
async function inviteBen(page) {
  await openMenu(page, 'People');
  await inspect(page, 'People');
  await page.getByLabel('Name', { exact: true }).fill('Ben');
  await press(page, 'Invite');
  await inspect(page, 'Invitation');
  await page.getByText('only works on the machine').waitFor();
  return page.getByLabel('Link for ben').inputValue();
}

/**
 * @param {Page} page
 * @param {Node} node
 */
async function editVideo(page, node) {
  await press(page, 'Timeline');
  await inspect(page, 'Timeline');
  await press(page, /^cake/);
  await (await menu(page, 'Speed')).waitFor();
  await inspect(page, 'cake');
  await press(page, 'Edit');

  const typed = { Description: 'One\nTwo', Tags: 'party\nwho=a, b', Folder: '../up', Date: '2020-05-04' };
  for (const [name, text] of Object.entries(typed)) await page.locator('.fields').getByLabel(name).fill(text);
  await page.getByLabel('Only some people').check();
  await press(page, 'Save');
  await page.getByRole('alert').waitFor();
  await inspect(page, 'Edit video');

  // All that was typed is still there.
  await page.getByLabel('Folder').fill('Parties');
  await press(page, 'Save');
  await press(page, 'Edit');
  for (const size of ['64x64', '60x90']) {
    if (size !== '64x64') for (const step of ['Remove Poster', 'Remove']) await press(page, step);
    const poster = await remux(`${size}.png`, `-f lavfi -i testsrc=s=${size} -frames:v 1`);
    await chooseFiles(page.getByLabel('Image or subtitle files'), poster, write('cake.fr.srt', subtitles('Gâteau')));
    await press(page, 'Add');
  }
  const shape = await page.locator('.preview').evaluate((image) => image.decode().then(() => `${image.naturalWidth}x${image.naturalHeight}`));
  assert.equal(shape, '60x90');
  for (const step of ['Remove French', 'Remove']) await press(page, step);
  await page.getByRole('button', { name: 'Remove Poster' }).waitFor();

  const video = JSON.parse(await node.vsctl('show', '-o', 'json', 'cake'));
  assert.deepEqual(video.tags, { folder: 'Parties', party: '', who: 'a, b' });
  assert.deepEqual([video.description, video.recorded_at.slice(0, 10), video.private], ['One\nTwo', '2020-05-04', true]);
  assert(video.tracks.every((track) => track.kind !== 'subtitle'));
}

/**
 * @param {Page} page
 * @param {Node} node
 */
async function changeSeveral(page, node) {
  const listed = async (filter) => JSON.parse(await node.vsctl('ls', '-o', 'json', '--filter', filter)).items;
  for (const step of ['Folders', /^Garden/, 'Edit']) await press(page, step);
  await page.getByLabel('Only some people').check();
  await inspect(page, 'Edit folder');
  await press(page, 'Save');
  await inspect(page, 'Garden');

  await withAll(page, 'Move');
  await page.getByLabel('Folder', { exact: true }).fill('Open');
  await press(page, 'Move');
  await page.getByText('2 videos would become visible to every account').waitFor();
  await press(page, 'Yes, continue');
  await withAll(page, 'Tag');
  await page.getByLabel('Tags').fill('green');
  await press(page, 'Tag');

  await withAll(page, 'Share');
  await inspect(page, 'Share 2 videos');
  await page.getByLabel('Share them as a playlist').fill('Garden');
  await page.getByLabel('Allow downloads').check();
  await press(page, 'Create link');
  const link = await page.getByLabel('Link for Garden').inputValue();
  for (const { id } of await listed('tag=green')) assert.equal((await fetch(`${link}/videos/${id}/stream`)).status, 200);
  await press(page, 'All shared links');
  await inspect(page, 'Shared links');
  for (const step of ['Revoke the link to Garden', 'Revoke']) await press(page, step);
  await page.goto(link);
  await inspect(page, 'The link was revoked');
  await page.goto(`${node.url}/apps`);
  await inspect(page, 'Apps');

  await page.goto(`${node.url}/?q=green`);
  await withAll(page, 'Trash');
  // The videos were moved, but the uploaded folder still has their files.
  await inspect(page, 'Move to the trash?');
  await page.getByText(/“pond”: .*Garden/).waitFor();
  await press(page, 'Move to the trash');
  await inspect(page, 'Trash');
  await page.getByText('Videos stay here for 7 days').waitFor();
  await press(page, 'Empty the trash');
  await inspect(page, 'Permanently delete 2 videos?');
  await node.vsctl('rm', 'cake');
  await press(page, 'Delete');
  assert.deepEqual((await listed('status=trashed')).map((video) => video.title), ['cake'], 'only what was asked about is deleted');
}

/**
 * @param {Page} page
 * @param {Node} node
 */
async function lookAroundAsViewer(page, node) {
  for (const [path, heading] of [
    ['/', 'Library'],
    ['/browse/series?name=Coast', 'Coast'],
    ['/watch/Coast S01E01', 'Episode 1'],
    ['/watch/cake', 'There is nothing here'],
    ['/people', 'Permission denied'],
  ]) {
    await page.goto(node.url + path);
    await inspect(page, heading);
    const refused = await page.locator('a[href^="/"]').evaluateAll(async (links) => {
      const answers = await Promise.all(links.map((link) => fetch(link.href)));
      return answers.filter((answer) => !answer.ok).map((answer) => answer.url);
    });
    assert.deepEqual(refused, []);
  }
  const trashed = await page.request.post(`${node.url}/selection`, { form: { action: 'trash', video: 'Coast S01E01' } });
  assert.equal(trashed.status(), 403);

  await openMenu(page, 'Change password');
  await inspect(page, 'Change password');
  await page.getByLabel('Current').fill(PASSWORD);
  for (const label of ['New password', 'Confirm password']) await page.getByLabel(label).fill('another-horse');
  await press(page, 'Save');
  await page.getByText('Password changed').waitFor();
  await openMenu(page, 'Log out ben');
  await logIn(page, 'ben');
  await page.getByRole('alert').waitFor();
  await inspect(page, 'Log in');
  await logIn(page, 'ben', 'another-horse');
  await page.getByRole('searchbox').waitFor();
}

/**
 * @param {Page} page
 * @param {Node} node
 */
async function searchWhatIsSaid(page, node) {
  const said = write('said.en.vtt', 'WEBVTT\n\n00:01.000 --> 00:02.000\nPuffins &lt;img src=x&gt;\n');
  await node.vsctl('track', 'add', 'Coast S01E01', said);
  await until('the index', async () => (await node.vsctl('search', 'puffins')).includes('Coast'));

  await page.getByRole('searchbox').fill('puff');
  await page.getByRole('navigation', { name: 'Suggestions' }).getByText('Puffins <img src=x>').waitFor();
  for (const key of ['ArrowDown', 'Enter']) await page.keyboard.press(key);
  await page.waitForURL(/\/watch\/.*\?t=1#/);

  await page.getByRole('searchbox').fill('puffins');
  await page.keyboard.press('Enter');
  await inspect(page, 'Results for “puffins”');
  await press(page, '0:01 Puffins <img src=x>');
  await until('the moment', () => page.locator('video').evaluate((video) => video.played.length && video.played.start(0) >= 0.9));
}

scenario('an admin manages videos and people on a phone, and a viewer meets no dead end', {}, () => visit(PHONE, async (page) => {
  const node = await Node.withAccounts();
  const clip = await clock('clip.mp4', 2);
  for (const path of ['cake', 'Garden/pond', 'Garden/roses', 'Coast S01E01']) copyVideo(clip, `videos/${path}.mp4`);
  await node.vsctl('upload', '-r', 'videos');

  await accept(page, await node.vsctl('user', 'invite', 'admin'));
  const browser = await page.context().newCDPSession(page);
  const { installabilityErrors } = await browser.send('Page.getInstallabilityErrors');
  assert.deepEqual(installabilityErrors.filter(({ errorId }) => errorId !== 'in-incognito'), []);

  const invitation = await inviteBen(page);
  await editVideo(page, node);
  await changeSeveral(page, node);
  await press(page, 'Upload');
  await inspect(page, 'Upload');
  await openMenu(page, 'Status');
  await inspect(page, 'Status');

  await visit(PHONE, async (bens) => {
    await accept(bens, invitation);
    await lookAroundAsViewer(bens, node);
    await searchWhatIsSaid(bens, node);

    await openMenu(page, 'People');
    await page.locator('summary').getByText('ben', { exact: true }).tap();
    await press(page, 'Remove');
    await page.getByRole('heading', { name: 'Remove ben?' }).waitFor();
    await press(page, 'Remove');
    await bens.reload();
    assert.equal(new URL(bens.url()).pathname, '/login');
  });
}));
