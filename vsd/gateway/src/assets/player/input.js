// Keys and taps. The keys work wherever the focus is, unless that element has a use for them.

import { need } from '../dom.js';
import { play } from './stream.js';

const STEP_SECONDS = 10;
const VOLUME_STEP = 0.1;
const FADE_SECONDS = '3';

const settings = () => need('#choices', HTMLElement);
const settingsButton = () => need('#open-choices', HTMLButtonElement);

/** @param {boolean} isOpen */
function showSettings(isOpen) {
  if (!isOpen && settings().contains(document.activeElement)) settingsButton().focus();
  settings().hidden = !isOpen;
  settingsButton().setAttribute('aria-expanded', String(isOpen));
  showControls();
}

/** They fade out again by themselves, unless the settings are open or there is no picture. */
function showControls() {
  const controller = need('#player', HTMLElement);
  const hasToStay = !settings().hidden || controller.classList.contains('audio');
  controller.setAttribute('autohide', hasToStay ? '-1' : FADE_SECONDS);
  // Media Chrome takes this as a sign of a viewer.
  controller.dispatchEvent(new KeyboardEvent('keyup'));
}

/** @param {HTMLVideoElement} video */
const togglePlay = (video) => (video.paused ? play(video) : video.pause());

/** @param {string} selector */
function click(selector) {
  const found = document.querySelector(selector);
  if (found instanceof HTMLElement) found.click();
}

function nextSubtitles() {
  const menu = document.querySelector('select[name=Subtitles]');
  if (!(menu instanceof HTMLSelectElement)) return;
  menu.selectedIndex = (menu.selectedIndex + 1) % menu.length;
  menu.dispatchEvent(new Event('change'));
}

/**
 * @param {HTMLVideoElement} video
 * @returns {Map<string, () => void>}
 */
function actionsByKey(video) {
  /** @param {number} seconds */
  const seekTo = (seconds) => {
    if (Number.isFinite(seconds)) video.currentTime = Math.max(0, seconds);
  };
  /** @param {number} step */
  const changeVolume = (step) => {
    video.volume = Math.min(1, Math.max(0, video.volume + step));
  };
  const back = () => seekTo(video.currentTime - STEP_SECONDS);
  const forward = () => seekTo(video.currentTime + STEP_SECONDS);

  const actions = new Map([
    ['j', back],
    ['l', forward],
    ['ArrowLeft', back],
    ['ArrowRight', forward],
    [' ', () => togglePlay(video)],
    ['k', () => togglePlay(video)],
    ['ArrowUp', () => changeVolume(VOLUME_STEP)],
    ['ArrowDown', () => changeVolume(-VOLUME_STEP)],
    ['m', () => click('media-mute-button')],
    ['f', () => click('media-fullscreen-button')],
    ['n', () => click('[rel=next]')],
    ['c', nextSubtitles],
  ]);
  for (let tenth = 0; tenth < 10; tenth++) {
    actions.set(String(tenth), () => seekTo((video.duration * tenth) / 10));
  }
  return actions;
}

/** @param {KeyboardEvent} event */
function isTaken({ key, target, altKey, ctrlKey, metaKey }) {
  if (altKey || ctrlKey || metaKey || !(target instanceof Element)) return true;
  if (target.matches('input, select, textarea')) return true;
  if (key === ' ') return target.matches('button, summary, [role=button]');
  return key.startsWith('Arrow') && target.matches('media-volume-range, .scroll');
}

/** @param {HTMLVideoElement} video */
export function listenToKeys(video) {
  const actions = actionsByKey(video);
  document.addEventListener('keydown', (event) => {
    if (event.key === 'Escape') showSettings(false);

    const action = actions.get(event.key);
    if (!action || isTaken(event)) return;
    event.preventDefault();
    action();
    showControls();
  });
}

/** @param {HTMLVideoElement} video */
export function listenToTaps(video) {
  let isMouse = true;
  video.addEventListener('pointerdown', ({ pointerType }) => {
    isMouse = pointerType === 'mouse';
  });

  // While it plays, a finger only brings the controls back.
  video.addEventListener('click', () => {
    if (!settings().hidden) showSettings(false);
    else if (video.paused || isMouse) togglePlay(video);
  });
  video.addEventListener('dblclick', () => isMouse && click('media-fullscreen-button'));
  video.addEventListener('play', () => showSettings(false));
  settingsButton().addEventListener('click', () => showSettings(Boolean(settings().hidden)));

  // After a click on a button, the space bar must pause, and not press that button again.
  need('.bars', HTMLElement).addEventListener('click', ({ target, detail }) => {
    if (detail > 0 && target instanceof HTMLElement && !settings().contains(target)) target.blur();
  });
}
