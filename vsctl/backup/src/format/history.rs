//! What earlier runs of a backup said of each video.
//!
//! The current record stays where every release looks for it. When a run changes it, the old one
//! first goes to `v-stack/history/ID.json`, with the time of that run. A list of all records for each
//! run would be simpler, but it would grow with the library even when nothing changes.
//!
//! Invariants:
//! - A file that a kept run names is deleted only together with its video.
//! - What a video was before it was trimmed or replaced outlasts its runs, until it is pruned.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};
use vs_export::nfo::remove_own_nfo;

use super::{
    contents::{Backup, Record, TrackFile, id_of_record, read_checked, write_checked},
    runs::{Run, Runs},
};
use crate::medium::folder::FileMode;

const RUNS_FILE: &str = "runs.json";
const RUNS_KEY: &str = "runs";
const FOLDER: &str = "history";
const RECORDS_KEY: &str = "history";

/// A record that held for the runs before this time, and after that of the one before it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct EarlierRecord {
    until_ms: u64,
    record: Record,
}

/// The runs of a backup, and the records that they had.
#[derive(Clone, Debug, Default)]
pub struct History {
    pub runs: Runs,
    /// The oldest first.
    earlier: BTreeMap<VideoId, Vec<EarlierRecord>>,
    /// The history files that cannot be read, each with its error.
    pub unreadable: BTreeMap<PathBuf, Failure>,
}

impl History {
    pub fn read(backup: &Backup) -> Result<Self, Failure> {
        let mut history = Self::default();
        let runs_path = backup.own_path(RUNS_FILE);
        if backup.has_own(RUNS_FILE) {
            match read_checked(backup, &runs_path, RUNS_KEY) {
                Ok(runs) => history.runs = runs,
                Err(failure) => drop(history.unreadable.insert(runs_path, failure)),
            }
        }

        for path in backup.medium.entries(&backup.own_path(FOLDER))? {
            let Some(id) = id_of_record(&path) else { continue };
            match read_earlier(backup, &path) {
                Ok(records) => drop(history.earlier.insert(id, records)),
                Err(failure) => drop(history.unreadable.insert(path, failure)),
            }
        }

        if history.runs.items.is_empty() {
            history.runs.items = history.runs_by_records(backup);
        }
        Ok(history)
    }

    /// Stands in for a list of runs that is lost, or that an earlier release has not written. Each
    /// earlier record held until just before it was replaced.
    fn runs_by_records(&self, backup: &Backup) -> Vec<Run> {
        let replaced = self.earlier.values().flatten().map(|it| it.until_ms.saturating_sub(1_000));
        let last = if backup.records.is_empty() { None } else { backup.header.last_run.as_ref() };
        let last_ms = last.map(|run| self.runs.next_time_ms(run.began_at_ms));
        let is_complete = last.is_some_and(|run| run.has_ended && run.missing.is_empty());

        let times: BTreeSet<_> = replaced.chain(last_ms).collect();
        times.into_iter().map(|at_ms| Run::new(at_ms, at_ms, is_complete)).collect()
    }

    /// The record that a run had of the video whose record is `current` now.
    pub fn record_at<'a>(&'a self, current: &'a Record, run: Run) -> Option<&'a Record> {
        let mut earlier = self.earlier.get(&current.id).into_iter().flatten();
        let record = earlier.find(|it| it.until_ms > run.at_ms).map_or(current, |it| &it.record);
        (current.first_run_ms <= run.at_ms).then_some(record)
    }

    /// The last run until this time.
    pub(crate) fn run_until(&self, backup: &Backup, until_ms: u64) -> Result<Run, Failure> {
        self.runs.last_until(until_ms).ok_or_else(|| {
            Failure::new(ErrorCode::NotFound, "the backup has no run at or before that time")
                .hint(format!("vsctl backup ls {}", backup.medium.arguments))
        })
    }

    /// The videos whose earlier records cannot be read.
    pub(crate) fn unreadable_videos(&self) -> BTreeSet<VideoId> {
        self.unreadable.keys().filter_map(|path| id_of_record(path)).collect()
    }

    /// The records of a run, without those of the unreadable videos.
    pub(crate) fn records_of(&self, backup: &Backup, run: Run) -> Vec<Record> {
        let unreadable = self.unreadable_videos();
        let current = backup.records.values().filter(|record| !unreadable.contains(&record.id));
        let as_of_run = |current: &Record| {
            let days = current.days.iter().copied().filter(|day| day.begins_ms() <= run.at_ms);
            Some(Record {
                days: days.collect(),
                served_bytes: current.served_bytes.clone(),
                ..self.record_at(current, run)?.clone()
            })
        };
        current.filter_map(as_of_run).collect()
    }

