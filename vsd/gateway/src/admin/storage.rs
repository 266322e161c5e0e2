//! How and where videos are stored.

use axum::extract::State;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_json::{settings::SettingRow, video::RedundancyRow};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, JsonBody, NoParams, Params},
        response::json,
    },
};
use vsd_library::videos::segments::{PlacedChunk, PlacedSegment};

use crate::{json::Page, state::Shared};

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewRedundancy {
    /// `auto`, `replicate:N`, `erasure`, `erasure:K+M` or `tier:NAME`.
    redundancy: String,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NewValue {
    /// In the unit of the setting.
    value: u64,
}

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct SegmentParams {
    /// `next` of the page before. A page is one part of the manifest, and so of one track.
    page_token: String,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct Segment {
    track: String,
    number: u32,
    start_ms: u64,
    duration_ms: u64,
    /// The chunks of a segment in a tier have no nodes.
    tier: Option<String>,
    chunks: Vec<Chunk>,
    /// The parity chunks of the stripes that begin in this segment.
    parity: Vec<Chunk>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct Chunk {
    hash: String,
    bytes: u32,
    /// Where the metadata says that it is. The nodes are not asked.
    nodes: Vec<String>,
}

impl From<PlacedSegment> for Segment {
    fn from(placed: PlacedSegment) -> Self {
        Self {
            track: placed.track,
            number: placed.number,
            start_ms: placed.start_us / 1_000,
            duration_ms: placed.duration_us / 1_000,
            tier: placed.tier,
            chunks: placed.chunks.into_iter().map(Chunk::from).collect(),
            parity: placed.parity.into_iter().map(Chunk::from).collect(),
        }
    }
}

impl From<PlacedChunk> for Chunk {
    fn from(PlacedChunk { chunk, nodes }: PlacedChunk) -> Self {
        let nodes = nodes.iter().map(ToString::to_string).collect();
        Self { hash: chunk.hash.to_string(), bytes: chunk.bytes, nodes }
    }
}

pub(super) async fn set_redundancy(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(video): InPath,
    JsonBody(NewRedundancy { redundancy }): JsonBody<NewRedundancy>,
) -> Reply {
    let request = v1::SetRedundancyRequest { video, redundancy, dry_run: false };
    Ok(json(&RedundancyRow::new(&gateway.library().change_redundancy(&call, request).await?)))
}

pub(super) async fn segments(
    State(gateway): Shared,
    call: Call,
    InPath(video): InPath,
    Params(SegmentParams { page_token }): Params<SegmentParams>,
) -> Reply {
    let page = gateway.library().segments(&call.caller, &video, &page_token).await?;
    Ok(json(&Page::new(page.items.into_iter().map(Segment::from), &page.next_page_token)))
}

pub(super) async fn policy(State(gateway): Shared, call: Call) -> Reply {
    let settings = gateway.admin().redundancy_policy(call.consistency).await?;
    Ok(json(&Page::new(settings.iter().map(SettingRow::new), "")))
}

pub(super) async fn set_policy(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(NewValue { value }): JsonBody<NewValue>,
) -> Reply {
    Ok(json(&SettingRow::new(
        &gateway.admin().change_redundancy_policy(&call, name, Some(value)).await?,
    )))
}

pub(super) async fn reset_policy(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
) -> Reply {
    Ok(json(&SettingRow::new(&gateway.admin().change_redundancy_policy(&call, name, None).await?)))
}
