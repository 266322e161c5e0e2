//! Live streams, their channels, and the messages beside a video.

use jiff::{civil, tz::TimeZone};
use schemars::JsonSchema;
use vs_core::{
    error::{ErrorCode, Failure},
    token::Secret,
    unit::parse_duration,
};
use vs_wire::v1;

use super::values::{Timestamp, node_name, non_empty, row, timestamp};

row! {
    /// How a stream is doing.
    #[derive(JsonSchema)]
    pub struct StreamStatus(stream: &v1::Stream) {
        /// scheduled, live or ended.
        state: &'static str = stream.state().name(),
        /// Whether the stream is live and waiting for its publisher to reconnect.
        reconnecting: bool = stream.reconnecting,
        viewers: u64 = stream.viewers,
        /// How much is recorded.
        duration_ms: u64 = stream.duration_ms,
        /// How often a publisher has begun to send.
        takes: u64 = stream.takes,
        /// Why the last publisher was disconnected, for those who may change the stream.
        trouble: Option<String> = non_empty(&stream.trouble),
        /// When it is to begin.
        starts_at: Option<Timestamp> = timestamp(stream.starts_at_ms),
        /// Whether the stream's owner has started a break.
        on_break: bool = stream.on_break,
        break_ends_at: Option<Timestamp> = timestamp(stream.break_ends_at_ms),
        /// The most viewers that it has had at one time.
        peak_viewers: u64 = stream.peak_viewers,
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
        /// How long it waits for its publisher.
        grace_ms: u64 = stream.grace_ms,
        channel_id: Option<String> = non_empty(&stream.channel),
        owner: Option<String> = non_empty(&stream.owner),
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
    /// A channel, whose key and address last from one stream to the next.
    #[derive(JsonSchema)]
    pub struct ChannelRow(channel: &v1::Channel) {
        id: String = channel.id.clone(),
        name: String = channel.name.clone(),
        description: String = channel.description.clone(),
        /// Where its videos go.
        folder: String = channel.folder.clone(),
        owner: Option<String> = non_empty(&channel.owner),
        private: bool = channel.private,
        /// Who may write beside its streams: everyone, accounts or off.
        chat: &'static str = channel.chat().name(),
        /// How long its streams wait for their publisher.
        grace_ms: u64 = channel.grace_ms,
        created_at: Option<Timestamp> = timestamp(channel.created_at_ms),
        /// live, scheduled or off.
        state: &'static str = channel.current.as_ref().map_or("off", |it| it.state().name()),
        /// The stream that is on, or else comes next.
        video_id: Option<String> = channel.current.as_ref().map(|it| it.video.clone()),
        title: Option<String> = channel.current.as_ref().map(|it| it.title.clone()),
        starts_at: Option<Timestamp> = channel.current.as_ref().and_then(|it| timestamp(it.starts_at_ms)),
        /// The video of the stream that has ended last.
        last_recording_id: Option<String> = non_empty(&channel.last_recording),
        pub watch_url: String = format!("{}/channel/{}", channel.base_url, channel.id),
        /// A stable URL that leads to the HLS playlist of the channel's live stream.
        pub hls_url: String = format!("{}/channels/{}/source.m3u8", channel.base_url, channel.id),
        /// Every node that takes its streams. A slash and the key follow.
        rtmp_servers: Vec<String> = channel.rtmp_servers.clone(),
        /// What is in the way of sending to it.
        warnings: Vec<String> = channel.warnings.clone(),
    }
}

row! {
    /// A channel with its key, which is shown only this once.
    #[derive(JsonSchema)]
    pub struct KeyedChannelRow(channel: &v1::Channel, key: &Secret) {
        #[serde(flatten)]
        pub channel: ChannelRow = ChannelRow::new(channel),
        /// Null if no node has its port open.
        pub rtmp_url: Option<String> = channel.rtmp_servers.first().map(|server| format!("{server}/{}", key.reveal())),
        pub whip_url: String = format!("{}/whip/{}", channel.base_url, key.reveal()),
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
        /// The message's position in the video.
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

/// Reads the start of a stream as a wall time. It is a date with a time, the next moment at which clocks
/// show a time, or a duration from now. One without an offset is in this zone.
///
/// # Errors
/// When it is none of these.
pub fn parse_start(text: &str, now_ms: u64, zone: &TimeZone) -> Result<u64, Failure> {
    let moment = moment_of(text.trim(), now_ms, zone);
    let at_ms = moment.and_then(|moment| u64::try_from(moment.as_millisecond()).ok());
    at_ms.filter(|ms| *ms > 0).ok_or_else(|| {
        Failure::new(ErrorCode::Invalid, format!("invalid start time `{text:.40}`"))
            .hint("use a time such as 09:00, \"2027-01-08 09:00\", 2027-01-08T09:00:00Z or +10m")
    })
}

fn moment_of(text: &str, now_ms: u64, zone: &TimeZone) -> Option<jiff::Timestamp> {
    let now = jiff::Timestamp::from_millisecond(now_ms.try_into().ok()?).ok()?;
    if !text.contains(':') {
        return now.checked_add(parse_duration(text.strip_prefix('+').unwrap_or(text)).ok()?).ok();
    }
    if let Ok(moment) = text.parse() {
        return Some(moment);
    }
    if let Ok(written) = text.parse::<civil::DateTime>() {
        return zone.to_timestamp(written).ok();
    }

    let clock =
        civil::Time::strptime("%H:%M", text).or(civil::Time::strptime("%H:%M:%S", text)).ok()?;
    let today = zone.to_datetime(now).date();
    let on = |day: civil::Date| zone.to_timestamp(day.to_datetime(clock)).ok();
    on(today).filter(|moment| *moment > now).or_else(|| on(today.tomorrow().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_is_read_in_the_zone_of_whoever_types_it() {
        let zone = TimeZone::fixed(jiff::tz::offset(1));
        let now: jiff::Timestamp = "2027-01-08T10:00:00Z".parse().expect("valid");
        let start = |text| {
            let at_ms = parse_start(text, now.as_millisecond().cast_unsigned(), &zone).ok()?;
            Some(timestamp(at_ms)?.0.to_string())
        };

        for (text, moment) in [
            ("11:30", "2027-01-08T10:30:00Z"),
            ("9:00", "2027-01-09T08:00:00Z"),
            ("2027-02-01 09:00", "2027-02-01T08:00:00Z"),
            ("2027-02-01T09:00", "2027-02-01T08:00:00Z"),
            ("2027-02-01T09:00:00-05:00", "2027-02-01T14:00:00Z"),
            ("+10m", "2027-01-08T10:10:00Z"),
        ] {
            assert_eq!(start(text).as_deref(), Some(moment), "{text}");
        }
        for text in ["", "2027-02-01", "25:00", "tomorrow", "9", "1969-01-01 09:00"] {
            assert_eq!(start(text), None, "{text}");
        }
    }
}
