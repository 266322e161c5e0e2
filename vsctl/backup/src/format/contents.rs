//! What a backup holds, format 1.
//!
//! - `v-stack/backup.json` is the [`Header`].
//! - `v-stack/videos/ID.json` holds a [`Record`] and the SHA-256 of its JSON text.
//! - `v-stack/runs.json` and `v-stack/history/ID.json` hold the [earlier runs](super::history).
//! - `v-stack/reading.json` says [which files were read](super::reading).
//! - `v-stack/inventory.json` lets a run [ask only for changes](super::inventory).
//! - `v-stack/tables.json` and `v-stack/tables/` hold [accounts and all other tables](super::tables).
//! - `v-stack/audit-CLUSTER.jsonl` is the audit log.
//! - `v-stack/files/ab/abcd…` is a track, named by its SHA-256. With `--as-files`, tracks are named
//!   by title and lie beside `v-stack`.

use std::{
    collections::{BTreeMap, BTreeSet},
    io::ErrorKind,
    path::{Component, Path, PathBuf},
};

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::{Value, json};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    limit::{ID_PREFIX_MIN, TITLE_CHARS_MAX},
    manifest::{ORIGINAL_TRACK, POSTER_TRACK, TrackKind, picture_role},
    media::{
        details::{Chapter, TrackDetails},
        rendition::Rendition,
    },
    text::{is_same_text, shell_quote_path},
    unit::DAY_MS,
};
use vs_export::{
    node_keys::SavedFacts,
    written_files::{Content, file_error},
};
use vs_library::artwork::Artwork;
use vs_library::kept::Pack;
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{
    chat::SavedChat,
    last_run::{AccessOutcome, LastRun},
};
use crate::medium::{
    files::{Medium, damaged_or_missing},
    folder::{FileMode, temporary_path},
    source::OWN,
};

/// Format 2 has its tables in `tables/`, where an earlier `vsctl` would silently miss them.
pub(crate) const FORMAT: u32 = 2;
const HEADER_FILE: &str = "backup.json";
const DELETE_HEADER: &str =
    "check `--key-file`; the videos do not depend on this file, so it can be deleted";
/// The JSON key of the record in its file.
const RECORD_KEY: &str = "video";

/// What a backup knows apart from its videos. They can be restored without it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Header {
    pub format: u32,
    pub(crate) cluster: String,
    /// Whether files are named by title.
    pub as_files: bool,
    /// The settings that an operator has set.
    pub(crate) settings: BTreeMap<String, u64>,
    /// The videos at the end of the last run, so that a lost record is noticed.
    pub videos: Vec<VideoId>,
    /// None if an earlier `vsctl` wrote to the backup last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) last_run: Option<LastRun>,
    /// The places of its tiers by their names, which a restore asks to add again.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tiers: BTreeMap<String, String>,
    /// The incarnation of `cluster` that may write here. None if an earlier `vsctl` wrote last.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) owner: Option<Incarnation>,
    /// How far the log of that incarnation was at the last run, so that a rollback is noticed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) position: Option<LogPosition>,
    /// Whether the owner has asked for a backup that is not encrypted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_clear_by_choice: bool,
}

/// A [`v1::LogPosition`] with a checksum, because a damaged one would stop a healthy library.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LogPosition {
    incarnation: u64,
    index: u64,
    wall_ms: u64,
    sha256: Hash,
}

impl LogPosition {
    pub(crate) fn new(v1::LogPosition { incarnation, index, wall_ms }: v1::LogPosition) -> Self {
        let sha256 = Hash::of(format!("{incarnation} {index} {wall_ms}").as_bytes());
        Self { incarnation, index, wall_ms, sha256 }
    }

    /// Returns the position, unless it is damaged.
    pub(crate) fn verified(self) -> Option<v1::LogPosition> {
        let Self { incarnation, index, wall_ms, .. } = self;
        let position = v1::LogPosition { incarnation, index, wall_ms };
        (Self::new(position) == self).then_some(position)
    }
}

