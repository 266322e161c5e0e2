//! What `upload --watch` has sent to one library, as a file with one line of JSON for each entry.
//!
//! All watched folders share the file, so a folder may be renamed. Lines are only appended, and one
//! that a crash has cut off is ignored.

use std::{
    collections::{HashMap, HashSet},
    fs::{self, File, OpenOptions},
    io::{self, Read, Write},
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use vs_client::cli::config_file::state_dir;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_wire::v1;
use vsctl_transfer::upload::source::FileVersion;

/// One state of one file.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(super) struct FileState {
    path: String,
    pub(super) size_bytes: u64,
    modified_ns: u64,
}

impl FileState {
    pub(super) fn new(path: &Path, version: FileVersion) -> Self {
        let path = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
        Self {
            path: path.to_string_lossy().into_owned(),
            size_bytes: version.size,
            modified_ns: version.modified_ns,
        }
    }
}

/// A file that must not be sent again.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Sent {
    #[serde(flatten)]
    pub(super) file: FileState,
    pub(super) sha256: String,
    /// The video that it is, or that it lies beside.
    pub(super) video: String,
}

/// One line of the file. Earlier releases read only [`Line::Sent`].
#[derive(Debug, Serialize, Deserialize)]
#[serde(untagged)]
enum Line {
    Sent(Sent),
    /// The asset of a video, by which the library can tell that a recovery has lost it.
    Asset {
        video: String,
        asset: u64,
    },
    /// The library has a path of a video, or a file for some videos. This is the hash of all that.
    Kept {
        kept: String,
    },
    /// A recovery has lost this video, so its files count as not sent.
    Lost {
        lost: String,
    },
}

#[derive(Debug)]
pub(super) struct Ledger {
    path: PathBuf,
    file: File,
    /// The videos for which each file was sent. A poster may be that of several.
    by_state: HashMap<FileState, Vec<String>>,
    by_sha256: HashMap<String, Vec<String>>,
    /// The content of each file, and where each content was seen last.
    sha256_by_state: HashMap<FileState, String>,
    last_paths: HashMap<String, String>,
    sizes: HashSet<u64>,
    /// The asset of each video.
    assets: HashMap<String, u64>,
    kept: HashSet<String>,
}

impl Ledger {
    pub(super) fn open(cluster: &str) -> Result<Self, Failure> {
        let folder = state_dir()?.join("watched");
        let path = folder.join(format!("{cluster}.jsonl"));

        let mut bytes = Vec::new();
        let opened = fs::create_dir_all(&folder).and_then(|()| {
            let mut file = OpenOptions::new().read(true).append(true).create(true).open(&path)?;
            file.read_to_end(&mut bytes)?;
            if bytes.last().is_some_and(|last| *last != b'\n') {
                file.write_all(b"\n")?;
            }
            File::open(&folder)?.sync_all()?;
            Ok(file)
        });
        let file = opened.map_err(|error| unusable(&path, &error))?;

        let mut ledger = Self {
            path,
            file,
            by_state: HashMap::new(),
            by_sha256: HashMap::new(),
            sha256_by_state: HashMap::new(),
            last_paths: HashMap::new(),
            sizes: HashSet::new(),
            assets: HashMap::new(),
            kept: HashSet::new(),
        };
        for line in bytes.split(|byte| *byte == b'\n').flat_map(serde_json::from_slice) {
            ledger.apply(line);
        }
        Ok(ledger)
    }

    pub(super) fn videos_of(&self, file: &FileState) -> &[String] {
        self.by_state.get(file).map_or(&[], Vec::as_slice)
    }

    pub(super) fn videos_with_content(&self, sha256: &str) -> &[String] {
        self.by_sha256.get(sha256).map_or(&[], Vec::as_slice)
    }

    pub(super) fn sha256_of(&self, file: &FileState) -> Option<&String> {
        self.sha256_by_state.get(file)
    }

    /// Where this content was, if it has left that place for this one. A copy has left nothing.
    pub(super) fn renamed_from(&self, file: &FileState, sha256: &str) -> Option<PathBuf> {
        let last = self.last_paths.get(sha256).filter(|last| **last != file.path)?;
        Some(PathBuf::from(last)).filter(|last| last.try_exists().is_ok_and(|exists| !exists))
    }

    /// Only a file of a known size can be a known one under another name or date.
    pub(super) fn has_size(&self, bytes: u64) -> bool {
        self.sizes.contains(&bytes)
    }

    /// Returns the uploads whose assets are known.
    pub(super) fn uploads(&self) -> Vec<v1::StoredUpload> {
        let all = self.assets.iter();
        all.map(|(video, asset)| v1::StoredUpload { video: video.clone(), asset: *asset }).collect()
    }

    pub(super) fn add(&mut self, sent: Sent) -> Result<(), Failure> {
        self.append(Line::Sent(sent))
    }

    pub(super) fn set_asset(&mut self, video: String, asset: u64) -> Result<(), Failure> {
        self.append(Line::Asset { video, asset })
    }

    /// Whether a file in this state has been kept for just these videos.
    pub(super) fn is_kept(&self, file: &FileState, videos: &[String]) -> bool {
        self.kept.contains(&kept_key(file, videos))
    }

    pub(super) fn mark_kept(&mut self, files: &[(FileState, Vec<String>)]) -> Result<(), Failure> {
        self.append_all(
            files
                .iter()
                .map(|(file, videos)| Line::Kept { kept: kept_key(file, videos) })
                .collect(),
        )
    }

    /// Forgets that the files of a video were sent.
    pub(super) fn mark_lost(&mut self, video: String) -> Result<(), Failure> {
        self.append(Line::Lost { lost: video })
    }

    fn append(&mut self, line: Line) -> Result<(), Failure> {
        self.append_all(vec![line])
    }

    /// Returns once the lines are durable.
    fn append_all(&mut self, lines: Vec<Line>) -> Result<(), Failure> {
        let text: String =
            lines.iter().map(|line| format!("{}\n", serde_json::json!(line))).collect();
        let written = self.file.write_all(text.as_bytes()).and_then(|()| self.file.sync_data());
        written.map_err(|error| unusable(&self.path, &error))?;

        lines.into_iter().for_each(|line| self.apply(line));
        Ok(())
    }

    fn apply(&mut self, line: Line) {
        match line {
            Line::Sent(sent) => self.remember(sent),
            Line::Asset { video, asset } => _ = self.assets.insert(video, asset),
            Line::Kept { kept } => _ = self.kept.insert(kept),
            Line::Lost { lost } => {
                self.assets.remove(&lost);
                for videos in self.by_state.values_mut().chain(self.by_sha256.values_mut()) {
                    videos.retain(|video| *video != lost);
                }
            }
        }
    }

    fn remember(&mut self, Sent { file, sha256, video }: Sent) {
        self.sizes.insert(file.size_bytes);
        self.last_paths.insert(sha256.clone(), file.path.clone());
        self.sha256_by_state.insert(file.clone(), sha256.clone());
        self.by_state.entry(file).or_default().push(video.clone());
        self.by_sha256.entry(sha256).or_default().push(video);
    }
}

fn kept_key(file: &FileState, videos: &[String]) -> String {
    Hash::of(serde_json::json!([file, videos]).to_string().as_bytes()).to_string()
}

fn unusable(path: &Path, error: &io::Error) -> Failure {
    Failure::new(
        ErrorCode::LocalFile,
        format!("cannot save the list of uploaded files in {}", path.display()),
    )
    .because(error)
    .hint("free some space there, or set XDG_STATE_HOME to a writable directory")
}
