// A parent keeps a child to its folder, and a partner uploads a film that the library has.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { PHONE, accept, chooseFiles, copyVideo, openMenu, press } from './household.js';
import { inspect } from './inspect.js';
import { Node, clock, folder } from './nodes.js';
import { scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

/**
 * The titles that the child sees, by the page that shows them to an admin.
 *
 * @param {Page} page
 */
async function seenByChild(page) {
  await openMenu(page, 'People');
  await page.locator('summary', { hasText: 'Jörg' }).tap();
  await press(page, 'See what they see');
  await page.getByRole('heading', { name: 'What Jörg sees' }).waitFor();
  return (await page.locator('.cards strong').allTextContents()).sort();
}

/** @param {Page} page */
async function addChildAndGroup(page) {
  await openMenu(page, 'People');
  const child = page.getByRole('form', { name: 'Invite someone' });
  await child.getByLabel('Name', { exact: true }).fill('Jörg');
  await child.getByLabel('Only some folders').check();
  await child.getByLabel('Kids', { exact: true }).check();
  await press(page, 'Invite');
  await page.getByLabel('Link for jorg').waitFor();

  await openMenu(page, 'People');
  await page.getByText('Add a group').tap();
  const group = page.getByRole('form', { name: 'Add a group' });
  await group.getByLabel('Group name').fill('adults');
  await group.getByLabel('ben').check();
  await inspect(page, 'People');
  await press(page, 'Add');
  await press(page, 'adults');
  await inspect(page, 'Group adults');
  assert(await page.getByLabel('ben').isChecked());

  await page.goto(new URL('/browse/folders?name=Films', page.url()).href);
  await press(page, 'Edit');
  await page.getByLabel('Only some people').check();
  await page.getByLabel('Group adults').check();
  await press(page, 'Save');
  await page.getByText('1 video in Films: visible to admin and ben').waitFor();
}

/** @param {Page} page */
async function uploadKnownFilm(page) {
  const upload = async (outcome) => {
    await chooseFiles(page.getByLabel('Choose videos'), join(folder, 'videos/Films/Heat.mp4'));
    await page.getByRole('button', { name: 'Upload' }).tap();
    await page.locator('#transfers').getByText(outcome).waitFor();
  };

  await press(page, 'Upload');
  await upload(/^Ready;.* visible to admin and ben$/);

  await page.reload();
  await upload(/^Ready; it was already in the library;.* visible to admin and ben$/);

  await page.reload();
  await page.getByText('More options').tap();
  await page.getByLabel('Upload even if it is already in the library').check();
  await page.getByLabel('Private').check();
  await upload(/^Ready; visible to admin and ben$/);
}

/** @param {Page} page */
async function allowOneFilm(page) {
  await page.goto(new URL('/browse/folders?name=Films', page.url()).href);
  for (const step of [/^Heat/, 'Edit']) await press(page, step);
  await page.getByLabel('Only some people').check();
  await page.getByLabel('Jörg').check();
  await press(page, 'Save');

  await inspect(page, 'Cannot apply this change');
  await page.getByText('jorg would not see it').waitFor();
  await press(page, 'Move it');

  await page.getByText('Visible to admin, ben and jorg.').waitFor();
  await press(page, 'Edit');
  await page.getByText('Visible to admin, ben and jorg').tap();
  await page.getByRole('row', { name: 'ben Yes is a viewer of the video, in group:adults' }).waitFor();
  await inspect(page, 'Edit video');
}

scenario('a child sees its folder and one film, and a film that is uploaded again keeps its viewers', {}, () => visit(PHONE, async (page) => {
  const node = await Node.withAccounts();
  const clip = await clock('clip.mp4', 2);
  for (const path of ['Films/Heat', 'Kids/Songs', 'Holiday']) copyVideo(clip, `videos/${path}.mp4`);
  await node.vsctl('upload', '-r', 'videos');
  await node.vsctl('user', 'add', 'ben', '--role', 'editor');
  await accept(page, await node.vsctl('user', 'invite', 'admin'));

  await addChildAndGroup(page);
  assert.deepEqual(await seenByChild(page), ['Songs']);
  await inspect(page, 'What Jörg sees');

  await visit(PHONE, async (bens) => {
    await accept(bens, await node.vsctl('user', 'invite', 'ben'));
    await uploadKnownFilm(bens);
  });
  const { items } = JSON.parse(await node.vsctl('ls', '-o', 'json'));
  assert.equal(items.filter((video) => video.owner === 'ben').length, 2);

  await allowOneFilm(page);
  assert.deepEqual(await seenByChild(page), ['Heat', 'Songs']);
}));