    /// The files that only earlier records of a video name.
    pub(crate) fn earlier_files(&self, current: &Record) -> Vec<TrackFile> {
        let mut files: Vec<TrackFile> = Vec::new();
        let earlier = self.earlier.get(&current.id).into_iter().flatten();
        for file in earlier.flat_map(|it| &it.record.files) {
            if current.files.iter().chain(&files).all(|known| known.path != file.path) {
                files.push(file.clone());
            }
        }
        files
    }

    /// Returns the last record of each content that a video had before its current one.
    pub(crate) fn former_contents(&self, current: &Record) -> Vec<&Record> {
        let earlier = self.earlier.get(&current.id).map_or(&[][..], Vec::as_slice);
        let last = (0..earlier.len())
            .filter(|at| ends_its_content(earlier, *at, Some(current)))
            .map(|at| &earlier[at].record);
        last.filter(|record| record.own.facts.replaced_ms != current.own.facts.replaced_ms)
            .collect()
    }

    /// Returns the history without the former contents that no kept run has.
    pub(crate) fn pruned(&self, backup: &Backup) -> Self {
        let mut pruned = self.clone();
        for (_, records) in
            pruned.earlier.iter_mut().filter(|(id, _)| backup.records.contains_key(id))
        {
            *records = kept_records(records, None, &self.runs, FormerContent::Prune);
        }
        pruned
    }

    /// Replaces the history by [`Self::pruned`]. The files stay.
    pub(crate) async fn prune(&mut self, backup: &Backup) -> Result<(), Failure> {
        let before = std::mem::replace(self, self.pruned(backup));
        for (id, _) in self.earlier.iter().filter(|(id, records)| before.earlier[*id] != **records)
        {
            self.save_earlier(backup, *id).await?;
        }
        Ok(())
    }

    /// Makes `record` the current one of its video from this run on. Its files must be durable.
    pub(crate) async fn replace(
        &mut self,
        backup: &mut Backup,
        record: Record,
        run_ms: u64,
    ) -> Result<(), Failure> {
        if let Some(old) = backup.records.get(&record.id) {
            let earlier = EarlierRecord {
                until_ms: run_ms,
                record: Record { days: Vec::new(), served_bytes: Vec::new(), ..old.clone() },
            };
            self.earlier.entry(record.id).or_default().push(earlier);
            self.save_earlier(backup, record.id).await?;
        }
        backup.save(record).await
    }

    /// Gives a file that is named by title its name by hash, so that its successor can have the
    /// name that players look for. All records name a complete file at every moment.
    pub(crate) async fn free_name(
        &mut self,
        backup: &mut Backup,
        id: VideoId,
        file: &TrackFile,
    ) -> Result<(), Failure> {
        let Some(mut record) = backup.records.get(&id).cloned() else { return Ok(()) };
        let Ok(hash) = file.sha256.parse() else { return Ok(()) };
        let moved = TrackFile { path: backup.path_by_hash(hash), ..file.clone() };
        let from = backup.root.join(&file.path);
        let to = backup.root.join(&moved.path);
        if from == to || !backup.medium.exists(&from) {
            return Ok(());
        }

        if !backup.is_intact(&moved).await? {
            backup.medium.copy_track(&from, &to).await?;
        }

        let earlier = self.earlier.get_mut(&id).into_iter().flatten().map(|it| &mut it.record);
        let files = earlier.chain([&mut record]).flat_map(|record| &mut record.files);
        files.filter(|old| old.path == file.path).for_each(|old| old.path.clone_from(&moved.path));
        self.save_earlier(backup, id).await?;
        backup.save(record).await?;
        backup.medium.remove(&from).await
    }

    /// Takes a file that is damaged out of the earlier records of a video.
    pub(crate) async fn forget_file(
        &mut self,
        backup: &Backup,
        id: VideoId,
        damaged: &TrackFile,
    ) -> Result<(), Failure> {
        for EarlierRecord { record, .. } in self.earlier.get_mut(&id).into_iter().flatten() {
            let gone = record.files.extract_if(.., |file| file.path == damaged.path);
            record.unsaved_tracks.extend(gone.map(|file| file.track));
        }
        self.save_earlier(backup, id).await
    }

    /// Adds a run that has ended, and drops the records that no kept run has. Files that could not be
    /// read are dropped too.
    pub(crate) async fn end_run(&mut self, backup: &Backup, run: Run) -> Result<(), Failure> {
        self.runs.add(run);
        self.save_runs(backup).await?;

        let mut changed = Vec::new();
        for (id, records) in &mut self.earlier {
            let count = records.len();
            *records =
                kept_records(records, backup.records.get(id), &self.runs, FormerContent::Keep);

            // An earlier release may have pruned the video.
            if !backup.records.contains_key(id) && !backup.unreadable.contains_key(id) {
                records.clear();
            }
            changed.extend((records.len() != count).then_some(*id));
        }

        for id in self.unreadable_videos().into_iter().chain(changed) {
            self.save_earlier(backup, id).await?;
        }
        Ok(())
    }

