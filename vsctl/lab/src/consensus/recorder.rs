//! Collects the steps that the nodes record.

use vs_client::connect::Client;
use vs_core::{error::Failure, id::NodeId};
use vs_wire::v1;
use vsctl_terminal::app::App;

use super::steps::Steps;

/// The longest that a fault lasts and that nodes record, if the lab does not end both.
pub(super) const LAB_MS_MAX: u32 = 60_000;

/// Fetches the steps that the nodes have recorded, and tells them to record for `for_ms`.
pub(super) async fn recorded_steps(
    nodes: &[(NodeId, Client)],
    for_ms: u32,
    app: &App,
) -> Result<Steps, Failure> {
    let mut steps = Steps::new();
    for (id, client) in nodes {
        let answer = app
            .call_node(
                "RecordSteps",
                client.fault().record_steps(v1::RecordStepsRequest { for_ms }),
            )
            .await?;
        steps.extend(answer.items.into_iter().map(|step| (id.to_string(), step)));
    }
    Ok(steps)
}
