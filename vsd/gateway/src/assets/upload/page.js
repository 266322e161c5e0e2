// The script of the upload page: it collects files and folders, and sends them in their order.

import { counted, need, RETRY_MS, sleep } from '../dom.js';
import { rememberBatch, unfinishedBatches } from './batches.js';
import { placeCards } from './cards.js';
import {
  FILES_MAX,
  folderOf,
  fromDrop,
  fromField,
  KEY_PREFIX,
  keyOf,
  sortOut,
  UNREADABLE,
} from './files.js';
import { announce, keepFiles } from './kept.js';
import { LOGGED_OUT, loginLink, Refusal, request, TOO_LARGE } from './requests.js';
import { takeSharedFiles } from './share-sheet.js';
import { Transfer } from './transfer.js';
import { Turn } from './turns.js';
import { listPaths, showUnstoredFiles } from './unstored.js';
import { keepAwake } from './wake-lock.js';

/** @import { Batch, FileState } from './batches.js' */
/** @import { Chosen, ChosenVideo, Group, Plan } from './files.js' */

/** @typedef {(file: Chosen) => string} PathOf Gives the path of a file below its folder in the library. */

const NAMED_MAX = 3;
/** The fields that a resumed batch keeps. */
const KEPT_FIELDS = [
  'folder',
  'private',
  'title',
  'description',
  'tags',
  'renditions',
  'all_files',
  'on_duplicate',
];

const form = need('#upload', HTMLFormElement);
const dropZone = need('#drop', HTMLElement);
const summary = need('#chosen', HTMLElement);
const leftOutList = need('#left-out', HTMLDetailsElement);
const submit = need('button.primary', HTMLButtonElement, form);
const allFilesLabel = need('#all-files', HTMLElement);
const allFiles = need('input', HTMLInputElement, allFilesLabel);
const FOLDER_KEY = `last-folder ${form.dataset.account ?? ''}`;

/** @type {Map<string, Transfer>} */
const transfers = new Map();
/** @type {Plan} */
const NOTHING = { videos: [], groups: [], leftOut: [], unreadable: [], exports: [] };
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
    const withHidden = allFiles.checked;
    let chosen = await list(withHidden);
    if (listChoice !== list) return;

    // The settings of a resumed batch decide which files are listed.
    const isResumed = showEarlierFields(chosen);
    if (allFiles.checked !== withHidden) chosen = await list(allFiles.checked);
    if (listChoice === list) await plan([...chosen], isResumed);
  } catch (error) {
    summary.textContent = `Cannot read the selection. ${error instanceof Error ? error.message : ''}`;
  }
}

/**
 * @param {Chosen[]} chosen
 * @param {boolean} isResumed
 */
