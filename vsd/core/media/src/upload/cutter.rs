//! Cuts what a pass writes for one track into segments, and checks that they can be played.

use std::ops::Range;

use bytes::{Bytes, BytesMut};
use vs_core::{
    manifest::TrackKind,
    media::{
        boxes::find,
        mp4::{Fragment, Header, Mp4Piece, Sample, Splitter},
    },
    subtitles,
};
use vsd_core_state::meta::table::Mismatch;

use super::{
    check::track::TrackCheck,
    segment::{MediaSegment, SEGMENT_BYTES_MAX, Segmenter},
    track_plan::{ADTS, ConversionMode, MediaPlan, Purpose, TrackPlan},
    trim::joiner::Joiner,
};
use crate::{
    codec::{
        captions::{CaptionDetector, codec_with_captions},
        video::{completed_hevc_config, incomplete_hevc_config},
    },
    frames::init_edit::with_codec_config,
};

/// A track may be longer than the uploaded file by this much, and by this factor.
const TRACK_GROWTH_BYTES: u64 = 256 << 20;
const TRACK_GROWTH_FACTOR: u64 = 4;

/// A still frame may last as long as the whole file, with a margin and a limit. A longer one has a
/// damaged timestamp.
const STILL_MARGIN_US: u64 = 40_000_000;
const STILL_US_MAX: u64 = 12 * 3_600_000_000;

/// ffmpeg takes a longer pause for a jump of the clock, and cuts out only such gaps.
pub(crate) const GAP_US_MIN: u64 = 10_000_000;

/// Why there is no track. The texts are for users.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum TrackError {
    /// The stream cannot be used.
    #[error("{0}")]
    Unusable(String),
    /// Another conversion mode may work.
    #[error("{0}")]
    Failed(String),
    #[error("an edit list hides its first frames")]
    HiddenStart,
    #[error("its timestamps jump by {} s", .0 / 1_000_000)]
    ClockJump(u64),
    #[error("{}", .0.reason())]
    Mismatch(Mismatch),
}

fn failed(why: impl ToString) -> TrackError {
    TrackError::Failed(why.to_string())
}

/// Turns the output of ffmpeg for one track into segments.
#[derive(Debug)]
pub(crate) struct Cutter<'a> {
    pub(crate) plan: &'a TrackPlan,
    /// Known before the first segment. Subtitles and posters have none.
    pub(crate) init: Bytes,
    /// Known from the first fragment on.
    header: Option<Header>,
    check: Option<TrackCheck>,
    /// A gap in audio may be a jump of the clock, which shows only when the video gets there too.
    defers_mismatch: bool,
    /// For trimmed video, the joiner that rewrites ffmpeg's output before the splitter gets it.
    joiner: Option<Joiner<'a>>,
    splitter: Splitter,
    segmenter: Segmenter,
    /// Subtitles or a poster, which are one segment.
    whole: BytesMut,
    bytes_left: u64,
    still_us_max: u64,
    /// The times of the last fragment with a long pause.
    pub(crate) last_gap: Range<u64>,
    /// For copied ADTS: whether frames began with a single channel, and with a pair.
    first_elements: Option<[bool; 2]>,
    pub(crate) captions: CaptionDetector,
}

impl<'a> Cutter<'a> {
    pub(crate) fn new(plan: &'a TrackPlan, file_bytes: u64, media: &MediaPlan) -> Self {
        let file_us = media.source.duration_us;
        let is_adts = plan.codec == "aac"
            && plan.mode != ConversionMode::Transcode
            && media.is_container(ADTS);
        let bytes_left = if plan.track.kind.is_audio_or_video() {
            file_bytes.saturating_mul(TRACK_GROWTH_FACTOR).saturating_add(TRACK_GROWTH_BYTES)
        } else {
            SEGMENT_BYTES_MAX as u64
        };
        let still_us_max =
            if file_us == 0 { STILL_US_MAX } else { (file_us + STILL_MARGIN_US).min(STILL_US_MAX) };

        let trim = plan.trim.as_deref().filter(|trim| !trim.cut.keeps_all());

        Self {
            plan,
            joiner: trim.map(|trim| Joiner::new(trim, &plan.codec)),
            init: Bytes::new(),
            header: None,
            check: None,
            defers_mismatch: media.keeps_gaps && plan.track.kind == TrackKind::Audio,
            splitter: Splitter::default(),
            segmenter: Segmenter::default(),
            whole: BytesMut::new(),
            bytes_left,
            still_us_max,
            last_gap: 0..0,
            first_elements: is_adts.then_some([false; 2]),
            captions: CaptionDetector::default(),
        }
    }

    /// Returns the segments that these bytes complete.
    pub(crate) fn push(&mut self, bytes: &[u8]) -> Result<Vec<MediaSegment>, TrackError> {
        let left = self.bytes_left.checked_sub(bytes.len() as u64);
        self.bytes_left = left.ok_or_else(|| {
            let why = "the track became far too large".to_owned();
            // ffmpeg's own converter needs no room for all drawings of a script.
            if self.plan.is_substation() {
                TrackError::Failed(why)
            } else {
                TrackError::Unusable(why)
            }
        })?;

        let mut segments = Vec::new();
        if !self.plan.track.kind.is_audio_or_video() {
            self.whole.extend_from_slice(bytes);
            return Ok(segments);
        }

        // The splitter can use its memory again only if nobody has its last fragment.
        self.segmenter.copy_first_fragment();

        let joined =
            self.joiner.as_mut().map(|joiner| joiner.push(bytes)).transpose().map_err(failed)?;
        for piece in self.splitter.push(joined.as_deref().unwrap_or(bytes)).map_err(failed)? {
            match piece {
                Mp4Piece::Init(init) if self.init.is_empty() => self.init = init,
                Mp4Piece::Init(_) => return Err(failed("ffmpeg wrote a second MP4 header")),
                Mp4Piece::Fragment(fragment) => {
                    self.check(&fragment)?;
                    self.read_samples(&fragment)?;
                    segments.extend(self.segmenter.push(&fragment).map_err(failed)?);
                }
            }
        }
        Ok(segments)
    }

