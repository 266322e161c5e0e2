//! The rows of the tables that only the node understands. Only an admin saves or restores them.

use serde_json::Value;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{access::is_admin, table::read_table};
use crate::{
    format::contents::{Backup, write_checked},
    medium::folder::FileMode,
};

const FILE: &str = "rows.json";
/// The JSON key of the content in its file.
const KEY: &str = "rows";

pub(crate) fn read(backup: &Backup) -> Result<Vec<Value>, Failure> {
    read_table(backup, KEY)
}

pub(crate) async fn save(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let mut rows = Vec::<Value>::new();
    let mut page_token = String::new();
    loop {
        let page =
            match context.query(v1::SaveRowsRequest { page_token }, rpc!(backup.save_rows)).await {
                // An operator may save videos, but not these rows.
                Err(failure) if failure.code == ErrorCode::Denied => return Ok(()),
                page => page?,
            };
        for json in page.rows_json {
            rows.push(json.parse().map_err(|_| {
                Failure::new(ErrorCode::Internal, "the server sent an invalid row")
            })?);
        }
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }

    if rows.is_empty() && !backup.has_own(FILE) {
        return Ok(());
    }
    write_checked(backup, &backup.own_path(FILE), KEY, &rows, FileMode::OwnerOnly).await
}

/// To be called after accounts, videos and playlists are restored.
pub(crate) async fn restore(backup: &Backup, context: &Context) -> Result<(), Failure> {
    if context.dry_run || !backup.has_own(FILE) || !is_admin(context).await? {
        return Ok(());
    }

    let mut unknown = 0;
    for page in read(backup)?.chunks(PAGE_ITEMS_MAX as usize) {
        let request = v1::SavedRows {
            rows_json: page.iter().map(Value::to_string).collect(),
            ..Default::default()
        };
        unknown += context.query(request, rpc!(backup.restore_rows)).await?.unknown;
    }

    if unknown > 0 {
        context.ui.message(&format!(
            "! this release cannot restore {} of {FILE}; upgrade it, and restore again",
            counted(unknown, "row")
        ));
    }
    Ok(())
}
