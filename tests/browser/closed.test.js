// What somebody has closed stays closed: in a batch that is resumed, and in a player that is open.
import assert from 'node:assert/strict';
import { accept, chooseFiles, copyVideo, press } from './household.js';
import { clock, Node } from './nodes.js';
import { scenario, visit } from './players.js';

scenario('a resumed batch keeps its folder, viewers and tags', {}, () =>
  visit({}, async (page) => {
    const node = await Node.withAccounts();
    const clip = await clock('clip.mp4', 2);
    const files = ['Bath', 'Bed'].map((name) => copyVideo(clip, `videos/${name}.mp4`));
    await accept(page, await node.vsctl('user', 'invite', 'admin'));

    // No upload begins before the reload, so only the batch can tell what was entered.
    await page.route('**/uploads', (route) => route.abort());
    await press(page, 'Upload');
    await page.locator('[name=folder]').fill('Home');
    await page.getByLabel('Private').check();
    await page.getByText('More options').click();
    await page.getByLabel('Tags').fill('baby');
    await chooseFiles(page.getByLabel('Choose videos'), ...files);
    await page.getByRole('button', { name: 'Upload' }).click();
    await page.getByText('Retrying').waitFor();

    page.on('dialog', (dialog) => dialog.accept());
    await page.goto(`${node.url}/upload`);
    await page.unroute('**/uploads');
    await chooseFiles(page.getByLabel('Choose videos'), ...files);
    await page.getByText('This resumes an earlier upload').waitFor();
    assert(await page.getByLabel('Private').isChecked());
    await page.getByRole('button', { name: 'Upload' }).click();
    await page.getByText('2 of 2 videos ready').waitFor();

    for (const title of ['Bath', 'Bed']) {
      const video = JSON.parse(await node.vsctl('show', title, '-o', 'json'));
      assert.deepEqual([video.folder, video.private, 'baby' in video.tags], ['Home', true, true]);
    }
  }),
);

scenario('an open player stops when its link does, and the owner can keep the link', {}, () =>
  visit({}, async (guest) => {
    const node = await Node.withAccounts();
    const id = await node.vsctl('upload', '-q', await clock('long.mp4', 120));
    const link = await node.vsctl('share', id);
    await guest.goto(link);
    await guest.locator('video').evaluate((/** @type {HTMLVideoElement} */ video) => {
      video.muted = true;
      return video.play();
    });

    await visit({}, async (owner) => {
      await accept(owner, await node.vsctl('user', 'invite', 'admin'));
      await owner.goto(`${node.url}/edit/${id}`);
      await owner.getByLabel('Only some people').check();
      await press(owner, 'Save');
      await guest.getByText('The link is no longer valid.').waitFor();

      await owner.getByLabel('Keep this link playing').check();
      await press(owner, 'Done');
    });
    assert.equal((await guest.goto(link))?.status(), 200);
  }),
);
