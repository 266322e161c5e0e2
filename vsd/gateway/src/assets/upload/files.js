// Reads what was chosen or dropped, and asks the library which of the files to upload.

import { need } from '../dom.js';
import { request } from './requests.js';

/**
 * A file with its path below what was chosen, such as `Holiday/Day 1/beach.mp4`.
 *
 * @typedef {object} Chosen
 * @property {File} file
 * @property {string} path
 * @property {boolean} [isUnreadable] Whether it is a file or folder that cannot be opened. Its `file` is then empty.
 */

/** @typedef {Chosen & {subtitles: Chosen[], companions: Chosen[]}} ChosenVideo */

/**
 * Files that are kept for the same videos, or without any for their folder.
 *
 * @typedef {{videos: Chosen[], hasPreviews: boolean, files: Chosen[]}} Group
 */

/**
 * @typedef {object} Plan
 * @property {ChosenVideo[]} videos
 * @property {Group[]} groups
 * @property {Chosen[]} leftOut
 * @property {Chosen[]} unreadable
 * @property {string[]} exports The path of a JSON file for each folder that is refused as an export.
 */

export const FILES_MAX = 10_000;
const DEPTH_MAX = 32;
const JSON_BYTES_MAX = 1 << 20;
/** The library would leave these folders out, and they may be huge or unreadable. */
const { previewFolders = '', volumeFolders = '' } = need('#drop', HTMLElement).dataset;
/** Several people may share a browser. */
export const KEY_PREFIX = `upload:${need('#upload', HTMLElement).dataset.account ?? ''}/`;
export const UNREADABLE =
  'Cannot be read. It may have been moved or changed, or its card or disk may be failing';

/**
 * Returns what identifies a file when it is chosen again.
 *
 * @param {Chosen} chosen
 */
export const keyOf = ({ file, path }) => `${KEY_PREFIX}${file.size}/${file.lastModified}/${path}`;

/** @param {string} key */
export const pathOfKey = (key) => key.split('/').slice(3).join('/');

/**
 * Reads a whole file, and returns whether that has worked.
 *
 * @param {Blob} file
 */
export async function isReadable(file) {
  try {
    await file.stream().pipeTo(new WritableStream());
    return true;
  } catch {
    return false;
  }
}

/** @param {string} path */
export const folderOf = (path) => path.slice(0, Math.max(0, path.lastIndexOf('/')));

/**
 * @param {FileList | null} files
 * @returns {Chosen[]}
 */
export const fromField = (files) =>
  [...(files ?? [])].map((file) => ({ file, path: file.webkitRelativePath || file.name }));

/**
 * Returns a function that collects the dropped files, including those in folders. It stops once it
 * has more than `FILES_MAX`.
 *
 * @param {DataTransfer} dropped
 * @returns {(withHidden: boolean) => Promise<Chosen[]>}
 */
export function fromDrop(dropped) {
  // The items are gone once the event has ended.
  const entries = [...dropped.items].flatMap((item) => item.webkitGetAsEntry() ?? []);
  const files = fromField(dropped.files);

  return async (withHidden) => {
    /** @type {Chosen[]} */
    const found = [];
    for (const entry of entries) await collect(entry, found, withHidden);
    return entries.length > 0 ? found : files;
  };
}

/**
 * Whether a path is that of a system's previews, or of its trash at the top of the dropped folder.
 *
 * @param {string} path
 */
function isSystemFolder(path) {
  const names = path.toLowerCase().split('/');
  const name = names[names.length - 1];
  const isAtTop = names.length === 2;
  return (
    previewFolders.split('/').includes(name) || (isAtTop && volumeFolders.split('/').includes(name))
  );
}

/**
 * @param {FileSystemEntry} entry
 * @param {Chosen[]} found
 * @param {boolean} withHidden
 */
