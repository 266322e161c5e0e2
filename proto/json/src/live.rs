//! Live streams, and the messages beside a video.

use schemars::JsonSchema;
use vs_core::token::Secret;
use vs_wire::v1;

use super::values::{Timestamp, node_name, non_empty, row, timestamp};

row! {
    /// How a stream is doing.
    #[derive(JsonSchema)]
    pub struct StreamStatus(stream: &v1::Stream) {
        /// scheduled, live or ended.
        state: &'static str = stream.state().name(),
        /// It is live, and waits for its publisher.
        reconnecting: bool = stream.reconnecting,
        viewers: u64 = stream.viewers,
        /// How much is recorded.
        duration_ms: u64 = stream.duration_ms,
        /// How often a publisher has begun to send.
        takes: u64 = stream.takes,
        /// Why the last publisher was disconnected, for those who may change the stream.
        trouble: Option<String> = non_empty(&stream.trouble),
    }
}

row! {
    /// A live stream.
    #[derive(JsonSchema)]
    pub struct StreamRow(stream: &v1::Stream) {
        video_id: String = stream.video.clone(),
        title: String = stream.title.clone(),
        #[serde(flatten)]
        status: StreamStatus = StreamStatus::new(stream),
        bytes: u64 = stream.bytes,
        width: u32 = stream.width,
        height: u32 = stream.height,
        /// The node that receives it.
        node: Option<String> = stream.node.map(node_name),
        created_at: Option<Timestamp> = timestamp(stream.created_at_ms),
        started_at: Option<Timestamp> = timestamp(stream.started_at_ms),
        ended_at: Option<Timestamp> = timestamp(stream.ended_at_ms),
        pub watch_url: String = format!("{}/watch/{}", stream.base_url, stream.video),
        pub hls_url: String = format!("{}/videos/{}/master.m3u8", stream.base_url, stream.video),
        pub whep_url: String = format!("{}/videos/{}/whep", stream.base_url, stream.video),
        /// Every node that takes the stream. A slash and the key follow.
        rtmp_servers: Vec<String> = stream.rtmp_servers.clone(),
        /// What is in the way of sending it.
        warnings: Vec<String> = stream.warnings.clone(),
    }
}

row! {
    /// A stream with its key, which is shown only this once.
    #[derive(JsonSchema)]
    pub struct KeyedStreamRow(stream: &v1::Stream, key: &Secret) {
        #[serde(flatten)]
        pub stream: StreamRow = StreamRow::new(stream),
        /// Null if no node has its port open.
        pub rtmp_url: Option<String> = stream.rtmp_servers.first().map(|server| format!("{server}/{}", key.reveal())),
        pub whip_url: String = format!("{}/whip/{}", stream.base_url, key.reveal()),
        pub key: String = key.reveal(),
    }
}

row! {
    /// A message beside a video.
    #[derive(JsonSchema)]
    pub struct MessageRow(message: &v1::ChatMessage) {
        number: u64 = message.number,
        author: String = message.author.clone(),
        text: String = message.text.clone(),
        /// Its time in the video.
        position_ms: u64 = message.position_ms,
        posted_at: Option<Timestamp> = timestamp(message.posted_at_ms),
    }
}

row! {
    /// Who may write beside a video.
    #[derive(JsonSchema)]
    pub struct ChatRules(chat: &v1::Chat) {
        /// everyone, accounts or off.
        mode: &'static str = chat.mode().name(),
        /// Only those who may change the video are told.
        muted: Vec<String> = chat.muted.clone(),
    }
}

row! {
    /// A page of messages, the oldest first.
    #[derive(JsonSchema)]
    pub struct ChatPage(chat: &v1::Chat) {
        items: Vec<MessageRow> = chat.messages.iter().map(MessageRow::new).collect(),
        has_more: bool = chat.has_more,
        /// How many were ever deleted. When this changes, read the messages again.
        deleted: u64 = chat.deleted,
        #[serde(flatten)]
        rules: ChatRules = ChatRules::new(chat),
        may_write: bool = chat.may_write,
        may_moderate: bool = chat.may_moderate,
        /// Null for an uploaded video.
        stream: Option<StreamStatus> = chat.stream.as_ref().map(StreamStatus::new),
    }
}
