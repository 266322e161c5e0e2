// The settings inside the player: audio, subtitles, quality, speed and chapters. They are plain
// menus, so that a phone shows its own picker.

import { need } from '../dom.js';
import { preferredLanguages, rememberLanguage } from './memory.js';

/** @import { Level, MediaPlaylist } from 'hls.js' */
/** @import { VideoInfo, Stream } from './stream.js' */

const SPEEDS = [0.5, 0.75, 1, 1.25, 1.5, 2];
const OFF = 'off';

/** @param {string | null | undefined} tag Such as `pt-BR`. */
const withoutRegion = (tag) => (tag ?? 'und').split('-')[0];

/**
 * The first ordinary track of a language, if possible of its region too.
 *
 * @param {MediaPlaylist[]} tracks
 * @param {string | null | undefined} tag
 */
export function inLanguage(tracks, tag) {
  if (!tag) return undefined;
  const fitting = tracks.filter(
    ({ lang, forced }) => !forced && withoutRegion(lang) === withoutRegion(tag),
  );
  return fitting.find(({ lang }) => lang === tag) ?? fitting.at(0);
}

/**
 * The position of the forced subtitles for this audio, or -1. An unknown language fits any other.
 *
 * @param {MediaPlaylist[]} subtitles
 * @param {MediaPlaylist | undefined} audio
 */
function forcedSubtitles(subtitles, audio) {
  const spoken = withoutRegion(audio?.lang);
  const same = subtitles.findIndex(({ lang, forced }) => forced && withoutRegion(lang) === spoken);
  if (same >= 0) return same;
  return subtitles.findIndex(
    ({ lang, forced }) => forced && [spoken, withoutRegion(lang)].includes('und'),
  );
}

/**
 * Makes a menu, which is shown unless there is nothing to choose.
 *
 * @param {string} name
 * @param {string[]} options
 * @param {(at: number) => void} choose
 */
function addMenu(name, options, choose) {
  const menu = Object.assign(document.createElement('select'), { name });
  menu.append(...options.map((text) => new Option(text)));
  menu.addEventListener('change', () => choose(menu.selectedIndex));

  const label = document.createElement('label');
  label.append(name, menu);
  if (options.length > 1) need('#choices', HTMLElement).append(label);
  return menu;
}

/**
 * Offers the languages, and turns on the subtitles that the viewer prefers.
 *
 * @param {Stream} stream
 * @param {MediaPlaylist[]} audio
 * @param {MediaPlaylist[]} subtitles
 */
export function offerLanguages(stream, audio, subtitles) {
  const preferred = inLanguage(subtitles, preferredLanguages(stream.info).subtitles);
  // Until somebody has chosen subtitles, the forced ones follow the audio.
  let hasChosenSubtitles = preferred !== undefined;

  const audioNames = audio.map((track) => track.name);
  const audioMenu = addMenu('Audio', audioNames, (at) => {
    if (!hasChosenSubtitles) showSubtitles(forcedSubtitles(subtitles, audio[at]));
    stream.chooseAudio(audio[at]);
    rememberLanguage(stream.info, 'audio', audio[at].lang);
  });
  audioMenu.value = stream.audio?.name ?? '';

  const subtitleNames = ['Off', ...subtitles.map((track) => track.name)];
  const subtitleMenu = addMenu('Subtitles', subtitleNames, (at) => {
    hasChosenSubtitles = true;
    stream.chooseSubtitles(at - 1);
    const isOff = at === 0 || subtitles[at - 1].forced;
    rememberLanguage(stream.info, 'subtitles', isOff ? OFF : subtitles[at - 1].lang);
  });

  /** @param {number} at */
  const showSubtitles = (at) => {
    stream.chooseSubtitles(at);
    subtitleMenu.selectedIndex = at + 1;
  };
  const firstAt = preferred
    ? subtitles.indexOf(preferred)
    : forcedSubtitles(subtitles, stream.audio);
  if (firstAt >= 0) showSubtitles(firstAt);
}

/** @param {Stream} stream */
export function offerQualities(stream) {
  /** @param {Level} level */
  const describe = ({ width, height, averageBitrate }) =>
    `${width}×${height}, ${(averageBitrate / 1e6).toFixed(1)} Mbit/s`;

  const { qualities } = stream;
  if (qualities.length < 2) return;
  addMenu('Quality', ['Automatic', ...qualities.map(describe)], (at) =>
    stream.chooseQuality(qualities[at - 1]),
  );
}

/** @param {HTMLVideoElement} video */
export function offerSpeeds(video) {
  const names = SPEEDS.map((speed) => (speed === 1 ? 'Normal' : `${speed}×`));
  const menu = addMenu('Speed', names, (at) => {
    video.playbackRate = SPEEDS[at];
    // The next episode begins with this one.
    video.defaultPlaybackRate = SPEEDS[at];
  });
  menu.selectedIndex = SPEEDS.indexOf(video.defaultPlaybackRate);
}

/**
 * Seeks to the chapter that is chosen, and shows the one that is playing.
 *
 * @param {HTMLVideoElement} video
 * @param {VideoInfo} info
 * @param {AbortSignal} signal
 */
export function offerChapters(video, { chapters }, signal) {
  const starts = chapters.map((chapter) => chapter.startMs / 1000);
  const labels = chapters.map((chapter) => chapter.label);
  const menu = addMenu('Chapter', labels, (at) => {
    video.currentTime = starts[at];
  });

  const follow = () => {
    // A seek may end on the frame before the start.
    const playing = starts.findLastIndex((start) => start <= video.currentTime + 0.1);
    if (playing !== menu.selectedIndex) menu.selectedIndex = playing;
  };
  video.addEventListener('timeupdate', follow, { signal });
}
