// Playlists and marks to skip, for their owner and for somebody with a link.
import assert from 'node:assert/strict';
import { DESKTOP, accept, copyVideo, openMenu, press } from './household.js';
import { inspect } from './inspect.js';
import { Node, clip, until } from './nodes.js';
import { scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

/**
 * @param {Page} page
 * @param {number} seconds
 */
const seek = (page, seconds) => page.locator('video').evaluate((video, seconds) => (video.currentTime = seconds), seconds);

/** @param {Page} page */
const position = (page) => page.locator('video').evaluate((video) => video.currentTime);

scenario('a playlist is made and ordered in the pages, and its link skips marks and goes on at the credits', {}, async () => {
  const node = await Node.withAccounts();
  const source = await clip('Lesson.mp4', 'testsrc2=s=160x90:r=15:d=40', 'sine=d=40');
  const sets = await node.upload(copyVideo(source, 'Sets.mp4'));
  const maps = await node.upload(copyVideo(source, 'Maps.mp4'));
  await node.vsctl('video', 'mark', maps, 'intro', '--to', '15');
  await node.vsctl('video', 'mark', maps, 'credits', '--from', '31');
  const titlesIn = async (name) => JSON.parse(await node.vsctl('playlist', 'show', name, '-o', 'json')).items.map((video) => video.title);

  const link = await visit(DESKTOP, async (page) => {
    await accept(page, await node.vsctl('user', 'invite', 'admin'));
    await page.goto(`${node.url}/watch/${sets}`);
    await page.getByRole('button', { name: 'Favourite' }).click();
    await page.getByRole('button', { name: 'Favourite', pressed: true }).waitFor();
    await until('the favourite to be stored', async () => (await titlesIn('favourites')).length === 1);
    await inspect(page, 'Sets');

    await press(page, 'Add to playlist');
    await inspect(page, 'Add 1 video to a playlist');
    await page.getByLabel('Playlist name').fill('Algebra');
    await press(page, 'Create playlist');
    await page.goto(`${node.url}/watch/${maps}`);
    for (const step of ['Add to playlist', 'Add to Algebra']) await press(page, step);

    await openMenu(page, 'Playlists');
    await inspect(page, 'Playlists');
    for (const step of [/^Algebra/, 'Edit', 'Move up Maps']) await press(page, step);
    await inspect(page, 'Edit “Algebra”');
    assert.deepEqual(await titlesIn('Algebra'), ['Maps', 'Sets']);

    for (const step of ['Cancel', 'Share', 'Create link']) await press(page, step);
    return page.getByLabel('Link for Algebra').inputValue();
  });

  for (const start of ['', '/embed']) {
    await visit(DESKTOP, async (page) => {
      await page.goto(link + start);
      if (!start) {
        await inspect(page, 'Algebra');
        await press(page, 'Play all');
      }
      await page.locator('#player.ready').waitFor();
      await page.locator('video').evaluate((video) => Object.assign(video, { muted: true, playbackRate: 0.25 }).play());

      await page.getByRole('button', { name: 'Skip intro' }).click();
      await until('the intro to be over', async () => (await position(page)) >= 15);
      await seek(page, 31);
      await page.locator('#skip [data-next]').click();
      await until('the next video', async () => (await page.locator('#about').textContent()).includes('2 of 2'));
    });
  }
});
