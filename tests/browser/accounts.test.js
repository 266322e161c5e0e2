// What the pages tell and offer to the people of a household, each with an account of their own.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { accept, copyVideo, drop, logIn, PHONE, press, write } from './household.js';
import { clock, folder, Node } from './nodes.js';
import { scenario, visit } from './players.js';

const IPHONE = {
  ...PHONE,
  userAgent: 'Mozilla/5.0 (iPhone; CPU iPhone OS 19_0 like Mac OS X) Version/19.0 Safari/604.1',
};

scenario('a member of the household', {}, (t) =>
  visit(IPHONE, async (page) => {
    const node = await Node.withAccounts();
    const clip = await clock('clip.mp4', 2);
    await node.vsctl('upload', clip, '--folder', 'Films');
    await node.vsctl('user', 'add', 'ana', '--role', 'uploader');
    await accept(page, await node.vsctl('user', 'invite', 'ana'));

    await t.test('a login by password is listed by the name of its device', async () => {
      for (let login = 0; login < 2; login++) {
        await page.context().clearCookies();
        await page.goto(`${node.url}/login`);
        await logIn(page, 'ana');
      }

      // These are the invitation and the first login. The page leaves out its own browser.
      await page.goto(`${node.url}/devices`);
      assert.equal(await page.getByText('Safari on an iPhone').count(), 2);
    });

    await t.test('a folder has Edit only once one has a video in it', async () => {
      const edit = page.getByRole('link', { name: 'Edit', exact: true });
      await page.goto(`${node.url}/browse/folders?name=Films`);
      await page.getByRole('link', { name: 'Add', exact: true }).waitFor();
      assert.equal(await edit.count(), 0);

      const own = copyVideo(clip, 'own.mp4');
      await node.vsctl('upload', own, '--folder', 'Films');
      await node.vsctl('video', 'owner', 'own', 'ana');
      await page.reload();
      assert.equal(await edit.count(), 1);
    });

    await t.test('a new password asks before it moves a phone to another folder', async () => {
      await node.vsctl('phone', 'add', 'Pixel', '--folder', 'Films', '--user', 'ana');

      await page.goto(`${node.url}/phones`);
      await page.getByLabel('Phone name').fill('Pixel');
      await press(page, 'Create password');
      await page.getByText('has uploaded to Films so far').waitFor();
    });

    await t.test("only Takeout's JSON keeps a folder from the Upload page", async () => {
      copyVideo(clip, 'Saved/a.mp4');
      write('Saved/a.mp4.json', '{"title": "Of another program"}');
      copyVideo(clip, 'Photos/b.mp4');
      write('Photos/b.mp4.json', '{"inLockedFolder": true}');

      await page.goto(`${node.url}/upload`);
      await drop(page, join(folder, 'Saved'), join(folder, 'Photos'));
      await page.getByText(/“Photos” was left out.*1 video to upload: a\.mp4/s).waitFor();
    });

    await t.test('a viewer reads why the box for messages is gone once the chat is closed', async () => {
      const created = await node.vsctl('live', 'create', 'Wedding', '-o', 'json');
      await page.goto(`${node.url}${new URL(JSON.parse(created).watch_url).pathname}`);
      await page.locator('#chat [name=text]').waitFor();

      await node.vsctl('chat', 'mode', 'Wedding', 'off');
      await page.getByText('turned messages off for you').waitFor();
    });
  }),
);
