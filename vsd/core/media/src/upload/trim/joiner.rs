//! Turns ffmpeg's copy of a whole stream into the opening and the frames of the cut.
//!
//! Invariant: every frame is shown at the time that the edit list gives it.

use std::{cmp::Reverse, collections::BinaryHeap};

use bytes::Bytes;
use vs_core::{
    limit::FRAGMENT_MS_MAX,
    media::{
        boxes::{find, find_in_visual_entry, sample_entry},
        index::FragmentStart,
        mp4::{Fragment, Header, Mp4Error, Mp4Piece, Splitter},
    },
};
use vsd_core_cluster::derive::matcher::ENCODED_MARK;

use super::{
    frame_list::Cut,
    opening::Opening,
    parameter_sets::{DecoderConfig, NalCodec, as_broken_link},
};
use crate::frames::{
    init_edit::{with_codec_config, with_delay},
    mp4::{TimedSample, marked_video_fragment},
};

/// Where a visual sample entry has its width and its height.
const PICTURE_SIZE: std::ops::Range<usize> = 24..28;

/// How a stream is trimmed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Trim {
    pub(crate) cut: Cut,
    /// The re-encoded frames at the start of the stream. Empty if the cut is at a keyframe.
    pub(crate) opening: Opening,
}

/// Why the opening and the copy cannot be joined.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JoinError {
    #[error("{0}")]
    Mp4(#[from] Mp4Error),
    #[error("its frames do not match the frame list from ffmpeg")]
    OtherFrames,
    #[error("its first keyframe after the cut depends on hidden frames")]
    OpenGroup,
    #[error("its first frames cannot be encoded to match the rest")]
    OtherFormat,
}

/// A frame with times in ticks of the track, on the clock that players show.
#[derive(Clone, Debug)]
struct Frame {
    decoded_at: i64,
    /// When the next one is decoded.
    decoded_until: i64,
    shown_at: i64,
    is_independent: bool,
    data: Bytes,
}

/// Takes the MP4 of the whole stream, and gives that of the trimmed one.
#[derive(Debug)]
pub(crate) struct Joiner<'a> {
    trim: &'a Trim,
    codec: Option<NalCodec>,
    splitter: Splitter,
    init: Option<(Bytes, Header)>,
    frames_seen: usize,
    /// The latest times before the first copied frame. They are those of the opening.
    opening_times: BinaryHeap<Reverse<i64>>,
    /// What the new edit list takes from all times.
    delay: i64,
}

impl<'a> Joiner<'a> {
    pub(crate) fn new(trim: &'a Trim, codec: &str) -> Self {
        Self {
            trim,
            codec: NalCodec::from_name(codec),
            splitter: Splitter::default(),
            init: None,
            frames_seen: 0,
            opening_times: BinaryHeap::new(),
            delay: 0,
        }
    }

    pub(crate) fn push(&mut self, bytes: &[u8]) -> Result<Vec<u8>, JoinError> {
        let mut joined = Vec::new();
        for piece in self.splitter.push(bytes)? {
            match piece {
                Mp4Piece::Init(init) => {
                    let header = Header::of_init(&init).ok_or(Mp4Error::Broken("moov"))?;
                    self.init = Some((init, header));
                }
                Mp4Piece::Fragment(fragment) => joined.extend(self.take(&fragment)?),
            }
        }
        Ok(joined)
    }

    /// Checks that the stream may end here.
    pub(crate) fn finish(self) -> Result<(), JoinError> {
        if self.frames_seen < self.trim.cut.copied.end {
            return Err(JoinError::OtherFrames);
        }
        Ok(self.splitter.finish()?)
    }

    pub(crate) fn buffered_bytes(&self) -> usize {
        self.splitter.buffered_bytes()
    }

    fn take(&mut self, fragment: &Fragment) -> Result<Vec<u8>, JoinError> {
        let mut frames = self.frames_of(fragment).ok_or(Mp4Error::Broken("trun"))?;
        let first = self.frames_seen;
        self.frames_seen += frames.len();

        let copied = &self.trim.cut.copied;
        if first < copied.start {
            // A keyframe begins a fragment, so none has frames on both sides of the join.
            if self.frames_seen > copied.start {
                return Err(JoinError::OtherFrames);
            }
            self.note_earlier(&frames);
            return Ok(Vec::new());
        }

        frames.truncate(copied.end.saturating_sub(first));
        if first == copied.start {
            self.join(frames, fragment.start)
        } else {
            self.write(&frames, &[])
        }
    }

