// Lets the next files be sent while the library processes an earlier one.
//
// The library still gets the files in their order, because the last byte of a file is sent only
// after all files before it have ended. A long file waits for that altogether, so that the spool of
// the library holds one long file at a time.

const FILES_IN_FLIGHT = 4;
const SHORT_FILE_BYTES_MAX = 256 << 20;

/** @type {Turn[]} The latest turns, of which the first is the oldest. */
let latest = [];

/** The place of one file in the queue of the page. */
export class Turn {
  /** Whether all files before it have ended. */
  isDue = false;
  /** Lets the next file begin. */
  markSent = () => {};
  /** @type {Promise<void>} */
  #sent = new Promise((resolve) => {
    this.markSent = resolve;
  });

  /**
   * @param {Promise<void>} earlier It resolves when all files before this one have ended.
   * @param {number} bytes The length of the file.
   */
  constructor(earlier, bytes) {
    this.due = earlier.then(() => {
      this.isDue = true;
    });

    const previous = latest.at(-1);
    latest = [...latest, this].slice(-FILES_IN_FLIGHT);
    const isShort = bytes <= SHORT_FILE_BYTES_MAX;
    /** @type {Promise<unknown>} It resolves when the file may be sent. */
    this.maySend = previous && isShort ? Promise.all([previous.#sent, latest[0].due]) : this.due;
  }
}
