//! What players fetch: playlists, and the files of a track.

use std::sync::Arc;

use axum::{
    extract::State,
    http::header,
    response::{IntoResponse, Response},
};
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
};
use vsd_core::{
    access::caller::Caller,
    stream::{
        dash, hls,
        presentation::{Audience, track_version},
        retime::Retimer,
        thumbnails::{storyboard, strip},
        webvtt,
    },
};

use super::{
    live::{self, media::Watching},
    state::{Gateway, Shared},
};
use crate::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::{InPath, Params},
        response::{HLS, typed},
    },
    library::media::Media,
    storage::http::CACHE_FOR_EVER,
};

pub(super) const DASH: &str = "application/dash+xml";
const VTT: &str = "text/vtt; charset=utf-8";

/// `master.m3u8`: the tracks that browsers can decode, with all renditions. Until there is such a
/// track, it offers one of the uploaded file.
pub(super) async fn hls_for_browsers(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(watching): Params<Watching>,
) -> Reply {
    master_playlist(&gateway, &call, &name, Audience::Browsers, watching).await
}

/// `source.m3u8`: the tracks of the uploaded file, for players that decode any codec. The audience
/// only selects tracks, and has no effect on who may play them.
pub(super) async fn hls_of_source(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(watching): Params<Watching>,
) -> Reply {
    master_playlist(&gateway, &call, &name, Audience::Source, watching).await
}

/// A stream has the address that its recording will have.
async fn master_playlist(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    audience: Audience,
    watching: Watching,
) -> Reply {
    // A recording that grows is in no cache, so it is not opened for each new viewer.
    let found = gateway.library().freshest().await.find_playable(&call.caller, name)?;
    if found.is_open_stream()? {
        return live::media::multivariant(gateway, call, name, watching).await;
    }

    let media = gateway.open_found(found).await?;
    Ok(typed(HLS, hls::master_playlist(media.playable()?, audience)))
}

/// `manifest.mpd`.
pub(super) async fn dash_for_browsers(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    Ok(typed(DASH, dash::manifest(media.playable()?, Audience::Browsers)))
}

/// `source.mpd`.
pub(super) async fn dash_of_source(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    Ok(typed(DASH, dash::manifest(media.playable()?, Audience::Source)))
}

/// `chapters.vtt`.
pub(super) async fn chapters(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    Ok(typed(VTT, webvtt::chapters(&media.chapters, media.playable()?.duration_us())))
}

/// A file below a track, by its name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TrackFile {
    /// `index.m3u8`
    Playlist,
    /// `init.mp4`
    Init,
    /// `N.m4s`
    Piece(u32),
    /// `all.vtt`
    AllSubtitles,
    /// `N.vtt`
    SubtitlePiece(u32),
    /// `storyboard.vtt`
    Storyboard,
    /// `N.jpg`: a row of the storyboard's pictures.
    Strip(u32),
}

impl TrackFile {
    fn parse(name: &str) -> Option<Self> {
        Some(match name.split_once('.')? {
            ("index", "m3u8") => Self::Playlist,
            ("init", "mp4") => Self::Init,
            ("all", "vtt") => Self::AllSubtitles,
            ("storyboard", "vtt") => Self::Storyboard,
            (number, "m4s") => Self::Piece(number.parse().ok()?),
            (number, "vtt") => Self::SubtitlePiece(number.parse().ok()?),
            (number, "jpg") => Self::Strip(number.parse().ok()?),
            _ => return None,
        })
    }

    /// Whether a track of this kind has such a file.
    fn belongs_to(self, kind: TrackKind) -> bool {
        match self {
            Self::Playlist => {
                matches!(kind, TrackKind::Video | TrackKind::Audio | TrackKind::Subtitle)
            }
            Self::Init | Self::Piece(_) => matches!(kind, TrackKind::Video | TrackKind::Audio),
            Self::AllSubtitles | Self::SubtitlePiece(_) => kind == TrackKind::Subtitle,
            Self::Storyboard | Self::Strip(_) => kind == TrackKind::Video,
        }
    }
}

/// The path has the version of the track, so caches may keep its files for ever.
pub(super) async fn track_file(
    State(gateway): Shared,
    call: Call,
    InPath([video, track_name, version, file_name]): InPath<[String; 4]>,
) -> Reply {
    let (media, at) = find_track(&gateway, &call.caller, &video, &track_name, &version).await?;
    let track = &media.tracks[at];
    let presentation = media.playable()?;
    let stream = presentation.stream(&track_name);

    let no_file = || not_found(&format!("file `{file_name}` in track {track_name}"));
    let file = TrackFile::parse(&file_name).filter(|file| file.belongs_to(track.kind));
    let mp4 = if track.kind == TrackKind::Audio { "audio/mp4" } else { "video/mp4" };

    let response: Response = match (file.ok_or_else(no_file)?, stream) {
        // Its target duration depends on the other tracks, so it is not kept for ever.
        (TrackFile::Playlist, _) => {
            return Ok(typed(HLS, hls::media_playlist(presentation, stream)));
        }
        (TrackFile::AllSubtitles, _) => typed(VTT, media.read_whole(track).await?),
        (TrackFile::SubtitlePiece(number), _) => {
            let all = media.read_whole(track).await?;
            typed(VTT, webvtt::piece(&String::from_utf8_lossy(&all), number))
        }
        (_, None) => return Err(no_file().into()),
        (TrackFile::Init, Some(_)) => {
            let (_, init) = Retimer::new(&track.init);
            typed(mp4, init)
        }
        (TrackFile::Piece(number), Some(stream)) => {
            let range = stream.pieces.get(number as usize).ok_or_else(no_file)?.bytes.clone();
            let length = range.end - range.start;
            typed(mp4, gateway.send(&media, length, media.read_fragments(track, range)).await?)
        }
        (TrackFile::Storyboard, Some(stream)) => typed(VTT, storyboard(stream)),
        (TrackFile::Strip(number), Some(stream)) => {
            let recipe = strip(stream, number as usize).ok_or_else(no_file)?;
            let pictures = &gateway.services.thumbnails.pictures;
            typed("image/jpeg", pictures.strip(&media, track, number.to_string(), recipe).await?)
        }
    };
    Ok(([(header::CACHE_CONTROL, CACHE_FOR_EVER)], response).into_response())
}

/// The video, and the position of the track among its tracks.
async fn find_track(
    gateway: &Gateway,
    caller: &Caller,
    video: &str,
    name: &str,
    version: &str,
) -> Result<(Arc<Media>, usize), Failure> {
    let is_meant = |track: &Track| track.name == name && track_version(track) == version;

    // A player asks for many pieces, so this node's own state is tried first.
    if let Ok(media) = gateway.open_in(gateway.library().local(), caller, video).await
        && let Some(at) = media.tracks.iter().position(is_meant)
    {
        return Ok((media, at));
    }

    // The playlist may be of another gateway that is ahead of this one.
    let media = gateway.open(caller, video).await?;
    let at = media.tracks.iter().position(is_meant);
    let at = at.ok_or_else(|| not_found(&format!("track `{name}` in this version")))?;
    Ok((media, at))
}
