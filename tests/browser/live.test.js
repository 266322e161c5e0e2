// Streams in the pages: over WebRTC and HLS, from a camera, and through the death of a node.
import assert from 'node:assert/strict';
import { press } from './household.js';
import { FULL_ONLY, Node, until } from './nodes.js';
import { OTHER_MACHINE, choose, scenario, visit } from './players.js';
import { live, publish, seePictures } from './streams.js';

/** @typedef {import('playwright-core').Page} Page */

/** @param {Page} page */
const hearWebRtc = (page) => until('the tone', () => page.locator('video').evaluate(async (video) => {
  const [track] = video.srcObject.getAudioTracks();
  const reader = new MediaStreamTrackProcessor({ track: track.clone() }).readable.getReader();
  const { value } = await reader.read();
  const samples = new Float32Array(value.numberOfFrames);
  value.copyTo(samples, { planeIndex: 0, format: 'f32-planar' });
  return samples.some((sample) => sample > 0.03);
}));

scenario('a page waits for a stream, plays it over WebRTC, rewinds, and has its chat with the recording', { isWhole: true }, async () => {
  const node = await Node.create();
  const stream = await live(node, 'create', 'Wedding');

  await visit({}, async (page) => {
    await page.goto(stream.watch_url);
    await page.getByText('has not started yet').waitFor();
    await publish(stream.rtmp_url, 160);
    await seePictures(page, 'WebRTC', 160);
    await hearWebRtc(page);

    const markup = '<img src=x onerror=alert(1)>';
    await page.getByLabel('Your name').fill('Oma');
    await page.locator('#chat [name=text]').fill(markup);
    await page.keyboard.press('Enter');
    await page.locator('#messages').getByText(markup).waitFor();

    await page.locator('#rewind').click();
    await seePictures(page, 'HLS', 160);
    assert(await page.locator('video').evaluate((video) => video.played.start(0) < 1));

    await live(node, 'end', 'Wedding');
    await Promise.all([page.waitForEvent('load'), page.locator('#recording').click()]);
    await page.locator('#messages').getByText(markup).waitFor();
    assert.equal(await page.getByLabel('Your name').inputValue(), 'Oma');
  });
});

/**
 * Tries the camera out. A microphone that is chosen while the audio is muted stays silent.
 *
 * @param {Page} page
 */
async function tryDevices(page) {
  const microphone = () => page.locator('video').evaluate((video) => {
    const [{ label, enabled }] = video.srcObject.getAudioTracks();
    return { label, enabled };
  });

  await page.locator('#rehearse').click();
  await page.waitForFunction(() => document.querySelector('meter').value > 0);
  await page.locator('#mute').click();

  const before = await microphone();
  await page.getByLabel('Microphone').selectOption({ index: 2 });
  await until('the other microphone', async () => (await microphone()).label !== before.label);
  assert.equal((await microphone()).enabled, false);

  await page.locator('#mute').click();
  assert.equal((await microphone()).enabled, true);
}

scenario('a camera goes live from the page, which says so where browsers need HTTPS', { isWhole: true }, async () => {
  const node = await Node.create(undefined, `gateway.hosts=${OTHER_MACHINE}`);

  await visit({}, async (page) => {
    await page.goto(`${node.url}/live`);
    await page.getByLabel('Title').fill('Lecture');
    await Promise.all([page.waitForEvent('load'), page.keyboard.press('Enter')]);
    assert(await page.getByLabel('Stream key').isHidden());
    await page.getByText('Show the stream key').click();
    await page.getByLabel('Stream key').waitFor();
    await tryDevices(page);
    assert.equal((await live(node, 'show', 'Lecture')).state, 'scheduled');

    await page.locator('#camera').click();
    await node.vsctl('chat', 'post', 'Lecture', 'We cannot hear you');
    await page.locator('#messages').getByText('We cannot hear you').waitFor();
    await until('two slices', async () => (await live(node, 'show', 'Lecture')).duration_ms > 3000);
    assert.equal((await live(node, 'show', 'Lecture')).viewers, 0);

    // Somebody who is on air is asked on this page, and stays on air after Cancel.
    page.once('dialog', (dialog) => dialog.dismiss());
    await page.getByRole('button', { name: 'End the stream' }).click();
    assert.equal(await page.locator('#stop:visible').textContent(), 'Stop streaming');

    await page.locator('#screen').click();
    await page.getByLabel('Stream key').waitFor({ state: 'hidden' });
    await page.locator('#camera').waitFor();
    await page.getByRole('button', { name: 'Take a break' }).click();
    await page.getByText('until you end the break').waitFor();
    assert(await page.locator('video').isHidden());

    await page.addInitScript(() => Object.assign(window.RTCRtpSender, { getCapabilities: () => ({ codecs: [{ mimeType: 'video/VP8' }] }) }));
    await page.reload();
    await page.getByText('cannot send H.264').waitFor();
    assert(await page.locator('#camera').isHidden());

    await page.goto(page.url().replace('127.0.0.2', OTHER_MACHINE));
    await page.getByText('only over HTTPS').waitFor();
    await press(page, 'End the stream');
    await page.getByText('cannot be resumed').waitFor();
    await press(page, 'End the stream');

    // Until the recording is ready, its page reloads itself, which would interrupt the next navigation.
    await page.locator('#player.ready').waitFor();
    await page.goto((await live(node, 'show', 'Lecture')).watch_url);
    await page.locator('#player.ready video').evaluate((video) => Object.assign(video, { loop: true }).play());
    await seePictures(page, 'HLS', 1280);
  });
});