async function collect(entry, found, withHidden) {
  const path = entry.fullPath.slice(1);
  const isHidden = /^\.(?!\.\.)/.test(entry.name);
  const isSkipped = (isHidden && !withHidden) || isSystemFolder(path);
  if (found.length > FILES_MAX || (isSkipped && path.includes('/'))) return;
  if (path.split('/').length > DEPTH_MAX)
    throw new Error(`It is more than ${DEPTH_MAX} folders deep.`);

  try {
    if (entry.isFile) {
      const leaf = /** @type {FileSystemFileEntry} */ (entry);
      found.push({
        path,
        file: await new Promise((resolve, reject) => leaf.file(resolve, reject)),
      });
    } else {
      await collectFolder(/** @type {FileSystemDirectoryEntry} */ (entry), found, withHidden);
    }
  } catch (error) {
    if (!(error instanceof DOMException)) throw error;
    found.push({ path, file: new File([], entry.name, { lastModified: 0 }), isUnreadable: true });
  }
}

/**
 * @param {FileSystemDirectoryEntry} folder
 * @param {Chosen[]} found
 * @param {boolean} withHidden
 */
async function collectFolder(folder, found, withHidden) {
  // A reader gives the entries in batches, and then an empty one.
  const reader = folder.createReader();
  for (;;) {
    /** @type {FileSystemEntry[]} */
    const batch = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (batch.length === 0) return;
    for (const inner of batch) await collect(inner, found, withHidden);
  }
}

/**
 * Returns the keys of the JSON object in a file, or nothing if it cannot be read as one.
 *
 * @param {File} file
 * @returns {Promise<string[] | undefined>}
 */
async function jsonKeysOf(file) {
  if (!file.name.endsWith('.json') || file.size > JSON_BYTES_MAX) return undefined;
  try {
    const json = JSON.parse(await file.text());
    return Array.isArray(json) ? [] : Object.keys(json);
  } catch {
    return undefined;
  }
}

/**
 * @param {Chosen[]} chosen
 * @param {boolean} allFiles
 * @returns {Promise<Plan>}
 */
export async function sortOut(chosen, allFiles) {
  const readable = chosen.filter(({ isUnreadable }) => !isUnreadable);
  const unreadable = chosen.filter(({ isUnreadable }) => isUnreadable);
  return { ...(await sortReadable(readable, allFiles)), unreadable };
}

/**
 * @param {Chosen[]} chosen
 * @param {boolean} allFiles
 * @returns {Promise<Plan>}
 */
async function sortReadable(chosen, allFiles) {
  const files = chosen.map(({ file, path }) => ({ path, bytes: file.size, media_type: file.type }));
  const byNames = await fetchPlan(chosen, files, allFiles);
  if (byNames.exports.length === 0) return byNames;

  // Other programs name their JSON files as Takeout does. Reading them takes time, so only a refusal is worth it.
  const described = [];
  for (const [at, file] of files.entries())
    described.push({ ...file, json_keys: await jsonKeysOf(chosen[at].file) });
  return fetchPlan(chosen, described, allFiles).catch(() => byNames);
}

/**
 * @param {Chosen[]} chosen
 * @param {object[]} files What the library is told of each of them.
 * @param {boolean} allFiles
 * @returns {Promise<Plan>}
 */
async function fetchPlan(chosen, files, allFiles) {
  const response = await request('/upload/plan', {
    method: 'POST',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ files, all_files: allFiles }),
  });

  /**
   * @type {{
   *   videos: {file: number, subtitles: number[], poster: number | null}[],
   *   groups: {videos: number[], has_previews: boolean, files: number[]}[],
   *   left_out: number[],
   *   export_files: string[],
   * }}
   */
  const plan = await response.json();
  const videos = plan.videos.map(({ file, subtitles, poster }) => ({
    ...chosen[file],
    subtitles: subtitles.map((at) => chosen[at]),
    companions: subtitles.concat(poster ?? []).map((at) => chosen[at]),
  }));
  const groups = plan.groups.map((group) => ({
    videos: group.videos.map((at) => chosen[at]),
    hasPreviews: group.has_previews,
    files: group.files.map((at) => chosen[at]),
  }));
  const leftOut = plan.left_out.map((at) => chosen[at]);
  return { videos, groups, leftOut, unreadable: [], exports: plan.export_files };
}
