//! What a file says of the device that has recorded it.

use super::dated_frames::DatedFrames;

// Apple's keys, which galleries of all makers read.
pub const DATE_TAG: &str = "com.apple.quicktime.creationdate";
pub const MAKE_TAG: &str = "com.apple.quicktime.make";
pub const MODEL_TAG: &str = "com.apple.quicktime.model";
pub const PLACE_TAG: &str = "com.apple.quicktime.location.ISO6709";

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Camera {
    pub make: Option<String>,
    pub model: Option<String>,
    /// Coordinates as in ISO 6709.
    pub place: Option<String>,
    /// How far its clock was ahead of UTC, such as `+0900`.
    pub utc_offset: Option<String>,
    /// Whether it writes its local time into the field for UTC.
    pub writes_local_time: bool,
    pub has_timecode: bool,
    pub dated_frames: Option<DatedFrames>,
}
