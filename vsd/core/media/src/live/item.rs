//! What the receiving node passes on to recorder, gateways and converters.

use serde::{Deserialize, Serialize};
use vsd_core_state::meta::table::streams::Take;

use crate::frames::Frame;

/// What a cut ends. Each of these also ends those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Unit {
    /// What low-latency HLS sends at a time.
    Part,
    /// What is stored and committed at a time.
    Slice,
    /// A segment begins with a keyframe, so a player can start there.
    Segment,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Item {
    Frame(Frame),
    /// The last picture lasts until this time.
    Cut {
        ends: Unit,
        time_us: u64,
    },
}

/// What a reader is told before its first item, which is a keyframe.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Opening {
    pub take: Take,
    /// The number of that keyframe's segment in live playlists.
    pub sequence: u64,
    /// The time of the newest frame. The items up to there come at once.
    pub now_us: u64,
}
