// Keys, taps and swipes. Letters and media keys work wherever the focus is, unless that element has a
// use for them. What arrows and OK do depends on where it is: on the picture, on the row of buttons,
// in a menu, or elsewhere on the page.

import { need } from '../dom.js';
import { isArrow, moveFocus, stopsIn } from '../remote/focus.js';
import { isTextField, keyOf } from '../remote/keys.js';
import { closeMenu, openMenu, shownMenu } from './choice.js';
import { play } from './stream.js';

/** @import { Arrow } from '../remote/focus.js' */

const STEP_SECONDS = 10;
const LONG_STEP_SECONDS = 30;
const VOLUME_STEP = 0.1;
const FADE_SECONDS = '3';
/** Buttons that have the focus stay for longer, since arrows are slower than a mouse. */
const FOCUSED_FADE_SECONDS = '8';
const SWIPE_PIXELS_MIN = 60;
const OFFERED_SKIP = '#skip:not([hidden]) button:not([hidden])';

const player = () => need('#player', HTMLElement);
const buttonRow = () => need('.buttons', HTMLElement);

/** A browser that plays with its own controls has no player. */
export const focusPicture = () => document.getElementById('player')?.focus({ preventScroll: true });

/** Shows the player's controls. They fade out again, unless a menu is open or there is only audio. */
function showControls() {
  const hasToStay = shownMenu() !== null || player().classList.contains('audio');
  const seconds = buttonRow().matches(':focus-within') ? FOCUSED_FADE_SECONDS : FADE_SECONDS;
  player().setAttribute('autohide', hasToStay ? '-1' : seconds);
  // Media Chrome takes this as a sign of a viewer.
  player().dispatchEvent(new KeyboardEvent('keyup'));
}

/** @param {HTMLVideoElement} video */
const togglePlay = (video) => (video.paused ? play(video) : video.pause());

/** @param {string} selector */
function click(selector) {
  const found = document.querySelector(selector);
  if (found instanceof HTMLElement) found.click();
}

function nextSubtitles() {
  const hasNext = document.querySelector('#subtitles [aria-checked=true] + *') !== null;
  click(hasNext ? '#subtitles [aria-checked=true] + *' : '#subtitles button');
}

/**
 * @param {HTMLVideoElement} video
 * @param {number} seconds
 */
function seekTo(video, seconds) {
  if (Number.isFinite(seconds)) video.currentTime = Math.max(0, seconds);
}

/**
 * The keys that mean the same everywhere.
 *
 * @param {HTMLVideoElement} video
 * @returns {Map<string, () => void>}
 */
function actionsByKey(video) {
  /** @param {number} seconds */
  const skip = (seconds) => () => seekTo(video, video.currentTime + seconds);
  /** @param {number} step */
  const changeVolume = (step) => () => {
    video.volume = Math.min(1, Math.max(0, video.volume + step));
  };

  /** @type {Map<string, () => void>} */
  const actions = new Map([
    [' ', () => togglePlay(video)],
    ['k', () => togglePlay(video)],
    ['j', skip(-STEP_SECONDS)],
    ['l', skip(STEP_SECONDS)],
    ['+', changeVolume(VOLUME_STEP)],
    ['-', changeVolume(-VOLUME_STEP)],
    ['m', () => click('media-mute-button')],
    ['f', () => click('media-fullscreen-button')],
    ['n', () => click('[rel=next]')],
    ['p', () => click('[rel=prev]')],
    ['c', nextSubtitles],
    ['s', () => click(OFFERED_SKIP)],
    ['h', () => click('[data-playlist=favourites] button')],
    ['w', () => click('[data-playlist=watch-later] button')],
    ['MediaPlayPause', () => togglePlay(video)],
    ['MediaPlay', () => play(video)],
    ['MediaPause', () => video.pause()],
    ['MediaStop', () => video.pause()],
    ['MediaRewind', skip(-LONG_STEP_SECONDS)],
    ['MediaFastForward', skip(LONG_STEP_SECONDS)],
    ['MediaTrackNext', () => click('[rel=next]')],
    ['MediaTrackPrevious', () => click('[rel=prev]')],
  ]);
  for (let tenth = 0; tenth < 10; tenth++) {
    actions.set(String(tenth), () => seekTo(video, (video.duration * tenth) / 10));
  }
  return actions;
}

/**
 * @param {string} key
 * @param {Element} focused
 */
function isTaken(key, focused) {
  if (key.startsWith('Media')) return false;
  if (isTextField(focused) || focused.matches('input, select')) return true;
  return key === ' ' && focused.matches('button, summary, [role=button]');
}

/**
 * The part of the page that the arrows are for.
 *
 * @param {Element} focused
 */
function zoneOf(focused) {
  if (shownMenu()) return 'menu';
  if (focused.closest('#up-next')) return 'notice';
  if (focused.matches('body, #player, .centre *, media-time-range')) return 'picture';
  if (focused.matches('.buttons > :not(media-volume-range)')) return 'buttons';
  return 'page';
}

/**
 * Returns whether the arrow was used. If not, it moves the focus on the page.
 *
 * @param {HTMLVideoElement} video
 * @param {Arrow} arrow
 * @param {Element} focused
 */
