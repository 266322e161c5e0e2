// The script of a stream's page. HLS begins at once, and WebRTC takes over as soon as it has a
// picture. Whenever that ends, HLS is back.

import { counted, IS_EMBEDDED, need, RETRY_MS, sleep } from '../dom.js';
import { Choice } from '../player/choice.js';
import { Gateways, Refusal, reasonOf } from '../player/gateways.js';
import { listenToKeys, listenToTaps } from '../player/input.js';
import { countPlayedTime } from '../player/memory.js';
import { play, showTrouble } from '../player/stream.js';
import { Chat } from './chat.js';
import { playOverHls } from './hls.js';
import { countdownOf, StatusFollower, VIEWER, wordsFor } from './status.js';
import { watchOverWebRtc } from './webrtc.js';

/** @import { StreamStatus } from './status.js' */

const NOT_FOUND = 404;
const POLL_MS = 1000;
const COUNTDOWN_MS = 250;
/** A viewer who is further behind after rewinding, or at the end of a pause, is left there. */
const EDGE_SECONDS = 8;
const WEBRTC_RETRY_MS = 30_000;

const controller = need('#player', HTMLElement);
const video = need('video', HTMLVideoElement);
const base = controller.dataset.base ?? '';
const gateways = new Gateways(JSON.parse(controller.dataset.gateways ?? '[]'));
const follower = IS_EMBEDDED ? new StatusFollower(base, gateways) : new Chat(base, gateways, video);

const asked = new URLSearchParams(location.search);
const quality = offer('Quality', 'quality', { source: 'Best', low: 'Low, 360p' });
const transport = offer('Delay', 'via', { auto: 'Shortest', hls: 'Longer, can rewind' });

/** @type {StreamStatus | undefined} */
let stream;
/** Aborts the current WebRTC playback. */
let current = new AbortController();
let stopHls = () => {};
/** Where the video stood before a seek began. */
let playedToSeconds = 0;

/**
 * Adds a menu to the settings. The address of the page may choose from it.
 *
 * @param {string} title
 * @param {string} name
 * @param {Record<string, string>} choices
 */
function offer(title, name, choices) {
  const values = Object.keys(choices);
  const setting = { value: values.find((value) => value === asked.get(name)) ?? values[0] };

  const menu = new Choice('settings', title, Object.values(choices), (at) => {
    setting.value = values[at];
    begin();
  });
  menu.chosen = values.indexOf(setting.value);
  return setting;
}

/** @param {string} file */
const urlOf = (file, chosen = quality.value) =>
  `${base}/${file}?quality=${chosen}&viewer=${VIEWER}`;

/** A connection that has stalled is closed, which ends its tracks. */
const hasWebRtcPicture = () => video.srcObject instanceof MediaStream && video.srcObject.active;

const isBehind = () => !video.srcObject && video.duration - video.currentTime > EDGE_SECONDS;

/** Stops playing, and drops all that is buffered. */
function unload() {
  stream = undefined;
  current.abort();
  stopHls();
  video.srcObject = null;
  video.removeAttribute('src');
  video.load();
}

/** @param {number} [start] In seconds. Without it, playing begins at the live edge. */
function begin(start) {
  current.abort();
  current = new AbortController();
  follower.isAtLiveEdge = start === undefined;
  if (!stream?.takes) return;

  useHls(start);
  const wantsWebRtc = start === undefined && transport.value === 'auto';
  if (wantsWebRtc && 'RTCPeerConnection' in window) keepTryingWebRtc(current.signal);
}

/** @param {number} [start] */
function useHls(start) {
  setSource(null);

  // Only the source is recorded. The low quality is H.264, which every browser decodes.
  const url = urlOf('master.m3u8', start === undefined ? quality.value : 'source');
  const stop = playOverHls(video, gateways, url, start, async (isUndecodable) => {
    await sleep(RETRY_MS);
    if (stopHls !== stop) return;
    if (isUndecodable) quality.value = 'low';
    useHls(follower.isAtLiveEdge || isUndecodable ? undefined : video.currentTime);
  });
  stopHls = stop;
}

