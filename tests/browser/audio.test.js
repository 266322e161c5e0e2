// Every video with audio plays with audio in a browser, whatever its codec, layout, rate and container.
// VS_ONLY is a pattern for the names of the clips, and chooses from the whole matrix.
import assert from 'node:assert/strict';
import { IS_FULL, LONG_MS, Node, remux, until } from './nodes.js';
import { scenario, watch } from './players.js';

/**
 * The audio of a clip: ffmpeg's encoder, the channel layout, the sample rate and the ending of the file.
 *
 * @typedef {[encoder: string, layout: string, rate: number, container: string]} Format
 */

const TONE_HZ = 900;
const OTHER_TONE_HZ = 300;
/** The tone is made at 0.125, and a downmix of 7.1 leaves about a fifth of that. */
const AUDIBLE_PEAK = 0.01;
/** The channels in the order of Web Audio. */
const [LEFT, RIGHT, CENTRE] = [0, 1, 2];
const PICTURE = '-f lavfi -i testsrc2=s=64x36:r=5:d=3';
const H264 = '-c:v libx264 -preset ultrafast -pix_fmt yuv420p -g 5';
const VP9 = '-c:v libvpx-vp9 -deadline realtime -pix_fmt yuv420p -g 5';
const LAYOUTS_WITHOUT_CENTRE = ['stereo', '2.1', 'quad'];

/**
 * Each combination of the values.
 *
 * @param {string} encoder
 * @param {string[]} layouts
 * @param {number[]} rates
 * @param {string[]} containers
 * @returns {Format[]}
 */
const combine = (encoder, layouts, rates, containers) =>
  layouts.flatMap((layout) => rates.flatMap((rate) => containers.map((container) => [encoder, layout, rate, container])));

/**
 * One format for each way that audio takes to the browser.
 *
 * @type {Format[]}
 */
const SLICE = [
  // copied, and played as it is
  ['aac', '5.1', 48_000, 'ts'],
  // encoded during the upload
  ['dca', '5.1(side)', 48_000, 'mkv'],
  // copied, but refused by Chromium
  ['aac', '5.1(side)', 48_000, 'mp4'],
  ['aac', '2.1', 48_000, 'mp4'],
  ['libopus', 'stereo', 16_000, 'webm'],
];

/** @type {Format[]} */
const MATRIX = [
  ...combine('aac', ['mono', 'stereo', '2.1', '3.0', 'quad', '4.0', '5.0', '5.0(side)', '6.1', '7.1', '7.1(wide)'], [48_000], ['mp4']),
  ...combine('aac', ['5.1', '5.1(side)'], [48_000], ['mp4', 'mov', 'mkv', 'ts', 'avi']),
  ...combine('aac', ['stereo'], [7350, 8000, 22_050, 44_100, 96_000], ['mp4', 'ts']),
  ...combine('ac3', ['stereo', '5.1(side)'], [48_000], ['mp4', 'mkv', 'ts', 'avi']),
  ...combine('ac3', ['mono', '3.0'], [32_000], ['mov']),
  ...combine('eac3', ['stereo', '5.1(side)'], [48_000], ['mp4', 'mkv', 'ts']),
  ...combine('dca', ['stereo', '5.0(side)', '5.1(side)'], [48_000], ['mkv', 'ts']),
  ...combine('truehd', ['stereo', '5.1(side)'], [48_000, 192_000], ['mkv']),
  ...combine('mp2', ['mono', 'stereo'], [16_000, 48_000], ['ts', 'avi']),
  ...combine('libmp3lame', ['stereo'], [44_100], ['mp4', 'mov', 'mkv', 'ts', 'avi']),
  ...combine('libmp3lame', ['mono'], [8000, 22_050], ['mkv', 'avi']),
  ...combine('libopus', ['stereo'], [8000, 16_000, 24_000, 48_000], ['webm', 'mp4']),
  ...combine('libopus', ['mono', '3.0', 'quad', '5.1', '7.1'], [48_000], ['mkv']),
  ...combine('libvorbis', ['mono', 'stereo', '5.1', '6.1'], [44_100], ['webm']),
  ...combine('flac', ['stereo'], [8000, 44_100, 96_000, 192_000], ['mkv', 'mp4']),
  ...combine('flac', ['mono', '2.1', 'quad', '5.1(side)', '6.1', '7.1'], [48_000], ['mkv']),
  ...combine('alac', ['stereo', '5.1', '7.1(wide)'], [44_100], ['mp4', 'mov']),
  ...combine('pcm_s16le', ['mono', 'stereo', '2.1', '5.1(side)'], [48_000], ['mov', 'mkv', 'avi']),
  ...combine('pcm_s24le', ['stereo', '7.1'], [96_000, 192_000], ['mov']),
  ...combine('pcm_u8', ['mono'], [6000, 11_025, 37_800], ['avi']),
  ...combine('wmav2', ['mono', 'stereo'], [22_050, 44_100], ['avi']),
];