/// One life of a cluster's metadata. A recovery or a loaded snapshot begins another.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Incarnation {
    pub number: u64,
    /// The start time of the incarnation, which distinguishes two recoveries from the same snapshot. 0 if unknown.
    pub(crate) began_at_ms: u64,
}

impl Header {
    fn empty() -> Self {
        Self { format: FORMAT, ..Self::default() }
    }
}

/// One video of a backup: its details and its files.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Record {
    pub id: VideoId,
    pub title: String,
    pub(crate) description: String,
    pub(crate) tags: BTreeMap<String, String>,
    pub(crate) file_name: String,
    pub created_at_ms: u64,
    pub(crate) owner: String,
    /// The accounts that see a private video. None if every account sees it.
    pub(crate) viewers: Option<Vec<String>>,
    /// `auto`, `replicate:N` or `erasure`.
    pub(crate) redundancy: String,
    /// The tier that was chosen for it, if one was.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub tier: String,
    /// The names of its renditions. They are not copied: a restore has them encoded again.
    pub(crate) renditions: Vec<String>,
    pub files: Vec<TrackFile>,
    /// Whether the video was no longer in the library at the last backup run.
    pub is_removed: bool,
    /// ffmpeg could not read its file.
    #[serde(default)]
    pub(crate) is_unplayable: bool,
    #[serde(default)]
    pub(crate) views: u64,
    /// An earlier record has none, because they are the first of those of the current one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub days: Vec<SavedDay>,
    /// The bytes served on each of `days`. They have their own key, since earlier releases read three numbers for a day.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) served_bytes: Vec<u64>,
    /// 0 if unknown.
    #[serde(default)]
    pub(crate) viewed_at_ms: u64,
    /// 0 if unknown.
    #[serde(default)]
    pub(crate) file_modified_ms: u64,
    /// Only for a video without an original.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) source: Option<SavedSource>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) chat: Option<SavedChat>,
    /// The tracks of a damaged video that could not be read, and that no earlier run had copied.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) unsaved_tracks: Vec<String>,
    /// What could be read of those tracks. Only `extract` uses it, and earlier releases ignore it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) salvaged: Vec<SalvagedTrack>,
    /// The video's revision when its record last changed. 0 if unknown.
    #[serde(default)]
    pub(crate) revision: u64,
    /// The time of the first run that had the video. 0 if unknown.
    #[serde(default)]
    pub(crate) first_run_ms: u64,
    #[serde(flatten)]
    pub(crate) own: OwnSettings,
}

/// What was set for a video itself, where its name and its folders make something else of that.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct OwnSettings {
    /// The title that it was uploaded with, if a better one is shown.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) stored_title: Option<String>,
    #[serde(skip_serializing_if = "SavedFacts::is_empty")]
    pub(crate) facts: SavedFacts,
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
    pub(crate) fn of(video: &v1::Video) -> Self {
        let Some(settings) = video.settings.clone() else { return Self::default() };
        let own_viewers = match settings.viewers {
            None => video.private.then_some(OwnViewers::Everyone),
            Some(own) => (own.names != video.viewers).then_some(OwnViewers::Only(own.names)),
        };
        Self {
            stored_title: Some(video.stored_title.clone()).filter(|title| !title.is_empty()),
            facts: video.settings.as_ref().map(SavedFacts::of).unwrap_or_default(),
            own_viewers,
        }
    }

    pub(crate) fn viewers_to_wire(&self) -> Option<v1::VideoSettings> {
        let viewers = match self.own_viewers.clone()? {
            OwnViewers::Everyone => None,
            OwnViewers::Only(names) => Some(v1::Viewers { names }),
        };
        Some(v1::VideoSettings { viewers, ..Default::default() })
    }
}

/// The views of one day. A record has it as a list of three numbers, which keeps a year short.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "(u32, u64, u64)", into = "(u32, u64, u64)")]
pub struct SavedDay {
    /// Counted from 1970.
    day: u32,
    views: u64,
    watched_ms: u64,
}

