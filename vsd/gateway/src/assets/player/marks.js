// The page that trims a video: each button puts the position of the player into its field.

import { clock, need } from '../dom.js';

const form = need('#marks', HTMLFormElement);
const video = document.querySelector('video');

/** @param {number} seconds */
function positionText(seconds) {
  const ms = Math.floor(seconds * 1000);
  const fraction = String(ms % 1000).padStart(3, '0');
  return `${clock(ms)}.${fraction}`.replace(/\.?0+$/, '');
}

for (const button of form.querySelectorAll('button')) {
  const { mark } = button.dataset;
  if (!mark || !video) continue;

  button.hidden = false;
  button.addEventListener('click', () => {
    need(`[name=${mark}]`, HTMLInputElement, form).value = positionText(video.currentTime);
  });
}
