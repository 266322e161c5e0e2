//! The tracks of a video as players are offered them.

use std::ops::Range;

use isolang::Language;
use vs_core::{
    hash::Hash,
    manifest::{Track, TrackKind},
    media::{
        index::{FragmentStart, PAGE_SEGMENTS},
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
    upload::track_plan::language_code,
};

/// Browsers start only at IDR pictures. A track with a longer distance between them is not offered to browsers.
const KEY_GAP_US_MAX: u64 = 20_000_000;
/// Caches keep what a URL names for ever. Raise this when the same track gives other pieces or thumbnails.
const PACKAGING_REVISION: u8 = 1;

/// Who a playlist is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// What browsers decode, with all renditions. Until there is one, a track of the file stands in.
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

#[derive(Clone, Debug, Default)]
pub struct Presentation {
    /// Tracks of the file before their renditions.
    pub streams: Vec<Stream>,
    pub subtitles: Vec<Track>,
}

impl Stream {
    pub(crate) fn new(track: Track, mut boundaries: Vec<Boundary>, aligned: &[Piece]) -> Self {
        boundaries.dedup_by(|next, kept| next.time_us <= kept.time_us);
        let time_us = track.duration_us.max(boundaries.last().map_or(0, |last| last.time_us + 1));
        boundaries.push(Boundary {
            offset: track.bytes - track.init.len() as u64,
            time_us,
            start: FragmentStart::Key,
        });
        let keys = |least| {
            boundaries
                .iter()
                .filter(|at| at.start >= least || at.offset == 0)
                .copied()
                .collect::<Vec<_>>()
        };
        // the time of the last fragment before the next key counts, because a frame that stands still needs no key
        let has_gap =
            |run: &[Boundary]| run[run.len() - 1].time_us - run[0].time_us >= KEY_GAP_US_MAX;
        let mut runs = boundaries.chunk_by(|_, next| next.start != FragmentStart::Key);
        let is_independent = boundaries[0].start == FragmentStart::Key && !runs.any(has_gap);
        let pieces = cut(
            &keys(if is_independent { FragmentStart::Key } else { FragmentStart::RecoveryPoint }),
            aligned,
        );
        Self {
            codec: Codec::of(&track).unwrap_or_default(),
            track,
            pieces,
            boundaries,
            is_independent,
        }
    }

    #[must_use]
    pub fn plays_in_browsers(&self) -> bool {
        self.codec.is_in_browsers && self.is_independent
    }

    pub(crate) fn rendition(&self) -> Option<Rendition> {
        Rendition::from_name(&self.track.name)
    }

    /// The bytes that a decoder needs for the picture at a time, and the time of their first picture.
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
    /// None while a track lacks its fragment index.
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
            let aligned = presentation.picture().filter(|_| track.kind == TrackKind::Video);
            let stream =
                Stream::new(track.clone(), boundaries, aligned.map_or(&[], |first| &first.pieces));
            presentation.streams.push(stream);
        }
        Ok(Some(presentation))
    }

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

    /// The qualities of the picture, the best first.
    #[must_use]
    pub fn video(&self, audience: Audience) -> Vec<&Stream> {
        let renditions =
            self.of_kind(TrackKind::Video).filter(|stream| stream.rendition().is_some());
        let mut offered: Vec<_> = renditions.filter(|_| audience == Audience::Browsers).collect();
        offered.sort_by_key(|stream| stream.rendition());
        // renditions are upright, and a browser keeps the rotation that it has started with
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

    #[must_use]
    pub fn plays_in_browsers(&self) -> bool {
        self.video(Audience::Browsers)
            .into_iter()
            .chain(self.audio(Audience::Browsers))
            .all(Stream::plays_in_browsers)
    }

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

fn load_boundaries(
    view: &View<'_>,
    asset: &AssetRecord,
    track: &Track,
) -> Result<Option<Vec<Boundary>>, TableError> {
    let (mut segments, mut index) = (Vec::new(), Vec::new());
    for no in 0..track.parts.len() {
        let Some(part) = view.verified_part(asset.id, asset.version, track, no)? else {
            return Ok(None);
        };
        segments.extend(part.segments);
    }
    for no in 0..track.segments.div_ceil(PAGE_SEGMENTS) {
        let Some(page) = view.index_page(asset.id, track, no)? else { return Ok(None) };
        index.extend(page.segments);
    }
    let (mut boundaries, mut before) = (Vec::new(), 0);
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

/// The version in the URLs of a track. It follows the content, so a new scheme or rendition does not stop who is watching.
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

/// The language as a tag of RFC 5646, and a name for menus that no other of these tracks has. Neither needs escaping.
pub(crate) fn language_and_name<'a>(
    track: &Track,
    group: impl Iterator<Item = &'a Track>,
) -> (String, String) {
    let describe = |track: &Track| {
        let code = track.language.as_deref().and_then(language_code)?;
        let known =
            Language::from_639_3(terminology_code(&code)).or_else(|| Language::from_639_1(&code));
        let known = known.and_then(|language| {
            Some((language.to_639_1()?.to_owned(), language.to_name().to_owned()))
        });
        Some(known.unwrap_or((code.clone(), code)))
    };
    let own = describe(track);
    let is_shared = group.filter(|other| describe(other) == own).count() > 1;
    match own {
        Some((tag, name)) if is_shared => (tag, format!("{name} ({})", track.name)),
        Some(described) => described,
        None => ("und".to_owned(), track.name.clone()),
    }
}

/// Matroska has the bibliographic codes of ISO 639-2.
fn terminology_code(code: &str) -> &str {
    const PAIRS: &str = "alb=sqi arm=hye baq=eus bur=mya chi=zho cze=ces dut=nld fre=fra geo=kat ger=deu gre=ell ice=isl \
                         mac=mkd mao=mri may=msa per=fas rum=ron slo=slk tib=bod wel=cym";
    PAIRS.split(' ').find_map(|pair| pair.strip_prefix(code)?.strip_prefix('=')).unwrap_or(code)
}
