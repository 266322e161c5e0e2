// Measures the network while pieces arrive. hls.js learns its speed only from finished pieces, and on
// a slow link the first piece of a large video takes minutes.

export const SAMPLE_MS = 1000;
/** The network is judged by this many samples in a row. */
const SAMPLES = 4;

export class NetworkMeter {
  #bytes = 0;
  #sampledAtMs = performance.now();
  /** @type {number[]} The latest rates, in bit/s. */
  #rates = [];

  /** @param {XMLHttpRequest} request Its response is counted as it arrives. */
  watch(request) {
    let counted = 0;
    request.addEventListener('progress', ({ loaded }) => {
      this.#bytes += loaded - counted;
      counted = loaded;
    });
  }

  /**
   * Ends a sample. A pause says nothing about the network, since the player may have had enough, or
   * the server may have been busy. So the measurement then begins again.
   *
   * @param {boolean} needsData Whether the player has been loading as fast as it can.
   * @returns {number | undefined} The mean rate of the last samples in bit/s, once there are enough.
   */
  sample(needsData) {
    const nowMs = performance.now();
    const rate = (this.#bytes * 8000) / (nowMs - this.#sampledAtMs);
    this.#bytes = 0;
    this.#sampledAtMs = nowMs;

    this.#rates = needsData && rate > 0 ? [...this.#rates, rate].slice(-SAMPLES) : [];
    if (this.#rates.length < SAMPLES) return undefined;
    return this.#rates.reduce((sum, one) => sum + one) / SAMPLES;
  }
}