    fn frames_of(&self, fragment: &Fragment) -> Option<Vec<Frame>> {
        let (_, header) = self.init.as_ref()?;
        let mut frames = Vec::new();
        for (decoded, sample) in fragment.decoded_samples(header)? {
            frames.push(Frame {
                decoded_at: header.shift.checked_add_unsigned(decoded.start)?,
                decoded_until: header.shift.checked_add_unsigned(decoded.end)?,
                shown_at: sample.time,
                is_independent: frames.is_empty() && fragment.start != FragmentStart::Dependent,
                data: sample.data,
            });
        }

        // Within this bound, no sum or difference of a few times overflows.
        let is_sane = |frame: &Frame| {
            [frame.decoded_at, frame.decoded_until, frame.shown_at]
                .iter()
                .all(|time| time.unsigned_abs() < 1 << 56)
        };
        frames.iter().all(is_sane).then_some(frames)
    }

    fn note_earlier(&mut self, frames: &[Frame]) {
        for frame in frames {
            self.opening_times.push(Reverse(frame.shown_at));
            if self.opening_times.len() > self.trim.opening.frames.len() {
                self.opening_times.pop();
            }
        }
    }

    /// Writes the init segment, the opening, and the fragment that begins the copy.
    fn join(&mut self, mut frames: Vec<Frame>, start: FragmentStart) -> Result<Vec<u8>, JoinError> {
        let leading_end = 1 + self.trim.cut.leading;
        if start == FragmentStart::Dependent || frames.len() < leading_end {
            return Err(JoinError::OtherFrames);
        }

        // The keyframe is decoded in place of the last frame that leads it.
        let Frame { decoded_at, decoded_until, .. } = frames[leading_end - 1];
        self.note_earlier(&Vec::from_iter(frames.drain(1..leading_end)));
        let key = &mut frames[0];
        // A damaged file may show it before it is decoded, and hls.js would then drop it.
        key.decoded_at = decoded_at.min(key.shown_at);
        key.decoded_until = decoded_until;

        let (init, _) = self.init.as_ref().ok_or(JoinError::OtherFrames)?;
        let mut init = init.to_vec();
        let mut opening = Vec::new();
        if !self.trim.opening.frames.is_empty() {
            match (self.codec, start) {
                (Some(NalCodec::H264), FragmentStart::RecoveryPoint) => {
                    return Err(JoinError::OpenGroup);
                }
                (Some(NalCodec::Hevc), _) => key.data = as_broken_link(&key.data),
                _ => {}
            }
            opening = self.timed_opening(key).ok_or(JoinError::OtherFrames)?;
            init = self.fit(&init, &mut opening).ok_or(JoinError::OtherFormat)?;
        }

        self.delay = (-opening.first().unwrap_or(&frames[0]).decoded_at).max(0);
        let init = u32::try_from(self.delay).ok().and_then(|delay| with_delay(&init, delay));
        let init = init.ok_or(Mp4Error::Broken("edts"))?;
        Ok([init, self.write(&opening, ENCODED_MARK)?, self.write(&frames, &[])?].concat())
    }

    /// The frames of the opening with the times of those that they replace. They are decoded as far
    /// ahead of their time as the keyframe after them is.
    fn timed_opening(&self, key: &Frame) -> Option<Vec<Frame>> {
        let encoded = &self.trim.opening.frames;
        let mut times: Vec<_> = self.opening_times.iter().map(|Reverse(time)| *time).collect();
        times.sort_unstable();
        let mut order: Vec<_> = encoded.iter().map(|frame| frame.time).collect();
        order.sort_unstable();

        let ahead = key.shown_at - key.decoded_at;
        let mut decoded_until = key.decoded_at;
        let mut frames = Vec::new();
        for (at, frame) in encoded.iter().enumerate().rev() {
            let shown_at = *times.get(order.binary_search(&frame.time).ok()?)?;
            let decoded_at = (times.get(at)? - ahead).min(shown_at).min(decoded_until - 1);
            let data = frame.data.clone();
            frames.push(Frame {
                decoded_at,
                decoded_until,
                shown_at,
                is_independent: frame.is_key,
                data,
            });
            decoded_until = decoded_at;
        }
        frames.reverse();
        Some(frames)
    }

