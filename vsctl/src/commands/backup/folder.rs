//! A backup on disk, format 1.
//!
//! | path | content |
//! |---|---|
//! | `v-stack/backup.json` | [`Header`] |
//! | `v-stack/videos/ID.json` | a [`Record`] and the SHA-256 of its JSON text |
//! | `v-stack/files/ab/abcd…` | a track, named by its SHA-256; with `--as-files` it is named by title, beside `v-stack` |

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, DirBuilder, File, TryLockError},
    io::{self, ErrorKind, Write},
    os::unix::fs::DirBuilderExt,
    path::{Component, Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    text::shell_quote_path,
};

use crate::commands::download::file::{file_error, has_content};

const FORMAT: u32 = 1;
const OWN: &str = "v-stack";

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Header {
    pub(super) format: u32,
    pub(super) cluster: String,
    pub(super) as_files: bool,
    /// Those that an operator has set.
    pub(super) settings: BTreeMap<String, u64>,
    /// The videos at the end of the last run, so that a lost record is noticed.
    pub(super) videos: Vec<VideoId>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) id: VideoId,
    pub(super) title: String,
    pub(super) description: String,
    pub(super) tags: BTreeMap<String, String>,
    pub(super) file_name: String,
    pub(super) created_at_ms: u64,
    pub(super) owner: String,
    /// None: every account.
    pub(super) viewers: Option<Vec<String>>,
    pub(super) redundancy: String,
    /// They are encoded again.
    pub(super) renditions: Vec<String>,
    pub(super) files: Vec<TrackFile>,
    /// It was no longer in the library at the last run.
    pub(super) is_removed: bool,
    /// ffmpeg could not read its file.
    #[serde(default)]
    pub(super) is_unplayable: bool,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct TrackFile {
    pub(super) track: String,
    pub(super) kind: String,
    pub(super) language: String,
    /// Subtitles and posters that are not made from the other files again.
    pub(super) is_sidecar: bool,
    pub(super) bytes: u64,
    pub(super) sha256: String,
    /// Within the backup.
    pub(super) path: PathBuf,
}

#[derive(Debug)]
pub(super) struct Backup {
    pub(super) root: PathBuf,
    pub(super) header: Header,
    pub(super) has_header: bool,
    pub(super) records: BTreeMap<VideoId, Record>,
    /// Why records cannot be read.
    pub(super) unreadable: BTreeMap<VideoId, Failure>,
}

impl Backup {
    pub(super) fn exists(root: &Path) -> bool {
        let own = root.join(OWN);
        own.join("backup.json").exists()
            || fs::read_dir(own.join("videos")).is_ok_and(|mut records| records.next().is_some())
    }

    pub(super) fn empty(root: &Path) -> Self {
        Self {
            root: root.to_owned(),
            header: Header { format: FORMAT, ..Header::default() },
            has_header: false,
            records: BTreeMap::new(),
            unreadable: BTreeMap::new(),
        }
    }

