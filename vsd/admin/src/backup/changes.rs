//! Lists the videos that a backup or an export has to look at.

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    manifest::TrackKind,
};
use vs_wire::v1::{self, ChangeScope, ChangedState};
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::meta::{
    View,
    table::{
        Directory, FolderRules, IngestStatus, VideoRecord,
        stamps::{Position, RowId, RowKind, end_of},
        streams::StreamState,
    },
};
use vsd_library::videos::describe::viewer_names;
use vsd_meta::Meta;

use super::checkpoint::Checkpoint;

const RELEASE: &str = env!("CARGO_PKG_VERSION");

/// The last item of the page before.
#[derive(Debug, Serialize, Deserialize)]
enum Cursor {
    All(Option<VideoId>),
    Changed(Position, VideoId),
}

#[boxed]
pub(crate) async fn list(
    meta: &Meta,
    request: v1::ListChangesRequest,
) -> Result<v1::VideoChanges, Failure> {
    let (state, _) = meta.read_with(request.consistency()).await?;
    if !request.page_token.is_empty() {
        return next_page(&state.view(), &request.page_token);
    }

    // The stamps of a disk that was rolled back reuse the positions of those that it has lost.
    let earlier = Checkpoint::parse(&request.checkpoint);
    let recorded = earlier.as_ref().map(|it| it.log);
    let recorded = recorded.map(|(incarnation, index, wall_ms)| v1::LogPosition {
        incarnation,
        index,
        wall_ms,
    });
    let check = |recorded| {
        meta.check_backup_position(v1::CheckBackupPositionRequest {
            recorded,
            dry_run: true,
            ..Default::default()
        })
    };
    let (earlier, log) = match check(recorded).await {
        Ok(log) => (earlier, log),
        Err(_) => (None, check(None).await?),
    };
    first_page(&state.view(), earlier.as_ref(), log)
}

pub(super) fn first_page(
    view: &View<'_>,
    earlier: Option<&Checkpoint>,
    log: v1::LogPosition,
) -> Result<v1::VideoChanges, Failure> {
    let now = view.cluster()?.zip(view.lineage()?).map(|(cluster, lineage)| Checkpoint {
        cluster: cluster.id,
        lineage,
        release: RELEASE.to_owned(),
        log: (log.incarnation, log.index, log.wall_ms),
    });

    let scope = earlier.zip(now.as_ref()).map(|(earlier, now)| scope_since(earlier, now));
    let cursor = match (scope, earlier) {
        (Some(ChangeScope::Changed), Some(earlier)) => {
            let (position, id) = end_of(earlier.lineage.head());
            Cursor::Changed(position, id)
        }
        _ => Cursor::All(None),
    };

    Ok(v1::VideoChanges {
        scope: scope.unwrap_or_default().into(),
        position: now.as_ref().map_or(0, |now| now.lineage.head().0),
        checkpoint: now.map(|now| serde_json::json!(now).to_string()).unwrap_or_default(),
        listed_at_ms: wall_ms(),
        ..page(view, &cursor)?
    })
}

pub(super) fn next_page(view: &View<'_>, token: &str) -> Result<v1::VideoChanges, Failure> {
    let cursor = serde_json::from_str(token)
        .map_err(|_| Failure::new(ErrorCode::Invalid, "invalid page token"))?;
    page(view, &cursor)
}

fn scope_since(earlier: &Checkpoint, now: &Checkpoint) -> ChangeScope {
    let since = earlier.lineage.head();
    let is_continued = earlier.cluster == now.cluster
        && earlier.release == now.release
        && now.lineage.fork_with(&earlier.lineage) == Some(since);

    if !is_continued {
        ChangeScope::Unspecified
    } else if now.lineage.audience_changed > since
        || !now.lineage.has_tombstones_after(RowKind::Video, since)
    {
        ChangeScope::All
    } else {
        ChangeScope::Changed
    }
}

fn page(view: &View<'_>, cursor: &Cursor) -> Result<v1::VideoChanges, Failure> {
    let rules = view.folder_rules()?;
    let directory = Directory::default();

    let mut items = Vec::new();
    let mut next = None;
    match *cursor {
        Cursor::All(after) => {
            for video in view.videos(after, PAGE_ITEMS_MAX)? {
                next = Some(Cursor::All(Some(video.id)));
                items.push(describe(view, &video, &rules, &directory)?);
            }
        }
        Cursor::Changed(position, id) => {
            for (position, id) in view.changed_videos((position, id), PAGE_ITEMS_MAX)? {
                next = Some(Cursor::Changed(position, id));
                items.push(match view.video(id)? {
                    Some(video) => describe(view, &video, &rules, &directory)?,
                    None => v1::ChangedVideo {
                        id: id.to_string(),
                        state: ChangedState::Purged.into(),
                        ..Default::default()
                    },
                });
            }
        }
    }

    let next = if items.len() < PAGE_ITEMS_MAX as usize { None } else { next };
    let next_page_token = next.map(|next| serde_json::json!(next).to_string()).unwrap_or_default();
    Ok(v1::VideoChanges { items, next_page_token, ..Default::default() })
}

fn describe(
    view: &View<'_>,
    video: &VideoRecord,
    rules: &FolderRules,
    directory: &Directory,
) -> Result<v1::ChangedVideo, Failure> {
    let stamp = view.stamp(RowId::video(video.id))?;

    // A backup has the names of the owner and the viewers, which can change without the video.
    let owner = view.owner(&video.access)?.map(|owner| owner.name);
    let with_folders = rules.viewers(view, directory, &video.folder(), &video.access)?;
    let mut viewers = Vec::new();
    for ids in [&video.access.viewers, &with_folders] {
        viewers
            .push(ids.as_ref().map(|ids| viewer_names(view, ids)).transpose()?.map(|it| it.names));
    }
    let hash = Hash::of(serde_json::json!([stamp.changed, owner, viewers]).to_string().as_bytes());

    Ok(v1::ChangedVideo {
        id: video.id.to_string(),
        title: video.naming().title,
        state: state_of(view, video)?.into(),
        fingerprint: u64::from_be_bytes(hash.0.as_chunks().0[0]),
        edited: stamp.edited.0,
        listed_index: video.listed_index.unwrap_or(0),
        created_at_ms: video.created_ms,
    })
}

fn state_of(view: &View<'_>, video: &VideoRecord) -> Result<ChangedState, Failure> {
    if video.trashed.is_some() {
        return Ok(ChangedState::Trashed);
    }

    let Some(asset) = view.asset(video.asset)? else { return Ok(ChangedState::Empty) };
    let has_recording = asset.tracks.iter().any(|track| {
        !matches!(track.kind, TrackKind::Original | TrackKind::Poster | TrackKind::Hidden)
    });
    Ok(match view.stream(video.id)?.map(|stream| stream.state()) {
        Some(StreamState::Live) => ChangedState::Live,
        Some(StreamState::Scheduled) => ChangedState::Empty,
        Some(_) if !has_recording => ChangedState::Empty,
        _ if asset.status == IngestStatus::Uploading => ChangedState::Empty,
        _ => ChangedState::Stored,
    })
}
