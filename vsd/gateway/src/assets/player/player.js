// The script of a video's page. It joins the stream, the controls and what is remembered.

import { IS_EMBEDDED, need } from '../dom.js';
import { noteWatching } from '../remote/pages.js';
import { Chat } from '../streams/chat.js';
import { removeChoices } from './choice.js';
import { Gateways } from './gateways.js';
import { listenToKeys, listenToSwipes, listenToTaps } from './input.js';
import { watchLink } from './link.js';
import { rememberWatching } from './memory.js';
import { offerChapters, offerLanguages, offerQualities, offerSpeeds } from './menus.js';
import { followWithNext } from './next.js';
import { followMarks, offerSkips } from './skip.js';
import { Hls, play, Stream, showRefusal, showTrouble } from './stream.js';

/** @import { VideoInfo } from './stream.js' */

const COMMENTS_POLL_MS = 10_000;

const controller = need('#player', HTMLElement);
const video = need('video', HTMLVideoElement);
const upNext = need('#up-next', HTMLElement);
const skipBar = need('#skip', HTMLElement);
/** Aborts everything that belongs to the current video. */
let current = new AbortController();

/**
 * The second to begin at. The address may name one, as in `?t=90`, `?t=1:30` or `?t=1m30s`.
 *
 * @param {VideoInfo} info
 */
function startOf(info) {
  const text = new URLSearchParams(location.search).get('t') ?? '';
  const withUnits = /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/.exec(text);
  const parts = withUnits ? withUnits.slice(1) : text.split(':');
  const named = parts.reduce((sum, part) => sum * 60 + Number(part ?? 0), 0);

  const isInVideo = text !== '' && named >= 0 && named * 1000 < info.durationMs;
  return isInVideo ? named : info.positionMs / 1000;
}

/**
 * @param {VideoInfo} info
 * @param {AbortSignal} signal
 */
function streamWithMenus(info, signal) {
  const stream = new Stream(
    video,
    info,
    startOf(info),
    (all) => all.find(({ name }) => name === info.tracks.preferredAudio) ?? all[0],
    signal,
  );

  removeChoices();
  stream.hls.once(Hls.Events.MANIFEST_PARSED, (_, { subtitleTracks }) => {
    // A player empties its lists when it is destroyed.
    offerLanguages(stream, stream.audioTracks, [...subtitleTracks]);
    offerQualities(stream);
    offerSpeeds(video);
    offerChapters(video, info, signal);
    offerSkips(info);
  });
}

/** @param {HTMLElement} player That of this page, or of the next episode's. */
function show(player) {
  current.abort();
  current = new AbortController();
  const { signal } = current;

  /** @type {VideoInfo} */
  const info = JSON.parse(player.dataset.info ?? '');
  controller.classList.toggle('upright', info.isUpright);
  controller.classList.toggle('audio', info.storyboard === null);
  video.poster = info.poster;
  need('#now-playing', HTMLElement).textContent = info.title;
  showTrouble('');
  video.addEventListener('error', () => video.error && showRefusal(info), { signal });

  if (info.isRemembered) video.addEventListener('playing', forgetTime, { once: true, signal });
  listenToSwipes(video, signal);

  // This comes before the stream, so that its last report does too.
  rememberWatching(video, info, startOf(info), signal);
  if (Hls.isSupported()) streamWithMenus(info, signal);
  else video.src = `${info.base}/all.m3u8#t=${startOf(info)}`;

  followWithNext(video, upNext, signal, (next) => {
    show(next);
    play(video);
  });
  followMarks(video, info, skipBar, signal);
  watchLink(video, info.base, signal, endWithLink);
  shareWithTime();
  if (document.querySelector('#chat')) {
    new Chat(info.base, new Gateways(info.gateways), video, signal).follow(COMMENTS_POLL_MS);
  }
}

/** Stops playing, and drops all that is buffered. */
function endWithLink() {
  current.abort();
  video.replaceChildren();
  video.removeAttribute('src');
  video.removeAttribute('poster');
  video.load();
  showTrouble('The link is no longer valid.');
}

/** After a reload, the remembered position counts, and not a time in the address. */
function forgetTime() {
  const url = new URL(location.href);
  url.searchParams.delete('t');
  url.hash = '';
  history.replaceState(null, '', url);
}

/** Lets the page for sharing offer a link that starts at this moment. */
function shareWithTime() {
  const link = document.querySelector('#share');
  if (!(link instanceof HTMLAnchorElement)) return;

  const plain = link.href;
  link.addEventListener('click', () => {
    link.href = `${plain}&t=${video.ended ? 0 : Math.floor(video.currentTime)}`;
  });
}

if (Hls.isSupported()) {
  video.controls = false;
  controller.classList.add('ready');
  listenToKeys(video);
  listenToTaps(video);

  // On a TV the picture is all that should be seen while it plays.
  const once = !matchMedia('(min-width: 110rem)').matches;
  const showWhole = () => controller.scrollIntoView({ block: 'nearest' });
  if (!IS_EMBEDDED) video.addEventListener('play', showWhole, { once });
} else {
  // Older iPhones play HLS only by themselves, and choose tracks in their own controls.
  controller.replaceWith(video, need('#trouble', HTMLElement), skipBar, upNext);
}
show(controller);

if (!IS_EMBEDDED) video.addEventListener('playing', noteWatching);

// Whoever comes by a card, by Play or by a match of a search has asked to see it.
if (location.hash === '#autoplay') {
  video.addEventListener('loadedmetadata', () => play(video), { once: true });
}
