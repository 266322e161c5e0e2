// Sends the requests of uploads, and puts into words why one was refused.

export const TOO_LARGE = 413;
export const LOGGED_OUT = 401;
const NO_SPACE = 507;

/** @type {[RegExp, string][]} Frequent messages of the library, in words for everybody. */
const PLAINER = [
  [/^no room for the upload.*/, '$&. Empty the trash or free some space, and choose it again'],
];

/** An answer that is no success, from the library or from a proxy in front of it. */
export class Refusal extends Error {
  /**
   * @param {number} status
   * @param {{title?: string, detail?: string, retryable?: boolean}} problem A proxy sends none.
   */
  constructor(status, { title, detail, retryable }) {
    super(title ? asSentence([title, detail].filter(Boolean).join(': ')) : ofProxy(status));
    this.status = status;
    this.isOfLibrary = Boolean(title);
    /** Whether the same request may succeed later. */
    this.mayPass =
      status !== NO_SPACE && (status >= 500 || (retryable ?? [408, 429].includes(status)));
  }
}

/** The link opens another tab, so that this one keeps the chosen files. */
export function loginLink() {
  const link = { href: '/login', target: '_blank', textContent: 'Log in again' };
  return Object.assign(document.createElement('a'), link);
}

/** @param {number} status */
function ofProxy(status) {
  if (status >= 500) return `The server is not responding (HTTP ${status})`;
  const what = status === TOO_LARGE ? 'even small pieces as too large' : 'the upload';
  return `A proxy in front of the library rejected ${what} (HTTP ${status}). Contact its administrator`;
}

/**
 * A message of the library without what only a terminal needs.
 *
 * @param {string} text
 */
export function asSentence(text) {
  const reworded = PLAINER.reduce((words, [from, to]) => words.replace(from, to), text);
  const clauses = reworded.split(/(?=[:;] )/).filter((clause) => !/vsctl|`--|VS-E/.test(clause));
  const plain = clauses
    .join('')
    .replace(/ `?[0-9a-f]{8}-[0-9a-f-]{27}`?/g, '')
    .replaceAll('`', '"');
  return plain.charAt(0).toUpperCase() + plain.slice(1);
}

/**
 * @param {string} url
 * @param {RequestInit} options
 * @throws {Refusal} Or whatever `fetch` throws without an answer.
 */
export async function request(url, options) {
  const headers = { 'Tus-Resumable': '1.0.0', ...options.headers };
  const answer = await fetch(url, { ...options, headers });
  if (answer.ok) return answer;

  const isProblem = answer.headers.get('Content-Type') === 'application/problem+json';
  throw new Refusal(answer.status, isProblem ? await answer.json() : {});
}
