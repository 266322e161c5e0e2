//! Decides what a restore does with each video, and gives a video what its upload cannot.
//!
//! Invariant: no account sees a restored video that did not see it before, even if the viewers of its folder are not
//! restored.

use std::collections::BTreeSet;

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AccountId, PrincipalId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::folder::FolderPath;
use vs_wire::v1::{self, VideoVerdict};
use vsd_base::{boxed, call::Call, system::wall_ms};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        RestoreCommand, RestoredMedia, RestoredVideo, View,
        merge::{RowState, Verdict, merge},
        table::{
            Directory, Grant, Principals, VideoAccess,
            daily_views::{DAYS_KEPT, DailyViews, Day},
            stamps::{Position, RowId, RowKind},
        },
    },
};
use vsd_library::videos::find::find_own_record;
use vsd_meta::Meta;

use super::{
    checkpoint::baseline_of,
    names::{IdsByName, parse_id},
};

/// The accounts and groups that may see a folder or a video. `None` means every account.
type Viewers = Option<Principals>;

pub(crate) fn judge(
    view: &View<'_>,
    request: v1::JudgeVideosRequest,
) -> Result<v1::JudgedVideos, Failure> {
    if request.videos.len() > PAGE_ITEMS_MAX as usize {
        let what = format!("cannot judge more than {PAGE_ITEMS_MAX} videos per request");
        return Err(Failure::new(ErrorCode::Invalid, what));
    }
    let baseline = baseline_of(view, &request.source.unwrap_or_default())?;

    let mut items = Vec::new();
    for video in request.videos {
        let id = parse_id(&video.id, "video")?;
        let edited = Position(video.edited);
        let saved = if video.is_removed {
            RowState::Deleted { at: edited }
        } else {
            RowState::Present { added: edited, edited }
        };

        let verdict = match merge(&baseline, RowKind::Video, local_state(view, id)?, saved) {
            Verdict::Keep => VideoVerdict::Unspecified,
            Verdict::Update => VideoVerdict::Update,
            Verdict::Narrow => VideoVerdict::Narrow,
            Verdict::Delete | Verdict::KeepDisputed => VideoVerdict::Back,
            Verdict::Add => VideoVerdict::Add,
            Verdict::AddClosed => VideoVerdict::AddClosed,
            Verdict::StayDeleted | Verdict::DeletedDisputed => VideoVerdict::Removed,
        };

        // Where tombstones are missing, whatever was added since the fork may have come back closed.
        let stamp = view.stamp(RowId::video(id))?;
        let is_in_doubt =
            !baseline.knows_deletions(RowKind::Video) && !baseline.is_shared(stamp.added);
        items.push(v1::JudgedVideo {
            verdict: verdict.into(),
            stays_closed: stamp.was_deleted || is_in_doubt,
        });
    }
    Ok(v1::JudgedVideos { items, has_lost_changes: baseline.has_lost_changes() })
}

fn local_state(view: &View<'_>, id: VideoId) -> Result<RowState, Failure> {
    let row = RowId::video(id);
    let stamp = view.stamp(row)?;
    Ok(match (view.video(id)?, view.tombstone(row)?) {
        (Some(video), _) if video.trashed.is_some() => RowState::Deleted { at: stamp.edited },
        (Some(_), _) => RowState::Present { added: stamp.added, edited: stamp.edited },
        (None, Some(tombstone)) => RowState::Deleted { at: tombstone.deleted },
        (None, None) => RowState::Missing,
    })
}

/// Prepares the return of a removed video, and says which links and playlists that has changed.
#[boxed]
pub(crate) async fn close(
    meta: &Meta,
    call: &Call,
    request: v1::CloseVideoRequest,
) -> Result<v1::CloseVideoResponse, Failure> {
    let video = parse_id(&request.video, "video")?;
    let before = meta.read().await?;
    let links = before.view().links_to_removed(video, wall_ms())?;

    // A library of the previous release cannot close anything, but most videos have nothing to close.
    if links.is_empty() && before.view().video(video)?.is_none() {
        return Ok(v1::CloseVideoResponse::default());
    }

    call.audit(video.to_string());
    meta.change(&call.repeatable(), RestoreCommand::CloseVideo { video }, false).await?;

    let mut notices = BTreeSet::new();
    for link in links {
        if let Grant::PlaylistLink { playlist, .. } = link.grant
            && let Some(playlist) = before.view().playlist(playlist)?
        {
            notices.insert(format!("it has left the playlist {}, which has a link", playlist.name));
        } else {
            let id = link.hash.short();
            notices.insert(format!("its link {id} is suspended: `vsctl share resume {id}`"));
        }
    }
    Ok(v1::CloseVideoResponse { notices: notices.into_iter().collect() })
}