async function plan(chosen, isResumed) {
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
      if (latestChoice === chosen) offer(sorted, isResumed);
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
function offer(sorted, isResumed = false) {
  const { videos, groups, leftOut, unreadable, exports } = sorted;
  batch = sorted;
  submit.disabled = videos.length === 0 && groups.length === 0;
  need('[name=title]', HTMLInputElement).disabled = videos.length > 1;

  const missed = [...leftOut, ...unreadable].map(({ path }) => path);
  leftOutList.hidden = missed.length === 0;
  listPaths(need('ul', HTMLElement, leftOutList), missed);

  const companions = videos.flatMap((video) => video.companions);
  const shown = new Set(companions);
  const kept = groups.flatMap((group) => group.files).filter((file) => !shown.has(file));
  const lines = [
    ...exports.map(refusalOfExport),
    videos.length > 0 && `${counted(videos.length, 'video')} to upload: ${namesOf(videos)}`,
    isResumed && 'This resumes an earlier upload, with the same settings.',
    companions.length > 0 && `Subtitles and posters: ${namesOf(companions)}`,
    kept.length > 0 && `${counted(kept.length, 'other file')} to keep: ${namesOf(kept)}`,
    leftOut.length > 0 &&
      `${counted(leftOut.length, 'other file')} will not be uploaded: ${namesOf(leftOut)}`,
    unreadable.length > 0 && `Cannot be read: ${namesOf(unreadable)}`,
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
  for (const name of KEPT_FIELDS) {
    // The title is missing while its field is disabled.
    const isDisabled = name === 'title' && !(name in typed);
    if (typed[name] !== untouched[name] && !isDisabled) continue;

    if (name in earlier) fields[name] = earlier[name];
    // A box that is shown as ticked holds, so nothing is more open than the page says.
    else if (name !== 'private') delete fields[name];
  }
  return fields;
}

/**
 * Fills the form with what was entered for the first of these files that is of an unfinished batch.
 *
 * @param {Chosen[]} chosen
 * @returns {boolean} Whether there is such a file.
 */
function showEarlierFields(chosen) {
  const unfinished = unfinishedBatches();
  const batches = chosen.flatMap((file) => unfinished.get(keyOf(file)) ?? []);
  if (batches.length === 0) return false;

  // One plan serves all chosen files, so it keeps all files if any of their batches did.
  const earlier = { ...batches[0].typed };
  if (batches.some((batch) => batch.typed.all_files)) earlier.all_files = allFiles.value;

  const typed = typedFields();
  const fields = resumedFields(typed, earlier);
  for (const name of KEPT_FIELDS.filter((name) => fields[name] !== typed[name])) {
    const field = form.querySelector(`[name=${name}]:not([type=hidden])`);
    if (field instanceof HTMLInputElement && field.type === 'checkbox')
      field.checked = fields[name] === field.value;
    else if (field && 'value' in field) field.value = fields[name] ?? '';
    untouched[name] = fields[name];
  }

  const hasTexts = fields.tags || fields.title || fields.description;
  if (hasTexts || fields.renditions || fields.on_duplicate === 'new')
    need('#more-options', HTMLDetailsElement).open = true;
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
 * @param {Promise<PathOf>} placed
 */
function enqueue(video, typed, placed) {
  /** @param {string} below */
  const inLibrary = (below) => [typed.folder.trim(), below].filter(Boolean).join('/');
  const below = folderOf(video.path);
  const { name, lastModified } = video.file;
  const { all_files: _ofPage, ...ofVideo } = typed;
  const fields = { ...ofVideo, filename: name, modified_ms: String(lastModified) };

  // A file that is chosen again while it is under way must not be sent twice at once.
  const isUnderWay = transfers.get(keyOf(video))?.hasEnded === false;
  const turn = new Turn(queue, video.file.size);
  const transfer = transferFor(keyOf(video));
  transfer.row.toggleAttribute('data-chosen', true);
  if (below) transfer.row.dataset.folder = inLibrary(below);
  unsent += 1;
  keepAwake(true);

  const uploaded = Promise.all([placed, isUnderWay ? turn.due : turn.maySend])
    .then(([pathOf]) => {
      const folder = inLibrary(folderOf(pathOf(video)));
      if (below) transfer.row.dataset.folder = folder;
      return transfer.upload(video, { ...fields, folder }, turn);
    })
    .finally(turn.markSent);
  queue = queue.then(async () => {
    const isNew = await uploaded;
    unsent -= 1;
    keepAwake(unsent > 0);
    if (isNew) offerFolder(inLibrary(below.split('/')[0]));
  });
}

/**
 * Returns the state in which each file of a plan begins, by its key.
 *
 * @param {Plan} sorted
 */
function initialStates({ videos, groups, leftOut, unreadable, exports }) {
  /** @param {string} path */
  const topFolderOf = (path) => folderOf(path).split('/')[0];
  const exportFolders = exports.map(topFolderOf);

  /** @type {Map<string, FileState>} */
  const states = new Map();
  for (const file of [...videos, ...groups.flatMap((group) => group.files)]) {
    states.set(keyOf(file), 'waiting');
  }
  for (const file of leftOut) {
    const isInExport = exportFolders.includes(topFolderOf(file.path));
    states.set(keyOf(file), isInExport ? 'in-export' : 'left-out');
  }
  for (const file of unreadable) states.set(keyOf(file), { failure: UNREADABLE });
  return states;
}

/**
 * Saves the chosen files as batches. They may be of several earlier batches, each with fields of its
 * own.
 *
 * @param {Record<string, string>} typed
 * @returns {(file: Chosen) => Record<string, string>} Gives the fields to send a file with.
 */
function beginBatches(typed) {
  const unfinished = unfinishedBatches();
  const byEarlier = Map.groupBy(initialStates(batch), ([key]) => unfinished.get(key));
  /** @type {Map<string, Record<string, string>>} */
  const fieldsByKey = new Map();

  for (const [earlier, states] of byEarlier) {
    const fields = earlier ? resumedFields(typed, earlier.typed) : typed;
    /** @type {Batch['files']} */
    const files = {};

    for (const [key, state] of states) {
      const isStored = earlier?.files[key] === 'stored';
      files[key] = isStored ? 'stored' : state;

      // A batch that adds duplicates must not add its stored videos once more.
      const isAdded = isStored && earlier.typed.on_duplicate === 'new';
      fieldsByKey.set(key, isAdded ? { ...fields, on_duplicate: 'skip' } : fields);
    }
    rememberBatch({ typed: fields, files });
  }
  return (file) => fieldsByKey.get(keyOf(file)) ?? typed;
}

/**
 * @param {ChosenVideo[]} videos
 * @param {Group[]} groups
 * @param {(file: Chosen) => string} folderFor
 * @param {Promise<PathOf>} placed
 */
function enqueueOtherFiles(videos, groups, folderFor, placed) {
  announce(groups);
  unsent += 1;
  keepAwake(true);

  queue = queue.then(async () => {
    await keepFiles(
      videos,
      groups,
      (video) => transfers.get(keyOf(video)),
      folderFor,
      await placed,
    );
    unsent -= 1;
    keepAwake(unsent > 0);
  });
}

/** @param {string} name */
function offerFolder(name) {
  const href = `/browse/folders?${new URLSearchParams({ name })}`;
  Object.assign(need('#uploaded', HTMLAnchorElement), { href, hidden: !name });
}

/**
 * A card can be told from another only once that is stored, so a batch with folders waits for the earlier ones.
 *
 * @param {Plan} sorted
 * @param {(file: Chosen) => string} folderFor
 * @returns {Promise<PathOf>}
 */
async function placeAfterEarlierBatches(sorted, folderFor) {
  if (sorted.groups.length > 0 || sorted.videos.some(({ path }) => path.includes('/'))) await queue;

  try {
    const { pathOf, moved } = await placeCards(sorted, folderFor);
    if (moved.length > 0)
      need('#cards', HTMLElement).textContent =
        `The folder has another card, so this one goes to ${moved.join(', ')}.`;
    return pathOf;
  } catch {
    // What the library refuses here, such as the name of the folder, it also refuses for each file, whose row shows why.
    return ({ path }) => path;
  }
}

/** @param {SubmitEvent} event */
function uploadBatch(event) {
  event.preventDefault();
  const typed = typedFields();
  localStorage.setItem(FOLDER_KEY, typed.folder);

  const fieldsFor = beginBatches(typed);
  /** @param {Chosen} file */
  const folderFor = (file) => fieldsFor(file).folder.trim();
  const placed = placeAfterEarlierBatches(batch, folderFor);
  for (const video of batch.videos) enqueue(video, fieldsFor(video), placed);
  enqueueOtherFiles(batch.videos, batch.groups, folderFor, placed);
  tally();

  // The folder, the tags and "private" stay as they are for the next batch.
  need('[name=title]', HTMLInputElement).value = '';
  need('[name=description]', HTMLTextAreaElement).value = '';
  untouched = typedFields();
  choose([]);
}

/**
 * A failure may be far down a long list, so the rows are counted above it. The rows from before a
 * reload are only a part of their batch, so they count only if their files are chosen again.
 */
function tally() {
  /** @param {string} selector */
  const count = (selector) =>
    document.querySelectorAll(`#transfers > [data-chosen]${selector}`).length;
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
showUnstoredFiles();
new MutationObserver(tally).observe(need('#transfers', HTMLElement), {
  subtree: true,
  attributeFilter: ['data-outcome'],
});
form.addEventListener('submit', uploadBatch);
window.addEventListener('beforeunload', (event) => unsent > 0 && event.preventDefault());
for (const key of Object.keys(localStorage)) {
  if (key.startsWith(KEY_PREFIX)) transferFor(key).follow();
}
