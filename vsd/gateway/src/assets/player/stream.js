// Feeds one video to the video element with hls.js, from whichever gateway answers.

import { need, RETRY_MS } from '../dom.js';
import { Gaps } from './gaps.js';
import { Gateways } from './gateways.js';
import { NetworkMeter, SAMPLE_MS } from './network.js';
import {
  bestStoredAt,
  bufferedUntil,
  hasAc3,
  isHevc,
  isUnfinished,
  levelInTime,
  levelsToPlay,
  levelsWithin,
  meanBitrateOf,
  trackOf,
  updateProgress,
} from './qualities.js';

/** @import { default as HlsPlayer, ErrorData, Level, MediaPlaylist } from 'hls.js' */

/**
 * What the server says of a video.
 *
 * @typedef {object} VideoInfo
 * @property {string} title
 * @property {string} base What the URLs of its files begin with.
 * @property {string} poster
 * @property {string[]} gateways The origins of other gateways.
 * @property {string | null} storyboard
 * @property {{startMs: number, label: string}[]} chapters
 * @property {Mark[]} marks
 * @property {MarkKind[] | null} skips What the viewer skips without being asked. It is null if nothing is remembered.
 * @property {number} positionMs Where the viewer has left it.
 * @property {number} durationMs
 * @property {number} lookupMsMax Whoever begins elsewhere has to watch for this long to lose that place.
 * @property {boolean} isRemembered Whether the library keeps the viewer's position and choices.
 * @property {TrackMenus} tracks
 * @property {boolean} isUpright
 * @property {boolean} needsConversion Whether some browsers need a rendition that it has not got.
 */

/**
 * The audio and the subtitles, by their names in the playlist.
 *
 * @typedef {object} TrackMenus
 * @property {MenuTrack[]} audio
 * @property {MenuTrack[]} subtitles
 * @property {string | null} preferredAudio
 * @property {string | null} preferredSubtitles
 * @property {string | null} forcedWithoutAudio The subtitles that show by themselves in a silent video.
 */

/**
 * @typedef {object} MenuTrack
 * @property {string} name
 * @property {string | null} choice What is remembered of somebody who chooses it.
 * @property {string} [forcedSubtitles] Those that show by themselves with this audio.
 */

/** @typedef {'intro' | 'recap' | 'credits' | 'sponsor'} MarkKind */
/** @typedef {{kind: MarkKind, startMs: number, endMs: number}} Mark */

/** The class of hls.js, which its script has put there. */
export const Hls = /** @type {typeof HlsPlayer} */ (Reflect.get(window, 'Hls'));

export const NO_ANSWER = 'The server is not responding. Retrying…';
const NOT_MADE = 'This part of the video is not available right now. Retrying…';
/** A video that changes more often than this is gone. */
const CHANGE_MS_MIN = 10_000;
const PROGRESS_POLL_MS = 20_000;
/** A video that stalls with less than this left to load has been loaded to its end. */
const LAST_MOMENT_S = 0.25;
/** With less than this in the buffer, a network that is slower than the video is a problem. */
const LOW_BUFFER_S = 10;
/** A smaller size is played for at least this long. The time doubles with each change to it. */
const SMALL_MS_MIN = 30_000;
/** The network has recovered once it is this many times as fast as the video needs. */
const RECOVERY_FACTOR = 1.5;

/**
 * Why a smaller size is played.
 *
 * @typedef {object} SlowNetwork
 * @property {number} bitsPerS What the network has delivered.
 * @property {number} neededBitsPerS What the lowest of the usual qualities needs.
 * @property {number} untilMs The earliest time to return to those.
 */

/** @param {string} text An empty one hides the message. */
export function showTrouble(text) {
  Object.assign(need('#trouble', HTMLElement), { textContent: text, hidden: !text });
}

/**
 * Says that this browser cannot play the video. Call it only after a refusal, since many browsers support extra codecs.
 *
 * @param {VideoInfo} info
 */
