// Goes on to the next episode or clip, or back. The video element stays, so that full screen and the browser's
// permission to play do too.

import { fetchPage, IS_EMBEDDED, need, RETRY_MS, sleep } from '../dom.js';
import { focusPicture } from './input.js';
import { withChosenTracks } from './memory.js';
import { NO_ANSWER, showTrouble } from './stream.js';

const PAUSE_MS = 5000;
const TIMEOUT_MS = 10_000;

/**
 * Loads a page, and tries again while the library does not answer. Returns nothing once `signal` is aborted.
 *
 * @param {string} url
 * @param {AbortSignal} signal
 */
async function awaitPage(url, signal) {
  for (; !signal.aborted; await sleep(RETRY_MS)) {
    const page = await fetchPage(url, TIMEOUT_MS);
    if (page.body.hasChildNodes()) return page;
    if (!signal.aborted) showTrouble(NO_ANSWER);
  }
  return undefined;
}

/**
 * Puts the texts of another video's page into this one.
 *
 * @param {string} url
 * @param {AbortSignal} signal
 * @returns {Promise<HTMLElement | undefined>} Its player, which has the facts of its video.
 */
async function turnTo(url, signal) {
  const page = await awaitPage(withChosenTracks(url), signal);
  if (!page) return undefined;

  const player = page.getElementById('player');
  if (!player) {
    // That page says what is wrong.
    location.assign(url);
    return undefined;
  }

  if (document.querySelector('#about:focus-within')) focusPicture();
  need('#about', HTMLElement).replaceWith(need('#about', HTMLElement, page));
  document.title = page.title;
  // A frame in a sandbox may not change its address.
  if (!IS_EMBEDDED) history.replaceState(null, '', url);
  return player;
}

/**
 * @param {HTMLVideoElement} video
 * @param {HTMLElement} notice It says what follows, and has the buttons to go on and to stay.
 * @param {AbortSignal} signal
 * @param {(player: HTMLElement) => void} playNext
 */
export function followWithNext(video, notice, signal, playNext) {
  let timer = 0;
  const stay = () => {
    clearTimeout(timer);
    if (notice.matches(':focus-within')) focusPicture();
    notice.hidden = true;
  };

  let isLeaving = false;
  /** @param {HTMLAnchorElement} link */
  const follow = async (link) => {
    if (isLeaving) return;
    isLeaving = true;
    stay();

    // Somebody who seeks while the library is away wants to stay with this video.
    const seek = new AbortController();
    video.addEventListener('seeking', () => seek.abort(), { once: true, signal });
    const player = await turnTo(link.href, AbortSignal.any([signal, seek.signal]));
    if (player) playNext(player);
    else isLeaving = !seek.signal.aborted;
  };

  for (const link of document.querySelectorAll('a')) {
    if (!link.matches('#about :is([rel=next], [rel=prev])')) continue;
    link.addEventListener('click', (event) => {
      if (event.ctrlKey || event.metaKey || event.shiftKey) return;
      event.preventDefault();
      follow(link);
    });
  }

  const next = document.querySelector('#about [rel=next]');
  if (!(next instanceof HTMLAnchorElement) || next.dataset.sequel === 'offered') return;

  const playNow = need('.primary', HTMLElement, notice);
  const announce = () => {
    notice.hidden = false;
    need('p', HTMLElement, notice).textContent = next.textContent;
    if (!document.activeElement?.matches('input, textarea')) playNow.focus({ preventScroll: true });
    timer = setTimeout(() => follow(next), PAUSE_MS);
  };
  const atEnd = next.dataset.sequel === 'at-once' ? () => follow(next) : announce;

  video.addEventListener('ended', atEnd, { signal });
  video.addEventListener('seeking', stay, { signal });
  need('[data-cancel]', HTMLElement, notice).addEventListener('click', stay, { signal });
  playNow.addEventListener('click', () => follow(next), { signal });
}
