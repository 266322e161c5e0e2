//! `POST /dates`: what `vsctl video date` does, as JSON.

use axum::extract::State;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_json::dates::ChangedDateRow;
use vs_wire::v1::{self, change_dates_request::Change};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{JsonBody, NoParams},
        response::json,
    },
};

use crate::{json::Page, state::Shared};

/// It has one of `set`, `shift`, `starting` and `read_again`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct DateChange {
    /// At most 1,000 ids, or 20 to read again.
    videos: Vec<String>,
    /// A year, a month, a day or a time.
    set: Option<String>,
    /// A span such as `-2h`.
    shift: Option<String>,
    /// The day or the time to which the earliest video is shifted, together with the others.
    starting: Option<String>,
    #[serde(default)]
    read_again: bool,
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    JsonBody(body): JsonBody<DateChange>,
) -> Reply {
    let named = [
        body.set.map(Change::Set),
        body.shift.map(Change::Shift),
        body.starting.map(Change::Starting),
        body.read_again.then_some(Change::ReadAgain(true)),
    ];
    let mut changes = named.into_iter().flatten();
    let (change @ Some(_), None) = (changes.next(), changes.next()) else {
        return Err(invalid("specify one of `set`, `shift`, `starting` or `read_again`").into());
    };

    let changed = gateway
        .clipper()
        .change_dates(&call, v1::ChangeDatesRequest { videos: body.videos, change, dry_run: false })
        .await?;
    Ok(json(&Page::new(changed.items.iter().map(ChangedDateRow::new), "")))
}
