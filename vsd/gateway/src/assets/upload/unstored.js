// Lists by name the files that were chosen and are not stored, with the reason for each.

import { counted, need } from '../dom.js';
import { clearUnstoredFiles, unstoredFiles, watchBatches } from './batches.js';
import { pathOfKey } from './files.js';

/** @import { FileState } from './batches.js' */

const section = need('#unstored', HTMLElement);

/** What the list shows now. Drawing it again would lose the reader's place in it. */
let shown = '';

/**
 * Fills a list with paths.
 *
 * @param {HTMLElement} list
 * @param {string[]} paths
 */
export function listPaths(list, paths) {
  list.replaceChildren();
  for (const path of paths) {
    list.append(Object.assign(document.createElement('li'), { dir: 'auto', textContent: path }));
  }
}

/** @param {FileState} state */
function reasonFor(state) {
  if (typeof state === 'object') return state.failure;
  if (state === 'left-out') return 'Left out, because “Keep all other files too” was not ticked';
  if (state === 'in-export')
    return 'Left out, because an export has to be uploaded from a terminal';
  return 'The upload has not finished. Choose the same files or folder again to resume it';
}

function show() {
  const files = unstoredFiles();
  const content = JSON.stringify(files);
  if (content === shown) return;
  shown = content;

  section.hidden = files.length === 0;
  need('h2', HTMLElement, section).textContent = `${counted(files.length, 'file')} not stored`;

  const groups = need('#unstored-files', HTMLElement);
  groups.replaceChildren();
  for (const [reason, group] of Map.groupBy(files, ({ state }) => reasonFor(state))) {
    const heading = document.createElement('p');
    heading.textContent = `${reason} (${counted(group.length, 'file')}):`;

    const list = Object.assign(document.createElement('ul'), {
      className: 'paths',
      tabIndex: 0,
      ariaLabel: reason,
    });
    listPaths(
      list,
      group.map(({ key }) => pathOfKey(key)),
    );
    groups.append(heading, list);
  }
}

/** Shows the list, and keeps it up to date. */
export function showUnstoredFiles() {
  need('button', HTMLButtonElement, section).addEventListener('click', clearUnstoredFiles);
  watchBatches(show);
  show();
}
