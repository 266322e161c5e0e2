//! Finds the events of a command by comparing the records before and after it. No command has to
//! remember its events, so none can forget one.
//!
//! All nodes must find the same events (CON-2). A change of these rules needs a command version.

use std::collections::BTreeSet;

use vs_core::{
    event_type::EventType,
    id::{AccountId, AssetId, ChannelId, DirId, GroupId, JobId, NodeId, PlaylistId, VideoId},
    limit::PAGE_ITEMS_MAX,
    manifest::{Track, TrackKind},
    media::details::TrackFlag,
};
use vs_library::folder::FOLDER_TAG;

use crate::meta::{
    kv::{TableError, Txn},
    table::{
        accounts::{AccountRecord, Accounts},
        assets::{AssetRecord, AssetState, Assets, IngestStatus},
        channels::{ChannelRecord, Channels},
        chats::Chats,
        directory::Directory,
        dirs::Dirs,
        folders::Folders,
        groups::Groups,
        jobs::{JobNote, JobState, Jobs},
        journal::{About, Changed, Report},
        nodes::Nodes,
        playlists::Playlists,
        streams::{StreamRecord, Streams},
        videos::{VideoRecord, Videos},
    },
    table_def::{TableDef, id_of, load},
    view::View,
};

/// The reports of all changes in a transaction, in the order of their keys.
pub(super) fn reports_of(txn: &Txn<'_>) -> Result<Vec<Report>, TableError> {
    let mut found =
        Comparison { before: View::new(txn.base()), after: View::new(txn), reports: Vec::new() };
    for key in txn.changed_keys() {
        match key {
            [Videos::TAG, ..] => found.video(id_of::<Videos>(key)?)?,
            [Assets::TAG, ..] => found.asset(id_of::<Assets>(key)?)?,
            [Nodes::TAG, ..] => found.node(id_of::<Nodes>(key)?)?,
            [Dirs::TAG, ..] => found.dir(id_of::<Dirs>(key)?)?,
            [Jobs::TAG, ..] => found.job(id_of::<Jobs>(key)?)?,
            [Accounts::TAG, ..] => found.account(id_of::<Accounts>(key)?)?,
            [Groups::TAG, ..] => found.group(id_of::<Groups>(key)?)?,
            [Folders::TAG, ..] => found.folder_rules()?,
            [Streams::TAG, ..] => found.stream(id_of::<Streams>(key)?)?,
            [Channels::TAG, ..] => found.channel(id_of::<Channels>(key)?)?,
            [Playlists::TAG, ..] => found.playlist(id_of::<Playlists>(key)?)?,
            [Chats::TAG, ..] => found.chat(id_of::<Chats>(key)?)?,
            _ => {}
        }
    }
    found.drop_news_of_packs()?;
    found.add_viewers_of_folders()?;
    Ok(found.reports)
}

/// Each method compares one record.
struct Comparison<'a> {
    before: View<'a>,
    after: View<'a>,
    reports: Vec<Report>,
}

