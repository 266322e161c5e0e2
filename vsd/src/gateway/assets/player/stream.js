// Feeds one video to the video element with hls.js, from whichever gateway answers.

import { need, RETRY_MS } from '../dom.js';
import { Gateways } from './gateways.js';

/** @import { default as HlsPlayer, ErrorData, MediaPlaylist } from 'hls.js' */

/**
 * What the server says of a video.
 *
 * @typedef {object} Film
 * @property {string} base What the URLs of its files begin with.
 * @property {string} poster
 * @property {string[]} gateways The origins of other gateways.
 * @property {string | null} storyboard
 * @property {{startMs: number, label: string}[]} chapters
 * @property {number} positionMs Where the viewer has left it.
 * @property {number} durationMs
 * @property {Languages | null} languages It is null if nothing is remembered for the viewer.
 * @property {boolean} isUpright
 * @property {boolean} needsConversion Whether some browsers need a rendition that it has not got.
 */

/** @typedef {{audio?: string | null, subtitles?: string | null}} Languages */

/** The class of hls.js, which its script has put there. */
export const Hls = /** @type {typeof HlsPlayer} */ (Reflect.get(window, 'Hls'));

const NO_ANSWER = 'The library does not answer. Trying again…';

/** @param {string} text An empty one hides the message. */
export function showTrouble(text) {
  Object.assign(need('#trouble', HTMLElement), { textContent: text, hidden: !text });
}

/**
 * This is said only once the browser has refused the video, since many decode more than most do.
 *
 * @param {Film} film
 */
export function showRefusal(film) {
  const advice = film.needsConversion
    ? 'It plays here once the library has converted it. Until then, try another browser.'
    : 'Try another browser, or a player such as VLC.';
  showTrouble(`This browser cannot play the video. ${advice}`);
}

/** One video and the tracks that are chosen. Its player is replaced when the audio codec changes. */
export class Stream {
  /** @type {MediaPlaylist | undefined} */
  audio;
  /** -1 is automatic. */
  #qualityAt = -1;
  /** -1 is off. */
  #subtitlesAt = -1;

  /**
   * @param {HTMLVideoElement} video
   * @param {Film} film
   * @param {number} start In seconds.
   * @param {(audio: MediaPlaylist[]) => MediaPlaylist | undefined} pickAudio
   */
  constructor(video, film, start, pickAudio) {
    this.video = video;
    this.film = film;
    this.gateways = new Gateways(film.gateways);
    this.pickAudio = pickAudio;
    this.hls = this.#load(start);
  }

  /** @param {number} at */
  chooseQuality(at) {
    this.#qualityAt = at;
    this.hls.nextLevel = at;
  }

  /** @param {number} at */
  chooseSubtitles(at) {
    this.#subtitlesAt = at;
    this.hls.subtitleDisplay = at >= 0;
    this.hls.subtitleTrack = at;
  }

  /** @param {MediaPlaylist} audio */
  chooseAudio(audio) {
    const isSameCodec = audio.groupId === this.audio?.groupId;
    this.audio = audio;
    if (isSameCodec) {
      this.hls.setAudioOption({ name: audio.name });
      return;
    }

    const { paused, currentTime } = this.video;
    this.hls.destroy();
    this.hls = this.#load(currentTime);
    if (!paused) this.video.addEventListener('canplay', () => play(this.video), { once: true });
  }

  /** @param {number} start */
  #load(start) {
    const hls = new Hls({
      enableWorker: false,
      backBufferLength: 60,
      startPosition: start || -1,
      xhrSetup: (request, url) => this.#open(request, url),
    });
    // Tests and the console of the browser find the player here.
    Reflect.set(this.video, 'hls', hls);

    hls.subtitleDisplay = this.#subtitlesAt >= 0;
    hls.on(Hls.Events.MANIFEST_PARSED, (_, { audioTracks }) => {
      this.#applyChoices(hls, audioTracks);
      this.#addSeekBarTracks();
    });
    hls.on(Hls.Events.SUBTITLE_TRACKS_UPDATED, () => {
      // Right after this event hls.js selects a track itself, so ours has to come later.
      if (this.#subtitlesAt >= 0) queueMicrotask(() => this.chooseSubtitles(this.#subtitlesAt));
    });
    hls.on(Hls.Events.FRAG_BUFFERED, () => this.video.error || showTrouble(''));
    hls.on(Hls.Events.ERROR, (_, error) => error.fatal && this.#recover(hls, error));

    const src = `${this.film.base}/master.m3u8`;
    this.video.replaceChildren();
    hls.loadSource(src);
    hls.attachMedia(this.video);

    // A receiver of AirPlay cannot read the buffer of hls.js, and takes this second source.
    const type = 'application/vnd.apple.mpegurl';
    this.video.append(Object.assign(document.createElement('source'), { src, type }));
    this.video.disableRemotePlayback = false;
    return hls;
  }

  /**
   * The playlist has an audio group for each codec, and lists each quality once for every group.
   * hls.js does not change between such groups while it plays, so it gets one group only.
   *
   * @param {HlsPlayer} hls
   * @param {MediaPlaylist[]} audioTracks
   */
  #applyChoices(hls, audioTracks) {
    this.audio ??= this.pickAudio(audioTracks);
    if (this.audio) {
      const { name, groupId } = this.audio;
      const ofOtherGroups = hls.levels.filter((level) => !level.hasAudioGroup(groupId));
      for (const level of ofOtherGroups) hls.removeLevel(hls.levels.indexOf(level));
      hls.config.audioPreference = { name };
    }
    if (this.#qualityAt >= 0) hls.loadLevel = this.#qualityAt;
  }

  /** The seek bar takes its pictures and its chapters from text tracks. */
  #addSeekBarTracks() {
    const { base, storyboard, chapters } = this.film;
    const wanted = [];
    if (storyboard) wanted.push({ kind: 'metadata', label: 'thumbnails', src: storyboard });
    if (chapters.length > 0) wanted.push({ kind: 'chapters', src: `${base}/chapters.vtt` });

    for (const attributes of wanted) {
      const element = Object.assign(document.createElement('track'), { default: true }, attributes);
      this.video.append(element);
      element.track.mode = 'hidden';
    }
  }

  /**
   * @param {XMLHttpRequest} request
   * @param {string} url
   */
  #open(request, url) {
    request.addEventListener('error', () => {
      if (this.video.readyState < this.video.HAVE_FUTURE_DATA) showTrouble(NO_ANSWER);
    });
    this.gateways.open(request, url);
  }

  /**
   * @param {HlsPlayer} hls
   * @param {ErrorData} error
   */
  #recover(hls, { type, response }) {
    if (type !== Hls.ErrorTypes.NETWORK_ERROR) {
      showRefusal(this.film);
    } else if (response?.code === 404) {
      showTrouble('The video has changed. Load the page again.');
    } else if (response?.code === 401 || response?.code === 403) {
      showTrouble('You were logged out, or the link has ended. Load the page again.');
    } else {
      showTrouble(NO_ANSWER);
      setTimeout(() => {
        // A player that was replaced meanwhile has no URL.
        if (!hls.url) return;
        if (hls.levels.length > 0)
          hls.startLoad(this.video.currentTime || hls.config.startPosition);
        else hls.loadSource(hls.url);
      }, RETRY_MS);
    }
  }
}

/**
 * A browser may want a tap first. The button for that is on the screen then.
 *
 * @param {HTMLVideoElement} video
 */
export const play = (video) => video.play().catch(() => {});
