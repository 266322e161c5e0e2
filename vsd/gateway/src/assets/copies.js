// Trash and Undo on the Duplicates page. The page stays as it is, so that no other video's button
// moves under the pointer.

import { need } from './dom.js';

/**
 * Shows whether the video of a form is in the trash.
 *
 * @param {HTMLFormElement} form
 * @param {boolean} isTrashed
 */
function showState(form, isTrashed) {
  const trash = need('[value=trash]', HTMLButtonElement, form);
  const undo = need('[value=restore]', HTMLButtonElement, form);
  trash.hidden = isTrashed;
  undo.hidden = !isTrashed;
  need('[role=status]', HTMLElement, form).textContent = isTrashed ? 'Moved to the trash' : '';
  form.closest('li')?.classList.toggle('trashed', isTrashed);

  const shown = isTrashed ? undo : trash;
  shown.focus({ preventScroll: true });
}

/**
 * Disables Trash for the only video that is left of a recording, which is no longer a duplicate.
 *
 * @param {Element} group
 */
function protectLastCopy(group) {
  const left = group.querySelectorAll('li:not(.trashed)');
  for (const card of left) {
    card.querySelector('[value=trash]')?.toggleAttribute('disabled', left.length === 1);
  }
}

/** @param {Element} group The list of the videos of one recording. */
export function trashInPlace(group) {
  let isBusy = false;

  group.addEventListener('submit', async (event) => {
    const form = event.target;
    if (!(form instanceof HTMLFormElement) || form.hasAttribute('data-failed')) return;
    event.preventDefault();
    if (isBusy) return;

    const button = need('button:not([hidden])', HTMLButtonElement, form);
    const video = need('[name=video]', HTMLInputElement, form).value;
    const isTrashing = button.value === 'trash';
    const request = isTrashing
      ? fetch(`/videos/${video}`, { method: 'DELETE' })
      : fetch(`/videos/${video}/restore`, { method: 'POST' });

    isBusy = true;
    const isDone = await request.then((response) => response.ok).catch(() => false);
    isBusy = false;

    if (isDone) {
      showState(form, isTrashing);
      protectLastCopy(group);
    } else {
      // The page that answers the form says what is wrong.
      form.toggleAttribute('data-failed', true);
      form.requestSubmit(button);
    }
  });
}