export function showRefusal(info) {
  const advice = info.needsConversion
    ? 'It will play here once it has been converted. Until then, try another browser.'
    : 'Try another browser, or a player such as VLC.';
  showTrouble(`This browser cannot play the video. ${advice}`);
}

/**
 * Ends a track whose last piece arrives before the chosen audio has begun to play.
 *
 * hls.js ends no track until then. But the browser completes a seek to the last frames only once the
 * tracks have ended, so each would wait for the other.
 *
 * @param {HlsPlayer} hls
 */
function endTracksDuringAudioSwitch(hls) {
  let isSwitching = false;
  hls.on(Hls.Events.AUDIO_TRACK_SWITCHING, () => {
    isSwitching = true;
  });
  hls.on(Hls.Events.AUDIO_TRACK_SWITCHED, () => {
    isSwitching = false;
  });

  hls.on(Hls.Events.FRAG_BUFFERED, (_, { frag }) => {
    if (!isSwitching || !frag.endList) return;
    for (const type of /** @type {const} */ (['video', 'audio'])) {
      if (frag.elementaryStreams[type]) hls.trigger(Hls.Events.BUFFER_EOS, { type });
    }
  });
}

/** One video and the tracks that are chosen. Its player is replaced when a codec changes. */
export class Stream {
  /** @type {MediaPlaylist | undefined} */
  audio;
  /** @type {MediaPlaylist[]} One for each language, in the best codec that this browser has. */
  audioTracks = [];
  /** @type {Level[]} */
  qualities = [];
  /** @type {string | undefined} The name of a track. Without one, the quality is automatic. */
  #quality;
  /** HEVC or AC-3 has failed here, or is too much for the network. */
  #avoidsSource = false;
  #hasStalled = false;
  #meter = new NetworkMeter();
  /** @type {SlowNetwork | undefined} It is set while `small.m3u8` is played. */
  #slowNetwork;
  #smallMsMin = SMALL_MS_MIN;
  /** When the library may be asked for smaller sizes again. */
  #nextAskMs = 0;
  #gaps = new Gaps();
  #changedAtMs = -Infinity;
  /** @type {XMLHttpRequest | undefined} */
  #audioRequest;
  /** -1 is off. */
  #subtitlesAt = -1;

