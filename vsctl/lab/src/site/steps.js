// Walks through the steps of a timeline. Without this script the page shows all of them.

const STEP_MS = 1200;

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

const steps = [...document.querySelectorAll('.step')];
const last = steps.length - 1;
let current = 0;
/** @type {number | undefined} */
let timer;

/** @param {number} wanted */
function show(wanted) {
  current = Math.max(0, Math.min(wanted, last));
  for (const [nth, step] of steps.entries()) {
    step.classList.toggle('later', nth > current);
    step.ariaCurrent = nth === current ? 'step' : null;
  }

  const sentence = steps[current].querySelector('p')?.textContent;
  byId('sentence').textContent = `Step ${current + 1} of ${steps.length}: ${sentence}`;
  steps[current].scrollIntoView({ block: 'nearest' });
  if (current === last) pause();
}

function pause() {
  clearInterval(timer);
  timer = undefined;
  byId('play').textContent = 'Play';
}

function play() {
  if (current === last) show(0);
  timer = setInterval(() => show(current + 1), STEP_MS);
  byId('play').textContent = 'Pause';
}

/** @param {number} wanted */
function jump(wanted) {
  pause();
  show(wanted);
}

byId('play').onclick = () => (timer === undefined ? play() : pause());
byId('back').onclick = () => jump(current - 1);
byId('forward').onclick = () => jump(current + 1);
for (const [nth, step] of steps.entries()) step.addEventListener('click', () => jump(nth));
document.addEventListener('keydown', ({ key }) => {
  if (key === 'ArrowLeft') jump(current - 1);
  if (key === 'ArrowRight') jump(current + 1);
});
show(0);