impl Comparison<'_> {
    fn video(&mut self, id: VideoId) -> Result<(), TableError> {
        match (self.before.video(id)?, self.after.video(id)?) {
            (None, Some(new)) => {
                self.report(EventType::VideoAdded, about(&new));
                // The former content of a video is added to the trash, and is no news to viewers.
                if new.trashed.is_some() {
                    self.report(EventType::VideoTrashed, about(&new));
                } else if let Some(asset) = self.after.asset(new.asset)? {
                    self.report_status(&new, &asset.status);
                }
            }
            (Some(old), Some(new)) => self.changed_video(&old, &new)?,
            (Some(old), None) => self.report(EventType::VideoPurged, about(&old)),
            (None, None) => {}
        }
        Ok(())
    }

    fn changed_video(&mut self, old: &VideoRecord, new: &VideoRecord) -> Result<(), TableError> {
        match (old.trashed, new.trashed) {
            (None, Some(_)) => self.report(EventType::VideoTrashed, about(new)),
            (Some(_), None) => self.report(EventType::VideoRestored, about(new)),
            _ => {}
        }

        let differences = [
            (Changed::Title, old.title != new.title),
            (Changed::Description, old.description != new.description),
            (Changed::Tags, tags_without_folder(old).ne(tags_without_folder(new))),
            (Changed::Folder, old.folder() != new.folder()),
            (Changed::Details, has_other_details(old, new)),
            (Changed::Marks, old.facts.marks != new.facts.marks),
            (Changed::Owner, old.access.owner != new.access.owner),
            (Changed::Viewers, old.access.viewers != new.access.viewers),
            (Changed::Content, old.asset != new.asset),
        ];
        self.report_differences(EventType::VideoEdited, about(new), &differences);

        if old.asset != new.asset
            && let Some(old_asset) = self.before.asset(old.asset)?
            && let Some(new_asset) = self.after.asset(new.asset)?
        {
            self.content(new, &old_asset, &new_asset);
        }
        Ok(())
    }

    fn asset(&mut self, id: AssetId) -> Result<(), TableError> {
        let is_live = |asset: &AssetRecord| asset.state == AssetState::Live;
        let Some(old) = self.before.asset(id)?.filter(is_live) else { return Ok(()) };
        let Some(new) = self.after.asset(id)?.filter(is_live) else { return Ok(()) };

        for video in self.after.videos_of(id, PAGE_ITEMS_MAX)? {
            // A video that has only now got this asset was reported with its own record.
            if self.before.video(video.id)?.is_some_and(|earlier| earlier.asset == id) {
                self.content(&video, &old, &new);
            }
        }
        Ok(())
    }

    fn content(&mut self, video: &VideoRecord, old: &AssetRecord, new: &AssetRecord) {
        if old.status != new.status {
            self.report_status(video, &new.status);
        }
        match (old.damaged, new.damaged) {
            (false, true) => self.report(EventType::VideoDamaged, about(video)),
            (true, false) => self.report(EventType::VideoRepaired, about(video)),
            _ => {}
        }

        let is_stored_otherwise = old.scheme != new.scheme || old.tier() != new.tier();
        let differences = [
            (Changed::Redundancy, old.redundancy != new.redundancy || is_stored_otherwise),
            (Changed::Chapters, old.chapters() != new.chapters()),
            (Changed::Details, old.recorded_ms() != new.recorded_ms()),
        ];
        self.report_differences(EventType::VideoEdited, about(video), &differences);

        // `video.ready` stands for the tracks that an upload makes.
        if old.is_finished() && new.is_finished() {
            self.tracks(video, old, new);
        }
    }

    fn tracks(&mut self, video: &VideoRecord, old: &AssetRecord, new: &AssetRecord) {
        let was_shown = |track: &&Track| is_shown_by(video.id, track, old);
        let is_shown = |track: &&Track| is_shown_by(video.id, track, new);
        let about = |track: &Track| About::Track {
            video: video.into(),
            name: track.name.clone(),
            kind: track.kind,
            language: track.language.clone(),
        };

        for track in old.tracks.iter().filter(was_shown) {
            match new.track(&track.name).filter(is_shown) {
                None => self.report(EventType::TrackRemoved, about(track)),
                Some(now) if now.sha256 != track.sha256 || now.details != track.details => {
                    self.report(EventType::TrackChanged, about(now))
                }
                Some(_) => {}
            }
        }
        for track in new.tracks.iter().filter(is_shown) {
            if old.track(&track.name).filter(was_shown).is_none() {
                self.report(EventType::TrackAdded, about(track));
            }
        }
    }

    fn stream(&mut self, id: VideoId) -> Result<(), TableError> {
        let Some(old) = self.before.stream(id)?.filter(StreamRecord::is_open) else {
            return Ok(());
        };
        let Some(video) = self.before.video(id)? else { return Ok(()) };
        let Some(new) = self.after.stream(id)?.filter(StreamRecord::is_open) else {
            self.report(EventType::LiveEnded, about(&video));
            return Ok(());
        };

        if new.called_break.is_some() && new.called_break != old.called_break {
            self.report(EventType::LiveBreak, about(&video));
        }
        let has_other_times = old.schedule != new.schedule;
        self.report_differences(
            EventType::VideoEdited,
            about(&video),
            &[(Changed::Details, has_other_times)],
        );

        // A publisher of which nothing was recorded has neither come nor gone.
        let is_recording = |stream: &StreamRecord| stream.running_take().is_some();
        let kind = match (is_recording(&old), is_recording(&new)) {
            (false, true) if old.takes.is_empty() => EventType::LiveStarted,
            (false, true) => EventType::LiveResumed,
            (true, false) => EventType::LiveInterrupted,
            _ => return Ok(()),
        };
        self.report(kind, about(&video));
        Ok(())
    }

    /// Reports that a channel was added, changed or removed. Ignores its streams, which have their own events.
    fn channel(&mut self, id: ChannelId) -> Result<(), TableError> {
        let without_streams =
            |channel| ChannelRecord { open_streams: Vec::new(), last_recording: None, ..channel };
        let old = self.before.channel(id)?.map(without_streams);
        let new = self.after.channel(id)?.map(without_streams);

        let (kind, ChannelRecord { name, folder, .. }) = match (old, new) {
            (None, Some(new)) => (EventType::ChannelAdded, new),
            (Some(old), Some(new)) if old != new => (EventType::ChannelChanged, new),
            (Some(old), None) => (EventType::ChannelRemoved, old),
            _ => return Ok(()),
        };
        self.report(kind, About::Channel { id, name, folder });
        Ok(())
    }

    /// A personal playlist is as private as a position, which is no event either.
    fn playlist(&mut self, id: PlaylistId) -> Result<(), TableError> {
        let (kind, playlist) = match (self.before.playlist(id)?, self.after.playlist(id)?) {
            (None, Some(new)) => (EventType::PlaylistAdded, new),
            (Some(old), Some(new)) if old != new => (EventType::PlaylistChanged, new),
            (Some(old), None) => (EventType::PlaylistRemoved, old),
            _ => return Ok(()),
        };
        if !playlist.is_personal() {
            self.report(kind, About::Playlist { id, name: playlist.name });
        }
        Ok(())
    }

    /// An event does not have the text, so that a deleted message is gone.
    fn chat(&mut self, id: VideoId) -> Result<(), TableError> {
        let Some(video) = self.after.video(id)? else { return Ok(()) };
        let old = self.before.chat(id)?;
        let new = self.after.chat(id)?;

        if new.posted > old.posted {
            self.report(EventType::MessagePosted, about(&video));
        }
        if new.deleted > old.deleted {
            self.report(EventType::MessageDeleted, about(&video));
        }

        let has_other_rules = old.mode != new.mode || old.muted != new.muted;
        let is_edit = has_other_rules && self.before.video(id)?.is_some();
        self.report_differences(EventType::VideoEdited, about(&video), &[(Changed::Chat, is_edit)]);
        Ok(())
    }

    fn node(&mut self, id: NodeId) -> Result<(), TableError> {
        let Some(new) = self.after.node(id)? else { return Ok(()) };
        let about = About::Node { id, addr: new.spec.addr.clone() };

        match self.before.node(id)? {
            None => self.report(EventType::NodeJoined, about),
            Some(old) if new.removed && !old.removed => self.report(EventType::NodeRemoved, about),
            Some(old) => {
                let differences = [
                    (Changed::Address, old.spec.addr != new.spec.addr),
                    (Changed::Zone, old.zone() != new.zone()),
                    (Changed::Roles, old.spec.roles != new.spec.roles),
                    (Changed::Version, old.spec.version != new.spec.version),
                    (Changed::Weight, old.weight_milli() != new.weight_milli()),
                    (Changed::State, old.desired_state != new.desired_state),
                ];
                self.report_differences(EventType::NodeChanged, about, &differences);
            }
        }
        Ok(())
    }

    fn dir(&mut self, id: DirId) -> Result<(), TableError> {
        let old = load::<Dirs>(self.before.tables, &id)?;
        let Some(new) = load::<Dirs>(self.after.tables, &id)? else { return Ok(()) };
        let Some(node) = self.after.node(new.node)? else { return Ok(()) };

        let about = About::Node { id: node.id, addr: node.spec.addr };
        let differences = [(Changed::Disks, old != Some(new))];
        self.report_differences(EventType::NodeChanged, about, &differences);
        Ok(())
    }

    /// The progress of a job is no event.
    fn job(&mut self, id: JobId) -> Result<(), TableError> {
        let old_state = self.before.job(id)?.map(|job| job.state);
        let Some(job) = self.after.job(id)?.filter(|job| Some(job.state) != old_state) else {
            return Ok(());
        };

        let kind = match job.state {
            JobState::Waiting => EventType::JobWaiting,
            JobState::Running => EventType::JobRunning,
            JobState::Paused => EventType::JobPaused,
            JobState::Done => EventType::JobDone,
            JobState::Failed => EventType::JobFailed,
            JobState::Cancelled => EventType::JobCancelled,
        };
        let video = match job.asset {
            Some(asset) => self.before.videos_of(asset, 1)?.pop().map(|video| video.id),
            None => None,
        };
        let detail = match (job.state, job.log.last()) {
            (JobState::Failed, Some((_, JobNote::Text(why)))) => Some(why.clone()),
            _ => None,
        };

        let about = About::Job { id, kind: job.kind, node: job.node, video };
        self.reports.push(Report { detail, ..Report::new(kind, about) });
        Ok(())
    }

    fn account(&mut self, id: AccountId) -> Result<(), TableError> {
        let about =
            |account: AccountRecord| About::Account { id, name: account.name, role: account.role };
        match (self.before.account(id)?, self.after.account(id)?) {
            (None, Some(new)) => self.report(EventType::AccountAdded, about(new)),
            (Some(old), Some(new)) => {
                let differences = [
                    (Changed::Role, old.role != new.role),
                    (Changed::Password, old.password_hash != new.password_hash),
                    (Changed::Quota, old.quota_bytes != new.quota_bytes),
                    (
                        Changed::Limit,
                        (&old.only, old.age_limit, &old.unrated_in)
                            != (&new.only, new.age_limit, &new.unrated_in),
                    ),
                    (Changed::Groups, old.groups != new.groups),
                    (Changed::DisplayName, old.display_name != new.display_name),
                ];
                self.report_differences(EventType::AccountChanged, about(new), &differences);
            }
            (Some(old), None) => self.report(EventType::AccountRemoved, about(old)),
            (None, None) => {}
        }
        Ok(())
    }

    /// A change of its members is reported for their accounts.
    fn group(&mut self, id: GroupId) -> Result<(), TableError> {
        let (kind, group) = match (self.before.group(id)?, self.after.group(id)?) {
            (None, Some(new)) => (EventType::GroupAdded, new),
            (Some(old), None) => (EventType::GroupRemoved, old),
            _ => return Ok(()),
        };
        self.report(kind, About::Group { id, name: group.name });
        Ok(())
    }

    fn folder_rules(&mut self) -> Result<(), TableError> {
        let rules_in = |view: View<'_>| -> Result<BTreeSet<_>, TableError> {
            let rules = view.folder_rules()?.rules.into_iter();
            Ok(rules.map(|rule| (rule.folder, rule.owner, rule.viewers)).collect())
        };
        let differing = &rules_in(self.before)? ^ &rules_in(self.after)?;

        let folders: BTreeSet<_> = differing.into_iter().map(|(folder, ..)| folder).collect();
        for folder in folders {
            self.report(EventType::FolderChanged, About::Folder(folder));
        }
        Ok(())
    }

    fn report(&mut self, kind: EventType, about: About) {
        self.reports.push(Report::new(kind, about));
    }

    fn report_status(&mut self, video: &VideoRecord, status: &IngestStatus) {
        match status {
            IngestStatus::Ready => self.report(EventType::VideoReady, about(video)),
            IngestStatus::Failed { reason, .. } => self.reports.push(Report {
                detail: Some(reason.clone()),
                ..Report::new(EventType::VideoFailed, about(video))
            }),
            IngestStatus::Uploading | IngestStatus::Processing => {}
        }
    }

    /// A pack is no video to those who follow the events. Only its damage is reported.
    fn drop_news_of_packs(&mut self) -> Result<(), TableError> {
        for report in std::mem::take(&mut self.reports) {
            let is_of_damage =
                matches!(report.kind, EventType::VideoDamaged | EventType::VideoRepaired);
            let subject = match &report.about {
                About::Video(video) if !is_of_damage => match self.after.video(video.id)? {
                    None => self.before.video(video.id)?,
                    present => present,
                },
                _ => None,
            };
            if !subject.is_some_and(|record| record.is_pack()) {
                self.reports.push(report);
            }
        }
        Ok(())
    }

    /// Narrows the viewers in each report to those that the video's folders have now. Otherwise,
    /// opening a folder would show the titles that its videos had while it was closed.
    fn add_viewers_of_folders(&mut self) -> Result<(), TableError> {
        if self.reports.is_empty() {
            return Ok(());
        }

        let rules = self.after.folder_rules()?;
        let directory = Directory::default();
        for report in &mut self.reports {
            if let About::Video(video) | About::Track { video, .. } = &mut report.about {
                video.access.viewers =
                    rules.viewers(&self.after, &directory, &video.folder, &video.access)?;
            }
        }
        Ok(())
    }

    /// Reports the parts that differ, if any does.
    fn report_differences(&mut self, kind: EventType, about: About, parts: &[(Changed, bool)]) {
        let differing = parts.iter().filter(|(_, differs)| *differs);
        let changed: Vec<_> = differing.map(|(part, _)| *part).collect();
        if !changed.is_empty() {
            self.reports.push(Report { changed, ..Report::new(kind, about) });
        }
    }
}