    /// Makes the frames of the opening decodable beside the copied ones. Returns the init segment
    /// for both.
    fn fit(&self, init: &[u8], opening: &mut [Frame]) -> Option<Vec<u8>> {
        let source = find(find(init, b"moov")?, b"trak")?;
        let encoded = find(find(&self.trim.opening.init, b"moov")?, b"trak")?;
        if sample_entry(source)?.get(PICTURE_SIZE)? != sample_entry(encoded)?.get(PICTURE_SIZE)? {
            return None;
        }
        // A keyframe of the other codecs has all that its decoder needs.
        let Some(codec) = self.codec else { return Some(init.to_vec()) };

        let config_of =
            |trak| DecoderConfig::parse(codec, find_in_visual_entry(trak, codec.config_box())?);
        let config = config_of(source)?.with_opening(&config_of(encoded)?)?;
        for frame in opening {
            frame.data = config.opening_frame(&frame.data, frame.is_independent)?;
        }
        with_codec_config(init, codec.config_box(), &config.encode()?)
    }

    /// Writes frames as fragments that begin at keyframes, and are no longer than ffmpeg's.
    fn write(&self, mut frames: &[Frame], mark: &[u8]) -> Result<Vec<u8>, JoinError> {
        let timescale = self.init.as_ref().map_or(1, |(_, header)| header.timescale);
        let length_max = (FRAGMENT_MS_MAX * u64::from(timescale) / 1_000).cast_signed();

        let mut bytes = Vec::new();
        while let [first, rest @ ..] = frames {
            let continues = |frame: &&Frame| {
                !frame.is_independent && frame.decoded_until - first.decoded_at <= length_max
            };
            let (fragment, later) = frames.split_at(1 + rest.iter().take_while(continues).count());

            let start =
                u64::try_from(first.decoded_at + self.delay).or(Err(JoinError::OtherFrames))?;
            let samples: Vec<_> = fragment.iter().map(timed_sample).collect();
            bytes.extend(marked_video_fragment(timescale, start, &samples, mark));
            frames = later;
        }
        Ok(bytes)
    }
}

fn timed_sample(frame: &Frame) -> TimedSample<'_> {
    TimedSample {
        duration: u32::try_from(frame.decoded_until - frame.decoded_at).unwrap_or(u32::MAX),
        delay: frame.shown_at - frame.decoded_at,
        is_independent: frame.is_independent,
        data: &frame.data,
    }
}

#[cfg(test)]
mod tests {
    use vs_core::media::sample_mp4;

    use super::*;
    use crate::upload::trim::frame_list::CutFinder;

    const FRAME_MS: u32 = 40;

    /// The time and the bytes of each frame that is left of eight, which have a keyframe at every
    /// fourth. `flags` are those of ffmpeg's list.
    fn trimmed(flags: [u8; 8], skipped_frames: u32) -> Result<Vec<(i64, Bytes)>, JoinError> {
        let mut finder = CutFinder::default();
        for (time, flags) in flags.into_iter().enumerate() {
            finder
                .push(format!("0, 0, {time}, 1, 1, 0x0, F={flags:#x}\n").as_bytes())
                .expect("valid");
        }
        let trim =
            Trim { cut: finder.finish().expect("it has a cut"), opening: Opening::default() };

        let mut joiner = Joiner::new(&trim, "vp9");
        let mut joined = joiner.push(&sample_mp4::init(0, skipped_frames * FRAME_MS))?;
        for first in [0, 2, 4, 6] {
            let start_ms = u32::from(first) * FRAME_MS;
            let media = [first, first + 1];
            joined.extend(joiner.push(&sample_mp4::fragment(
                start_ms,
                FRAME_MS,
                first % 4 == 0,
                &media,
            ))?);
        }
        joiner.finish()?;

        let header = Header::of_init(&joined).expect("it begins with an init segment");
        let mut frames = Vec::new();
        for piece in Splitter::default().push(&joined)? {
            if let Mp4Piece::Fragment(fragment) = piece {
                assert_eq!(fragment.hidden_us, 0);
                frames.extend(fragment.samples(&header).expect("it is valid"));
            }
        }
        Ok(frames.into_iter().map(|frame| (frame.time, frame.data)).collect())
    }

    #[test]
    fn hidden_frames_at_both_ends_are_left_out_and_the_others_keep_their_times() {
        let expected = [(0, 4), (40, 5), (80, 6)].map(|(ms, byte)| (ms, Bytes::from(vec![byte])));
        assert_eq!(trimmed([5, 4, 4, 4, 1, 0, 0, 4], 4), Ok(expected.to_vec()));
    }

    #[test]
    fn a_copy_that_differs_from_the_list_is_refused() {
        for flags in [[5, 4, 1, 0, 0, 0, 0, 0], [5, 4, 4, 1, 0, 0, 0, 0]] {
            assert_eq!(trimmed(flags, 2), Err(JoinError::OtherFrames));
        }
    }
}
