//! Saves the tables and the audit log.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    os::unix::fs::PermissionsExt,
};

use serde_json::json;
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    text::{counted, shell_quote_path},
};
use vs_wire::v1;
use vsctl_base::{audit::AuditRow, calls::identity, context::Context};

use crate::{
    format::{
        contents::Backup,
        last_run::AccessOutcome,
        row_history::{NewRun, RowHistory, TableChange},
        rows::{ACCOUNTS, LINKS, Origin, Row, Table},
        tables::Tables,
    },
    medium::folder::FileMode,
};

/// Saves all tables, if the caller may. `stored` are those that the backup has, and becomes the new ones.
pub(crate) async fn save_all(
    backup: &Backup,
    stored: &mut Tables,
    kinds: &[v1::BackupTable],
    origin: Origin,
    run: NewRun<'_>,
    context: &Context,
) -> Result<AccessOutcome, Failure> {
    if !is_admin(context).await? {
        return Ok(AccessOutcome::LeftOut);
    }
    for failure in &stored.failures {
        context.ui.message(&format!("! {}; rewriting it", failure.what));
    }

    let mut tables = BTreeMap::new();
    for kind in kinds {
        let mut table = match fetch(&kind.name, context).await {
            Err(failure) if failure.code == ErrorCode::Denied => return Ok(AccessOutcome::LeftOut),
            fetched => fetched?,
        };
        if let Some(earlier) = stored.by_name.get(&kind.name) {
            keep_deleted(&mut table, &earlier.table, kind, |id| backup.records.contains_key(&id));
        }
        tables.insert(kind.name.clone(), table);
    }

    let summary = tables.get(ACCOUNTS).and_then(|accounts| summary(accounts, tables.get(LINKS)));
    if !context.dry_run {
        // Without its earlier rows, a table counts as unchanged.
        let changes = tables.iter().filter_map(|(table, new)| {
            let old = &stored.by_name.get(table)?.table.rows;
            Some(TableChange { table, old, new: &new.rows })
        });
        RowHistory::save(backup, &Vec::from_iter(changes), run).await?;
        stored.replace(backup, origin, tables).await?;
    }

    let Some(summary) = summary else { return Ok(AccessOutcome::NotNeeded) };
    warn_if_open_to_others(backup, context);
    context.report_change(&format!("save {summary}"), &format!("saved {summary}"));
    Ok(AccessOutcome::Saved)
}

/// Fetches all rows of one table.
pub(crate) async fn fetch(name: &str, context: &Context) -> Result<Table, Failure> {
    let mut table = Table::default();
    let mut page_token = String::new();
    loop {
        let request = v1::SaveRowsRequest { table: name.to_owned(), page_token };
        let page = context.query(request, rpc!(backup.save_rows)).await?;
        for row in page.rows {
            table.rows.push(Row::from_wire(row)?);
        }

        page_token = page.next_page_token;
        if page_token.is_empty() {
            return Ok(Table { tombstones: page.tombstones, ..table });
        }
    }
}

/// Adds the earlier rows that a backup keeps although the library has deleted them.
pub(crate) fn keep_deleted(
    table: &mut Table,
    earlier: &Table,
    kind: &v1::BackupTable,
    has_video: impl Fn(VideoId) -> bool,
) {
    let keys = BTreeSet::from_iter(table.rows.iter().map(|row| row.key.clone()));
    for row in earlier.rows.iter().filter(|row| !keys.contains(&row.key)) {
        if kind.keeps_deleted {
            table.rows.push(Row { is_removed: true, ..row.clone() });
        } else if row.video.parse().is_ok_and(&has_video) {
            table.rows.push(row.clone());
        }
    }
}

/// Returns a text such as `3 accounts and 1 link`, or `None` without accounts.
pub(crate) fn summary(accounts: &Table, links: Option<&Table>) -> Option<String> {
    let accounts = accounts.present_rows().count();
    let links = links.map_or(0, |links| links.rows.len());
    (accounts > 0)
        .then(|| format!("{} and {}", counted(accounts, "account"), counted(links, "link")))
}

/// Says what a backup is missing of accounts and links, if anything.
pub(crate) fn shortfall(backup: &Backup, tables: &Tables, context: &Context) -> Option<String> {
    match (backup.access_outcome(), tables.accounts()) {
        (Some(AccessOutcome::Saved), _) | (Some(AccessOutcome::NotNeeded) | None, None) => None,
        (Some(AccessOutcome::LeftOut), None) => Some(
            "the backup has no accounts or links: saving them requires the admin role and a quorum"
                .to_owned(),
        ),
        (_, Some(accounts)) => Some(format!(
            "the last run saved no accounts or links: the accounts were saved {}, and links are \
             not restored",
            context.ui.format_time(accounts.origin.saved_at_ms)
        )),
    }
}

fn warn_if_open_to_others(backup: &Backup, context: &Context) {
    let path = Tables::index_path(backup);
    let is_open = fs::metadata(&path).is_ok_and(|file| file.permissions().mode() & 0o077 != 0);
    if is_open && backup.medium.has_plain_files() {
        let folder = shell_quote_path(&path.with_extension(""));
        context.ui.message(&format!(
            "! this disk cannot restrict access to {folder}, which contains password hashes"
        ));
    }
}

/// This is asked first, so that a nightly backup by an operator does not put a refusal into the
/// audit log each time.
pub(crate) async fn is_admin(context: &Context) -> Result<bool, Failure> {
    let token = identity(context).await?.token;
    Ok(token.is_none_or(|token| token.scopes.iter().any(|scope| scope == "admin")))
}

/// Saves the audit log for people to read; it is never restored. Each library has its own file, so
/// a new library does not replace the log of the old one.
pub(crate) async fn save_audit_log(backup: &Backup, context: &Context) -> Result<(), Failure> {
    let mut lines = String::new();
    let mut page_token = String::new();
    loop {
        let request =
            v1::ListAuditRequest { limit: PAGE_ITEMS_MAX, page_token, ..Default::default() };
        let page = context.query(request, rpc!(access.list_audit)).await?;
        lines.extend(page.items.iter().map(|entry| format!("{}\n", json!(AuditRow::new(entry)))));

        page_token = page.next_page_token;
        if page_token.is_empty() {
            let path = backup.own_path(&format!("audit-{}.jsonl", backup.header.cluster));
            return backup.medium.write_document(&path, &lines, FileMode::OwnerOnly).await;
        }
    }
}
