// Shows the best matches below the search box as one types. They are ordinary links, which the arrow keys reach.

import { need, sleep } from './dom.js';

const SUGGESTIONS = 6;
const TYPING_PAUSE_MS = 120;

/** @typedef {{id: string, title: string, start_ms?: number, excerpt?: string}} Match */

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
    const matches = await findSoon(box.value.trim(), signal);
    if (!signal.aborted) list.replaceChildren(...matches.map(linkTo));
  });

  for (const type of ['pointerdown', 'focusin']) {
    document.addEventListener(type, (event) => event.composedPath().includes(form) || close());
  }
  form.addEventListener('submit', close);
  form.addEventListener('keydown', (event) => {
    if (!(event instanceof KeyboardEvent) || event.isComposing || !list.hasChildNodes()) return;

    if (event.key === 'Escape') {
      box.focus();
      close();
    } else if (event.key === 'ArrowDown' || event.key === 'ArrowUp') {
      moveFocus([box, ...list.querySelectorAll('a')], event.key === 'ArrowDown' ? 1 : -1);
    } else {
      return;
    }
    // The player has its own use for these keys.
    event.preventDefault();
    event.stopPropagation();
  });
}

/**
 * There are none if the library does not answer. Enter then says why.
 *
 * @param {string} text
 * @param {AbortSignal} signal
 * @returns {Promise<Match[]>}
 */
async function findSoon(text, signal) {
  await sleep(TYPING_PAUSE_MS);
  if (!text) return [];

  const query = new URLSearchParams({ q: text, limit: String(SUGGESTIONS) });
  const page = await fetch(`/search?${query}`, { signal })
    .then((answer) => answer.json())
    .catch(() => ({}));
  return page.items ?? [];
}

/** @param {Match} match */
function linkTo(match) {
  const link = document.createElement('a');
  const start =
    match.start_ms === undefined ? '' : `?t=${Math.floor(match.start_ms / 1000)}#autoplay`;
  link.href = `/watch/${match.id}${start}`;

  link.append(
    Object.assign(document.createElement('span'), { textContent: match.title, dir: 'auto' }),
  );
  if (match.excerpt) {
    const excerpt = { textContent: match.excerpt, dir: 'auto', className: 'muted' };
    link.append(Object.assign(document.createElement('span'), excerpt));
  }
  return link;
}

/**
 * @param {HTMLElement[]} stops
 * @param {number} step
 */
function moveFocus(stops, step) {
  const at = stops.findIndex((stop) => stop.matches(':focus'));
  stops.at((at + step) % stops.length)?.focus();
}