  /**
   * @param {HTMLVideoElement} video
   * @param {VideoInfo} info
   * @param {number} start In seconds.
   * @param {(audio: MediaPlaylist[]) => MediaPlaylist | undefined} pickAudio
   * @param {AbortSignal} signal
   */
  constructor(video, info, start, pickAudio, signal) {
    this.video = video;
    this.info = info;
    this.gateways = new Gateways(info.gateways);
    this.pickAudio = pickAudio;

    // This has to come before hls.js hears of a seek.
    video.addEventListener('seeking', () => this.#keepPace(video.currentTime), { signal });
    video.addEventListener('seeking', () => this.#askForAudio(video.currentTime), { signal });
    video.addEventListener('error', () => video.error && this.#giveUpSource(), { signal });
    signal.addEventListener('abort', () => this.hls.destroy());
    this.hls = this.#load(start);

    const poll = setInterval(() => this.#askForProgress(), PROGRESS_POLL_MS);
    signal.addEventListener('abort', () => clearInterval(poll));
    const sampling = setInterval(() => this.#followNetwork(), SAMPLE_MS);
    signal.addEventListener('abort', () => clearInterval(sampling));
  }

  /** @param {Level | undefined} quality */
  chooseQuality(quality) {
    this.#quality = quality && trackOf(quality);
    if (quality && isHevc(quality)) this.#avoidsSource = false;

    const fitting = levelsToPlay(this.#usable(this.qualities), this.#quality);
    if (this.#slowNetwork || !fitting.every((level) => this.hls.levels.includes(level))) {
      this.#slowNetwork = undefined;
      this.#reload();
      return;
    }
    this.hls.nextLevel = this.#chosenAt();
    this.#keepPace(this.video.currentTime);
  }

  /** @param {number} at */
  chooseSubtitles(at) {
    this.#subtitlesAt = at;
    this.hls.subtitleDisplay = at >= 0;
    this.hls.subtitleTrack = at;
  }

  /** @param {MediaPlaylist} audio */
  chooseAudio(audio) {
    const before = this.audio;
    this.audio = this.audioTracks.find(({ name }) => name === audio.name) ?? audio;
    if (this.audio.groupId === before?.groupId) this.hls.setAudioOption({ name: audio.name });
    else this.#reload();
  }

  #reload() {
    const { paused, currentTime } = this.video;
    const start = currentTime || Math.max(this.hls.config.startPosition, 0);
    this.hls.destroy();
    this.hls = this.#load(start);
    if (!paused) this.video.addEventListener('canplay', () => play(this.video), { once: true });
  }

  /** @param {number} start */
  #load(start) {
    const hls = new Hls({
      enableWorker: false,
      // Closed captions come as a subtitle track.
      enableCEA708Captions: false,
      backBufferLength: 60,
      startPosition: start || -1,
      xhrSetup: (request, url) => this.#open(request, url),
    });
    // Tests and the console of the browser find the player here.
    Reflect.set(this.video, 'hls', hls);

    hls.subtitleDisplay = this.#subtitlesAt >= 0;
    hls.on(Hls.Events.MANIFEST_PARSED, (_, { audioTracks }) => {
      this.#applyChoices(hls, audioTracks);
      this.#keepPace(start);
      this.#addSeekBarTracks();
    });
    hls.on(Hls.Events.SUBTITLE_TRACKS_UPDATED, () => {
      // Right after this event hls.js selects a track itself, so ours has to come later.
      if (this.#subtitlesAt >= 0) queueMicrotask(() => this.chooseSubtitles(this.#subtitlesAt));
    });
    hls.on(Hls.Events.FRAG_BUFFERED, () => {
      if (!this.video.error) showTrouble(this.#gaps.notice);
      this.#keepPace(this.video.currentTime || start);
    });
    endTracksDuringAudioSwitch(hls);
    hls.on(Hls.Events.ERROR, (_, error) => {
      // hls.js goes on using a player during this event, so it is replaced only afterwards.
      queueMicrotask(() => hls === this.hls && this.#meetError(hls, error));
    });

    this.video.replaceChildren();
    hls.loadSource(this.#playlistUrl());
    hls.attachMedia(this.video);

    // A receiver of AirPlay cannot read the buffer of hls.js, and takes this second source.
    const src = `${this.info.base}/all.m3u8`;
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
    const usable = this.#usable(hls.levels);
    const decoded = audioTracks.filter(
      ({ groupId, attrs }) =>
        !attrs['X-STAND-IN'] && usable.some((it) => it.hasAudioGroup(groupId)),
    );
    this.audioTracks = decoded.filter(
      (track) => track === decoded.find(({ name }) => name === track.name),
    );
    this.audio =
      this.audioTracks.find(({ name }) => name === this.audio?.name) ??
      this.pickAudio(this.audioTracks);
    if (this.audio) hls.config.audioPreference = { name: this.audio.name };

    this.qualities = hls.levels.filter(
      (level) => !this.audio || level.hasAudioGroup(this.audio.groupId),
    );
    const played = this.#slowNetwork
      ? levelsWithin(this.#usable(this.qualities), this.#slowNetwork.bitsPerS)
      : levelsToPlay(this.#usable(this.qualities), this.#quality);
    for (const level of hls.levels.filter((level) => !played.includes(level))) {
      hls.removeLevel(hls.levels.indexOf(level));
    }

    // hls.js would try the smallest level first, and have it made for nothing.
    const storedAt = bestStoredAt(hls.levels);
    if (this.#chosenAt() >= 0) this.#pinLevel(this.#chosenAt());
    else if (storedAt >= 0 && hls.levels.some(isUnfinished)) hls.startLevel = storedAt;
  }

  /** @param {Level[]} levels */
  #usable(levels) {
    const converted = levels.filter((level) => !isHevc(level) && !hasAc3(level));
    return this.#avoidsSource && converted.length > 0 ? converted : levels;
  }

  #chosenAt() {
    return this.hls.levels.findIndex((level) => trackOf(level) === this.#quality);
  }

  /** @param {number} at */
  #pinLevel(at) {
    this.hls.startLevel = at;
    this.hls.loadLevel = at;
  }

  /**
   * Chooses the size of the next piece, if that has to be made first.
   *
   * @param {number} timeS
   */
  #keepPace(timeS) {
    const { levels, manualLevel } = this.hls;
    if (this.#chosenAt() >= 0 || !levels.some(isUnfinished)) return;

    const nextS = bufferedUntil(this.video.buffered, timeS);
    const at = levelInTime(levels, {
      nextS,
      bufferedS: nextS - timeS,
      levelAt: bestStoredAt(levels) >= 0 ? this.hls.loadLevel : manualLevel,
      hasStalled: this.#hasStalled,
    });

    // Beside stored levels, hls.js goes by bandwidth, and only must not outrun the workers.
    const storedAt = bestStoredAt(levels);
    if (storedAt >= 0) this.hls.autoLevelCapping = Math.max(at, storedAt);
    else if (at !== manualLevel) this.#pinLevel(at);
  }

  /**
   * After a seek, hls.js may ask for the audio only once it has the video. The workers can make both at
   * once, and hls.js then finds the audio in the browser's cache.
   *
   * @param {number} timeS
   */
  #askForAudio(timeS) {
    this.#audioRequest?.abort();
    const { levels, audioTracks, audioTrack } = this.hls;
    const piece = audioTracks[audioTrack]?.details?.fragments.find(({ end }) => timeS < end);
    if (!piece || !levels.some(isUnfinished)) return;

    this.#audioRequest = new XMLHttpRequest();
    this.gateways.open(this.#audioRequest, piece.url);
    this.#audioRequest.send();
  }

  async #askForProgress() {
    const { levels } = this.hls;
    if (this.video.paused || !levels.some(isUnfinished)) return;

    try {
      const answer = await this.gateways.fetch(this.#playlistUrl());
      updateProgress(levels, await answer.text());
    } catch {
      // The player goes on by the old figures, and reports a library that does not answer.
    }
  }

  #playlistUrl() {
    return `${this.info.base}/${this.#slowNetwork ? 'small' : 'all'}.m3u8`;
  }

  /**
   * Turns to a smaller size while the network cannot carry the lowest quality, and back when it can.
   * Both take a new player, since a browser keeps the rotation that it has started with.
   */
  #followNetwork() {
    const { buffered, currentTime, playbackRate } = this.video;
    const bufferedS = bufferedUntil(buffered, currentTime) - currentTime;
    const bitsPerS = this.#meter.sample(bufferedS < LOW_BUFFER_S);

    if (this.#slowNetwork) {
      const { neededBitsPerS, untilMs } = this.#slowNetwork;
      const hasRecovered = this.hls.bandwidthEstimate > neededBitsPerS * RECOVERY_FACTOR;
      if (!hasRecovered || performance.now() < untilMs || this.video.paused) return;
      this.#slowNetwork = undefined;
      this.#reload();
    } else if (bitsPerS !== undefined && !this.#quality && this.hls.levels.length > 0) {
      // A size that the workers are too slow for is not among the levels, and is no help.
      const stored = this.qualities.filter((level) => !isUnfinished(level));
      const bitrates = [...this.hls.levels, ...stored].map(meanBitrateOf);
      const neededBitsPerS = Math.min(...bitrates) * playbackRate;
      if (bitsPerS < neededBitsPerS) this.#turnToSmallerSize(bitsPerS, neededBitsPerS);
    }
  }

  /**
   * @param {number} bitsPerS
   * @param {number} neededBitsPerS
   */
  async #turnToSmallerSize(bitsPerS, neededBitsPerS) {
    if (performance.now() < this.#nextAskMs) return;
    this.#nextAskMs = performance.now() + PROGRESS_POLL_MS;

    // Without a smaller size or an answer, the player goes on as it is.
    const { hls } = this;
    const answer = await this.gateways.fetch(`${this.info.base}/small.m3u8`).catch(() => {});
    const isSamePlayer = hls === this.hls && Boolean(hls.url);
    if (!answer || !isSamePlayer || this.#quality) return;

    this.#slowNetwork = { bitsPerS, neededBitsPerS, untilMs: performance.now() + this.#smallMsMin };
    this.#smallMsMin *= 2;
    this.#reload();
  }

  /** Turns from HEVC and AC-3 to the renditions. Returns whether that has changed anything. */
  #giveUpSource() {
    const playsSource = this.hls.levels.some((level) => isHevc(level) || hasAc3(level));
    if (this.#avoidsSource || !playsSource) return false;

    this.#avoidsSource = true;
    this.#reload();
    return true;
  }

  /** The seek bar takes its pictures and its chapters from text tracks. */
  #addSeekBarTracks() {
    const { base, storyboard, chapters } = this.info;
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
    this.#meter.watch(request);
    this.gateways.open(request, url);
  }

  /**
   * @param {HlsPlayer} hls
   * @param {ErrorData} error
   */
  #meetError(hls, error) {
    if (this.#gaps.meet(error)) showTrouble(this.#gaps.notice);

    const { BUFFER_STALLED_ERROR, BUFFER_ADD_CODEC_ERROR } = Hls.ErrorDetails;
    const isStall = error.details === BUFFER_STALLED_ERROR && !this.video.seeking;
    this.#hasStalled ||= isStall;

    // hls.js misses the end of a track that is shorter than the others.
    const { buffered, currentTime, duration } = this.video;
    if (isStall && duration - bufferedUntil(buffered, currentTime) < LAST_MOMENT_S) {
      hls.trigger(Hls.Events.BUFFER_EOS, { type: null });
      return;
    }

    const isTooLarge =
      isStall &&
      !this.#quality &&
      hls.levels.some((level) => isHevc(level) && level.bitrate > hls.bandwidthEstimate);
    const isRefused =
      error.details === BUFFER_ADD_CODEC_ERROR ||
      (error.fatal && error.type !== Hls.ErrorTypes.NETWORK_ERROR);
    if ((isTooLarge || isRefused) && this.#giveUpSource()) return;

    // If the smaller size cannot be made, the stored track still plays, though with pauses.
    const cannotBeMade = [404, 422, 503].includes(error.response?.code ?? 0);
    if (this.#slowNetwork && cannotBeMade) {
      this.#slowNetwork = undefined;
      this.#nextAskMs = performance.now() + this.#smallMsMin;
      this.#reload();
      return;
    }

    // A rendition gets other URLs when it begins again with another encoder.
    if (error.response?.code === 404 && performance.now() > this.#changedAtMs + CHANGE_MS_MIN) {
      this.#changedAtMs = performance.now();
      this.#reload();
    } else if (error.fatal) {
      this.#recover(hls, error);
    } else if (
      error.response?.code === 503 &&
      this.video.readyState < this.video.HAVE_FUTURE_DATA
    ) {
      showTrouble(NOT_MADE);
    }
  }

  /**
   * @param {HlsPlayer} hls
   * @param {ErrorData} error
   */
  #recover(hls, { type, response }) {
    if (type !== Hls.ErrorTypes.NETWORK_ERROR) {
      showRefusal(this.info);
    } else if (response?.code === 422) {
      showTrouble('The library cannot convert the video. Try a player such as VLC.');
    } else if (response?.code === 404) {
      showTrouble('The video has changed. Reload the page.');
    } else if (response?.code === 401 || response?.code === 403) {
      const hasLink = location.pathname.startsWith('/s/');
      showTrouble(
        hasLink ? 'The link is no longer valid.' : 'You were logged out. Reload the page.',
      );
    } else {
      showTrouble(response?.code === 503 ? NOT_MADE : NO_ANSWER);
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
