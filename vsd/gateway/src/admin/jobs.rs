//! Shows and controls one job.

use axum::extract::State;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, id::JobId};
use vs_json::cluster::JobRow;
use vs_wire::v1;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::{InPath, NoParams},
        response::json,
    },
};

use crate::state::Shared;

#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct JobDetail {
    #[serde(flatten)]
    job: JobRow,
    /// What holds it up.
    waiting: Vec<String>,
}

#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum Action {
    Pause,
    Resume,
    Cancel,
    Retry,
}

pub(super) async fn get(State(gateway): Shared, call: Call, InPath(id): InPath) -> Reply {
    let request = v1::GetJobRequest { job: parse_id(&id)?, consistency: call.consistency.into() };
    let job = gateway.admin().job(&call.caller, request).await?;
    Ok(json(&JobDetail { job: JobRow::new(&job), waiting: job.waiting }))
}

pub(super) async fn control(
    State(gateway): Shared,
    call: Call,
    _: NoParams,
    InPath((id, action)): InPath<(String, Action)>,
) -> Reply {
    let action = match action {
        Action::Pause => v1::JobAction::Pause,
        Action::Resume => v1::JobAction::Resume,
        Action::Cancel => v1::JobAction::Cancel,
        Action::Retry => v1::JobAction::Retry,
    };
    let request =
        v1::ControlJobRequest { job: parse_id(&id)?, action: action.into(), dry_run: false };
    Ok(json(&JobRow::new(&gateway.admin().job_control(&call, request).await?)))
}

fn parse_id(id: &str) -> Result<u64, Failure> {
    let JobId(number) =
        id.parse().map_err(|_| not_found("such job").hint("GET /jobs lists their ids"))?;
    Ok(number)
}
