//! A video as callers see it, made from its records.

use vs_core::{
    error::Failure,
    id::VideoId,
    manifest::{Track, TrackKind},
    media::rendition::Rendition,
    tier::ObjectKey,
};
use vs_library::naming::Naming;
use vs_wire::{
    track_info,
    v1::{self, Consistency, VideoStatus},
};
use vsd_base::{boxed, rpc::to_wall_ms};
use vsd_core_media::upload::warnings::source_warnings;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{
            AssetRecord, Directory, FolderRules, IngestStatus, PlaylistKind, PlaylistRecord,
            Principals, Progress, Scope, SettingName, SourceInfo, SourceStream, VideoRecord,
            chats::ChatRecord,
            notes::Coverage,
            stamps::RowId,
            streams::{StreamRecord, StreamState},
            tiers::LossCause,
        },
    },
};
use vsd_meta::service::StateRead;

use super::{
    audience::audience_of,
    find::{VideoRef, asset_for, asset_of, find_video, find_video_among},
    lookup::PlayableVideo,
    packs::{files_of, find_pack},
    redundancy::{DAMAGE_ADVICE, PolicyContext, describe_scheme},
    service::Library,
    view_history::week_views,
};

/// What all videos of one answer are described with.
#[derive(Debug)]
pub struct DescribeContext<'a> {
    pub(super) caller: &'a Caller,
    pub(super) rules: FolderRules,
    pub(super) directory: Directory,
    policy: PolicyContext,
    /// The backups that count, by name. A guest is told of none.
    backups: Vec<(String, Coverage)>,
    disk_copies: Option<u32>,
}

impl DescribeContext<'_> {
    /// Returns the names of the backups that have a video.
    fn backups_with(&self, view: &View<'_>, video: &VideoRecord) -> Result<Vec<String>, Failure> {
        if self.backups.is_empty() {
            return Ok(Vec::new());
        }
        let stamp = view.stamp(RowId::video(video.id))?;
        let with_it = self.backups.iter().filter(|(_, coverage)| coverage.includes(video, &stamp));
        Ok(with_it.map(|(name, _)| name.clone()).collect())
    }
}

