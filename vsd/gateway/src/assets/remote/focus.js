// Moves the focus to what lies above, below or beside it on the screen.

/** @typedef {'ArrowUp' | 'ArrowDown' | 'ArrowLeft' | 'ArrowRight'} Arrow */
/** @typedef {{element: HTMLElement, box: DOMRect}} Stop */

const FOCUSABLE = 'a[href], button, input, select, textarea, summary, [tabindex="0"]';
/** Boxes that overlap by no more than this many pixels count as apart. */
const OVERLAP_MAX = 4;

/**
 * @param {string} key
 * @returns {key is Arrow}
 */
export const isArrow = (key) => /^Arrow(Up|Down|Left|Right)$/.test(key);

/**
 * What the arrows can reach in a part of the page. The player is one stop, with arrows of its own.
 *
 * @param {Element} scope
 * @returns {Stop[]}
 */
export function stopsIn(scope) {
  const isInPlayer = scope.closest('#player') !== null;
  const stops = [];
  for (const element of scope.querySelectorAll(FOCUSABLE)) {
    const isLeftOut =
      element.matches(':disabled, [data-no-arrows], details:not([open]) > :not(summary) *') ||
      element.matches('details:not([open]) > :not(summary)') ||
      (!isInPlayer && element.matches('#player *'));
    // The box of a card that can be selected is that of the whole card.
    const box = (element.closest('.pick') ?? element).getBoundingClientRect();
    const isCovered = element.matches('main:has(#selecting:checked) .cards li:has(.pick) > a');
    if (element instanceof HTMLElement && !isLeftOut && !isCovered && box.width > 1) {
      stops.push({ element, box });
    }
  }
  return stops;
}

/**
 * @param {Stop[]} stops
 * @param {(box: DOMRect) => number} distance
 */
const nearest = (stops, distance) =>
  [...stops].sort((a, b) => distance(a.box) - distance(b.box)).at(0);

/**
 * @param {DOMRect} a
 * @param {DOMRect} b
 */
const isInOneRow = (a, b) => Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > OVERLAP_MAX;

/**
 * Sideways the focus stays in its row. Up and down it goes to the next row, and keeps its column.
 *
 * @param {Stop[]} stops
 * @param {DOMRect} from
 * @param {Arrow} arrow
 */
function nextStop(stops, from, arrow) {
  /** @param {DOMRect} box */
  const gapTo = (box) =>
    ({
      ArrowUp: from.top - box.bottom,
      ArrowDown: box.top - from.bottom,
      ArrowLeft: from.left - box.right,
      ArrowRight: box.left - from.right,
    })[arrow];
  const ahead = stops.filter(({ box }) => gapTo(box) >= -OVERLAP_MAX * 3);

  if (arrow === 'ArrowLeft' || arrow === 'ArrowRight') {
    return nearest(
      ahead.filter(({ box }) => isInOneRow(box, from)),
      gapTo,
    );
  }

  const closest = nearest(ahead, gapTo);
  if (!closest || gapTo(closest.box) > window.innerHeight) return undefined;

  // From something as wide as the page, the start of the row comes first.
  const column = from.left + Math.min(from.width / 2, from.height / 2, 100);
  const row = ahead.filter(({ box }) => isInOneRow(box, closest.box));
  return nearest(row, (box) => Math.max(box.left - column, column - box.right, 0));
}

/** @param {HTMLElement} element */
export function focusAndShow(element) {
  element.focus({ preventScroll: true });
  if (element.closest('header, .hero') && !element.closest('[open] nav')) window.scrollTo(0, 0);
  element.scrollIntoView({ block: 'nearest', inline: 'nearest' });
}

/** @param {DOMRect} box */
const isOnScreen = (box) => box.bottom > 0 && box.top < window.innerHeight;

/**
 * Returns whether there was anything in that direction.
 *
 * @param {Arrow} arrow
 * @param {Element} scope
 */
export function moveFocus(arrow, scope) {
  const stops = stopsIn(scope);
  const focused = document.activeElement ?? document.body;
  const from = (focused.closest('.pick') ?? focused).getBoundingClientRect();

  // Somebody who has scrolled away, or has only just come, begins with what they see.
  const hasPlace = focused !== document.body && from.width > 0 && isOnScreen(from);
  const shown = stops.filter(({ box }) => isOnScreen(box));
  const first =
    shown.find(({ element }) => element.closest('.cards')) ??
    shown.find(({ element }) => element.closest('main')) ??
    shown.at(0);

  const others = stops.filter(({ element }) => element !== focused);
  const next = hasPlace ? nextStop(others, from, arrow) : first;
  if (next) focusAndShow(next.element);
  return next !== undefined;
}
