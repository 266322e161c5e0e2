//! A backup on disk, format 1.
//!
//! - `v-stack/backup.json` is the [`Header`].
//! - `v-stack/videos/ID.json` holds a [`Record`] and the SHA-256 of its JSON text.
//! - `v-stack/access.json` and `v-stack/audit-CLUSTER.jsonl` hold
//!   [accounts, links and the audit log](super::access).
//! - `v-stack/files/ab/abcd…` is a track, named by its SHA-256. With `--as-files`, tracks are named
//!   by title and lie beside `v-stack`.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs::{self, DirBuilder, File, TryLockError},
    io::{self, ErrorKind, Write},
    os::unix::fs::{DirBuilderExt, OpenOptionsExt},
    path::{Component, Path, PathBuf},
};

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    library::naming::VideoFacts,
    media::details::{Chapter, TrackDetails},
    text::shell_quote_path,
};
use vs_wire::v1;

use super::last_run::{AccessOutcome, LastRun};
use crate::{
    app::App,
    commands::download::file::{file_error, has_content},
    output::human,
};

const FORMAT: u32 = 1;
/// The subfolder that holds everything but the files that are named by title.
const OWN: &str = "v-stack";
const HEADER_FILE: &str = "backup.json";
/// The JSON key of the record in its file.
const RECORD_KEY: &str = "video";

/// What a backup knows apart from its videos. They can be restored without it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Header {
    pub(super) format: u32,
    pub(super) cluster: String,
    /// Whether files are named by title.
    pub(super) as_files: bool,
    /// The settings that an operator has set.
    pub(super) settings: BTreeMap<String, u64>,
    /// The videos at the end of the last run, so that a lost record is noticed.
    pub(super) videos: Vec<VideoId>,
    /// None if an earlier `vsctl` wrote to the backup last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) last_run: Option<LastRun>,
}

/// One video of a backup: its details and its files.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Record {
    pub(super) id: VideoId,
    pub(super) title: String,
    pub(super) description: String,
    pub(super) tags: BTreeMap<String, String>,
    pub(super) file_name: String,
    pub(super) created_at_ms: u64,
    pub(super) owner: String,
    /// The accounts that see a private video. None if every account sees it.
    pub(super) viewers: Option<Vec<String>>,
    /// `auto`, `replicate:N` or `erasure`.
    pub(super) redundancy: String,
    /// The names of its renditions. They are not copied: a restore has them encoded again.
    pub(super) renditions: Vec<String>,
    pub(super) files: Vec<TrackFile>,
    /// It was no longer in the library at the last run.
    pub(super) is_removed: bool,
    /// ffmpeg could not read its file.
    #[serde(default)]
    pub(super) is_unplayable: bool,
    #[serde(default)]
    pub(super) views: u64,
    /// 0 if unknown.
    #[serde(default)]
    pub(super) viewed_at_ms: u64,
    /// 0 if unknown.
    #[serde(default)]
    pub(super) file_modified_ms: u64,
    /// Only for a video without an original.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) source: Option<SavedSource>,
    #[serde(flatten)]
    pub(super) own: OwnSettings,
}

/// What was set for a video itself, where its name and its folders make something else of that.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct OwnSettings {
    /// The title that it was uploaded with, if a better one is shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) stored_title: Option<String>,
    #[serde(skip_serializing_if = "VideoFacts::is_empty")]
    pub(super) facts: VideoFacts,
    /// Present if its folders let fewer accounts see it than it does itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    own_viewers: Option<OwnViewers>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum OwnViewers {
    Everyone,
    Only(Vec<String>),
}

impl OwnSettings {
    pub(super) fn of(video: &v1::Video) -> Self {
        let Some(settings) = video.settings.clone() else { return Self::default() };
        let own_viewers = match settings.viewers {
            None => video.private.then_some(OwnViewers::Everyone),
            Some(own) => (own.names != video.viewers).then_some(OwnViewers::Only(own.names)),
        };
        Self {
            stored_title: Some(video.stored_title.clone()).filter(|title| !title.is_empty()),
            facts: settings.facts.unwrap_or_default().into(),
            own_viewers,
        }
    }

