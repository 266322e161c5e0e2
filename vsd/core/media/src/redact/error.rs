//! Why a file cannot be redacted in place.

use vs_core::error::{ErrorCode, Failure};

/// Why a file cannot be redacted.
#[derive(Debug)]
pub enum RedactError {
    /// A read failed, and may succeed later.
    Unreadable(Failure),
    /// The reason, as a clause about the file, such as "its index is damaged".
    Unrecognised(&'static str),
}

impl RedactError {
    /// Returns the error for a guest who gets nothing because of this.
    #[must_use]
    pub fn into_failure(self) -> Failure {
        match self {
            Self::Unreadable(failure) => failure,
            Self::Unrecognised(why) => {
                Failure::new(ErrorCode::Denied, "this link cannot download the file")
                    .because(format!("the file may tell where it was recorded, and {why}"))
                    .hint("ask for a link that includes the location")
            }
        }
    }
}

impl From<Failure> for RedactError {
    fn from(failure: Failure) -> Self {
        Self::Unreadable(failure)
    }
}

pub(super) const DAMAGED: RedactError = RedactError::Unrecognised("it is damaged or cut off");
pub(super) const UNKNOWN_CODEC: RedactError =
    RedactError::Unrecognised("its picture or audio has a codec that cannot be checked");

pub(super) const TOO_MANY_PARTS: RedactError =
    RedactError::Unrecognised("it has too many parts to be checked");
