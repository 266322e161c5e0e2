//! Why a stored file has no tracks.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum UnplayableCause {
    NoSpace,
    /// ffmpeg or ffprobe was killed, also when it ran alone.
    Killed,
    Unreadable,
}

impl UnplayableCause {
    /// The first words of the reason for [`Self::NoSpace`].
    pub const NO_SPACE_PREFIX: &str = "no room for its tracks";
    /// The first words of the reason for [`Self::Killed`].
    pub const KILLED_PREFIX: &str = "the server has probably run out of memory";

    /// The cause that a record has. Before command version 26 a record had none, and the first words of its reason encoded it.
    #[must_use]
    pub fn of_record(cause: Option<Self>, reason: &str) -> Self {
        cause.unwrap_or(if reason.starts_with(Self::NO_SPACE_PREFIX) {
            Self::NoSpace
        } else if reason.starts_with(Self::KILLED_PREFIX) {
            Self::Killed
        } else {
            Self::Unreadable
        })
    }
}