impl Library {
    pub fn describe_context<'a>(
        &self,
        view: &View<'_>,
        caller: &'a Caller,
    ) -> Result<DescribeContext<'a>, Failure> {
        Ok(DescribeContext {
            caller,
            rules: view.folder_rules()?,
            directory: Directory::default(),
            policy: self.policy_context(view)?,
            backups: if caller.is_guest() { Vec::new() } else { view.trusted_backups()? },
            disk_copies: if caller.is_guest() {
                None
            } else {
                vs_wire::disk_copies(&self.meta.node_infos(view)?)
            },
        })
    }

    /// One video with its tracks and its source.
    #[boxed]
    pub async fn detail(
        &self,
        caller: &Caller,
        name: &str,
        consistency: Consistency,
    ) -> Result<v1::VideoDetail, Failure> {
        Ok(self.read_detail(caller, name.into(), consistency).await?.0)
    }

    /// Looks a video up once for its page, which may also be in the trash. Returns its details with
    /// their audience, and the video for all else that the page asks.
    #[boxed]
    pub async fn find_for_page<'a>(
        &self,
        caller: &'a Caller,
        wanted: VideoRef<'a>,
    ) -> Result<(v1::VideoDetail, PlayableVideo), Failure> {
        // Stale reads are as new as the leader's state afterwards, if there is a quorum.
        self.meta.freshest().await;
        let (detail, found) = self.read_detail(caller, wanted, Consistency::Stale).await?;
        let audience = audience_of(&found.state.view(), caller, &found.video)?;
        Ok((v1::VideoDetail { audience, ..detail }, found))
    }

    /// Returns a video's details, with its redundancy measured by asking the nodes which of its chunks they have.
    #[boxed]
    pub(crate) async fn measured_detail(
        &self,
        caller: &Caller,
        name: &str,
        consistency: Consistency,
    ) -> Result<v1::VideoDetail, Failure> {
        let (detail, found) = self.read_detail(caller, name.into(), consistency).await?;
        let redundancy = self.measure_redundancy(found.state, found.asset).await?;
        Ok(v1::VideoDetail { redundancy: Some(redundancy), ..detail })
    }

    async fn read_detail(
        &self,
        caller: &Caller,
        wanted: VideoRef<'_>,
        consistency: Consistency,
    ) -> Result<(v1::VideoDetail, PlayableVideo), Failure> {
        let (state, age_ms) = self.meta.read_with(consistency).await?;
        let record = match wanted {
            VideoRef::Id(id) => find_video(&state.view(), caller, id)?,
            VideoRef::Name(name) => self.find_by_any_name(&state, caller, name).await?,
        };
        let view = state.view();

        let context = self.describe_context(&view, caller)?;
        let (mut video, asset) = self.describe_fully(&view, &record, &context)?;
        if video.note.is_empty() && video.status() == VideoStatus::Ready {
            let mut notes = vec![self.scheme_change(&view, &asset, &context.policy)?];
            notes.extend(unfinished_renditions(&asset));
            notes.retain(|note| !note.is_empty());
            video.note = notes.join("; ");
        }

        let of_caller = asset_for(&view, caller, &record)?;
        let (hidden, shown): (Vec<_>, Vec<_>) = of_caller
            .tracks
            .iter()
            .filter(|track| !track.is_draft())
            .partition(|track| track.kind == TrackKind::Hidden);
        let mut detail = v1::VideoDetail {
            source: asset.source.as_ref().map(|source| source_to_wire(source, asset.bytes)),
            tracks: shown.into_iter().map(track_info).collect(),
            hidden: hidden.into_iter().map(track_info).collect(),
            redundancy: None,
            sha256: asset.sha256.map(|hash| hash.0.to_vec()).unwrap_or_default(),
            chapters: record.chapters(asset.chapters()).iter().map(Into::into).collect(),
            warnings: source_warnings(&asset),
            lost_tracks: asset.lost_tracks.iter().map(|hash| hash.0.to_vec()).collect(),
            video: Some(video),
            age_ms,
            audience: None,
            view_history: None,
            about: record.facts.about.clone().map(|about| (*about).into()),
            about_series: record.facts.about_series.clone().map(|about| (*about).into()),
            marks: marks_to_wire(&record, &asset),
            files: files_of(&view, caller, &record)?,
            is_for_later: is_in_own(&view, caller, PlaylistKind::WatchLater, record.id)?,
        };
        self.take_progress_of_copies(caller, detail.video.iter_mut().collect()).await?;
        Ok((detail, PlayableVideo { video: record, asset, state }))
    }

    /// Players try every word that was typed as a name, so most names are of no video. The catalog
    /// tells that without a scan of all records.
    pub(super) async fn find_by_any_name(
        &self,
        state: &StateRead,
        caller: &Caller,
        name: &str,
    ) -> Result<VideoRecord, Failure> {
        let exact = find_video_among(&state.view(), caller, name, Some(&[]));
        if exact.is_err()
            && let Some(pack) = find_pack(&state.view(), caller, name)?
        {
            return Ok(pack);
        }

        let is_sure = exact.as_ref().is_ok_and(|video| !video.is_only_stored_as(name));
        if is_sure || caller.is_guest() || name.parse::<VideoId>().is_ok() {
            return exact;
        }

        let alike = self.meta.catalog().await?.1.named_alike(name);
        find_video_among(&state.view(), caller, name, Some(&alike))
    }

    /// Like [`Self::describe`], with the facts that are too long for a list, such as the cast.
    pub(super) fn describe_fully(
        &self,
        view: &View<'_>,
        record: &VideoRecord,
        context: &DescribeContext<'_>,
    ) -> Result<(v1::Video, AssetRecord), Failure> {
        let (mut video, asset) = self.describe(view, record, context)?;
        if let Some(settings) = &mut video.settings {
            settings.facts = Some(Box::new(record.facts.clone().into()));
            settings.facts_json = serde_json::json!(record.facts).to_string();
        }
        Ok((video, asset))
    }

    /// A video as lists show it, and its asset.
    pub fn describe(
        &self,
        view: &View<'_>,
        record: &VideoRecord,
        context: &DescribeContext<'_>,
    ) -> Result<(v1::Video, AssetRecord), Failure> {
        let asset = asset_of(view, record)?;
        let stream = view.stream(record.id)?.as_ref().map_or(v1::StreamState::None, stream_state);
        let note = Self::note_of(view, &asset, stream, context)?;

        let (status, purge_at_ms) = status_of(view, record, &asset)?;

        let layout_width = self.meta.layouts().width(view, asset.placement_epoch)?;
        let is_played = |track: &&Track| {
            !matches!(track.kind, TrackKind::Original | TrackKind::Poster | TrackKind::Hidden)
        };
        let played_tracks = asset.tracks.iter().filter(is_played).count();
        let picture = asset.video_track().map(Track::picture).unwrap_or_default();
        let footage = asset.footage();

        let owner = view.owner(&record.access)?;
        let viewers =
            context.rules.viewers(view, &context.directory, &record.folder(), &record.access)?;
        let viewers = viewers.map(|ids| viewer_names(view, &ids)).transpose()?;
        let progress = match context.caller.viewer() {
            Some(viewer) => self.positions.get(viewer, record.id)?,
            None => Progress::default(),
        };

        let naming = record.naming();
        let is_editable = record.is_pack() || context.caller.may_change(&record.access);
        let settings = is_editable.then(|| settings_of(view, record, &naming)).transpose()?;
        let stored_title = Some(&record.title).filter(|stored| **stored != naming.title);
        let recorded = self.date_of(record, &asset);
        let favourites = view.favourites_of(record.id)?;
        let backups = context.backups_with(view, record)?;
        let tags = record.tags.iter();
        let video = v1::Video {
            is_unchanged: false,
            disk_copies: match context.disk_copies {
                Some(copies) if asset.tier().is_none() => {
                    Some(if asset.damaged { 0 } else { copies })
                }
                _ => None,
            },
            sha256: asset.sha256.map(|hash| hash.0.to_vec()).unwrap_or_default(),
            is_backed_up: !backups.is_empty(),
            backups: if context.caller.has(Scope::Operate) { backups } else { Vec::new() },
            id: record.id.to_string(),
            title_parts: Some(naming.title_parts().into()),
            title: naming.title,
            status: status.into(),
            duration_ms: asset.duration_ms(),
            views: record.views,
            scheme: Some(describe_scheme(view, asset.scheme, asset.tier())?),
            logical_bytes: asset.track_bytes(),
            physical_bytes: asset.physical_bytes(layout_width),
            created_at_ms: record.created_ms,
            tracks: u32::try_from(played_tracks).unwrap_or(u32::MAX),
            asset: asset.id.0,
            purge_at_ms,
            note,
            description: record.description.clone(),
            tags: tags
                .map(|(key, value)| v1::Tag { key: key.clone(), value: value.clone() })
                .collect(),
            file_name: record.file_name.clone(),
            revision: record.revision,
            damaged: asset.damaged,
            reclaim: None,
            width: picture.width,
            height: picture.height,
            camera: footage.camera.unwrap_or_default().to_owned(),
            codec: footage.codec.unwrap_or_default().to_owned(),
            fps_milli: footage.fps_milli,
            timecode: footage.timecode.unwrap_or_default().to_owned(),
            missing_ms: asset.missing_ms(),
            file_modified_ms: record.file_modified_ms.unwrap_or(0),
            viewed_at_ms: record.viewed_ms.unwrap_or(0),
            owner: owner.map(|account| account.name).unwrap_or_default(),
            private: viewers.is_some(),
            viewers: viewers.unwrap_or_default().names,
            recorded_at_ms: recorded.and_then(|date| date.utc_ms().try_into().ok()).unwrap_or(0),
            recorded_offset_minutes: recorded.map_or(0, |date| date.offset_minutes.into()),
            recorded: recorded.map(Into::into),
            kind: Some(v1::VideoKind::from(naming.kind).into()),
            edition: naming.edition.unwrap_or_default(),
            extra_of: naming.extra_of.unwrap_or_default(),
            series: naming.series.unwrap_or_default(),
            season: naming.season,
            episode: naming.episode,
            year: naming.year,
            position_ms: progress.position_ms,
            watched: progress.is_watched,
            stored_title: stored_title.cloned().unwrap_or_default(),
            settings,
            best_moment: None,
            further_moments: Vec::new(),
            stream: stream.into(),
            has_chat: view.chat(record.id)? != ChatRecord::default(),
            week_views: week_views(view, record)?,
            favourites,
            is_favourite: favourites > 0
                && is_in_own(view, context.caller, PlaylistKind::Favourites, record.id)?,
        };
        Ok((video, asset))
    }

    /// Why a video has no tracks, or is not stored as it should be.
    fn note_of(
        view: &View<'_>,
        asset: &AssetRecord,
        stream: v1::StreamState,
        context: &DescribeContext<'_>,
    ) -> Result<String, Failure> {
        Ok(match &asset.status {
            _ if stream.is_open() => format!("the stream is {}", stream.name()),
            IngestStatus::Uploading | IngestStatus::Processing => String::new(),
            IngestStatus::Ready if asset.damaged => damage_note(asset, context.caller),
            IngestStatus::Ready => Self::deferral_reason(view, asset, &context.policy)?,
            IngestStatus::Failed { reason, .. } => reason.clone(),
        })
    }
}

