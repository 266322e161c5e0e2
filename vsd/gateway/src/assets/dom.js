// What all scripts share. Text reaches a page only as `textContent`, or as markup of the server.

export const RETRY_MS = 2000;
const UNAVAILABLE = [502, 503, 504];
/** Whether the page has only a player, and is meant for a frame in another site. */
export const IS_EMBEDDED = document.body.classList.contains('embedded');

/** @param {number} ms */
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/**
 * An element that the page must have.
 *
 * @template {Element} T
 * @param {string} selector
 * @param {new () => T} type
 * @param {ParentNode} parent
 * @returns {T}
 */
export function need(selector, type, parent = document) {
  const found = parent.querySelector(selector);
  if (found instanceof type) return found;
  throw new Error(`the page has no ${selector}`);
}

/**
 * Loads a page without showing it. It is empty if the library does not answer, or a proxy says so.
 *
 * @param {string} url
 * @param {number} timeoutMs
 */
export async function fetchPage(url, timeoutMs) {
  const text = await fetch(url, { signal: AbortSignal.timeout(timeoutMs) })
    .then((answer) => (UNAVAILABLE.includes(answer.status) ? '' : answer.text()))
    .catch(() => '');
  return new DOMParser().parseFromString(text, 'text/html');
}

/**
 * @param {number} count
 * @param {string} noun
 */
export const counted = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;

/**
 * A time such as `2:03` or `1:02:03`.
 *
 * @param {number} ms
 */
export function clock(ms) {
  const hours = Math.floor(ms / 3_600_000);
  const rest = new Date(ms).toISOString().slice(14, 19);
  return hours > 0 ? `${hours}:${rest}` : rest.replace(/^0/, '');
}
