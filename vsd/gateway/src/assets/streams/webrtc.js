// The exchange of offer and answer, which WHIP and WHEP share, and watching over WHEP.

import { sleep } from '../dom.js';

/** @import { Gateways } from '../player/gateways.js' */

const POLL_MS = 100;
const CONNECT_MS = 5000;
/** The first picture needs a keyframe, and OBS sends one every 8 s by default. */
const FIRST_PICTURE_MS = 15_000;
const STALL_MS = 4000;

/**
 * The server's address is in its answer, so the offer needs no candidates.
 *
 * @param {RTCPeerConnection} peer
 * @param {Gateways} gateways
 * @param {string} path
 * @param {(answer: string) => string} tune
 */
export async function negotiate(peer, gateways, path, tune = (answer) => answer) {
  // Without this, Chromium plays Opus in mono.
  const { sdp = '' } = await peer.createOffer();
  const body = sdp.replaceAll('useinbandfec=1', 'useinbandfec=1;stereo=1');
  await peer.setLocalDescription({ type: 'offer', sdp: body });

  const answer = await gateways.fetch(path, { method: 'POST', body });
  await peer.setRemoteDescription({ type: 'answer', sdp: tune(await answer.text()) });
}

/**
 * Calls `show` once there is a picture. It returns when pictures stop, or none comes.
 *
 * @param {Gateways} gateways
 * @param {string} path
 * @param {AbortSignal} signal
 * @param {(media: MediaStream) => void} show
 */
export async function watchOverWebRtc(gateways, path, signal, show) {
  const peer = new RTCPeerConnection({ bundlePolicy: 'max-bundle' });
  const [video, audio] = ['video', 'audio'].map(
    (kind) => peer.addTransceiver(kind, { direction: 'recvonly' }).receiver,
  );

  try {
    await negotiate(peer, gateways, path);
    let pictures = 0;
    let lastAt = performance.now();
    const patienceMs = () => {
      if (pictures > 0) return STALL_MS;
      return peer.connectionState === 'connected' ? FIRST_PICTURE_MS : CONNECT_MS;
    };

    do {
      await sleep(POLL_MS);
      const decoded = await picturesDecoded(video);
      if (signal.aborted) return;
      if (pictures === 0 && decoded > 0) show(new MediaStream([video.track, audio.track]));
      if (decoded > pictures) lastAt = performance.now();
      pictures = Math.max(pictures, decoded);
    } while (performance.now() - lastAt < patienceMs());
  } finally {
    peer.close();
  }
}

/** @param {RTCRtpReceiver} receiver */
async function picturesDecoded(receiver) {
  const reports = [...(await receiver.getStats()).values()];
  return reports.find((report) => report.type === 'inbound-rtp')?.framesDecoded ?? 0;
}
