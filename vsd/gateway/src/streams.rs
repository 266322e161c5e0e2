//! What players fetch: playlists, and the files of a track.

use std::sync::Arc;

use axum::{
    extract::State,
    http::{HeaderMap, header},
    response::{IntoResponse, Response},
};
use futures::{StreamExt, TryStreamExt, future};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    subtitles::webvtt,
};
use vsd_base::{
    boxed,
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::{InPath, Params},
        response::{HLS, typed},
    },
};
use vsd_core_media::packaging::{
    dash, hls,
    presentation::Audience,
    thumbnails::{storyboard, strip},
};
use vsd_library::videos::{
    download::{fragments_for, init_for},
    media::Media,
    unfinished::UnfinishedRendition,
};
use vsd_store::storage::http::CACHE_FOR_EVER;

use crate::{
    live::{self, media::LiveParams},
    state::{Gateway, Shared},
};

pub(crate) const DASH: &str = "application/dash+xml";
pub const VTT: &str = "text/vtt; charset=utf-8";

/// `master.m3u8`: the tracks that browsers can decode, with all renditions. If there is no such
/// track, it offers one of the uploaded file.
pub(crate) async fn hls_for_browsers(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(watching): Params<LiveParams>,
    headers: HeaderMap,
) -> Reply {
    master_playlist(&gateway, &call, &name, Audience::Browsers, watching, &headers).await
}

/// `source.m3u8`: the tracks of the uploaded file, for players that decode any codec. The audience
/// only selects tracks, and has no effect on who may play them.
pub(crate) async fn hls_of_source(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(watching): Params<LiveParams>,
    headers: HeaderMap,
) -> Reply {
    master_playlist(&gateway, &call, &name, Audience::Source, watching, &headers).await
}

/// `all.m3u8`: both, so that each device takes the best that it decodes.
pub(crate) async fn hls_of_all(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(watching): Params<LiveParams>,
    headers: HeaderMap,
) -> Reply {
    master_playlist(&gateway, &call, &name, Audience::All, watching, &headers).await
}

/// Answers with the master playlist of a video or a live stream. A stream has the address that its
/// recording will have.
async fn master_playlist(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    audience: Audience,
    watching: LiveParams,
    headers: &HeaderMap,
) -> Reply {
    // A recording that grows is in no cache, so it is not opened for each new viewer.
    let found = gateway.library().freshest().await.find_playable(&call.caller, name)?;
    if found.is_open_stream()? {
        return live::media::multivariant(gateway, call, name, watching.for_player(headers)).await;
    }

    let media = gateway.open_found(&found).await?;
    Ok(typed(HLS, hls::master_playlist(&gateway.library().offered(&media)?, audience)))
}

/// `small.m3u8`: sizes below every track of `all.m3u8`, which the page turns to on a slow network.
pub(crate) async fn hls_for_slow_networks(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    Ok(typed(HLS, hls::renditions_playlist(&gateway.library().offered_to_slow_networks(&media)?)))
}

/// `manifest.mpd`.
pub(crate) async fn dash_for_browsers(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    Ok(typed(DASH, dash::manifest(&gateway.library().offered(&media)?, Audience::Browsers)))
}

/// `source.mpd`.
pub(crate) async fn dash_of_source(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
) -> Reply {
    let media = gateway.open(&call.caller, &name).await?;
    Ok(typed(DASH, dash::manifest(media.playable()?, Audience::Source)))
}

/// `chapters.vtt`.
pub(crate) async fn chapters(State(gateway): Shared, call: Call, InPath(name): InPath) -> Reply {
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

/// Answers with a file of a track. The path has the version of the track, so caches may keep its
/// files for ever.
pub(crate) async fn track_file(
    State(gateway): Shared,
    call: Call,
    InPath([video, track_name, version, file_name]): InPath<[String; 4]>,
) -> Reply {
    send_track_file(&gateway, &call, TrackPath { video, track_name, version, file_name }).await
}

/// What the URL of a file of a track names.
#[derive(Debug)]
pub struct TrackPath {
    pub video: String,
    pub track_name: String,
    pub version: String,
    pub file_name: String,
}

/// Answers with a file of a track, whichever route has asked for it.
#[boxed]
pub async fn send_track_file(gateway: &Gateway, call: &Call, path: TrackPath) -> Reply {
    let TrackPath { video, track_name, version, file_name } = path;
    let wanted = TrackRequest { gateway, call, track_name, version, file_name };

    // A player asks for many pieces, so this node's own state is tried first.
    if let Ok(media) = gateway.open_again(&call.caller, &video).await
        && let Some(response) = wanted.answer(&media).await?
    {
        return Ok(response);
    }

    // The playlist may be of another gateway that is ahead of this one, or the rendition has just
    // become a track.
    let response = wanted.answer(&Box::pin(gateway.open(&call.caller, &video)).await?).await?;
    let outdated = || {
        not_found(&format!("track `{}` in this version", wanted.track_name))
            .hint("reload the playlist")
    };
    Ok(response.ok_or_else(outdated)?)
}

struct TrackRequest<'a> {
    gateway: &'a Gateway,
    call: &'a Call,
    track_name: String,
    version: String,
    file_name: String,
}

