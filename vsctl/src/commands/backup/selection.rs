//! Which videos of a backup, and from which run, `restore` and `extract` take.

use clap::Args;
use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
};
use vs_json::values::timestamp;

use super::{
    contents::{Backup, Record},
    history::History,
    runs::parse_until_ms,
};
use crate::app::App;

#[derive(Args, Debug)]
pub(super) struct Selection {
    /// Only these, by id, prefix or title; also removed ones
    #[arg(value_name = "ID")]
    pub(super) videos: Vec<String>,
    /// Also all videos that had left the library
    #[arg(long, conflicts_with = "videos")]
    removed: bool,
    /// As they were in the last run until this day or time
    #[arg(long, value_name = "TIME", value_parser = parse_until_ms)]
    pub(super) at: Option<u64>,
}

impl Selection {
    /// The records that are asked for, oldest first. Fails if a name matches none.
    pub(super) fn records(&self, backup: &Backup, app: &App) -> Result<Vec<Record>, Failure> {
        let mut records = match self.at {
            Some(until_ms) => {
                let history = History::read(backup)?;
                let run = history.run_until(backup, until_ms)?;
                let at = timestamp(run.at_ms).map(|at| at.to_string()).unwrap_or_default();
                app.print_message(&format!("using the run of {at}"));
                history.records_of(backup, run)
            }
            None => backup.records.values().cloned().collect(),
        };

        // A video may be named by the title that it has now, or by the one that it had then.
        let is_named = |record: &Record, name: &str| {
            record.is_named(name) || backup.records[&record.id].is_named(name)
        };
        for name in &self.videos {
            let named: Vec<_> = records.iter().filter(|record| is_named(record, name)).collect();
            match named.len() {
                0 => return Err(self.not_found(name, backup, app)),
                2.. if self.at.is_some() => return Err(ambiguous(name, &named)),
                _ => {}
            }
        }

        if !self.videos.is_empty() {
            records.retain(|record| self.videos.iter().any(|name| is_named(record, name)));
        } else if !self.removed {
            let removed = records.extract_if(.., |record| record.is_removed).count();
            if removed > 0 {
                let videos = counted(removed, "video");
                app.print_message(&format!(
                    "! left out: {videos} that had left the library; add `--removed`"
                ));
            }
        }
        records.sort_by_key(|record| record.created_at_ms);
        Ok(records)
    }

    fn not_found(&self, name: &str, backup: &Backup, app: &App) -> Failure {
        let whole = if self.at.is_some() { "that run" } else { "the backup" };
        let mut failure =
            Failure::new(ErrorCode::NotFound, format!("{whole} has no video `{name}`"));
        if let Err(incomplete) = self.check_complete(backup, app) {
            failure = failure.because(incomplete.what);
        }
        failure.hint("`vsctl backup verify DIR -o wide` lists them")
    }

    /// Whether it stands for the whole library as the last run has left it.
    pub(super) fn is_whole_backup(&self) -> bool {
        self.videos.is_empty() && self.at.is_none()
    }

    /// What to fail with at the end, if the backup is not complete. That is only worth a warning if
    /// it had all the videos that were named.
    pub(super) fn incompleteness(&self, backup: &Backup, app: &App) -> Option<Failure> {
        let failure = self.check_complete(backup, app).err()?;
        if self.videos.is_empty() {
            return Some(failure);
        }
        let place = &backup.medium.arguments;
        app.print_message(&format!("! {}: see `vsctl backup verify {place}`", failure.what));
        None
    }

    /// Fails if videos are missing from the run that is asked for.
    fn check_complete(&self, backup: &Backup, app: &App) -> Result<(), Failure> {
        let Some(until_ms) = self.at else { return backup.check_complete(app) };
        let history = History::read(backup)?;

        let what = match history.unreadable_videos().len() {
            0 if history.run_until(backup, until_ms)?.is_complete => return Ok(()),
            0 => "that run could not copy every video".to_owned(),
            count => format!("the earlier records of {} are damaged", counted(count, "video")),
        };
        Err(Failure::new(ErrorCode::Integrity, what)
            .hint("the last run may have them: leave `--at` out"))
    }
}

/// An earlier run changes the videos that are named, so a name has to mean one.
fn ambiguous(name: &str, named: &[&Record]) -> Failure {
    let failure = Failure::new(ErrorCode::Ambiguous, format!("`{name}` names more than one video"));
    let list = |failure: Failure, record: &&Record| {
        failure.because(format!("{}  {}", record.id.short(), record.title))
    };
    named.iter().fold(failure, list).hint("name it by its id")
}
