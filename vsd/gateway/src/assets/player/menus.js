// What the menus of the player offer: audio, subtitles, quality, speed and chapters.

import { Choice } from './choice.js';
import { preferredLanguages, rememberLanguage } from './memory.js';

/** @import { Level, MediaPlaylist } from 'hls.js' */
/** @import { VideoInfo, Stream } from './stream.js' */

const SPEEDS = [0.125, 0.25, 0.5, 0.75, 1, 1.25, 1.5, 2];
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
  const audioMenu = new Choice('audio', 'Audio', audioNames, (at) => {
    if (!hasChosenSubtitles) showSubtitles(forcedSubtitles(subtitles, audio[at]));
    stream.chooseAudio(audio[at]);
    rememberLanguage(stream.info, 'audio', audio[at].lang);
  });
  audioMenu.chosen = audioNames.indexOf(stream.audio?.name ?? '');

  const subtitleNames = ['Off', ...subtitles.map((track) => track.name)];
  const subtitleMenu = new Choice('subtitles', 'Subtitles', subtitleNames, (at) => {
    hasChosenSubtitles = true;
    stream.chooseSubtitles(at - 1);
    const isOff = at === 0 || subtitles[at - 1].forced;
    rememberLanguage(stream.info, 'subtitles', isOff ? OFF : subtitles[at - 1].lang);
  });

  /** @param {number} at */
  const showSubtitles = (at) => {
    stream.chooseSubtitles(at);
    subtitleMenu.chosen = at + 1;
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
  new Choice('settings', 'Quality', ['Automatic', ...qualities.map(describe)], (at) =>
    stream.chooseQuality(qualities[at - 1]),
  );
}

/** @param {HTMLVideoElement} video */
export function offerSpeeds(video) {
  const names = SPEEDS.map((speed) => (speed === 1 ? 'Normal' : `${speed}×`));
  const menu = new Choice('settings', 'Speed', names, (at) => {
    video.playbackRate = SPEEDS[at];
    // The next episode begins with this one.
    video.defaultPlaybackRate = SPEEDS[at];
  });
  menu.chosen = SPEEDS.indexOf(video.defaultPlaybackRate);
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
  const menu = new Choice('settings', 'Chapter', labels, (at) => {
    video.currentTime = starts[at];
  });

  const follow = () => {
    // A seek may end on the frame before the start.
    const playing = starts.findLastIndex((start) => start <= video.currentTime + 0.1);
    if (playing !== menu.chosen) menu.chosen = playing;
  };
  video.addEventListener('timeupdate', follow, { signal });
}
