// The buttons "Favourite" and "Watch later". They change the playlist without leaving the page.

import { need } from './dom.js';

/** @param {SubmitEvent} event */
async function toggle(event) {
  const form = event.target;
  if (!(form instanceof HTMLFormElement) || !form.dataset.playlist) return;
  event.preventDefault();
  if (form.hasAttribute('aria-busy')) return;

  const button = need('button', HTMLButtonElement, form);
  const video = need('[name=video]', HTMLInputElement, form).value;
  const videos = `/playlists/${form.dataset.playlist}/videos`;
  const isAdded = button.value === 'add';
  const request = isAdded
    ? fetch(videos, { method: 'POST', body: JSON.stringify({ videos: [video] }) })
    : fetch(`${videos}/${video}`, { method: 'DELETE' });

  form.setAttribute('aria-busy', 'true');
  const isDone = await request.then((answer) => answer.ok).catch(() => false);
  form.removeAttribute('aria-busy');

  if (isDone) {
    button.value = isAdded ? 'remove' : 'add';
    button.setAttribute('aria-pressed', String(isAdded));
  } else {
    // The page that answers the form says what is wrong.
    delete form.dataset.playlist;
    form.requestSubmit(button);
  }
}

/** This listens on the document, since the next episode brings new buttons. */
export const keepWithoutLeaving = () => document.addEventListener('submit', toggle);
