// Tells the library where the viewer is, for how long they watch, and what they have chosen.

import { RETRY_MS, sleep } from '../dom.js';

/** @import { VideoInfo, MarkKind } from './stream.js' */

const REPORT_MS = 10_000;
/** A timeout, and a rate limit. */
const TRANSIENT = [408, 429];
/** A video that plays tells its time more often than this. */
const UPDATE_GAP_MS = 2000;

/** The tracks that were chosen on this page. They carry over to the next episode, also for visitors of a link. */
const chosen = new URLSearchParams();

/** @type {Map<string, object>} The newest report on each subject. It replaces those that are still unsent. */
const newest = new Map();

/**
 * Returns false if the library has not answered, or is not ready.
 *
 * @param {string} method
 * @param {string} url
 * @param {object} body
 */
const send = (method, url, body) =>
  fetch(url, { method, body: JSON.stringify(body), keepalive: true }).then(
    ({ status }) => status < 500 && !TRANSIENT.includes(status),
    () => false,
  );

/**
 * Sends a report until it arrives, or until there is a newer one on its subject. Counts are not sent this way, because a
 * request may have counted although its answer was lost.
 *
 * @param {string} subject
 * @param {(ageMs?: number) => Promise<boolean>} attempt A repeated one is told the age of the report.
 */
async function deliver(subject, attempt) {
  const madeAtMs = Date.now();
  newest.set(subject, attempt);

  let hasArrived = await attempt();
  for (let pauseMs = RETRY_MS; !hasArrived; pauseMs = Math.min(2 * pauseMs, REPORT_MS)) {
    await sleep(pauseMs);
    if (newest.get(subject) !== attempt) return;
    hasArrived = await attempt(Math.max(0, Date.now() - madeAtMs));
  }
}

/** @param {string} url Of the next video's page. */
export function withChosenTracks(url) {
  const extended = new URL(url);
  for (const [kind, choice] of chosen) extended.searchParams.set(kind, choice);
  return extended.href;
}

/**
 * @param {VideoInfo} info
 * @param {'audio' | 'subtitles'} kind
 * @param {string | null | undefined} choice A commentary has none.
 */
export function rememberChoice(info, kind, choice) {
  if (!choice) return;
  chosen.set(kind, choice);
  if (info.isRemembered) deliver(kind, () => send('PATCH', '/languages', { [kind]: choice }));
}

/**
 * @param {VideoInfo} info
 * @param {MarkKind[]} kinds
 */
export function rememberSkips(info, kinds) {
  if (info.skips) deliver('skips', () => send('PUT', '/skips', { kinds }));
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
  if (!info.isRemembered) {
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
    const url = `${info.base}/position`;
    deliver(url, (ageMs) => send('PUT', url, { position_ms: positionMs, age_ms: ageMs }));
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
