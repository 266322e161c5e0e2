// Keeps pages up to date that show work in progress.

import { fetchPage, need, RETRY_MS, sleep } from './dom.js';

const REFRESH_MS = 2000;
const TIMEOUT_MS = 8000;

/**
 * Replaces only the parts that have changed, so that tables stay scrolled.
 *
 * @param {Element} live
 */
export async function keepLive(live) {
  for (;;) {
    await sleep(REFRESH_MS);
    if (document.hidden) continue;

    const fresh = (await fetchPage(location.href, TIMEOUT_MS)).querySelector('#live');
    need('#trouble', HTMLElement).hidden = fresh !== null;
    for (const [at, part] of [...(fresh?.children ?? [])].entries()) {
      const shown = live.children[at];
      const isBeingRead = shown.querySelector('[open], :focus-visible') !== null;
      if (!isBeingRead && !part.isEqualNode(shown)) shown.replaceChildren(...part.childNodes);
    }
  }
}

export function reloadSoon() {
  setInterval(() => {
    const isInUse = document.querySelector('[open], input:focus') !== null;
    if (!isInUse) location.reload();
  }, RETRY_MS);
}

/** The page of a log-in code is loaded again once the code is confirmed, or has expired. */
export async function awaitApproval() {
  for (;;) {
    await sleep(REFRESH_MS);
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    const answer = await fetch(location.href, { signal }).catch(() => undefined);
    if (answer?.redirected) return location.replace(answer.url);

    const page = answer?.ok ? await answer.text().catch(() => '') : '';
    if (page && !page.includes('data-waiting')) return location.reload();
  }
}