impl SavedDay {
    pub(crate) fn begins_ms(self) -> u64 {
        u64::from(self.day) * DAY_MS
    }
}

impl From<(u32, u64, u64)> for SavedDay {
    fn from((day, views, watched_ms): (u32, u64, u64)) -> Self {
        Self { day, views, watched_ms }
    }
}

impl From<SavedDay> for (u32, u64, u64) {
    fn from(SavedDay { day, views, watched_ms }: SavedDay) -> Self {
        (day, views, watched_ms)
    }
}

impl From<v1::DayViews> for SavedDay {
    fn from(v1::DayViews { day, views, watched_ms, .. }: v1::DayViews) -> Self {
        Self { day, views, watched_ms }
    }
}

impl Record {
    /// The length of all its files.
    pub(crate) fn bytes(&self) -> u64 {
        self.files.iter().map(|file| file.bytes).sum()
    }

    /// Returns whom its files belong to, if it is a [pack](vs_library::kept) and no video.
    pub fn pack(&self) -> Option<&Pack> {
        self.own.facts.known.kept.as_ref()?.pack.as_ref()
    }

    /// Whether it is a pack that comes and goes with its videos, and is hidden by whatever hides them.
    pub(crate) fn follows_videos(&self) -> bool {
        self.pack().is_some_and(|pack| !pack.videos.is_empty())
    }

    /// Whether it says the same of its video as an earlier one. A revision rises without a change
    /// too, as when a title is changed and changed back. The days are saved with the next view.
    pub(crate) fn is_same_as(&self, earlier: &Self) -> bool {
        Self {
            revision: earlier.revision,
            days: earlier.days.clone(),
            served_bytes: earlier.served_bytes.clone(),
            ..self.clone()
        } == *earlier
    }

    pub(crate) fn tags_to_wire(&self) -> Vec<v1::Tag> {
        self.tags.clone().into_iter().map(|(key, value)| v1::Tag { key, value }).collect()
    }

    pub(crate) fn original(&self) -> Option<&TrackFile> {
        self.files.iter().find(|file| file.track == ORIGINAL_TRACK)
    }

    /// Whether it was recorded from a live stream. Every upload has the name of a file.
    pub(crate) fn is_recording(&self) -> bool {
        self.original().is_none() && self.file_name.is_empty()
    }

    /// Turns a record from before a trim into that of a removed video of its own. The video's links and viewers
    /// must not reach what was cut away.
    pub(crate) fn as_former_file(&self) -> Self {
        const REMARK: &str = " (former file)";
        let hash = Hash::of(
            format!("{} before {}", self.id, self.own.facts.replaced_ms.unwrap_or(0)).as_bytes(),
        );
        let title: String = self.title.chars().take(TITLE_CHARS_MAX - REMARK.len()).collect();
        let mut facts = self.own.facts.clone();
        facts.is_title_set = true;
        Self {
            id: VideoId::from_random(std::array::from_fn(|at| hash.0[at])),
            title: title + REMARK,
            viewers: Some(Vec::new()),
            is_removed: true,
            views: 0,
            own: OwnSettings { facts, ..OwnSettings::default() },
            ..self.clone()
        }
    }

    /// Returns the record with these viewers as the video's own, whatever its folders have.
    pub(crate) fn with_viewers(&self, viewers: Option<Vec<String>>) -> Self {
        let own = OwnSettings { own_viewers: None, ..self.own.clone() };
        Self { viewers, own, ..self.clone() }
    }

    /// Whether `name` is the id of its video, a prefix of that which is long enough, or its title.
    pub(crate) fn is_named(&self, name: &str) -> bool {
        let is_id_prefix = name.len() >= ID_PREFIX_MIN && self.id.to_string().starts_with(name);
        let mut titles = self.own.stored_title.iter().chain([&self.title]);
        is_id_prefix || titles.any(|title| is_same_text(title, name))
    }

