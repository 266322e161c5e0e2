// Keeps the paths of a batch's videos and the files around them, once the videos are stored.

import { counted, need, sleep } from '../dom.js';
import { markFailed, markStored } from './batches.js';
import { describe } from './cards.js';
import { isReadable, keyOf, UNREADABLE } from './files.js';
import { sendPiece } from './pieces.js';
import { asSentence, request } from './requests.js';
import { post, untilDone } from './retries.js';
import { ENDED_STATES } from './transfer.js';

/** @import { Chosen, Group } from './files.js' */
/** @import { Session, Transfer } from './transfer.js' */

const NAMES_PER_REQUEST = 1000;
const POLL_MS = 50;

/** All batches since the page was loaded. */
const files = { waiting: 0, kept: 0, lost: 0 };
let namingFailure = '';
/** @type {string[]} What the library has said about the stored files. */
const notices = [];

function showStatus() {
  need('#kept', HTMLElement).textContent = [
    files.kept > 0 && `${counted(files.kept, 'other file')} kept.`,
    files.waiting > 0 && `${counted(files.waiting, 'other file')} to go. Keep your files.`,
    files.lost > 0 && `${counted(files.lost, 'other file')} not kept.`,
    namingFailure,
    ...notices,
  ]
    .filter(Boolean)
    .join(' ');
}

/** @param {Group[]} groups */
export function announce(groups) {
  for (const group of groups) files.waiting += group.files.length;
  showStatus();
}

/**
 * @param {Chosen[]} videos
 * @param {Group[]} groups Those that were announced.
 * @param {(video: Chosen) => Transfer | undefined} transferOf
 * @param {(file: Chosen) => string} folderFor The folder of the library that a file's path is below.
 * @param {(file: Chosen) => string} pathOf Its path below that folder.
 */
export async function keepFiles(videos, groups, transferOf, folderFor, pathOf) {
  /** @param {Chosen} video */
  const storedAs = (video) => transferOf(video)?.video;

  if (groups.length > 0 || videos.some(({ path }) => path.includes('/'))) {
    await nameVideos(videos, storedAs, folderFor, pathOf).catch((error) => {
      namingFailure = `The paths of the videos were not saved. ${sentenceOf(error)}.`;
      showStatus();
    });
  }

  for (const group of groups) {
    const stored = group.videos.flatMap((video) => storedAs(video) ?? []);
    const description = {
      folder: folderFor(group.videos[0] ?? group.files[0]),
      videos: stored.filter(({ isOwn }) => isOwn).map(({ id }) => id),
      subject: group.videos.length === 1 ? group.videos[0].file.name.replace(/\.[^.]*$/, '') : null,
      has_previews: group.hasPreviews,
    };

    // A proxy may be all that is left of an unreadable clip, so its companions are kept too.
    const hasUnreadableVideo = group.videos.some((video) => transferOf(video)?.isUnreadable);
    const isOrphaned = group.videos.length > 0 && stored.length === 0 && !hasUnreadableVideo;
    if (isOrphaned) noteLost(group.files, 'The video that they belong to is not stored');
    else await sendPacks(description, group.files, pathOf);
  }
}

/** @param {Chosen[]} kept */
function noteKept(kept) {
  for (const file of kept) markStored(keyOf(file));
  files.waiting -= kept.length;
  files.kept += kept.length;
  showStatus();
}

/**
 * @param {Chosen[]} lost
 * @param {string} failure
 */
function noteLost(lost, failure) {
  for (const file of lost) markFailed(keyOf(file), failure);
  files.waiting -= lost.length;
  files.lost += lost.length;
  showStatus();
}

/** @param {unknown} error */
function sentenceOf(error) {
  const isUnreadable = error instanceof DOMException || !(error instanceof Error);
  return isUnreadable ? UNREADABLE : asSentence(error.message);
}

