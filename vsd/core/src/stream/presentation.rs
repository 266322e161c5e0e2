//! The tracks of a video as players are offered them.

use std::ops::Range;

use vs_core::{
    hash::Hash,
    manifest::{Track, TrackKind},
    media::{
        index::{FragmentStart, PAGE_SEGMENTS},
        menu::{audio_rank, labels},
        picture::is_turned,
        rendition::Rendition,
    },
};

use super::{
    codec::Codec,
    pieces::{Boundary, Piece, cut},
    webvtt,
};
use crate::{
    meta::{kv::TableError, table::assets::AssetRecord, view::View},
    upload::probe::language_code,
};

/// Browsers start only at IDR pictures. A track with a longer distance between them is not offered
/// to browsers.
const KEY_GAP_US_MAX: u64 = 20_000_000;
/// Caches keep what a URL names for ever. Raise this when the same track gives other pieces or
/// thumbnails.
const PACKAGING_REVISION: u8 = 1;

/// Who a playlist is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// The tracks that browsers decode, with all renditions. Until there is such a track, one of
    /// the uploaded file is offered instead.
    Browsers,
    /// The tracks of the file, for players that decode anything.
    Source,
}

/// A video or audio track, in pieces.
#[derive(Clone, Debug)]
pub struct Stream {
    pub track: Track,
    pub pieces: Vec<Piece>,
    pub(crate) codec: Codec,
    /// All fragments, and the end of the track.
    pub(crate) boundaries: Vec<Boundary>,
    /// Whether every piece begins with an IDR picture.
    pub(crate) is_independent: bool,
}

/// All playable tracks of a video, from which its playlists and its DASH manifest are written.
#[derive(Clone, Debug, Default)]
pub struct Presentation {
    /// Tracks of the file before their renditions.
    pub streams: Vec<Stream>,
    pub subtitles: Vec<Track>,
}

impl Stream {
    /// Cuts a track into pieces. `boundaries` are its fragments, and `aligned` is as for [`cut`].
    pub(crate) fn new(track: Track, mut boundaries: Vec<Boundary>, aligned: &[Piece]) -> Self {
        boundaries.dedup_by(|next, kept| next.time_us <= kept.time_us);
        let time_us = track.duration_us.max(boundaries.last().map_or(0, |last| last.time_us + 1));
        boundaries.push(Boundary {
            offset: track.bytes - track.init.len() as u64,
            time_us,
            start: FragmentStart::Key,
        });

        // A gap is measured to the last fragment before the next keyframe, because a frame that
        // stands still needs no keyframe.
        let has_gap =
            |run: &[Boundary]| run[run.len() - 1].time_us - run[0].time_us >= KEY_GAP_US_MAX;
        let mut runs = boundaries.chunk_by(|_, next| next.start != FragmentStart::Key);
        let is_independent = boundaries[0].start == FragmentStart::Key && !runs.any(has_gap);

        // Any other track is cut at recovery points too, where ffmpeg can start and browsers
        // cannot.
        let least = if is_independent { FragmentStart::Key } else { FragmentStart::RecoveryPoint };
        let keys: Vec<_> =
            boundaries.iter().filter(|at| at.start >= least || at.offset == 0).copied().collect();
        let pieces = cut(&keys, aligned);

        Self {
            // An unknown codec has an empty name, and counts as one that browsers cannot decode.
            codec: Codec::of(&track).unwrap_or_default(),
            track,
            pieces,
            boundaries,
            is_independent,
        }
    }

    /// Whether browsers decode its codec, and can start at each of its pieces.
    #[must_use]
    pub fn plays_in_browsers(&self) -> bool {
        self.codec.is_in_browsers && self.is_independent
    }

    /// Which rendition it is; none for a track of the uploaded file.
    pub(crate) fn rendition(&self) -> Option<Rendition> {
        Rendition::from_name(&self.track.name)
    }

