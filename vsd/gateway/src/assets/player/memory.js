// Tells the library where the viewer is, for how long they watch, and what they have chosen.

/** @import { VideoInfo, Languages, MarkKind } from './stream.js' */

const REPORT_MS = 10_000;
/** A video that plays tells its time more often than this. */
const UPDATE_GAP_MS = 2000;

/**
 * What was chosen on this page. It also carries over to the next episode for visitors of a link.
 *
 * @type {Languages}
 */
const chosen = {};

/**
 * Nothing waits for the answer, and nothing is sent again: a late report would count as the newest.
 *
 * @param {string} method
 * @param {string} url
 * @param {object} body
 */
function send(method, url, body) {
  fetch(url, { method, body: JSON.stringify(body), keepalive: true }).catch(() => {});
}

/**
 * @param {VideoInfo} info
 * @returns {Languages}
 */
export const preferredLanguages = (info) => ({ ...info.languages, ...chosen });

/**
 * @param {VideoInfo} info
 * @param {keyof Languages} kind
 * @param {string | undefined} language
 */
export function rememberLanguage(info, kind, language = 'und') {
  chosen[kind] = language;
  if (info.languages && language !== 'und') send('PATCH', '/languages', { [kind]: language });
}

/**
 * @param {VideoInfo} info
 * @param {MarkKind[]} kinds
 */
export function rememberSkips(info, kinds) {
  if (info.skips) send('PUT', '/skips', { kinds });
}

/**
 * Reports for how long a video has played. The library tells that by positions where it gets those.
 *
 * @param {HTMLVideoElement} video
 * @param {(body: { played_ms: number }) => void} post
 * @param {AbortSignal} [signal]
 */
export function countPlayedTime(video, post, signal) {
  let playedMs = 0;
  let updatedAt = performance.now();
  const report = () => {
    if (playedMs >= 1) post({ played_ms: Math.round(playedMs) });
    playedMs = 0;
  };
  const update = () => {
    const passedMs = performance.now() - updatedAt;
    updatedAt += passedMs;
    if (!video.paused && passedMs < UPDATE_GAP_MS) playedMs += passedMs;
    if (playedMs >= REPORT_MS) report();
  };

  video.addEventListener('timeupdate', update, { signal });
  video.addEventListener('pause', report, { signal });
  window.addEventListener('pagehide', report, { signal });
  signal?.addEventListener('abort', report);
}

/** @param {HTMLVideoElement} video */
function playedSeconds({ played }) {
  let seconds = 0;
  for (let at = 0; at < played.length; at++) seconds += played.end(at) - played.start(at);
  return seconds;
}

/**
 * Counts the view, and reports the position until `signal` says that another video follows.
 *
 * @param {HTMLVideoElement} video
 * @param {VideoInfo} info
 * @param {number} start In seconds.
 * @param {AbortSignal} signal
 */
export function rememberWatching(video, info, start, signal) {
  const countView = () => send('POST', `${info.base}/views`, {});
  video.addEventListener('playing', countView, { once: true, signal });
  if (!info.languages) {
    countPlayedTime(video, (body) => send('POST', `${info.base}/played`, body), signal);
    return;
  }

  // Somebody who only looks something up keeps their place.
  let isLookup = start !== info.positionMs / 1000;
  countPlayedTime(video, (body) => isLookup && send('POST', `${info.base}/played`, body), signal);

  // A tab that stands still must not undo what was watched elsewhere meanwhile.
  let reportedMs = -1;
  const report = () => {
    const positionMs = video.ended ? info.durationMs : Math.round(video.currentTime * 1000);
    isLookup &&= playedSeconds(video) * 1000 < info.lookupMsMax;
    if (isLookup || video.played.length === 0 || positionMs === reportedMs) return;

    reportedMs = positionMs;
    send('PUT', `${info.base}/position`, { position_ms: positionMs });
  };

  const timer = setInterval(report, REPORT_MS);
  video.addEventListener('pause', report, { signal });
  video.addEventListener('ended', report, { signal });
  document.addEventListener('visibilitychange', report, { signal });
  window.addEventListener('pagehide', report, { signal });
  signal.addEventListener('abort', () => {
    clearInterval(timer);
    report();
  });
}
