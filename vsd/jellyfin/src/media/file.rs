//! The uploaded file of a video, with its streams numbered as apps count them.

use serde::Serialize;
use vs_core::{
    manifest::{Track, TrackKind},
    media::{
        choice::{SUBTITLES_OFF, pick_remembered},
        details::TrackFlag,
        language::LanguageTag,
        menu::{audio_rank, forced_subtitles},
    },
};
use vs_library::watching::Languages;
use vsd_core_media::{live::joined::JoinedFile, upload::file_streams::tracks_of_streams};
use vsd_core_state::meta::table::{AssetRecord, SourceStream};

use super::format::{Format, mean_bps};

#[derive(Debug)]
pub(crate) struct File<'a> {
    /// The names that apps have for its container, the usual one first.
    pub(crate) container: Vec<&'a str>,
    /// `None` if it was not kept.
    pub(crate) bytes: Option<u64>,
    pub(crate) bps: u32,
    /// Apps use the index of a stream as its position here. They subtract the number of added
    /// subtitles to find it in the file, so those come first, and no stream of the file is left out.
    pub(crate) streams: Vec<FileStream<'a>>,
    tracks: &'a [Track],
}

#[derive(Debug)]
pub(crate) struct FileStream<'a> {
    pub(crate) kind: StreamKind,
    pub(crate) format: Format,
    pub(crate) language: Option<&'a str>,
    /// Bitmap subtitles, for example, have none.
    pub(crate) track: Option<&'a Track>,
    /// Whether the stream is a subtitle track that was added, and so is not in the file.
    pub(crate) is_external: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub(crate) enum StreamKind {
    Video,
    Audio,
    Subtitle,
    EmbeddedImage,
    Data,
}

impl<'a> File<'a> {
    pub(crate) fn of(asset: &'a AssetRecord, file_name: &str) -> Self {
        let (container, streams) = match &asset.source {
            Some(source) => (source.container.as_str(), &source.streams[..]),
            None => ("", &[][..]),
        };
        let (container, bytes) = match JoinedFile::of(&asset.tracks) {
            Some(recording) => (vec!["mp4"], Some(recording.as_original().bytes)),
            None => (container_names(container, file_name), asset.original().map(|it| it.bytes)),
        };

        Self {
            container,
            bytes,
            bps: mean_bps(bytes.unwrap_or(asset.bytes), asset.duration_ms()),
            streams: numbered_streams(streams, &asset.tracks),
            tracks: &asset.tracks,
        }
    }

    pub(crate) fn video(&self) -> Option<&FileStream<'a>> {
        self.streams.iter().find(|stream| stream.kind == StreamKind::Video)
    }

    /// The stream with this index, if it is of this kind.
    pub(crate) fn stream(&self, index: usize, kind: StreamKind) -> Option<&FileStream<'a>> {
        self.streams.get(index).filter(|stream| stream.kind == kind)
    }

    /// The index of the audio in the viewer's language, or else of the file's default.
    pub(crate) fn preferred_audio(&self, languages: &Languages) -> Option<usize> {
        self.best_in(TrackKind::Audio, languages.audio.as_deref()).or_else(|| {
            let audio = self.tracks.iter().filter(|track| track.kind == TrackKind::Audio);
            self.index_of(audio.min_by_key(|track| audio_rank(track))?)
        })
    }

    /// The index of the subtitles that show with this audio, unless the app asks for others.
    pub(crate) fn preferred_subtitles(
        &self,
        languages: &Languages,
        audio: Option<usize>,
    ) -> Option<usize> {
        let is_default = |it: &FileStream<'_>| {
            it.kind == StreamKind::Subtitle && it.has_flag(TrackFlag::Default)
        };
        let full = match languages.subtitles.as_deref() {
            Some(SUBTITLES_OFF) => None,
            None => self.streams.iter().position(is_default),
            Some(language) => self
                .best_in(TrackKind::Subtitle, Some(language))
                .or_else(|| self.bitmaps_in(language)),
        };

        let heard = audio.and_then(|index| self.streams[index].track);
        full.or_else(|| self.index_of(&self.tracks[forced_subtitles(self.tracks, heard)?]))
    }

    fn best_in(&self, kind: TrackKind, choice: Option<&str>) -> Option<usize> {
        self.index_of(&self.tracks[pick_remembered(self.tracks, kind, choice)?])
    }

    /// The first subtitles in a language that have no track.
    fn bitmaps_in(&self, language: &str) -> Option<usize> {
        let wanted = LanguageTag::parse(language)?;
        self.streams.iter().position(|stream| {
            let is_in_language = stream
                .language
                .and_then(LanguageTag::parse)
                .is_some_and(|it| it.is_within(&wanted));
            stream.kind == StreamKind::Subtitle && stream.track.is_none() && is_in_language
        })
    }

    fn index_of(&self, track: &Track) -> Option<usize> {
        self.streams.iter().position(|stream| stream.track.is_some_and(|it| it.name == track.name))
    }
}

impl FileStream<'_> {
    pub(crate) fn has_flag(&self, flag: TrackFlag) -> bool {
        self.track.is_some_and(|track| track.has_flag(flag))
    }
}

fn numbered_streams<'a>(streams: &'a [SourceStream], tracks: &'a [Track]) -> Vec<FileStream<'a>> {
    let of_streams = tracks_of_streams(streams, tracks);
    let is_added = |track: &&Track| {
        track.kind == TrackKind::Subtitle
            && of_streams.iter().flatten().all(|it| it.name != track.name)
    };
    let added = tracks.iter().filter(is_added).map(|track| FileStream {
        kind: StreamKind::Subtitle,
        format: Format::of_track(track),
        language: track.language.as_deref(),
        track: Some(track),
        is_external: true,
    });

    let in_file = streams.iter().zip(&of_streams).map(|(stream, &track)| FileStream {
        kind: match TrackKind::from_name(&stream.kind) {
            Some(TrackKind::Video) if track.is_none() && stream.note.is_some() => {
                StreamKind::EmbeddedImage
            }
            Some(TrackKind::Video) => StreamKind::Video,
            Some(TrackKind::Audio) => StreamKind::Audio,
            Some(TrackKind::Subtitle) => StreamKind::Subtitle,
            _ => StreamKind::Data,
        },
        format: Format::in_file(stream, track),
        language: track.map_or(&stream.language, |track| &track.language).as_deref(),
        track,
        is_external: false,
    });
    added.chain(in_file).collect()
}

/// ffprobe has one name for several containers, among which the name of the file chooses.
fn container_names<'a>(probed: &'a str, file_name: &str) -> Vec<&'a str> {
    let extension = file_name.rsplit('.').next().unwrap_or_default().to_ascii_lowercase();
    match (probed.split(',').next().unwrap_or_default(), extension.as_str()) {
        ("mov", "mov") => vec!["mov"],
        ("mov", _) => vec!["mp4", "m4v"],
        ("matroska", "webm") => vec!["webm", "mkv"],
        ("matroska", _) => vec!["mkv", "matroska"],
        ("mpegts", _) => vec!["ts", "mpegts"],
        ("mpeg", _) => vec!["mpeg", "mpg", "vob"],
        ("asf", _) => vec!["asf", "wmv"],
        ("ogg", _) => vec!["ogg", "ogv"],
        (other, _) => vec![other],
    }
}
