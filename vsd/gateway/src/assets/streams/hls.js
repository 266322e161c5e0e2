// Plays a stream over low-latency HLS.

import { Hls } from '../player/stream.js';

/** @import { Gateways } from '../player/gateways.js' */

/** After a stall, the player catches up by playing this much faster. */
const CATCH_UP_RATE = 1.2;

/**
 * @param {HTMLVideoElement} video
 * @param {Gateways} gateways
 * @param {string} url
 * @param {number | undefined} start In seconds. Without it, playing begins at the live edge.
 * @param {(isUndecodable: boolean) => void} onFailure
 * @returns {() => void} Ends it.
 */
export function playOverHls(video, gateways, url, start, onFailure) {
  if (!Hls.isSupported()) {
    video.src = `${url}&parts=false${start === undefined ? '' : `#t=${start}`}`;
    video.onerror = () => onFailure(false);
    return () => video.removeAttribute('src');
  }

  const hls = new Hls({
    enableWorker: false,
    backBufferLength: 60,
    startPosition: start ?? -1,
    maxLiveSyncPlaybackRate: CATCH_UP_RATE,
    xhrSetup: (request, requested) => gateways.open(request, requested),
  });
  // Tests and the console of the browser find the player here.
  Reflect.set(video, 'hls', hls);
  hls.on(Hls.Events.ERROR, (_, { fatal, details }) => {
    if (fatal) onFailure(details === Hls.ErrorDetails.MANIFEST_INCOMPATIBLE_CODECS_ERROR);
  });

  hls.loadSource(url);
  hls.attachMedia(video);
  return () => hls.destroy();
}
