//! Applies a [`ChannelCommand`].
//!
//! Invariant: a channel lists exactly those open streams that name it.

use vs_core::{
    hash::Hash,
    id::{ChannelId, VideoId},
    limit::DESCRIPTION_CHARS_MAX,
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject},
    stream_times::{changed_time, check_grace},
    uploads::check_tags,
};
use crate::meta::{
    command::{
        channel::ChannelCommand,
        live::{ChatCommand, NewStream},
    },
    replay_rules::Rule,
    table::{
        ChannelRecord, FolderRename, Grant, Reason, Response, Subject, VideoAccess,
        channels::{CHANNEL_NAME_CHARS_MAX, CHANNELS_MAX, Channels, RemovedChannels},
        streams::{Schedule, StreamRecord, StreamState, Streams},
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn channel_command(
        &mut self,
        id: ChannelId,
        command: &ChannelCommand,
    ) -> ApplyResult {
        self.require_rule(Rule::Channels)?;

        match command {
            ChannelCommand::Add(channel) => self.channel_add(id, channel)?,
            ChannelCommand::Set { name, description, folder, grace_ms, chat, owner } => {
                let old = self.require_channel(id)?;
                if let Some(mode) = *chat {
                    for video in &old.open_streams {
                        self.chat_command(*video, &ChatCommand::SetMode { mode })?;
                    }
                }
                self.store_channel(&ChannelRecord {
                    name: name.clone().unwrap_or(old.name),
                    description: description.clone().unwrap_or(old.description),
                    folder: folder.clone().unwrap_or(old.folder),
                    grace_ms: changed_time(old.grace_ms, *grace_ms),
                    chat: chat.unwrap_or(old.chat),
                    access: VideoAccess { owner: owner.or(old.access.owner), ..old.access },
                    ..old
                })?;
            }
            ChannelCommand::SetKey { key } => self.channel_set_key(id, *key)?,
            ChannelCommand::Begin { key, video, title } => {
                let video = self.channel_begin(id, *key, *video, title)?;
                let asset = self.require_stream(video)?.asset;
                return Ok(Response::Listed { video, asset });
            }
            ChannelCommand::Remove => self.channel_remove(id)?,
        }
        Ok(Response::Done)
    }

    fn channel_add(&mut self, id: ChannelId, channel: &ChannelRecord) -> Result<(), ApplyError> {
        if self.view().has_had_channel(id)? {
            return Ok(());
        }
        check_count(Subject::Channels, self.view().channels()?.len() + 1, CHANNELS_MAX)?;
        self.check_unused_key(channel.key)?;

        self.store_channel(&ChannelRecord { id, open_streams: Vec::new(), ..channel.clone() })
    }

    /// Checks all that its owner chooses, and stores the channel.
    fn store_channel(&mut self, channel: &ChannelRecord) -> Result<(), ApplyError> {
        if channel.name.trim().is_empty() {
            return reject(Reason::Empty { what: Subject::ChannelName });
        }
        check_text(Subject::ChannelName, &channel.name, CHANNEL_NAME_CHARS_MAX)?;
        check_text(Subject::Description, &channel.description, DESCRIPTION_CHARS_MAX)?;
        check_tags(&channel.tags())?;
        check_grace(channel.grace_ms)?;

        // Names are unique only for each owner, or a refusal would tell of a private channel.
        let is_namesake = |other: &ChannelRecord| {
            other.id != channel.id
                && other.access.owner == channel.access.owner
                && other.name.eq_ignore_ascii_case(&channel.name)
        };
        if let Some(other) = self.view().channels()?.into_iter().find(is_namesake) {
            return reject(Reason::ChannelExists { name: other.name });
        }

        self.txn.put::<Channels>(&channel.id, channel);
        Ok(())
    }

    fn channel_set_key(&mut self, id: ChannelId, key: Hash) -> Result<(), ApplyError> {
        let mut channel = self.require_channel(id)?;
        if channel.key == key {
            return Ok(());
        }
        self.check_unused_key(key)?;
        channel.key = key;
        self.txn.put::<Channels>(&id, &channel);

        for video in &channel.open_streams {
            self.stream_set_key(self.require_stream(*video)?, channel.key_of_stream(*video))?;
        }
        Ok(())
    }

    /// Returns the video that a publisher sends to. That is decided here, so that two publishers who
    /// come at once meet in one stream, which takes only the first.
    fn channel_begin(
        &mut self,
        id: ChannelId,
        key: Hash,
        video: VideoId,
        title: &str,
    ) -> Result<VideoId, ApplyError> {
        let Some(channel) = self.view().channel(id)?.filter(|channel| channel.key == key) else {
            return reject(Reason::WrongStreamKey);
        };
        if let Some(due) = self.view().due_stream(&channel, self.wall_ms)? {
            return Ok(due.video);
        }

        let new = NewStream {
            key: channel.key_of_stream(video),
            title: title.to_owned(),
            tags: channel.tags(),
            description: channel.description,
            access: channel.access,
            schedule: Schedule { channel: Some(id), ..Schedule::default() },
        };
        self.stream_create(video, &new)?;

        let stream = StreamRecord { is_unplanned: true, ..self.require_stream(video)? };
        self.txn.put::<Streams>(&video, &stream);
        Ok(video)
    }

    fn channel_remove(&mut self, id: ChannelId) -> Result<(), ApplyError> {
        let channel = self.require_channel(id)?;
        self.txn.delete::<Channels>(&id);
        self.txn.put::<RemovedChannels>(&id, &());

        for video in channel.open_streams {
            let mut stream = self.require_stream(video)?;
            stream.schedule.channel = None;
            if stream.state() == StreamState::Live {
                self.end_stream(stream)?;
            } else {
                // A publisher that is on its way in has the old hash.
                let no_key = Hash::of(&[&stream.key.0[..], video.as_bytes()].concat());
                self.stream_set_key(stream, no_key)?;
            }
        }

        for token in self.view().tokens()? {
            if matches!(token.grant, Grant::ChannelLink { channel, .. } if channel == id) {
                self.token_revoke(token.hash)?;
            }
        }
        Ok(())
    }

    /// Takes a stream that has ended or is purged off the list of its channel.
    pub(super) fn leave_programme(&mut self, stream: &StreamRecord) -> Result<(), ApplyError> {
        let channel = stream.schedule.channel.map(|id| self.view().channel(id)).transpose()?;
        let Some(mut channel) =
            channel.flatten().filter(|it| it.open_streams.contains(&stream.video))
        else {
            return Ok(());
        };

        channel.open_streams.retain(|video| *video != stream.video);
        let is_listed =
            self.view().video(stream.video)?.is_some_and(|video| video.trashed.is_none());
        if is_listed && !stream.is_open() && !stream.takes.is_empty() {
            channel.last_recording = Some(stream.video);
        }
        self.txn.put::<Channels>(&channel.id, &channel);
        Ok(())
    }

    /// Has the channels in a folder that is renamed record into the new one.
    pub(super) fn move_channels(&mut self, rename: &FolderRename) -> Result<(), ApplyError> {
        for mut channel in self.view().channels()? {
            if rename.includes(channel.access.owner)
                && let Some(folder) = rename.new_path(&channel.folder)
            {
                channel.folder = folder;
                self.store_channel(&channel)?;
            }
        }
        Ok(())
    }

    pub(super) fn require_channel(&self, id: ChannelId) -> Result<ChannelRecord, ApplyError> {
        self.view().channel(id)?.map_or_else(|| reject(Reason::NoChannel), Ok)
    }
}
