//! A backup in a temporary folder, which is written without a library.

use std::{collections::BTreeSet, fs};

use serde_json::json;
use tempfile::TempDir;
use vs_core::{hash::Hash, id::VideoId, unit::DAY_MS};

use crate::{
    create::prune::PrunePlan,
    format::{
        contents::{Backup, Record, TrackFile},
        history::History,
        runs::{Retention, Run},
    },
    medium::place::BackupPlace,
};

/// Runs a step of a backup, which writes its files on the threads of a runtime.
pub(super) fn block_on<T>(step: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().build().expect("it starts").block_on(step)
}

pub(super) fn id(number: u8) -> VideoId {
    VideoId::from_random([number; 16])
}

/// Returns a record without files, with only the keys that the first release wrote.
pub(super) fn record(number: u8) -> Record {
    let stored = json!({
        "id": id(number), "title": "Party", "description": "", "tags": {}, "file_name": "Party.mp4",
        "created_at_ms": 1, "owner": "", "viewers": null, "redundancy": "auto", "renditions": [],
        "files": [], "is_removed": false,
    });
    serde_json::from_value(stored).unwrap()
}

pub(super) fn names(names: &[&str]) -> Option<Vec<String>> {
    Some(names.iter().map(|name| (*name).to_owned()).collect())
}

/// Only the ten newest runs are kept.
pub(super) struct TempBackup {
    pub(super) backup: Backup,
    pub(super) history: History,
    /// The time of the run that is being made.
    pub(super) run_ms: u64,
    folder: TempDir,
}

impl TempBackup {
    pub(super) fn new() -> Self {
        let folder = TempDir::new().unwrap();
        let mut backup = Backup::empty(place(&folder).as_folder().unwrap());
        block_on(backup.save_header()).unwrap();

        let mut history = History::default();
        history.runs.retention = Retention { days: 0, months: 0 };
        Self { backup, history, run_ms: DAY_MS, folder }
    }

    /// Saves a record whose original has this content.
    pub(super) fn save(&mut self, mut record: Record, content: &str) {
        let hash = Hash::of(content.as_bytes());
        let path = self.backup.path_by_hash(hash);
        fs::create_dir_all(self.backup.root.join(&path).parent().unwrap()).unwrap();
        fs::write(self.backup.root.join(&path), content).unwrap();

        record.first_run_ms =
            self.backup.records.get(&record.id).map_or(self.run_ms, |known| known.first_run_ms);
        record.files.push(TrackFile {
            track: "original".to_owned(),
            kind: "original".to_owned(),
            language: String::new(),
            details: Default::default(),
            is_sidecar: false,
            bytes: content.len() as u64,
            sha256: hash.to_string(),
            path,
        });
        block_on(self.history.replace(&mut self.backup, record, self.run_ms)).unwrap();
    }

    /// Ends the run, and reads everything again as the next night would.
    pub(super) fn end_run(&mut self) -> Run {
        let run = Run::new(self.run_ms, self.run_ms, true);
        block_on(self.history.end_run(&self.backup, run)).unwrap();
        block_on(self.backup.save_header()).unwrap();
        self.run_ms += DAY_MS;
        self.reopen();
        run
    }

    pub(super) fn expire_all_runs(&mut self) {
        for _ in 0..11 {
            self.end_run();
        }
    }

    pub(super) fn reopen(&mut self) {
        self.backup = Backup::open(place(&self.folder).as_folder().unwrap()).unwrap();
        self.history = History::read(&self.backup).unwrap();
    }

    /// Prunes for a library that has these videos.
    pub(super) fn prune(&mut self, listed: &[u8]) {
        let listed: BTreeSet<_> = listed.iter().copied().map(id).collect();
        let plan = PrunePlan::new(&self.backup, &self.history, &listed);
        block_on(plan.run(&mut self.backup, &mut self.history)).unwrap();
        self.reopen();
    }

    pub(super) fn has_file(&self, content: &str) -> bool {
        self.backup.root.join(self.backup.path_by_hash(Hash::of(content.as_bytes()))).exists()
    }

    pub(super) fn damage(&mut self, file: &str) {
        fs::write(self.backup.own_path(file), "{}").unwrap();
        self.reopen();
    }
}

fn place(folder: &TempDir) -> BackupPlace {
    BackupPlace { dir: folder.path().to_owned(), store: Default::default(), key_file: None }
}
