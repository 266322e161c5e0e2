// Films and series on a TV, which has only a remote, and clips on a phone.
import assert from 'node:assert/strict';
import { PHONE, TV, accept, awaitReload, copyVideo, press, subtitles, write } from './household.js';
import { inspect } from './inspect.js';
import { Node, clock, remux, until } from './nodes.js';
import { scenario, visit } from './players.js';

/** @typedef {import('playwright-core').Page} Page */

const SECONDS = 200;
const PRESSES_MAX = 12;
const PLAY_KEY_CODE = 415;
const BACK_KEY_CODE = 461;
const FILM_NFO = `<movie><title>Slate Coast</title><year>2012</year><plot>Rock &amp; &lt;b&gt;water.</plot><genre>Family</genre>
  <actor><name>Actor One</name><role>Ferryman</role></actor></movie>`;

/** @param {Page} page */
const focusedName = (page) => page.evaluate(() => (document.activeElement.ariaLabel ?? document.activeElement.innerText).trim());

/**
 * A browser applies `autofocus` when it first draws a page, which may be after the page has loaded.
 *
 * @param {Page} page
 * @param {string} name The beginning of the name.
 */
const awaitFocus = (page, name) => until(`the focus on ${name}`, async () => (await focusedName(page)).startsWith(name));

/**
 * Presses an arrow until the focus is on something whose name begins with this.
 *
 * @param {Page} page
 * @param {string} direction
 * @param {string} name
 */
async function goTo(page, direction, name) {
  const passed = [];
  while (passed.push(await focusedName(page)) && !passed.at(-1).startsWith(name)) {
    assert(passed.length <= PRESSES_MAX, `${direction} does not lead to ${name}: ${passed.join(' | ')}`);
    await page.keyboard.press(`Arrow${direction}`);
  }
}

/**
 * Presses OK, and waits for the page that it leads to.
 *
 * @param {Page} page
 */
const open = (page) => Promise.all([page.waitForEvent('load'), page.keyboard.press('Enter')]);

/** @param {Page} page */
const awaitPlaying = (page) => page.waitForFunction(() => document.querySelector('video')?.played.length && !document.querySelector('video').paused);

/** @param {Page} page */
const awaitPaused = (page) => page.waitForFunction(() => document.querySelector('video').paused);

/**
 * The protocol of the browser has the keys of remotes only as numbers, as some TVs do.
 *
 * @param {Page} page
 * @param {number} windowsVirtualKeyCode
 */
async function pressCode(page, windowsVirtualKeyCode) {
  const input = await page.context().newCDPSession(page);
  await input.send('Input.dispatchKeyEvent', { type: 'rawKeyDown', windowsVirtualKeyCode });
}

/** @param {Node} node */
async function uploadFilmsAndSeries(node) {
  const video = await clock('long.mp4', SECONDS);
  for (const path of [
    'Films/Slate Coast (2012)/Slate Coast (2012)', 'Films/Slate Coast (2012)/trailer', 'Films/Iron (1998)/Iron (1998)',
    'Pier/Pier S01E01', 'Pier/Pier S01E02',
  ]) copyVideo(video, `videos/${path}.mp4`);
  write('videos/Films/Slate Coast (2012)/movie.nfo', FILM_NFO);
  write('videos/Films/Slate Coast (2012)/Slate Coast (2012).de.srt', subtitles('Ebbe'));
  await remux('videos/Pier/poster.jpg', '-f lavfi -i testsrc=s=60x90 -frames:v 1');
  await node.vsctl('upload', '-r', 'videos');
}

/**
 * @param {Page} tv
 * @param {Node} node
 */