    pub(crate) async fn save_runs(&self, backup: &Backup) -> Result<(), Failure> {
        let path = backup.own_path(RUNS_FILE);
        write_checked(backup, &path, RUNS_KEY, &self.runs, FileMode::Usual).await
    }

    /// Deletes videos from all runs, and then `unused` and those of their files that no other video
    /// has.
    pub async fn delete(
        &mut self,
        backup: &mut Backup,
        ids: &[VideoId],
        unused: &[PathBuf],
    ) -> Result<(), Failure> {
        let used_before = self.used_files(backup);

        if backup.header.as_files && !backup.medium.is_bucket() {
            for record in ids.iter().filter_map(|id| backup.records.get(id)) {
                let Some(main) = record.files.first() else { continue };
                remove_own_nfo(&backup.root.join(&main.path), &record.id.to_string())?;
            }
        }

        for id in ids {
            self.earlier.remove(id);
            self.save_earlier(backup, *id).await?;
        }
        backup.delete_records(ids).await?;

        let used = self.used_files(backup);
        for path in used_before.difference(&used).chain(unused) {
            backup.medium.remove(path).await?;
        }
        Ok(())
    }

    /// The files named by hash that no run names. There are none while a record cannot be read,
    /// since it may name any of them.
    pub(crate) fn unused_files(&self, backup: &Backup) -> Result<Vec<PathBuf>, Failure> {
        if !backup.unreadable.is_empty() || !self.unreadable.is_empty() {
            return Ok(Vec::new());
        }

        let used = self.used_files(backup);
        let is_track = |path: &Path| {
            path.file_name().is_some_and(|name| name.to_string_lossy().parse::<Hash>().is_ok())
        };
        let mut files = Vec::new();
        for folder in backup.medium.entries(&backup.own_path("files"))? {
            files.extend(backup.medium.entries(&folder)?);
        }
        files.retain(|path| is_track(path) && !used.contains(path));
        Ok(files)
    }

    /// The paths of the files of all runs.
    pub(crate) fn used_files(&self, backup: &Backup) -> BTreeSet<PathBuf> {
        let earlier = self.earlier.values().flatten().map(|it| &it.record);
        let files = backup.records.values().chain(earlier).flat_map(Record::all_files);
        files.map(|file| backup.root.join(&file.path)).collect()
    }

    /// Writes the earlier records of a video, or deletes their file if there are none.
    async fn save_earlier(&self, backup: &Backup, id: VideoId) -> Result<(), Failure> {
        let path = backup.own_path(FOLDER).join(format!("{id}.json"));
        match self.earlier.get(&id).filter(|records| !records.is_empty()) {
            Some(records) => {
                write_checked(backup, &path, RECORDS_KEY, records, FileMode::Usual).await
            }
            None if backup.medium.exists(&path) => backup.medium.remove(&path).await,
            None => Ok(()),
        }
    }
}

fn read_earlier(backup: &Backup, path: &Path) -> Result<Vec<EarlierRecord>, Failure> {
    let records: Vec<EarlierRecord> = read_checked(backup, path, RECORDS_KEY)?;
    records.iter().try_for_each(|earlier| earlier.record.check_paths(path))?;
    Ok(records)
}

/// What becomes of the last record before a trim when no kept run has it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FormerContent {
    Keep,
    Prune,
}

fn kept_records(
    earlier: &[EarlierRecord],
    current: Option<&Record>,
    runs: &Runs,
    former: FormerContent,
) -> Vec<EarlierRecord> {
    let mut kept = Vec::new();
    let mut since_ms = 0;
    for (at, entry) in earlier.iter().enumerate() {
        let held = since_ms.max(entry.record.first_run_ms)..entry.until_ms;
        if runs.has_one_in(held)
            || (former == FormerContent::Keep && ends_its_content(earlier, at, current))
        {
            kept.push(entry.clone());
        }
        since_ms = entry.until_ms;
    }
    kept
}

/// Whether the record after this one has other content. One that cannot be read may have.
fn ends_its_content(earlier: &[EarlierRecord], at: usize, current: Option<&Record>) -> bool {
    let next = earlier.get(at + 1).map(|next| &next.record).or(current);
    next.is_none_or(|next| next.own.facts.replaced_ms != earlier[at].record.own.facts.replaced_ms)
}
