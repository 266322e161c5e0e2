//! A cluster that has become smaller: what it still survives, and the owner's consent to that.

use vs_core::{error::Failure, text::counted};
use vs_wire::v1;
use vsd_base::{boxed, call::Call};
use vsd_core_state::meta::{Command, TableError, View, table::SettingName};

use crate::service::AdminService;

impl AdminService {
    /// Lets the alarms expect no more storage nodes than the cluster has. No video loses a copy.
    #[boxed]
    pub(crate) async fn accept_size(
        &self,
        call: &Call,
        dry_run: bool,
    ) -> Result<v1::AcceptClusterSizeResponse, Failure> {
        let state = self.meta.read().await?;
        let changed = state.view().has_unaccepted_loss()?;
        let outlook = outlook(&state.view(), state.view().storage_node_count()?)?;

        if changed {
            self.meta.change(&call.repeatable(), Command::ClusterSizeAccept, dry_run).await?;
        }
        Ok(v1::AcceptClusterSizeResponse { changed, outlook })
    }
}

/// Returns the warning for removing one storage node, if videos then have fewer copies.
pub(super) fn shrink_warning(view: &View<'_>) -> Result<Option<String>, TableError> {
    let remaining = view.storage_node_count()?.saturating_sub(1);
    let loses_copy = (1..view.setting(SettingName::RedundancyCopies)?).contains(&remaining);
    loses_copy.then(|| outlook(view, remaining)).transpose()
}

/// Says what replicated videos survive on so many storage nodes.
fn outlook(view: &View<'_>, nodes: u64) -> Result<String, TableError> {
    let copies = nodes.min(view.setting(SettingName::RedundancyCopies)?);
    let survival = match copies {
        0 | 1 => "one copy, and only a backup protects it".to_owned(),
        _ => format!("{copies} copies, and survives the loss of {}", counted(copies - 1, "node")),
    };
    Ok(format!("with {}, a video has {survival}", counted(nodes, "storage node")))
}
