//! Which videos of a backup, and from which run, `restore` and `extract` take.

use std::collections::BTreeMap;

use vs_core::{
    error::{ErrorCode, Failure},
    text::{counted, fold, sanitize},
};
use vs_json::values::timestamp;
use vsctl_base::context::Context;

use crate::format::{
    contents::{Backup, Record},
    history::History,
    runs::Run,
};

#[derive(Debug, Default)]
pub struct Selection {
    /// Ids, prefixes or titles. None stands for all videos.
    pub videos: Vec<String>,
    /// Whether all videos include those that had left the library.
    pub removed: bool,
    /// The last run until this time is used, instead of the newest.
    pub at: Option<u64>,
}

impl Selection {
    /// Whether it stands for the whole library as the last run has left it.
    pub fn is_whole_backup(&self) -> bool {
        self.videos.is_empty() && self.at.is_none()
    }

    /// Lists the videos whose titles have all words of a name, if that is no id or title of the backup.
    pub fn matches_by_words<'b>(backup: &'b Backup, name: &str) -> Vec<&'b Record> {
        if backup.records.values().any(|record| record.is_named(name)) {
            return Vec::new();
        }

        let words = Vec::from_iter(name.split_whitespace().map(fold));
        let has_words = |record: &&Record| {
            let title = fold(&record.title);
            record.pack().is_none()
                && !words.is_empty()
                && words.iter().all(|word| title.contains(word))
        };
        backup.records.values().filter(has_words).collect()
    }

    /// Applies it to a backup. Fails if that has no run as old as `--at`.
    pub(crate) fn of<'a>(&'a self, backup: &'a Backup) -> Result<Selected<'a>, Failure> {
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
pub(crate) struct Selected<'a> {
    selection: &'a Selection,
    backup: &'a Backup,
    earlier: Option<EarlierRun>,
}

impl Selected<'_> {
    /// The records that are asked for, oldest first, and packs after videos. Fails if a name matches none.
    pub(crate) fn records(&self, context: &Context) -> Result<Vec<Record>, Failure> {
        let Self { selection, backup, earlier } = self;
        let mut records = match earlier {
            Some(EarlierRun { run, history }) => {
                let at = timestamp(run.date_ms()).map(|at| at.to_string()).unwrap_or_default();
                context.ui.message(&format!("using the run from {at}"));
                history.records_of(backup, *run)
            }
            None => backup.records.values().cloned().chain(self.former_files(context)).collect(),
        };

        // A video may be named by the title that it has now, or by the one that it had then.
        let is_named = |record: &Record, name: &str| {
            record.is_named(name)
                || backup.records.get(&record.id).is_some_and(|current| current.is_named(name))
        };
        for name in &selection.videos {
            let named: Vec<_> = records.iter().filter(|record| is_named(record, name)).collect();
            match named.len() {
                0 => return Err(self.not_found(name, context)),
                2.. if earlier.is_some() => return Err(ambiguous(name, &named)),
                _ => {}
            }
        }

        if !selection.videos.is_empty() {
            retain_with_packs(&mut records, |record| {
                selection.videos.iter().any(|name| is_named(record, name))
            });
        } else if !selection.removed {
            for former in records.extract_if(.., |record| !backup.records.contains_key(&record.id))
            {
                context.ui.message(&sanitize(&format!(
                    "! skipped {}; specify it as {}, or add `--removed`",
                    former.title,
                    former.id.short()
                )));
            }

            let removed = records
                .extract_if(.., |record| record.is_removed)
                .filter(|it| !it.follows_videos())
                .count();
            if removed > 0 {
                let videos = counted(removed, "video");
                context.ui.message(&format!(
                    "! skipped {videos} that had been removed from the library; add `--removed`"
                ));
            }
        }
        records.sort_by_key(|record| (record.pack().is_some(), record.created_at_ms));
        Ok(records)
    }

    /// Returns what videos were before they were trimmed or replaced, as removed videos.
    fn former_files(&self, context: &Context) -> Vec<Record> {
        let backup = self.backup;
        let Some(history) =
            History::read(backup).inspect_err(|failure| warn_of_history(failure, context)).ok()
        else {
            return Vec::new();
        };
        history.unreadable.values().for_each(|failure| warn_of_history(failure, context));

        let formers = backup.records.values().flat_map(|current| history.former_contents(current));
        let by_id: BTreeMap<_, _> = formers
            .map(|record| record.as_former_file())
            .map(|record| (record.id, record))
            .collect();

        // One that was restored earlier has a record of its own by now.
        by_id.into_values().filter(|record| !backup.records.contains_key(&record.id)).collect()
    }

    fn not_found(&self, name: &str, context: &Context) -> Failure {
        let whole = if self.earlier.is_some() { "that run" } else { "the backup" };
        let mut failure =
            Failure::new(ErrorCode::NotFound, format!("{whole} has no video `{name}`"));
        if let Err(incomplete) = self.check_complete(context) {
            failure = failure.because(incomplete.what);
        }
        failure
            .hint(format!("`vsctl backup ls {} --videos` lists them", self.backup.medium.arguments))
    }

    /// What to fail with at the end, if the backup is not complete. That is only worth a warning if
    /// it had all the videos that were named.
    pub(crate) fn incompleteness(&self, context: &Context) -> Option<Failure> {
        let failure = self.check_complete(context).err()?;
        if self.selection.videos.is_empty() {
            return Some(failure);
        }
        let place = &self.backup.medium.arguments;
        context.ui.message(&format!("! {}: see `vsctl backup verify {place}`", failure.what));
        None
    }

    /// Fails if videos are missing from the run that is asked for.
    fn check_complete(&self, context: &Context) -> Result<(), Failure> {
        let Some(EarlierRun { run, history }) = &self.earlier else {
            return self.backup.check_complete(context);
        };

        let what = match history.unreadable_videos().len() {
            0 if run.is_complete => return Ok(()),
            0 => "that run could not copy every video".to_owned(),
            count => format!("the earlier records of {} are damaged", counted(count, "video")),
        };
        Err(Failure::new(ErrorCode::Integrity, what)
            .hint("the last run may have them: omit `--at`"))
    }
}

/// Keeps the chosen records and their packs, but no pack that was removed while its video stayed.
fn retain_with_packs(records: &mut Vec<Record>, is_chosen: impl Fn(&Record) -> bool) {
    let chosen = records.iter().filter(|record| is_chosen(record));
    let is_removed = BTreeMap::from_iter(chosen.map(|record| (record.id, record.is_removed)));

    records.retain(|record| {
        let videos = record.pack().into_iter().flat_map(|pack| &pack.videos);
        let mut of_chosen = videos.filter_map(|video| is_removed.get(video));
        is_removed.contains_key(&record.id)
            || of_chosen.any(|is_video_removed| *is_video_removed || !record.is_removed)
    });
}

/// An earlier run changes the videos that are named, so a name has to mean one.
fn ambiguous(name: &str, named: &[&Record]) -> Failure {
    let failure =
        Failure::new(ErrorCode::Ambiguous, format!("`{name}` matches more than one video"));
    let list = |failure: Failure, record: &&Record| {
        failure.because(format!("{}  {}", record.id.short(), record.title))
    };
    named.iter().fold(failure, list).hint("specify the id instead")
}

fn warn_of_history(failure: &Failure, context: &Context) {
    context.ui.message(&sanitize(&format!(
        "! {}, so the former files of trimmed videos may be missing",
        failure.what
    )));
}