/// Gives a restored video its dates, views, owner and viewers.
#[boxed]
pub(crate) async fn restore_details(
    meta: &Meta,
    call: &Call,
    request: v1::RestoreVideoDetailsRequest,
) -> Result<v1::RestoreVideoDetailsResponse, Failure> {
    let owner = request.owner.clone();
    let (restored, missing_accounts) =
        plan_details(&meta.read().await?.view(), &call.caller, request)?;

    call.audit(format!("{} {owner}", restored.video));
    meta.change(&call.repeatable(), RestoreCommand::Video(restored), false).await?;
    Ok(v1::RestoreVideoDetailsResponse { missing_accounts })
}

/// Returns the details to store, and the names that the library has no account for.
pub(super) fn plan_details(
    view: &View<'_>,
    caller: &Caller,
    request: v1::RestoreVideoDetailsRequest,
) -> Result<(RestoredVideo, Vec<String>), Failure> {
    let video = find_own_record(view, caller, &request.video)?;
    let mut ids = IdsByName::of(view)?;

    let named =
        std::iter::once(&request.owner).filter(|owner| !owner.is_empty()).chain(&request.viewers);
    let missing_accounts: BTreeSet<_> =
        named.filter(|name| ids.principal(name).is_none()).cloned().collect();

    // The video keeps the ids of removed accounts, and so does not pass to a new account that
    // has one of their names.
    let removed_owner = video.access.owner.filter(|owner| !ids.has((*owner).into()));
    let mut viewers: Principals =
        video.access.viewers.iter().flatten().copied().filter(|id| !ids.has(*id)).collect();
    if removed_owner.is_some() || !viewers.is_empty() {
        let has_access = |id: PrincipalId| {
            video.access.owner.map(PrincipalId::from) == Some(id)
                || video.access.viewers.iter().any(|all| all.contains(&id))
        };
        ids.retain(|name, id| has_access(id) || request.restored_accounts.contains(name));
    }
    viewers.extend(ids.viewers(&request.viewers));

    let owner = ids.account(&request.owner).or(removed_owner);
    let mut viewers = request.private.then_some(viewers);
    if let Some(settings) = &request.settings {
        let own = settings.viewers.as_ref().map(|own| ids.viewers(&own.names));
        viewers = own_viewers(view, &video.folder(), owner, own, viewers)?;
    }

    // A video that this library had purged comes back private, also if the restore is interrupted and repeated.
    if view.stamp(RowId::video(video.id))?.was_deleted {
        viewers = Some(Principals::new());
    }

    let days = request.days.iter().rev().take(DAYS_KEPT as usize);
    let days = days.map(|&v1::DayViews { day, views, watched_ms, served_bytes }| {
        (Day(day), DailyViews { views, watched_ms, served_bytes })
    });

    let restored = RestoredVideo {
        video: video.id,
        created_ms: request.created_at_ms,
        file_modified_ms: Some(request.file_modified_ms).filter(|ms| *ms > 0),
        views: request.views,
        viewed_ms: Some(request.viewed_at_ms).filter(|ms| *ms > 0),
        owner,
        viewers,
        days: days.collect(),
        media: request.media.map(restored_media),
    };
    Ok((restored, missing_accounts.into_iter().collect()))
}

/// The viewers to give a restored video: those that it had itself, if its folders keep out the
/// others as before. Otherwise it is limited to those who `saw` it.
fn own_viewers(
    view: &View<'_>,
    folder: &FolderPath,
    owner: Option<AccountId>,
    own: Viewers,
    saw: Viewers,
) -> Result<Viewers, Failure> {
    let rules = view.folder_rules()?;
    let is_covered = rules.covering(folder, owner).next().is_some();
    if !is_covered {
        return Ok(saw);
    }
    let Some(before) = saw.as_ref() else { return Ok(saw) };

    let access = VideoAccess { owner, viewers: own, is_confined: false };
    let would_see = rules.viewers(view, &Directory::default(), folder, &access)?;
    Ok(if would_see.is_some_and(|now| now.is_subset(before)) { access.viewers } else { saw })
}

fn restored_media(saved: v1::SavedMedia) -> Box<RestoredMedia> {
    Box::new(RestoredMedia {
        chapters: saved.chapters.iter().map(Into::into).collect(),
        recorded_ms: Some(saved.recorded_at_ms).filter(|ms| *ms > 0),
        recorded_offset_minutes: saved
            .recorded_offset_minutes
            .and_then(|minutes| minutes.try_into().ok()),
        audio: saved.audio.into_iter().map(Into::into).collect(),
    })
}
