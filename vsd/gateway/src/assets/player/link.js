// Finds out when a guest's link has ended. The buffer may hold minutes, in which no piece is requested.

const CHECK_MS = 5000;
/** The link was revoked, is suspended or has expired, or it no longer shows this video. */
const ENDED = [401, 403, 404];

/**
 * Calls `stop` once the link of this page no longer plays the video. It does nothing for an account.
 *
 * @param {HTMLVideoElement} video
 * @param {string} base What the URLs of the video's files begin with.
 * @param {AbortSignal} signal
 * @param {() => void} stop
 */
export function watchLink(video, base, signal, stop) {
  if (!base.startsWith('/s/')) return;

  const check = async () => {
    if (video.paused) return;
    // A library that does not answer has ended no link.
    const answer = await fetch(`${base}/source.m3u8`, { method: 'HEAD', signal }).catch(() => {});
    if (answer && ENDED.includes(answer.status)) stop();
  };

  const timer = setInterval(check, CHECK_MS);
  signal.addEventListener('abort', () => clearInterval(timer));
}
