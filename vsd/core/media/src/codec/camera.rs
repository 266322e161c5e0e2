//! What a file says of the device that has recorded it.

use vs_core::media::details::caption;
use vsd_core_state::meta::table::CameraTags;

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
    pub timecode: Option<String>,
    /// The maker that the container gives away, for a camera that writes no tags.
    pub implied_make: Option<&'static str>,
    pub dated_frames: Option<DatedFrames>,
}

impl Camera {
    #[must_use]
    pub fn tags(&self) -> CameraTags {
        let make = self.make.as_deref().or(self.implied_make).unwrap_or_default();
        let model = self.model.as_deref().unwrap_or_default();

        // Canon and Nikon begin the model with their name.
        let brand = make.split(' ').next().unwrap_or_default().to_lowercase();
        let repeats_make = model.to_lowercase().starts_with(&brand);
        let name =
            caption(&if repeats_make { model.to_owned() } else { format!("{make} {model}") });
        CameraTags { name: Some(name).filter(|it| !it.is_empty()), timecode: self.timecode.clone() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_name_has_the_make_once() {
        let name = |make: &str, model: &str| {
            let [make, model] =
                [make, model].map(|it| Some(it.to_owned()).filter(|it| !it.is_empty()));
            Camera { make, model, ..Camera::default() }.tags().name
        };

        assert_eq!(name("Apple", "iPhone 15").as_deref(), Some("Apple iPhone 15"));
        assert_eq!(name("NIKON CORPORATION", "Nikon Z 8").as_deref(), Some("Nikon Z 8"));
        assert_eq!(name("Sony", "").as_deref(), Some("Sony"));
        assert_eq!(name("", "Pixel 9").as_deref(), Some("Pixel 9"));
        assert_eq!(name("", ""), None);
    }
}
