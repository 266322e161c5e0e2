//! How loud the player is.

use std::fmt;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Volume {
    percent: u8,
    is_muted: bool,
}

impl Default for Volume {
    fn default() -> Self {
        Self { percent: 100, is_muted: false }
    }
}

impl Volume {
    pub(crate) fn changed_by(self, points: i8) -> Self {
        Self { percent: self.percent.saturating_add_signed(points).min(100), ..self }
    }

    pub(crate) fn with_mute_toggled(self) -> Self {
        Self { is_muted: !self.is_muted, ..self }
    }

    /// Scales little-endian samples of 16 bits. The gain is cubic, as in mpv, so that equal steps sound equal.
    pub(super) fn apply(self, samples: &mut [u8]) {
        if self == Self::default() {
            return;
        }

        let gain_millionths = if self.is_muted { 0 } else { i64::from(self.percent).pow(3) };
        for sample in samples.as_chunks_mut().0 {
            let scaled = i64::from(i16::from_le_bytes(*sample)) * gain_millionths / 1_000_000;
            *sample = i16::try_from(scaled).unwrap_or_default().to_le_bytes();
        }
    }
}

impl fmt::Display for Volume {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "volume {}%{}", self.percent, if self.is_muted { ", muted" } else { "" })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::audio::stream::Stream;

    /// Returns what an output gets for a sample of -8,000.
    fn heard(volume: Volume) -> i16 {
        let block = (Default::default(), (-8_000_i16).to_le_bytes().to_vec().into());
        let mut out = [1; 2];
        Stream { queue: [block].into(), is_playing: true, volume, ..Stream::default() }
            .fill(&mut out);
        i16::from_le_bytes(out)
    }

    #[test]
    fn audio_is_never_amplified() {
        assert_eq!(heard(Volume::default().changed_by(5)), -8_000);
    }

    #[test]
    fn muting_keeps_the_volume() {
        let muted = Volume::default().changed_by(-50).with_mute_toggled();
        assert_eq!([heard(muted), heard(muted.with_mute_toggled())], [0, -1_000]);
    }
}