impl TrackRequest<'_> {
    /// The response with the file, or `None` if `media` has no such track in this version.
    async fn answer(&self, media: &Arc<Media>) -> Result<Option<Response>, Failure> {
        let Ok(presentation) = media.playable() else { return Ok(None) };
        let is_meant = |track: &&Track| {
            track.name == self.track_name && presentation.version_of(track) == self.version
        };
        if let Some(track) = media.tracks.iter().find(is_meant) {
            return self.of_stored(media, track).await.map(Some);
        }

        let found = self.gateway.library().unfinished(
            &self.call.caller,
            media,
            &self.track_name,
            &self.version,
        )?;
        let Some(rendition) = found.map(Box::new) else { return Ok(None) };
        match Box::pin(self.of_unfinished(media, &rendition)).await {
            Err(failure) if failure.code == ErrorCode::Fenced => Ok(None),
            answered => answered.map(Some),
        }
    }

    async fn of_stored(&self, media: &Arc<Media>, track: &Track) -> Result<Response, Failure> {
        let presentation = media.playable()?;
        let stream = presentation.stream(&track.name);

        Ok(for_ever(match (self.file_of(track)?, stream) {
            // Its target duration depends on the other tracks, so it is not kept for ever.
            (TrackFile::Playlist, _) => {
                return Ok(typed(HLS, hls::media_playlist(presentation, stream)));
            }
            (TrackFile::AllSubtitles, _) => {
                typed(VTT, media.read_subtitles(track, &self.call.caller).await?)
            }
            (TrackFile::SubtitlePiece(number), _) => {
                let all = media.read_subtitles(track, &self.call.caller).await?;
                typed(VTT, webvtt::piece(&String::from_utf8_lossy(&all), number))
            }
            (_, None) => return Err(self.no_file()),
            (TrackFile::Init, Some(_)) => {
                typed(mp4_type(track), init_for(track, &self.call.caller)?)
            }
            (TrackFile::Piece(number), Some(stream)) => {
                let range =
                    &stream.pieces.get(number as usize).ok_or_else(|| self.no_file())?.bytes;

                // A player skips a piece that is refused as lost, but asks again if its connection breaks.
                if media.manifest().video.damaged {
                    media
                        .read_fragments(track, range.clone())
                        .try_for_each(|_| future::ok(()))
                        .await?;
                }

                let stored = media.read_fragments(track, range.clone());
                let bytes = fragments_for(stored, track, &self.call.caller)?;
                typed(
                    mp4_type(track),
                    self.gateway.send(media, range.end - range.start, bytes).await?,
                )
            }
            (TrackFile::Storyboard, Some(stream)) => typed(VTT, storyboard(stream)),
            (TrackFile::Strip(number), Some(stream)) => {
                let recipe = strip(stream, number as usize).ok_or_else(|| self.no_file())?;
                let pictures = &self.gateway.thumbnails().pictures;
                typed("image/jpeg", pictures.strip(media, track, number.to_string(), recipe).await?)
            }
        }))
    }

    async fn of_unfinished(
        &self,
        media: &Media,
        rendition: &UnfinishedRendition<'_>,
    ) -> Result<Response, Failure> {
        let stream = &rendition.stream;
        let mp4 = mp4_type(&stream.track);

        match self.file_of(&stream.track)? {
            TrackFile::Playlist => {
                Ok(typed(HLS, hls::media_playlist(media.playable()?, Some(stream))))
            }
            TrackFile::Init => Ok(for_ever(typed(mp4, rendition.init(self.call).await?))),
            TrackFile::Piece(number) if (number as usize) < stream.pieces.len() => {
                let chunks = rendition.piece(self.call, number).await?;
                let length = chunks.iter().map(|chunk| chunk.len() as u64).sum();
                let bytes = futures::stream::iter(chunks).map(Ok).boxed();
                Ok(for_ever(typed(mp4, self.gateway.send(media, length, bytes).await?)))
            }
            _ => Err(self.no_file()),
        }
    }

    fn file_of(&self, track: &Track) -> Result<TrackFile, Failure> {
        let file = TrackFile::parse(&self.file_name).filter(|file| file.belongs_to(track.kind));
        file.ok_or_else(|| self.no_file())
    }

    fn no_file(&self) -> Failure {
        not_found(&format!("file `{}` in track {}", self.file_name, self.track_name))
    }
}

fn mp4_type(track: &Track) -> &'static str {
    if track.kind == TrackKind::Audio { "audio/mp4" } else { "video/mp4" }
}

fn for_ever(response: Response) -> Response {
    ([(header::CACHE_CONTROL, CACHE_FOR_EVER)], response).into_response()
}
