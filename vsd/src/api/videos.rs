//! The `Meta` service: videos and their manifests.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message;
use tonic::{Request, Response, Status};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, Ballot, Version, VideoId},
    limit::PAGE_ITEMS_MAX,
    manifest::{Track, TrackKind},
    media::index::PAGE_SEGMENTS,
};
use vs_wire::{
    scheme_to_wire, track_info,
    v1::{self, VideoStatus, meta_server::Meta as MetaService},
};
use vsd_core::meta::{
    Command, View,
    table::{
        self, AssetRecord, ClientId, IngestStatus, ListPosition, SettingName, SourceInfo,
        SourceStream, VideoRecord,
    },
};

use super::{
    redundancy::{DAMAGE_ADVICE, PolicyContext},
    services::{Services, asset_of, find_own_video, find_video, may_read_asset, video_status},
    tracks::not_indexed,
};
use crate::{
    caller::this_request,
    meta::{CommandOrigin, StateRead},
    rpc::{
        check_limit, command_origin, duration_ms, internal_error, page_start, previous_response,
        reply, status,
    },
    upload::sessions::to_wall_ms,
};

/// Longest page, in bytes: descriptions may be long, and a message may not.
const PAGE_BYTES_MAX: usize = 4 << 20;
const WORDS_MAX: usize = 100;

/// The order of a list, and the last video that was read.
#[derive(Clone, Copy)]
enum Cursor {
    ById(Option<VideoId>),
    ByAge(Option<ListPosition>),
}

impl Cursor {
    /// A list goes on in the order in which it began.
    fn new(view: &View<'_>, request: &v1::ListVideosRequest) -> Result<Self, Failure> {
        let token = &request.page_token;
        if token.is_empty()
            && request.newest_first
            && view.upgrade().map_err(internal_error)?.has_age_index()
        {
            return Ok(Self::ByAge(None));
        }
        page_start(token).map(Self::ById).or_else(|_| page_start(token).map(Self::ByAge))
    }

    fn read(self, view: &View<'_>, limit: u32) -> Result<Vec<VideoRecord>, Failure> {
        match self {
            Self::ById(after) => view.videos(after, limit).map_err(internal_error),
            Self::ByAge(after) => view.newest_videos(after, limit).map_err(internal_error),
        }
    }

    /// Moves behind a video, and returns where it was.
    fn advance(&mut self, video: &VideoRecord) -> Self {
        let next = match self {
            Self::ById(_) => Self::ById(Some(video.id)),
            Self::ByAge(_) => Self::ByAge(Some(video.position())),
        };
        std::mem::replace(self, next)
    }

    fn token(self) -> String {
        match self {
            Self::ById(after) => after.map(|id| id.to_string()).unwrap_or_default(),
            Self::ByAge(after) => after.map(|position| position.to_string()).unwrap_or_default(),
        }
    }
}

