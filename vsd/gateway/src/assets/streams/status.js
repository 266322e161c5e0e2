// How a stream is doing, and what its viewers are told of that.

import { clock, sleep } from '../dom.js';
import { Refusal } from '../player/gateways.js';

/** @import { Gateways } from '../player/gateways.js' */

/**
 * @typedef {object} StreamStatus
 * @property {'scheduled' | 'live' | 'ended'} state
 * @property {boolean} reconnecting
 * @property {number} viewers
 * @property {number} takes
 * @property {string | null} [trouble]
 * @property {string | null} [starts_at]
 * @property {boolean} [on_break]
 * @property {string | null} [break_ends_at]
 */

/** All requests of this page count as one viewer. */
export const VIEWER = crypto.getRandomValues(new Uint32Array(1))[0];

const DAY_MS = 86_400_000;

/** Follows a stream on a page without messages. `Chat` does that on the others. */
export class StatusFollower {
  isAtLiveEdge = false;
  /** @type {(stream: StreamStatus | null) => void} */
  onStream = () => {};
  /** @type {(error: unknown) => void} */
  onError = () => {};

  /**
   * @param {string} base What the URLs of the video's files begin with.
   * @param {Gateways} gateways
   */
  constructor(base, gateways) {
    // No message comes after this number.
    this.url = `${base}/messages?after=${Number.MAX_SAFE_INTEGER}&viewer=${VIEWER}`;
    this.gateways = gateways;
  }

  /** @param {number} intervalMs */
  async follow(intervalMs) {
    for (; ; await sleep(intervalMs)) {
      try {
        const answer = await this.gateways.fetch(this.url);
        this.onStream((await answer.json()).stream);
      } catch (error) {
        this.onError(error);
        if (error instanceof Refusal && error.isFinal) return;
      }
    }
  }
}

/**
 * The word for its state, and the sentence that stands in the picture.
 *
 * @param {StreamStatus} stream
 * @returns {[string, string]}
 */
export function wordsFor({ state, reconnecting, on_break, starts_at }) {
  if (state === 'ended') return ['Ended', 'The stream has ended.'];
  if (state === 'scheduled') {
    const when = starts_at ? `is scheduled for ${momentText(starts_at)}` : 'has not started yet';
    return ['Scheduled', `The stream ${when}. It will play automatically.`];
  }
  if (on_break) return ['Break', 'The stream is on a break and will resume automatically.'];
  return reconnecting ? ['Reconnecting', 'The stream is reconnecting…'] : ['Live', ''];
}

/**
 * How long it is until the stream starts or its break ends. It is empty if that is not known.
 *
 * @param {StreamStatus} stream
 */
export function countdownOf({ state, starts_at, break_ends_at }) {
  const [verb, moment] = state === 'scheduled' ? ['Starts', starts_at] : ['Resumes', break_ends_at];
  if (!moment || state === 'ended') return '';

  const leftMs = Date.parse(moment) - Date.now();
  if (leftMs <= 0) return `${verb} soon`;
  return `${verb} in ${leftMs < 2 * DAY_MS ? clock(leftMs) : `${Math.floor(leftMs / DAY_MS)} days`}`;
}

/** @param {string} moment It is shown in the viewer's time zone. */
const momentText = (moment) =>
  new Date(moment).toLocaleString('en-GB', {
    weekday: 'long',
    day: 'numeric',
    month: 'long',
    hour: '2-digit',
    minute: '2-digit',
  });
