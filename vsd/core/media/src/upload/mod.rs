//! Upload processing: probe the file, convert its streams to tracks, cut segments, store chunks and
//! manifest parts, commit.
//!
//! Media files are untrusted input. Every length is checked before memory is allocated, and every
//! invalid value is an error with a readable reason.

pub(crate) mod audio_mix;
pub(crate) mod check;
pub(crate) mod colours;
pub(crate) mod convert;
pub(crate) mod cutter;
mod edit_list;
pub(crate) mod excerpt;
pub(crate) mod unplayable;

pub mod ffmpeg_args;
pub mod file_streams;
mod find_trim;
pub mod head_start;
pub mod host;
pub mod index;
pub mod lease;
mod lines;
mod naming;
pub mod ordinary;
pub(crate) mod original;

mod pack;
pub(crate) mod parts;
pub(crate) mod pass;
pub(crate) mod pixel_tags;
pub mod probe;
pub mod process;
pub mod remux;
mod remux_program;
mod rescue;
pub mod segment;
pub mod sidecar;
pub mod space;
pub mod state;
pub(crate) mod stored_part;
pub mod stored_track;
mod time_filters;
pub mod track_plan;
pub mod trim;
pub(crate) mod truncation;
pub mod upload_host;
pub mod warnings;
mod write_dedup;
pub mod writer;