impl Services {
    async fn list(
        &self,
        request: v1::ListVideosRequest,
    ) -> Result<v1::ListVideosResponse, Failure> {
        let (limit, caller) = (check_limit(request.limit)?, &this_request().caller);
        if request.words.len() > WORDS_MAX {
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("a search has at most {WORDS_MAX} words and tags"),
            ));
        }
        let statuses: BTreeSet<_> = request.statuses().collect();
        let (state, age_ms) = self.state(request.consistency()).await?;
        let mut cursor = Cursor::new(&state.view(), &request)?;
        let is_listed = |status| {
            if statuses.is_empty() {
                status != VideoStatus::Trashed
            } else {
                statuses.contains(&status)
            }
        };
        // one more than is listed tells whether there is another page
        let (state, mut found) = match cursor {
            Cursor::ByAge(after) if !request.words.is_empty() || !statuses.is_empty() => {
                let (state, catalog) = self.meta.catalog().await?;
                let only_trash = statuses.iter().eq([&VideoStatus::Trashed]);
                let found = catalog.search(&request.words, after).filter(|(_, video)| match video
                    .trashed_at
                {
                    Some(_) => is_listed(VideoStatus::Trashed),
                    None if only_trash => false,
                    None => catalog
                        .asset(video.asset)
                        .is_some_and(|asset| is_listed(video_status(&asset.status))),
                });
                let records = found.filter_map(|(id, _)| state.view().video(id).transpose());
                let records = records
                    .filter(|record| record.as_ref().map_or(true, |record| caller.may_see(record)))
                    .take(limit + 1);
                let records = records.collect::<Result<Vec<_>, _>>().map_err(internal_error)?;
                (state, Some(records))
            }
            _ => (state, None),
        };
        let view = state.view();
        let policy = self.policy_context(&view)?;
        let again = view.uploaded_again().map_err(internal_error)?.map(|id| id.to_string());
        let mut answer = v1::ListVideosResponse {
            age_ms,
            newest_first: matches!(cursor, Cursor::ByAge(_)),
            uploaded_again: again.filter(|id| find_video(&view, id).is_ok()).unwrap_or_default(),
            ..v1::ListVideosResponse::default()
        };
        let mut bytes = 0;
        loop {
            let page = match &mut found {
                Some(found) => std::mem::take(found),
                None => cursor.read(&view, u32::try_from(limit + 1).unwrap_or(PAGE_ITEMS_MAX))?,
            };
            if page.is_empty() {
                return Ok(answer);
            }
            for record in &page {
                let before = cursor.advance(record);
                let (video, _) = self.describe(&view, record, &policy)?;
                if !is_listed(video.status()) || !caller.may_see(record) {
                    continue;
                }
                bytes += video.encoded_len();
                if answer.items.len() == limit
                    || (bytes > PAGE_BYTES_MAX && !answer.items.is_empty())
                {
                    answer.next_page_token = before.token();
                    return Ok(answer);
                }
                answer.items.push(video);
            }
        }
    }

    async fn detail(&self, request: v1::GetVideoRequest) -> Result<v1::VideoDetail, Failure> {
        let (state, age_ms) = self.state(request.consistency()).await?;
        let view = state.view();
        let record = find_video(&view, &request.video)?;
        let policy = self.policy_context(&view)?;
        let (mut video, asset) = self.describe(&view, &record, &policy)?;
        if video.note.is_empty() && video.status() == VideoStatus::Ready {
            video.note = Self::scheme_change(&view, &asset, &policy)?;
        }
        let mut detail = v1::VideoDetail {
            source: asset.source.as_ref().map(|source| source_to_wire(source, asset.bytes)),
            tracks: asset.tracks.iter().map(track_info).collect(),
            redundancy: None,
            sha256: asset.sha256.map(|hash| hash.0.to_vec()).unwrap_or_default(),
            video: Some(video),
            age_ms,
        };
        if request.measure {
            detail.redundancy = Some(self.measure_redundancy(state, asset).await?);
        }
        Ok(detail)
    }

    /// A video as lists show it, and its asset.
    pub(crate) fn describe(
        &self,
        view: &View<'_>,
        record: &VideoRecord,
        policy: &PolicyContext,
    ) -> Result<(v1::Video, AssetRecord), Failure> {
        let asset = asset_of(view, record)?;
        let mut status = video_status(&asset.status);
        let note = match &asset.status {
            IngestStatus::Uploading | IngestStatus::Processing => String::new(),
            IngestStatus::Ready if asset.damaged => format!("chunks are missing: {DAMAGE_ADVICE}"),
            IngestStatus::Ready => Self::deferral_reason(view, &asset, policy)?,
            IngestStatus::Failed { reason } => reason.clone(),
        };
        let mut purge_at_ms = 0;
        if let Some(trashed) = &record.trashed {
            status = VideoStatus::Trashed;
            let keep = view.setting(SettingName::TrashKeep).map_err(internal_error)?;
            purge_at_ms = to_wall_ms(view, trashed.at.plus_ms(keep))?;
        }
        let room =
            self.meta.layouts().width(view, asset.placement_epoch).map_err(internal_error)?;
        let tracks = asset
            .tracks
            .iter()
            .filter(|track| !matches!(track.kind, TrackKind::Original | TrackKind::Poster))
            .count();
        let picture = asset
            .tracks
            .iter()
            .find(|track| track.kind == TrackKind::Video)
            .map(Track::picture)
            .unwrap_or_default();
        let name_of = |account| Some(view.account(account).ok()??.name);
        let video = v1::Video {
            id: record.id.to_string(),
            title: record.title.clone(),
            status: status.into(),
            duration_ms: duration_ms(&asset),
            views: record.views,
            scheme: Some(scheme_to_wire(asset.scheme)),
            logical_bytes: asset.track_bytes(),
            physical_bytes: asset.physical_bytes(room),
            created_at_ms: record.created_ms,
            tracks: u32::try_from(tracks).unwrap_or(u32::MAX),
            asset: asset.id.0,
            purge_at_ms,
            note,
            description: record.description.clone(),
            tags: record
                .tags
                .iter()
                .map(|(key, value)| v1::Tag { key: key.clone(), value: value.clone() })
                .collect(),
            file_name: record.file_name.clone(),
            revision: record.revision,
            damaged: asset.damaged,
            reclaim: None,
            width: picture.width,
            height: picture.height,
            missing_ms: asset.missing_ms(),
            file_modified_ms: record.file_modified_ms.unwrap_or(0),
            viewed_at_ms: record.viewed_ms.unwrap_or(0),
            owner: record.access.owner.and_then(name_of).unwrap_or_default(),
            private: record.access.viewers.is_some(),
            viewers: record.access.viewers.iter().flatten().copied().filter_map(name_of).collect(),
        };
        Ok((video, asset))
    }

    /// The same, with what purging it frees.
    fn describe_changed(
        &self,
        view: &View<'_>,
        record: &VideoRecord,
    ) -> Result<v1::Video, Failure> {
        let (video, _) = self.describe(view, record, &self.policy_context(view)?)?;
        let is_shared = view.videos_of(record.asset, 2).map_err(internal_error)?.len() > 1;
        let bytes = if is_shared { 0 } else { video.physical_bytes };
        let delay_ms = view.setting(SettingName::DropDelay).map_err(internal_error)?;
        Ok(v1::Video { reclaim: Some(v1::Reclaim { bytes, delay_ms }), ..video })
    }

    async fn edit(
        &self,
        origin: CommandOrigin,
        request: v1::EditVideoRequest,
    ) -> Result<v1::Video, Failure> {
        let edit = |video| Command::VideoEdit {
            video,
            expected_revision: Some(request.if_revision).filter(|revision| *revision > 0),
            title: request.title,
            description: request.description,
            tags_set: request
                .set_tags
                .into_iter()
                .map(|tag| (tag.key, tag.value))
                .collect::<BTreeMap<_, _>>(),
            tags_unset: request.unset_tags.into_iter().collect(),
        };
        self.change(origin, &request.video, edit, request.dry_run).await
    }

    /// Proposes a change of one video and answers with the video after it, or before it when it is gone.
    async fn change(
        &self,
        origin: CommandOrigin,
        text: &str,
        command: impl FnOnce(VideoId) -> Command,
        dry_run: bool,
    ) -> Result<v1::Video, Failure> {
        // also for a whole id: a node without a quorum has to refuse before the change is in a log (AVL-1)
        let (state, _) = self.state(v1::Consistency::Linearizable).await?;
        let (response, before) = match previous_response(&state.view(), origin)? {
            Some(response) => (response, None),
            None => {
                let record = find_own_video(&state.view(), text)?;
                let (describe, command) =
                    (|| self.describe_changed(&state.view(), &record), command(record.id));
                if dry_run {
                    return describe();
                }
                let before =
                    matches!(command, Command::VideoPurge { .. }).then(describe).transpose()?;
                (self.meta.propose_for(origin, command).await?, before)
            }
        };
        self.changed_video(response, before).await
    }

    async fn changed_video(
        &self,
        response: table::Response,
        before: Option<v1::Video>,
    ) -> Result<v1::Video, Failure> {
        let (video, revision) = match (response.into_result()?, before) {
            (table::Response::Video { video, revision, .. }, _) => (video, revision),
            // it is gone
            (_, before) => return Ok(before.unwrap_or_default()),
        };
        let mut state = self.meta.local();
        let mut record = state.view().video(video).map_err(internal_error)?;
        // the leader has applied it; a follower may not have
        if record.as_ref().is_none_or(|record| record.revision < revision) {
            state = self.meta.read().await?;
            record = state.view().video(video).map_err(internal_error)?;
        }
        let view = state.view();
        match record.filter(|record| this_request().caller.may_see(record)) {
            // others may have changed it since
            Some(record) => Ok(v1::Video { revision, ..self.describe_changed(&view, &record)? }),
            None => Ok(v1::Video { id: video.to_string(), revision, ..v1::Video::default() }),
        }
    }

    async fn change_by_ref(
        &self,
        request: Request<v1::VideoRef>,
        command: impl FnOnce(VideoId) -> Command,
    ) -> Result<Response<v1::Video>, Status> {
        let origin = command_origin(&request)?;
        let request = request.into_inner();
        let changed = self.change(origin, &request.video, command, request.dry_run);
        reply(changed.await)
    }

    async fn manifest(&self, request: v1::GetManifestRequest) -> Result<v1::Manifest, Failure> {
        let (state, age_ms) = self.state(request.consistency()).await?;
        let view = state.view();
        let record = find_video(&view, &request.video)?;
        let (video, asset) = self.describe(&view, &record, &self.policy_context(&view)?)?;
        let layouts =
            self.meta.layouts().for_reader(&view, asset.placement_epoch).map_err(internal_error)?;
        Ok(v1::Manifest {
            asset: asset.id.0,
            version: asset.version.0,
            scheme: Some(scheme_to_wire(asset.scheme)),
            since: asset.placement_epoch.0,
            tracks: asset
                .tracks
                .iter()
                .filter(|track| track.kind != TrackKind::Poster)
                .map(Into::into)
                .collect(),
            poster: asset
                .tracks
                .iter()
                .find(|track| track.kind == TrackKind::Poster)
                .map(Into::into),
            layouts: layouts.iter().map(|layout| v1::Layout::from(&**layout)).collect(),
            nodes: self.node_infos(&view)?,
            video: Some(video),
            age_ms,
        })
    }

    async fn part(&self, request: &v1::GetPartRequest) -> Result<Vec<u8>, Failure> {
        // Parts are immutable and the caller checks their hash, so any state that has one will do.
        let part = Self::part_in(&self.meta.local(), request)?;
        let part = match part {
            Some(part) => Some(part),
            None => Self::part_in(&self.meta.read().await?, request)?,
        };
        part.ok_or_else(|| {
            Failure::new(
                ErrorCode::NotFound,
                format!("no part {} of track {}", request.no, request.track),
            )
        })
    }

    fn part_in(
        state: &StateRead,
        request: &v1::GetPartRequest,
    ) -> Result<Option<Vec<u8>>, Failure> {
        let (asset, version, ballot) =
            (AssetId(request.asset), Version(request.version), Ballot(request.ballot));
        if !may_read_asset(&this_request().caller, &state.view(), asset)? {
            return Ok(None);
        }
        state
            .view()
            .part(asset, version, ballot, &request.track, request.no)
            .map_err(internal_error)
    }

    async fn fragments(
        &self,
        request: v1::GetFragmentsRequest,
    ) -> Result<v1::GetFragmentsResponse, Failure> {
        let (state, asset) = (self.meta.read().await?, AssetId(request.asset));
        let may_read = may_read_asset(&this_request().caller, &state.view(), asset)?;
        let head = state.view().head(asset).map_err(internal_error)?.filter(|_| may_read);
        let track =
            head.into_iter().flat_map(|head| head.tracks).find(|track| track.name == request.track);
        let page = track
            .map(|track| state.view().index_page(asset, &track, request.page))
            .transpose()
            .map_err(internal_error)?;
        let what = format!("no page {} in the index of track {}", request.page, request.track);
        let page = page.flatten().ok_or_else(|| Failure {
            code: ErrorCode::NotFound,
            what,
            ..not_indexed()
        })?;
        let fragments =
            (page.no * PAGE_SEGMENTS..).zip(&page.segments).flat_map(|(segment, fragments)| {
                fragments.iter().map(move |at| v1::Fragment {
                    segment,
                    offset: at.offset,
                    time_us: at.time_us,
                    start: at.start.as_str().to_owned(),
                })
            });
        Ok(v1::GetFragmentsResponse { fragments: fragments.collect() })
    }

    async fn open_session(
        &self,
        request: v1::OpenClientRequest,
    ) -> Result<v1::OpenClientResponse, Failure> {
        let client = client_id(&request.client)?;
        match self.meta.propose(Command::ClientOpen { client }).await?.into_result()? {
            table::Response::Client { seq } => Ok(v1::OpenClientResponse { seq }),
            other => {
                Err(Failure::new(ErrorCode::Internal, format!("an unexpected answer: {other:?}")))
            }
        }
    }

    async fn close_session(
        &self,
        request: v1::CloseClientRequest,
    ) -> Result<v1::CloseClientResponse, Failure> {
        let client = client_id(&request.client)?;
        self.meta.propose(Command::ClientClose { client }).await?.into_result()?;
        Ok(v1::CloseClientResponse {})
    }
}