/**
 * Three seconds with a tone only in the centre, where speech is, or else on the left.
 *
 * @param {Format} format
 * @returns {Promise<string>} The path.
 */
function toneClip(format) {
  const [encoder, layout, rate, container] = format;
  const channel = LAYOUTS_WITHOUT_CENTRE.includes(layout) ? 'FL' : 'FC';
  const video = container === 'webm' ? VP9 : H264;

  // With a gain of exactly 1, `pan` of ffmpeg 5.1 makes silence for the layout 3.0.
  return remux(nameOf(format), `${PICTURE} -f lavfi -i sine=${TONE_HZ}:r=${rate}:d=3 -af pan=${layout}|${channel}=0.99*c0
    ${video} -c:a ${encoder} -strict experimental`);
}

/** @param {Format} format */
const nameOf = ([encoder, layout, rate, container]) => `${encoder}-${layout}-${rate}.${container}`;

/**
 * Uploads a file and plays it. It must need a rendition if the upload says so, and only then.
 *
 * @param {Node} node
 * @param {string} file
 * @param {(page: import('playwright-core').Page) => Promise<void>} listen
 */
async function uploadAndPlay(node, file, listen) {
  const { items } = JSON.parse(await node.vsctl('upload', '-o', 'json', file));
  const [{ video_id: id, notices = [] }] = items;
  const isAnnounced = notices.some((notice) => notice.includes('browsers'));
  const audioTracks = async () => (await node.get(`/videos/${id}`)).tracks.filter((track) => track.kind === 'audio');
  const hasRendition = async () => (await audioTracks()).some((track) => track.name.endsWith('-aac'));

  assert.notDeepEqual(await audioTracks(), [], 'the upload has left the audio out');
  if (isAnnounced) await until('the rendition that the upload has announced', hasRendition, LONG_MS / 3);

  await watch('hls.js', node, id, async (page) => {
    // A busy machine may miss the three seconds.
    await page.evaluate(() => {
      video.loop = true;
      return video.play();
    });
    await listen(page);
  });

  // Otherwise a quick worker would hide that the upload has said nothing.
  assert.equal(await hasRendition(), isAnnounced, 'it has needed a rendition, and the upload has not said so');
}

/**
 * Runs in the page. From now on the probe hears the sum of these channels.
 * By itself, Web Audio reduces 3, 5, 7 or 8 channels to the first one, and so loses the centre.
 *
 * @param {number[]} channels
 */
function listenTo(channels) {
  // The first call connects the probe to the video.
  probe.sound();
  const { context, fftSize } = probe.ear;
  probe.splitter ??= probe.ear.connect(new ChannelSplitterNode(context));
  probe.ear = new AnalyserNode(context, { fftSize });
  for (const channel of channels) probe.splitter.connect(probe.ear, channel);
}

/**
 * Waits until the tone is heard in these channels, and is more than a trace.
 *
 * @param {import('playwright-core').Page} page
 * @param {number} hertz
 * @param {number[]} channels
 */
async function hear(page, hertz, channels) {
  await page.evaluate(listenTo, channels);
  await page.evaluate(
    ([hertz, peak]) => probe.until(() => probe.hears(hertz) && probe.sound().some((sample) => sample > peak)),
    [hertz, AUDIBLE_PEAK],
  );
}

scenario('audio of every kind plays', { concurrency: 2 }, async (t) => {
  const node = await Node.create();
  const formats = IS_FULL || process.env.VS_ONLY ? MATRIX : SLICE;
  const check = (name, body) => name.match(process.env.VS_ONLY) && t.test(name, body);

  const tones = formats.map((format) => check(nameOf(format), async () => {
    await uploadAndPlay(node, await toneClip(format), (page) => hear(page, TONE_HZ, [LEFT, RIGHT, CENTRE]));
  }));

  const pair = check('two mono tracks that are marked left and right become stereo', async () => {
    const file = await remux('camcorder.mov', `${PICTURE}
      -f lavfi -i sine=${TONE_HZ}:r=48000:d=3,pan=FL|c0=c0 -f lavfi -i sine=${OTHER_TONE_HZ}:r=48000:d=3,pan=FR|c0=c0
      -map 0 -map 1 -map 2 ${H264} -c:a pcm_s16le`);

    await uploadAndPlay(node, file, async (page) => {
      await hear(page, TONE_HZ, [LEFT]);
      await hear(page, OTHER_TONE_HZ, [RIGHT]);
      assert.equal(await page.locator('#audio button').count(), 0, 'there is more than one audio track');
    });
  });

  await Promise.all([...tones, pair]);
});
