// What the page "Go live" captures: camera or screen, and a microphone that has a level and can be muted.

import { need } from '../dom.js';

const LEVEL_INTERVAL_MS = 100;
/** The level is shown in decibels, from this up to the loudest that can be sent. */
const LEVEL_DB_MIN = -60;
const CAMERA_SIZE = { width: 1280, height: 720 };

/** @typedef {'video' | 'audio'} Kind */

/** @type {Kind[]} */
const KINDS = ['video', 'audio'];

/** @param {Kind} kind */
const choiceOf = (kind) => need(`#${kind}input`, HTMLSelectElement);

/**
 * What to ask the browser for.
 *
 * @param {Kind} kind
 * @returns {MediaTrackConstraints}
 */
function wanted(kind) {
  const id = choiceOf(kind).value;
  return { ...(kind === 'video' && CAMERA_SIZE), ...(id && { deviceId: { exact: id } }) };
}

/** @param {MediaStreamConstraints} constraints */
const capture = (constraints) => navigator.mediaDevices.getUserMedia(constraints);

/** Captures camera and microphone, and falls back to the camera alone. */
function captureCamera() {
  const video = wanted('video');
  return capture({ video, audio: wanted('audio') }).catch(() => capture({ video }));
}

/** A lecture needs its speaker, unless the shared tab brings audio of its own. */
async function captureScreen() {
  const shared = await navigator.mediaDevices.getDisplayMedia({ video: true, audio: true });
  if (shared.getAudioTracks().length === 0) {
    const voice = await capture({ audio: wanted('audio') }).catch(() => null);
    for (const track of voice?.getAudioTracks() ?? []) shared.addTrack(track);
  }
  return shared;
}

export class Source {
  /** @type {MediaStream | null} */
  media = null;
  isScreen = false;
  /** @type {(track: MediaStreamTrack) => void} Another device has taken the place of one in use. */
  onReplaced = () => {};
  /** @type {() => void} The picture has ended by itself, as when a camera is unplugged. */
  onEnded = () => {};
  /** @type {(error: unknown) => void} */
  onError = () => {};

  /** Whether the microphone is muted. Survives a change of device, so that a user is never unmuted by accident. */
  #isMuted = false;
  /** Counts starts and stops, each of which supersedes a capture that still waits for the user's permission. */
  #requests = 0;
  #stopLevel = () => {};

  constructor() {
    for (const kind of KINDS) {
      choiceOf(kind).addEventListener('change', () => {
        this.#replace(kind)
          .catch((error) => this.onError(error))
          .then(() => this.#listDevices());
      });
    }
    need('#mute', HTMLElement).addEventListener('click', () => {
      this.#isMuted = !this.#isMuted;
      this.#applyMute();
    });
    navigator.mediaDevices?.addEventListener('devicechange', () => this.#listDevices());
  }

  /**
   * Returns what it has captured, unless it was overruled. What is captured so far goes on if this fails.
   *
   * @param {'camera' | 'screen'} what
   */
  async start(what) {
    const request = ++this.#requests;
    const captured = await (what === 'screen' ? captureScreen() : captureCamera());
    if (request !== this.#requests) {
      for (const track of captured.getTracks()) track.stop();
      return null;
    }

    this.stop();
    this.media = captured;
    this.isScreen = what === 'screen';
    this.#useTracks();
    return captured;
  }

  stop() {
    this.#requests++;
    for (const track of this.media?.getTracks() ?? []) track.stop();
    this.media = null;
    this.#useTracks();
  }

  /** @param {Kind} kind */
  #trackOf(kind) {
    return this.media?.getTracks().find((track) => track.kind === kind);
  }

  /** @param {Kind} kind */
  async #replace(kind) {
    const { media } = this;
    const [track] = (await capture({ [kind]: wanted(kind) })).getTracks();
    if (!media || media !== this.media) return track.stop();

    // The new one comes first, since a source without a running track counts as ended.
    const before = this.#trackOf(kind);
    media.addTrack(track);
    if (before) media.removeTrack(before);
    before?.stop();

    this.#useTracks();
    this.onReplaced(track);
  }

  /** A browser tells the names of its devices only once one of them is in use. */
  async #listDevices() {
    const devices = await navigator.mediaDevices.enumerateDevices();
    for (const kind of KINDS) {
      if (!this.media || (kind === 'video' && this.isScreen)) continue;

      const own = devices.filter((device) => device.kind === `${kind}input` && device.deviceId);
      const options = own.map(({ label, deviceId }) => new Option(label, deviceId));
      const track = this.#trackOf(kind);
      const isRunning = track?.readyState === 'live';
      const inUse = options.find(
        ({ value }) => isRunning && value === track.getSettings().deviceId,
      );

      // No device may look chosen while it is not captured.
      const chosen = inUse ?? new Option(isRunning ? track.label : 'None', '');
      choiceOf(kind).replaceChildren(...(inUse ? options : [chosen, ...options]));
      chosen.selected = true;
    }
  }

  /** Follows a change of the tracks. */
  #useTracks() {
    const { media } = this;
    this.#applyMute();
    Object.assign(need('#studio video', HTMLVideoElement), { srcObject: media, hidden: !media });
    need('#devices', HTMLElement).hidden = !media;
    need('#camera-choice', HTMLElement).hidden = this.isScreen;

    const picture = this.#trackOf('video');
    if (picture) picture.onended = () => this.onEnded();

    const audio = this.#trackOf('audio');
    if (audio) audio.onended = () => this.#loseMicrophone();
    this.#stopLevel();
    this.#stopLevel = audio ? showLevel(audio) : () => {};

    if (media) this.#listDevices();
  }

  #loseMicrophone() {
    this.onError(new Error('the microphone was disconnected; choose another'));
    this.#listDevices();
  }

  #applyMute() {
    for (const track of this.media?.getAudioTracks() ?? []) track.enabled = !this.#isMuted;
    need('#mute', HTMLElement).textContent = this.#isMuted ? 'Muted: turn on audio' : 'Mute';
  }
}

/**
 * Keeps the meter at the peak of a track.
 *
 * @param {MediaStreamTrack} track
 * @returns {() => void} Ends it.
 */
function showLevel(track) {
  const meter = need('#level', HTMLMeterElement);
  const context = new AudioContext();
  const analyser = new AnalyserNode(context, { fftSize: 8192 });
  context.createMediaStreamSource(new MediaStream([track])).connect(analyser);

  const samples = new Float32Array(analyser.fftSize);
  const timer = setInterval(() => {
    analyser.getFloatTimeDomainData(samples);
    const peak = samples.reduce((most, sample) => Math.max(most, Math.abs(sample)), 0);
    meter.value = Math.max(0, 1 - (20 * Math.log10(peak)) / LEVEL_DB_MIN);
  }, LEVEL_INTERVAL_MS);

  return () => {
    clearInterval(timer);
    context.close();
    meter.value = 0;
  };
}