    pub(super) fn viewers_to_wire(&self) -> Option<v1::VideoSettings> {
        let viewers = match self.own_viewers.clone()? {
            OwnViewers::Everyone => None,
            OwnViewers::Only(names) => Some(v1::Viewers { names }),
        };
        Some(v1::VideoSettings { viewers, ..Default::default() })
    }
}

impl Record {
    /// The library no longer names an owner or a viewer whose account was removed. The backup does,
    /// for as long as it can restore that account.
    pub(super) fn keep_removed_accounts(&mut self, earlier: &Self, removed_accounts: &[String]) {
        if self.owner.is_empty() && removed_accounts.contains(&earlier.owner) {
            self.owner.clone_from(&earlier.owner);
        }
        if let (Some(viewers), Some(earlier)) = (&mut self.viewers, &earlier.viewers) {
            viewers.extend(earlier.iter().filter(|name| removed_accounts.contains(name)).cloned());
        }
    }
}

/// What the uploaded file said, and its tracks do not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct SavedSource {
    pub(super) chapters: Vec<Chapter>,
    /// 0 if unknown.
    pub(super) recorded_at_ms: u64,
}

/// The file that holds one track of a video.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct TrackFile {
    pub(super) track: String,
    pub(super) kind: String,
    pub(super) language: String,
    #[serde(default, skip_serializing_if = "TrackDetails::is_empty")]
    pub(super) details: TrackDetails,
    /// Whether it is a subtitle or a poster that an upload of the other files would not bring back.
    pub(super) is_sidecar: bool,
    pub(super) bytes: u64,
    pub(super) sha256: String,
    /// Relative to the root of the backup.
    pub(super) path: PathBuf,
}

impl TrackFile {
    pub(super) fn is_named_by_title(&self) -> bool {
        !self.path.starts_with(OWN)
    }
}

/// The folder of a backup, with its header and its records in memory.
#[derive(Debug)]
pub(super) struct Backup {
    pub(super) root: PathBuf,
    pub(super) header: Header,
    pub(super) has_header: bool,
    pub(super) records: BTreeMap<VideoId, Record>,
    /// The videos whose record cannot be read, each with the reason.
    pub(super) unreadable: BTreeMap<VideoId, Failure>,
}

impl Backup {
    /// Whether the folder has a header or at least one record. Records that cannot be listed
    /// count as present, so that [`Self::open`] reports the error.
    pub(super) fn exists(root: &Path) -> bool {
        let own = root.join(OWN);
        own.join(HEADER_FILE).exists()
            || !entries(&own.join("videos")).is_ok_and(|records| records.is_empty())
    }

    /// A backup without videos. Nothing is written yet.
    pub(super) fn empty(root: &Path) -> Self {
        Self {
            root: root.to_owned(),
            header: Header { format: FORMAT, ..Header::default() },
            has_header: false,
            records: BTreeMap::new(),
            unreadable: BTreeMap::new(),
        }
    }

    /// Reads the header and all records. A record that cannot be read is noted in `unreadable`.
    pub(super) fn open(root: &Path) -> Result<Self, Failure> {
        let header = Self::read_header(root)?;
        let mut backup = Self { header, ..Self::empty(root) };

        // The header names the records that were lost, and the folder has those that were written
        // after the header.
        let mut ids: BTreeSet<VideoId> = backup.header.videos.iter().copied().collect();
        let listed = entries(&backup.own_path("videos"))?;
        ids.extend(listed.iter().filter_map(|path| id_of_record(path)));
        for id in ids {
            match read_record(&backup.record_path(id)) {
                Ok(record) => {
                    backup.records.insert(id, record);
                }
                Err(failure) => {
                    backup.unreadable.insert(id, failure);
                }
            }
        }

        // If the header was lost, the records still show how the files are named.
        backup.has_header = backup.own_path(HEADER_FILE).exists();
        let mut files = backup.records.values().flat_map(|record| &record.files);
        backup.header.as_files |= files.any(TrackFile::is_named_by_title);
        Ok(backup)
    }

