// The page of a channel: loads it again when another stream is on or comes next.

import { need, sleep } from '../dom.js';

/** @typedef {{state: 'live' | 'scheduled' | 'off', video_id: string | null}} Channel */

const POLL_MS = 3000;
const TIMEOUT_MS = 8000;

const { dataset } = need('#channel', HTMLElement);
const { url = '', video: current = null } = dataset;
const showsRecording = 'recording' in dataset;

/** @returns {Promise<Channel | null>} It is null if the library does not tell. */
const fetchChannel = () =>
  fetch(url, { signal: AbortSignal.timeout(TIMEOUT_MS) })
    .then((answer) => (answer.ok ? answer.json() : null))
    .catch(() => null);

/** Somebody who has rewound may still be watching a stream that has ended. */
function isWatching() {
  const video = document.querySelector('video');
  return video !== null && video.played.length > 0 && !video.ended && !video.srcObject;
}

/** @param {Channel} channel */
function isOutdated({ state, video_id }) {
  if (showsRecording) return state === 'live';
  return video_id !== current && (state === 'live' || !isWatching());
}

/** The rest of the address stays, since it may choose a quality. */
function showCurrent() {
  const address = new URL(location.href);
  address.searchParams.delete('recording');
  address.hash = '';
  location.replace(address);
}

async function follow() {
  for (;;) {
    await sleep(POLL_MS);
    const channel = await fetchChannel();
    if (!channel) continue;

    if (channel.state === 'live') document.querySelector('#other-choice')?.remove();
    if (isOutdated(channel)) return showCurrent();
  }
}

document.querySelector('#recording')?.setAttribute('href', '?recording=true');
follow();
