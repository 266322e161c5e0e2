//! Why a file has no tracks.
//!
//! The log stores a sentence, which earlier releases show as it is. Its beginning encodes the cause, so those words are
//! a stored format.

const NO_SPACE: &str = "no room for its tracks";
const NO_INDEX: &str = "the recording has lost its index";
const KILLED: &str = "the server has probably run out of memory";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnplayableCause {
    NoSpace,
    /// An MP4 file has frames, but no `moov` box.
    NoIndex,
    /// ffmpeg or ffprobe was killed, also when it ran alone.
    Killed,
    Unreadable,
}

impl UnplayableCause {
    /// Decodes the cause of a stored reason.
    #[must_use]
    pub fn of(reason: &str) -> Self {
        if reason.starts_with(NO_SPACE) {
            Self::NoSpace
        } else if reason.starts_with(NO_INDEX) {
            Self::NoIndex
        } else if reason.starts_with(KILLED) {
            Self::Killed
        } else {
            Self::Unreadable
        }
    }

    /// Returns the reason to store.
    #[must_use]
    pub fn reason(self, details: &str) -> String {
        match self {
            Self::NoSpace => format!("{NO_SPACE}: {details}"),
            Self::NoIndex => format!("{NO_INDEX}: {details}"),
            Self::Killed => format!("{KILLED}: {details}"),
            Self::Unreadable => details.to_owned(),
        }
    }
}
