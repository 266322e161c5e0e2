//! Resume records: which upload session a file belongs to, kept on disk so that the same command can resume it.
//!
//! The key of a record has the path, size and modification time of the file, the cluster, and all options. Records are files in the
//! XDG state directory. Each is locked while its upload runs, and deleted when the command has ended.

use std::{
    fs::{self, File, OpenOptions},
    io::{Read, Seek, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use serde::{Deserialize, Serialize};
use tracing::warn;
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{ClusterId, UploadId},
};

/// How long records are kept. Sessions of the server expire sooner.
const KEEP_FOR: Duration = Duration::from_secs(30 * 86_400);
/// The subfolder with records of files that are uploaded, while others of their command are not.
const FINISHED: &str = "finished";
const RECORD_BYTES_MAX: u64 = 64 << 10;

/// Identifies a file and the command that uploads it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ResumeKey<'a> {
    pub(crate) path: &'a Path,
    pub(crate) size: u64,
    pub(crate) modified_ns: u64,
    pub(crate) cluster: &'a str,
    /// All options that change the video.
    pub(crate) options: String,
}

/// The session of one file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ResumeRecord {
    pub(crate) upload: UploadId,
    /// Absolute, except in records of earlier builds.
    pub(crate) path: PathBuf,
    /// The node that has the bytes; empty until it is known.
    #[serde(default)]
    pub(crate) node_addr: String,
    /// The cluster that has the session; none in records of earlier builds.
    #[serde(default)]
    pub(crate) cluster: Option<ClusterId>,
    /// Where the command looked for it.
    #[serde(default)]
    pub(crate) endpoints: Vec<String>,
    /// About how long it took to send the bytes that the session has.
    #[serde(default)]
    pub(crate) sending_time: Duration,
    /// Of a file that is uploaded. By it the cluster knows the file after it has forgotten the session.
    #[serde(default)]
    pub(crate) sha256: Option<Hash>,
}

/// The file of a record, locked while this value exists.
#[derive(Debug)]
pub(crate) struct ResumeFile {
    file: File,
    path: PathBuf,
}

impl ResumeFile {
    /// Opens the record of a key. None when another process runs the same upload, or when the folder cannot be written.
    pub(crate) fn open(state_dir: &Path, key: &ResumeKey<'_>) -> Option<Self> {
        let folder = state_dir.join("uploads");
        let name = Hash::of(serde_json::to_string(key).ok()?.as_bytes()).to_string();
        let path = folder.join(format!("{name}.json"));
        let open = || {
            fs::create_dir_all(&folder)?;
            let _ = fs::rename(folder.join(FINISHED).join(format!("{name}.json")), &path);
            delete_old(&folder);
            OpenOptions::new()
                .read(true)
                .write(true)
                .create(true)
                .truncate(false)
                .mode(0o600)
                .open(&path)
        };
        let file = open()
            .inspect_err(|error| warn!(%error, "cannot save resume records, so this upload cannot be resumed"))
            .ok()?;
        file.try_lock().ok()?;
        Some(Self { file, path })
    }

    /// The saved record; none if it is missing or invalid.
    pub(crate) fn read(&mut self) -> Option<ResumeRecord> {
        let mut text = String::new();
        self.file.rewind().ok()?;
        (&self.file).take(RECORD_BYTES_MAX).read_to_string(&mut text).ok()?;
        serde_json::from_str(&text).ok()
    }

    /// Saves the record. If that fails, the upload goes on and cannot be resumed later.
    pub(crate) fn write(&mut self, record: &ResumeRecord) {
        let written = serde_json::to_vec(record).map_err(std::io::Error::other).and_then(|bytes| {
            self.file.set_len(0)?;
            self.file.rewind()?;
            self.file.write_all(&bytes)?;
            self.file.sync_data()
        });
        if let Err(error) = written {
            warn!(%error, "cannot save the resume record, so this upload cannot be resumed");
        }
    }

    /// Keeps the record of an uploaded file, so that an interrupted command does not send it again. Returns its path.
    pub(crate) fn keep_finished(self) -> Option<PathBuf> {
        let folder = self.path.with_file_name(FINISHED);
        let kept = folder.join(self.path.file_name()?);
        fs::create_dir_all(folder).and_then(|()| fs::rename(&self.path, &kept)).ok().map(|()| kept)
    }

    pub(crate) fn delete(self) {
        let _ = fs::remove_file(&self.path);
    }
}

/// Records of interrupted commands to these endpoints, when another cluster than `now` answered there.
pub(crate) fn records_of_other_clusters(
    state_dir: &Path,
    now: ClusterId,
    endpoints: &[String],
) -> Vec<(PathBuf, ResumeRecord)> {
    let folder = state_dir.join("uploads");
    let files =
        [folder.join(FINISHED), folder].into_iter().flat_map(fs::read_dir).flatten().flatten();
    files
        .filter_map(|file| {
            Some((
                file.path(),
                serde_json::from_slice::<ResumeRecord>(&fs::read(file.path()).ok()?).ok()?,
            ))
        })
        .filter(|(_, record)| {
            record.cluster.is_some_and(|cluster| cluster != now) && record.endpoints == endpoints
        })
        .collect()
}

/// Deletes the records of a command that has ended, and those of commands that were never resumed.
pub(crate) fn delete_finished(records: &[PathBuf]) {
    records.iter().for_each(|record| drop(fs::remove_file(record)));
    if let Some(folder) = records.first().and_then(|record| record.parent()) {
        delete_old(folder);
        let _ = fs::remove_dir(folder);
    }
}

fn delete_old(folder: &Path) {
    let is_old = |path: &Path| {
        let modified = fs::metadata(path).and_then(|metadata| metadata.modified()).ok();
        let age = modified.and_then(|at| SystemTime::now().duration_since(at).ok());
        age.is_some_and(|age| age > KEEP_FOR)
    };
    let entries = fs::read_dir(folder).into_iter().flatten().filter_map(Result::ok);
    for path in entries.map(|entry| entry.path()).filter(|path| is_old(path)) {
        let _ = fs::remove_file(path);
    }
}

/// A new random session id.
pub(crate) fn new_upload() -> UploadId {
    UploadId::from_random(*Uuid::new_v4().as_bytes())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key<'a>(path: &'a Path, size: u64) -> ResumeKey<'a> {
        ResumeKey { path, size, modified_ns: 1, cluster: "c", options: "o".to_owned() }
    }

    #[test]
    fn the_same_command_finds_its_session_again() {
        let dir = tempfile::tempdir().unwrap();
        let video = Path::new("/videos/a.mp4");
        let record = ResumeRecord {
            sending_time: Duration::ZERO,
            sha256: None,
            cluster: None,
            endpoints: Vec::new(),
            upload: UploadId::from_random([7; 16]),
            path: video.into(),
            node_addr: "h:1".to_owned(),
        };
        let mut entry = ResumeFile::open(dir.path(), &key(video, 9)).unwrap();
        assert_eq!(entry.read(), None);
        entry.write(&record);
        assert!(ResumeFile::open(dir.path(), &key(video, 9)).is_none(), "locked");
        drop(entry);
        let mut entry = ResumeFile::open(dir.path(), &key(video, 9)).unwrap();
        assert_eq!(entry.read(), Some(record));
        assert_eq!(ResumeFile::open(dir.path(), &key(video, 10)).unwrap().read(), None);
        entry.delete();
        assert_eq!(ResumeFile::open(dir.path(), &key(video, 9)).unwrap().read(), None);
    }
}
