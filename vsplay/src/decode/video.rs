//! Keeps the picture going across changes of quality: the next rendition is decoded before it is
//! due, so that no frame is missing.

use std::{collections::VecDeque, time::Duration};

use vsplay_core::picture::Frame;

use super::{
    decoder::Decoder,
    target::{FrameRate, Target},
};

/// How long before it is shown a rendition starts to be decoded.
const HEAD_START: Duration = Duration::from_secs(3);
/// Roughly how long a frame takes from here to the screen.
const DISPLAY_DELAY: Duration = Duration::from_millis(10);

/// A step ends at the start of a frame, give or take this much.
const STEP_ROUNDING: Duration = Duration::from_micros(500);

/// Each decoder with the time from which it is shown.
#[derive(Debug, Default)]
pub(crate) struct VideoDecoders(VecDeque<(Duration, Decoder)>);

impl VideoDecoders {
    /// Adds a decoder, in place of those that were to be shown from that time or later.
    pub(crate) fn show_from(&mut self, from: Duration, decoder: Decoder) {
        self.0.retain(|(other, _)| *other < from);
        self.0.push_back((from, decoder));
    }

    /// The decoder whose frames are shown now.
    pub(crate) fn current(&self) -> Option<&Decoder> {
        self.0.front().map(|(_, decoder)| decoder)
    }

    pub(crate) fn latest_first(&mut self) -> impl Iterator<Item = &mut Decoder> {
        self.0.iter_mut().rev().map(|(_, decoder)| decoder)
    }

    /// The frame for this position if it is a new one. Without a size nothing is decoded.
    pub(crate) fn advance_to(
        &mut self,
        position: Duration,
        pixels: Option<(usize, usize)>,
        rate: FrameRate,
    ) -> Option<Frame> {
        let due = match rate {
            FrameRate::ForPlaying => position + DISPLAY_DELAY,
            FrameRate::ForStepping => position + STEP_ROUNDING,
        };
        while self.0.get(1).is_some_and(|(from, _)| *from <= due) {
            self.0.pop_front();
        }

        let target = pixels.map(|(width, height)| Target::Picture { width, height, rate });
        for (from, decoder) in
            self.0.iter_mut().take_while(|(from, _)| *from <= position + HEAD_START)
        {
            decoder.advance_to(position.max(*from), target);
        }

        // If several frames are due, only the latest is shown.
        let (_, decoder) = self.0.front_mut()?;
        let (_, rgb) = std::iter::from_fn(|| decoder.next_block(due)).last()?;
        Some(Frame { width: pixels?.0, pixels: rgb.as_chunks().0.to_vec() })
    }
}
