//! The caller's positions, time watched and languages, as JSON.

use axum::{extract::State, http::StatusCode, response::IntoResponse};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_json::library::PositionRow;
use vs_library::watching::Languages;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::{InPath, JsonBody},
        response::json,
    },
};

use crate::state::Shared;

/// `position_ms` or `watched` is needed.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewPosition {
    /// A position near the end makes the video watched, and is stored as 0.
    position_ms: Option<u64>,
    /// Marks the video, whatever the position is.
    watched: Option<bool>,
    /// For a report that is sent again: how old it is. It does not replace a newer position.
    age_ms: Option<u64>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Played {
    /// Since the last report. At most 30,000 count.
    played_ms: u64,
}

/// In a change, what is left out stays as it is, and what is empty is forgotten.
#[derive(Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PreferredLanguages {
    /// BCP 47, such as `pt-BR`, or `en-x-ad` for audio description.
    audio: Option<String>,
    /// The same, with `-x-sdh` for the hard of hearing, or `off`.
    subtitles: Option<String>,
}

impl From<Languages> for PreferredLanguages {
    fn from(Languages { audio, subtitles }: Languages) -> Self {
        Self { audio, subtitles }
    }
}

pub(crate) async fn set_position(
    State(gateway): Shared,
    call: Call,
    InPath(video): InPath,
    JsonBody(NewPosition { position_ms, watched, age_ms }): JsonBody<NewPosition>,
) -> Reply {
    if position_ms.is_none() && watched.is_none() {
        return Err(invalid("the body requires `position_ms` or `watched`").into());
    }

    let position_ms = position_ms.unwrap_or(0);
    let request = v1::SetPositionRequest { video, position_ms, watched, age_ms };
    Ok(json(&PositionRow::new(&gateway.library().set_position(&call.caller, request).await?)))
}

pub(crate) async fn count_played(
    State(gateway): Shared,
    call: Call,
    InPath(video): InPath,
    JsonBody(Played { played_ms }): JsonBody<Played>,
) -> Reply {
    gateway.library().count_played(&call.caller, &video, played_ms).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

pub(crate) async fn languages(State(gateway): Shared, call: Call) -> Reply {
    gateway.library().freshest().await;
    let languages = gateway.library().languages(&call.caller)?.unwrap_or_default();
    Ok(json(&PreferredLanguages::from(languages)))
}

pub(crate) async fn set_languages(
    State(gateway): Shared,
    call: Call,
    JsonBody(PreferredLanguages { audio, subtitles }): JsonBody<PreferredLanguages>,
) -> Reply {
    let changes = Languages { audio, subtitles };
    let languages = gateway.library().set_languages(&call.caller, changes).await?;
    Ok(json(&PreferredLanguages::from(languages)))
}
