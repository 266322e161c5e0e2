//! Shortens the way from a keyframe of HEVC to the first picture of a run.
//!
//! After a seek, a viewer waits while ffmpeg decodes up to a whole GOP that nobody sees. About half of
//! those pictures are needed by no other one, so ffmpeg does not get them.

use bytes::Bytes;
use vs_core::{
    error::Failure,
    media::{
        boxes::{find, find_in_visual_entry},
        index::FragmentStart,
        mp4::{Fragment, Header, Mp4Piece, Splitter},
    },
};

use crate::{
    codec::nal::is_disposable_hevc,
    encode::encoder::invalid,
    frames::mp4::{TimedSample, timed_video_fragment, to_ticks},
};

/// The deinterlacer looks at the picture before the first one.
const KEPT_US: u64 = 100_000;
/// Where `hvcC` has the number of temporal layers, and the size of the length before each unit.
const LAYERS_AT: usize = 21;

/// Passes a track on, without the disposable pictures before a time.
#[derive(Debug)]
pub(super) struct LeadIn {
    splitter: Splitter,
    header: Header,
    layers: u8,
    until_us: u64,
}

impl LeadIn {
    /// `None` if no picture of such a track can be told to be disposable.
    pub(super) fn before(start_us: u64, init: &[u8]) -> Option<Self> {
        let config = find_in_visual_entry(find(find(init, b"moov")?, b"trak")?, b"hvcC")?;
        let layers = config.get(LAYERS_AT)? >> 3 & 7;
        let has_lengths_of_four_bytes = config[LAYERS_AT] & 3 == 3;

        has_lengths_of_four_bytes.then_some(Self {
            splitter: Splitter::default(),
            header: Header::of_init(init)?,
            layers,
            until_us: start_us.checked_sub(KEPT_US)?,
        })
    }

    /// Takes the init segment and then fragments, in any slices.
    pub(super) fn push(&mut self, bytes: &[u8]) -> Result<Vec<Bytes>, Failure> {
        let pieces = self.splitter.push(bytes).map_err(invalid)?;
        let passed = pieces.into_iter().map(|piece| match piece {
            Mp4Piece::Init(init) => init,
            Mp4Piece::Fragment(whole) if whole.start_us >= self.until_us => whole.bytes,
            Mp4Piece::Fragment(whole) => self.thinned(&whole).unwrap_or(whole.bytes),
        });
        Ok(passed.collect())
    }

    /// The remaining pictures keep their times. The first one stays, since it carries the start.
    fn thinned(&self, fragment: &Fragment) -> Option<Bytes> {
        let timescale = self.header.timescale;
        let until = to_ticks(self.until_us, timescale).cast_signed();
        let samples = fragment.decoded_samples(&self.header)?;

        let mut kept: Vec<TimedSample<'_>> = Vec::new();
        for (decoded, sample) in &samples {
            let duration = u32::try_from(decoded.end - decoded.start).ok()?;
            let is_needless = sample.time < until && is_disposable_hevc(&sample.data, self.layers);
            match kept.last_mut() {
                Some(last) if is_needless => last.duration = last.duration.checked_add(duration)?,
                _ => kept.push(TimedSample {
                    duration,
                    delay: sample.time - self.header.shift.checked_add_unsigned(decoded.start)?,
                    is_independent: kept.is_empty() && fragment.start != FragmentStart::Dependent,
                    data: &sample.data,
                }),
            }
        }

        let (first, _) = samples.first()?;
        Some(timed_video_fragment(timescale, first.start, &kept).into())
    }
}