    /// The bytes that a decoder needs for the picture at a time, and the time of their first
    /// picture.
    #[must_use]
    pub fn bytes_for(&self, time_us: u64) -> (Range<u64>, u64) {
        let end = self
            .boundaries
            .partition_point(|at| at.time_us <= time_us)
            .max(1)
            .min(self.boundaries.len() - 1);
        let key = self.boundaries[..end]
            .iter()
            .rfind(|at| at.start != FragmentStart::Dependent)
            .unwrap_or(&self.boundaries[0]);
        (key.offset..self.boundaries[end].offset, key.time_us)
    }
}

impl Presentation {
    /// Reads the tracks of an asset. None while the fragment index of a track is missing.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn load(view: &View<'_>, asset: &AssetRecord) -> Result<Option<Self>, TableError> {
        let subtitles = asset
            .tracks
            .iter()
            .filter(|track| track.kind == TrackKind::Subtitle)
            .cloned()
            .collect();
        let mut presentation = Self { streams: Vec::new(), subtitles };

        for track in asset.tracks.iter().filter(|track| track.kind.is_audio_or_video()) {
            let Some(boundaries) = load_boundaries(view, asset, track)? else { return Ok(None) };
            // Later video tracks are cut where the first one is, so that players can switch.
            let aligned = presentation.picture().filter(|_| track.kind == TrackKind::Video);
            let stream =
                Stream::new(track.clone(), boundaries, aligned.map_or(&[], |first| &first.pieces));
            presentation.streams.push(stream);
        }
        Ok(Some(presentation))
    }

    /// The video or audio track of this name.
    #[must_use]
    pub fn stream(&self, name: &str) -> Option<&Stream> {
        self.streams.iter().find(|stream| stream.track.name == name)
    }

    /// The first video track, of which renditions are made.
    #[must_use]
    pub fn picture(&self) -> Option<&Stream> {
        self.of_kind(TrackKind::Video).next()
    }

    fn of_kind(&self, kind: TrackKind) -> impl Iterator<Item = &Stream> {
        self.streams.iter().filter(move |stream| stream.track.kind == kind)
    }

    /// The video tracks that this audience is offered, the best quality first.
    #[must_use]
    pub fn video(&self, audience: Audience) -> Vec<&Stream> {
        let renditions =
            self.of_kind(TrackKind::Video).filter(|stream| stream.rendition().is_some());
        let mut offered: Vec<_> = renditions.filter(|_| audience == Audience::Browsers).collect();
        offered.sort_by_key(|stream| stream.rendition());

        // Renditions are upright, and a browser keeps the rotation that it has started with. So a
        // rotated source is not offered beside them.
        let fits = |source: &&Stream| {
            offered.is_empty() || (source.plays_in_browsers() && !is_turned(&source.track.init))
        };
        offered.extend(self.picture().filter(fits));
        offered.reverse();
        offered
    }

    /// One stream for each audio track of the file. The first one is the default.
    #[must_use]
    pub fn audio(&self, audience: Audience) -> Vec<&Stream> {
        let is_made_of_another = |stream: &Stream| match stream.rendition() {
            Some(Rendition::Aac { source }) => self.stream(&source).is_some(),
            _ => false,
        };
        let mut offered: Vec<_> =
            self.of_kind(TrackKind::Audio).filter(|stream| !is_made_of_another(stream)).collect();
        offered.sort_by_key(|stream| audio_rank(&stream.track));

        // Browsers get the AAC rendition in place of its source. Tracks that they cannot play are
        // left out, unless that leaves none.
        if audience == Audience::Browsers {
            for stream in &mut offered {
                *stream = self
                    .stream(&Rendition::Aac { source: stream.track.name.clone() }.to_string())
                    .unwrap_or(stream);
            }
            if offered.iter().any(|stream| stream.plays_in_browsers()) {
                offered.retain(|stream| stream.plays_in_browsers());
            }
        }
        offered
    }

    /// The names of these audio streams in menus. A rendition has that of the track that it stands
    /// for.
    pub(crate) fn audio_labels(&self, audio: &[&Stream]) -> Vec<String> {
        let source_of = |stream: &Stream| match stream.rendition()? {
            Rendition::Aac { source } => self.stream(&source),
            Rendition::H264 { .. } => None,
        };
        labels(audio.iter().map(|stream| &source_of(stream).unwrap_or(stream).track))
    }

    /// Tells which tracks browsers cannot play until they have a rendition, if there are any.
    #[must_use]
    pub fn browser_notice(&self) -> Option<String> {
        let has_rendition = |stream: &Stream| {
            self.stream(&Rendition::Aac { source: stream.track.name.clone() }.to_string()).is_some()
        };
        let mut refused = self.video(Audience::Browsers);
        refused.extend(self.audio(Audience::Source));
        refused.retain(|stream| !stream.plays_in_browsers() && !has_rendition(stream));

        let name = |Stream { track, .. }: &&Stream| {
            format!("{} track {} ({})", track.kind.as_str(), track.name, track.codec)
        };
        let names = refused.iter().map(name).collect::<Vec<_>>().join(", ");
        (!refused.is_empty())
            .then(|| format!("most browsers play {names} only after a worker has made a rendition"))
    }

    /// Whether browsers can play all tracks that they are offered.
    #[must_use]
    pub fn plays_in_browsers(&self) -> bool {
        self.video(Audience::Browsers)
            .into_iter()
            .chain(self.audio(Audience::Browsers))
            .all(Stream::plays_in_browsers)
    }

    /// The duration of the longest video or audio track.
    #[must_use]
    pub fn duration_us(&self) -> u64 {
        self.streams.iter().map(|stream| stream.track.duration_us).max().unwrap_or(0)
    }

    /// No piece of any track is longer, when rounded to seconds.
    pub(crate) fn target_duration_s(&self) -> u64 {
        let lengths =
            self.streams.iter().flat_map(|stream| &stream.pieces).map(|piece| piece.duration_us);
        (lengths.fold(webvtt::PIECE_US, u64::max) + 500_000) / 1_000_000
    }
}

