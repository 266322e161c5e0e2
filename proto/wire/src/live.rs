//! The states of streams and chats, and their names.

use crate::v1::{ChatMode, StreamState, Video};

impl StreamState {
    pub fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Scheduled => "scheduled",
            Self::Live => "live",
            Self::Ended => "ended",
        }
    }

    pub fn is_open(self) -> bool {
        matches!(self, Self::Scheduled | Self::Live)
    }
}

impl ChatMode {
    pub const ALL: [Self; 3] = [Self::Everyone, Self::Accounts, Self::Off];

    pub fn name(self) -> &'static str {
        match self {
            Self::Everyone => "everyone",
            Self::Accounts => "accounts",
            Self::Off => "off",
        }
    }

    pub fn from_name(name: &str) -> Result<Self, &'static str> {
        Self::ALL
            .into_iter()
            .find(|mode| mode.name() == name)
            .ok_or("the mode must be everyone, accounts or off")
    }
}

impl Video {
    /// Whether it is a stream that has not ended, or of which nothing was sent.
    #[must_use]
    pub fn is_unrecorded_stream(&self) -> bool {
        self.stream().is_open() || (self.stream() == StreamState::Ended && self.tracks == 0)
    }
}
