//! Why deriving an original does not succeed.

use vs_core::error::{ErrorCode, Failure};

/// Why an original is not derived.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotDerived {
    #[error("its tracks contain less than a quarter of the file")]
    LittleGain,
    #[error("the rebuilt file differs from the uploaded one")]
    Mismatch,
    /// A later attempt may succeed.
    #[error("{0}")]
    Failed(Failure),
}

impl From<Failure> for NotDerived {
    fn from(failure: Failure) -> Self {
        Self::Failed(failure)
    }
}

/// The failure when a computation on another thread has not ended.
pub(super) fn aborted() -> Failure {
    Failure::new(ErrorCode::Internal, "deriving the original was aborted")
}