fn client_id(text: &str) -> Result<ClientId, Failure> {
    text.parse()
        .map(ClientId)
        .map_err(|_| Failure::new(ErrorCode::Invalid, format!("`{text}` is not a UUID")))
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
    };
    v1::Source {
        container: source.container.clone(),
        duration_ms: source.duration_us / 1000,
        bytes,
        streams: source.streams.iter().map(stream).collect(),
    }
}

#[tonic::async_trait]
impl MetaService for Services {
    async fn list_videos(
        &self,
        request: Request<v1::ListVideosRequest>,
    ) -> Result<Response<v1::ListVideosResponse>, Status> {
        reply(self.list(request.into_inner()).await)
    }

    async fn get_video(
        &self,
        request: Request<v1::GetVideoRequest>,
    ) -> Result<Response<v1::VideoDetail>, Status> {
        reply(self.detail(request.into_inner()).await)
    }

    async fn edit_video(
        &self,
        request: Request<v1::EditVideoRequest>,
    ) -> Result<Response<v1::Video>, Status> {
        let origin = command_origin(&request)?;
        reply(self.edit(origin, request.into_inner()).await)
    }

    async fn trash_video(
        &self,
        request: Request<v1::VideoRef>,
    ) -> Result<Response<v1::Video>, Status> {
        self.change_by_ref(request, |video| Command::VideoTrash { video }).await
    }

