//! Audio, subtitles, chapters and dates as real files have them, and making the tracks of stored
//! videos anew. `tests/browser/audio.test.js` and `tracks.test.js` play them in Chromium.

mod captions;
mod checks;
mod details;
mod edited;
mod folders;
mod library;
mod reprocess;
mod subtitles;
