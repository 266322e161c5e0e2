// Shows the best matches below the search box as one types. They are ordinary links, which the arrow keys reach.

import { hideIfBroken } from './conveniences.js';
import { need, sleep } from './dom.js';
import { keyOf } from './remote/keys.js';

const TYPING_PAUSE_MS = 120;

/** @param {Element} form */
export function suggestWhileTyping(form) {
  const box = need('input', HTMLInputElement, form);
  const list = Object.assign(document.createElement('nav'), {
    className: 'suggestions',
    ariaLabel: 'Suggestions',
  });
  box.autocomplete = 'off';
  form.append(list);

  // An answer that comes after the next key, or after the list was closed, is not shown.
  let request = new AbortController();
  const close = () => {
    request.abort();
    list.replaceChildren();
  };
  box.addEventListener('input', async () => {
    request.abort();
    request = new AbortController();
    const { signal } = request;
    const links = await findSoon(box.value.trim(), signal);
    if (signal.aborted) return;
    list.replaceChildren(...links);
    list.querySelectorAll('img').forEach(hideIfBroken);
  });

  for (const type of ['pointerdown', 'focusin']) {
    document.addEventListener(type, (event) => event.composedPath().includes(form) || close());
  }
  form.addEventListener('submit', close);
  form.addEventListener('keydown', (event) => {
    if (!(event instanceof KeyboardEvent) || event.isComposing || !list.hasChildNodes()) return;

    if (event.key === 'Escape' || keyOf(event) === 'Back') {
      box.focus();
      close();
    } else if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      moveFocus([box, ...list.querySelectorAll('a')], event.key === 'ArrowDown' ? 1 : -1);
    } else {
      return;
    }
    // The page and the player have their own use for these keys.
    event.preventDefault();
    event.stopPropagation();
  });
}

/**
 * There are none if the library does not answer. Enter then says why.
 *
 * @param {string} text
 * @param {AbortSignal} signal
 * @returns {Promise<HTMLAnchorElement[]>}
 */
async function findSoon(text, signal) {
  await sleep(TYPING_PAUSE_MS);
  if (!text) return [];

  const markup = await fetch(`/suggestions?${new URLSearchParams({ q: text })}`, { signal })
    .then((answer) => (answer.ok ? answer.text() : ''))
    .catch(() => '');
  return [...new DOMParser().parseFromString(markup, 'text/html').querySelectorAll('a')];
}

/**
 * @param {HTMLElement[]} stops
 * @param {number} step
 */
function moveFocus(stops, step) {
  const at = stops.findIndex((stop) => stop.matches(':focus'));
  stops.at((at + step) % stops.length)?.focus();
}
