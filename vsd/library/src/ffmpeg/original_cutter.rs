//! Plans the cut of an MP4 or MOV in a confined child, which is this program started again (SEC-1).
//!
//! The child reads a request with the file's index from its standard input, and answers with the cut.

use std::io::{self, Read, Write};

use vs_core::{
    codec,
    error::{ErrorCode, Failure},
};
use vsd_base::{boxed, config::MediaConfig};
use vsd_core_media::clip::original::{
    CUT_INDEX_BYTES_MAX, CutError, CutRequest, OriginalCut, cut_original,
};

use super::{child::output_of_own_child, limits::confine_this_process};

/// The only argument of the child. It is no interface for users.
pub const CHILD_ARGUMENT: &str = "--internal-cut-original";

/// A cut has a new index, and up to one range for each chunk of the old one.
const ANSWER_BYTES_MAX: usize = 4 * CUT_INDEX_BYTES_MAX;

/// The cut, or why the file allows none.
pub(crate) type CutAnswer = Result<OriginalCut, CutError>;

/// Starts the child, and returns its answer once the ranges are checked.
#[boxed]
pub(crate) async fn cut_in_child(
    media: &MediaConfig,
    request: &CutRequest,
) -> Result<CutAnswer, Failure> {
    let invalid = || Failure::new(ErrorCode::Internal, "the plan of the cut is invalid");

    let input = codec::encode(request);
    let output = output_of_own_child(media, CHILD_ARGUMENT, input, ANSWER_BYTES_MAX).await?;
    match codec::decode::<CutAnswer>(&output).map_err(|error| invalid().because(error))? {
        Ok(cut) if !cut.is_within(request.file_bytes) => Err(invalid()),
        answer => Ok(answer),
    }
}

/// The whole work of the child.
///
/// # Errors
/// When it cannot be confined, or the daemon has closed a pipe or sent no request.
pub fn run_as_child() -> io::Result<()> {
    confine_this_process()?;
    let mut input = Vec::new();
    io::stdin().read_to_end(&mut input)?;
    let request: CutRequest = codec::decode(&input).map_err(io::Error::other)?;
    drop(input);

    let answer: CutAnswer = cut_original(&request);
    let mut stdout = io::stdout();
    stdout.write_all(&codec::encode(&answer))?;
    stdout.flush()
}
