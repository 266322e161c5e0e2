// Remembers what was entered for the batches that have not finished, so that files which are chosen
// again after a reload get the same folder, viewers and tags.

import { need } from '../dom.js';

/**
 * @typedef {object} Batch
 * @property {string[]} keys Those of its files' transfers.
 * @property {Record<string, string>} typed The fields of the form.
 */

/** Several people may share a browser. */
const STORAGE_KEY = `batches ${need('#upload', HTMLElement).dataset.account ?? ''}`;
/** The newest batches are kept, with at most so many files together. A browser stores about 5 MB. */
const FILES_MAX = 15_000;

/** @returns {Batch[]} The oldest comes first. */
const load = () => JSON.parse(localStorage.getItem(STORAGE_KEY) ?? '[]');

/** @param {Batch[]} batches */
function save(batches) {
  const kept = batches.filter(({ keys }) => keys.length > 0);
  while (kept.reduce((files, { keys }) => files + keys.length, 0) > FILES_MAX) kept.shift();
  localStorage.setItem(STORAGE_KEY, JSON.stringify(kept));
}

/**
 * @param {string[]} keys
 * @returns {Batch[]} The batches without these files.
 */
function loadWithout(keys) {
  const left = new Set(keys);
  return load().map((batch) => ({ ...batch, keys: batch.keys.filter((key) => !left.has(key)) }));
}

/** @param {Batch} batch */
export const rememberBatch = (batch) => save([...loadWithout(batch.keys), batch]);

/** @param {string[]} keys */
export const forgetFiles = (keys) => save(loadWithout(keys));

/** @returns {Map<string, Record<string, string>>} What was entered for each unfinished file, by its key. */
export function unfinishedFiles() {
  return new Map(load().flatMap(({ keys, typed }) => keys.map((key) => [key, typed])));
}