async function logInByCode(tv, node) {
  await tv.goto(node.url);
  await goTo(tv, 'Up', 'On a TV?');
  await open(tv);
  await inspect(tv, 'Log in with a code');
  const code = await tv.locator('#code').textContent();

  await visit(PHONE, async (phone) => {
    await accept(phone, await node.vsctl('user', 'invite', 'admin'));
    await phone.goto(`${node.url}/code?code=${code}`);
    await phone.getByText('Samsung TV').waitFor();
    await inspect(phone, 'Log in this device?');
    await phone.getByLabel('Sign in as').selectOption('kids');
    await press(phone, 'Sign in');
  });
  await tv.getByRole('heading', { name: 'Recently added' }).waitFor();
  await tv.waitForLoadState();
}

/** @param {Page} tv */
async function findFilm(tv) {
  const added = tv.getByRole('list', { name: 'Recently added' }).locator('strong');
  assert.deepEqual((await added.allTextContents()).sort(), ['Iron', 'Pier', 'Slate Coast']);

  for (const [direction, name] of [['Up', 'V-Stack'], ['Right', 'Films']]) await goTo(tv, direction, name);
  await open(tv);
  await inspect(tv, 'Films');
  for (const [direction, name] of [['Down', 'Iron'], ['Up', 'A to Z'], ['Right', 'All genres']]) await goTo(tv, direction, name);
  await tv.keyboard.press('Enter');
  await goTo(tv, 'Down', 'Family');
  await open(tv);
  assert.deepEqual(await tv.locator('.cards strong').allTextContents(), ['Slate Coast']);

  await goTo(tv, 'Down', 'Slate Coast');
  await open(tv);
  await inspect(tv, 'Slate Coast');
  for (const text of ['Rock & <b>water.', 'Ferryman', 'Trailer']) await tv.getByText(text).waitFor();
}

/** @param {Page} tv */
async function watchWithSubtitles(tv) {
  await awaitFocus(tv, 'Play');
  await open(tv);
  await awaitPlaying(tv);
  const screen = { x: 0, y: 0, ...TV.viewport };
  await until('the picture to fill the screen', async () => {
    const box = await tv.locator('video').boundingBox();
    return Object.entries(screen).every(([side, pixels]) => Math.abs(box[side] - pixels) < 1);
  });

  // While it is paused, the buttons do not fade.
  await tv.keyboard.press('Enter');
  await awaitPaused(tv);
  await tv.keyboard.press('ArrowDown');
  await goTo(tv, 'Right', 'Subtitles');
  await tv.keyboard.press('Enter');
  await goTo(tv, 'Down', 'German');
  await pressCode(tv, PLAY_KEY_CODE);
  await awaitPlaying(tv);
  await tv.keyboard.press('Enter');
  await tv.waitForFunction(() => [...document.querySelector('video').textTracks].some((it) => it.activeCues?.[0]?.text === 'Ebbe'));

  for (let step = 0; step < 6; step++) await tv.keyboard.press('ArrowRight');
  await Promise.all([tv.waitForResponse(/position$/), tv.keyboard.press('Enter')]);
  await pressCode(tv, BACK_KEY_CODE);
  await awaitReload(tv);
  await tv.getByRole('link', { name: /^Resume at/ }).waitFor();

  await awaitFocus(tv, 'Resume at');
  await goTo(tv, 'Right', 'Mark as watched');
  await open(tv);
  await tv.getByText('clears your playback position').waitFor();
}

/**
 * @param {Page} tv
 * @param {Node} node
 */
async function goOnWithSeries(tv, node) {
  await tv.goto(node.url);
  await goTo(tv, 'Down', 'Slate Coast');
  await goTo(tv, 'Down', 'Iron');
  await goTo(tv, 'Down', 'Pier');
  await open(tv);
  await inspect(tv, 'Pier');
  const poster = await tv.locator('.cover').evaluate((image) => image.decode().then(() => image.naturalHeight));
  assert.equal(poster, 90);

  await awaitFocus(tv, 'Play Episode 1');
  await open(tv);
  await awaitPlaying(tv);
  await tv.evaluate(() => (document.querySelector('video').currentTime = document.querySelector('video').duration - 2));
  await tv.getByRole('heading', { name: 'Episode 2' }).waitFor();
  await awaitPlaying(tv);

  await pressCode(tv, BACK_KEY_CODE);
  await awaitReload(tv);
  await awaitFocus(tv, 'Play Episode 2');
}

