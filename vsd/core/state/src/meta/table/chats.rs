//! The messages beside a video: the chat of a stream, and comments on any other.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::id::VideoId;

use crate::meta::{
    table_def::{TableDef, key, load, page},
    view::{Read, View},
};

/// For each video. One command deletes them all when it is purged.
pub const MESSAGES_MAX: usize = 20_000;
pub const MUTED_MAX: usize = 500;
pub const AUTHOR_CHARS_MAX: usize = 64;
/// The suffix appended to the name that a guest has chosen.
pub const GUEST_SUFFIX: &str = " (guest)";

/// Who reads and writes, of those who see the video.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ChatMode {
    /// All viewers, including guests with a link. This is the default for a new stream in an open folder.
    Everyone,
    #[default]
    Accounts,
    /// Nobody writes, and only those who may change the video read.
    Off,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChatRecord {
    pub mode: ChatMode,
    /// Names of authors, in ASCII lower case.
    pub muted: BTreeSet<String>,
    /// How many messages were ever posted, and so the number of the last.
    pub posted: u64,
    pub deleted: u64,
}

impl ChatRecord {
    /// A guest is muted by its name, with or without the suffix.
    pub(crate) fn has_muted(&self, author: &str) -> bool {
        let author = author.to_ascii_lowercase();
        self.muted.contains(&author) || self.muted.contains(author.trim_end_matches(GUEST_SUFFIX))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageRecord {
    pub author: String,
    pub text: String,
    /// The message's position in the video.
    pub position_ms: u64,
    /// Wall time, for display.
    pub posted_ms: u64,
}

pub(crate) struct Chats;

impl TableDef for Chats {
    const TAG: u8 = 0x82;
    type Id = VideoId;
    type Value = ChatRecord;
}

pub(crate) struct Messages;

impl TableDef for Messages {
    const TAG: u8 = 0x83;
    type Id = (VideoId, u64);
    type Value = MessageRecord;
}

impl View<'_> {
    pub fn chat(&self, video: VideoId) -> Read<ChatRecord> {
        Ok(load::<Chats>(self.tables, &video)?.unwrap_or_default())
    }

    /// The messages of a video after this number, each with its own.
    pub fn messages(
        &self,
        video: VideoId,
        after: u64,
        limit: usize,
    ) -> Read<Vec<(u64, MessageRecord)>> {
        let rows =
            page::<Messages>(self.tables, &key::<Messages>(&video), Some(&(video, after)), limit)?;
        Ok(rows.into_iter().map(|((_, number), message)| (number, message)).collect())
    }
}
