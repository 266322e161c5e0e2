//! Hands the tables of a backup to the library, which decides what becomes of each row.

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    text::{counted, sanitize},
};
use vs_wire::v1;
use vsctl_base::{calls::identity, context::Context};

use super::save::{is_admin, shortfall, summary};
use crate::{
    format::{
        contents::Backup,
        last_run::AccessOutcome,
        rows::{ACCOUNTS, LINKS, Origin, Row, StoredTable},
        tables::Tables,
    },
    known::BackupRegistration,
};

/// A request ends with the row that brings it to this size.
const PAGE_BYTES: usize = 1 << 20;

const CHECK_BY_HAND: &str = "! removed links, tokens, accounts, playlists and live channels may have been restored, as may \
                             old roles and passwords; the restore cannot determine which, so review them";

/// Whether tables are restored before or after the videos.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Phase {
    BeforeVideos,
    AfterVideos,
}

/// Restores the tables of one backup into one library.
#[derive(Debug)]
pub(crate) struct TableRestore<'a> {
    backup: &'a Backup,
    tables: &'a Tables,
    library: &'a BackupRegistration,
    /// Whether the library was recovered from a state before the backup.
    is_ahead: bool,
    is_admin: bool,
    pub(crate) has_accounts: bool,
    context: &'a Context,
}

impl<'a> TableRestore<'a> {
    pub(crate) async fn new(
        backup: &'a Backup,
        tables: &'a Tables,
        library: &'a BackupRegistration,
        cluster: &str,
        context: &'a Context,
    ) -> Result<Self, Failure> {
        Ok(Self {
            is_ahead: library.is_behind(&backup.header, cluster),
            is_admin: is_admin(context).await?,
            has_accounts: !identity(context).await?.authority.is_empty(),
            backup,
            tables,
            library,
            context,
        })
    }

    /// Describes where something was saved from.
    pub(crate) fn source_of(&self, origin: &Origin) -> v1::BackupSource {
        v1::BackupSource {
            cluster_id: origin.cluster.clone(),
            checkpoint: origin.checkpoint.clone(),
            saved_at_ms: origin.saved_at_ms,
            incarnation: origin.incarnation,
            is_ahead: self.is_ahead,
            is_outdated: self.backup.access_outcome() == Some(AccessOutcome::LeftOut),
        }
    }

