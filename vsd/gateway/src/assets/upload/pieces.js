// Sends the bytes of an upload over tus, in pieces that suit the way to the library.

import { Refusal, request, TOO_LARGE } from './requests.js';

/** Pieces grow and shrink so that each takes about this long. */
const PIECE_MS = 1000;
const PIECE_BYTES_MIN = 32 << 10;
/** The index of an MP4 is smaller than this share of its file, unless the bit rate is very low. */
const TAIL_SHARE = 1 / 128;
const TAIL_BYTES_MIN = 64 << 10;
const TAIL_BYTES_MAX = 16 << 20;

/** What one upload has learnt about the way to the library holds for the next. */
const pieces = { bytes: 1 << 20, bytesMax: 64 << 20 };

/**
 * Sends the next piece of a file.
 *
 * @param {string} url
 * @param {Blob} file What is to be sent, from its first byte on.
 * @param {number} offset
 * @param {AbortSignal} [signal]
 * @returns {Promise<number>} Where to go on.
 */
export async function sendPiece(url, file, offset, signal) {
  const body = file.slice(offset, offset + pieces.bytes);
  const headers = {
    'Content-Type': 'application/offset+octet-stream',
    'Upload-Offset': String(offset),
  };
  const half = Math.max(Math.floor(body.size / 2), PIECE_BYTES_MIN);
  const began = Date.now();

  try {
    const answer = await request(url, { method: 'PATCH', headers, body, signal });
    const doubled = Math.min(Math.max(pieces.bytes, body.size * 2), pieces.bytesMax);
    pieces.bytes = Date.now() - began < PIECE_MS ? doubled : half;
    return Number(answer.headers.get('Upload-Offset'));
  } catch (error) {
    // A request whose file cannot be read only breaks off. Reading the piece throws the real error.
    if (error instanceof TypeError) await body.arrayBuffer();

    // Some proxies hang up on a large piece instead of answering, so any failure halves it.
    pieces.bytes = half;
    const isTooLarge = error instanceof Refusal && error.status === TOO_LARGE;
    if (!isTooLarge || body.size <= PIECE_BYTES_MIN) throw error;
    pieces.bytesMax = half;
    return offset;
  }
}

/**
 * Sends the end of a file first, where phones and cameras put its index. The library can then make
 * the tracks while the rest arrives. The upload also works without it, so a failure is ignored.
 *
 * @param {string} url
 * @param {Blob} file
 * @param {AbortSignal} signal
 */
export async function sendTail(url, file, signal) {
  const share = Math.max(Math.floor(file.size * TAIL_SHARE), TAIL_BYTES_MIN);
  const body = file.slice(-Math.min(share, TAIL_BYTES_MAX, pieces.bytesMax));
  const headers = { 'Content-Type': 'application/octet-stream' };
  await request(`${url}/tail`, { method: 'POST', headers, body, signal }).catch(() => {});
}
