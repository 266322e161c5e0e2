//! The commands about channels, which all need command version 20.

use serde::{Deserialize, Serialize};
use vs_core::{
    hash::Hash,
    id::{AccountId, VideoId},
};
use vs_library::folder::FolderPath;

use crate::meta::table::{ChannelRecord, chats::ChatMode};

/// A change of one channel.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ChannelCommand {
    /// Changes nothing if the library has the channel, or has removed it.
    Add(ChannelRecord),
    /// What is `None` stays as it is. The streams that it has made keep their details.
    Set {
        name: Option<String>,
        description: Option<String>,
        folder: Option<FolderPath>,
        /// With 0 the setting counts again.
        grace_ms: Option<u64>,
        /// The new chat mode, which also applies to the channel's open streams.
        chat: Option<ChatMode>,
        owner: Option<AccountId>,
    },
    /// A publisher with the old key is disconnected.
    SetKey { key: Hash },
    /// A publisher has shown the key. The response names the stream that is due. If there is none, one is
    /// made with this id and this title.
    Begin { key: Hash, video: VideoId, title: String },
    /// Ends its live stream and revokes its links. Its scheduled streams stay, without a key.
    Remove,
}
