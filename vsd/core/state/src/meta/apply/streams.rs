//! The life of a stream: scheduled, live under one publisher at a time, and ended.

use uuid::Uuid;
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, NodeId, UploadId, VideoId},
    limit::DESCRIPTION_CHARS_MAX,
};
use vs_library::naming::VideoFacts;

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, check_text, reject},
    stream_times::check_grace,
    uploads::{check_tags, check_title},
};
use crate::meta::{
    command::live::{NewStream, StreamCommand},
    replay_rules::Rule,
    table::{
        AssetRecord, AssetState, EventKind, IngestStatus, Reason, Response, Subject, VideoAccess,
        VideoRecord,
        assets::Assets,
        channels::Channels,
        chats::{ChatMode, ChatRecord, Chats},
        counters::{self, Counter},
        layouts,
        streams::{OPEN_STREAMS_MAX, OpenStreams, Publisher, StreamRecord, Streams, TAKES_MAX},
        uploads::REASON_CHARS_MAX,
        videos::FIRST_REVISION,
    },
};

/// The failure message of an empty stream. It is stored, so rewording it needs a command version (CON-2).
const NOTHING_SENT: &str = "the stream ended before anything was sent";

impl ApplyContext<'_, '_> {
    pub(super) fn stream_command(
        &mut self,
        video: VideoId,
        command: &StreamCommand,
    ) -> ApplyResult {
        use StreamCommand::*;

        self.require_rule(Rule::Live)?;
        match command {
            Create(new) => self.stream_create(video, new)?,
            SetKey { key } => {
                let stream = self.require_open_stream(video)?;
                if stream.schedule.channel.is_some() {
                    return reject(Reason::StreamOfChannel);
                }
                self.stream_set_key(stream, *key)?;
            }
            Publish { key, node, connection, replaces } => {
                self.publish(video, *key, *node, *connection, *replaces)?
            }
            Append(slice) => self.append_slice(video, slice)?,
            Disconnect { ballot, is_recorded, trouble } => {
                let mut stream = self.require_publisher(video, *ballot)?;
                stream.trouble =
                    trouble.as_ref().map(|text| text.chars().take(REASON_CHARS_MAX).collect());
                self.drop_publisher(&mut stream, *is_recorded);
            }
            End => self.end_stream(self.require_stream(video)?)?,
            Remove => self.stream_remove(video)?,
            SetTimes { starts_ms, grace_ms } => self.set_times(video, *starts_ms, *grace_ms)?,
            Break { length_ms } => self.call_break(video, *length_ms)?,
            Resume => self.end_break(video)?,
            NotePeak { viewers } => self.note_peak(video, *viewers)?,
        }
        Ok(Response::Done)
    }

    pub(super) fn stream_create(
        &mut self,
        video: VideoId,
        new: &NewStream,
    ) -> Result<(), ApplyError> {
        let channel = new.schedule.channel.map(|id| self.require_channel(id)).transpose()?;
        let key = channel.as_ref().map_or(new.key, |channel| channel.key_of_stream(video));
        if self.view().stream(video)?.is_some_and(|known| known.key == key) {
            return Ok(());
        }

        self.check_new_stream(video, new)?;
        let mode = channel.as_ref().map_or(ChatMode::Everyone, |channel| channel.chat);
        if let Some(mut channel) = channel {
            channel.open_streams.push(video);
            self.txn.put::<Channels>(&channel.id, &channel);
        }
        let Some(epoch) = self.view().current_epoch()? else {
            return reject(Reason::NotBootstrapped);
        };

        // No upload has this id, because those are random.
        let no_upload = UploadId(Uuid::nil());
        let asset = AssetId(counters::allocate(self.txn, Counter::Asset)?);
        let record = AssetRecord {
            state: AssetState::Live,
            status: IngestStatus::Processing,
            ..self.empty_asset(asset, no_upload, epoch)?
        };
        layouts::add_epoch_ref(self.txn, epoch)?;
        self.txn.put::<Assets>(&asset, &record);

        let stream = StreamRecord {
            video,
            asset,
            key,
            publisher: None,
            last_active: self.now,
            takes: Vec::new(),
            next_sequence: 0,
            is_segment_open: false,
            hashes: Vec::new(),
            trouble: None,
            ended_ms: None,
            schedule: new.schedule,
            is_unplanned: false,
            called_break: None,
            peak_viewers: 0,
        };
        self.txn.put::<Streams>(&video, &stream);
        self.txn.put::<OpenStreams>(&video, &());
        self.txn.put::<Chats>(&video, &ChatRecord { mode, ..ChatRecord::default() });

        self.add_video(&VideoRecord {
            film_age: None,
            inherited_age: None,
            id: video,
            asset,
            title: new.title.clone(),
            description: new.description.clone(),
            tags: new.tags.clone(),
            file_name: String::new(),
            created_ms: self.wall_ms,
            revision: FIRST_REVISION,
            trashed: None,
            views: 0,
            viewed_ms: None,
            listed_index: Some(self.index),
            file_modified_ms: None,
            access: new.access.clone(),
            facts: VideoFacts { is_title_set: true, ..VideoFacts::default() },
        })
    }

    fn check_new_stream(&self, video: VideoId, new: &NewStream) -> Result<(), ApplyError> {
        if self.view().video(video)?.is_some() {
            return reject(Reason::VideoExists { video });
        }
        check_title(&new.title)?;
        check_text(Subject::Description, &new.description, DESCRIPTION_CHARS_MAX)?;
        check_tags(&new.tags)?;
        check_grace(new.schedule.grace_ms)?;

        check_count(Subject::OpenStreams, self.view().open_streams()?.len() + 1, OPEN_STREAMS_MAX)?;
        self.check_unused_key(new.key)?;
        self.check_quota(&new.access, 1)
    }

