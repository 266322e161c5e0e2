// Sends a page's requests to one gateway, and turns to the next when that fails.

/** A gateway is left before hls.js gives its request up. */
const SILENCE_MS = 8000;

export class Gateways {
  #at = 0;

  /** @param {string[]} others The origins of the gateways beside that of the page. */
  constructor(others) {
    this.origins = [location.origin, ...others];
  }

  /**
   * Opens a request of hls.js.
   *
   * @param {XMLHttpRequest} request
   * @param {string} url
   */
  open(request, url) {
    const used = this.#at;
    const silence = setTimeout(() => {
      if (request.readyState === request.OPENED) this.#leave(used);
    }, SILENCE_MS);
    request.addEventListener('error', () => this.#leave(used));
    request.addEventListener('loadend', () => {
      clearTimeout(silence);
      if (request.status >= 500) this.#leave(used);
    });

    const { pathname, search } = new URL(url, location.href);
    request.open('GET', this.origins[used] + pathname + search);
  }

  /**
   * @param {string} path
   * @param {RequestInit} options
   * @returns {Promise<Response>} One that is ok. Any other throws a {@link Refusal}.
   */
  async fetch(path, options = {}) {
    const used = this.#at;
    const signal = AbortSignal.timeout(SILENCE_MS);
    const answer = await fetch(this.origins[used] + path, { ...options, signal }).catch(() => {
      this.#leave(used);
      throw new Refusal('the server is not responding', 0);
    });
    if (answer.ok) return answer;
    if (answer.status >= 500) this.#leave(used);

    const { title } = await answer.json().catch(() => ({ title: 'the server is not responding' }));
    throw new Refusal(title, answer.status);
  }

  /** @param {number} failed Other requests may have left it already. */
  #leave(failed) {
    if (this.#at === failed) this.#at = (failed + 1) % this.origins.length;
  }
}

export class Refusal extends Error {
  /**
   * @param {string} message
   * @param {number} status It is 0 if there was no answer.
   */
  constructor(message, status) {
    super(message);
    this.status = status;
    /** Whether asking again is of no use. */
    this.isFinal = [401, 403, 404, 422].includes(status);
  }
}

/** @param {unknown} error */
export const reasonOf = (error) => (error instanceof Error ? error.message : String(error));
