// The page "Go live": sends camera or screen by WHIP, and connects again until it is stopped.

import { counted, need, RETRY_MS, sleep } from '../dom.js';
import { Gateways, Refusal, reasonOf } from '../player/gateways.js';
import { Chat } from './chat.js';
import { Source } from './source.js';
import { negotiate } from './webrtc.js';

/** @import { StreamStatus } from './status.js' */

const POLL_MS = 1000;
const CONFLICT = 409;
const CONNECT_MS = 8000;
/** An SDP parameter for the initial bit rate. Chromium's default of 300 kbit/s blurs the start of the recording. */
const QUICK_START = 'x-google-start-bitrate=1500;';

const NEEDS_HTTPS =
  'Browsers allow camera and screen capture only over HTTPS or on the server itself. ' +
  'Open this page at its https:// address, or stream from OBS.';
const NEEDS_H264 =
  'This browser cannot send H.264. In Firefox, enable the OpenH264 plug-in in about:addons. ' +
  'Otherwise use another browser, or stream from OBS.';

const END_QUESTION = 'End the stream? It is saved as a video and cannot be resumed.';
const NEW_KEY_QUESTION = 'Create a new key? This disconnects your broadcast.';

const { id } = need('#studio', HTMLElement).dataset;
const gateways = new Gateways([]);
const source = new Source();

/** @type {MediaStream | null} What is being sent. A camera that is only tried out is not. */
let onAir = null;
/** @type {Record<string, RTCRtpSender>} Those of the connection, by the kind of their track. */
let senders = {};
/** What went wrong last, until it works again. */
let problem = '';

/**
 * Returns the new picture, if there is one.
 *
 * @param {'camera' | 'screen'} what
 */
async function capture(what) {
  const media = await source.start(what).catch((error) => {
    problem = `The browser could not capture video: ${reasonOf(error)}.`;
    return null;
  });
  if (media) {
    onAir = null;
    problem = '';
    showButtons();
  }
  return media;
}

/** @param {'camera' | 'screen'} what */
async function goLive(what) {
  // The key must not be in the picture.
  if (what === 'screen') document.querySelector('#key')?.removeAttribute('open');

  const triedOut = what === 'camera' && !source.isScreen ? source.media : null;
  const media = triedOut ?? (await capture(what));
  if (!media || media === onAir) return;

  onAir = media;
  showButtons();
  for (; media.active; await sleep(RETRY_MS)) {
    await send(media).catch((error) => {
      if (media !== onAir) return;

      // A camera that was refused must not go on air later, when the other publisher leaves.
      if (error instanceof Refusal && (error.isFinal || error.status === CONFLICT)) stop();
      problem = `Not streaming: ${reasonOf(error)}.`;
    });
  }
}

function stop() {
  source.stop();
  onAir = null;
  problem = '';
  showButtons();
}

/**
 * The page that asks about a control would stop the camera, so somebody who is on air is asked here.
 *
 * @param {SubmitEvent} event
 */
function confirmOnAir(event) {
  if (onAir) {
    const isEnd = event.submitter?.getAttribute('value') === 'end';
    if (!confirm(isEnd ? END_QUESTION : NEW_KEY_QUESTION)) return event.preventDefault();

    const fields = { type: 'hidden', name: 'confirmed', value: 'true' };
    need('#controls', HTMLElement).append(Object.assign(document.createElement('input'), fields));
  }
  stop();
}

function showButtons() {
  need('#camera', HTMLElement).hidden = onAir !== null && !source.isScreen;
  need('#rehearse', HTMLElement).hidden = source.media !== null;
  need('#screen', HTMLElement).hidden = !('getDisplayMedia' in navigator.mediaDevices);
  const textContent = onAir ? 'Stop streaming' : 'Turn the camera off';
  Object.assign(need('#stop', HTMLElement), { textContent, hidden: !source.media });
}

/**
 * Returns when the source is stopped, and throws when the connection is lost.
 *
 * @param {MediaStream} media
 */
async function send(media) {
  const peer = new RTCPeerConnection({ bundlePolicy: 'max-bundle' });
  const [picture] = media.getVideoTracks();
  const { sender } = peer.addTransceiver(picture, { direction: 'sendonly' });
  // A microphone may be chosen later, so the connection has audio in any case.
  const audio = peer.addTransceiver(media.getAudioTracks()[0] ?? 'audio', {
    direction: 'sendonly',
  });
  senders = { video: sender, audio: audio.sender };

  try {
    await negotiate(peer, gateways, `/videos/${id}/whip`, (answer) =>
      answer.replaceAll('packetization-mode=', `${QUICK_START}$&`),
    );
    const degradationPreference = 'maintain-resolution';
    await sender.setParameters({ ...sender.getParameters(), degradationPreference });

    for (let connectedAt = performance.now(); media.active; await sleep(POLL_MS / 4)) {
      if (peer.connectionState === 'connected' && sender.transport?.state === 'connected') {
        connectedAt = performance.now();
        problem = '';
      } else if (performance.now() - connectedAt > CONNECT_MS) {
        throw new Error(whyUnreachable());
      }
    }
  } finally {
    peer.close();
  }
}

