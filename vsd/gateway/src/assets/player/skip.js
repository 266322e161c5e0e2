// Offers to skip the marked parts of a video, or skips them if the viewer has chosen that.

import { need } from '../dom.js';
import { Choice } from './choice.js';
import { focusPicture } from './input.js';
import { rememberSkips } from './memory.js';

/** @import { Mark, MarkKind, VideoInfo } from './stream.js' */

/** A mark that ends this near to the end has nothing after it. A seek may also end this much early. */
const TOLERANCE_MS = 500;

/** @type {Record<MarkKind, string>} */
const MENU_NAMES = { intro: 'Intros', recap: 'Recaps', credits: 'Credits', sponsor: 'Sponsors' };

/**
 * What is skipped without asking. It carries over to the next episode, also for visitors of a link.
 *
 * @type {Set<MarkKind> | undefined}
 */
let chosen;

/** @param {VideoInfo} info */
function skipsOf(info) {
  chosen ??= new Set(info.skips);
  return chosen;
}

/**
 * Adds a choice to the settings for each kind of mark that the video has.
 *
 * @param {VideoInfo} info
 */
export function offerSkips(info) {
  const skips = skipsOf(info);
  for (const kind of new Set(info.marks.map((mark) => mark.kind))) {
    const menu = new Choice(
      'settings',
      MENU_NAMES[kind],
      ['Offer to skip', 'Always skip'],
      (at) => {
        if (at === 1) skips.add(kind);
        else skips.delete(kind);
        rememberSkips(info, [...skips]);
      },
    );
    menu.chosen = Number(skips.has(kind));
  }
}

/**
 * @param {HTMLVideoElement} video
 * @param {VideoInfo} info
 * @param {HTMLElement} bar It has the button that skips, and the one for the next episode.
 * @param {AbortSignal} signal
 */
export function followMarks(video, info, bar, signal) {
  const skipButton = need('[data-skip]', HTMLElement, bar);
  const nextButton = need('[data-next]', HTMLElement, bar);
  const link = document.querySelector('#about [rel=next]');
  const next = link instanceof HTMLElement && link.dataset.sequel !== 'offered' ? link : undefined;

  /** @param {Mark} mark */
  const isLast = (mark) => mark.endMs >= info.durationMs - TOLERANCE_MS;
  /** @param {Mark} mark */
  const skip = (mark) => {
    if (!isLast(mark)) video.currentTime = mark.endMs / 1000;
    else next?.click();
  };

  /** @type {Mark | undefined} */
  let current;
  /** Whoever goes back into a part that was skipped wants to see it. */
  const skipped = new Set();

  const update = () => {
    const nowMs = video.currentTime * 1000;
    current = info.marks.find((mark) => mark.startMs <= nowMs && nowMs < mark.endMs - TOLERANCE_MS);
    if (current && !video.paused && skipsOf(info).has(current.kind) && !skipped.has(current)) {
      skipped.add(current);
      skip(current);
    }

    skipButton.hidden = !current || isLast(current);
    nextButton.hidden = !current || !next || (current.kind !== 'credits' && !isLast(current));
    skipButton.textContent = `Skip ${current?.kind ?? ''}`;
    nextButton.textContent = next?.textContent ?? '';

    const isOffered = !skipButton.hidden || !nextButton.hidden;
    if (!isOffered && bar.matches(':focus-within')) focusPicture();
    bar.hidden = !isOffered;
  };

  bar.hidden = true;
  video.addEventListener('timeupdate', update, { signal });
  skipButton.addEventListener('click', () => current && skip(current), { signal });
  nextButton.addEventListener('click', () => next?.click(), { signal });
}
