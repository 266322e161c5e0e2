// Tells the library where the viewer is, and which languages they have chosen.

/** @import { Film, Languages } from './stream.js' */

const REPORT_MS = 10_000;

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
 * @param {Film} film
 * @returns {Languages}
 */
export const preferredLanguages = (film) => ({ ...film.languages, ...chosen });

/**
 * @param {Film} film
 * @param {keyof Languages} kind
 * @param {string | undefined} language
 */
export function rememberLanguage(film, kind, language = 'und') {
  chosen[kind] = language;
  if (film.languages && language !== 'und') send('PATCH', '/languages', { [kind]: language });
}

/**
 * Counts the view, and reports the position until `signal` says that another video follows.
 *
 * @param {HTMLVideoElement} video
 * @param {Film} film
 * @param {AbortSignal} signal
 */
export function rememberWatching(video, film, signal) {
  const countView = () => send('POST', `${film.base}/views`, {});
  video.addEventListener('playing', countView, { once: true, signal });
  if (!film.languages) return;

  // A tab that stands still must not undo what was watched elsewhere meanwhile.
  let reportedMs = -1;
  const report = () => {
    const positionMs = video.ended ? film.durationMs : Math.round(video.currentTime * 1000);
    if (video.played.length === 0 || positionMs === reportedMs) return;

    reportedMs = positionMs;
    send('PUT', `${film.base}/position`, { position_ms: positionMs });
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
