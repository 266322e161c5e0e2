// What the pages say when a proxy, a session or the browser itself refuses.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { accept, chooseFiles, copyVideo, logIn } from './household.js';
import { Node, clock, remux, until } from './nodes.js';
import { scenario, visit } from './players.js';
import { startProxy } from './proxy.js';

const BODY_BYTES_MAX = 200_000;

scenario('uploads shrink on 413, stop on 400 and wait on 401, and stay private', {}, (t) => visit({}, async (page) => {
  const node = await Node.withAccounts();
  const clip = await clock('clip.mp4', 2);
  let refusesPatch = false;
  const url = await startProxy(t, node.url, ({ method, headers }) => {
    if (refusesPatch && method === 'PATCH') return { status: 400 };
    return headers['content-length'] > BODY_BYTES_MAX ? { status: 413 } : undefined;
  });

  const upload = async (name, beforeClick = async () => {}) => {
    const file = copyVideo(clip, `${name}.mp4`, 1_500_000);
    await chooseFiles(page.getByLabel('Choose videos'), file);
    await page.getByText('1 video to upload').waitFor();
    await beforeClick();
    await page.getByRole('button', { name: 'Upload' }).click();
    return file;
  };
  const rowSays = (name, text) => page.locator('#transfers li', { hasText: name }).getByText(text).waitFor();

  await accept(page, await node.vsctl('user', 'invite', 'admin'));
  await page.goto(`${url}/upload`);
  await page.getByLabel('Private').check();
  const large = await upload('large');
  await rowSays('large', 'Ready');
  assert.deepEqual(await (await page.request.get(`${url}/videos/large/stream`)).body(), readFileSync(large));

  refusesPatch = true;
  await upload('refused');
  await rowSays('refused', 'rejected the upload (HTTP 400)');
  refusesPatch = false;

  await upload('later', () => page.context().clearCookies());
  const [tab] = await Promise.all([page.context().waitForEvent('page'), page.getByText('Log in again').click()]);
  await logIn(tab, 'admin');
  await rowSays('later', 'Ready');
  assert.equal(JSON.parse(await node.vsctl('show', '-o', 'json', 'later')).private, true);
}));

scenario('four files are under way while one is held up, and all become videos in their order', {}, (t) => visit({}, async (page) => {
  const node = await Node.create();
  const clip = await clock('held.mp4', 2);
  const names = ['a', 'b', 'c', 'd', 'e', 'f'];
  let isHeld = true;
  const url = await startProxy(t, node.url, ({ url }) => (isHeld && url.endsWith('/finish') ? { status: 503 } : undefined));
  const listed = async (...args) => JSON.parse(await node.vsctl(...args, '-o', 'json')).items;

  await page.goto(`${url}/upload`);
  await chooseFiles(page.getByLabel('Choose videos'), ...names.map((name) => copyVideo(clip, `${name}.mp4`)));
  await page.getByText('6 videos to upload').waitFor();
  await page.getByRole('button', { name: 'Upload' }).click();
  const row = (name) => page.locator('#transfers li', { hasText: `${name}.mp4` });
  await row('d').getByText('Waiting for the files before it').waitFor();
  assert.equal((await listed('session', 'ls')).length, 4);

  await row('c').getByRole('button', { name: 'Cancel' }).click();
  isHeld = false;
  await page.getByText('5 of 6 videos ready').waitFor();
  assert.deepEqual((await listed('ls')).map((video) => video.title), ['f', 'e', 'd', 'b', 'a']);
}));

scenario('only a video that this browser cannot decode gets a note', {}, () => visit({}, async (page) => {
  const node = await Node.create(undefined, 'node.roles=metadata,storage,uploader,gateway');
  const picture = '-f lavfi -i testsrc2=s=64x64:r=2:d=60 -preset ultrafast';
  const upload = async (name, args) => {
    const file = await remux(name, `${picture} ${args}`);
    const body = new FormData();
    body.append('file', new Blob([readFileSync(file)]), name);
    const location = (await fetch(`${node.url}/upload`, { method: 'POST', body })).headers.get('Location');
    await until(`${name} to be ready`, async () => (await node.get(location)).state === 'ready');
    assert.equal((await node.get(`/videos/${name}/manifest`)).plays_in_browsers, false);
    await page.goto(`${node.url}/watch/${name}`);
  };

  await upload('full-colour.mp4', '-c:v libx264 -g 4 -pix_fmt yuv444p');
  await page.keyboard.press('Space');
  await until('it to play', () => page.locator('video').evaluate((video) => video.currentTime > 0.2));
  assert.equal(await page.locator('.note:visible').count(), 0);

  await upload('hevc.mp4', '-c:v libx265 -g 4 -x265-params log-level=none');
  await page.getByText('It will play here once it has been converted').waitFor();
}));
