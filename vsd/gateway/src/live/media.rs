//! Low-latency HLS, and the offers of WHIP and WHEP.

use axum::{
    extract::{FromRequest, Request, State},
    http::{HeaderMap, StatusCode, header},
    response::IntoResponse,
};
use futures::{StreamExt, stream};
use schemars::JsonSchema;
use serde::Deserialize;
use uuid::Uuid;
use vsd_base::{
    call::Call,
    http::{
        problem::{Problem, Reply, invalid, not_found},
        request::{InPath, Params, header_text},
        response::{HLS, typed},
    },
};
use vsd_core_media::live::{
    playlist::{LiveFile, PlaylistForm},
    recorded::RecordedSegment,
    window::{Place, SegmentSource},
};
use vsd_live::{hub::Quality, service::Answer};

use crate::state::{Gateway, Shared};

pub(super) const SDP: &str = "application/sdp";
const MP4: &str = "video/mp4";
const OFFER_BYTES_MAX: usize = 64 << 10;

pub(super) const QUALITIES: [&str; 2] = ["source", "low"];

/// Playback parameters that apply only to live streams.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct LiveParams {
    /// `low` for 360p, while a stream is live.
    #[schemars(extend("enum" = QUALITIES))]
    quality: String,
    /// A random number of 32 bits. All requests with the same one count as one viewer of a stream.
    viewer: String,
    /// Whether a stream is sent in parts, for low latency. By default it is, except to Apple's player.
    parts: Option<bool>,
}

impl LiveParams {
    /// Adapts the parameters to the player that sends these headers.
    pub(crate) fn for_player(self, headers: &HeaderMap) -> Self {
        // Safari on a Mac plays under its own name, and is known only by the other header.
        let agent = header_text(headers, header::USER_AGENT).unwrap_or_default();
        let is_of_apple =
            agent.starts_with("AppleCoreMedia") || headers.contains_key("x-playback-session-id");
        Self { parts: self.parts.or(Some(!is_of_apple)), ..self }
    }

    fn quality(&self) -> Result<Quality, Problem> {
        match self.quality.as_str() {
            "" | "source" => Ok(Quality::Source),
            "low" => Ok(Quality::Low),
            _ => Err(invalid("invalid quality: expected source or low").into()),
        }
    }

    fn viewer(&self) -> u32 {
        self.viewer.parse().unwrap_or_else(|_| rand::random())
    }
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(super) struct Reload {
    /// A random number that identifies the viewer, as for master.m3u8.
    viewer: Option<u32>,
    /// `false` gives ordinary HLS.
    parts: Option<bool>,
    /// Wait for this segment.
    #[serde(rename = "_HLS_msn")]
    sequence: Option<u64>,
    /// Wait only for this part of it.
    #[serde(rename = "_HLS_part")]
    part: Option<usize>,
    /// `YES` leaves out the older segments.
    #[serde(rename = "_HLS_skip")]
    skip: Option<String>,
}

impl Reload {
    fn form(&self) -> PlaylistForm {
        match (self.parts, &self.skip) {
            (Some(false), _) => PlaylistForm::WithoutParts,
            (_, Some(_)) => PlaylistForm::Delta,
            (_, None) => PlaylistForm::Whole,
        }
    }

    fn awaited(&self) -> Result<Option<Place>, Problem> {
        match (self.sequence, self.part) {
            (Some(sequence), Some(part)) => Ok(Some(Place { sequence, part })),
            (sequence, None) => Ok(sequence.map(Place::end_of)),
            (None, Some(_)) => Err(invalid("_HLS_part requires _HLS_msn").into()),
        }
    }
}

pub(crate) async fn multivariant(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    watching: LiveParams,
) -> Reply {
    let quality = watching.quality()?;
    let edge = gateway.live().edge(&call.caller, name, quality, None).await?;
    let mut media_url =
        format!("live/{}/{}?viewer={}", quality.name(), LiveFile::Playlist, watching.viewer());
    if watching.parts == Some(false) {
        media_url += "&parts=false";
    }
    Ok(typed(HLS, edge.multivariant(&media_url).await?))
}

pub(super) async fn file(
    State(gateway): Shared,
    call: Call,
    InPath((name, quality, file)): InPath<(String, Quality, String)>,
    Params(reload): Params<Reload>,
) -> Reply {
    let file = LiveFile::parse(&file).ok_or_else(|| not_found("such file"))?;
    let edge = gateway.live().edge(&call.caller, &name, quality, reload.viewer).await?;

    Ok(match file {
        LiveFile::Playlist => typed(HLS, edge.playlist(reload.awaited()?, reload.form()).await?),
        LiveFile::Init(ballot) => typed(MP4, edge.init(ballot).await?),
        LiveFile::Part(place) => typed(MP4, edge.part(place).await?),
        LiveFile::Segment(sequence) => match edge.segment(sequence).await? {
            SegmentSource::Memory(bytes) => typed(MP4, bytes),
            SegmentSource::Recording(segment) => {
                Box::pin(from_recording(&gateway, &call, &name, segment)).await?
            }
        },
    })
}

async fn from_recording(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    segment: RecordedSegment,
) -> Reply {
    let media = gateway.open_in(gateway.library().local(), &call.caller, name.into()).await?;
    let mut length = 0;
    let mut reads = Vec::new();

    for (name, range) in segment.ranges {
        let track = media
            .tracks
            .iter()
            .find(|track| track.name == name)
            .ok_or_else(|| not_found("such track"))?;
        length += range.end - range.start;
        reads.push(media.read(track, range));
    }
    Ok(typed(MP4, gateway.send(&media, length, stream::iter(reads).flatten().boxed()).await?))
}

/// An offer of WebRTC.
#[derive(JsonSchema)]
pub(super) struct Offer(String);

impl<S: Sync> FromRequest<S> for Offer {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        let body =
            axum::body::to_bytes(request.into_body(), OFFER_BYTES_MAX).await.map_err(invalid)?;
        Ok(Self(String::from_utf8_lossy(&body).into_owned()))
    }
}

pub(super) async fn whep(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Params(watching): Params<LiveParams>,
    Offer(offer): Offer,
) -> Reply {
    created(
        gateway.live().watch(&call, &name, watching.quality()?, watching.viewer(), &offer).await?,
    )
}

pub(super) async fn whip_with_path(
    State(gateway): Shared,
    InPath(key): InPath,
    Offer(offer): Offer,
) -> Reply {
    created(gateway.live().publish_with_key(&key, &offer).await?)
}

pub(super) async fn whip_with_bearer(
    State(gateway): Shared,
    headers: HeaderMap,
    Offer(offer): Offer,
) -> Reply {
    let authorization = header_text(&headers, header::AUTHORIZATION).unwrap_or_default();
    let key = authorization.split_whitespace().nth(1).unwrap_or_default();
    created(gateway.live().publish_with_key(key, &offer).await?)
}

pub(super) async fn whip_as_owner(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Offer(offer): Offer,
) -> Reply {
    created(gateway.live().publish_own(&call.caller, &name, &offer).await?)
}

pub(super) async fn hang_up(State(gateway): Shared, InPath(id): InPath<Uuid>) -> Reply {
    if gateway.live().hang_up(id) {
        Ok(StatusCode::OK.into_response())
    } else {
        Err(not_found("such connection").into())
    }
}

fn created(Answer { id, sdp }: Answer) -> Reply {
    Ok(typed(SDP, (StatusCode::CREATED, [(header::LOCATION, format!("/webrtc/{id}"))], sdp)))
}
