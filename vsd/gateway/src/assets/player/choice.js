// The menus of the player. They are buttons and no `select`, whose value the arrows of a remote would
// change on the way.

import { need } from '../dom.js';

/** @typedef {'audio' | 'subtitles' | 'settings'} MenuId */

/** @param {Element} menu */
const openerOf = (menu) => need(`[aria-controls=${menu.id}]`, HTMLButtonElement);

/** A group of options in one of the menus, of which one is chosen. */
export class Choice {
  /** @type {HTMLButtonElement[]} */
  #options;
  #onChoice;
  #chosen = -1;

  /**
   * Creates a group of menu options with the first one selected. The group is shown only if it has at least two.
   *
   * @param {MenuId} menuId
   * @param {string} name
   * @param {string[]} labels
   * @param {(at: number) => void} onChoice
   */
  constructor(menuId, name, labels, onChoice) {
    this.#onChoice = onChoice;
    this.#options = labels.map((label, at) => {
      const option = Object.assign(document.createElement('button'), {
        textContent: label,
        dir: 'auto',
      });
      option.setAttribute('role', 'menuitemradio');
      option.setAttribute('aria-checked', 'false');
      option.addEventListener('click', () => this.#choose(at));
      return option;
    });
    this.chosen = 0;
    if (labels.length < 2) return;

    const group = document.createElement('div');
    group.setAttribute('role', 'group');
    group.setAttribute('aria-label', name);
    group.append(...this.#options);

    const menu = need(`#${menuId}`, HTMLElement);
    menu.append(group);
    openerOf(menu).hidden = false;
  }

  get chosen() {
    return this.#chosen;
  }

  /** @param {number} at It only shows as chosen, and nothing else happens. */
  set chosen(at) {
    this.#options[this.#chosen]?.setAttribute('aria-checked', 'false');
    this.#options[at]?.setAttribute('aria-checked', 'true');
    this.#chosen = at;
  }

  /** @param {number} at */
  #choose(at) {
    this.chosen = at;
    this.#onChoice(at);
  }
}

/** Empties the menus for another video. */
export function removeChoices() {
  closeMenu();
  for (const menu of document.querySelectorAll('.choices')) {
    menu.replaceChildren();
    openerOf(menu).hidden = true;
  }
}

/** The menu that is open, if any. */
export const shownMenu = () => document.querySelector('.choices:not([hidden])');

/** @param {Element} menu */
export function openMenu(menu) {
  closeMenu();
  menu.removeAttribute('hidden');
  openerOf(menu).setAttribute('aria-expanded', 'true');

  const chosen = menu.querySelector('[aria-checked=true]') ?? menu.querySelector('button');
  if (chosen instanceof HTMLElement) chosen.focus();
}

/** The focus goes back to the button of the menu, if it was inside. */
export function closeMenu() {
  const menu = shownMenu();
  if (!menu) return;

  if (menu.contains(document.activeElement)) openerOf(menu).focus();
  menu.setAttribute('hidden', '');
  openerOf(menu).setAttribute('aria-expanded', 'false');
}
