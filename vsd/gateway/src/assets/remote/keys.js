// The keys of remotes. The browsers of some TVs tell them only by a number.

/** @type {Map<number, string>} */
const NAMES_BY_CODE = new Map([
  [19, 'MediaPause'],
  [412, 'MediaRewind'],
  [413, 'MediaStop'],
  [415, 'MediaPlay'],
  [417, 'MediaFastForward'],
  [461, 'BrowserBack'],
  [10009, 'BrowserBack'],
  [10252, 'MediaPlayPause'],
]);

/**
 * The name of a key, with `Back` for all that mean it. It is empty if the browser has its own use for
 * the key, as with Alt and an arrow.
 *
 * @param {KeyboardEvent} event
 */
export function keyOf(event) {
  if (event.altKey || event.ctrlKey || event.metaKey || event.isComposing) return '';

  const name = NAMES_BY_CODE.get(event.keyCode) ?? event.key;
  const erases = event.target instanceof Element && isTextField(event.target);
  const isBack = ['BrowserBack', 'GoBack'].includes(name) || (name === 'Backspace' && !erases);
  return isBack ? 'Back' : name;
}

/** @param {Element} element */
export const isTextField = (element) =>
  element.matches('textarea, input:not([type=checkbox], [type=radio], [type=file])');