for (const protocol of ['WebRTC', 'HLS']) {
  const options = protocol === 'WebRTC' ? FULL_ONLY : {};
  scenario(`a page over ${protocol} goes on when its node dies, which was the receiver`, options, async () => {
    const nodes = [];
    while (nodes.length < 3) nodes.push(await Node.create(nodes[0]));
    const [survivor, receiver] = nodes;
    await until('three nodes that vote and store', async () =>
      (await receiver.get('/nodes')).items.filter((row) => row.voter && row.weight).length === 3);
    const stream = await live(receiver, 'create', 'Wedding');

    await visit({}, async (page) => {
      // The page has to fall back by itself, as behind a firewall.
      if (protocol === 'HLS') await page.route('**/whep?*', (route) => route.fulfill({ status: 503 }));
      await publish(stream.rtmp_url, 160);
      await page.goto(stream.watch_url);
      await seePictures(page, protocol, 160);
      page.on('load', () => assert.fail('the page was loaded again'));

      await receiver.kill();
      await page.locator('#on-air').getByText('Reconnecting').waitFor();
      await page.getByText('The stream is reconnecting').waitFor();
      const { rtmp_servers } = await live(survivor, 'show', 'Wedding');
      await publish(`${rtmp_servers[0]}/${stream.key}`, 120);
      await seePictures(page, protocol, 120);
    });
  });
}

/**
 * Lets a page fall behind its stream, as on a slow device, and returns the publisher.
 *
 * @param {Page} page
 */
async function fallBehind(page) {
  const stream = await live(await Node.create(), 'create', 'Wedding');
  const publisher = await publish(stream.rtmp_url, 160);
  await page.goto(`${stream.watch_url}?via=hls`);
  await seePictures(page, 'HLS', 160);

  await until('a lag of ten seconds', () => page.locator('video').evaluate((video) => {
    video.hls.config.maxLiveSyncPlaybackRate = 1;
    video.playbackRate = 0.1;
    return video.duration - video.currentTime > 10;
  }));
  return publisher;
}

/**
 * Whether a page that is behind still follows its stream after `act`. Only such a page says in
 * its picture that the publisher is gone.
 *
 * @param {(video: HTMLVideoElement) => unknown} act It runs in the page.
 * @returns {Promise<boolean>}
 */
const followsStreamAfter = (act) => visit({}, async (page) => {
  const publisher = await fallBehind(page);
  await page.locator('video').evaluate(act);

  publisher.kill('SIGKILL');
  await page.locator('#on-air').getByText('Reconnecting').waitFor();
  return page.getByText('The stream is reconnecting').isVisible();
});

scenario('a page that is behind still follows the stream when the player skips a gap', {}, async () => {
  const skipGap = (video) => {
    video.currentTime += 0.1;
  };
  assert.equal(await followsStreamAfter(skipGap), true);
});

scenario('a page that is behind stays behind when the viewer rewinds', FULL_ONLY, async () => {
  const rewind = (video) => {
    video.currentTime -= 1;
  };
  assert.equal(await followsStreamAfter(rewind), false);
});

scenario('a page that is behind stays behind when the viewer ends a pause', FULL_ONLY, async () => {
  const pauseAndPlay = (video) => {
    video.pause();
    return video.play();
  };
  assert.equal(await followsStreamAfter(pauseAndPlay), false);
});

scenario('the low quality plays over both protocols', FULL_ONLY, async () => {
  const stream = await live(await Node.create(), 'create', 'Wedding');
  await publish(stream.rtmp_url, 160);

  await visit({}, async (page) => {
    await page.goto(`${stream.watch_url}?quality=low`);
    await seePictures(page, 'WebRTC', 160);
    await Promise.all([page.waitForResponse(/live\/low\/.*m4s/), choose(page, 'Delay', 'Longer, can rewind')]);
    await seePictures(page, 'HLS', 160);
  });
});

scenario('WebRTC goes on without a restart when the publisher is back at once', FULL_ONLY, async () => {
  const node = await Node.create();
  const stream = await live(node, 'create', 'Wedding');
  const first = await publish(stream.rtmp_url, 160);

  await visit({}, async (page) => {
    await page.goto(stream.watch_url);
    await seePictures(page, 'WebRTC', 160);
    const source = () => page.locator('video').evaluate((video) => video.srcObject?.id);
    const before = await source();

    first.kill('SIGKILL');
    await publish(stream.rtmp_url, 120);
    await page.waitForResponse(async (answer) => answer.url().includes('/messages') && (await answer.json()).stream.takes === 2);
    await seePictures(page, 'WebRTC', 120);
    assert.equal(await source(), before);
  });
});
