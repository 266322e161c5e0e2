// Goes on to the next episode. The video element stays, so that full screen and the browser's
// permission to play do too.

import { fetchPage, need } from '../dom.js';

const PAUSE_MS = 5000;
const TIMEOUT_MS = 10_000;

/**
 * Puts the texts of another video's page into this one.
 *
 * @param {string} url
 * @returns {Promise<HTMLElement | undefined>} Its player, which has the facts of its video.
 */
async function turnTo(url) {
  const page = await fetchPage(url, TIMEOUT_MS);
  const player = page.getElementById('player');
  if (!player) {
    // That page says what is wrong.
    location.assign(url);
    return undefined;
  }

  need('#about', HTMLElement).replaceWith(need('#about', HTMLElement, page));
  document.title = page.title;
  history.replaceState(null, '', url);
  return player;
}

/**
 * @param {HTMLVideoElement} video
 * @param {HTMLElement} notice It says what follows, and has the buttons to go on and to stay.
 * @param {AbortSignal} signal
 * @param {(player: HTMLElement) => void} playNext
 */
export function followWithNext(video, notice, signal, playNext) {
  const link = document.querySelector('[rel=next]');
  if (!(link instanceof HTMLAnchorElement)) return;

  let timer = 0;
  const stay = () => {
    clearTimeout(timer);
    notice.hidden = true;
  };
  let isLeaving = false;
  const goOn = async () => {
    if (isLeaving) return;
    isLeaving = true;
    stay();
    const player = await turnTo(link.href);
    if (player) playNext(player);
  };
  const announce = () => {
    notice.hidden = false;
    need('p', HTMLElement, notice).textContent = link.textContent;
    timer = setTimeout(goOn, PAUSE_MS);
  };

  video.addEventListener('ended', announce, { signal });
  video.addEventListener('seeking', stay, { signal });
  need('[data-cancel]', HTMLElement, notice).addEventListener('click', stay, { signal });
  need('.primary', HTMLElement, notice).addEventListener('click', goOn, { signal });
  link.addEventListener('click', (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    goOn();
  });
}