    /// A backup that has records but no header gets an empty one, since the videos do not depend on
    /// it.
    fn read_header(root: &Path) -> Result<Header, Failure> {
        let path = root.join(OWN).join(HEADER_FILE);
        let text = match fs::read(&path) {
            Ok(text) => text,
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(file_error(&path, "read", &error));
            }
            Err(_) if Self::exists(root) => return Ok(Self::empty(root).header),
            Err(_) => {
                let what = format!("there is no backup in {}", root.display());
                return Err(Failure::new(ErrorCode::NotFound, what).hint(format!(
                    "mount its disk, or make one: `vsctl backup create {}`",
                    shell_quote_path(root)
                )));
            }
        };

        // The format is checked first, so that a newer header is not reported as damaged.
        let is_newer = serde_json::from_slice::<Value>(&text)
            .is_ok_and(|header| header["format"].as_u64() > Some(FORMAT.into()));
        if is_newer {
            let what = "the backup was made by a newer vsctl";
            return Err(Failure::new(ErrorCode::NotSupported, what).hint("vsctl version"));
        }

        serde_json::from_slice(&text).map_err(|error| {
            damaged(&path, error).hint(format!(
                "the videos do not depend on it: `echo '{}' > {}`",
                json!(Self::empty(root).header),
                shell_quote_path(&path)
            ))
        })
    }

    /// Creates the folders of a backup, and keeps a second `create` out while the returned file is
    /// open.
    pub(super) fn lock(root: &Path, app: &App) -> Result<File, Failure> {
        let own = root.join(OWN);
        // Only the owner may enter the folders, since a backup has private videos too.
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
            // A file system that cannot lock does not prevent a backup.
            Err(TryLockError::Error(error)) => {
                app.print_message(&format!(
                    "! cannot lock {}: {error}; do not run two backups into it at once",
                    root.display()
                ));
                Ok(file)
            }
            Ok(()) => Ok(file),
        }
    }

    /// The path of a file in the subfolder `v-stack`.
    pub(super) fn own_path(&self, file: &str) -> PathBuf {
        self.root.join(OWN).join(file)
    }

    /// What the last run did with accounts and links. None if the backup does not say.
    pub(super) fn access_outcome(&self) -> Option<AccessOutcome> {
        Some(self.header.last_run.as_ref()?.access)
    }

    /// Fails if the last run did not end, or could not copy a video. Warns if the backup does not
    /// say.
    pub(super) fn check_complete(&self, app: &App) -> Result<(), Failure> {
        let hint = format!(
            "if the library that it was made of still runs, finish it there: `vsctl backup create \
             {}`",
            shell_quote_path(&self.root)
        );

        // On a disk that was full from the start, a run cannot even note that it has begun.
        if temporary_path(&self.own_path(HEADER_FILE)).exists() {
            return Err(Failure::new(ErrorCode::Integrity, "the backup is not complete")
                .because("its last run could not write backup.json, so newer videos may be missing")
                .hint(hint));
        }

        let Some(run) = &self.header.last_run else {
            app.print_message(
                "! the backup does not say whether its last run ended; the next `vsctl backup \
                 create` notes that",
            );
            return Ok(());
        };

        let began = human::when(&app.style, run.began_at_ms);
        run.incompleteness(|id| self.records.contains_key(&id), &began)
            .map_or(Ok(()), |failure| Err(failure.hint(hint)))
    }

    /// The path of a file that is named by hash, relative to the root.
    pub(super) fn path_by_hash(hash: Hash) -> PathBuf {
        let name = hash.to_string();
        Path::new(OWN).join("files").join(&name[..2]).join(name)
    }

    /// Reads the file, and compares its size and SHA-256. False if it cannot be read.
    pub(super) async fn is_intact(&self, file: &TrackFile) -> bool {
        let Ok(sha256) = file.sha256.parse() else { return false };
        has_content(&self.root.join(&file.path), file.bytes, sha256).await
    }

    /// The ids of all videos, including those whose record cannot be read.
    pub(super) fn ids(&self) -> impl Iterator<Item = VideoId> {
        self.records.keys().chain(self.unreadable.keys()).copied()
    }

    /// Gives a file that is named by title its name by hash, so that its successor can have the
    /// name that players look for. The record names a complete file at every moment.
    pub(super) async fn free_name(&mut self, id: VideoId, file: &TrackFile) -> Result<(), Failure> {
        let Some(mut record) = self.records.get(&id).cloned() else { return Ok(()) };
        let Ok(hash) = file.sha256.parse() else { return Ok(()) };
        let moved = TrackFile { path: Self::path_by_hash(hash), ..file.clone() };
        let from = self.root.join(&file.path);
        let to = self.root.join(&moved.path);
        if from == to || !from.exists() {
            return Ok(());
        }

        if !self.is_intact(&moved).await {
            // The file is copied, because USB disks have no hard links.
            fs::create_dir_all(to.parent().unwrap_or(&to))
                .and_then(|()| fs::copy(&from, &to))
                .and_then(|_| File::open(&to)?.sync_all())
                .map_err(|error| file_error(&to, "write", &error))?;
            self.sync_names(&moved.path)?;
        }

        for old in record.files.iter_mut().filter(|old| old.path == file.path) {
            old.path.clone_from(&moved.path);
        }
        self.save(record)?;
        fs::remove_file(&from).map_err(|error| file_error(&from, "remove", &error))
    }

    /// The files named by hash that no record names. There are none while a record cannot be read,
    /// since it may name any of them.
    pub(super) fn unused_files(&self) -> Result<Vec<PathBuf>, Failure> {
        if !self.unreadable.is_empty() {
            return Ok(Vec::new());
        }

        let used = self.used_files();
        let is_track = |path: &Path| {
            path.file_name().is_some_and(|name| name.to_string_lossy().parse::<Hash>().is_ok())
        };
        let mut files = Vec::new();
        for folder in entries(&self.own_path("files"))? {
            files.extend(entries(&folder)?);
        }
        files.retain(|path| is_track(path) && !used.contains(path));
        Ok(files)
    }

    fn used_files(&self) -> BTreeSet<PathBuf> {
        self.records
            .values()
            .flat_map(|record| &record.files)
            .map(|file| self.root.join(&file.path))
            .collect()
    }

    /// Writes the header, with the current list of videos.
    pub(super) fn save_header(&mut self) -> Result<(), Failure> {
        self.header.videos = self.ids().collect();
        let text = format!("{:#}\n", json!(self.header));
        write_file(&self.own_path(HEADER_FILE), &text, FileMode::Usual)
    }

    /// Writes a record. The files that it names must be durable already.
    pub(super) fn save(&mut self, record: Record) -> Result<(), Failure> {
        write_checked(&self.record_path(record.id), RECORD_KEY, &record, FileMode::Usual)?;
        self.unreadable.remove(&record.id);
        self.records.insert(record.id, record);
        Ok(())
    }

    /// Deletes records, and then `unused` and those of their files that no other video has.
    pub(super) fn delete(&mut self, ids: &[VideoId], unused: &[PathBuf]) -> Result<(), Failure> {
        let gone: Vec<_> = ids.iter().filter_map(|id| self.records.remove(id)).collect();
        self.unreadable.retain(|id, _| !ids.contains(id));
        // The header is written first, or the deleted records would count as lost after a crash.
        self.save_header()?;

        // Records go before files, so that no record names a file that is missing.
        for id in ids {
            remove_if_present(&self.record_path(*id))?;
        }

        let used = self.used_files();
        for file in gone.iter().flat_map(|record| &record.files) {
            let path = self.root.join(&file.path);
            if !used.contains(&path) {
                remove_if_present(&path)?;
            }
        }
        for path in unused {
            remove_if_present(path)?;
        }
        Ok(())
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

/// The paths in a folder. There are none if it does not exist, or is a file such as `.DS_Store`.
fn entries(dir: &Path) -> Result<Vec<PathBuf>, Failure> {
    let failed = |error: io::Error| file_error(dir, "list", &error);
    let listing = match fs::read_dir(dir) {
        Ok(listing) => listing,
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(Vec::new());
        }
        Err(error) => return Err(failed(error)),
    };

    let mut paths = Vec::new();
    for entry in listing {
        paths.push(entry.map_err(failed)?.path());
    }
    Ok(paths)
}