    pub(super) fn open(root: &Path) -> Result<Self, Failure> {
        let path = root.join(OWN).join("backup.json");
        let text = match fs::read(&path) {
            Ok(text) => text,
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(file_error(&path, "read", &error));
            }
            // the videos do not depend on it
            Err(_) if Self::exists(root) => {
                json!(Self::empty(root).header).to_string().into_bytes()
            }
            Err(_) => {
                return Err(Failure::new(
                    ErrorCode::NotFound,
                    format!("there is no backup in {}", root.display()),
                )
                .hint(format!(
                    "mount its disk, or make one: `vsctl backup create {}`",
                    shell_quote_path(root)
                )));
            }
        };
        if serde_json::from_slice::<Value>(&text)
            .is_ok_and(|header| header["format"].as_u64() > Some(FORMAT.into()))
        {
            return Err(Failure::new(
                ErrorCode::NotSupported,
                "the backup was made by a newer vsctl",
            )
            .hint("vsctl version"));
        }
        let header = serde_json::from_slice(&text).map_err(|error| {
            damaged(&path, error).hint(format!(
                "the videos do not depend on it: `echo '{}' > {}`",
                json!(Self::empty(root).header),
                shell_quote_path(&path)
            ))
        })?;
        let mut backup = Self { header, ..Self::empty(root) };
        let names = fs::read_dir(root.join(OWN).join("videos"))
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| entry.file_name());
        let found = names.filter_map(|name| name.to_str()?.strip_suffix(".json")?.parse().ok());
        for id in BTreeSet::from_iter(found.chain(backup.header.videos.clone())) {
            match read_record(&backup.record_path(id)) {
                Ok(record) => drop(backup.records.insert(id, record)),
                Err(failure) => drop(backup.unreadable.insert(id, failure)),
            }
        }
        backup.has_header = path.exists();
        let mut files = backup.records.values().flat_map(|record| &record.files);
        backup.header.as_files |= files.any(|file| !file.path.starts_with(OWN));
        Ok(backup)
    }

    /// Keeps a second `create` out while the file is open.
    pub(super) fn lock(root: &Path) -> Result<File, Failure> {
        let own = root.join(OWN);
        // it has private videos too
        let file = DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(own.join("videos"))
            .and_then(|()| File::create(own.join("lock")))
            .map_err(|error| file_error(&own, "write", &error))?;
        match file.try_lock() {
            Err(TryLockError::WouldBlock) => Err(Failure::new(
                ErrorCode::Conflict,
                format!("another backup writes to {}", root.display()),
            )
            .hint("wait until it ends")),
            _ => Ok(file),
        }
    }

    pub(super) fn path_by_hash(hash: Hash) -> PathBuf {
        let name = hash.to_string();
        Path::new(OWN).join("files").join(&name[..2]).join(name)
    }

    pub(super) async fn is_intact(&self, file: &TrackFile) -> bool {
        let Ok(sha256) = file.sha256.parse() else { return false };
        has_content(&self.root.join(&file.path), file.bytes, sha256).await
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = VideoId> {
        self.records.keys().chain(self.unreadable.keys()).copied()
    }

    /// Moves a file that is named by title among those named by hash, so that players find its successor. The record
    /// names a complete file at every moment.
    pub(super) async fn free_name(&mut self, id: VideoId, file: &TrackFile) -> Result<(), Failure> {
        let (Some(mut record), Ok(hash)) = (self.records.get(&id).cloned(), file.sha256.parse())
        else {
            return Ok(());
        };
        let moved = TrackFile { path: Self::path_by_hash(hash), ..file.clone() };
        let (from, to) = (self.root.join(&file.path), self.root.join(&moved.path));
        if from == to || !from.exists() {
            return Ok(());
        }
        if !self.is_intact(&moved).await {
            // USB disks have no hard links
            fs::create_dir_all(to.parent().unwrap_or(&to))
                .and_then(|()| fs::copy(&from, &to))
                .and_then(|_| File::open(&to)?.sync_all())
                .map_err(|error| file_error(&to, "write", &error))?;
            self.sync_names(&moved.path)?;
        }
        record
            .files
            .iter_mut()
            .filter(|old| old.path == file.path)
            .for_each(|old| old.path.clone_from(&moved.path));
        self.save(record)?;
        fs::remove_file(&from).map_err(|error| file_error(&from, "remove", &error))
    }

    /// Files named by hash that no record has. None while a record cannot be read.
    pub(super) fn unused_files(&self) -> Vec<PathBuf> {
        let entries = |dir: PathBuf| {
            fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path())
        };
        let used = self.used_files();
        let is_track = |path: &Path| {
            path.file_name().is_some_and(|name| name.to_string_lossy().parse::<Hash>().is_ok())
        };
        let files = entries(self.root.join(OWN).join("files")).flat_map(entries);
        files
            .filter(|path| self.unreadable.is_empty() && is_track(path) && !used.contains(path))
            .collect()
    }

    fn used_files(&self) -> BTreeSet<PathBuf> {
        self.records
            .values()
            .flat_map(|record| &record.files)
            .map(|file| self.root.join(&file.path))
            .collect()
    }

    pub(super) fn save_header(&mut self) -> Result<(), Failure> {
        self.header.videos = self.ids().collect();
        write_json(&self.root.join(OWN).join("backup.json"), &json!(self.header))
    }

    pub(super) fn save(&mut self, record: Record) -> Result<(), Failure> {
        let video = json!(record);
        write_json(
            &self.record_path(record.id),
            &json!({ "sha256": Hash::of(video.to_string().as_bytes()).to_string(), "video": video }),
        )?;
        self.unreadable.remove(&record.id);
        self.records.insert(record.id, record);
        Ok(())
    }

    /// Deletes records, and then `unused` and those of their files that no other video has.
    pub(super) fn delete(&mut self, ids: &[VideoId], unused: &[PathBuf]) -> Result<(), Failure> {
        let gone: Vec<_> = ids.iter().filter_map(|id| self.records.remove(id)).collect();
        self.unreadable.retain(|id, _| !ids.contains(id));
        self.save_header()?;
        let used = self.used_files();
        let files =
            gone.iter().flat_map(|record| &record.files).map(|file| self.root.join(&file.path));
        let files = files.filter(|path| !used.contains(path)).chain(unused.iter().cloned());
        ids.iter().map(|id| self.record_path(*id)).chain(files).try_for_each(|path| {
            match fs::remove_file(&path) {
                Err(error) if error.kind() != ErrorKind::NotFound => {
                    Err(file_error(&path, "remove", &error))
                }
                _ => Ok(()),
            }
        })
    }

    /// Makes the name of a new file durable, with the folders that were made for it.
    pub(super) fn sync_names(&self, file: &Path) -> Result<(), Failure> {
        file.ancestors().skip(1).try_for_each(|folder| {
            sync_folder(&self.root.join(folder)).map_err(|error| file_error(folder, "sync", &error))
        })
    }

    fn record_path(&self, id: VideoId) -> PathBuf {
        self.root.join(OWN).join("videos").join(format!("{id}.json"))
    }
}

