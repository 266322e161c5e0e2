// The script of the upload page: it collects files and folders, and sends them in their order.

import { counted, need, RETRY_MS, sleep } from '../dom.js';
import { forgetFiles, rememberBatch, unfinishedFiles } from './batches.js';
import { FILES_MAX, folderOf, fromDrop, fromField, sortOut } from './files.js';
import { announce, keepFiles } from './kept.js';
import { LOGGED_OUT, loginLink, Refusal, request, TOO_LARGE } from './requests.js';
import { takeSharedFiles } from './share-sheet.js';
import { KEY_PREFIX, keyOf, Transfer } from './transfer.js';
import { Turn } from './turns.js';
import { keepAwake } from './wake-lock.js';

/** @import { Chosen, ChosenVideo, Group, Plan } from './files.js' */

const NAMED_MAX = 3;
/** The fields that a resumed batch keeps. */
const KEPT_FIELDS = ['folder', 'private', 'title', 'description', 'tags', 'renditions'];

const form = need('#upload', HTMLFormElement);
const dropZone = need('#drop', HTMLElement);
const summary = need('#chosen', HTMLElement);
const submit = need('button.primary', HTMLButtonElement, form);
const allFilesLabel = need('#all-files', HTMLElement);
const allFiles = need('input', HTMLInputElement, allFilesLabel);
const FOLDER_KEY = `last-folder ${form.dataset.account ?? ''}`;

/** @type {Map<string, Transfer>} */
const transfers = new Map();
/** @type {Plan} */
const NOTHING = { videos: [], groups: [], leftOut: [], exports: [] };
/** What the button will upload. */
let batch = NOTHING;
/** @type {(withHidden: boolean) => Promise<Chosen[]>} Lists what was chosen last. */
let listChoice = async () => [];
/** @type {Chosen[]} The response for an earlier choice may come later. */
let latestChoice = [];
let queue = Promise.resolve();
let unsent = 0;
/** @type {Record<string, string>} The form before the user has changed it for the next batch. */
let untouched = {};

/** @param {Chosen[]} files */
function namesOf(files) {
  const names = files.slice(0, NAMED_MAX).map(({ file }) => file.name);
  return names.join(', ') + (files.length > NAMED_MAX ? ', …' : '');
}

/** @param {Chosen[]} chosen */
const choose = (chosen) => chooseBy(async () => chosen);

/** @param {typeof listChoice} list */
async function chooseBy(list) {
  listChoice = list;
  latestChoice = [];
  offer(NOTHING);

  try {
    const chosen = await list(allFiles.checked);
    if (listChoice === list) await plan([...chosen]);
  } catch (error) {
    summary.textContent = `Cannot read the selection. ${error instanceof Error ? error.message : ''}`;
  }
}

/** @param {Chosen[]} chosen */
async function plan(chosen) {
  latestChoice = chosen;
  if (chosen.length > FILES_MAX) {
    summary.textContent = `Choose at most ${FILES_MAX} files at a time.`;
    return;
  }
  if (chosen.length === 0) return;

  summary.textContent = 'Looking for videos…';
  while (latestChoice === chosen) {
    try {
      const sorted = await sortOut(chosen, allFiles.checked);
      if (latestChoice === chosen) offer(sorted);
      return;
    } catch (error) {
      if (latestChoice !== chosen || !explainFailure(error)) return;
      await sleep(RETRY_MS);
    }
  }
}

/**
 * @param {unknown} error
 * @returns {boolean} Whether to ask again.
 */
function explainFailure(error) {
  if (!(error instanceof Refusal) || error.mayPass) {
    summary.textContent = 'The server is not responding. Retrying…';
    return true;
  }
  if (error.status === LOGGED_OUT) {
    summary.replaceChildren('You were logged out. ', loginLink());
    return true;
  }

  summary.textContent =
    error.status === TOO_LARGE ? 'Choose fewer files at a time.' : `${error.message}.`;
  return false;
}

/** @param {Plan} sorted */
function offer(sorted) {
  const { videos, groups, leftOut, exports } = sorted;
  batch = sorted;
  submit.disabled = videos.length === 0 && groups.length === 0;
  need('[name=title]', HTMLInputElement).disabled = videos.length > 1;

  const isResumed = showEarlierFields(videos);
  const companions = videos.flatMap((video) => video.companions);
  const shown = new Set(companions);
  const kept = groups.flatMap((group) => group.files).filter((file) => !shown.has(file));
  const lines = [
    ...exports.map(refusalOfExport),
    videos.length > 0 && `${counted(videos.length, 'video')} to upload: ${namesOf(videos)}`,
    isResumed && 'This resumes an earlier upload, with its folder, viewers and tags.',
    companions.length > 0 && `Subtitles and posters: ${namesOf(companions)}`,
    kept.length > 0 && `${counted(kept.length, 'other file')} to keep: ${namesOf(kept)}`,
    leftOut.length > 0 &&
      `${counted(leftOut.length, 'other file')} will not be uploaded: ${namesOf(leftOut)}`,
  ];
  summary.textContent =
    lines.filter(Boolean).join('\n') || 'Drop videos or folders here, with their subtitles.';
}