    async fn restore_video(
        &self,
        request: Request<v1::VideoRef>,
    ) -> Result<Response<v1::Video>, Status> {
        self.change_by_ref(request, |video| Command::VideoRestore { video }).await
    }

    async fn purge_video(
        &self,
        request: Request<v1::VideoRef>,
    ) -> Result<Response<v1::Video>, Status> {
        let state = self.meta.read().await.map_err(|error| status(error.into()))?;
        check_named_for_purge(&state.view(), &request.get_ref().video).map_err(status)?;
        self.change_by_ref(request, |video| Command::VideoPurge { video }).await
    }

    async fn add_track(
        &self,
        request: Request<v1::AddTrackRequest>,
    ) -> Result<Response<v1::AddTrackResponse>, Status> {
        let origin = command_origin(&request)?;
        reply(self.track_add(origin, request.into_inner()).await)
    }

    async fn remove_track(
        &self,
        request: Request<v1::RemoveTrackRequest>,
    ) -> Result<Response<v1::RemoveTrackResponse>, Status> {
        let origin = command_origin(&request)?;
        reply(self.track_remove(origin, request.into_inner()).await)
    }

    async fn get_manifest(
        &self,
        request: Request<v1::GetManifestRequest>,
    ) -> Result<Response<v1::Manifest>, Status> {
        reply(self.manifest(request.into_inner()).await)
    }

