//! The frames that ffmpeg delivers for each purpose. They are raw, and come at a constant rate.

/// A fingerprint sees a picture as this many cells in each direction, whatever its shape.
pub(crate) const GRID: u32 = 12;
/// Tesseract reads the text of a slide at this size. More pixels only take longer.
const TEXT_SIDE_MAX: u32 = 1_920;

/// One output of a run of ffmpeg.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sampling {
    pub width: u32,
    pub height: u32,
    purpose: Purpose,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Purpose {
    Fingerprint,
    Model,
    Text,
}

impl Sampling {
    pub const FINGERPRINT: Self = Self { width: GRID, height: GRID, purpose: Purpose::Fingerprint };

    /// For a model that sees squares with this side.
    #[must_use]
    pub fn for_model(side: u32) -> Self {
        Self { width: side, height: side, purpose: Purpose::Model }
    }

    /// For reading the words in a picture of this size.
    #[must_use]
    pub fn for_text(width: u32, height: u32) -> Self {
        let longer = width.max(height).max(1);
        let fit = |side: u32| (side.saturating_mul(TEXT_SIDE_MAX.min(longer)) / longer).max(1);
        Self { width: fit(width), height: fit(height), purpose: Purpose::Text }
    }

    #[must_use]
    pub const fn interval_ms(self) -> u64 {
        match self.purpose {
            Purpose::Fingerprint => 125,
            Purpose::Model => 500,
            Purpose::Text => 1_000,
        }
    }

    #[must_use]
    pub fn frame_bytes(self) -> usize {
        let channels = if self.purpose == Purpose::Model { 3 } else { 1 };
        self.width as usize * self.height as usize * channels
    }

    /// The filters that make its frames. `tone_map` are those that bring the video to a standard dynamic range, if it needs any.
    #[must_use]
    pub fn filters(self, tone_map: Option<&str>) -> String {
        // A moment has the time at which a player shows it, whereas a fingerprint begins with the first frame.
        // Its times are also rounded as in Matroska, so that a remuxed copy gives the same frames.
        let (times, scaler, format) = match self.purpose {
            Purpose::Fingerprint => (Some("setpts=PTS-STARTPTS,settb=1/1000"), "area", "gray"),
            Purpose::Model => (None, "bicubic", "rgb24"),
            Purpose::Text => (None, "bicubic", "gray"),
        };

        let rate = format!("fps=1000/{}:eof_action=pass:start_time=0", self.interval_ms());
        let scale = format!("scale={}:{}:flags={scaler}", self.width, self.height);
        let format = format!("format={format}");
        let filters = [times, Some(&rate), Some(&scale), tone_map, Some(&format)];
        Vec::from_iter(filters.into_iter().flatten()).join(",")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_read_in_the_shape_of_the_picture_and_at_a_limited_size() {
        let size = |width, height| {
            let sampling = Sampling::for_text(width, height);
            (sampling.width, sampling.height)
        };

        assert_eq!(size(640, 360), (640, 360));
        assert_eq!(size(2_160, 3_840), (1_080, 1_920));
        assert_eq!(size(16_384, 2), (1_920, 1));
    }
}
