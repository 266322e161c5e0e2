//! The rules for who sees a folder. The current ones are in the file of the accounts.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::sanitize,
};
use vs_export::tables::FolderViewers;
use vs_wire::v1;
use vsctl_base::context::Context;

use super::table::Row;

impl Row for FolderViewers {
    const TABLE: &str = "folders";

    fn key(&self) -> String {
        format!("{}:{}", self.owner, self.folder)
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