    /// Returns the last segment.
    pub(crate) fn finish(&mut self) -> Result<MediaSegment, TrackError> {
        if self.plan.is_substation() {
            let webvtt = subtitles::extracted_to_webvtt(&String::from_utf8_lossy(&self.whole));
            self.whole = webvtt.as_deref().unwrap_or(subtitles::EMPTY_WEBVTT).into();
        } else if self.plan.track.kind == TrackKind::Subtitle
            && let Ok(webvtt) = str::from_utf8(&self.whole)
        {
            self.whole = subtitles::with_line_directions(webvtt.to_owned()).as_str().into();
        }
        if !self.whole.is_empty() {
            return Ok(MediaSegment {
                start_us: 0,
                duration_us: 0,
                bytes: self.whole.split().freeze(),
                fragments: Vec::new(),
            });
        }
        self.require_match()?;
        self.joiner.take().map_or(Ok(()), Joiner::finish).map_err(failed)?;
        std::mem::take(&mut self.splitter).finish().map_err(failed)?;
        self.segmenter.finish().ok_or_else(|| failed("ffmpeg wrote no frames"))
    }

    pub(crate) fn buffered_bytes(&self) -> usize {
        let joining = self.joiner.as_ref().map_or(0, Joiner::buffered_bytes);
        joining
            + self.splitter.buffered_bytes()
            + self.segmenter.buffered_bytes()
            + self.whole.len()
    }

    /// Fails if a fragment shows that the track would not play correctly.
    fn check(&mut self, fragment: &Fragment) -> Result<(), TrackError> {
        if self.hides_frames(fragment) {
            return Err(TrackError::HiddenStart);
        }
        if fragment.duration_us > self.still_us_max {
            return Err(TrackError::ClockJump(fragment.duration_us));
        }
        if fragment.duration_us > GAP_US_MIN {
            self.last_gap =
                fragment.start_us..fragment.start_us.saturating_add(fragment.duration_us);
        }

        // Broadcasts change between stereo and 5.1, but MP4 has one header for all frames. The top
        // three bits of an AAC frame name its first element: 0 is a single channel, 1 a pair.
        if let (Some(seen), Some([first @ 0..0x40, ..])) =
            (&mut self.first_elements, find(&fragment.bytes, b"mdat"))
        {
            seen[usize::from(first >> 5)] = true;
        }
        if self.first_elements == Some([true; 2]) {
            Err(failed("its number of channels changes"))
        } else {
            Ok(())
        }
    }

    /// Checks the samples of a fragment, and looks for captions in them.
    fn read_samples(&mut self, fragment: &Fragment) -> Result<(), TrackError> {
        if self.header.is_none() {
            self.begin(fragment)?;
        }
        let samples = self.header.as_ref().and_then(|header| fragment.samples(header));
        let samples = samples.unwrap_or_default();

        if let Some(codec) = codec_with_captions(&self.plan.track.codec)
            && !self.captions.has_found_text
        {
            samples.iter().for_each(|frame| self.captions.push(codec, &frame.data));
        }

        if let Some(check) = &mut self.check {
            check.push(&samples);
        }
        if self.defers_mismatch { Ok(()) } else { self.require_match() }
    }

    /// Completes the init segment from the first fragment, and starts the check.
    fn begin(&mut self, first: &Fragment) -> Result<(), TrackError> {
        let header = Header::of_init(&self.init).ok_or_else(|| failed("its header is damaged"))?;
        self.complete_hevc_config(&first.samples(&header).unwrap_or_default())?;

        if self.plan.is_checked() {
            self.check = TrackCheck::new(&self.plan.track, &self.init, &header);
        }
        self.header = Some(header);
        Ok(())
    }

    /// An `hvc1` track must have its parameter sets in its header, but the file may have them only in its frames.
    fn complete_hevc_config(&mut self, samples: &[Sample]) -> Result<(), TrackError> {
        let Some(config) = incomplete_hevc_config(&self.init) else { return Ok(()) };

        let completed = samples.first().and_then(|it| completed_hevc_config(config, &it.data));
        let init = completed.and_then(|config| with_codec_config(&self.init, b"hvcC", &config));
        self.init = init.ok_or_else(|| failed("its header has no parameter sets"))?.into();
        Ok(())
    }

    pub(crate) fn mismatch(&self) -> Option<Mismatch> {
        self.check.as_ref()?.mismatch
    }

    /// Fails if the check has, unless the track is a correction already. Nothing better could follow that.
    fn require_match(&self) -> Result<(), TrackError> {
        match self.mismatch() {
            Some(mismatch) if self.plan.purpose == Purpose::Playback => {
                Err(TrackError::Mismatch(mismatch))
            }
            _ => Ok(()),
        }
    }

    /// Players of fragmented files show frames that an edit list hides. So there may be none,
    /// except the one frame of priming that every audio codec has.
    fn hides_frames(&self, fragment: &Fragment) -> bool {
        let allowed_us = if self.plan.track.kind == TrackKind::Audio {
            fragment.frame_us
        } else {
            fragment.frame_us / 2
        };
        fragment.hidden_us > allowed_us + 1 && self.plan.mode != ConversionMode::Transcode
    }
}