/// Goes by the stored owners alone, which no asset has before command version 26.
fn is_shown_by(video: VideoId, track: &Track, asset: &AssetRecord) -> bool {
    let owners = asset.track_owners.as_ref();
    let is_foreign =
        owners.is_some_and(|it| it.is_added(&track.name) && !it.is_own(video, &track.name));
    track.kind != TrackKind::Hidden && !track.has_flag(TrackFlag::Hidden) && !is_foreign
}

fn about(video: &VideoRecord) -> About {
    About::Video(video.into())
}

fn tags_without_folder(video: &VideoRecord) -> impl Iterator<Item = (&String, &String)> {
    video.tags.iter().filter(|(key, _)| *key != FOLDER_TAG)
}

fn has_other_details(old: &VideoRecord, new: &VideoRecord) -> bool {
    // A new title also counts as set, and a move notes the first folder. Neither is a second change.
    let mut old_facts = old.facts.clone();
    old_facts.source_folder.clone_from(&new.facts.source_folder);
    old_facts.peak_viewers = new.facts.peak_viewers;
    old_facts.marks.clone_from(&new.facts.marks);
    old_facts.kept.clone_from(&new.facts.kept);
    if old.title != new.title {
        old_facts.is_title_set = new.facts.is_title_set;
    }
    old_facts != new.facts
        || old.created_ms != new.created_ms
        || old.file_name != new.file_name
        || old.file_modified_ms != new.file_modified_ms
}
