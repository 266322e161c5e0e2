//! The files that lie beside a video: subtitles, pictures, and the details that media centres and
//! yt-dlp write. Finding them, and reading them for an upload.

pub(crate) mod detail_files;
pub(crate) mod find;
pub(crate) mod info_json;
mod listing;
pub(crate) mod nfo;
mod pictures;
pub(crate) mod read;
mod series;