    /// Fails if the backup has no account of one of these names. A mistyped name must not cost the account that it was to keep.
    pub(crate) fn check_has_accounts(&self, names: &[String]) -> Result<(), Failure> {
        for name in names {
            if self.tables.require(ACCOUNTS)?.rows.iter().all(|row| row.key != *name) {
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("the backup has no account `{name}`"),
                ));
            }
        }
        Ok(())
    }

    /// Says what a restore of the whole backup has to leave out.
    pub(crate) fn warn_of_gaps(&self) {
        let warn = |text: &str| self.context.ui.message(&sanitize(text));
        if let Some(shortfall) = shortfall(self.backup, self.tables, self.context) {
            warn(&format!("! {shortfall}"));
        }

        let links = self.tables.by_name.get(LINKS);
        let accounts = self.tables.accounts();
        let saved = accounts.and_then(|it| summary(&it.table, links.map(|links| &links.table)));
        match saved {
            Some(saved) if !self.has_accounts => warn(&format!(
                "! {saved} are not restored: this library has no accounts; run `vsctl cluster secure`, then restore again"
            )),
            Some(saved) if !self.is_admin => {
                warn(&format!(
                    "! {saved} are not restored: log in as an admin, then restore again"
                ));
            }
            _ => {}
        }

        let is_proof = self.is_admin
            && self.backup.access_outcome() == Some(AccessOutcome::Saved)
            && links.is_some_and(|links| links.is_whole);
        if self.is_ahead && self.has_accounts && !is_proof {
            warn(CHECK_BY_HAND);
        }

        for (name, stored) in &self.tables.by_name {
            if self.library.tables.iter().all(|kind| kind.name != *name)
                && !stored.table.rows.is_empty()
            {
                let rows = counted(stored.table.rows.len(), "row");
                warn(&format!(
                    "! this release cannot restore {rows} of the table `{name}`; upgrade it, and restore again"
                ));
            }
        }
    }

    /// Says why files of tables cannot be read. Only an admin would restore them.
    pub(crate) fn unreadable_files(&self) -> Vec<Failure> {
        if self.is_admin { self.tables.failures.clone() } else { Vec::new() }
    }

    /// Lists the tables of a phase that the caller can restore here.
    fn tables_of(&self, phase: Phase) -> impl Iterator<Item = (&v1::BackupTable, &StoredTable)> {
        let kinds = self.library.tables.iter().filter(move |kind| {
            let is_possible = self.is_admin && (self.has_accounts || !kind.needs_accounts);
            is_possible && kind.follows_videos == (phase == Phase::AfterVideos)
        });
        kinds.filter_map(|kind| Some((kind, self.tables.by_name.get(&kind.name)?)))
    }

    /// Merges the tables of a phase. `accounts` come back although they were removed. Returns the failures.
    pub(crate) async fn merge(&self, phase: Phase, accounts: &[String]) -> Vec<Failure> {
        let mut failures = Vec::new();
        for (kind, stored) in self.tables_of(phase) {
            let named = if kind.name == ACCOUNTS { accounts } else { &[] };
            match self.send(kind, stored, named, self.context.dry_run).await {
                Ok(response) => failures.extend(print(&kind.name, response, self.context).err()),
                Err(failure) => failures.push(failure),
            }
            if kind.name == ACCOUNTS {
                self.warn_of_removed_accounts(accounts);
            }
        }
        failures
    }

    fn warn_of_removed_accounts(&self, named: &[String]) {
        let mut removed = self.tables.removed_accounts();
        removed.retain(|name| !named.contains(name));
        if !removed.is_empty() {
            let names = removed.join(", ");
            self.context.ui.message(&sanitize(&format!(
                "! skipped removed accounts: {names}; add `--account NAME`"
            )));
        }
    }

    /// Restores the rows that belong to some videos, such as their positions.
    pub(crate) async fn restore_rows_of(
        &self,
        is_restored: impl Fn(&str) -> bool,
    ) -> Result<(), Failure> {
        for (kind, stored) in self.tables_of(Phase::AfterVideos) {
            let rows = stored
                .table
                .rows
                .iter()
                .filter(|row| !row.video.is_empty() && is_restored(&row.video));
            let request = v1::RestoreRowsRequest {
                table: kind.name.clone(),
                dry_run: self.context.dry_run,
                ..Default::default()
            };
            print(&kind.name, send_pages(request, rows, self.context).await?, self.context)?;
        }
        Ok(())
    }

    /// Whether the library could still restore accounts, links or rules that the next run would overwrite.
    pub(crate) async fn has_unrestored(&self) -> Result<bool, Failure> {
        if self.is_admin && !self.has_accounts {
            return Ok(self
                .tables
                .accounts()
                .is_some_and(|it| it.table.present_rows().next().is_some()));
        }

        for (kind, stored) in
            self.tables_of(Phase::BeforeVideos).filter(|(kind, _)| kind.needs_accounts)
        {
            if self.send(kind, stored, &[], true).await?.restored > 0 {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Tells the library that it has merged this backup, so that a repeated restore closes nothing again.
    pub(crate) async fn finish(&self) -> Result<(), Failure> {
        let Some(accounts) = self.tables.accounts().filter(|it| it.is_whole && self.is_admin)
        else {
            return Ok(());
        };
        let source = Some(self.source_of(&accounts.origin));
        let request =
            v1::RestoreRowsRequest { source, dry_run: self.context.dry_run, ..Default::default() };
        print("", self.context.query(request, rpc!(backup.restore_rows)).await?, self.context)
    }

    async fn send(
        &self,
        kind: &v1::BackupTable,
        stored: &StoredTable,
        named: &[String],
        dry_run: bool,
    ) -> Result<v1::RestoreRowsResponse, Failure> {
        let rows =
            stored.table.rows.iter().filter(|row| !row.is_removed || named.contains(&row.key));
        let whole = (stored.is_whole && kind.has_tombstones).then(|| v1::WholeTable {
            keys: rows.clone().map(|row| row.key.clone()).collect(),
            tombstones: stored.table.tombstones.clone(),
        });
        let request = v1::RestoreRowsRequest {
            source: Some(self.source_of(&stored.origin)),
            table: kind.name.clone(),
            whole,
            named_keys: named.to_vec(),
            dry_run,
            ..Default::default()
        };
        send_pages(request, rows, self.context).await
    }
}

/// Sends rows in as many requests as they need, and returns the sum of the responses.
pub(crate) async fn send_pages<'r>(
    mut request: v1::RestoreRowsRequest,
    rows: impl Iterator<Item = &'r Row>,
    context: &Context,
) -> Result<v1::RestoreRowsResponse, Failure> {
    let mut total = v1::RestoreRowsResponse::default();
    let mut rows = rows.peekable();
    while request.whole.is_some() || rows.peek().is_some() {
        // The keys of a whole table take a request of their own.
        let mut page = v1::RestoreRowsRequest { whole: request.whole.take(), ..request.clone() };
        let mut bytes = 0;
        while page.whole.is_none()
            && bytes < PAGE_BYTES
            && page.rows.len() < PAGE_ITEMS_MAX as usize
            && let Some(row) = rows.next().map(Row::to_wire)
        {
            bytes += row.value_json.len();
            page.rows.push(row);
        }

        let response = context.query_long_running(page, rpc!(backup.restore_rows)).await?;
        total.restored += response.restored;
        total.closed.extend(response.closed);
        total.failures.extend(response.failures);
        for warning in response.warnings {
            if !total.warnings.contains(&warning) {
                total.warnings.push(warning);
            }
        }
    }
    Ok(total)
}

/// Prints what became of the rows of a table. Fails if the library has refused any.
pub(crate) fn print(
    table: &str,
    response: v1::RestoreRowsResponse,
    context: &Context,
) -> Result<(), Failure> {
    for what in response.closed.iter().map(|what| sanitize(what)) {
        context.report_change(&format!("close again: {what}"), &format!("closed again: {what}"));
    }
    if response.restored > 0 {
        let what = counted(response.restored, &table.replace('_', " "));
        context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    }
    for warning in &response.warnings {
        context.ui.message(&format!("! {}", sanitize(warning)));
    }
    check_accepted(response)
}

/// Fails if the library has refused a row.
pub(crate) fn check_accepted(response: v1::RestoreRowsResponse) -> Result<(), Failure> {
    let mut refusals = response.failures.into_iter();
    let Some(first) = refusals.next() else { return Ok(()) };
    Err(refusals.fold(Failure::new(ErrorCode::Conflict, first), Failure::because))
}
