//! Resume records: which upload session a file belongs to, kept on disk so that the same command
//! can resume it.
//!
//! The key of a record has the path, size and modification time of the file, the cluster, and all
//! options. Records are files in the XDG state directory. Each is locked while its upload runs, and
//! deleted when the command has ended.

use std::{
    fs::{self, File, OpenOptions},
    io::{self, Read, Seek, Write},
    os::unix::fs::OpenOptionsExt,
    path::{Path, PathBuf},
    time::{Duration, SystemTime},
};

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{ClusterId, UploadId},
    text::sanitize,
};
use vs_wire::v1;

/// How long records are kept. Sessions of the server expire sooner.
const KEEP_FOR: Duration = Duration::from_secs(30 * 86_400);
/// The subfolder with records of files that are uploaded, while others of their command are not.
const FINISHED: &str = "finished";
const RECORD_BYTES_MAX: u64 = 64 << 10;

/// Identifies a file and the command that uploads it.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct ResumeKey<'a> {
    pub path: &'a Path,
    pub size: u64,
    pub modified_ns: u64,
    pub cluster: &'a str,
    /// All options that change the video.
    pub options: String,
}

/// The session of one file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ResumeRecord {
    pub upload: UploadId,
    /// Absolute, except in records of earlier builds.
    pub path: PathBuf,
    /// The node that has the bytes; empty until it is known.
    #[serde(default)]
    pub node_addr: String,
    /// The cluster that has the session; none in records of earlier builds.
    #[serde(default)]
    pub cluster: Option<ClusterId>,
    /// The endpoints that the command was given.
    #[serde(default)]
    pub endpoints: Vec<String>,
    /// About how long it took to send the bytes that the session has.
    #[serde(default)]
    pub(crate) sending_time: Duration,
    /// The hash of the file, once it is uploaded. The cluster recognises the file by it even after
    /// it has forgotten the session.
    #[serde(default)]
    pub sha256: Option<Hash>,
}

/// The file of a record, locked while this value exists.
#[derive(Debug)]
pub(crate) struct ResumeFile {
    file: File,
    path: PathBuf,
}

impl ResumeFile {
    /// Opens the record of a key. None when it cannot be locked, as when another process runs the
    /// same upload, or when the path in the key is not UTF-8.
    pub(crate) fn open(state_dir: &Path, key: &ResumeKey<'_>) -> io::Result<Option<Self>> {
        let Ok(key) = serde_json::to_string(key) else { return Ok(None) };
        let name = format!("{}.json", Hash::of(key.as_bytes()));
        let folder = state_dir.join("uploads");
        let path = folder.join(&name);

        fs::create_dir_all(&folder)?;
        // If an earlier run finished this file, its record is taken back. Usually there is none.
        let _ = fs::rename(folder.join(FINISHED).join(&name), &path);
        delete_old(&folder);

        let file = OpenOptions::new()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .mode(0o600)
            .open(&path)?;
        if file.try_lock().is_err() {
            return Ok(None);
        }
        Ok(Some(Self { file, path }))
    }

    /// The saved record; none if it is missing or invalid.
    pub(crate) fn read(&mut self) -> Option<ResumeRecord> {
        let mut text = String::new();
        self.file.rewind().ok()?;
        (&self.file).take(RECORD_BYTES_MAX).read_to_string(&mut text).ok()?;
        serde_json::from_str(&text).ok()
    }

    /// Saves the record. It survives a power cut only after [`Self::sync`].
    pub(crate) fn write(&mut self, record: &ResumeRecord) -> io::Result<()> {
        let bytes = serde_json::to_vec(record).map_err(io::Error::other)?;
        self.file.set_len(0)?;
        self.file.rewind()?;
        self.file.write_all(&bytes)
    }

    pub(crate) fn sync(&self) -> io::Result<()> {
        self.file.sync_data()
    }

    /// Keeps the record of an uploaded file, so that an interrupted command does not send it again.
    /// Returns its path.
    pub(crate) fn keep_finished(self) -> Option<PathBuf> {
        let folder = self.path.with_file_name(FINISHED);
        let kept = folder.join(self.path.file_name()?);
        fs::create_dir_all(folder).ok()?;
        fs::rename(&self.path, &kept).ok()?;
        Some(kept)
    }

