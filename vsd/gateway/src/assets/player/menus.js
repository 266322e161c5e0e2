// What the menus of the player offer: audio, subtitles, quality, speed and chapters.

import { Choice } from './choice.js';
import { rememberChoice } from './memory.js';

/** @import { Level, MediaPlaylist } from 'hls.js' */
/** @import { MenuTrack, VideoInfo, Stream } from './stream.js' */

const SPEEDS = [0.125, 0.25, 0.5, 0.75, 1, 1.25, 1.5, 2];
const OFF = 'off';

/**
 * @param {MenuTrack[]} listed
 * @param {MediaPlaylist | undefined} track
 */
const entryOf = (listed, track) => listed.find(({ name }) => name === track?.name);

/**
 * Offers the languages, and turns on the subtitles that the viewer prefers.
 *
 * @param {Stream} stream
 * @param {MediaPlaylist[]} audio
 * @param {MediaPlaylist[]} subtitles
 */
export function offerLanguages(stream, audio, subtitles) {
  const { info } = stream;
  const { tracks } = info;
  // Until somebody has chosen subtitles, the forced ones follow the audio.
  let hasChosenSubtitles = tracks.preferredSubtitles !== null;

  const audioNames = audio.map((track) => track.name);
  const audioMenu = new Choice('audio', 'Audio', audioNames, (at) => {
    const entry = entryOf(tracks.audio, audio[at]);
    if (!hasChosenSubtitles) showSubtitles(entry?.forcedSubtitles);
    stream.chooseAudio(audio[at]);
    rememberChoice(info, 'audio', entry?.choice);
  });
  audioMenu.chosen = audioNames.indexOf(stream.audio?.name ?? '');

  const subtitleNames = ['Off', ...subtitles.map((track) => track.name)];
  const subtitleMenu = new Choice('subtitles', 'Subtitles', subtitleNames, (at) => {
    hasChosenSubtitles = true;
    stream.chooseSubtitles(at - 1);
    const choice = at === 0 ? OFF : entryOf(tracks.subtitles, subtitles[at - 1])?.choice;
    rememberChoice(info, 'subtitles', choice);
  });

  /** @param {string | null | undefined} wanted */
  const showSubtitles = (wanted) => {
    const at = subtitles.findIndex(({ name }) => name === wanted);
    stream.chooseSubtitles(at);
    subtitleMenu.chosen = at + 1;
  };
  const forced = stream.audio
    ? entryOf(tracks.audio, stream.audio)?.forcedSubtitles
    : tracks.forcedWithoutAudio;
  const first = tracks.preferredSubtitles ?? forced;
  if (first) showSubtitles(first);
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
