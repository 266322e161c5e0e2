//! Adds, drains and removes nodes.

use std::num::NonZeroU32;

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::Failure,
    id::{JobId, NodeId},
};
use vs_json::{
    cluster::NodeRow,
    values::{Timestamp, timestamp},
};
use vs_wire::v1;
use vsd_access::tokens;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::{InPath, JsonBody, NoParams, Params},
        response::json,
    },
};

use crate::{
    caching::NOT_STORED,
    state::{Gateway, Shared},
};

const DEFAULT_TOKEN_LIFETIME_S: u32 = 3_600;

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct NewJoinToken {
    /// An hour by default.
    #[schemars(range(max = u32::MAX))]
    lifetime_s: Option<NonZeroU32>,
    /// Whether any number of nodes may join with it.
    reusable: bool,
}

#[derive(Serialize, JsonSchema)]
pub(super) struct JoinToken {
    /// For `vsctl token revoke`.
    id: String,
    /// For `vsd serve --join HOST:PORT --token-file FILE`. It is shown only this once.
    secret: String,
    expires_at: Option<Timestamp>,
}

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct DrainParams {
    /// Drains it even if videos are then on a single node.
    accept_single_copy: bool,
    /// Answers as it would, and changes nothing.
    dry_run: bool,
}

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct UndrainParams {
    /// Answers as it would, and changes nothing.
    dry_run: bool,
}

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct RemoveParams {
    /// The node is down and will not come back, so its chunks are rebuilt from the others.
    lost: bool,
    /// With `lost`: removes it even if some videos cannot be rebuilt.
    accept_loss: bool,
    /// Without `lost`: removes it even if videos are then on a single node.
    accept_single_copy: bool,
    /// Answers as it would, and changes nothing.
    dry_run: bool,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct ChangedNode {
    #[serde(flatten)]
    node: NodeRow,
    /// False if it was in this state already.
    changed: bool,
    /// The job that moves its chunks.
    job: Option<String>,
    /// What the cluster loses with the node, and which videos are converted first.
    warnings: Vec<String>,
    /// Videos end up on a single node, which needs `accept_single_copy` unless this is a dry run.
    leaves_single_copy: bool,
}

impl ChangedNode {
    fn new(
        node: Option<v1::NodeInfo>,
        changed: bool,
        job: Option<u64>,
        warnings: Vec<String>,
        leaves_single_copy: bool,
    ) -> Self {
        let job = job.map(|id| JobId(id).to_string());
        let node = NodeRow::new(&node.unwrap_or_default(), None);
        Self { node, changed, job, warnings, leaves_single_copy }
    }
}

#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct RemovedNode {
    #[serde(flatten)]
    node: ChangedNode,
    /// In a dry run with `lost`: the ids of up to 1,000 videos that cannot be rebuilt.
    lost_videos: Vec<String>,
    lost_videos_total: u64,
}

pub(super) async fn invite(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(asked): JsonBody<NewJoinToken>,
) -> Reply {
    let lifetime_s = asked.lifetime_s.map_or(DEFAULT_TOKEN_LIFETIME_S, NonZeroU32::get);
    let grant = v1::JoinGrant { reusable: asked.reusable };
    let meta = gateway.meta();
    let (token, info) = tokens::create_for_node(
        meta,
        gateway.library(),
        &call,
        grant,
        u64::from(lifetime_s) * 1_000,
    )
    .await?;

    let made = JoinToken {
        id: info.id,
        secret: token.reveal(),
        expires_at: timestamp(info.expires_at_ms),
    };
    Ok((StatusCode::CREATED, NOT_STORED, json(&made)).into_response())
}

pub(super) async fn drain(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath,
    Params(DrainParams { accept_single_copy, dry_run }): Params<DrainParams>,
) -> Reply {
    let node = parse_id(&id)?;
    let request = v1::DrainNodeRequest { node, undrain: false, dry_run, accept_single_copy };
    set_draining(&gateway, &call, request).await
}

pub(super) async fn undrain(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath,
    Params(UndrainParams { dry_run }): Params<UndrainParams>,
) -> Reply {
    let node = parse_id(&id)?;
    let request = v1::DrainNodeRequest { node, undrain: true, dry_run, ..Default::default() };
    set_draining(&gateway, &call, request).await
}

async fn set_draining(gateway: &Gateway, call: &Call, request: v1::DrainNodeRequest) -> Reply {
    let done = gateway.admin().node_drain(call, request).await?;
    Ok(json(&ChangedNode::new(
        done.node,
        done.changed,
        done.job,
        done.warnings,
        done.leaves_single_copy,
    )))
}

pub(super) async fn remove(
    State(gateway): Shared,
    call: Call,
    InPath(id): InPath,
    Params(params): Params<RemoveParams>,
) -> Reply {
    let RemoveParams { lost, accept_loss, accept_single_copy, dry_run } = params;
    let node = parse_id(&id)?;
    let request = v1::RemoveNodeRequest { node, lost, accept_loss, accept_single_copy, dry_run };
    let done = gateway.admin().node_rm(&call, request).await?;

    Ok(json(&RemovedNode {
        node: ChangedNode::new(
            done.node,
            done.changed,
            done.job,
            done.warnings,
            done.leaves_single_copy,
        ),
        lost_videos: done.lost_videos.into_iter().map(|video| video.id).collect(),
        lost_videos_total: done.lost_videos_total,
    }))
}

fn parse_id(id: &str) -> Result<u64, Failure> {
    let NodeId(number) =
        id.parse().map_err(|_| not_found("such node").hint("GET /nodes lists their ids"))?;
    Ok(number)
}
