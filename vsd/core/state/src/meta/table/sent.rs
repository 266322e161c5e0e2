//! The names that clients of WebDAV have sent.
//!
//! An app sends what the server does not list, and some delete the phone's copy of what it no longer lists. So a name
//! stays, whatever becomes of its video. It belongs to the phone's name, and so also outlasts the phone's password.

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{codec, hash::Hash, id::VideoId};
use vs_library::folder::FolderPath;

use super::{receipts::ReceiptKey, watching::ViewerId};
use crate::meta::{
    table_def::{TableDef, key, load, page},
    view::{Read, View},
};

/// The most files and folders of one sender.
pub const SENT_NAMES_MAX: usize = 200_000;
pub const SENT_PATH_CHARS_MAX: usize = 500;
pub const PHONE_NAME_CHARS_MAX: usize = 100;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Sender {
    pub owner: ViewerId,
    /// The folded name of a phone. It is empty for the account's other clients.
    pub phone: String,
}

impl Sender {
    #[must_use]
    pub fn is_phone(&self) -> bool {
        !self.phone.is_empty()
    }

    pub(crate) fn key(&self) -> Hash {
        self.key_of_folder(&FolderPath::default())
    }

    fn key_of_folder(&self, folder: &FolderPath) -> Hash {
        Hash::of(&codec::encode(&(self.owner, &self.phone, folder)))
    }

    /// Returns the key of a path. The names in one folder are neighbours.
    #[must_use]
    pub fn key_of(&self, path: &FolderPath) -> (Hash, Hash) {
        (self.key_of_folder(&path.parent()), Hash::of(path.name().as_bytes()))
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SenderTotals {
    pub names: usize,
    /// The wall time of its last file.
    pub last_sent_ms: Option<u64>,
    /// The last file of a phone that was refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_refusal: Option<FileReport>,
    /// The last file of a phone that was stored for fewer people than its folder has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_notice: Option<FileReport>,
}

/// What a phone's owner should know of a file, since its app does not show it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileReport {
    /// Wall time.
    pub at_ms: u64,
    /// Both texts have at most [`SENT_PATH_CHARS_MAX`] characters.
    pub path: String,
    pub what: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ReportKind {
    Refusal,
    Notice,
}

impl SenderTotals {
    pub fn last_report(&mut self, kind: ReportKind) -> &mut Option<FileReport> {
        match kind {
            ReportKind::Refusal => &mut self.last_refusal,
            ReportKind::Notice => &mut self.last_notice,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentName {
    pub path: FolderPath,
    /// `None` for a folder.
    pub file: Option<SentFile>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentFile {
    pub sha256: Hash,
    pub bytes: u64,
    /// Wall time, like `sent_ms`.
    pub modified_ms: u64,
    pub sent_ms: u64,
    pub video: VideoId,
    /// False for a duplicate.
    pub has_made_video: bool,
}

impl SentFile {
    /// A file without bytes, which has no video. File managers create one before they send its content.
    #[must_use]
    pub fn empty(modified_ms: u64, sent_ms: u64) -> Self {
        let video = VideoId(Uuid::nil());
        Self { sha256: Hash::of(&[]), bytes: 0, modified_ms, sent_ms, video, has_made_video: false }
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.bytes == 0
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SentRecord {
    pub sender: Sender,
    pub name: SentName,
}

pub(crate) struct SentNames;

impl TableDef for SentNames {
    const TAG: u8 = 0x96;
    type Id = (Hash, Hash);
    type Value = SentRecord;
}

pub(crate) struct Senders;

impl TableDef for Senders {
    const TAG: u8 = 0x97;
    type Id = Hash;
    type Value = SenderTotals;
}

impl View<'_> {
    pub fn sender_totals(&self, sender: &Sender) -> Read<SenderTotals> {
        Ok(load::<Senders>(self.tables, &sender.key())?.unwrap_or_default())
    }

    pub fn sent_name(&self, sender: &Sender, path: &FolderPath) -> Read<Option<SentName>> {
        Ok(load::<SentNames>(self.tables, &sender.key_of(path))?.map(|record| record.name))
    }

    pub fn sent_names_in(&self, sender: &Sender, folder: &FolderPath) -> Read<Vec<SentName>> {
        let prefix = key::<SentNames>(&sender.key_of_folder(folder));
        Ok(page::<SentNames>(self.tables, &prefix, None, SENT_NAMES_MAX)?
            .into_iter()
            .map(|(_, record)| record.name)
            .collect())
    }

    /// Whether the video of a sent file was purged as damaged, so that the library would take the file again.
    pub fn is_wanted_again(&self, record: &SentRecord) -> Read<bool> {
        let Some(file) = record.name.file else { return Ok(false) };
        Ok(self.video(file.video)?.is_none()
            && self.received(record.sender.owner, ReceiptKey::File(file.sha256))?.is_none())
    }

    /// Returns a page of the names of all senders, in the order of their keys.
    pub fn sent_records(&self, after: Option<(Hash, Hash)>, limit: u32) -> Read<Vec<SentRecord>> {
        self.list::<SentNames>(after, limit)
    }
}