/** @returns {Record<string, string>} */
function typedFields() {
  const texts = [...new FormData(form)].filter(([, value]) => typeof value === 'string');
  return Object.fromEntries(texts.map(([name, value]) => [name, String(value)]));
}

/**
 * Returns the form's fields for a file of an unfinished batch: those of that batch, except for the
 * ones that the user has just changed.
 *
 * @param {Record<string, string>} typed
 * @param {Record<string, string>} earlier
 */
function resumedFields(typed, earlier) {
  const fields = { ...typed };
  for (const name of KEPT_FIELDS.filter((name) => typed[name] === untouched[name])) {
    if (name in earlier) fields[name] = earlier[name];
    // A box that is shown as ticked holds, so nothing is more open than the page says.
    else if (name !== 'private') delete fields[name];
  }
  return fields;
}

/**
 * Fills the form with what was entered for the first of these files that is of an unfinished batch.
 *
 * @param {ChosenVideo[]} videos
 * @returns {boolean} Whether there is such a file.
 */
function showEarlierFields(videos) {
  const unfinished = unfinishedFiles();
  const earlier = videos.map((video) => unfinished.get(keyOf(video))).find(Boolean);
  if (!earlier) return false;

  const typed = typedFields();
  const fields = resumedFields(typed, earlier);
  for (const name of KEPT_FIELDS.filter((name) => fields[name] !== typed[name])) {
    const field = form.elements.namedItem(name);
    if (field instanceof HTMLInputElement && field.type === 'checkbox')
      field.checked = name in fields;
    else if (field && 'value' in field) field.value = fields[name] ?? '';
    untouched[name] = fields[name];
  }
  if (fields.tags || fields.title || fields.description)
    need('details', HTMLDetailsElement, form).open = true;
  return true;
}

/** @param {string} json The path of the file that makes its folder look like an export. */
function refusalOfExport(json) {
  const subject = json.includes('/')
    ? `The folder “${json.split('/')[0]}” was`
    : 'These files were';
  return (
    `${subject} left out, because “${json}” looks like a file of an export, which may set who can see ` +
    'its videos. Upload it from a terminal: vsctl upload -r FOLDER'
  );
}

/** @param {string} key */
function transferFor(key) {
  const known = transfers.get(key);
  if (known && !known.hasEnded) return known;

  known?.row.remove();
  const transfer = new Transfer(key);
  transfers.set(key, transfer);
  return transfer;
}

/**
 * @param {ChosenVideo} video
 * @param {Record<string, string>} typed
 */
function enqueue(video, typed) {
  /** @param {string} below */
  const inLibrary = (below) => [typed.folder.trim(), below].filter(Boolean).join('/');
  const below = folderOf(video.path);
  const { name, lastModified } = video.file;
  const fields = {
    ...typed,
    folder: inLibrary(below),
    filename: name,
    modified_ms: String(lastModified),
  };

  // A file that is chosen again while it is under way must not be sent twice at once.
  const isUnderWay = transfers.get(keyOf(video))?.hasEnded === false;
  const turn = new Turn(queue, video.file.size);
  const transfer = transferFor(keyOf(video));
  if (below) transfer.row.dataset.folder = fields.folder;
  unsent += 1;
  keepAwake(true);

  const uploaded = (isUnderWay ? turn.due : turn.maySend)
    .then(() => transfer.upload(video, fields, turn))
    .finally(turn.markSent);
  queue = queue.then(async () => {
    const isNew = await uploaded;
    unsent -= 1;
    keepAwake(unsent > 0);
    if (isNew) offerFolder(inLibrary(below.split('/')[0]));
  });
}

/**
 * @param {ChosenVideo[]} videos
 * @param {Record<string, string>} typed
 */
function enqueueAll(videos, typed) {
  const keys = videos.map(keyOf);
  rememberBatch({ keys, typed });
  for (const video of videos) enqueue(video, typed);

  // A file that has failed will be chosen again.
  queue = queue.then(() =>
    forgetFiles(keys.filter((key) => transfers.get(key)?.row.dataset.outcome !== 'failed')),
  );
}

/**
 * @param {ChosenVideo[]} videos
 * @param {Group[]} groups
 * @param {(video?: Chosen) => string} folderFor
 */
function enqueueOtherFiles(videos, groups, folderFor) {
  announce(groups);
  unsent += 1;
  keepAwake(true);

  queue = queue.then(async () => {
    await keepFiles(videos, groups, (video) => transfers.get(keyOf(video))?.video, folderFor);
    unsent -= 1;
    keepAwake(unsent > 0);
  });
}

/** @param {string} name */
function offerFolder(name) {
  const href = `/browse/folders?${new URLSearchParams({ name })}`;
  Object.assign(need('#uploaded', HTMLAnchorElement), { href, hidden: !name });
}