function pressArrow(video, arrow, focused) {
  const isSideways = arrow === 'ArrowLeft' || arrow === 'ArrowRight';
  const zone = zoneOf(focused);
  if (zone === 'page') return false;

  const leadsOut = arrow === (zone === 'picture' ? 'ArrowUp' : 'ArrowDown');
  if (leadsOut && (zone === 'picture' || zone === 'buttons')) {
    // The page moves the focus on from the picture, unless that fills the screen.
    focusPicture();
    return document.fullscreenElement !== null;
  }

  switch (zone) {
    case 'menu':
      if (!moveFocus(arrow, shownMenu() ?? player()) && isSideways) closeMenu();
      break;
    case 'notice':
      moveFocus(arrow, need('#up-next', HTMLElement));
      break;
    case 'picture':
      if (arrow === 'ArrowDown') stopsIn(buttonRow()).at(0)?.element.focus({ preventScroll: true });
      else
        seekTo(video, video.currentTime + (arrow === 'ArrowLeft' ? -STEP_SECONDS : STEP_SECONDS));
      break;
    case 'buttons':
      if (isSideways) moveFocus(arrow, buttonRow());
      else focusPicture();
  }
  return true;
}

/**
 * Returns whether the key was used.
 *
 * @param {HTMLVideoElement} video
 * @param {string} key
 * @param {Element} focused
 */
function pressRemoteKey(video, key, focused) {
  if (isArrow(key)) return pressArrow(video, key, focused);

  if (['Back', 'Escape'].includes(key) && shownMenu()) closeMenu();
  else if (key !== 'Enter' || !focused.matches('body, #player')) return false;
  // A remote has only this key for the button that skips.
  else if (!video.paused && document.querySelector(OFFERED_SKIP)) click(OFFERED_SKIP);
  else togglePlay(video);
  return true;
}

/** @param {HTMLVideoElement} video */
export function listenToKeys(video) {
  const actions = actionsByKey(video);
  player().tabIndex = 0;
  focusPicture();

  /** @param {KeyboardEvent} event */
  const press = (event) => {
    const key = keyOf(event);
    const focused = document.activeElement ?? document.body;
    const action = isTaken(key, focused) ? undefined : actions.get(key);

    action?.();
    if (!action && !pressRemoteKey(video, key, focused)) return;
    event.preventDefault();
    showControls();
  };
  // This comes before the keys of the page.
  document.addEventListener('keydown', press, { capture: true });

  // OK must not press a button that has faded out.
  player().addEventListener('userinactivechange', () => {
    const hasFaded = player().hasAttribute('userinactive') && !video.paused && !shownMenu();
    if (hasFaded && buttonRow().matches(':focus-within')) focusPicture();
  });

  // Phones and desktops take the media keys themselves, and pass them on in this way.
  /** @type {[MediaSessionAction, string][]} */
  const sessionKeys = [
    ['nexttrack', 'MediaTrackNext'],
    ['previoustrack', 'MediaTrackPrevious'],
    ['seekforward', 'MediaFastForward'],
    ['seekbackward', 'MediaRewind'],
  ];
  for (const [action, key] of sessionKeys) {
    navigator.mediaSession?.setActionHandler(action, actions.get(key) ?? null);
  }
}

/** @param {HTMLVideoElement} video */
export function listenToTaps(video) {
  let isMouse = true;
  video.addEventListener('pointerdown', ({ pointerType }) => {
    isMouse = pointerType === 'mouse';
  });

  // While it plays, a finger only brings the controls back.
  video.addEventListener('click', () => {
    if (shownMenu()) closeMenu();
    else if (video.paused || isMouse) togglePlay(video);
    focusPicture();
    showControls();
  });
  video.addEventListener('dblclick', () => isMouse && click('media-fullscreen-button'));

  need('.bars', HTMLElement).addEventListener('click', ({ target, detail }) => {
    if (!(target instanceof Element)) return;
    const menuId = target.closest('.opener')?.getAttribute('aria-controls');
    const isChoice = target.matches('[role=menuitemradio]') && shownMenu() !== null;

    if (menuId && shownMenu()?.id !== menuId) {
      openMenu(need(`#${menuId}`, HTMLElement));
    } else if (menuId || isChoice) {
      closeMenu();
    }
    // After a choice or a click, OK and the space bar must pause, and not press that button again.
    if (isChoice || (detail > 0 && !shownMenu())) focusPicture();
    showControls();
  });
}

/**
 * A swipe over a clip goes to the next one, or to the previous one.
 *
 * @param {HTMLVideoElement} video
 * @param {AbortSignal} signal
 */
export function listenToSwipes(video, signal) {
  /** @type {Touch | undefined} */
  let start;
  /** @param {TouchEvent} event */
  const begin = ({ touches }) => {
    start = touches.length === 1 ? touches[0] : undefined;
  };
  /** @param {TouchEvent} event */
  const end = ({ changedTouches: [touch] }) => {
    if (!start) return;
    const across = touch.clientX - start.clientX;
    const down = touch.clientY - start.clientY;
    if (Math.abs(across) < Math.max(SWIPE_PIXELS_MIN, 2 * Math.abs(down))) return;
    click(across < 0 ? '[rel=next]' : '[rel=prev]');
  };

  video.addEventListener('touchstart', begin, { signal, passive: true });
  video.addEventListener('touchend', end, { signal });
}
