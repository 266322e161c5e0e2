// Reads what was chosen or dropped, and asks the library which of the files to upload.

import { need } from '../dom.js';
import { request } from './requests.js';

/**
 * A file with its path below what was chosen, such as `Holiday/Day 1/beach.mp4`.
 *
 * @typedef {{file: File, path: string}} Chosen
 */

/** @typedef {Chosen & {subtitles: Chosen[], companions: Chosen[]}} ChosenVideo */

export const FILES_MAX = 10_000;
const DEPTH_MAX = 32;
/** The library would leave these folders out, and they may be huge or unreadable. */
const SYSTEM_FOLDERS = need('#drop', HTMLElement).dataset.systemFolders?.split('/') ?? [];

/** @param {string} path */
export const folderOf = (path) => path.slice(0, Math.max(0, path.lastIndexOf('/')));

/**
 * @param {FileList | null} files
 * @returns {Chosen[]}
 */
export const fromField = (files) =>
  [...(files ?? [])].map((file) => ({ file, path: file.webkitRelativePath || file.name }));

/**
 * Collects the dropped files, including those in folders. Stops once it has more than `FILES_MAX`.
 *
 * @param {DataTransfer} dropped
 */
export async function fromDrop(dropped) {
  // The items are gone after the first `await`.
  const entries = [...dropped.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
  if (entries.length === 0) return fromField(dropped.files);

  /** @type {Chosen[]} */
  const found = [];
  for (const entry of entries) await collect(entry, found);
  return found;
}

/**
 * @param {FileSystemEntry} entry
 * @param {Chosen[]} found
 */
async function collect(entry, found) {
  const path = entry.fullPath.slice(1);
  const isHidden =
    /^\.(?!\.\.)/.test(entry.name) || SYSTEM_FOLDERS.includes(entry.name.toLowerCase());
  if (found.length > FILES_MAX || (isHidden && path.includes('/'))) return;
  if (path.split('/').length > DEPTH_MAX)
    throw new Error(`It is more than ${DEPTH_MAX} folders deep.`);

  if (entry.isFile) {
    const leaf = /** @type {FileSystemFileEntry} */ (entry);
    found.push({ path, file: await new Promise((resolve, reject) => leaf.file(resolve, reject)) });
    return;
  }

  // A reader gives the entries in batches, and then an empty one.
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  for (;;) {
    /** @type {FileSystemEntry[]} */
    const batch = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (batch.length === 0) return;
    for (const inner of batch) await collect(inner, found);
  }
}

/**
 * @param {Chosen[]} chosen
 * @returns {Promise<{videos: ChosenVideo[], leftOut: Chosen[], exports: string[]}>}
 */
export async function sortOut(chosen) {
  const files = chosen.map(({ file, path }) => ({ path, bytes: file.size, media_type: file.type }));
  const response = await request('/upload/plan', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ files }),
  });

  /** @type {{videos: {file: number, subtitles: number[], poster: number | null}[], left_out: number[], exports: string[]}} */
  const plan = await response.json();
  const videos = plan.videos.map(({ file, subtitles, poster }) => ({
    ...chosen[file],
    subtitles: subtitles.map((at) => chosen[at]),
    companions: subtitles.concat(poster ?? []).map((at) => chosen[at]),
  }));
  return { videos, leftOut: plan.left_out.map((at) => chosen[at]), exports: plan.exports };
}
