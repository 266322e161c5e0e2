//! The refusal with which the remuxer leaves a file to ffmpeg.

use serde::{Deserialize, Serialize};

/// Why a file is left to ffmpeg. The text is for logs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[error("{0}")]
pub struct Unusual(pub String);

impl From<&str> for Unusual {
    fn from(why: &str) -> Self {
        Self(why.to_owned())
    }
}

/// Fails with `why` unless the condition holds.
pub(crate) fn require(condition: bool, why: &str) -> Result<(), Unusual> {
    if condition { Ok(()) } else { Err(why.into()) }
}
