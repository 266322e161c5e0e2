//! Reads the index of an MP4 in a confined child, which is this program started again (SEC-1).
//!
//! The child reads the content of a `moov` box from its standard input, and answers with its samples and its report.

use std::io::{self, Read, Write};

use bytes::Bytes;
use vs_core::codec;
use vsd_base::{boxed, config::MediaConfig};
use vsd_core_media::upload::{
    ordinary::{IndexFacts, read_index},
    remux::{table::INDEX_BYTES_MAX, unusual::Unusual},
};

use super::{
    child::{ANSWER_BYTES_MAX, output_of_own_child},
    limits::confine_this_process,
};

/// The only argument of the child. It is no interface for users.
pub const CHILD_ARGUMENT: &str = "--internal-read-index";

type Answer = Result<IndexFacts, Unusual>;

/// Starts the child and waits for its answer. If it fails in any way, ffprobe and ffmpeg get the file.
#[boxed]
pub(crate) async fn read_in_child(media: &MediaConfig, index: Bytes) -> Answer {
    let answer = output_of_own_child(media, CHILD_ARGUMENT, index.into(), ANSWER_BYTES_MAX).await;
    let answer = answer.map_err(|error| Unusual(format!("its index was not read: {error:?}")))?;
    codec::decode(&answer).map_err(|error| Unusual(format!("its table is damaged: {error}")))?
}

/// The whole work of the child.
///
/// # Errors
/// When it cannot be confined, or the daemon has closed a pipe.
pub fn run_as_child() -> io::Result<()> {
    confine_this_process()?;
    let mut index = Vec::new();
    io::stdin().take(INDEX_BYTES_MAX as u64).read_to_end(&mut index)?;

    let answer: Answer = read_index(&index);
    let mut stdout = io::stdout();
    stdout.write_all(&codec::encode(&answer))?;
    stdout.flush()
}
