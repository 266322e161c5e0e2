//! Lists the samples of an MP4 in a confined child, which is this program started again (SEC-1).
//!
//! The child reads the content of a `moov` box from its standard input, and answers with its table.

use std::io::{self, Read, Write};

use bytes::Bytes;
use vs_core::codec;
use vsd_base::{boxed, config::MediaConfig};
use vsd_core_media::upload::remux::{
    index::list_samples,
    table::{INDEX_BYTES_MAX, SampleTable},
    unusual::Unusual,
};

use super::child::{ANSWER_BYTES_MAX, output_of_own_child};

/// The only argument of the child. It is no interface for users.
pub const CHILD_ARGUMENT: &str = "--internal-list-samples";

type Answer = Result<SampleTable, Unusual>;

/// Starts the child and waits for its table. If it fails in any way, ffmpeg gets the file.
#[boxed]
pub(crate) async fn list_in_child(media: &MediaConfig, index: Bytes) -> Answer {
    let answer = output_of_own_child(media, CHILD_ARGUMENT, index.into(), ANSWER_BYTES_MAX).await;
    let answer =
        answer.map_err(|error| Unusual(format!("its samples were not listed: {error:?}")))?;
    codec::decode(&answer).map_err(|error| Unusual(format!("its table is damaged: {error}")))?
}

/// The whole work of the child.
///
/// # Errors
/// When the daemon has closed a pipe.
pub fn run_as_child() -> io::Result<()> {
    let mut index = Vec::new();
    io::stdin().take(INDEX_BYTES_MAX as u64).read_to_end(&mut index)?;

    let answer: Answer = list_samples(&index);
    let mut stdout = io::stdout();
    stdout.write_all(&codec::encode(&answer))?;
    stdout.flush()
}
