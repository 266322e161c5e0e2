//! The tracks of a video as players are offered them.

use std::{cmp::Reverse, collections::BTreeMap, ops::Range};

use vs_core::{
    hash::Hash,
    manifest::{Segment, Track, TrackKind},
    media::{
        index::{FragmentStart, PAGE_SEGMENTS},
        menu::{audio_rank, labels},
        picture::is_turned,
        rendition::Rendition,
    },
    subtitles::webvtt,
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetRecord, renditions::RenditionRules},
};

use super::{
    codec::Codec,
    pieces::{Boundary, Piece, cut, mean_bps, one_for_each},
};
use crate::upload::probe::language_code;

/// The rules for a rendition that is begun now.
pub(crate) const NEWEST_RULES: RenditionRules = RenditionRules::V2;

/// Browsers start only at IDR pictures. A track with a longer distance between them is not offered
/// to browsers.
const KEY_GAP_US_MAX: u64 = 20_000_000;
/// Caches keep what a URL names for ever. Raise this when the same track gives other pieces or
/// thumbnails.
const PACKAGING_REVISION: u8 = 1;

/// Making pieces keeps up with a viewer from this speed on, where 100 is real time.
const FAST_ENOUGH_PERCENT: u64 = 125;

/// Who a playlist is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// The tracks that browsers decode, with all renditions. If there is no such track, one of the
    /// uploaded file is offered instead.
    Browsers,
    /// The tracks of the file, for players that decode anything.
    Source,
    /// The tracks for browsers and those of the file, for players that choose by codec.
    All,
}

/// How far a rendition is whose pieces are made on request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unfinished {
    /// How fast it is made, where 100 is real time; `None` until a worker has measured that.
    pub speed_percent: Option<u64>,
    /// All pieces before this time are stored.
    pub made_until_us: u64,
}

/// A video or audio track, in pieces.
#[derive(Clone, Debug)]
pub struct Stream {
    pub track: Track,
    pub pieces: Vec<Piece>,
    pub codec: Codec,
    /// All fragments, and the end of the track.
    pub(crate) boundaries: Vec<Boundary>,
    /// Whether every piece begins with an IDR picture.
    pub(crate) is_independent: bool,
    /// The version in its URLs.
    pub version: String,
    pub unfinished: Option<Unfinished>,
}

/// All playable tracks of a video, from which its playlists and its DASH manifest are written.
#[derive(Clone, Debug, Default)]
pub struct Presentation {
    /// Tracks of the file before their renditions.
    pub streams: Vec<Stream>,
    pub subtitles: Vec<Track>,
    /// The rules of the renditions that are begun.
    pub(crate) begun_rules: BTreeMap<String, RenditionRules>,
    /// The rules of all others.
    pub(crate) new_rules: RenditionRules,
}