    /// The tracks that it would need for a whole video, and does not have.
    pub(crate) fn missing_tracks(&self) -> Vec<String> {
        // Earlier releases left out an AAC rendition even if it was the only copy of its audio.
        let has = |name: &str| self.files.iter().any(|file| file.track == name);
        let is_only_audio = |name: &&String| match Rendition::from_name(name) {
            Some(Rendition::Aac { source }) => !has(ORIGINAL_TRACK) && !has(&source),
            _ => false,
        };
        self.unsaved_tracks
            .iter()
            .chain(self.renditions.iter().filter(is_only_audio))
            .cloned()
            .collect()
    }

    /// Whether it has the original, or else all video and audio. Subtitles may still be missing.
    pub(crate) fn has_all_media(&self) -> bool {
        self.missing_tracks().iter().all(|name| is_subtitles_or_poster(name))
    }

    /// Lists the whole files and the salvaged ones.
    pub(crate) fn all_files(&self) -> impl Iterator<Item = &TrackFile> {
        self.files.iter().chain(self.salvaged.iter().map(|salvaged| &salvaged.file))
    }

    /// Takes the video and audio of an earlier record in place of its own.
    pub(crate) fn keep_media_of(&mut self, earlier: &Self) {
        let media = earlier.files.iter().filter(|file| !is_subtitles_or_poster(&file.track));
        self.files.retain(|file| is_subtitles_or_poster(&file.track));
        self.files.splice(..0, media.cloned());

        self.unsaved_tracks.retain(|name| is_subtitles_or_poster(name));
        self.renditions.clone_from(&earlier.renditions);
        self.source.clone_from(&earlier.source);
    }

    /// Fails if a path leaves the backup, since its files are read, written and deleted.
    pub(crate) fn check_paths(&self, source: &Path) -> Result<(), Failure> {
        let mut parts = self.all_files().flat_map(|file| file.path.components());
        if parts.all(|part| matches!(part, Component::Normal(_))) {
            return Ok(());
        }
        Err(damaged(source, "it refers to a file outside the backup"))
    }

    /// The library no longer names an owner or a viewer whose account was removed. The backup does,
    /// for as long as it can restore that account.
    pub(crate) fn keep_removed_accounts(&mut self, earlier: &Self, removed_accounts: &[String]) {
        if self.owner.is_empty() && removed_accounts.contains(&earlier.owner) {
            self.owner.clone_from(&earlier.owner);
        }
        if let (Some(viewers), Some(earlier)) = (&mut self.viewers, &earlier.viewers) {
            viewers.extend(earlier.iter().filter(|name| removed_accounts.contains(name)).cloned());
        }
    }

    pub(crate) fn days_to_wire(&self) -> Vec<v1::DayViews> {
        let served_bytes = self.served_bytes.iter().copied().chain(std::iter::repeat(0));
        let days = self.days.iter().zip(served_bytes);
        days.map(|(&SavedDay { day, views, watched_ms }, served_bytes)| v1::DayViews {
            day,
            views,
            watched_ms,
            served_bytes,
        })
        .collect()
    }
}

/// What the uploaded file said, and its tracks do not.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedSource {
    pub(crate) chapters: Vec<Chapter>,
    /// 0 if unknown.
    pub(crate) recorded_at_ms: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) recorded_offset_minutes: Option<i32>,
}

/// A track with zeros in place of the bytes that were lost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct SalvagedTrack {
    /// The salvaged file. Its hash covers the zeros that replace the lost bytes.
    pub file: TrackFile,
    /// The hash of the intact track.
    pub(crate) whole_sha256: String,
    pub(crate) missing_bytes: u64,
}