/// Where each fragment of a track begins; none if a part or a page of its index is missing.
fn load_boundaries(
    view: &View<'_>,
    asset: &AssetRecord,
    track: &Track,
) -> Result<Option<Vec<Boundary>>, TableError> {
    let mut segments = Vec::new();
    for no in 0..track.parts.len() {
        let Some(part) = view.verified_part(asset.id, asset.version, track, no)? else {
            return Ok(None);
        };
        segments.extend(part.segments);
    }

    let mut index = Vec::new();
    for no in 0..track.segments.div_ceil(PAGE_SEGMENTS) {
        let Some(page) = view.index_page(asset.id, track, no)? else { return Ok(None) };
        index.extend(page.segments);
    }

    // The index counts offsets within a segment, and boundaries within the track.
    let mut boundaries = Vec::new();
    let mut before = 0;
    for (segment, fragments) in segments.iter().zip(index) {
        boundaries.extend(fragments.iter().map(|at| Boundary {
            offset: before + u64::from(at.offset),
            time_us: at.time_us,
            start: at.start,
        }));
        before += segment.bytes();
    }
    Ok(Some(boundaries))
}

/// The version in the URLs of a track. It depends on the content, so a new scheme or rendition does
/// not interrupt anybody who is watching.
#[must_use]
pub fn track_version(track: &Track) -> String {
    format!(
        "{:016x}",
        Hash::of(&[&track.sha256.0[..], &[PACKAGING_REVISION]].concat()).leading_u64()
    )
}

/// The folder of a track's URLs, below that of its video.
#[must_use]
pub fn track_path(track: &Track) -> String {
    format!("tracks/{}/{}", track.name, track_version(track))
}

/// The language as a tag of BCP 47, which needs no escaping. An unknown code is its own tag.
pub(crate) fn language_of(track: &Track) -> String {
    let unknown = || track.language.as_deref().and_then(language_code);
    let tag = track.language_tag().map(|tag| tag.to_string()).or_else(unknown);
    tag.unwrap_or_else(|| "und".to_owned())
}
