// The script of a video's page. It joins the stream, the controls and what is remembered.

import { need } from '../dom.js';
import { Chat } from '../streams/chat.js';
import { Gateways } from './gateways.js';
import { listenToKeys, listenToTaps } from './input.js';
import { preferredLanguages, rememberWatching } from './memory.js';
import { inLanguage, offerChapters, offerLanguages, offerQualities, offerSpeeds } from './menus.js';
import { followWithNext } from './next.js';
import { Hls, play, Stream, showRefusal, showTrouble } from './stream.js';

/** @import { Film } from './stream.js' */

const COMMENTS_POLL_MS = 10_000;

const controller = need('#player', HTMLElement);
const video = need('video', HTMLVideoElement);
const upNext = need('#up-next', HTMLElement);
/** Its signal ends all that belongs to the current video. */
let current = new AbortController();

/**
 * The second to begin at. The address may name one, as in `?t=90`, `?t=1:30` or `?t=1m30s`.
 *
 * @param {Film} film
 */
function startOf(film) {
  const text = new URLSearchParams(location.search).get('t') ?? '';
  const withUnits = /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?$/.exec(text);
  const parts = withUnits ? withUnits.slice(1) : text.split(':');
  const named = parts.reduce((sum, part) => sum * 60 + Number(part ?? 0), 0);

  const isInVideo = text !== '' && named >= 0 && named * 1000 < film.durationMs;
  return isInVideo ? named : film.positionMs / 1000;
}

/**
 * @param {Film} film
 * @param {AbortSignal} signal
 */
function streamWithMenus(film, signal) {
  const { audio } = preferredLanguages(film);
  const stream = new Stream(
    video,
    film,
    startOf(film),
    (all) => inLanguage(all, audio) ?? all[0],
    signal,
  );

  need('#choices', HTMLElement).replaceChildren();
  stream.hls.once(Hls.Events.MANIFEST_PARSED, (_, { subtitleTracks }) => {
    // A player empties its lists when it is destroyed.
    offerLanguages(stream, stream.audioTracks, [...subtitleTracks]);
    offerQualities(stream);
    offerSpeeds(video);
    offerChapters(video, film, signal);
  });
}

/** @param {HTMLElement} player That of this page, or of the next episode's. */
function show(player) {
  current.abort();
  current = new AbortController();
  const { signal } = current;

  /** @type {Film} */
  const film = JSON.parse(player.dataset.film ?? '');
  controller.classList.toggle('upright', film.isUpright);
  controller.classList.toggle('audio', film.storyboard === null);
  video.poster = film.poster;
  showTrouble('');
  video.addEventListener('error', () => video.error && showRefusal(film), { signal });

  // After a reload, the remembered position is newer than a time in the address.
  const forgetTime = () => history.replaceState(null, '', location.pathname);
  if (film.languages) video.addEventListener('playing', forgetTime, { once: true, signal });

  // This comes before the stream, so that its last report does too.
  rememberWatching(video, film, signal);
  if (Hls.isSupported()) streamWithMenus(film, signal);
  else video.src = `${film.base}/all.m3u8#t=${startOf(film)}`;

  followWithNext(video, upNext, signal, (next) => {
    show(next);
    play(video);
  });
  shareWithTime();
  new Chat(film.base, new Gateways(film.gateways), video, signal).follow(COMMENTS_POLL_MS);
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
  video.addEventListener('playing', () => controller.scrollIntoView({ block: 'nearest' }), {
    once: true,
  });
} else {
  // Older iPhones play HLS only by themselves, and choose tracks in their own controls.
  controller.replaceWith(video, need('#trouble', HTMLElement), upNext);
}
show(controller);

// Whoever follows a match of a search has asked to hear it.
if (location.hash === '#autoplay') {
  video.addEventListener('loadedmetadata', () => play(video), { once: true });
}