    /// Deletes the record. One that cannot be deleted is tried again once it is old.
    pub(crate) fn delete(self) {
        let _ = fs::remove_file(&self.path);
    }
}

/// The records of interrupted commands that used these endpoints when a cluster other than `now`
/// answered there.
pub fn records_of_other_clusters(
    state_dir: &Path,
    now: ClusterId,
    endpoints: &[String],
) -> Vec<(PathBuf, ResumeRecord)> {
    let folder = state_dir.join("uploads");
    let files =
        [folder.join(FINISHED), folder].into_iter().flat_map(fs::read_dir).flatten().flatten();

    let mut records = Vec::new();
    for file in files {
        // Entries that are not records, such as the subfolder, are skipped.
        let Ok(bytes) = fs::read(file.path()) else { continue };
        let Ok(record) = serde_json::from_slice::<ResumeRecord>(&bytes) else { continue };
        if record.cluster.is_some_and(|cluster| cluster != now) && record.endpoints == endpoints {
            records.push((file.path(), record));
        }
    }
    records
}

/// Deletes the records of a command that has ended, and those of commands that were never resumed.
pub fn delete_finished(records: &[PathBuf]) {
    for record in records {
        let _ = fs::remove_file(record);
    }
    if let Some(folder) = records.first().and_then(|record| record.parent()) {
        delete_old(folder);
        // This fails, as it should, while the folder holds records of other commands.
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

/// What the user is told when the record of a file cannot be opened or saved.
pub(crate) fn not_resumable_warning(file_name: &str, error: &io::Error) -> String {
    sanitize(&format!(
        "! {file_name}: cannot save the resume record, so this upload cannot be resumed: {error}"
    ))
}

/// A new random session id.
pub fn new_upload() -> UploadId {
    UploadId::from_random(*Uuid::new_v4().as_bytes())
}

/// Returns the text of a request that goes into the key of its record.
///
/// Any other form would make an upload start over that was interrupted before an upgrade. That is why it stays `Debug` text,
/// and why the empty fields that earlier builds did not have are cut out.
pub(crate) fn stable_text(request: &v1::BeginRequest) -> String {
    const LATER_FIELDS: [&str; 16] = [
        r#", tus_metadata: """#,
        r#", private: false, owner: "", video: """#,
        r#", repairs: "", viewers: []"#,
        r#", more_facts_json: "", keep_unplayable: false"#,
        ", leave_trashed: false",
        ", leave_trashed: true",
        ", restore_trashed: false",
        ", restore_trashed: true",
        ", facts: None",
        ", in_advance: false",
        r#", same_as: """#,
        ", absent: []",
        r#", cut_from: """#,
        ", kept: None",
        ", only_if_known: false",
        ", path_rule: Replace",
    ];
    LATER_FIELDS.iter().fold(format!("{request:?}"), |text, field| text.replace(field, ""))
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
        let open = |size| ResumeFile::open(dir.path(), &key(video, size)).unwrap();
        let mut entry = open(9).unwrap();
        assert_eq!(entry.read(), None);
        entry.write(&record).unwrap();
        assert!(open(9).is_none(), "locked");
        drop(entry);
        let mut entry = open(9).unwrap();
        assert_eq!(entry.read(), Some(record));
        assert_eq!(open(10).unwrap().read(), None);
        entry.delete();
        assert_eq!(open(9).unwrap().read(), None);
    }

    #[test]
    fn no_later_fact_changes_the_key() {
        let request = v1::BeginRequest { facts: Some(Default::default()), ..Default::default() };
        let text = stable_text(&request);
        assert!(text.ends_with(", date_clues: None }) }"), "{text}");
    }

    #[test]
    fn no_later_field_of_a_request_changes_the_key() {
        let text = stable_text(&v1::BeginRequest::default());
        assert!(text.ends_with(", file_modified_ms: 0 }"), "{text}");
    }
}
