// Asks where the cameras' cards of a batch belong, so that a second card does not replace the first.

import { post } from './retries.js';

/** @import { Chosen, Plan } from './files.js' */

/** @param {Chosen} chosen */
export const describe = ({ file, path }) => ({
  path,
  bytes: file.size,
  modified_ms: Math.max(file.lastModified, 0),
});

/**
 * @param {string} path
 * @param {Map<string, string>} subfolders By the path of the top of each card.
 */
function withSubfolder(path, subfolders) {
  const names = path.split('/');
  for (let depth = names.length - 1; depth >= 0; depth--) {
    const subfolder = subfolders.get(names.slice(0, depth).join('/'));
    if (subfolder !== undefined)
      return subfolder ? names.toSpliced(depth, 0, subfolder).join('/') : path;
  }
  return path;
}

/**
 * @param {Plan} plan
 * @param {(file: Chosen) => string} folderFor The folder of the library that a file's path is below.
 * @returns {Promise<{pathOf: (file: Chosen) => string, moved: string[]}>} The path of each file below its folder, and the
 *   folders that further cards have got.
 */
export async function placeCards({ videos, groups }, folderFor) {
  /** @param {Chosen} file */
  const isInFolder = (file) => file.path.includes('/');
  const videosByFolder = Map.groupBy(videos.filter(isInFolder), folderFor);
  const othersByFolder = Map.groupBy(
    groups.flatMap(({ files }) => files).filter(isInFolder),
    folderFor,
  );

  /** @type {Map<string, Map<string, string>>} */
  const byFolder = new Map();
  const moved = [];
  for (const folder of new Set([...videosByFolder.keys(), ...othersByFolder.keys()])) {
    const response = await post('/upload/cards', {
      folder,
      videos: (videosByFolder.get(folder) ?? []).map(describe),
      others: (othersByFolder.get(folder) ?? []).map(describe),
    });
    /** @type {{subfolders: Record<string, string>}} */
    const { subfolders } = await response.json();

    byFolder.set(folder, new Map(Object.entries(subfolders)));
    for (const [top, subfolder] of Object.entries(subfolders)) {
      if (subfolder) moved.push([folder, top, subfolder].filter(Boolean).join('/'));
    }
  }
  return {
    pathOf: (file) => withSubfolder(file.path, byFolder.get(folderFor(file)) ?? new Map()),
    moved,
  };
}