    /// A key finds its stream or its channel, so a second one with the same key could get another's
    /// publisher.
    pub(super) fn check_unused_key(&self, key: Hash) -> Result<(), ApplyError> {
        let is_used = self.view().open_streams()?.iter().any(|other| other.key == key)
            || self.view().channels()?.iter().any(|other| other.key == key);
        if is_used { reject(Reason::TokenExists) } else { Ok(()) }
    }

    pub(super) fn stream_set_key(
        &mut self,
        mut stream: StreamRecord,
        key: Hash,
    ) -> Result<(), ApplyError> {
        if stream.key != key {
            self.check_unused_key(key)?;
            stream.key = key;
            self.drop_publisher(&mut stream, false);
        }
        Ok(())
    }

    fn publish(
        &mut self,
        video: VideoId,
        key: Hash,
        node: NodeId,
        connection: Uuid,
        replaces: Option<Ballot>,
    ) -> Result<(), ApplyError> {
        let mut stream = self.require_open_stream(video)?;
        if stream.key != key {
            return reject(Reason::WrongStreamKey);
        }
        match stream.publisher {
            Some(known) if known.connection == connection => return Ok(()),
            Some(other) if Some(other.ballot) != replaces => {
                return reject(Reason::StreamHasPublisher);
            }
            _ => self.drop_publisher(&mut stream, false),
        }

        self.require_registered_node(node)?;
        check_count(Subject::Takes, stream.takes.len() + 1, TAKES_MAX)?;
        self.check_quota(&self.require_video(video)?.access, 1)?;

        let mut asset = self.require_live_asset(stream.asset)?;
        asset.ballot = asset.ballot.next();
        stream.publisher = Some(Publisher { node, ballot: asset.ballot, connection });
        self.txn.put::<Assets>(&asset.id, &asset);
        self.txn.put::<Streams>(&video, &stream);
        Ok(())
    }

    /// Stores the stream without a publisher. `is_recorded` says that all that it sent is stored.
    pub(super) fn drop_publisher(&mut self, stream: &mut StreamRecord, is_recorded: bool) {
        // Viewers may have seen the beginning of a segment that is lost. Its number is not used again.
        if stream.publisher.is_some() && !is_recorded && !stream.is_segment_open {
            stream.next_sequence += 1;
        }

        // Attempts that record nothing, as on a full disk, must not keep a stream open for ever.
        if stream.takes.is_empty() || stream.running_take().is_some() {
            stream.last_active = self.now;
        }

        stream.publisher = None;
        stream.is_segment_open = false;
        self.txn.put::<Streams>(&stream.video, stream);
    }

    /// Makes the video ready. Does nothing to a stream that has ended.
    pub(super) fn end_stream(&mut self, mut stream: StreamRecord) -> Result<(), ApplyError> {
        if !stream.is_open() {
            return Ok(());
        }
        let video = stream.video;
        stream.ended_ms = Some(self.wall_ms);
        stream.hashes.clear();
        stream.called_break = None;
        self.drop_publisher(&mut stream, true);
        self.txn.delete::<OpenStreams>(&video);
        self.leave_programme(&stream)?;
        self.keep_peak(&stream)?;

        let mut asset = self.require_live_asset(stream.asset)?;
        if let Some(first) = stream.takes.first() {
            self.close_recording(&mut asset, first.origin_ms)?;
            self.event(EventKind::VideoReady { video })?;
        } else {
            asset.status = IngestStatus::Failed { reason: NOTHING_SENT.to_owned(), cause: None };
        }
        self.txn.put::<Assets>(&asset.id, &asset);
        Ok(())
    }

    fn stream_remove(&mut self, video: VideoId) -> Result<(), ApplyError> {
        let stream = self.require_stream(video)?;
        if stream.takes.is_empty() {
            return self.video_purge(video).map(drop);
        }
        self.end_stream(stream)?;
        self.forget_stream(video)
    }

    /// Deletes a video's stream record. Writes nothing if it has none, to match builds without streams (CON-2).
    pub(super) fn forget_stream(&mut self, video: VideoId) -> Result<(), ApplyError> {
        if let Some(stream) = self.view().stream(video)? {
            self.leave_programme(&stream)?;
            self.txn.delete::<Streams>(&video);
            self.txn.delete::<OpenStreams>(&video);
        }
        Ok(())
    }

    pub(super) fn check_quota(
        &self,
        access: &VideoAccess,
        more_bytes: u64,
    ) -> Result<(), ApplyError> {
        let Some(owner) = self.view().owner(access)? else { return Ok(()) };
        let used = owner.used_bytes();
        match owner.quota_bytes {
            Some(quota) if used.saturating_add(more_bytes) > quota => {
                reject(Reason::OverQuota { used, quota })
            }
            _ => Ok(()),
        }
    }

    pub(super) fn require_stream(&self, video: VideoId) -> Result<StreamRecord, ApplyError> {
        self.view().stream(video)?.map_or_else(|| reject(Reason::NoStream), Ok)
    }

    pub(super) fn require_open_stream(&self, video: VideoId) -> Result<StreamRecord, ApplyError> {
        let stream = self.view().stream(video)?.filter(StreamRecord::is_open);
        stream.map_or_else(|| reject(Reason::StreamEnded), Ok)
    }

    pub(super) fn require_publisher(
        &self,
        video: VideoId,
        ballot: Ballot,
    ) -> Result<StreamRecord, ApplyError> {
        let stream = self.require_open_stream(video)?;
        if stream.ballot() == Some(ballot) { Ok(stream) } else { reject(Reason::PublisherReplaced) }
    }
}
