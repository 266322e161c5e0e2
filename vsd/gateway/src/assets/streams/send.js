// The page "Go live": sends camera or screen by WHIP, and connects again until it is stopped.

import { counted, need, RETRY_MS, sleep } from '../dom.js';
import { Gateways, Refusal, reasonOf } from '../player/gateways.js';
import { negotiate } from './webrtc.js';

/** @import { StreamStatus } from './chat.js' */

const POLL_MS = 1000;
const CONFLICT = 409;
const CONNECT_MS = 8000;
/** Otherwise Chromium begins at 300 kbit/s, and the recording with a blurred picture. */
const QUICK_START = 'x-google-start-bitrate=1500;';

const NEEDS_HTTPS =
  'Browsers allow camera and screen only over HTTPS, or on the machine that runs the library. ' +
  'Open this page by its https:// address, or send from OBS.';

const { id } = need('#studio', HTMLElement).dataset;
const preview = need('video', HTMLVideoElement);
const gateways = new Gateways([]);

/** @type {MediaStream | null} */
let media = null;
/** What went wrong last, until it works again. */
let problem = '';

/** @param {() => Promise<MediaStream>} capture */
async function start(capture) {
  try {
    const captured = await capture();
    stop();
    media = captured;
    media.getVideoTracks()[0].addEventListener('ended', stop);
  } catch (error) {
    problem = `The browser has given no picture: ${reasonOf(error)}.`;
    return;
  }

  showSource();
  for (const own = media; own.active; await sleep(RETRY_MS)) {
    await send(own).catch((error) => {
      // A camera that was refused must not go on air later, when the other publisher leaves.
      if (error instanceof Refusal && (error.isFinal || error.status === CONFLICT)) stop();
      problem = `Not sending: ${reasonOf(error)}.`;
    });
  }
}

function stop() {
  for (const track of media?.getTracks() ?? []) track.stop();
  media = null;
  problem = '';
  showSource();
}

function showSource() {
  Object.assign(preview, { srcObject: media, hidden: !media });
  need('#stop', HTMLElement).hidden = !media;
}

/**
 * Returns when the source is stopped, and throws when the connection is lost.
 *
 * @param {MediaStream} source
 */
async function send(source) {
  const peer = new RTCPeerConnection({ bundlePolicy: 'max-bundle' });
  const [picture] = source.getVideoTracks();
  const { sender } = peer.addTransceiver(picture, { direction: 'sendonly' });
  // The stream gets an audio track in any case, since it cannot gain one later.
  peer.addTransceiver(source.getAudioTracks()[0] ?? 'audio', { direction: 'sendonly' });

  try {
    await negotiate(peer, gateways, `/videos/${id}/whip`, (answer) =>
      answer.replaceAll('packetization-mode=', `${QUICK_START}$&`),
    );
    const degradationPreference = 'maintain-resolution';
    await sender.setParameters({ ...sender.getParameters(), degradationPreference });

    for (let connectedAt = performance.now(); source.active; await sleep(POLL_MS / 4)) {
      if (peer.connectionState === 'connected' && sender.transport?.state === 'connected') {
        connectedAt = performance.now();
        problem = '';
      } else if (performance.now() - connectedAt > CONNECT_MS) {
        throw new Error('the UDP port of the library cannot be reached');
      }
    }
  } finally {
    peer.close();
  }
}

const microphone = () => navigator.mediaDevices.getUserMedia({ audio: true }).catch(() => null);

async function camera() {
  const video = { width: 1280, height: 720 };
  const devices = navigator.mediaDevices;
  return devices.getUserMedia({ video, audio: true }).catch(() => devices.getUserMedia({ video }));
}

/** A lecture needs its speaker, unless the shared tab brings audio of its own. */
async function screen() {
  const shared = await navigator.mediaDevices.getDisplayMedia({ video: true, audio: true });
  const voice = shared.getAudioTracks().length === 0 ? await microphone() : null;
  for (const track of voice?.getAudioTracks() ?? []) shared.addTrack(track);
  return shared;
}

/** @param {StreamStatus} stream */
function describe({ state, reconnecting, viewers, trouble }) {
  if (state === 'ended') return 'The stream has ended.';
  if (state === 'live' && !reconnecting) return `Live, with ${counted(viewers, 'viewer')}.`;
  if (trouble) return `Not sending: ${trouble}.`;
  if (media) return 'Connecting…';
  if (reconnecting) return 'Nothing is being sent. The stream ends unless you go on soon.';
  return 'Nothing is being sent yet.';
}

async function keepReporting() {
  for (; ; await sleep(POLL_MS)) {
    /** @type {StreamStatus | null} */
    const stream = await gateways
      .fetch(`/streams/${id}`)
      .then((answer) => answer.json())
      .catch(() => null);
    if (stream?.state === 'ended') {
      stop();
      location.assign(`/watch/${id}`);
    }

    const text = problem || (stream ? describe(stream) : 'The library does not answer.');
    const line = need('#sending', HTMLElement);
    if (line.textContent !== text) line.textContent = text;
  }
}

// Loading this page again must not post its form a second time.
history.replaceState(null, '', `/live/${id}`);

if (window.isSecureContext) {
  Object.assign(need('#camera', HTMLElement), { hidden: false, onclick: () => start(camera) });
  const hidden = !('getDisplayMedia' in navigator.mediaDevices);
  Object.assign(need('#screen', HTMLElement), { hidden, onclick: () => start(screen) });
} else {
  problem = NEEDS_HTTPS;
}
need('#sending', HTMLElement).textContent = problem;
need('#stop', HTMLElement).addEventListener('click', stop);
need('main form', HTMLElement).addEventListener('submit', stop);
window.addEventListener('beforeunload', (event) => media && event.preventDefault());
keepReporting();