/// The id in a file name of the form `ID.json`.
fn id_of_record(path: &Path) -> Option<VideoId> {
    path.file_name()?.to_str()?.strip_suffix(".json")?.parse().ok()
}

fn remove_if_present(path: &Path) -> Result<(), Failure> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != ErrorKind::NotFound => {
            Err(file_error(path, "remove", &error))
        }
        _ => Ok(()),
    }
}

fn damaged(path: &Path, why: impl ToString) -> Failure {
    Failure::new(ErrorCode::Integrity, format!("{} is damaged", path.display()))
        .because(why.to_string())
}

/// Reads what [`write_checked`] wrote.
pub(super) fn read_checked<T: DeserializeOwned>(path: &Path, key: &str) -> Result<T, Failure> {
    let text = fs::read(path).map_err(|error| match error.kind() {
        ErrorKind::PermissionDenied => file_error(path, "read", &error),
        _ => damaged(path, error),
    })?;

    let stored: Value = serde_json::from_slice(&text).map_err(|error| damaged(path, error))?;
    if stored["sha256"] != Hash::of(stored[key].to_string().as_bytes()).to_string() {
        return Err(damaged(path, "it does not match its SHA-256"));
    }
    T::deserialize(&stored[key]).map_err(|error| damaged(path, error))
}

