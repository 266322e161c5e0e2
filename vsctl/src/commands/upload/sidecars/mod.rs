//! Subtitles and posters that lie beside a video: finding them, and reading them for an upload.

pub(crate) mod find;
pub(crate) mod nfo;
pub(crate) mod read;
