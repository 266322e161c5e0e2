//! The files that lie beside a video: subtitles, pictures, and the details that media centres and
//! yt-dlp write. Finding them, and reading them for an upload.

pub mod detail_files;
pub mod find;
pub mod info_json;
mod listing;
pub mod nfo;
mod pictures;
pub mod read;
mod series;
pub mod takeout;
pub mod text;
