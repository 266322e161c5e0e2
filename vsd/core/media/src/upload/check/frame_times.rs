//! Checks that each picture has a time of its own, and that the times have the order which the pictures name.

use std::collections::VecDeque;

use vs_core::media::boxes::{find, find_in_visual_entry};
use vsd_core_state::{meta::table::Mismatch, stream_format::VideoCodec};

use crate::codec::{
    bits::Bits,
    picture_order::{OrderReader, PictureOrder},
};

/// No decoder holds back more than half as many frames.
const RECENT_FRAMES: usize = 32;
/// ffmpeg separates equal times by one tick.
const SAME_TIME_TICKS: u64 = 1;
/// Nobody sees a single repeated time, and it is not worth the quality that transcoding costs.
const RECENT_REPEATS_MAX: u32 = 2;
/// In a damaged recording, a single picture can seem to be out of order.
const MISPLACED_IN_A_ROW_MAX: u32 = 2;

/// Follows the frames of one video track, in the order of decoding.
#[derive(Debug)]
pub(super) struct FrameTimes {
    is_vp9: bool,
    orders: Option<OrderReader>,
    recent_times: VecDeque<i64>,
    /// A bit for each recent frame, which is set if its time was taken.
    recent_repeats: u32,
    previous: Option<(i64, PictureOrder)>,
    /// How many of the last reordered pictures had the time of their decoding.
    misplaced_in_a_row: u32,
}

impl FrameTimes {
    pub(super) fn new(codec: &str, init: &[u8]) -> Self {
        let trak = find(init, b"moov").and_then(|moov| find(moov, b"trak")).unwrap_or_default();
        let reader = |codec, kind| OrderReader::new(codec, find_in_visual_entry(trak, kind)?);

        Self {
            is_vp9: codec == "vp9",
            orders: reader(VideoCodec::H264, b"avcC").or_else(|| reader(VideoCodec::Hevc, b"hvcC")),
            recent_times: VecDeque::new(),
            recent_repeats: 0,
            previous: None,
            misplaced_in_a_row: 0,
        }
    }

    /// Takes the next frame, which is shown at the tick `time`.
    pub(super) fn push(&mut self, time: i64, frame: &[u8]) -> Result<(), Mismatch> {
        let order = self.orders.as_mut().and_then(|orders| orders.read(frame));
        self.check_order(time, order)?;

        // The two fields of a picture may share a time, and so may a frame that is only a reference.
        let is_field = order.is_some_and(|order| order.is_field);
        if is_field || (self.is_vp9 && is_hidden_vp9(frame) == Some(true)) {
            return Ok(());
        }

        let is_repeat =
            self.recent_times.iter().any(|recent| recent.abs_diff(time) <= SAME_TIME_TICKS);
        self.recent_repeats = self.recent_repeats << 1 | u32::from(is_repeat);
        if self.recent_repeats.count_ones() > RECENT_REPEATS_MAX {
            return Err(Mismatch::RepeatedTimes);
        }
        self.recent_times.push_front(time);
        self.recent_times.truncate(RECENT_FRAMES);
        Ok(())
    }

    fn check_order(&mut self, time: i64, order: Option<PictureOrder>) -> Result<(), Mismatch> {
        let previous = std::mem::replace(&mut self.previous, order.map(|order| (time, order)));

        // The count starts again at keyframes, so a lower one means reordering only in a B-frame.
        if let Some((order, (previous_time, previous_order))) = order.zip(previous)
            && order.is_b_frame
            && order.precedes(previous_order)
        {
            let is_misplaced = time > previous_time;
            self.misplaced_in_a_row = if is_misplaced { self.misplaced_in_a_row + 1 } else { 0 };
        }

        if self.misplaced_in_a_row > MISPLACED_IN_A_ROW_MAX {
            return Err(Mismatch::MissingOffsets);
        }
        Ok(())
    }
}

/// Whether a packet of VP9 begins with a frame that is not shown (its specification, 6.2).
fn is_hidden_vp9(packet: &[u8]) -> Option<bool> {
    let bits = &mut Bits::new(packet);
    bits.skip(2); // marker
    let has_reserved_bit = bits.number(2)? == 3;
    bits.skip(has_reserved_bit.into());

    let shows_earlier_frame = bits.flag()?;
    bits.skip(1); // keyframe
    Some(!shows_earlier_frame && !bits.flag()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SHOWN_VP9: &[u8] = &[0b1000_0110];
    const HIDDEN_VP9: &[u8] = &[0b1000_0100];

    fn check(frames: &[(i64, &[u8])]) -> Result<(), Mismatch> {
        let mut times = FrameTimes::new("vp9", b"");
        frames.iter().try_for_each(|(time, frame)| times.push(*time, frame))
    }

    fn check_shown(times: impl IntoIterator<Item = i64>) -> Result<(), Mismatch> {
        check(&Vec::from_iter(times.into_iter().map(|time| (time, SHOWN_VP9))))
    }

    #[test]
    fn pictures_that_share_their_times_fail() {
        assert_eq!(check_shown([0, 1_500, 500, 1_000, 3_000, 2_000]), Ok(()));
        assert_eq!(check_shown([0, 0, 1_000, 1_000, 2_000, 2_000]), Err(Mismatch::RepeatedTimes));
        assert_eq!(check_shown([0, 500, 501, 502, 503]), Err(Mismatch::RepeatedTimes));
    }

    #[test]
    fn a_repeat_now_and_then_is_no_reason_to_transcode() {
        let times = (0..1_000).map(|nth| 500 * (nth - i64::from(nth % 100 == 99)));
        assert_eq!(check_shown(times), Ok(()));
    }

    #[test]
    fn a_hidden_frame_of_vp9_needs_no_time_of_its_own() {
        let pairs = (0..10).flat_map(|nth| [(500 * nth, HIDDEN_VP9), (500 * nth + 1, SHOWN_VP9)]);
        assert_eq!(check(&Vec::from_iter(pairs)), Ok(()));
    }
}
