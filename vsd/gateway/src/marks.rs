//! Marks to skip, and the kinds of them that the caller skips, as JSON.

use axum::extract::State;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::error::Failure;
use vs_json::video::MarkRow;
use vs_library::{
    marks::{Mark, MarkKind, Skips},
    naming::VideoFacts,
};
use vs_wire::v1::Consistency;
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{InPath, JsonBody, NoParams},
        response::json,
    },
};
use vsd_library::videos::change::{Change, Edit};

use crate::{json::Page, state::Shared};

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewMarks {
    /// At most 100, of which none overlaps another.
    items: Vec<NewMark>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewMark {
    /// `intro`, `recap`, `credits` or `sponsor`.
    kind: String,
    start_ms: u64,
    end_ms: u64,
}

#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct ChosenSkips {
    /// The kinds of marks to skip: any of `intro`, `recap`, `credits` and `sponsor`.
    kinds: Vec<String>,
}

impl From<Skips> for ChosenSkips {
    fn from(skips: Skips) -> Self {
        Self { kinds: skips.iter().map(MarkKind::to_string).collect() }
    }
}

pub(crate) async fn set(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath(name): InPath,
    JsonBody(NewMarks { items }): JsonBody<NewMarks>,
) -> Reply {
    let parse = |NewMark { kind, start_ms, end_ms }| {
        Ok(Mark { kind: MarkKind::parse(&kind)?, start_ms, end_ms })
    };
    let mut marks = items.into_iter().map(parse).collect::<Result<Vec<_>, Failure>>()?;
    marks.sort_by_key(|mark| mark.start_ms);

    let edit = Edit {
        facts: VideoFacts { marks: Some(marks), ..VideoFacts::default() },
        ..Edit::default()
    };
    let video = gateway.library().change(&call, &name, Change::Edit(Box::new(edit)), false).await?;
    let detail =
        gateway.library().detail(&call.caller, &video.id, Consistency::Linearizable).await?;
    Ok(json(&Page::new(detail.marks.iter().map(MarkRow::new), "")))
}

pub(crate) async fn skips(State(gateway): Shared, call: Call) -> Reply {
    Ok(json(&ChosenSkips::from(gateway.library().choose_skips(&call.caller, None).await?)))
}

pub(crate) async fn choose_skips(
    State(gateway): Shared,
    call: Call,
    JsonBody(ChosenSkips { kinds }): JsonBody<ChosenSkips>,
) -> Reply {
    let chosen = kinds.iter().map(|kind| MarkKind::parse(kind)).collect::<Result<_, _>>()?;
    Ok(json(&ChosenSkips::from(gateway.library().choose_skips(&call.caller, Some(chosen)).await?)))
}
