// Small comforts on pages that also work without them.

import { need } from './dom.js';

const BUSY_MS_MAX = 20_000;

/** @param {Element} menu */
export function closeWhenLeft(menu) {
  /** @param {Event} event */
  const closeIfOutside = (event) => {
    if (!event.composedPath().includes(menu)) menu.removeAttribute('open');
  };
  document.addEventListener('pointerdown', closeIfOutside);
  document.addEventListener('keyup', closeIfOutside);

  document.addEventListener('keydown', (event) => {
    if (event.key !== 'Escape' || !menu.hasAttribute('open')) return;
    event.preventDefault();
    menu.removeAttribute('open');
    need('summary', HTMLElement, menu).focus();
  });
}

/**
 * Audio has no picture, and its card then shows what is behind the image.
 *
 * @param {HTMLImageElement} image
 */
export function hideIfBroken(image) {
  image.addEventListener('error', () => image.remove());
  if (image.complete && image.currentSrc.includes('.jpg') && !image.naturalWidth) image.remove();
}

/** @param {Element} bar */
export function countSelected(bar) {
  // The timeline gets more boxes while somebody scrolls.
  const findBoxes = () =>
    [...document.querySelectorAll('input')].filter((box) =>
      box.matches('.pick > :not(#anniversary *)'),
    );
  const all = need('[data-all]', HTMLButtonElement, bar);

  const update = () => {
    const boxes = findBoxes();
    const count = boxes.filter((box) => box.checked).length;
    need('output', HTMLOutputElement, bar).value = `${count} selected`;
    all.textContent = count === boxes.length ? 'None' : 'All';
    for (const action of bar.querySelectorAll('[name=action]')) {
      action.toggleAttribute('disabled', count === 0);
    }
  };
  document.addEventListener('change', update);

  all.hidden = false;
  all.addEventListener('click', () => {
    const boxes = findBoxes();
    const isAnyLeft = boxes.some((box) => !box.checked);
    for (const box of boxes) box.checked = isAnyLeft;
    update();
  });
}

/** @param {Element} box */
export function offerCopy(box) {
  const field = need('input', HTMLInputElement, box);
  field.addEventListener('focus', () => field.select());

  const copy = need('[data-copy]', HTMLButtonElement, box);
  copy.hidden = false;
  copy.addEventListener('click', () => {
    // The newer way to the clipboard is missing on pages without TLS.
    field.select();
    copy.textContent = document.execCommand('copy') ? 'Copied' : 'Copy it from the field';
  });

  const send = box.querySelector('[data-send]');
  if (!(send instanceof HTMLButtonElement)) return;
  send.hidden = !('share' in navigator);
  // Closing the dialogue without a choice counts as an error.
  send.addEventListener('click', () => navigator.share({ url: field.value }).catch(() => {}));
}

/**
 * Has the browser ask before typed text is left behind, as by sending another form of the page.
 *
 * @param {Element} form
 */
export function guardUnsaved(form) {
  /** @param {Event} event */
  const ask = (event) => event.preventDefault();
  const release = () => window.removeEventListener('beforeunload', ask);

  form.addEventListener('input', () => window.addEventListener('beforeunload', ask));
  form.addEventListener('submit', release);
  need('a.button', HTMLElement, form).addEventListener('click', release);
}

/** @param {Element} button */
export function offerWayBack(button) {
  button.toggleAttribute('hidden', !document.referrer.startsWith(location.origin));
  button.addEventListener('click', () => history.back());
}

/**
 * Gives the answer to a form the address of its page, so that loading it again posts nothing.
 *
 * @param {Element} element
 */
export function keepFromReposting(element) {
  history.replaceState(null, '', element.getAttribute('data-address'));
}

/** Keeps a second click from posting a form again while its answer is on the way. */
export function submitOnce() {
  /** @param {Element} form */
  const release = (form) => form.removeAttribute('aria-busy');

  // The window hears of a form last, after the scripts that send it themselves.
  window.addEventListener('submit', (event) => {
    const form = event.target;
    if (!(form instanceof HTMLFormElement) || form.getAttribute('method') !== 'post') return;
    if (event.defaultPrevented) return;
    if (form.hasAttribute('aria-busy')) return event.preventDefault();

    // The page stays if somebody stops the request, and nothing tells of that.
    form.setAttribute('aria-busy', 'true');
    setTimeout(() => release(form), BUSY_MS_MAX);
  });
  window.addEventListener('pageshow', () => document.querySelectorAll('form').forEach(release));
}
