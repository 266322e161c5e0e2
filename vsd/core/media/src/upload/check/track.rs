//! Checks the fragments of a track while they are made, or while they are read again.

use vs_core::{
    manifest::{Track, TrackKind},
    media::mp4::{Header, Sample},
};
use vsd_core_state::meta::table::Mismatch;

use super::{audio_length::AudioLength, frame_times::FrameTimes};

/// The check of one audio or video track.
#[derive(Debug)]
pub(crate) struct TrackCheck {
    timescale: u32,
    rule: Rule,
    /// The first fault that was found.
    pub(crate) mismatch: Option<Mismatch>,
}

#[derive(Debug)]
enum Rule {
    Audio(AudioLength),
    Video(FrameTimes),
}

impl TrackCheck {
    /// Returns `None` for a track that has no frames. `header` is that of `init`.
    pub(crate) fn new(track: &Track, init: &[u8], header: &Header) -> Option<Self> {
        // An encoder may choose another rate than that of the source, and its track then counts in those samples.
        let is_transcoded = track.transcoded_from.is_some();
        let sample_rate = if is_transcoded { header.timescale } else { track.sample_rate };

        let rule = match track.kind {
            TrackKind::Audio => Rule::Audio(AudioLength::new(&track.codec, sample_rate)?),
            TrackKind::Video => Rule::Video(FrameTimes::new(&track.codec, init)),
            _ => return None,
        };
        Some(Self { timescale: header.timescale, rule, mismatch: None })
    }

    /// Takes the samples of the next fragment.
    pub(crate) fn push(&mut self, samples: &[Sample]) {
        if self.mismatch.is_none() {
            self.mismatch = samples.iter().try_for_each(|sample| self.check(sample)).err();
        }
    }

    fn check(&mut self, sample: &Sample) -> Result<(), Mismatch> {
        match &mut self.rule {
            Rule::Video(times) => times.push(sample.time, &sample.data),
            Rule::Audio(length) => {
                let time_us = sample.time.saturating_mul(1_000_000) / i64::from(self.timescale);
                if length.push(time_us, &sample.data) { Ok(()) } else { Err(Mismatch::AudioDrift) }
            }
        }
    }
}
