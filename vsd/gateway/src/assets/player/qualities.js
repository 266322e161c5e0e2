// Chooses among the qualities of `all.m3u8`. hls.js goes by bandwidth alone, and does not know that a
// piece of an unfinished rendition has to be made first.

/** @import { Level } from 'hls.js' */

/** From this speed on, where 100 is real time, the workers keep up with a viewer. */
const FAST_ENOUGH_PERCENT = 125;
/** From this speed on, a piece comes so soon that playing can begin with it. */
const INSTANT_PERCENT = 400;
/** A larger size needs this much in the buffer to begin, and less to go on. */
const RISE_S = 16;
const STAY_S = 7;
const PIECE_S = 5;
/** The share of a slow network that a smaller size may take. */
const NETWORK_SHARE = 0.7;

/** @param {Level} level Such as `v0` or `720p`. */
export const trackOf = (level) => level.uri.split('/').at(-3);

/** @param {Level} level */
export const isHevc = (level) => level.videoCodec?.startsWith('hvc1') ?? false;

/** @param {Level} level */
export const hasAc3 = (level) => /\b[ae]c-3\b/.test(level.audioCodec ?? '');

/** @param {Level} level */
export const isUnfinished = (level) => 'X-MADE-UNTIL' in level.attrs;

/** @param {Level[]} levels The position of the best stored one, or -1. */
export const bestStoredAt = (levels) => levels.findLastIndex((level) => !isUnfinished(level));

/** @param {Level} level In bit/s, with its audio. */
export const meanBitrateOf = (level) => level.averageBitrate || level.bitrate;

/**
 * The levels that a network of this speed carries with room to spare, or else the smallest.
 *
 * @param {Level[]} levels The smallest is first.
 * @param {number} bitsPerS
 */
export const levelsWithin = (levels, bitsPerS) =>
  levels.filter((level, at) => at === 0 || meanBitrateOf(level) <= bitsPerS * NETWORK_SHARE);

/** @param {Level} level How fast the workers make it. */
const speedOf = (level) => Number(level.attrs['X-SPEED-PERCENT'] ?? FAST_ENOUGH_PERCENT);

/**
 * The levels that one player may change between: the uploaded HEVC, or else the stored ones and those
 * that the workers keep up with, or else all that are made on request.
 *
 * @param {Level[]} levels
 * @param {string | undefined} chosen The track that has to be among them.
 */
export function levelsToPlay(levels, chosen) {
  const stored = levels.filter((level) => !isHevc(level) && !isUnfinished(level));
  const unfinished = levels.filter(isUnfinished);
  const inTime = unfinished.filter((level) => speedOf(level) >= FAST_ENOUGH_PERCENT);
  const families = [
    levels.filter(isHevc),
    stored.length > 0 ? [...stored, ...inTime] : [],
    unfinished,
  ].filter((family) => family.length > 0);

  const withChosen = families.find((family) => family.some((level) => trackOf(level) === chosen));
  return withChosen ?? families.at(0) ?? [];
}

/**
 * Takes from a newer `all.m3u8` how far and how fast the workers are. hls.js loads that only once.
 *
 * @param {Level[]} levels
 * @param {string} playlist
 */
export function updateProgress(levels, playlist) {
  const lines = playlist.split('\n');
  for (const { uri, attrs } of levels.filter(isUnfinished)) {
    const tag = lines[lines.findIndex((line) => line && uri.endsWith(line)) - 1];
    if (!tag) continue;

    attrs['X-MADE-UNTIL'] = tag.match(/X-MADE-UNTIL=(\d+)/)?.[1] ?? 'Infinity';
    attrs['X-SPEED-PERCENT'] = tag.match(/X-SPEED-PERCENT=(\d+)/)?.[1];
  }
}

/**
 * Where a player is.
 *
 * @typedef {object} Progress
 * @property {number} nextS The time of the next piece that it loads.
 * @property {number} bufferedS How long it can play without that.
 * @property {number} levelAt
 * @property {boolean} hasStalled
 */

/**
 * The position of the largest unfinished level whose next piece will come in time.
 *
 * @param {Level[]} levels The smallest is first.
 * @param {Progress} progress
 */
export function levelInTime(levels, { nextS, bufferedS, levelAt, hasStalled }) {
  const largest = levels.findLastIndex(({ attrs }, at) => {
    const speed = speedOf(levels[at]);
    const isAtHand = speed >= INSTANT_PERCENT || nextS + PIECE_S <= Number(attrs['X-MADE-UNTIL']);
    const hasTime = bufferedS >= (at <= levelAt ? STAY_S : RISE_S);

    // After a stall it may be the network that is too slow.
    return isAtHand ? hasTime || !hasStalled : hasTime && speed >= FAST_ENOUGH_PERCENT;
  });
  return Math.max(largest, 0);
}

/**
 * Until when a video can play from a time on without loading.
 *
 * @param {TimeRanges} buffered
 * @param {number} timeS
 */
export function bufferedUntil(buffered, timeS) {
  for (let at = 0; at < buffered.length; at += 1) {
    if (buffered.start(at) <= timeS + 0.5 && timeS < buffered.end(at)) return buffered.end(at);
  }
  return timeS;
}
