//! Plans the cut of an MP4 or MOV in a confined child, which is this program started again (SEC-1).
//!
//! The child reads a request with the file's index from its standard input, and answers with the cut.

use std::io::{self, Read, Write};

use vs_core::codec;
use vsd_base::{boxed, config::MediaConfig};
use vsd_core_media::clip::original::{
    CUT_INDEX_BYTES_MAX, CutError, CutRequest, OriginalCut, cut_original,
};

use super::child::output_of_own_child;

/// The only argument of the child. It is no interface for users.
pub const CHILD_ARGUMENT: &str = "--internal-cut-original";

/// A cut has a new index, and up to one range for each chunk of the old one.
const ANSWER_BYTES_MAX: usize = 4 * CUT_INDEX_BYTES_MAX;

type Answer = Result<OriginalCut, CutError>;

/// Starts the child, and returns its cut once the ranges are checked.
#[boxed]
pub(crate) async fn cut_in_child(media: &MediaConfig, request: &CutRequest) -> Answer {
    let unread = |why: &dyn std::fmt::Debug| {
        tracing::warn!(?why, "the child that cuts an original has failed");
        CutError::Uncuttable("its index could not be read".to_owned())
    };

    let input = codec::encode(request);
    let answer = output_of_own_child(media, CHILD_ARGUMENT, input, ANSWER_BYTES_MAX).await;
    let answer: Answer =
        codec::decode(&answer.map_err(|error| unread(&error))?).map_err(|error| unread(&error))?;

    let cut = answer?;
    if cut.is_within(request.file_bytes) { Ok(cut) } else { Err(unread(&"its ranges are invalid")) }
}

/// The whole work of the child.
///
/// # Errors
/// When the daemon has closed a pipe, or sent no request.
pub fn run_as_child() -> io::Result<()> {
    let mut input = Vec::new();
    io::stdin().read_to_end(&mut input)?;
    let request: CutRequest = codec::decode(&input).map_err(io::Error::other)?;
    drop(input);

    let answer: Answer = cut_original(&request);
    let mut stdout = io::stdout();
    stdout.write_all(&codec::encode(&answer))?;
    stdout.flush()
}