/// Whether one of the caller's personal playlists has a video.
pub(super) fn is_in_own(
    view: &View<'_>,
    caller: &Caller,
    kind: PlaylistKind,
    video: VideoId,
) -> Result<bool, Failure> {
    let Some(viewer) = caller.viewer() else { return Ok(false) };
    Ok(view.playlist_has(PlaylistRecord::personal_id(viewer, kind), video)?)
}

pub(super) fn marks_to_wire(video: &VideoRecord, asset: &AssetRecord) -> Vec<v1::Mark> {
    video.marks(asset.chapters(), asset.duration_ms()).into_iter().map(Into::into).collect()
}

/// The status of a video, and when it is purged. That is 0 unless it is in the trash.
fn status_of(
    view: &View<'_>,
    record: &VideoRecord,
    asset: &AssetRecord,
) -> Result<(VideoStatus, u64), Failure> {
    let Some(trashed) = &record.trashed else { return Ok((video_status(&asset.status), 0)) };
    let keep_ms = view.setting(SettingName::TrashKeep)?;
    Ok((VideoStatus::Trashed, to_wall_ms(view, trashed.at.plus_ms(keep_ms))?))
}

fn settings_of(
    view: &View<'_>,
    video: &VideoRecord,
    naming: &Naming,
) -> Result<v1::VideoSettings, Failure> {
    Ok(v1::VideoSettings {
        facts: Some(Box::new(video.facts.for_naming().into())),
        viewers: video.access.viewers.as_ref().map(|ids| viewer_names(view, ids)).transpose()?,
        has_own_title: naming.is_title_set,
        facts_json: String::new(),
    })
}

