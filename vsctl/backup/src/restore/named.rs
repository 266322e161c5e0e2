//! Brings back single playlists, channels and rules of folders, as one run had them.

use vs_core::{
    error::{ErrorCode, Failure},
    text::{is_same_text, sanitize},
};
use vs_export::tables::{FOLDER_RULES, PLAYLISTS};
use vs_json::values::timestamp;
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsctl_base::context::Context;

use crate::{
    format::{
        contents::Backup,
        history::History,
        row_history::RowHistory,
        rows::{CHANNELS, Row},
        runs::Run,
        tables::Tables,
    },
    tables::restore::{print, send_pages},
};

/// What the user has named besides videos.
#[derive(Debug)]
pub struct NamedRows {
    /// Names or ids.
    pub playlists: Vec<String>,
    pub channels: Vec<String>,
    pub folders: Vec<FolderPath>,
}

impl NamedRows {
    pub fn is_empty(&self) -> bool {
        self.playlists.is_empty() && self.channels.is_empty() && self.folders.is_empty()
    }

    /// Uses the last run until `until_ms`, or else the newest. Nothing is changed unless that has every name.
    pub async fn restore(
        &self,
        backup: &Backup,
        until_ms: Option<u64>,
        context: &Context,
    ) -> Result<(), Failure> {
        let history = History::read(backup)?;
        let run = until_ms.map(|until_ms| history.run_until(backup, until_ms)).transpose()?;
        let finder = RowFinder { backup, tables: Tables::read(backup), history: &history, run };

        // A folder may have a rule for all videos, and one for each uploader.
        let mut found = Vec::new();
        for folder in &self.folders {
            let rules = finder.find(FOLDER_RULES, "viewers for the folder", folder.as_str())?;
            found.extend(rules.into_iter().map(|rule| (FOLDER_RULES, rule)));
        }
        for (table, names) in [(CHANNELS, &self.channels), (PLAYLISTS, &self.playlists)] {
            for name in names {
                found.push((table, only_one(finder.find(table, table, name)?, name)?));
            }
        }

        for (table, row) in found {
            set_back(table, &row, context).await?;
        }
        Ok(())
    }
}

/// Restores one row, and asks before that gives somebody access.
async fn set_back(table: &str, row: &Row, context: &Context) -> Result<(), Failure> {
    let send = |may_widen| {
        let request = v1::RestoreRowsRequest {
            table: table.to_owned(),
            named_keys: vec![row.key.clone()],
            may_widen,
            dry_run: context.dry_run,
            ..Default::default()
        };
        send_pages(request, [row].into_iter(), context)
    };

    let mut response = match send(false).await {
        Err(refusal) if refusal.code == ErrorCode::NotConfirmed => {
            if context.dry_run {
                context.ui.plan(&sanitize(&format!("plan: {}", refusal.what)));
            } else {
                context.ui.confirm(&sanitize(&format!("{}; continue?", refusal.what))).await?;
            }
            send(true).await?
        }
        response => response?,
    };

    if std::mem::take(&mut response.restored) > 0 {
        let noun = if table == FOLDER_RULES { "viewers of" } else { table };
        let what = sanitize(&format!("the {noun} {}", row.name));
        context.report_change(&format!("restore {what}"), &format!("restored {what}"));
    }
    print(table, response, context)
}

/// Looks for rows in one run, or in the current tables.
struct RowFinder<'a> {
    backup: &'a Backup,
    tables: Tables,
    history: &'a History,
    run: Option<Run>,
}

impl RowFinder<'_> {
    /// Fails if no row has this name or id, with the newest run that has one as the hint.
    fn find(&self, table: &str, noun: &str, name: &str) -> Result<Vec<Row>, Failure> {
        let is_named = |row: &Row| row.value["id"] == name || is_same_text(&row.name, name);
        let current = self.tables.require(table)?.rows;
        let mut rows = match self.run {
            Some(run) => RowHistory::read(self.backup)?.rows_at(table, &current, run),
            None => current.clone(),
        };
        rows.retain(is_named);
        if !rows.is_empty() {
            return Ok(rows);
        }

        let earlier = RowHistory::read(self.backup)?;
        let mut runs = self.history.runs.items.iter();
        let other = runs.rfind(|run| earlier.rows_at(table, &current, **run).iter().any(is_named));
        let which = if self.run.is_some() { "that" } else { "the last" };
        Err(match other.and_then(|run| timestamp(run.date_ms())) {
            Some(at) => {
                Failure::new(ErrorCode::NotFound, format!("{which} run has no {noun} `{name}`"))
                    .hint(format!("found in another run: use `--at {at}`"))
            }
            None => Failure::new(
                ErrorCode::NotFound,
                format!("the backup has no {noun} `{name}` in any of its runs"),
            )
            .hint("check the spelling"),
        })
    }
}

fn only_one(mut found: Vec<Row>, name: &str) -> Result<Row, Failure> {
    if found.len() == 1 {
        return Ok(found.remove(0));
    }

    let describe = |row: &Row| {
        let [id, owner] = ["id", "owner"].map(|key| row.value[key].as_str().unwrap_or_default());
        format!("{id}  owned by {owner}")
    };
    let mut failure = Failure::new(ErrorCode::Ambiguous, format!("the name `{name}` is ambiguous"));
    failure.why.extend(found.iter().map(describe));
    Err(failure.hint("specify the id instead"))
}
