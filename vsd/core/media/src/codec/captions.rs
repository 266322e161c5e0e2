//! Finds closed captions in the frames of H.264 and HEVC, where they are SEI messages (ATSC A/53, part 4).
//!
//! A frame has pairs of bytes for a CEA-608 decoder. Only the first channel, CC1, is read. When ffmpeg
//! transcodes MPEG-2, it moves the captions into such messages.

use vsd_core_state::stream_format::VideoCodec;

use super::{
    nal::split_at_lengths,
    sei::{messages_in, take_message},
};

const REGISTERED_USER_DATA: usize = 4;
/// The country, the provider, the identifier and the type of user data that has captions.
const CAPTION_DATA: &[u8] = b"\xb5\x00\x31GA94\x03";
/// The last bits of the byte before a pair that is valid and belongs to the first field.
const VALID_IN_FIRST_FIELD: u8 = 0b100;

/// Two bytes for a CEA-608 decoder, each with its parity bit: a command, or up to two characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CaptionPair(pub [u8; 2]);

impl CaptionPair {
    /// Clears the screen of CC1.
    pub(crate) const ERASE_DISPLAY: Self = Self([0x94, 0x2c]);

    fn is_padding(self) -> bool {
        self.0.map(|byte| byte & 0x7f) == [0, 0]
    }

    fn is_text(self) -> bool {
        self.0[0] & 0x7f >= 0x20
    }

    /// If it chooses how captions appear, whether they roll up from now on.
    pub(crate) fn selects_roll_up(self) -> Option<bool> {
        match self.0.map(|byte| byte & 0x7f) {
            [0x14, 0x25..=0x27] => Some(true),
            [0x14, 0x20 | 0x29] => Some(false),
            _ => None,
        }
    }

    /// If it is a command, whether it is one for CC1.
    fn selects_first_channel(self) -> Option<bool> {
        match self.0[0] & 0x7f {
            0x10..=0x17 => Some(true),
            0x18..=0x1f => Some(false),
            _ => None,
        }
    }
}

/// The pairs of the first field in a frame, without padding. That field has the channels CC1 and CC2.
#[must_use]
pub fn pairs_in(codec: VideoCodec, frame: &[u8]) -> Vec<CaptionPair> {
    let mut pairs = Vec::new();
    for unit in split_at_lengths(frame) {
        let Some(messages) = messages_in(codec, unit) else { continue };
        let mut rest = &messages[..];
        while let Some((kind, payload)) = take_message(&mut rest) {
            if kind == REGISTERED_USER_DATA {
                pairs.extend(pairs_in_user_data(payload));
            }
        }
    }
    pairs
}

/// Finds out whether the frames of a track have text in CC1. Many broadcasts carry only padding.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct CaptionDetector {
    is_first_channel: bool,
    pub(crate) has_found_text: bool,
}

impl CaptionDetector {
    pub(crate) fn push(&mut self, codec: VideoCodec, frame: &[u8]) {
        for pair in pairs_in(codec, frame) {
            self.is_first_channel = pair.selects_first_channel().unwrap_or(self.is_first_channel);
            self.has_found_text |= self.is_first_channel && pair.is_text();
        }
    }
}

/// Removes the pairs of CC2. Text belongs to the channel of the command before it.
pub(crate) fn keep_first_channel<T>(timed_pairs: &mut Vec<(T, CaptionPair)>) {
    let mut is_first_channel = true;
    timed_pairs.retain(|(_, pair)| {
        is_first_channel = pair.selects_first_channel().unwrap_or(is_first_channel);
        is_first_channel
    });
}

/// The codec of a track of this name, if its frames can carry captions.
pub(crate) fn codec_with_captions(name: &str) -> Option<VideoCodec> {
    [VideoCodec::H264, VideoCodec::Hevc].into_iter().find(|codec| codec.name() == name)
}

fn pairs_in_user_data(payload: &[u8]) -> Vec<CaptionPair> {
    let Some([flags, _reserved, entries @ ..]) = payload.strip_prefix(CAPTION_DATA) else {
        return Vec::new();
    };

    // A DVD has the captions of a whole GOP in one frame. ffmpeg writes them all, but the count has only five bits.
    let entries = entries.as_chunks().0;
    let count = usize::from(flags & 0x1f);
    let has_overflowed = entries.len() & 0x1f == count;

    let mut pairs = Vec::new();
    for &[kind, first, second] in
        entries.iter().take(if has_overflowed { entries.len() } else { count })
    {
        let pair = CaptionPair([first, second]);
        if kind & 0b111 == VALID_IN_FIRST_FIELD && !pair.is_padding() {
            pairs.push(pair);
        }
    }
    pairs
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::nal::join_with_lengths;

    /// Text and padding in the first field, and text in the second one.
    const ENTRIES: &[u8] = b"\x43\xff\xfcHI\xfc\x80\x80\xfdNO\xff";

    fn frame(unit_header: &[u8]) -> bytes::Bytes {
        let other_message = b"\x05\x02ab";
        let length = u8::try_from(CAPTION_DATA.len() + ENTRIES.len()).expect("it is short");
        let unit =
            [unit_header, other_message, &[4, length], CAPTION_DATA, ENTRIES, &[0x80]].concat();
        join_with_lengths([&unit[..], b"\x41picture"])
    }

    #[test]
    fn only_the_first_field_is_read() {
        assert_eq!(pairs_in(VideoCodec::H264, &frame(&[6])), [CaptionPair(*b"HI")]);
        assert_eq!(pairs_in(VideoCodec::Hevc, &frame(&[39 << 1, 1])), [CaptionPair(*b"HI")]);
    }

    #[test]
    fn entries_beyond_the_five_bits_of_their_count_are_read() {
        let payload =
            [CAPTION_DATA, &[0x40 | (36 % 32), 0xff], &b"\xfcHI".repeat(36), &[0xff]].concat();
        assert_eq!(pairs_in_user_data(&payload).len(), 36);
    }

    #[test]
    fn the_second_channel_is_removed_with_its_text() {
        let pairs = [[0x94, 0x20], *b"a1", [0x1c, 0x20], *b"b2", [0x94, 0x2f], *b"c1"];
        let mut timed = Vec::from_iter((0..).zip(pairs.map(CaptionPair)));
        keep_first_channel(&mut timed);
        assert_eq!(Vec::from_iter(timed.iter().map(|(at, _)| *at)), [0, 1, 4, 5]);
    }
}
