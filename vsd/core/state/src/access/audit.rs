//! What goes into the audit log. Anybody can cause refusals without logging in, so those are
//! written at a limited rate, and equal ones are counted in one entry.

use std::{collections::BTreeMap, time::Duration};

use super::limits::RateLimit;
use crate::meta::{
    ChannelCommand, ChatCommand, Command, LibraryCommand, PlaylistCommand, StreamCommand,
    table::{AuditEntry, AuditFacts},
};

const REFUSALS_PER_HOUR: u64 = 500;
/// Further kinds of refusals are counted as one entry without details.
const WAITING_MAX: usize = 200;

/// Refusals that wait to be written to the audit log.
#[derive(Debug)]
pub struct RefusalQueue {
    waiting: BTreeMap<AuditFacts, AuditEntry>,
    rate: RateLimit<()>,
}

impl Default for RefusalQueue {
    fn default() -> Self {
        Self {
            waiting: BTreeMap::new(),
            rate: RateLimit::new(REFUSALS_PER_HOUR, Duration::from_secs(3_600)),
        }
    }
}

impl RefusalQueue {
    /// Queues a refusal, or counts it in a waiting entry with the same facts.
    pub fn push(&mut self, mut entry: AuditEntry) {
        if self.waiting.len() >= WAITING_MAX && !self.waiting.contains_key(&entry.facts) {
            entry.facts = AuditFacts {
                action: "various".to_owned(),
                outcome: entry.facts.outcome,
                is_refusal: true,
                ..Default::default()
            };
        }
        self.waiting
            .entry(entry.facts.clone())
            .and_modify(|first| first.count += 1)
            .or_insert(entry);
    }

    /// Takes the oldest refusal, if the rate limit allows writing one now.
    pub fn pop(&mut self, now: Duration) -> Option<AuditEntry> {
        let oldest = self.waiting.values().min_by_key(|entry| entry.wall_ms)?.facts.clone();
        self.rate.try_take(&(), now).ok()?;
        self.waiting.remove(&oldest)
    }
}

/// What a client's command changes, as the audit log names it. None for commands that are only a
/// step of another one, and for those whose service writes the description itself.
#[must_use]
pub fn subject_of(command: &Command) -> Option<String> {
    Some(match command {
        Command::VideoEdit { video, .. } => format!("{video} edit"),
        Command::Library(command) if let LibraryCommand::VideoEdit { video, .. } = &**command => {
            format!("{video} edit")
        }
        Command::VideoTrash { video } => format!("{video} trash"),
        Command::VideoRestore { video } => format!("{video} restore"),
        Command::VideoPurge { video } => format!("{video} purge"),
        Command::RedundancySet { video, redundancy } => format!("{video} {redundancy:?}"),
        Command::UploadBegin(begin) => format!("{} {}", begin.upload, begin.title),
        Command::UploadReceived { upload, .. } | Command::UploadAbort { upload } => {
            upload.to_string()
        }
        Command::EncodeRequest { asset, renditions, .. } => {
            format!("{asset} {}", renditions.join(","))
        }
        Command::TrackRemove { asset, track } => format!("{asset} {track}"),
        Command::NodeSet { node, .. }
        | Command::NodeRemove { node, .. }
        | Command::NodeHide { node } => node.to_string(),
        Command::NodeSetDesiredState { node, desired_state } => format!("{node} {desired_state:?}"),
        Command::ClusterSizeAccept => "cluster size".to_owned(),
        Command::JobControl { job, action } => format!("{job} {action:?}"),
        Command::SettingSet { name, value } => format!("{name} = {value}"),
        Command::SettingReset { name } => format!("{name} = default"),
        Command::VersionRaise { version, .. } => format!("version {version}"),
        Command::BackupDone => "backup".to_owned(),
        Command::BackupDiscard { place } => format!("backup {place}"),
        Command::Stream { video, command } => format!("{video} {}", stream_change(command)?),
        Command::Chat { video, command } => format!("{video} {}", chat_change(command)?),
        Command::Channel { channel, command } => format!("{channel} {}", channel_change(command)?),
        Command::Playlist { playlist, command } => {
            format!("{playlist} {}", playlist_change(command)?)
        }
        _ => return None,
    })
}

fn stream_change(command: &StreamCommand) -> Option<&'static str> {
    match command {
        StreamCommand::Create(_) => Some("create"),
        StreamCommand::SetKey { .. } => Some("new key"),
        StreamCommand::End => Some("end"),
        StreamCommand::Remove => Some("remove"),
        StreamCommand::SetTimes { .. } => Some("times"),
        StreamCommand::Break { .. } => Some("break"),
        StreamCommand::Resume => Some("resume"),
        _ => None,
    }
}

fn channel_change(command: &ChannelCommand) -> Option<&'static str> {
    match command {
        ChannelCommand::Add(_) => Some("add"),
        ChannelCommand::Set { .. } => Some("set"),
        ChannelCommand::SetKey { .. } => Some("new key"),
        ChannelCommand::Remove => Some("remove"),
        ChannelCommand::Begin { .. } => None,
    }
}

/// Adding a video shows it to others only through a link, and the service writes that down itself.
fn playlist_change(command: &PlaylistCommand) -> Option<&'static str> {
    match command {
        PlaylistCommand::Create(playlist) if !playlist.is_personal() => Some("create"),
        PlaylistCommand::Edit { .. } => Some("edit"),
        PlaylistCommand::Delete => Some("delete"),
        _ => None,
    }
}

fn chat_change(command: &ChatCommand) -> Option<String> {
    Some(match command {
        // A message names its author itself, and would crowd the audit log.
        ChatCommand::Post(_) => return None,
        ChatCommand::Delete { number } => format!("delete {number}"),
        ChatCommand::SetMode { mode } => format!("{mode:?}"),
        ChatCommand::Mute { author, is_muted: true } => format!("mute {author}"),
        ChatCommand::Mute { author, is_muted: false } => format!("unmute {author}"),
        ChatCommand::Restore { .. } => "restore".to_owned(),
        ChatCommand::CopyFrom { uncut, .. } => format!("copy from {uncut}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_flood_of_refusals_is_counted_whole_in_few_entries() {
        let mut queue = RefusalQueue::default();
        let mut written = Vec::new();
        for second in 0..7_200 {
            let entries = if second < 3_600 { 10 } else { 0 };
            for nth in 0..entries {
                let facts = AuditFacts { from: format!("{second}.{nth}"), ..Default::default() };
                queue.push(AuditEntry {
                    id: uuid::Uuid::nil(),
                    wall_ms: second,
                    node: vs_core::id::NodeId(1),
                    facts,
                    count: 1,
                });
            }
            written.extend(std::iter::from_fn(|| queue.pop(Duration::from_secs(second))));
        }
        assert_eq!(written.iter().map(|entry| entry.count).sum::<u64>(), 36_000);
        assert!(written.len() < 1_300, "{}", written.len());
    }
}