/// The file that holds one track of a video.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct TrackFile {
    pub(crate) track: String,
    pub(crate) kind: String,
    pub(crate) language: String,
    #[serde(default, skip_serializing_if = "TrackDetails::is_empty")]
    pub(crate) details: TrackDetails,
    /// Whether it is a subtitle or a poster that an upload of the other files would not bring back.
    pub(crate) is_sidecar: bool,
    pub bytes: u64,
    pub(crate) sha256: String,
    /// Relative to the root of the backup.
    pub path: PathBuf,
}

impl TrackFile {
    pub(crate) fn content(&self) -> Result<Content, Failure> {
        Ok(Content {
            bytes: self.bytes,
            sha256: self.sha256.parse().map_err(|_| damaged_or_missing(&self.path))?,
        })
    }

    /// Whether it can be added to a video as a track. Subtitles of the original can too, since one
    /// of them may have been removed or replaced.
    pub(crate) fn is_addable(&self) -> bool {
        self.is_sidecar || self.kind == TrackKind::Subtitle.as_str()
    }

    pub(crate) fn is_named_by_title(&self) -> bool {
        !self.path.starts_with(OWN)
    }
}

/// A backup, with its header and its records in memory.
#[derive(Debug)]
pub struct Backup {
    pub(crate) root: PathBuf,
    pub medium: Medium,
    pub(crate) header: Header,
    pub(crate) has_header: bool,
    pub records: BTreeMap<VideoId, Record>,
    /// The videos whose record cannot be read, each with the reason.
    pub unreadable: BTreeMap<VideoId, Failure>,
}

impl Backup {
    /// Whether the folder has a header or at least one record. Records that cannot be listed
    /// count as present, so that [`Self::open`] reports the error.
    pub(crate) fn exists(medium: &Medium) -> bool {
        let own = medium.root.join(OWN);
        medium.exists(&own.join(HEADER_FILE))
            || !medium.entries(&own.join("videos")).is_ok_and(|records| records.is_empty())
    }

    /// A backup without videos. Nothing is written yet.
    pub(crate) fn empty(medium: Medium) -> Self {
        Self {
            root: medium.root.clone(),
            medium,
            header: Header::empty(),
            has_header: false,
            records: BTreeMap::new(),
            unreadable: BTreeMap::new(),
        }
    }

    /// Reads the header and all records. A record that cannot be read is noted in `unreadable`.
    pub fn open(medium: Medium) -> Result<Self, Failure> {
        let header = Self::read_header(&medium)?;
        let mut backup = Self { header, ..Self::empty(medium) };

        // The header names the records that were lost, and the folder has those that were written
        // after the header.
        let mut ids: BTreeSet<VideoId> = backup.header.videos.iter().copied().collect();
        let listed = backup.medium.entries(&backup.own_path("videos"))?;
        ids.extend(listed.iter().filter_map(|path| id_of_record(path)));
        for id in ids {
            match read_record(&backup, &backup.record_path(id)) {
                Ok(record) => {
                    backup.records.insert(id, record);
                }
                Err(failure) => {
                    backup.unreadable.insert(id, failure);
                }
            }
        }

        // If the header was lost, the records still show how the files are named.
        backup.has_header = backup.has_own(HEADER_FILE);
        let mut files = backup.records.values().flat_map(|record| &record.files);
        backup.header.as_files |= files.any(TrackFile::is_named_by_title);
        Ok(backup)
    }

    /// Reads only the header of an unlisted backup. Returns `None` if there is no backup.
    pub(crate) async fn open_header(medium: Medium) -> Result<Option<Self>, Failure> {
        let own = medium.root.join(OWN);
        medium.refresh(&own.join(HEADER_FILE)).await?;
        if !medium.exists(&own.join(HEADER_FILE)) {
            medium.refresh(&own.join("videos")).await?;
        }
        if !Self::exists(&medium) {
            return Ok(None);
        }

        let header = Self::read_header(&medium)?;
        Ok(Some(Self { header, ..Self::empty(medium) }))
    }

