//! Channels. A channel has a key and an address that last, and makes a stream whenever somebody begins
//! to send with that key.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{ChannelId, VideoId},
};
use vs_library::folder::{FOLDER_TAG, FolderPath};

use super::{
    accounts::VideoAccess,
    chats::ChatMode,
    streams::{StreamRecord, StreamState},
    verdict::Placed,
};
use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

/// A key finds its channel by reading all of them.
pub const CHANNELS_MAX: usize = 1_000;
/// The titles of its streams add a date to this.
pub const CHANNEL_NAME_CHARS_MAX: usize = 200;
/// A scheduled stream takes a publisher of its channel from so long before its start, until so long
/// after it.
const EARLY_MS_MAX: u64 = 15 * 60_000;
const LATE_MS_MAX: u64 = 60 * 60_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChannelRecord {
    pub id: ChannelId,
    pub name: String,
    /// The channel's description. New streams inherit it, along with the folder, access and chat mode.
    pub description: String,
    pub folder: FolderPath,
    pub access: VideoAccess,
    pub chat: ChatMode,
    /// The SHA-256 of its key.
    pub key: Hash,
    /// How long the channel's streams wait for their publisher. Overrides `live.grace`.
    pub grace_ms: Option<u64>,
    /// Wall time, for display.
    pub created_ms: u64,
    /// The channel's streams that have not ended. They are listed here because every guest request needs them.
    pub open_streams: Vec<VideoId>,
    /// The video of the stream that has ended last.
    pub last_recording: Option<VideoId>,
}

impl ChannelRecord {
    /// Whoever would see this video sees the channel.
    #[must_use]
    pub fn as_video(&self) -> Placed<'_> {
        let Self { folder, access, .. } = self;
        Placed::unrated(VideoId(Uuid::nil()), folder, access)
    }

    /// The tags of its streams.
    #[must_use]
    pub fn tags(&self) -> BTreeMap<String, String> {
        let folder = Some(&self.folder).filter(|folder| !folder.is_top());
        folder.map(|folder| (FOLDER_TAG.to_owned(), folder.to_string())).into_iter().collect()
    }

    /// What one of its streams has in place of the hash of a key. No key has this hash, since keys are
    /// shorter than what is hashed here.
    #[must_use]
    pub fn key_of_stream(&self, video: VideoId) -> Hash {
        Hash::of(&[&self.key.0[..], video.as_bytes()].concat())
    }
}

pub(crate) struct Channels;

impl TableDef for Channels {
    const TAG: u8 = 0x84;
    type Id = ChannelId;
    type Value = ChannelRecord;
}

/// Keeps a restore from making the key of a removed channel work again.
pub(crate) struct RemovedChannels;

impl TableDef for RemovedChannels {
    const TAG: u8 = 0x85;
    type Id = ChannelId;
    type Value = ();
}

impl View<'_> {
    pub fn channel(&self, id: ChannelId) -> Read<Option<ChannelRecord>> {
        load::<Channels>(self.tables, &id)
    }

    pub fn channels(&self) -> Read<Vec<ChannelRecord>> {
        self.all::<Channels>(CHANNELS_MAX)
    }

    pub fn has_any_channel(&self) -> Read<bool> {
        Ok(!self.all::<Channels>(1)?.is_empty())
    }

    /// Whether the library has this channel, or has removed it.
    pub fn has_had_channel(&self, id: ChannelId) -> Read<bool> {
        Ok(self.channel(id)?.is_some() || load::<RemovedChannels>(self.tables, &id)?.is_some())
    }

    /// What is on and comes next at this wall time: the live stream first, and then the scheduled ones by
    /// their starts. Those in the trash and those that were missed are left out.
    pub fn programme(&self, channel: &ChannelRecord, now_ms: u64) -> Read<Vec<StreamRecord>> {
        let is_missed = |stream: &StreamRecord| {
            let is_late = |starts_ms: u64| starts_ms.saturating_add(LATE_MS_MAX) < now_ms;
            stream.state() == StreamState::Scheduled
                && stream.schedule.starts_ms.is_some_and(is_late)
        };

        let mut streams = Vec::new();
        for id in &channel.open_streams {
            if self.video(*id)?.is_some_and(|video| video.trashed.is_none()) {
                streams.extend(self.stream(*id)?.filter(|stream| !is_missed(stream)));
            }
        }
        streams.sort_by_key(|it| (it.state() != StreamState::Live, it.schedule.starts_ms));
        Ok(streams)
    }

    /// The stream that a publisher of the channel would send to at this wall time, if it needs no new
    /// one. Of several that are due it is the one whose start is nearest.
    pub fn due_stream(&self, channel: &ChannelRecord, now_ms: u64) -> Read<Option<StreamRecord>> {
        let is_live = |stream: &StreamRecord| stream.state() == StreamState::Live;
        let latest_ms = now_ms.saturating_add(EARLY_MS_MAX);
        let distance_ms = |stream: &StreamRecord| {
            stream.schedule.starts_ms.map_or(u64::MAX, |starts_ms| starts_ms.abs_diff(now_ms))
        };

        let mut due = self.programme(channel, now_ms)?;
        due.retain(|stream| is_live(stream) || stream.schedule.starts_ms <= Some(latest_ms));
        Ok(due.into_iter().min_by_key(|stream| (!is_live(stream), distance_ms(stream))))
    }
}
