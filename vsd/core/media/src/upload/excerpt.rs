//! Runs ffmpeg for an [`Excerpt`] of the file.

use vs_core::error::Failure;

use super::{
    ffmpeg_args::Excerpt,
    host::{MediaHost, ProcessError, Program, unless_cancelled},
};

/// Why an excerpt has given no result.
#[derive(Debug)]
pub(crate) enum ExcerptError {
    /// Its reader cannot use it, so the stream must be transcoded.
    Unfit(String),
    Process(ProcessError),
    /// ffmpeg cannot be started, or processing stops.
    Interrupted(Failure),
}

impl From<ExcerptError> for Failure {
    fn from(error: ExcerptError) -> Self {
        match error {
            ExcerptError::Unfit(why) => ProcessError::Failed(why).into(),
            ExcerptError::Process(error) => error.into(),
            ExcerptError::Interrupted(failure) => failure,
        }
    }
}

pub(super) fn unfit(why: impl ToString) -> ExcerptError {
    ExcerptError::Unfit(why.to_string())
}

/// Passes all of an excerpt to `take`.
pub(super) async fn read_excerpt(
    host: &impl MediaHost,
    excerpt: Excerpt<'_>,
    take: impl FnMut(&[u8]) -> Result<(), ExcerptError> + Send,
) -> Result<(), ExcerptError> {
    let started = unless_cancelled(host, host.start_excerpt(excerpt)).await;
    read_to_end(host, started.flatten().map_err(ExcerptError::Interrupted)?, take).await
}

/// Passes all that a program writes to `take`, and waits for its end.
pub(crate) async fn read_to_end(
    host: &impl MediaHost,
    mut program: impl Program,
    mut take: impl FnMut(&[u8]) -> Result<(), ExcerptError> + Send,
) -> Result<(), ExcerptError> {
    let reading = async {
        while let Some((_, bytes)) = program.read().await.map_err(ExcerptError::Process)? {
            take(&bytes)?;
        }
        // Errors in the file are noted by the pass that follows.
        program.wait().await.map(drop).map_err(ExcerptError::Process)
    };
    let ended = unless_cancelled(host, reading).await;
    program.kill().await;
    ended.map_err(ExcerptError::Interrupted)?
}
