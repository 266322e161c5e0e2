//! Compares the times of audio with the number of its samples. Browsers play the samples without pauses, whatever the times say.

use crate::codec::audio::{flac_samples, opus_samples};

/// Viewers notice audio that is further from the picture.
const DRIFT_US_MAX: u64 = 100_000;
/// Android lets the first frame last until the microphone has started. That is no drift, up to this length.
const FIRST_FRAME_US_MAX: u64 = 250_000;

/// How a codec says how many samples a frame has.
#[derive(Clone, Debug)]
enum FrameLength {
    /// All frames have one of these lengths. Those that the times rule out are removed.
    OneOf(Vec<u32>),
    InHeader(fn(&[u8]) -> Option<u32>),
}

/// Follows the frames of one audio track.
#[derive(Debug)]
pub(super) struct AudioLength {
    length: FrameLength,
    sample_rate: u64,
    first_frame_us: Option<i64>,
    /// The time of the frame from which the others are counted.
    origin_us: Option<i64>,
    /// The frames since then, and their samples if their headers name them.
    frames: u64,
    samples: u64,
}

impl AudioLength {
    /// Returns `None` for a codec that no track has.
    pub(super) fn new(codec: &str, sample_rate: u32) -> Option<Self> {
        let (length, sample_rate) = match codec {
            "aac" => (FrameLength::OneOf(vec![480, 512, 960, 1_024, 1_920, 2_048]), sample_rate),
            "mp3" => (FrameLength::OneOf(vec![576, 1_152]), sample_rate),
            "ac3" | "eac3" => (FrameLength::OneOf(vec![256, 512, 768, 1_536]), sample_rate),
            "flac" => (FrameLength::InHeader(flac_samples), sample_rate),
            "opus" => (FrameLength::InHeader(opus_samples), 48_000),
            _ => return None,
        };

        let sample_rate = u64::from(sample_rate.max(1));
        Some(Self {
            length,
            sample_rate,
            first_frame_us: None,
            origin_us: None,
            frames: 0,
            samples: 0,
        })
    }

    /// Takes the next frame. Returns whether its time agrees with the samples before it.
    pub(super) fn push(&mut self, time_us: i64, frame: &[u8]) -> bool {
        let Some(first_frame_us) = self.first_frame_us else {
            self.first_frame_us = Some(time_us);
            return true;
        };

        // The longest frames of FLAC exceed the allowance by themselves.
        if self.origin_us.is_none() {
            let allowed_us =
                FIRST_FRAME_US_MAX + to_us(self.longest_frame(frame).into(), self.sample_rate);
            if time_us.abs_diff(first_frame_us) > allowed_us {
                return false;
            }
        }

        let elapsed_us = time_us.abs_diff(*self.origin_us.get_or_insert(time_us));
        let agrees =
            |samples| elapsed_us.abs_diff(to_us(samples, self.sample_rate)) <= DRIFT_US_MAX;

        match &mut self.length {
            FrameLength::OneOf(lengths) => {
                lengths.retain(|length| agrees(self.frames * u64::from(*length)));
                self.frames += 1;
                !lengths.is_empty()
            }
            FrameLength::InHeader(samples_in) => {
                // A decoder drops a frame without a valid header, too.
                let before = self.samples;
                self.samples += u64::from(samples_in(frame).unwrap_or(0));
                agrees(before)
            }
        }
    }

    fn longest_frame(&self, frame: &[u8]) -> u32 {
        match &self.length {
            FrameLength::OneOf(lengths) => lengths.last().copied(),
            FrameLength::InHeader(samples_in) => samples_in(frame),
        }
        .unwrap_or(0)
    }
}

fn to_us(samples: u64, sample_rate: u64) -> u64 {
    samples.saturating_mul(1_000_000) / sample_rate
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A frame of 1,024 samples at 48 kHz, rounded.
    const FRAME_US: i64 = 21_333;
    const MINUTE: i64 = 2_812;

    fn agrees(codec: &str, frame: &[u8], time_of: impl Fn(i64) -> i64) -> bool {
        let mut length = AudioLength::new(codec, 48_000).expect("the codec is known");
        (0..MINUTE).all(|nth| length.push(time_of(nth), frame))
    }

    #[test]
    fn times_that_are_rounded_or_jitter_agree() {
        assert!(agrees("aac", b"", |nth| nth * FRAME_US / 1_000 * 1_000));
        assert!(agrees("aac", b"", |nth| nth * FRAME_US + nth % 3 * 9_000));
        assert!(agrees("aac", b"", |nth| 5_000_000 + nth * 2 * FRAME_US));
    }

    #[test]
    fn a_slow_clock_a_gap_and_an_overlap_do_not() {
        assert!(!agrees("aac", b"", |nth| nth * FRAME_US * 101 / 100));
        assert!(!agrees("aac", b"", |nth| (nth + if nth > 900 { 10 } else { 0 }) * FRAME_US));
        assert!(!agrees("aac", b"", |nth| (nth - (nth - 900).clamp(0, 10)) * FRAME_US));
    }

    #[test]
    fn only_a_short_wait_after_the_first_frame_is_ignored() {
        assert!(agrees("aac", b"", |nth| nth * FRAME_US + nth.min(1) * 155_000));
        assert!(!agrees("aac", b"", |nth| nth * FRAME_US + nth.min(1) * 900_000));
    }

    #[test]
    fn opus_and_flac_name_the_lengths_of_their_frames() {
        assert!(agrees("opus", &[0xf8], |nth| nth * 20_000));
        assert!(!agrees("opus", &[0xf8], |nth| nth * 10_000));

        assert!(agrees("flac", &[0xff, 0xf8, 0x5a, 0, 0], |nth| nth * 96_000));
        let block_of_48_000 = [0xff, 0xf8, 0x7a, 0, 0xc2, 0x80, 0xbb, 0x7f];
        assert!(agrees("flac", &block_of_48_000, |nth| nth * 1_000_000));
        assert!(!agrees("flac", &block_of_48_000, |nth| nth * 990_000));
    }
}
