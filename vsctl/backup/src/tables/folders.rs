//! The rules for who sees a folder. The current ones are in the file of the accounts.

use serde::{Deserialize, Serialize};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::table::Row;
use crate::format::node_keys::NodeKeys;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct FolderViewers {
    pub(crate) folder: String,
    /// The uploader whose videos alone they are for; empty for all videos.
    owner: String,
    viewers: Vec<String>,
    set_at_ms: u64,
    #[serde(flatten)]
    more: NodeKeys,
}

impl Row for FolderViewers {
    const TABLE: &str = "folders";

    fn key(&self) -> String {
        format!("{}:{}", self.owner, self.folder)
    }
}

impl From<v1::SavedFolderViewers> for FolderViewers {
    fn from(
        v1::SavedFolderViewers { folder, owner, viewers, set_at_ms, more_json }: v1::SavedFolderViewers,
    ) -> Self {
        Self { folder, owner, viewers, set_at_ms, more: NodeKeys::from_wire(&more_json) }
    }
}

impl From<FolderViewers> for v1::SavedFolderViewers {
    fn from(FolderViewers { folder, owner, viewers, set_at_ms, more }: FolderViewers) -> Self {
        Self { folder, owner, viewers, set_at_ms, more_json: more.to_wire() }
    }
}

/// Puts a rule in the place of the present one, and asks before somebody new is among its viewers.
pub(crate) async fn restore_named(saved: FolderViewers, context: &Context) -> Result<(), Failure> {
    let what = sanitize(&format!("the viewers of {}", saved.folder));
    let mut request = v1::RestoreFolderViewersRequest {
        rule: Some(saved.into()),
        may_widen: false,
        dry_run: context.dry_run,
    };

    match context.query(request.clone(), rpc!(backup.restore_folder_viewers)).await {
        Ok(_) => {}
        Err(refusal) if refusal.code == ErrorCode::NotSupported => {
            return Err(refusal.hint("upgrade the nodes, or use `vsctl folder viewers`"));
        }
        Err(failure) if failure.code != ErrorCode::NotConfirmed => return Err(failure),
        Err(refusal) if context.dry_run => {
            context.ui.plan(&sanitize(&format!("plan: {}", refusal.what)))
        }
        Err(refusal) => {
            context.ui.confirm(&sanitize(&format!("{}; continue?", refusal.what))).await?;
            request.may_widen = true;
            context.query(request, rpc!(backup.restore_folder_viewers)).await?;
        }
    }
    context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    Ok(())
}
