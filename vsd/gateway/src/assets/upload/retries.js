// Repeats requests until the library has answered them.

import { RETRY_MS, sleep } from '../dom.js';
import { LOGGED_OUT, Refusal, request } from './requests.js';

/**
 * @param {string} url
 * @param {object} body
 */
export function post(url, body) {
  const headers = { 'Content-Type': 'application/json' };
  return untilDone(() => request(url, { method: 'POST', headers, body: JSON.stringify(body) }));
}

/**
 * Repeats a step until it has a result, also after every failure that may pass.
 *
 * @template T
 * @param {() => Promise<T | undefined>} step
 * @returns {Promise<T>}
 */
export async function untilDone(step) {
  for (;;) {
    try {
      const result = await step();
      if (result !== undefined) return result;
    } catch (error) {
      const isFinal = error instanceof Refusal && !error.mayPass && error.status !== LOGGED_OUT;
      if (isFinal || error instanceof DOMException) throw error;
      await sleep(RETRY_MS);
    }
  }
}
