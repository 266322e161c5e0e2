// Lets arrows, OK and Back work on every page. The player takes its own keys first.

import { need } from '../dom.js';
import { focusAndShow, isArrow, moveFocus, stopsIn } from './focus.js';
import { isTextField, keyOf } from './keys.js';

/** @import { Arrow } from './focus.js' */

/** The key in the storage of the tab that says when a position or a mark has changed last. */
const CHANGED_AT = 'watching-changed-at';

/**
 * What the arrows have moved to last. Somebody who has come to a field by Tab or a mouse expects its
 * own use of the arrows, whereas a remote has no other way out of it.
 *
 * @type {Element | null}
 */
let reachedByArrows = null;

/**
 * Whether the element with the focus has a use for an arrow itself.
 *
 * @param {Element} element
 * @param {Arrow} arrow
 */
function keepsArrow(element, arrow) {
  const isSideways = arrow === 'ArrowLeft' || arrow === 'ArrowRight';
  if (element.matches('select, [type=date], [type=number], [type=radio]')) {
    return element !== reachedByArrows || (isSideways && !element.matches('[type=radio]'));
  }
  if (element.matches('input[list]') && !isSideways) return element !== reachedByArrows;
  if (element.matches('.scroll')) return isSideways;
  if (!(element instanceof HTMLInputElement || element instanceof HTMLTextAreaElement))
    return false;
  if (!isTextField(element) || (!isSideways && element instanceof HTMLInputElement)) return false;

  // The caret goes to the end of the text first.
  const end = arrow === 'ArrowLeft' || arrow === 'ArrowUp' ? 0 : element.value.length;
  return element.selectionStart !== end || element.selectionEnd !== end;
}

/**
 * Returns whether the key was used.
 *
 * @param {string} key
 * @param {Element} focused
 */
function press(key, focused) {
  const menu = focused.closest('details.menu[open]');

  if (isArrow(key) && !keepsArrow(focused, key)) {
    if (!menu) {
      const hasMoved = moveFocus(key, document.body);
      reachedByArrows = document.activeElement;
      return hasMoved || focused.matches('select, [type=radio]');
    }

    // The arrow that leads out of a menu closes it.
    if (!moveFocus(key, menu) && key !== 'ArrowDown') close(menu);
    return true;
  }

  if (key === 'Back') {
    if (menu) close(menu);
    else history.back();
    return true;
  }

  const isBox = focused.matches('[type=checkbox], [type=radio]') && focused === reachedByArrows;
  const selects = key === 'Enter' && isBox;
  const plays = key.startsWith('MediaPlay') && focused.matches('.cards a, .play');
  if ((selects || plays) && focused instanceof HTMLElement) focused.click();
  return selects || plays;
}

/** @param {Element} menu */
function close(menu) {
  menu.removeAttribute('open');
  need('summary', HTMLElement, menu).focus();
}

export function listenToRemote() {
  document.addEventListener('pointerdown', () => {
    reachedByArrows = null;
  });
  document.addEventListener('keydown', (event) => {
    if (event.defaultPrevented || event.shiftKey || !(event.target instanceof Element)) return;
    if (press(keyOf(event), event.target)) event.preventDefault();
  });
}

/** Tells the lists in the history of this tab that their positions and marks are out of date. */
export function noteWatching() {
  sessionStorage.setItem(CHANGED_AT, String(Date.now()));
}

/** After Back, a list shows what was watched meanwhile, and has the focus where it was. */
export function keepPlace() {
  /** @typedef {{href: string, nth: number, leftAt: number}} Place */

  /** @param {string} href */
  const linksTo = (href) =>
    stopsIn(document.body).filter(
      ({ element }) => element.closest('.cards') && element.getAttribute('href') === href,
    );

  document.addEventListener('click', ({ target }) => {
    const link = target instanceof Element ? target.closest('a') : null;
    const href = link?.getAttribute('href') ?? '';
    const nth = linksTo(href).findIndex(({ element }) => element === link);
    if (link) history.replaceState({ href, nth, leftAt: Date.now() }, '');
  });

  document.addEventListener('submit', noteWatching);

  window.addEventListener('pageshow', () => {
    /** @type {Place | null} */
    const place = history.state;
    if (!place) return;

    if (Number(sessionStorage.getItem(CHANGED_AT)) > place.leftAt) {
      history.replaceState({ ...place, leftAt: Date.now() }, '');
      location.reload();
      return;
    }

    // After any link but a card, the main button has the focus: it knows what comes next.
    if (place.nth < 0) return;
    const links = linksTo(place.href);
    const link = links.at(place.nth) ?? links.at(0);
    if (link) focusAndShow(link.element);
  });
}
