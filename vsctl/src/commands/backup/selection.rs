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
    runs::{Run, parse_until_ms},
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
    /// Whether it stands for the whole library as the last run has left it.
    pub(super) fn is_whole_backup(&self) -> bool {
        self.videos.is_empty() && self.at.is_none()
    }

    /// Applies it to a backup. Fails if that has no run as old as `--at`.
    pub(super) fn of<'a>(&'a self, backup: &'a Backup) -> Result<Selected<'a>, Failure> {
        let earlier = self.at.map(|until_ms| EarlierRun::read(backup, until_ms)).transpose()?;
        Ok(Selected { selection: self, backup, earlier })
    }
}

/// The run that `--at` names, and the history that has its records.
struct EarlierRun {
    run: Run,
    history: History,
}

impl EarlierRun {
    fn read(backup: &Backup, until_ms: u64) -> Result<Self, Failure> {
        let history = History::read(backup)?;
        Ok(Self { run: history.run_until(backup, until_ms)?, history })
    }
}

/// A selection from one backup.
pub(super) struct Selected<'a> {
    selection: &'a Selection,
    backup: &'a Backup,
    earlier: Option<EarlierRun>,
}

impl Selected<'_> {
    /// The records that are asked for, oldest first. Fails if a name matches none.
    pub(super) fn records(&self, app: &App) -> Result<Vec<Record>, Failure> {
        let Self { selection, backup, earlier } = self;
        let mut records = match earlier {
            Some(EarlierRun { run, history }) => {
                let at = timestamp(run.date_ms()).map(|at| at.to_string()).unwrap_or_default();
                app.print_message(&format!("using the run of {at}"));
                history.records_of(backup, *run)
            }
            None => backup.records.values().cloned().collect(),
        };

        // A video may be named by the title that it has now, or by the one that it had then.
        let is_named = |record: &Record, name: &str| {
            record.is_named(name) || backup.records[&record.id].is_named(name)
        };
        for name in &selection.videos {
            let named: Vec<_> = records.iter().filter(|record| is_named(record, name)).collect();
            match named.len() {
                0 => return Err(self.not_found(name, app)),
                2.. if earlier.is_some() => return Err(ambiguous(name, &named)),
                _ => {}
            }
        }

        if !selection.videos.is_empty() {
            records.retain(|record| selection.videos.iter().any(|name| is_named(record, name)));
        } else if !selection.removed {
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

    fn not_found(&self, name: &str, app: &App) -> Failure {
        let whole = if self.earlier.is_some() { "that run" } else { "the backup" };
        let mut failure =
            Failure::new(ErrorCode::NotFound, format!("{whole} has no video `{name}`"));
        if let Err(incomplete) = self.check_complete(app) {
            failure = failure.because(incomplete.what);
        }
        failure.hint("`vsctl backup verify DIR -o wide` lists them")
    }

    /// What to fail with at the end, if the backup is not complete. That is only worth a warning if
    /// it had all the videos that were named.
    pub(super) fn incompleteness(&self, app: &App) -> Option<Failure> {
        let failure = self.check_complete(app).err()?;
        if self.selection.videos.is_empty() {
            return Some(failure);
        }
        let place = &self.backup.medium.arguments;
        app.print_message(&format!("! {}: see `vsctl backup verify {place}`", failure.what));
        None
    }

    /// Fails if videos are missing from the run that is asked for.
    fn check_complete(&self, app: &App) -> Result<(), Failure> {
        let Some(EarlierRun { run, history }) = &self.earlier else {
            return self.backup.check_complete(app);
        };

        let what = match history.unreadable_videos().len() {
            0 if run.is_complete => return Ok(()),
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
