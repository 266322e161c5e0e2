//! Raises a library that is older than the previous release to that release's version, before any service runs on it.
//!
//! The version rises through the log. Migrating each node's state on its own would make them differ, since their logs end
//! at different entries. A quorum is enough, because a dead node could not be removed while no service runs.

use std::path::Path;

use vs_core::error::{ErrorCode, Failure};
use vsd_base::boxed;
use vsd_core_state::meta::{Command, UpgradeStep};
use vsd_meta::Meta;

use super::{
    members::{down_nodes, names},
    snapshot,
};

/// Takes the next step of the migration if this node leads. The error says what the migration waits for.
#[boxed]
pub async fn take_step(meta: &Meta, data_dir: &Path) -> Result<(), Failure> {
    let state = meta.read().await?;
    let record = state.view().upgrade()?;
    if !record.needs_migration() {
        return Ok(());
    }
    let step = state.view().upgrade_step(&down_nodes(meta)?)?;
    drop(state);

    let command = match step {
        UpgradeStep::WaitFor(nodes) => {
            let what = format!("an older vsd still runs on {}", names(&nodes));
            return Err(Failure::new(ErrorCode::NotSupported, what)
                .hint("install this release there too, or stop vsd there"));
        }
        UpgradeStep::Propose(command) if meta.leader_term().is_some() => *command,
        UpgradeStep::Propose(_) | UpgradeStep::Done => return Ok(()),
    };

    // The library has to open on a full disk too, or nobody could delete anything.
    let is_first_step =
        matches!(command, Command::VersionRaise { version, .. } if version > record.version);
    if is_first_step && let Err(failure) = snapshot::save(meta, data_dir).await {
        if failure.code != ErrorCode::NoSpace {
            return Err(failure);
        }
        tracing::warn!(%failure, "migrating the library without a snapshot");
    }

    meta.change_as_node(command).await.map(drop)
}
