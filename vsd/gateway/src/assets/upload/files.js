// Reads what was chosen or dropped, and finds the subtitles and the poster of each video.

/**
 * A file with its path below what was chosen, such as `Holiday/Day 1/beach.mp4`.
 *
 * @typedef {{file: File, path: string}} Chosen
 */

/** @typedef {Chosen & {companions: Chosen[]}} ChosenVideo */

export const FILES_MAX = 10_000;
const DEPTH_MAX = 32;
/** `poster.jpg` belongs to a video with its parts, but not to a whole collection. */
const FOLDER_POSTER_VIDEOS_MAX = 3;

const MEDIA =
  /\.(3gp|asf|avi|divx|dv|flac|flv|m2ts|m4[av]|mk[av]|mo[dv]|mp[34g]|mpeg|mts|mxf|og[gmv]|opus|ts|vob|wav|webm|wm[av])$/i;
const SUBTITLES = /\.(srt|vtt|ass|ssa)$/i;
const IMAGE = /\.(jpe?g|png|webp)$/i;
const HIDDEN = /(^|\/)(\.|@eaDir\/|#recycle\/)|\.lr[fv]$/i;
const SUBTITLE_FOLDER = /(^|\/)(subs|subtitles)\//;

/** @param {string} path */
export const folderOf = (path) => path.slice(0, Math.max(0, path.lastIndexOf('/')));

/** @param {string} path */
const stemOf = (path) =>
  path
    .replace(/\.[^./]*$/, '')
    .normalize()
    .toLowerCase();

/** @param {Chosen} chosen */
export const isSubtitles = ({ path }) => SUBTITLES.test(path);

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
  if (found.length > FILES_MAX || HIDDEN.test(path)) return;
  if (path.split('/').length > DEPTH_MAX) throw new Error(`It is over ${DEPTH_MAX} folders deep.`);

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
 * The library judges a file that was picked by itself. In a folder, only the name can tell.
 *
 * @param {Chosen} chosen
 */
function isVideo({ file, path }) {
  if (file.size === 0 || SUBTITLES.test(path) || IMAGE.test(path)) return false;
  return !path.includes('/') || MEDIA.test(path) || file.type.startsWith('video/');
}

/**
 * The video with the longest name that these subtitles begin with. In a folder such as `Subs`, they
 * may also belong to the only video.
 *
 * @param {string} path
 * @param {Map<string, ChosenVideo[]>} byFolder
 */
function videoOfSubtitles(path, byFolder) {
  const stem = stemOf(path);
  const marker = SUBTITLE_FOLDER.exec(stem);
  const beside = byFolder.get(marker ? stem.slice(0, marker.index) : folderOf(stem)) ?? [];

  const name = `${stem.replace(SUBTITLE_FOLDER, '$1')}.`;
  const named = beside.filter((video) =>
    ['.', '/'].some((end) => name.startsWith(stemOf(video.path) + end)),
  );
  named.sort((a, b) => stemOf(b.path).length - stemOf(a.path).length);
  return named.at(0) ?? (marker && beside.length === 1 ? beside[0] : undefined);
}

/**
 * @param {Chosen[]} chosen
 * @returns {{videos: ChosenVideo[], leftOut: Chosen[]}}
 */
export function sortOut(chosen) {
  const shown = chosen.filter(({ path }) => !HIDDEN.test(path));
  const { compare } = new Intl.Collator(undefined, { numeric: true });
  shown.sort((a, b) => compare(stemOf(a.path), stemOf(b.path)));

  /** @type {ChosenVideo[]} */
  const videos = shown.filter(isVideo).map((video) => ({ ...video, companions: [] }));
  /** @type {Map<string, ChosenVideo[]>} */
  const byFolder = new Map();
  for (const video of videos) {
    const folder = folderOf(stemOf(video.path));
    if (!byFolder.has(folder)) byFolder.set(folder, []);
    byFolder.get(folder)?.push(video);
  }

  for (const subtitles of shown.filter(isSubtitles)) {
    videoOfSubtitles(subtitles.path, byFolder)?.companions.push(subtitles);
  }
  addPosters(shown, byFolder);

  const used = new Set(videos.flatMap((video) => video.companions));
  return { videos, leftOut: shown.filter((other) => !isVideo(other) && !used.has(other)) };
}

/**
 * @param {Chosen[]} chosen
 * @param {Map<string, ChosenVideo[]>} byFolder
 */
function addPosters(chosen, byFolder) {
  const images = chosen.filter(({ path }) => IMAGE.test(path));
  const byStem = new Map(images.map((image) => [stemOf(image.path), image]));

  for (const [folder, videos] of byFolder) {
    const shared = videos.length > FOLDER_POSTER_VIDEOS_MAX ? [] : ['poster', 'folder', 'cover'];
    const ofFolder = shared.map((name) => (folder ? `${folder}/${name}` : name));
    for (const { path, companions } of videos) {
      const names = [`${stemOf(path)}-poster`, stemOf(path), ...ofFolder];
      companions.push(...names.flatMap((name) => byStem.get(name) ?? []).slice(0, 1));
    }
  }
}