/// Writes a value under this key, beside the SHA-256 of its JSON text.
pub(super) fn write_checked(
    path: &Path,
    key: &str,
    value: &impl Serialize,
    mode: FileMode,
) -> Result<(), Failure> {
    let value = json!(value);
    let stored =
        json!({ "sha256": Hash::of(value.to_string().as_bytes()).to_string(), key: value });
    write_file(path, &format!("{stored:#}\n"), mode)
}

/// Refuses a record whose paths leave the backup, since its files are read, written and deleted.
fn read_record(path: &Path) -> Result<Record, Failure> {
    let record: Record = read_checked(path, RECORD_KEY)?;
    let is_inside = record
        .files
        .iter()
        .flat_map(|file| file.path.components())
        .all(|part| matches!(part, Component::Normal(_)));
    if is_inside { Ok(record) } else { Err(damaged(path, "it names a file outside the backup")) }
}

/// Syncs a folder where that is possible. Network shares cannot do it, which is no error.
fn sync_folder(folder: &Path) -> io::Result<()> {
    match File::open(folder)?.sync_all() {
        Err(error) if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported) => {
            Ok(())
        }
        synced => synced,
    }
}

/// The permissions of a new file.
#[derive(Clone, Copy, Debug)]
pub(super) enum FileMode {
    /// What the umask allows.
    Usual = 0o666,
    OwnerOnly = 0o600,
}

/// Replaces a file atomically and durably.
pub(super) fn write_file(path: &Path, text: &str, mode: FileMode) -> Result<(), Failure> {
    write_and_rename(path, text, mode).map_err(|error| file_error(path, "write", &error))
}

/// Where a file is written before it gets its name.
fn temporary_path(path: &Path) -> PathBuf {
    path.with_extension("new")
}

fn write_and_rename(path: &Path, text: &str, mode: FileMode) -> io::Result<()> {
    // A file that an interrupted run has left is not reused, because it would keep its mode.
    let new = temporary_path(path);
    if new.symlink_metadata().is_ok() {
        fs::remove_file(&new)?;
    }

    let mut file = File::options().write(true).create_new(true).mode(mode as u32).open(&new)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;

    fs::rename(new, path)?;
    sync_folder(path.parent().unwrap_or(path))
}