/** @param {SubmitEvent} event */
function uploadBatch(event) {
  event.preventDefault();
  const typed = typedFields();
  localStorage.setItem(FOLDER_KEY, typed.folder);

  // The chosen files may be of several earlier batches, each with fields of its own.
  const unfinished = unfinishedFiles();
  /** @type {Map<Record<string, string> | undefined, ChosenVideo[]>} */
  const byEarlier = new Map();
  for (const video of batch.videos) {
    const earlier = unfinished.get(keyOf(video));
    if (!byEarlier.has(earlier)) byEarlier.set(earlier, []);
    byEarlier.get(earlier)?.push(video);
  }
  for (const [earlier, videos] of byEarlier) {
    enqueueAll(videos, earlier ? resumedFields(typed, earlier) : typed);
  }

  const before = untouched;
  /** @param {Chosen} [video] */
  const folderFor = (video) => {
    const earlier = video && typed.folder === before.folder && unfinished.get(keyOf(video));
    return (earlier ? earlier.folder : typed.folder).trim();
  };
  enqueueOtherFiles(batch.videos, batch.groups, folderFor);

  tally();

  // The folder, the tags and "private" stay as they are for the next batch.
  need('[name=title]', HTMLInputElement).value = '';
  need('[name=description]', HTMLTextAreaElement).value = '';
  untouched = typedFields();
  choose([]);
}

/** A failure may be far down a long list, so the rows are counted above it. */
function tally() {
  /** @param {string} selector */
  const count = (selector) => document.querySelectorAll(`#transfers > li${selector}`).length;
  const failed = count('[data-outcome=failed]:not([data-video])');
  const unplayable = count('[data-outcome=failed][data-video]');
  const trashed = count('[data-outcome=trashed]');
  const guessed = count('[data-guessed-date]');
  const ready =
    count('') > 0 && `${count('[data-outcome=ready]')} of ${counted(count(''), 'video')} ready`;
  need('#tally', HTMLElement).textContent = [
    ready,
    unplayable > 0 && `${unplayable} stored but not playable`,
    trashed > 0 && `${trashed} left in the trash`,
    failed > 0 && `${failed} not uploaded`,
    guessed > 0 && `${counted(guessed, 'recording date')} guessed`,
  ]
    .filter(Boolean)
    .join(', ');
  if (count('[data-folder]:not([data-outcome])') === 0) keepAlbums();
}

/** Tells the library which videos each folder had, so that one whose clips went elsewhere becomes a playlist. */
async function keepAlbums() {
  /** @type {Record<string, string[]>} */
  const folders = Object.create(null);
  for (const { row } of transfers.values()) {
    const { folder, video } = row.dataset;
    if (folder && video) folders[folder] = [...(folders[folder] ?? []), video];
    delete row.dataset.folder;
  }
  if (Object.keys(folders).length < 2) return;

  const line = need('#albums', HTMLElement);
  try {
    const response = await request('/upload/albums', {
      method: 'POST',
      body: JSON.stringify({ folders }),
    });
    /** @type {{items: {name: string}[]}} */
    const { items } = await response.json();
    if (items.length > 0)
      line.textContent = `Kept as playlists: ${items.map(({ name }) => name).join(', ')}`;
  } catch (error) {
    const why = error instanceof Refusal ? error.message : 'upload them again';
    line.textContent = `Some folders with duplicate clips were not saved as playlists: ${why}.`;
  }
}

async function chooseSharedFiles() {
  history.replaceState(null, '', location.pathname);
  const files = await takeSharedFiles();
  if (files.length > 0) await choose(files.map((file) => ({ file, path: file.name })));
  else
    summary.textContent =
      'The shared videos were not received. Share them again, or choose them here.';
}

function listenToFields() {
  allFilesLabel.hidden = false;
  allFiles.addEventListener('change', () => chooseBy(listChoice));

  dropZone.classList.add('ready');
  for (const label of dropZone.querySelectorAll('label')) {
    Object.assign(label, { hidden: false, className: 'button' });
    const field = need('input', HTMLInputElement, label);
    Object.assign(field, { multiple: true, required: false, className: 'unseen' });

    field.addEventListener('change', () => {
      choose(fromField(field.files));
      // Choosing the same file again has to count as a change.
      field.value = '';
    });
  }
}

function listenToDrops() {
  document.addEventListener('dragover', (event) => {
    event.preventDefault();
    dropZone.classList.add('over');
  });
  document.addEventListener('dragleave', () => dropZone.classList.remove('over'));

  document.addEventListener('drop', (event) => {
    event.preventDefault();
    dropZone.classList.remove('over');
    if (!event.dataTransfer) return;

    chooseBy(fromDrop(event.dataTransfer));
  });
}

choose([]);
need('[name=folder]', HTMLInputElement).value ||= localStorage.getItem(FOLDER_KEY) ?? '';
untouched = typedFields();
if (location.hash === '#shared') chooseSharedFiles();
listenToFields();
listenToDrops();
new MutationObserver(tally).observe(need('#transfers', HTMLElement), {
  subtree: true,
  attributeFilter: ['data-outcome'],
});
form.addEventListener('submit', uploadBatch);
window.addEventListener('beforeunload', (event) => unsent > 0 && event.preventDefault());
for (const key of Object.keys(localStorage)) {
  if (key.startsWith(KEY_PREFIX)) transferFor(key).follow();
}