    /// Reads one record from the medium. Returns `None` if the backup has never had the video.
    pub(crate) async fn fetch_record(&self, id: VideoId) -> Result<Option<Record>, Failure> {
        let path = self.record_path(id);
        self.medium.refresh(&path).await?;
        if !self.medium.exists(&path) && !self.header.videos.contains(&id) {
            return Ok(None);
        }
        read_record(self, &path).map(Some)
    }

    /// A backup that has records but no header gets an empty one, since the videos do not depend on
    /// it.
    fn read_header(medium: &Medium) -> Result<Header, Failure> {
        let root = &medium.root;
        let path = root.join(OWN).join(HEADER_FILE);
        let text = match medium.read_document(&path) {
            Ok(text) => text,
            Err(error) if error.kind() == ErrorKind::InvalidData => {
                return Err(damaged(&path, error).hint(DELETE_HEADER));
            }
            Err(error) if error.kind() != ErrorKind::NotFound => {
                return Err(file_error(&path, "read", &error));
            }
            Err(_) if Self::exists(medium) => return Ok(Header::empty()),
            Err(_) => {
                let what = format!("no backup found in {}", root.display());
                return Err(Failure::new(ErrorCode::NotFound, what).hint(format!(
                    "{}, or create one: `vsctl backup create {}`",
                    if medium.is_bucket() { "check the prefix" } else { "mount its disk" },
                    medium.arguments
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
            if !medium.has_plain_files() {
                return damaged(&path, error).hint(DELETE_HEADER);
            }
            damaged(&path, error).hint(format!(
                "the videos do not depend on it: `echo '{}' > {}`",
                json!(Header::empty()),
                shell_quote_path(&path)
            ))
        })
    }

    /// The path of a file in the subfolder `v-stack`.
    pub(crate) fn own_path(&self, file: &str) -> PathBuf {
        self.root.join(OWN).join(file)
    }

    pub(crate) fn has_own(&self, file: &str) -> bool {
        self.medium.exists(&self.own_path(file))
    }

    /// What the last run did with accounts and links. None if the backup does not say.
    pub(crate) fn access_outcome(&self) -> Option<AccessOutcome> {
        Some(self.header.last_run.as_ref()?.access)
    }

    /// Fails if the last run did not end, or could not copy a video. Warns if the backup does not
    /// say.
    pub(crate) fn check_complete(&self, context: &Context) -> Result<(), Failure> {
        let hint = format!(
            "if the original library is still running, finish it there: `vsctl backup create \
             {}`",
            self.medium.arguments
        );

        // On a disk that was full from the start, a run cannot even note that it has begun.
        if self.medium.exists(&temporary_path(&self.own_path(HEADER_FILE))) {
            return Err(Failure::new(ErrorCode::Integrity, "the backup is not complete")
                .because("its last run could not write backup.json, so newer videos may be missing")
                .hint(hint));
        }

        let Some(run) = &self.header.last_run else {
            context.ui.message(
                "! the backup does not record whether its last run finished; the next `vsctl backup \
                 create` will record it",
            );
            return Ok(());
        };

        let began = context.ui.format_time(run.began_at_ms);
        run.incompleteness(|id| self.records.contains_key(&id), &began)
            .map_or(Ok(()), |failure| Err(failure.hint(hint)))
    }

    /// The path of a file that is named by hash, relative to the root.
    pub(crate) fn path_by_hash(&self, hash: Hash) -> PathBuf {
        let name = self.medium.name_for(hash).to_string();
        Path::new(OWN).join("files").join(&name[..2]).join(name)
    }

    /// Reads the file, and compares its size and SHA-256. It fails only if a store does not tell.
    pub(crate) async fn is_intact(&self, file: &TrackFile) -> Result<bool, Failure> {
        let Ok(content) = file.content() else { return Ok(false) };
        self.medium.has_content(&self.root.join(&file.path), content).await
    }

    /// The ids of all videos, including those whose record cannot be read.
    pub(crate) fn ids(&self) -> impl Iterator<Item = VideoId> {
        self.records.keys().chain(self.unreadable.keys()).copied()
    }

    /// Writes the header, with the current list of videos.
    pub(crate) async fn save_header(&mut self) -> Result<(), Failure> {
        self.header.videos = self.ids().collect();
        let text = format!("{:#}\n", json!(self.header));
        self.medium.write_document(&self.own_path(HEADER_FILE), &text, FileMode::Usual).await
    }

    /// Writes a record. The files that it names must be durable already.
    pub async fn save(&mut self, record: Record) -> Result<(), Failure> {
        self.write_record(&record).await?;
        self.list_record(record);
        Ok(())
    }

    /// The first half of [`Self::save`], which may run for several videos at once.
    pub(crate) async fn write_record(&self, record: &Record) -> Result<(), Failure> {
        write_checked(self, &self.record_path(record.id), RECORD_KEY, record, FileMode::Usual).await
    }

    /// The second half of [`Self::save`].
    pub(crate) fn list_record(&mut self, record: Record) {
        self.unreadable.remove(&record.id);
        self.records.insert(record.id, record);
    }

    /// Deletes records. The caller deletes their files afterwards, so that no record names a file
    /// that is missing.
    pub(crate) async fn delete_records(&mut self, ids: &[VideoId]) -> Result<(), Failure> {
        self.records.retain(|id, _| !ids.contains(id));
        self.unreadable.retain(|id, _| !ids.contains(id));
        // The header is written first, or the deleted records would count as lost after a crash.
        self.save_header().await?;

        for id in ids {
            self.medium.remove(&self.record_path(*id)).await?;
        }
        Ok(())
    }

    fn record_path(&self, id: VideoId) -> PathBuf {
        self.root.join(OWN).join("videos").join(format!("{id}.json"))
    }
}

/// Whether the track of this name is subtitles or a picture. Of a track that could not be saved, a
/// record has only the name, and not the kind.
fn is_subtitles_or_poster(track: &str) -> bool {
    // Subtitles are named `s0`, `s1` and so on.
    let is_subtitles = track.starts_with('s');
    is_subtitles || picture_role(track) == POSTER_TRACK || Artwork::of_track(track).is_some()
}

/// The id in a file name of the form `ID.json`.
pub(crate) fn id_of_record(path: &Path) -> Option<VideoId> {
    path.file_name()?.to_str()?.strip_suffix(".json")?.parse().ok()
}

fn damaged(path: &Path, why: impl ToString) -> Failure {
    Failure::new(ErrorCode::Integrity, format!("{} is damaged", path.display()))
        .because(why.to_string())
}

/// Reads what [`write_checked`] wrote.
pub(crate) fn read_checked<T: DeserializeOwned>(
    backup: &Backup,
    path: &Path,
    key: &str,
) -> Result<T, Failure> {
    let text = backup.medium.read_document(path).map_err(|error| match error.kind() {
        ErrorKind::PermissionDenied => file_error(path, "read", &error),
        _ => damaged(path, error),
    })?;

    let stored: Value = serde_json::from_slice(&text).map_err(|error| damaged(path, error))?;
    if stored["sha256"] != Hash::of(stored[key].to_string().as_bytes()).to_string() {
        return Err(damaged(path, "SHA-256 checksum mismatch"));
    }
    T::deserialize(&stored[key]).map_err(|error| damaged(path, error))
}

/// Writes a value under this key, beside the SHA-256 of its JSON text.
pub(crate) async fn write_checked(
    backup: &Backup,
    path: &Path,
    key: &str,
    value: &impl Serialize,
    mode: FileMode,
) -> Result<(), Failure> {
    let value = json!(value);
    let stored =
        json!({ "sha256": Hash::of(value.to_string().as_bytes()).to_string(), key: value });
    backup.medium.write_document(path, &format!("{stored:#}\n"), mode).await
}

fn read_record(backup: &Backup, path: &Path) -> Result<Record, Failure> {
    let record: Record = read_checked(backup, path, RECORD_KEY)?;
    record.check_paths(path).map(|()| record)
}