fn damaged(path: &Path, why: impl ToString) -> Failure {
    Failure::new(ErrorCode::Integrity, format!("{} is damaged", path.display()))
        .because(why.to_string())
}

fn read_record(path: &Path) -> Result<Record, Failure> {
    let stored: Value =
        serde_json::from_slice(&fs::read(path).map_err(|error| damaged(path, error))?)
            .map_err(|error| damaged(path, error))?;
    if stored["sha256"] != Hash::of(stored["video"].to_string().as_bytes()).to_string() {
        return Err(damaged(path, "it does not match its SHA-256"));
    }
    let record = Record::deserialize(&stored["video"]).map_err(|error| damaged(path, error))?;
    let is_inside = record
        .files
        .iter()
        .flat_map(|file| file.path.components())
        .all(|part| matches!(part, Component::Normal(_)));
    if is_inside { Ok(record) } else { Err(damaged(path, "it names a file outside the backup")) }
}

/// Network shares cannot sync a folder.
fn sync_folder(folder: &Path) -> io::Result<()> {
    File::open(folder)?.sync_all().or_else(|error| {
        if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported) {
            Ok(())
        } else {
            Err(error)
        }
    })
}

fn write_json(path: &Path, value: &Value) -> Result<(), Failure> {
    let write = || {
        let new = path.with_extension("new");
        let mut file = File::create(&new)?;
        file.write_all(format!("{value:#}\n").as_bytes()).and_then(|()| file.sync_all())?;
        fs::rename(new, path)?;
        sync_folder(path.parent().unwrap_or(path))
    };
    write().map_err(|error| file_error(path, "write", &error))
}