    async fn get_part(
        &self,
        request: Request<v1::GetPartRequest>,
    ) -> Result<Response<v1::GetPartResponse>, Status> {
        let part = self.part(&request.into_inner()).await.map_err(status)?;
        Ok(Response::new(v1::GetPartResponse { part }))
    }

    async fn get_fragments(
        &self,
        request: Request<v1::GetFragmentsRequest>,
    ) -> Result<Response<v1::GetFragmentsResponse>, Status> {
        reply(self.fragments(request.into_inner()).await)
    }

    async fn open_client(
        &self,
        request: Request<v1::OpenClientRequest>,
    ) -> Result<Response<v1::OpenClientResponse>, Status> {
        reply(self.open_session(request.into_inner()).await)
    }

    async fn close_client(
        &self,
        request: Request<v1::CloseClientRequest>,
    ) -> Result<Response<v1::CloseClientResponse>, Status> {
        reply(self.close_session(request.into_inner()).await)
    }

    async fn count_view(
        &self,
        request: Request<v1::CountViewRequest>,
    ) -> Result<Response<v1::CountViewResponse>, Status> {
        reply(self.views.record_view(request.into_inner()).await)
    }

    async fn set_redundancy(
        &self,
        request: Request<v1::SetRedundancyRequest>,
    ) -> Result<Response<v1::RedundancyInfo>, Status> {
        let origin = command_origin(&request)?;
        reply(self.change_redundancy(origin, request.into_inner()).await)
    }

    async fn list_redundancy(
        &self,
        request: Request<v1::ListRedundancyRequest>,
    ) -> Result<Response<v1::ListRedundancyResponse>, Status> {
        reply(self.list_redundancies(request.into_inner()).await)
    }
}

/// A file name or three characters of an id may name a video by accident, so they purge only what is in the trash.
fn check_named_for_purge(view: &View<'_>, text: &str) -> Result<(), Failure> {
    match find_video(view, text) {
        Ok(video)
            if video.trashed.is_none()
                && view.videos_with_id_or_title(text).map_err(internal_error)?.is_empty() =>
        {
            Err(Failure::new(ErrorCode::NotFound, format!("no video has the id or title `{text}`"))
                .because(format!("it may mean {}, which is not in the trash", video.title))
                .hint(format!("vsctl purge {}", video.id)))
        }
        _ => Ok(()),
    }
}