/**
 * @param {Page} page
 * @param {Node} node
 */
async function lookSomethingUp(page, node) {
  const position = async () => (await (await page.request.get(`${node.url}/videos/Slate Coast (2012)`)).json()).position_ms;
  const before = await position();
  assert(before >= 60_000, `it was left at ${before}`);

  const reports = [];
  page.on('request', (request) => request.url().endsWith('/position') && reports.push(request.postData()));
  await page.goto(`${node.url}/watch/Slate Coast (2012)?t=6`);
  reports.length = 0;
  await page.locator('video').evaluate((video) => video.play().then(() => new Promise((resolve) => {
    video.addEventListener('pause', resolve);
    video.ontimeupdate = () => video.played.length && video.pause();
  })));
  assert.equal(await position(), before);
  assert.deepEqual(reports, []);

  await page.locator('video').evaluate((video) => Object.assign(video, { ontimeupdate: null, playbackRate: 16 }).play());
  await until('real watching to count', async () => await position() !== before);
}

scenario('a child logs in by a code, and watches a film and a series with a remote', {}, () => visit(TV, async (tv) => {
  const node = await Node.withAccounts();
  await node.vsctl('user', 'add', 'kids');
  await uploadFilmsAndSeries(node);

  await logInByCode(tv, node);
  await findFilm(tv);
  await watchWithSubtitles(tv);
  await goOnWithSeries(tv, node);
  await lookSomethingUp(tv, node);
}));

/**
 * @param {Page} page
 * @param {number[]} columns Where the finger begins and ends.
 */
async function swipe(page, columns) {
  const input = await page.context().newCDPSession(page);
  const { y } = await page.locator('video').boundingBox();
  for (const [type, x] of [['touchStart', columns[0]], ['touchMove', columns[1]], ['touchEnd']]) {
    await input.send('Input.dispatchTouchEvent', { type, touchPoints: x ? [{ x, y: y + 30 }] : [] });
  }
}

scenario('the timeline has only clips, which follow each other by a swipe, a key and Play all', {}, () => visit(PHONE, async (page) => {
  const node = await Node.create();
  const wide = await clock('wide.mp4', 2);
  const upright = await remux('upright.mp4', '-f lavfi -i testsrc2=s=36x64:r=2:d=2 -preset ultrafast');
  copyVideo(upright, 'clips/2024-05-03 cake.mp4');
  for (const name of ['2024-05-02 pond', '2024-05-01 roses', 'Iron (1998)', 'Pier S01E01', 'Pier S01E02']) copyVideo(wide, `clips/${name}.mp4`);
  await node.vsctl('upload', '-r', 'clips');
  const awaitClip = (name) => page.getByRole('heading', { name }).waitFor();

  await page.goto(`${node.url}/browse/timeline`);
  const shapes = await page.locator('.poster').evaluateAll((all) => all.map((it) => it.clientWidth > it.clientHeight));
  assert.deepEqual(shapes, [false, false, false], 'a phone crops all tiles alike');

  await press(page, /^2024-05-02 pond/);
  await swipe(page, [300, 100]);
  await awaitClip('roses');
  await page.keyboard.press('p');
  await awaitClip('pond');
  await swipe(page, [100, 300]);
  await awaitClip('cake');

  await press(page, 'Timeline');
  await press(page, 'Play all');
  await awaitClip('roses');

  await page.getByRole('searchbox').fill('pier');
  const suggestions = page.getByRole('navigation', { name: 'Suggestions' });
  await until('the picture', () => suggestions.locator('img').evaluate((image) => image.naturalWidth));
  assert.match(await suggestions.innerText(), /^Pier\s+Series · 2 episodes$/);
}));
