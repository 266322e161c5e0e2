//! Test videos, as short as possible. A file starts with a number from which everything else is
//! derived. So every node can cut its tracks, and every client knows their contents.

use std::time::Duration;

use bytes::Bytes;
use vs_core::{
    manifest::{ORIGINAL_TRACK, TrackKind},
    media::sample_mp4,
};
use vsd_core_media::upload::track_plan::{ConversionMode, TrackPlan};

use crate::random::Stream;

const VIDEO: &str = "v0";
pub const SOUND: &str = "a0";
const TEXT: &str = "s0";
/// The names of all tracks.
pub const TRACKS: [&str; 3] = [VIDEO, SOUND, TEXT];
/// The longest chunks: more than a disk block or less, and so short for a long video that a track
/// has several parts.
const CHUNK_BYTES_MAX: [usize; 4] = [1_000, 3_500, 3_500, 5_000];
const LONG_CHUNK_BYTES_MAX: usize = 60;
const LONG_PERMILLE: u64 = 15;
const LONG_SEGMENTS: u64 = 12;
/// From this half segment on, a long video may have no keyframes. By then, parts of its tracks are
/// committed.
const LAST_KEYFRAME: u32 = 12;
const SEGMENTS_MAX: u64 = 6;
/// Media bytes of half a segment.
const MEDIA_BYTES_MAX: u64 = 6_000;
/// How often a video repeats the same chunk, as with black frames, and how often it does then.
const SAME_PERMILLE: u64 = 250;
const SAME_CHUNKS: usize = 6;
/// How often a file contains its tracks, so that its original can be derived.
const CONTAINER_PERMILLE: u64 = 750;
/// The most bytes between two samples in such a file.
const SAMPLE_HEADER_BYTES_MAX: u64 = 40;

const FRAME_MS: u32 = 2_500;
/// An edit list may not hide more than a frame.
const HIDDEN_MS: u32 = 4_000;
/// The slowest encoder takes this long between outputs.
const CUT_MAX: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct MediaFile {
    /// The seed of the case, so that its videos differ from those of other cases.
    seed: u64,
    number: u64,
}

/// Unusual properties of a video.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Defect {
    None,
    /// The picture starts between two keyframes.
    StartsInside,
    /// There are no keyframes after some point.
    EndsInside,
    /// An edit list hides the start of its audio.
    HidesStart,
    /// Nothing in the file is playable.
    Unplayable,
}

impl MediaFile {
    #[must_use]
    pub fn new(seed: u64, number: u64) -> Self {
        Self { seed, number }
    }

    /// The video that starts with these bytes.
    #[must_use]
    pub fn of(bytes: &[u8]) -> Option<Self> {
        let (seed, rest) = bytes.split_first_chunk()?;
        let (number, _) = rest.split_first_chunk()?;
        Some(Self { seed: u64::from_le_bytes(*seed), number: u64::from_le_bytes(*number) })
    }

    fn stream(self, of: &str) -> Stream {
        Stream::of(self.seed ^ self.number.wrapping_mul(0x9e37_79b9_7f4a_7c15), of)
    }

    /// The uploaded file.
    #[must_use]
    pub fn original(self) -> Bytes {
        let mut rng = self.stream("original");
        let mut bytes = [self.seed.to_le_bytes(), self.number.to_le_bytes()].concat();
        let count = rng.between(1, 8);
        for _ in 0..count {
            bytes.extend(filled(&mut rng, 3_500));
        }
        if rng.permille(CONTAINER_PERMILLE) {
            bytes.truncate(usize::try_from(rng.between(16, 500)).unwrap_or(16));
            bytes.extend(self.interleaved_samples(&mut rng));
        }
        if rng.permille(SAME_PERMILLE) {
            bytes.resize(bytes.len() + SAME_CHUNKS * self.chunk_bytes_max(), 0);
        }
        bytes.into()
    }

    /// The samples of its video and audio in turns, each behind a header.
    fn interleaved_samples(self, rng: &mut Stream) -> Vec<u8> {
        let played = self.tracks().into_iter().filter(|track| *track != TEXT);
        let tracks: Vec<_> = played.map(|track| self.samples(track)).collect();

        let mut bytes = Vec::new();
        for no in 0..tracks.first().map_or(0, Vec::len) {
            for samples in &tracks {
                bytes.extend(filled(rng, SAMPLE_HEADER_BYTES_MAX));
                bytes.extend(&samples[no]);
            }
        }
        bytes
    }

    /// The media of each half segment of a track.
    fn samples(self, track: &str) -> Vec<Vec<u8>> {
        let mut rng = self.stream(track);
        let most = if track == SOUND { MEDIA_BYTES_MAX / 10 } else { MEDIA_BYTES_MAX };
        let sample = |_| {
            let mut media = filled(&mut rng, most);
            if rng.permille(SAME_PERMILLE) {
                media.resize(media.len() + SAME_CHUNKS * self.chunk_bytes_max(), 7);
            }
            media
        };
        (0..2 * self.segments()).map(sample).collect()
    }