/** @param {AbortSignal} signal */
async function keepTryingWebRtc(signal) {
  while (!signal.aborted && stream?.state === 'live') {
    await watchOverWebRtc(gateways, urlOf('whep'), signal, setSource).catch(() => {});

    // While the publisher is away, the last picture stays.
    while (!signal.aborted && stream.reconnecting) await sleep(POLL_MS);
    if (signal.aborted || stream.state !== 'live') return;
    if (video.srcObject) useHls();
    await sleep(WEBRTC_RETRY_MS);
  }
}

/** @param {MediaStream | null} media */
function setSource(media) {
  stopHls();
  stopHls = () => {};
  video.srcObject = media;
  controller.classList.toggle('realtime', media !== null);
}

/** A browser plays audio only after a tap, but it may show the picture. */
async function autoplay() {
  const refusal = await video.play().catch((error) => error);
  if (refusal?.name !== 'NotAllowedError') return;

  video.muted = true;
  need('#unmute', HTMLElement).hidden = false;
  play(video);
}

/** @param {StreamStatus | null} status It is null once the stream was removed. */
function follow(status) {
  const before = stream;
  stream = status ?? { state: 'ended', reconnecting: false, viewers: 0, takes: 0 };
  const { state, viewers, takes } = stream;

  // WebRTC lasts through a short pause between two takes. HLS has to find the live edge again.
  const isNewTake = state === 'live' && takes !== before?.takes;
  if (isNewTake && follower.isAtLiveEdge && !hasWebRtcPicture()) begin();

  const [badge, notice] = wordsFor(stream);
  showTrouble(follower.isAtLiveEdge ? notice : '');
  const className = `badge ${state}`;
  Object.assign(need('#on-air', HTMLElement), { textContent: badge, className, hidden: false });
  controller.classList.toggle('waiting', state === 'scheduled');
  showCountdown();

  const audience = state === 'ended' ? '' : counted(Math.max(viewers, 1), 'viewer');
  need('#viewers', HTMLElement).textContent = audience;
  need('#rewind', HTMLElement).hidden = state !== 'live';
  need('#catch-up', HTMLElement).hidden =
    state !== 'live' || (follower.isAtLiveEdge && !isBehind());
  need('#recording', HTMLElement).hidden = state !== 'ended';
}

function showCountdown() {
  if (stream) need('#countdown', HTMLElement).textContent = countdownOf(stream);
}

/** WebRTC and a new take must not pull a viewer who chose to be behind to the live edge. */
function stayIfBehind() {
  if (!follower.isAtLiveEdge || !isBehind() || video.played.length === 0) return;
  follower.isAtLiveEdge = false;
  current.abort();
}

/** hls.js seeks a little forward to get out of a stall, which is not the viewer's choice. */
function stayIfRewound() {
  if (video.currentTime < playedToSeconds) stayIfBehind();
}

video.controls = false;
video.replaceChildren();
video.preload = 'auto';
controller.classList.add('ready');
listenToKeys(video);
listenToTaps(video);
video.addEventListener('loadedmetadata', autoplay);
video.addEventListener('timeupdate', () => {
  if (!video.seeking) playedToSeconds = video.currentTime;
});
video.addEventListener('seeking', stayIfRewound);
video.addEventListener('play', stayIfBehind);
video.addEventListener('volumechange', () => {
  if (!video.muted) need('#unmute', HTMLElement).hidden = true;
});
const countView = () => gateways.fetch(`${base}/views`, { method: 'POST' }).catch(() => {});
video.addEventListener('playing', countView, { once: true });
countPlayedTime(video, (played) => {
  const body = JSON.stringify(played);
  gateways.fetch(`${base}/played`, { method: 'POST', body, keepalive: true }).catch(() => {});
});

need('#rewind', HTMLElement).addEventListener('click', () => begin(0));
need('#catch-up', HTMLElement).addEventListener('click', () => begin());
need('#unmute', HTMLElement).addEventListener('click', () => {
  video.muted = false;
});

Object.assign(follower, { isAtLiveEdge: true, seek: begin, onStream: follow });
follower.onError = (/** @type {unknown} */ error) => {
  const isFinal = error instanceof Refusal && error.isFinal;
  if (isFinal) unload();
  const isGone = isFinal && error.status === NOT_FOUND;
  const why = isGone ? 'the stream was removed, or is no longer shared with you' : reasonOf(error);
  showTrouble(isFinal ? `Playback stopped: ${why}.` : 'Reconnecting…');
};
follower.follow(POLL_MS);
setInterval(showCountdown, COUNTDOWN_MS);
