// Players in the page of another site, which is a second origin and gets no cookies.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { unfurl } from 'unfurl.js';
import { accept, press } from './household.js';
import { inspect } from './inspect.js';
import { Node, clip, until } from './nodes.js';
import { scenario, visit } from './players.js';
import { live, publish, seePictures } from './streams.js';

/**
 * Serves a site whose pages show the HTML in their query.
 *
 * @param {import('node:test').TestContext} t
 * @returns {Promise<{origin: string, pageWith: (html: string) => string}>}
 */
async function startSchool(t) {
  const server = createServer((request, answer) => {
    answer.setHeader('Content-Type', 'text/html');
    answer.end(new URL(request.url, 'http://school').searchParams.get('html'));
  }).listen(0, '127.0.0.3');
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());

  const origin = `http://127.0.0.3:${server.address().port}`;
  return { origin, pageWith: (html) => `${origin}/?${new URLSearchParams({ html })}` };
}

/** @param {import('playwright-core').Page} page */
async function playInFrame(page) {
  const frame = page.frameLocator('iframe');
  await frame.locator('#player.ready .centre media-play-button').click();
  await until('the video to play', () => frame.locator('video').evaluate((video) => video.currentTime > 0.5));
}

const WIDE = { viewport: { width: 800, height: 600 } };

scenario('the HTML of the Share page and of oEmbed plays in the sites that a link names', {}, async (t) => {
  const [node, school, stranger] = await Promise.all([Node.withAccounts(), startSchool(t), startSchool(t)]);
  const id = await node.upload(await clip('Lesson.mp4', 'testsrc2=s=160x90:r=15:d=8', 'sine=d=8'));

  const html = await visit({}, async (page) => {
    await accept(page, await node.vsctl('user', 'invite', 'admin'));
    await page.goto(`${node.url}/share?video=${id}`);
    await page.getByLabel('Websites').fill(school.origin);
    await press(page, 'Create link');
    await page.getByText('in a website').click();
    await page.getByText('It stops working on').waitFor();
    return page.getByLabel('Embed code').inputValue();
  });
  const { oEmbed } = await unfurl(await node.vsctl('share', id));
  assert.deepEqual([oEmbed.type, oEmbed.title], ['video', 'Lesson']);

  await visit(WIDE, async (page) => {
    // WordPress gives a frame no origin of its own, and so no storage.
    for (const pasted of [html, oEmbed.html.replace('<iframe', '<iframe sandbox="allow-scripts"')]) {
      await page.goto(school.pageWith(pasted));
      await playInFrame(page);
    }
    assert.deepEqual(await page.context().cookies(), []);
  });

  const refused = visit(WIDE, async (page) => {
    const blocked = page.waitForEvent('requestfailed', (request) => request.url().startsWith(node.url));
    const reported = page.waitForEvent('console', (message) => message.text().includes('frame-ancestors'));
    const [request] = await Promise.all([blocked, reported, page.goto(stranger.pageWith(html))]);
    assert.equal(request.failure().errorText, 'net::ERR_BLOCKED_BY_RESPONSE');
  });
  await assert.rejects(refused, /frame-ancestors/);
});

scenario('an embedded channel counts down, goes live, shows a break, and offers the recording', { isWhole: true }, async (t) => {
  const [node, school] = await Promise.all([Node.withAccounts(), startSchool(t)]);
  const channel = await live(node, 'channel', 'add', 'Maths');
  const html = await node.vsctl('share', '--channel', 'Maths', '--embed');

  await visit(WIDE, async (page) => {
    await page.goto(school.pageWith(html));
    const frame = page.frameLocator('iframe');
    await frame.getByText('is off the air').waitFor();

    await live(node, 'create', 'Fractions', '--channel', 'Maths', '--at', '+14m');
    await frame.getByText(/Starts in 1\d:\d\d/).waitFor();
    const publisher = await publish(channel.rtmp_url, 160);
    await seePictures(frame, 'WebRTC', 160);

    await live(node, 'break', 'Fractions', '--for', '20m');
    publisher.kill();
    await frame.getByText('The stream is on a break').waitFor();
    await frame.getByText(/Resumes in 1\d:\d\d/).waitFor();

    await live(node, 'end', 'Fractions');
    await frame.getByText('Watch the last recording').click();
    await playInFrame(page);
    await publish(channel.rtmp_url, 120);
    await frame.locator('#on-air.live').waitFor();
  });
});

scenario('a channel is added, scheduled and removed on the pages', {}, async () => {
  const node = await Node.create();

  await visit({}, async (page) => {
    await page.goto(`${node.url}/live`);
    await page.getByText('Add a channel').click();
    await page.getByLabel('Channel name').fill('Maths');
    await press(page, 'Add the channel');
    await inspect(page, 'Maths');
    assert.match(await page.getByLabel('Stream key').inputValue(), /^[\w-]{43}$/);

    await page.getByLabel('Title').fill('Fractions');
    await page.getByLabel('Start').fill('2099-01-08T09:00');
    await press(page, 'Schedule');
    await page.getByText('Scheduled for Thu 8 Jan, 09:00').first().waitFor();

    await press(page, 'Settings');
    await press(page, 'Go live from this browser');
    await page.getByText('OBS uses the stream key of').waitFor();
    await page.goBack();
    await page.getByLabel('Who can read and post').selectOption('accounts');
    await press(page, 'Save');
    const [{ chat, title }] = (await node.get('/channels')).items;
    assert.deepEqual([chat, title], ['accounts', 'Fractions']);

    await press(page, 'Create a new key');
    await press(page, 'Create a new key');
    await page.getByText('Show the stream key').waitFor();
    await press(page, 'Remove the channel');
    await press(page, 'Remove the channel');
    assert.deepEqual((await node.get('/channels')).items, []);
  });
});
