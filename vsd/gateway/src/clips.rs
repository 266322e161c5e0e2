//! Clips and replaced content, as JSON.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Deserialize;
use uuid::Uuid;
use vs_json::clips::{ClipRow, ReplacementRow};
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, JsonBody, NoParams},
        response::json,
    },
};

use crate::state::Shared;

#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct NewClip {
    /// The clip begins at the first keyframe from here on.
    from_ms: u64,
    /// Where the clip ends. The default is the end of the video.
    to_ms: Option<u64>,
    /// The clip's title, if it becomes a new video.
    title: String,
    /// The clip takes the place of the video's content, which goes to the trash under a new id.
    replace: bool,
    /// With `replace`: goes ahead even if the result has `losses`.
    accept_loss: bool,
    /// The revision that the video must have, or the request is refused. This keeps a retried request from trimming twice.
    if_revision: u64,
    /// Only report what would be kept, and change nothing.
    dry_run: bool,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewContent {
    /// The id of a ready video of the caller. That video is removed, and its content lives on here.
    source: String,
    #[serde(default)]
    dry_run: bool,
}

pub(crate) async fn make(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(video): InPath,
    JsonBody(new): JsonBody<NewClip>,
) -> Reply {
    let NewClip { from_ms, to_ms, title, replace, accept_loss, if_revision, dry_run } = new;
    let upload = Uuid::new_v4().to_string();
    let request = v1::MakeClipRequest {
        video,
        from_ms,
        to_ms,
        title,
        replace,
        upload,
        if_revision,
        dry_run,
        accept_loss,
    };
    Ok(json(&ClipRow::new(&gateway.clipper().clone().make_clip(&call, request).await?)))
}

pub(crate) async fn replace(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(video): InPath,
    JsonBody(NewContent { source, dry_run }): JsonBody<NewContent>,
) -> Reply {
    let request = v1::ReplaceContentRequest { video, source, dry_run };
    Ok(json(&ReplacementRow::new(&gateway.clipper().replace_content(&call, request).await?)))
}
