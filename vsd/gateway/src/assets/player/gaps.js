// Lets a damaged video play on past the pieces that the library has lost.

/** @import { ErrorData } from 'hls.js' */

/** The error code of bytes that have no intact copy. */
const LOST = 'VS-E0801';

/** @param {ErrorData} error */
function isLost({ response, networkDetails }) {
  const body = networkDetails instanceof XMLHttpRequest ? networkDetails.response : undefined;
  return (
    response?.code === 500 &&
    body instanceof ArrayBuffer &&
    new TextDecoder().decode(body).includes(LOST)
  );
}

/** @param {number} timeS */
const clockTime = (timeS) =>
  new Date(Math.round(timeS) * 1000)
    .toISOString()
    .slice(11, 19)
    .replace(/^00:0?|^0/, '');

/** The lost pieces of one video that the player has met. */
export class Gaps {
  /** @type {{startS: number, endS: number} | undefined} */
  #last;

  /**
   * Marks a lost piece as a gap, which hls.js jumps over. Returns whether the error is of one.
   *
   * @param {ErrorData} error
   */
  meet(error) {
    const piece = error.frag;
    if (!piece || piece.type === 'subtitle' || !isLost(error)) return false;

    piece.gap = true;
    piece.tagList.push(['GAP']);
    const last = this.#last;
    const continues = last && last.startS <= piece.start && piece.start <= last.endS + 1;
    this.#last = { startS: continues ? last.startS : piece.start, endS: piece.end };
    return true;
  }

  /** What the viewer is told. It is empty until a gap was met. */
  get notice() {
    if (!this.#last) return '';
    const { startS, endS } = this.#last;
    return `${clockTime(startS)} to ${clockTime(endS)} of this video is damaged and was skipped.`;
  }
}
