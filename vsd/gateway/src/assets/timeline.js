// Joins the pages of the timeline while somebody scrolls, and comes back to the same place after Back.

import { hideIfBroken } from './conveniences.js';
import { need, RETRY_MS, sleep } from './dom.js';

/** The next page is fetched when its link is this near. */
const AHEAD = '150% 0px';
const PLACE_KEY = 'timeline-place';

/** @typedef {'prev' | 'next'} Direction */

const timeline = need('#timeline', HTMLElement);

/** Pages overlap at the start of the list, and when clips are added meanwhile. */
const shown = new Set();

/** @param {Element} tile */
const hrefOf = (tile) => need('a', HTMLAnchorElement, tile).getAttribute('href');

/**
 * Gives each tile of a page its position in the whole list, and removes those that are shown already.
 *
 * @param {HTMLElement} page
 */
function numberTiles(page) {
  for (const [nth, tile] of page.querySelectorAll('li').entries()) {
    tile.dataset.position = String(Number(page.dataset.from) + nth);
    if (shown.has(hrefOf(tile))) tile.remove();
    shown.add(hrefOf(tile));
  }
}

/**
 * @param {HTMLElement} page
 * @param {Direction} direction
 */
function join(page, direction) {
  numberTiles(page);
  const add = direction === 'next' ? 'append' : 'prepend';
  const sections = [];
  for (const section of page.querySelectorAll('section')) {
    const tiles = section.querySelectorAll('li');
    const known = timeline.querySelector(`[data-period="${section.dataset.period}"] ul`);
    if (known) known[add](...tiles);
    else if (tiles.length > 0) sections.push(section);
  }
  timeline[add](...sections);
}

/**
 * Runs a change of the page, and scrolls so that what somebody looks at stays where it is.
 *
 * @param {() => void} change
 */
function keepingView(change) {
  const tiles = [...timeline.querySelectorAll('li')];
  const inView = tiles.filter((tile) => tile.getBoundingClientRect().bottom > 0);
  const anchor = inView.find((tile) => tile.matches(':focus-within')) ?? inView[0] ?? timeline;
  const { top } = anchor.getBoundingClientRect();
  change();
  scrollBy({ top: anchor.getBoundingClientRect().top - top, behavior: 'instant' });
}

/**
 * @param {HTMLAnchorElement} link
 * @param {Direction} direction
 */
async function loadPage(link, direction) {
  const response = await fetch(link.href);
  const loaded = new DOMParser().parseFromString(await response.text(), 'text/html');
  const page = document.adoptNode(need('#timeline', HTMLElement, loaded.body));
  const further = loaded.querySelector(`a[rel=${direction}]`)?.getAttribute('href');

  page.querySelectorAll('img').forEach(hideIfBroken);
  keepingView(() => {
    join(page, direction);
    if (further) link.href = further;
    else link.parentElement?.remove();
  });
}

function loadOlderWhenNear() {
  const link = document.querySelector('a[rel=next]');
  if (!(link instanceof HTMLAnchorElement)) return;

  const observer = new IntersectionObserver(
    async (entries) => {
      if (!entries.at(-1)?.isIntersecting) return;
      observer.disconnect();
      await loadPage(link, 'next').catch(() => sleep(RETRY_MS));
      loadOlderWhenNear();
    },
    { rootMargin: AHEAD },
  );
  observer.observe(link);
}

/** Newer clips wait for a press, since the page's header could otherwise never be reached. */
function loadNewerOnPress() {
  const link = document.querySelector('a[rel=prev]');
  if (!(link instanceof HTMLAnchorElement)) return;

  link.addEventListener('click', (event) => {
    event.preventDefault();
    loadPage(link, 'prev').catch(() => location.assign(link.href));
  });
}

/**
 * Back then loads the page that begins with this tile, and not all pages before it.
 *
 * @param {MouseEvent} event
 */
function rememberPlace({ target }) {
  const tile = target instanceof Element ? target.closest('a')?.closest('li') : null;
  if (!tile) return;

  const query = new URLSearchParams(location.search);
  query.delete('name');
  query.set('from', tile.dataset.position ?? '0');
  history.replaceState(history.state, '', `?${query}`);
  history.scrollRestoration = 'manual';
  sessionStorage.setItem(
    `${PLACE_KEY} ${location.search}`,
    String(tile.getBoundingClientRect().top),
  );
}

async function start() {
  const first = timeline.querySelector('li');
  const top = history.state && sessionStorage.getItem(`${PLACE_KEY} ${location.search}`);
  const newer = document.querySelector('a[rel=prev]');
  if (first && top) {
    // The tile can be far down the screen only if there are others above it.
    if (newer instanceof HTMLAnchorElement) await loadPage(newer, 'prev').catch(() => {});
    scrollBy({ top: first.getBoundingClientRect().top - Number(top), behavior: 'instant' });
  }
  loadNewerOnPress();
  loadOlderWhenNear();
}

numberTiles(timeline);
timeline.addEventListener('click', rememberPlace);
window.addEventListener('pageshow', start, { once: true });
