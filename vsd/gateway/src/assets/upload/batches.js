// Remembers the batches of this browser: what was entered for each, and what has become of its files.
//
// A batch is saved before its first byte is sent, and a file counts as stored only once the library
// has said so. A closed tab therefore leaves a list of all that may be missing. Files that are
// chosen again get the settings of their batch.

import { need } from '../dom.js';

/**
 * What has become of a file. It is `left-out` or `in-export` if the page has not tried to send it,
 * and `cleared` if it is not stored and the user has removed it from the list.
 *
 * @typedef {'waiting' | 'stored' | 'left-out' | 'in-export' | 'cleared' | {failure: string}} FileState
 */

/**
 * @typedef {object} Batch
 * @property {Record<string, string>} typed The fields of the form.
 * @property {Record<string, FileState>} files By their keys.
 */

/** Several people may share a browser. */
const STORAGE_KEY = `batches ${need('#upload', HTMLElement).dataset.account ?? ''}`;
/** The newest batches are kept, with at most so many files together. A browser stores about 5 MB. */
const FILES_MAX = 15_000;
/** Saving writes all batches, so the changes of this long are saved together. */
const SAVE_DELAY_MS = 200;

/** @type {Map<string, FileState>} The changes that are not saved yet. */
const changes = new Map();
/** @type {Set<string>} The keys of the files that this page is still going to send. */
const queued = new Set();
const listeners = new EventTarget();

/** @param {FileState} state */
const isSkipped = (state) => state === 'left-out' || state === 'in-export';

/**
 * Whether a file that was to be sent is not stored.
 *
 * @param {Batch} batch
 */
const isUnfinished = ({ files }) =>
  Object.values(files).some((state) => state !== 'stored' && !isSkipped(state));

/** @returns {Batch[]} The oldest comes first. */
function load() {
  /** @type {(Batch & {keys?: string[]})[]} */
  const saved = JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '[]');

  // An earlier release has saved only the keys of a batch's videos.
  const batches = saved.map(({ typed, files, keys = [] }) => ({
    typed,
    files: files ?? Object.fromEntries(keys.map((key) => [key, 'waiting'])),
  }));

  for (const [key, state] of changes) {
    const batch = batches.find(({ files }) => key in files);
    if (batch) batch.files[key] = state;
  }
  return batches;
}

/** @param {Batch[]} batches */
function save(batches) {
  // A batch needs its stored files only for as long as it may be resumed.
  for (const { files } of batches.filter((batch) => !isUnfinished(batch))) {
    for (const key of Object.keys(files)) {
      if (files[key] === 'stored') delete files[key];
    }
  }

  /** @param {Batch} batch */
  const size = (batch) => Object.keys(batch.files).length;
  const kept = batches.filter((batch) => size(batch) > 0);
  let excess = kept.reduce((files, batch) => files + size(batch), 0) - FILES_MAX;

  // The photos that a card leaves out must not displace a clip that has failed, or its settings.
  for (const { files } of kept) {
    const skipped = Object.keys(files).filter((key) => isSkipped(files[key]));
    for (const key of skipped.slice(0, Math.max(excess, 0))) {
      delete files[key];
      excess -= 1;
    }
  }

  while (excess > 0) {
    excess -= size(kept[0]);
    kept.shift();
  }

  changes.clear();
  localStorage.setItem(STORAGE_KEY, JSON.stringify(kept));
  listeners.dispatchEvent(new Event('change'));
}

function saveChanges() {
  if (changes.size > 0) save(load());
}

/**
 * @param {string} key
 * @param {FileState} state
 */
function settle(key, state) {
  if (changes.size === 0) setTimeout(saveChanges, SAVE_DELAY_MS);
  changes.set(key, state);
  queued.delete(key);
}

/** @param {string} key */
export const markStored = (key) => settle(key, 'stored');

/**
 * @param {string} key
 * @param {string} failure A sentence without its full stop.
 */
export const markFailed = (key, failure) => settle(key, { failure });

/**
 * Saves a batch that begins now. Its files leave the earlier batches.
 *
 * @param {Batch} batch
 */
export function rememberBatch(batch) {
  const earlier = load();
  for (const [key, state] of Object.entries(batch.files)) {
    if (state === 'waiting') queued.add(key);

    // A file that could not be opened was remembered without its size and date.
    const keyWhenUnreadable = key.replace(/\/\d+\/\d+\//, '/0/0/');
    for (const { files } of earlier) {
      delete files[key];
      delete files[keyWhenUnreadable];
    }
  }
  save([...earlier, batch]);
}

/** @returns {Map<string, Batch>} The unfinished batches, by the keys of the files that they were to send. */
export function unfinishedBatches() {
  const byKey = new Map();
  for (const batch of load().filter(isUnfinished)) {
    for (const [key, state] of Object.entries(batch.files)) {
      if (!isSkipped(state)) byKey.set(key, batch);
    }
  }
  return byKey;
}

/**
 * Whether a file belongs on the list of those that are not stored.
 *
 * @param {string} key
 * @param {FileState} state
 */
const isListed = (key, state) => state !== 'stored' && state !== 'cleared' && !queued.has(key);

/** @returns {{key: string, state: FileState}[]} The files that are not stored, apart from those that this page is sending. */
export function unstoredFiles() {
  const files = load().flatMap((batch) => Object.entries(batch.files));
  return files
    .filter(([key, state]) => isListed(key, state))
    .map(([key, state]) => ({ key, state }));
}

/** Empties the list of files that are not stored. An unfinished batch keeps its settings, which may make it private. */
export function clearUnstoredFiles() {
  const batches = load();
  for (const { files } of batches) {
    for (const [key, state] of Object.entries(files)) {
      if (isSkipped(state)) delete files[key];
      else if (isListed(key, state)) files[key] = 'cleared';
    }
  }
  save(batches);
}

/** @param {() => void} listener It is called whenever this tab or another has saved the batches. */
export function watchBatches(listener) {
  listeners.addEventListener('change', listener);
  window.addEventListener('storage', ({ key }) => key === STORAGE_KEY && listener());
}

window.addEventListener('pagehide', saveChanges);
