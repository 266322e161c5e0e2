//! Brings back single playlists, channels and rules of folders, as one run had them.

use vs_core::{
    error::{ErrorCode, Failure},
    text::is_same_text,
};
use vs_json::values::timestamp;
use vs_library::folder::FolderPath;
use vsctl_base::context::Context;

use crate::{
    format::{contents::Backup, history::History, runs::Run},
    tables::{
        access_file::SavedAccess,
        channels, folders, playlists,
        table::{Row, RowHistory},
    },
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
        let finder = RowFinder { backup, history: &history, run };

        let mut lists = Vec::new();
        for name in &self.playlists {
            let found =
                finder.find(&playlists::read(backup)?, &format!("playlist `{name}`"), |list| {
                    list.id == *name || is_same_text(&list.name, name)
                })?;
            lists.push(only_one(found, name, |list| {
                format!("{}  owned by {}", list.id, list.owner)
            })?);
        }

        let mut channels = Vec::new();
        for name in &self.channels {
            let found =
                finder.find(&channels::read(backup)?, &format!("channel `{name}`"), |channel| {
                    channel.id == *name || is_same_text(&channel.name, name)
                })?;
            channels.push(only_one(found, name, |channel| {
                format!("{}  owned by {}", channel.id, channel.owner)
            })?);
        }

        // A folder may have a rule for all videos, and one for each uploader.
        let mut rules = Vec::new();
        for folder in &self.folders {
            let current = SavedAccess::read(backup)?.unwrap_or_default().folders;
            rules.extend(finder.find(
                &current,
                &format!("viewers for the folder `{folder}`"),
                |rule| is_same_text(&rule.folder, folder.as_str()),
            )?);
        }

        for rule in rules {
            folders::restore_named(rule, context).await?;
        }
        for channel in channels {
            channels::restore_named(channel, context).await?;
        }
        for list in lists {
            playlists::restore_named(list, context).await?;
        }
        Ok(())
    }
}

/// Looks for rows in one run, or in the current documents.
struct RowFinder<'a> {
    backup: &'a Backup,
    history: &'a History,
    run: Option<Run>,
}

impl RowFinder<'_> {
    /// Fails if no row is named so, with the newest run that has one as the hint.
    fn find<T: Row>(
        &self,
        current: &[T],
        what: &str,
        is_named: impl Fn(&T) -> bool,
    ) -> Result<Vec<T>, Failure> {
        let mut rows = match self.run {
            Some(run) => RowHistory::read(self.backup)?.rows_at(current, run),
            None => current.to_vec(),
        };
        rows.retain(&is_named);
        if !rows.is_empty() {
            return Ok(rows);
        }

        let earlier = RowHistory::read(self.backup)?;
        let other = self
            .history
            .runs
            .items
            .iter()
            .rfind(|run| earlier.rows_at(current, **run).iter().any(&is_named));
        let which = if self.run.is_some() { "that" } else { "the last" };
        Err(match other.and_then(|run| timestamp(run.date_ms())) {
            Some(at) => Failure::new(ErrorCode::NotFound, format!("{which} run has no {what}"))
                .hint(format!("found in another run: use `--at {at}`")),
            None => Failure::new(
                ErrorCode::NotFound,
                format!("the backup has no {what} in any of its runs"),
            )
            .hint("check the spelling"),
        })
    }
}

fn only_one<T>(
    mut found: Vec<T>,
    name: &str,
    describe: impl Fn(&T) -> String,
) -> Result<T, Failure> {
    if found.len() == 1 {
        return Ok(found.remove(0));
    }
    let mut failure = Failure::new(ErrorCode::Ambiguous, format!("the name `{name}` is ambiguous"));
    failure.why.extend(found.iter().map(describe));
    Err(failure.hint("specify the id instead"))
}