/// Videos and folders keep the ids of accounts and groups that were removed. Those have no name any more.
pub fn viewer_names(view: &View<'_>, ids: &Principals) -> Result<v1::Viewers, Failure> {
    let mut names = Vec::new();
    for id in ids {
        names.extend(view.principal_name(*id)?);
    }
    names.sort();
    Ok(v1::Viewers { names })
}

/// The status of a video that is not in the trash.
pub fn video_status(status: &IngestStatus) -> VideoStatus {
    match status {
        IngestStatus::Uploading => VideoStatus::Uploading,
        IngestStatus::Processing => VideoStatus::Processing,
        IngestStatus::Ready => VideoStatus::Ready,
        IngestStatus::Failed { .. } => VideoStatus::Failed,
    }
}

pub fn stream_state(stream: &StreamRecord) -> v1::StreamState {
    match stream.state() {
        StreamState::Scheduled => v1::StreamState::Scheduled,
        StreamState::Live => v1::StreamState::Live,
        StreamState::Ended => v1::StreamState::Ended,
    }
}

fn source_to_wire(source: &SourceInfo, bytes: u64) -> v1::Source {
    let stream = |stream: &SourceStream| v1::SourceStream {
        kind: stream.kind.clone(),
        codec: stream.codec.clone(),
        language: stream.language.clone().unwrap_or_default(),
        width: stream.width,
        height: stream.height,
        fps_milli: stream.fps_milli,
        sample_rate: stream.sample_rate,
        channels: stream.channels,
        note: stream.note.clone().unwrap_or_default(),
        left_out: Some(stream.is_left_out()),
    };
    v1::Source {
        container: source.container.clone(),
        duration_ms: source.duration_us / 1000,
        bytes,
        streams: source.streams.iter().map(stream).collect(),
    }
}

fn damage_note(asset: &AssetRecord, caller: &Caller) -> String {
    let Some(id) = asset.lost_object else { return format!("chunks are missing: {DAMAGE_ADVICE}") };
    let key = ObjectKey { asset: asset.id, id };
    let what = match &asset.objects.loss_cause {
        None => format!("{key} is missing from its tier or was modified"),
        // The response may name the bucket and its server.
        Some(LossCause::Unreadable(answer)) if caller.has(Scope::Operate) => {
            format!("its tier returns other objects, but not {key} ({answer})")
        }
        Some(LossCause::Unreadable(_)) => format!("its tier does not return {key}"),
        Some(LossCause::GivenUp) => "its tier was marked as lost".to_owned(),
    };
    format!("{what}: put it back, restore a backup, or upload the same file again")
}

/// A note on each rendition that is begun or has failed. A quick one is never meant to be whole.
fn unfinished_renditions(asset: &AssetRecord) -> impl Iterator<Item = String> {
    let is_quick = |name: &str| Rendition::from_name(name).is_some_and(|it| it.is_quick());
    let full = asset.renditions.iter().filter(move |(name, _)| !is_quick(name));
    full.filter_map(|(name, record)| match &record.failure {
        Some(why) => Some(format!("cannot encode {name}: {why}")),
        None => record
            .has_draft()
            .then(|| format!("{} % of {name} is encoded", asset.share_made(name, 100))),
    })
}