/**
 * @param {Chosen[]} videos
 * @param {(video: Chosen) => Transfer['video']} storedAs
 * @param {(video: Chosen) => string} folderFor
 * @param {(video: Chosen) => string} pathOf
 */
async function nameVideos(videos, storedAs, folderFor, pathOf) {
  const own = videos.filter((video) => storedAs(video)?.isOwn);

  for (const [folder, inFolder] of Map.groupBy(own, folderFor)) {
    const names = inFolder.map((video) => ({
      video: storedAs(video)?.id,
      path: pathOf(video),
      modified_ms: Math.max(video.file.lastModified, 0),
    }));

    for (let at = 0; at < names.length; at += NAMES_PER_REQUEST) {
      await post('/upload/names', { folder, names: names.slice(at, at + NAMES_PER_REQUEST) });
    }
  }
}

/**
 * Sends files in as many packs as they need. A file that cannot be read fails alone.
 *
 * @param {object} description What the library has to know of the files.
 * @param {Chosen[]} chosen
 * @param {(file: Chosen) => string} pathOf
 */
async function sendPacks(description, chosen, pathOf) {
  let rest = chosen;

  while (rest.length > 0) {
    try {
      const taken = await sendPack(description, rest, pathOf);
      noteKept(rest.slice(0, taken));
      rest = rest.slice(taken);
    } catch (error) {
      const unreadable = error instanceof DOMException ? await findUnreadable(rest) : [];
      const lost = new Set(unreadable.length > 0 ? unreadable : rest);
      noteLost([...lost], sentenceOf(error));
      rest = rest.filter((file) => !lost.has(file));
    }
  }
}

/** @param {Chosen[]} chosen */
async function findUnreadable(chosen) {
  const unreadable = [];
  for (const one of chosen) {
    if (!(await isReadable(one.file))) unreadable.push(one);
  }
  return unreadable;
}

/**
 * @param {object} description
 * @param {Chosen[]} chosen
 * @param {(file: Chosen) => string} pathOf
 * @returns {Promise<number>} How many of the first files are stored now.
 */
async function sendPack(description, chosen, pathOf) {
  const listed = chosen.map((file) => ({ ...describe(file), path: pathOf(file) }));
  const answer = await post('/upload/packs', { ...description, files: listed });

  /** @type {{url: string, before: string[], end: string}} */
  const { url, before, end } = await answer.json();
  const taken = chosen.slice(0, before.length).map(({ file }) => file);
  const pack = new Blob([
    ...taken.flatMap((file, at) => [decoded(before[at]), file]),
    decoded(end),
  ]);

  const session = await untilDone(async () => {
    /** @type {Session} */
    const now = await (await request(url, {})).json();
    if (ENDED_STATES.includes(now.state)) return now;

    if (now.state === 'receiving') await sendRest(url, pack, taken, now.durable_bytes);
    else await sleep(POLL_MS);
    return undefined;
  }).catch(async (error) => {
    // An upload that cannot be cancelled now expires by itself.
    await request(url, { method: 'DELETE' }).catch(() => {});
    throw error;
  });

  if (session.state !== 'ready') throw new Error(session.error ?? 'The upload was cancelled');
  notices.push(...session.notices.map((notice) => `${asSentence(notice)}.`));
  return taken.length;
}

/**
 * @param {string} url
 * @param {Blob} pack
 * @param {File[]} contents
 * @param {number} durable
 */
async function sendRest(url, pack, contents, durable) {
  // This fails clearly if a file has changed, whereas a request with it only breaks off.
  for (const file of contents) await file.slice(0, 1).arrayBuffer();

  // A library that has all bytes finishes the upload when it is asked for its offset.
  if (durable === pack.size) await request(url, { method: 'HEAD' });
  for (let offset = durable; offset < pack.size;) offset = await sendPiece(url, pack, offset);
}

/** @param {string} base64 */
const decoded = (base64) => Uint8Array.from(atob(base64), (byte) => byte.charCodeAt(0));