function whyUnreachable() {
  const isLoopback = /^(localhost|127\.|\[::1\])/.test(location.hostname);
  const remedy =
    ', and Firefox cannot use a loopback address. Use another browser, or have the server ' +
    'listen on a local network address';
  const isFirefox = navigator.userAgent.includes('Firefox/');
  return `the server's UDP port is unreachable${isLoopback && isFirefox ? remedy : ''}`;
}

/** Says why this browser cannot send, before it is asked for a camera. It is empty if it can. */
function whyUnable() {
  if (!window.isSecureContext) return NEEDS_HTTPS;

  const codecs = window.RTCRtpSender?.getCapabilities('video')?.codecs ?? [];
  return codecs.some(({ mimeType }) => mimeType.toLowerCase() === 'video/h264') ? '' : NEEDS_H264;
}

/** @param {StreamStatus} stream */
function describe({ state, reconnecting, on_break, viewers, trouble }) {
  if (state === 'ended') return 'The stream has ended.';
  if (on_break && onAir) return 'Viewers see a break notice.';
  if (on_break) return 'The stream is paused until you end the break.';
  if (state === 'live' && !reconnecting) return `Live, with ${counted(viewers, 'viewer')}.`;
  if (trouble) return `Not streaming: ${trouble}.`;
  if (onAir) return 'Connecting…';
  if (reconnecting) return 'Not streaming. The stream will end unless you resume soon.';
  return source.media ? 'Only you can see this. You are not live yet.' : 'You are not live yet.';
}

/**
 * Calls a break, or ends it. Returns whether that has worked.
 *
 * @param {'break' | 'resume'} action
 * @param {{length_ms?: number}} body
 */
async function control(action, body) {
  const options = { method: 'POST', body: JSON.stringify(body) };
  const refusal = await gateways
    .fetch(`/streams/${id}/${action}`, options)
    .then(() => '', reasonOf);
  need('#break-trouble', HTMLElement).textContent = refusal;
  return refusal === '';
}

/** The camera stays on if there is no break, or the stream would end while its owner is away. */
async function takeBreak() {
  const length_ms = Number(need('#breaks select', HTMLSelectElement).value);
  if (!(await control('break', { length_ms })) || !onAir) return;

  stop();
}

async function keepReporting() {
  for (; ; await sleep(POLL_MS)) {
    /** @type {StreamStatus | null} */
    const stream = await gateways
      .fetch(`/streams/${id}`)
      .then((answer) => answer.json())
      .catch(() => null);
    if (stream?.state === 'ended') {
      source.stop();
      onAir = null;
      location.assign(`/watch/${id}`);
    }

    need('#breaks', HTMLElement).hidden = stream?.state !== 'live' || !!stream.on_break;
    need('#resume', HTMLElement).hidden = !stream?.on_break;

    const text = problem || (stream ? describe(stream) : 'The server is not responding.');
    const line = need('#sending', HTMLElement);
    if (line.textContent !== text) line.textContent = text;
  }
}

// Loading this page again must not post its form a second time.
history.replaceState(null, '', `/live/${id}`);

problem = whyUnable();
need('#sending', HTMLElement).textContent = problem;
if (!problem) {
  showButtons();
  need('#camera', HTMLElement).addEventListener('click', () => goLive('camera'));
  need('#screen', HTMLElement).addEventListener('click', () => goLive('screen'));
  need('#rehearse', HTMLElement).addEventListener('click', () => capture('camera'));
  need('#stop', HTMLElement).addEventListener('click', stop);
  need('#controls', HTMLElement).addEventListener('submit', confirmOnAir);
}
need('#call-break', HTMLElement).addEventListener('click', takeBreak);
need('#resume', HTMLElement).addEventListener('click', () => control('resume', {}));
window.addEventListener('beforeunload', (event) => onAir && event.preventDefault());

source.onEnded = stop;
source.onError = (/** @type {unknown} */ error) => {
  need('#device-trouble', HTMLElement).textContent = `Cannot use a device: ${reasonOf(error)}.`;
};
source.onReplaced = (/** @type {MediaStreamTrack} */ track) => {
  need('#device-trouble', HTMLElement).textContent = '';
  if (onAir) senders[track.kind]?.replaceTrack(track).catch(source.onError);
};

const chat = new Chat(`/videos/${id}`, gateways, need('video', HTMLVideoElement));
chat.isAtLiveEdge = true;
chat.isViewer = false;
chat.seek = () => window.open(`/watch/${id}`);
chat.follow(POLL_MS);
keepReporting();