    #[must_use]
    pub fn chunk_bytes_max(self) -> usize {
        let mut rng = self.stream("chunks");
        if self.is_long() {
            LONG_CHUNK_BYTES_MAX
        } else {
            CHUNK_BYTES_MAX[rng.below(CHUNK_BYTES_MAX.len())]
        }
    }

    pub(crate) fn is_long(self) -> bool {
        self.stream("length").permille(LONG_PERMILLE)
    }

    fn defect(self) -> Defect {
        match self.stream("oddity").between(0, 99) {
            0..=49 if self.is_long() => Defect::EndsInside,
            0..=4 => Defect::StartsInside,
            5..=14 => Defect::HidesStart,
            15 => Defect::Unplayable,
            _ => Defect::None,
        }
    }

    /// Whether the start of its picture can be copied, but not all of it.
    #[must_use]
    pub fn ends_inside(self) -> bool {
        self.defect() == Defect::EndsInside
    }

    fn segments(self) -> u64 {
        if self.is_long() {
            LONG_SEGMENTS
        } else {
            self.stream("segments").between(1, SEGMENTS_MAX)
        }
    }

    /// The output of ffprobe.
    #[must_use]
    pub fn probe(self) -> String {
        let mut streams =
            vec![r#"{"index":0,"codec_type":"data","codec_name":"bin_data"}"#.to_owned()];
        let cluster = r#""codec_type":"video","codec_name":"h264","width":64,"height":36,"pix_fmt":"yuv420p""#;
        // At this rate, a frame of 2,048 samples lasts `FRAME_MS`.
        let audio = r#""codec_type":"audio","codec_name":"aac","sample_rate":"819","channels":2"#;
        for track in self.tracks() {
            let of = match track {
                VIDEO => cluster,
                SOUND => audio,
                _ => r#""codec_type":"subtitle","codec_name":"subrip""#,
            };
            streams.push(format!(r#"{{"index":{},{of}}}"#, streams.len()));
        }
        let seconds = self.segments() * 10;
        format!(
            r#"{{"format":{{"format_name":"sim","duration":"{seconds}"}},"streams":[{}]}}"#,
            streams.join(",")
        )
    }

    #[must_use]
    pub fn tracks(self) -> Vec<&'static str> {
        let mut rng = self.stream("tracks");
        let has =
            [true, rng.permille(300) || self.defect() == Defect::HidesStart, rng.permille(100)];
        let named = TRACKS
            .into_iter()
            .zip(has)
            .filter(|(_, has)| *has && self.defect() != Defect::Unplayable);
        named.map(|(track, _)| track).collect()
    }

    /// How long ffmpeg takes between outputs, which depends on whether it copies or transcodes.
    #[must_use]
    pub fn cutting(self) -> Duration {
        let mut rng = self.stream("cutting");
        let most = if rng.permille(500) { CUT_MAX } else { CUT_MAX / 100 };
        rng.duration(Duration::ZERO, most)
    }

    /// ffmpeg's output when it converts a track in this mode.
    #[must_use]
    pub fn output(self, plan: &TrackPlan) -> Vec<u8> {
        let is_odd = match (self.defect(), plan.track.kind) {
            (Defect::StartsInside | Defect::EndsInside, TrackKind::Video)
            | (Defect::HidesStart, TrackKind::Audio) => plan.mode == ConversionMode::Copy,
            _ => false,
        };
        self.made(&plan.track.name, is_odd)
    }

    fn made(self, track: &str, is_odd: bool) -> Vec<u8> {
        if track == TEXT {
            return filled(&mut self.stream(track), MEDIA_BYTES_MAX);
        }
        let is_audio = track == SOUND;
        let mut bytes = sample_mp4::init(0, if is_odd && is_audio { HIDDEN_MS } else { 0 });
        for (half, media) in (0_u32..).zip(self.samples(track)) {
            let has_keyframes = !is_odd || (self.is_long() && half < LAST_KEYFRAME);
            let is_keyframe = is_audio || (half.is_multiple_of(2) && has_keyframes);
            bytes.extend(sample_mp4::fragment(half * 2 * FRAME_MS, FRAME_MS, is_keyframe, &media));
        }
        bytes
    }

    /// The bytes that a client has to receive for a track.
    #[must_use]
    pub fn bytes(self, track: &str) -> Option<Bytes> {
        match track {
            ORIGINAL_TRACK => Some(self.original()),
            track => self.tracks().contains(&track).then(|| self.made(track, false).into()),
        }
    }
}

fn filled(rng: &mut Stream, most: u64) -> Vec<u8> {
    let mut bytes = vec![0; usize::try_from(rng.between(16, most)).unwrap_or(16)];
    rng.fill(&mut bytes);
    bytes
}