impl Stream {
    /// Cuts a track into pieces. `boundaries` are its fragments, and `aligned` is as for [`cut`].
    pub fn new(track: Track, mut boundaries: Vec<Boundary>, aligned: &[Piece]) -> Self {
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
            version: track_version(&track),
            unfinished: None,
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

    /// Whether browsers with the right decoder play it, and can tell so from the name of its codec.
    fn plays_on_some_devices(&self) -> bool {
        ["hevc", "ac3", "eac3"].contains(&self.track.codec.as_str()) && !self.codec.name.is_empty()
    }

    /// The folder of its URLs, below that of its video.
    #[must_use]
    pub fn path(&self) -> String {
        format!("tracks/{}/{}", self.track.name, self.version)
    }

    /// Returns the stream's mean bit rate, which is an estimate for an unfinished rendition.
    #[must_use]
    pub fn mean_bps(&self) -> u64 {
        mean_bps(&self.pieces)
    }

    /// Which rendition it is; none for a track of the uploaded file.
    pub fn rendition(&self) -> Option<Rendition> {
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
        let begun = asset.renditions.iter().filter(|(_, record)| record.is_begun());
        let mut presentation = Self {
            streams: Vec::new(),
            subtitles,
            begun_rules: begun.map(|(name, record)| (name.clone(), record.rules)).collect(),
            new_rules: NEWEST_RULES,
        };

        for track in asset.tracks.iter().filter(|track| track.kind.is_audio_or_video()) {
            let Some(segments) = load_segments(view, asset, track)? else { return Ok(None) };
            let Some(boundaries) = load_boundaries(view, asset, track, &segments)? else {
                return Ok(None);
            };

            // Later video tracks are cut where the first one is, so that players can switch.
            let aligned =
                if track.kind == TrackKind::Video { presentation.picture() } else { None };
            let mut stream =
                Stream::new(track.clone(), boundaries, aligned.map_or(&[], |first| &first.pieces));

            // Whoever has begun to watch the draft goes on with the same URLs.
            if asset.rendition(&track.name).is_finished {
                stream.pieces = one_for_each(&segments);
                stream.version = rendition_version(view, asset, &track.name)?;
            }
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

    /// The version in the URLs of a stored track.
    #[must_use]
    pub fn version_of(&self, track: &Track) -> String {
        self.stream(&track.name)
            .map_or_else(|| track_version(track), |stream| stream.version.clone())
    }

    /// The folder of a track's URLs, below that of its video.
    #[must_use]
    pub fn path_of(&self, track: &Track) -> String {
        format!("tracks/{}/{}", track.name, self.version_of(track))
    }

    /// The video tracks that this audience is offered. Players begin with the first, which is the best
    /// that they do not have to wait for.
    #[must_use]
    pub fn video(&self, audience: Audience) -> Vec<&Stream> {
        let Some(source) = self.picture() else { return Vec::new() };
        let mut offered =
            if audience == Audience::Source { Vec::new() } else { self.video_renditions() };

        // Renditions are upright, and a browser keeps the rotation that it has started with. So a
        // rotated source is not offered beside them.
        let is_turned = is_turned(&source.track.init);
        if is_turned
            && source.plays_in_browsers()
            && offered.iter().all(|it| it.unfinished.is_some())
        {
            offered.clear();
        }

        if offered.is_empty()
            || (source.plays_in_browsers() && !is_turned)
            || (audience == Audience::All && source.plays_on_some_devices())
        {
            offered.insert(0, source);
        }
        offered
    }

    /// Lists the renditions of the video: finished ones first, then those that the workers keep up with, and the largest of each.
    #[must_use]
    pub fn video_renditions(&self) -> Vec<&Stream> {
        let mut renditions = Vec::from_iter(
            self.of_kind(TrackKind::Video).filter(|stream| stream.rendition().is_some()),
        );
        let missing_speed = |it: Unfinished| {
            FAST_ENOUGH_PERCENT.saturating_sub(it.speed_percent.unwrap_or(u64::MAX))
        };
        renditions.sort_by_key(|stream| {
            (stream.unfinished.map(missing_speed), Reverse(stream.rendition()))
        });
        renditions
    }

    /// One stream for each audio track of the file, or two for [`Audience::All`]. The first one is the
    /// default.
    #[must_use]
    pub fn audio(&self, audience: Audience) -> Vec<&Stream> {
        let is_made_of_another = |stream: &Stream| match stream.rendition() {
            Some(Rendition::Aac { source }) => self.stream(&source).is_some(),
            _ => false,
        };
        let mut offered: Vec<_> =
            self.of_kind(TrackKind::Audio).filter(|stream| !is_made_of_another(stream)).collect();
        offered.sort_by_key(|stream| audio_rank(&stream.track));

        if audience == Audience::Source {
            return offered;
        }

        // Browsers get the AAC rendition in place of its source. Tracks that they cannot play are
        // left out, unless that leaves none.
        let mut playable = Vec::new();
        for &source in &offered {
            if audience == Audience::All && source.plays_on_some_devices() {
                playable.push(source);
            }
            let aac =
                self.stream(&Rendition::Aac { source: source.track.name.clone() }.to_string());
            let is_aac_finished = aac.is_some_and(|aac| aac.unfinished.is_none());
            if source.plays_in_browsers() && !is_aac_finished {
                playable.push(source);
            } else {
                playable.extend(aac);
            }
        }
        if playable.is_empty() { offered } else { playable }
    }

    /// The names of these audio streams in menus. A rendition has that of the track that it stands
    /// for.
    #[must_use]
    pub fn audio_labels(&self, audio: &[&Stream]) -> Vec<String> {
        let source_of = |stream: &Stream| match stream.rendition()? {
            Rendition::Aac { source } => self.stream(&source),
            Rendition::Quick { .. } | Rendition::H264 { .. } => None,
        };
        let sources: Vec<_> =
            audio.iter().map(|stream| &source_of(stream).unwrap_or(stream).track).collect();

        let same_source = || sources.chunk_by(|a, b| a.name == b.name);
        let names = labels(same_source().map(|tracks| tracks[0]));
        same_source().zip(names).flat_map(|(tracks, name)| vec![name; tracks.len()]).collect()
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

        let mut kinds: Vec<_> = refused.iter().map(|stream| stream.track.kind.as_str()).collect();
        kinds.dedup();
        (!kinds.is_empty()).then(|| {
            let kinds = kinds.join(" and ");
            format!("most browsers cannot play its {kinds} directly, so it is transcoded for them")
        })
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

/// None if a part is missing.
fn load_segments(
    view: &View<'_>,
    asset: &AssetRecord,
    track: &Track,
) -> Result<Option<Vec<Segment>>, TableError> {
    let mut segments = Vec::new();
    for no in 0..track.parts.len() {
        let Some(part) = view.verified_part(asset.id, asset.version, track, no)? else {
            return Ok(None);
        };
        segments.extend(part.segments);
    }
    Ok(Some(segments))
}

/// Where each fragment of a track begins; none if a page of its index is missing.
fn load_boundaries(
    view: &View<'_>,
    asset: &AssetRecord,
    track: &Track,
    segments: &[Segment],
) -> Result<Option<Vec<Boundary>>, TableError> {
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

/// Returns the version in the URLs of a rendition that is made piece by piece, whose content is not
/// known in advance. Pieces can be lost with the log or with the library, so a recovery or a
/// restore also changes the version.
pub fn rendition_version(
    view: &View<'_>,
    asset: &AssetRecord,
    name: &str,
) -> Result<String, TableError> {
    let incarnation = view.cluster()?.map_or(0, |cluster| cluster.incarnation);
    let generation = asset.rendition(name).generation;
    let source = asset.source_of(name).map_or(0, |source| source.sha256.leading_u64());
    let identity = format!(
        "{} {} {incarnation} {source} {name} {generation} {PACKAGING_REVISION}",
        asset.upload, asset.id
    );
    Ok(format!("{:016x}", Hash::of(identity.as_bytes()).leading_u64()))
}

/// The language as a tag of BCP 47, which needs no escaping. An unknown code is its own tag.
pub(crate) fn language_of(track: &Track) -> String {
    let unknown = || track.language.as_deref().and_then(language_code);
    let tag = track.language_tag().map(|tag| tag.to_string()).or_else(unknown);
    tag.unwrap_or_else(|| "und".to_owned())
}
