//! Keeps an upload from showing what somebody has hidden: a file that was trashed, trimmed or purged, or a
//! copy of a private video.
//!
//! Invariant: only the videos that the uploader sees count, so that an upload reveals no other.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{UploadId, VideoId},
};
use vs_library::naming::VideoKind;
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, visibility::Visibility},
    meta::{
        LibraryCommand, View,
        table::{
            AssetRecord, Placed, Principals, Scope, UploadPhase, UploadRecord, VideoRecord,
            receipts::ReceiptKey,
            uploads::{Confinement, ListingRules},
        },
    },
};
use vsd_meta::Meta;

use crate::{ages::age_for_new, copies::may_have_copies, seen_by::seen_by};

/// Returns the rules of a new upload, without a confinement. `exported` is the result of [`exported_video`].
pub(super) fn rules_for(
    caller: &Caller,
    request: &v1::BeginRequest,
    exported: Option<VideoId>,
) -> ListingRules {
    // A node that forwards a request has all scopes, but its caller may not.
    let highest_scope = [Scope::Operate, Scope::Edit]
        .into_iter()
        .find(|scope| caller.holder().is_some() && caller.has(*scope));
    ListingRules {
        leaves_trashed: request.leave_trashed,
        role: highest_scope.map(Scope::lowest_role),
        is_restore: !request.video.is_empty(),
        confinement: None,
        same_as: exported,
        restores_trashed: request.restore_trashed,
        inherited_age: None,
        path: None,
    }
}

/// Returns the video that the request says its file was exported from, with its asset, if that has
/// the offered hash. A video that is hidden from the caller is ignored like one that does not exist.
pub(super) fn exported_video(
    view: &View<'_>,
    caller: &Caller,
    request: &v1::BeginRequest,
) -> Result<Option<(VideoId, AssetRecord)>, Failure> {
    // Any other upload would restore or hide the video, which the caller may only see.
    let leaves_video =
        request.on_duplicate() == v1::OnDuplicate::Leave && request.repairs.is_empty();
    if request.same_as.is_empty() || !leaves_video {
        return Ok(None);
    }

    let id = request.same_as.parse().map_err(|_| {
        Failure::new(ErrorCode::Invalid, format!("invalid video id `{}`", request.same_as))
    })?;
    let Ok(offered) = vs_wire::hash_from_wire(&request.sha256) else { return Ok(None) };

    let visibility = Visibility::new(view, caller)?;
    if !view.video(id)?.is_some_and(|video| visibility.sees(&video)) {
        return Ok(None);
    }
    Ok(view.reusable_asset_of(id, &offered)?.map(|asset| (id, asset)))
}

/// Stores who may see the video of an upload whose bytes have all arrived.
#[boxed]
pub(crate) async fn confine(
    meta: &Meta,
    upload: &UploadRecord,
    sha256: Hash,
) -> Result<(), Failure> {
    let rules = rules_for_file(meta, &upload.to_video(), &upload.listing, sha256).await?;
    store_rules(meta, upload, rules).await
}

/// Decides whether a new video of this file is private, and from which age on it may be seen.
#[boxed]
pub(super) async fn rules_for_file(
    meta: &Meta,
    video: &VideoRecord,
    rules: &ListingRules,
    sha256: Hash,
) -> Result<ListingRules, Failure> {
    let mut rules =
        ListingRules { inherited_age: age_for_new(meta, video, sha256).await?, ..rules.clone() };

    let uploader = uploader_to_confine(&meta.local().view(), video, &rules)?;
    if let Some(uploader) = &uploader {
        rules.confinement = match confinement_of_file(meta, uploader, video, sha256).await? {
            Some(confinement) => Some(confinement),
            None => viewers_of_film(meta, uploader, video).await?.map(Confinement::AsFilm),
        };
    }
    Ok(rules)
}

/// Narrows the rules of an upload that is about to become a video, if its film was narrowed or rated since [`confine`].
pub(super) async fn confine_again(meta: &Meta, id: UploadId) -> Result<(), Failure> {
    let state = meta.local();
    let view = state.view();
    let Some(upload) = view.upload(id)? else { return Ok(()) };
    let UploadPhase::Received { sha256, .. } = upload.phase else { return Ok(()) };

    let video = upload.to_video();
    let mut rules = upload.listing.clone();
    rules.inherited_age = rules.inherited_age.max(age_for_new(meta, &video, sha256).await?);
    if rules.confinement.is_none()
        && let Some(uploader) = uploader_to_confine(&view, &video, &rules)?
    {
        rules.confinement =
            viewers_of_film(meta, &uploader, &video).await?.map(Confinement::AsFilm);
    }
    store_rules(meta, &upload, rules).await
}

async fn store_rules(
    meta: &Meta,
    upload: &UploadRecord,
    rules: ListingRules,
) -> Result<(), Failure> {
    if rules != upload.listing {
        meta.change_as_node(LibraryCommand::ListingRulesSet { upload: upload.id, rules }).await?;
    }
    Ok(())
}

/// Returns `None` for an upload that has viewers of its own.
fn uploader_to_confine(
    view: &View<'_>,
    video: &VideoRecord,
    rules: &ListingRules,
) -> Result<Option<Caller>, Failure> {
    if video.access.viewers.is_some() || rules.is_restore {
        return Ok(None);
    }
    if view.security()?.is_none() {
        return Ok(Some(Caller::AuthDisabled));
    }
    Ok(view.owner(&video.access)?.map(Caller::looking_as))
}

/// Whether a video that the uploader sees had these bytes, and has others now. The trash may have purged them long ago.
fn was_trimmed(view: &View<'_>, visibility: &Visibility, sha256: Hash) -> Result<bool, Failure> {
    for id in view.videos_received_from(sha256)? {
        if let Some(video) = view.video(id)?
            && video.facts.replaced_ms.is_some()
            && visibility.sees(&video)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Whether a video with these bytes was purged. Only an uploader who sees everything learns that of another account's video.
fn was_purged(
    view: &View<'_>,
    visibility: &Visibility,
    new: &VideoRecord,
    sha256: Hash,
) -> Result<bool, Failure> {
    let key = ReceiptKey::Purged(sha256);
    if visibility.sees_everything() {
        return Ok(!view.received_by_anyone(key)?.is_empty());
    }
    Ok(view.received(view.receipt_owner(&new.access)?, key)?.is_some())
}

/// Whether an upload with these bytes is the uncut file of a video that its uploader sees.
pub(crate) fn is_uncut_file(
    view: &View<'_>,
    upload: &UploadRecord,
    sha256: Hash,
) -> Result<bool, Failure> {
    let Some(owner) = view.owner(&upload.access)? else { return Ok(false) };
    was_trimmed(view, &Visibility::new(view, &Caller::looking_as(owner))?, sha256)
}

/// Returns how to keep a new video as hidden as the other videos of its file are.
async fn confinement_of_file(
    meta: &Meta,
    uploader: &Caller,
    new: &VideoRecord,
    sha256: Hash,
) -> Result<Option<Confinement>, Failure> {
    let (state, catalog) = meta.catalog().await?;
    let view = state.view();
    let visibility = Visibility::new(&view, uploader)?;
    if was_trimmed(&view, &visibility, sha256)? {
        return Ok(Some(Confinement::Uncut));
    }

    let mut equals = Vec::from_iter(catalog.videos_of_file(sha256).map(|video| video.placed()));
    equals.retain(|video| visibility.sees_placed(*video));
    if equals.iter().any(|video| video.is_trashed) {
        return Ok(Some(Confinement::Trashed));
    }
    if was_purged(&view, &visibility, new, sha256)? {
        return Ok(Some(Confinement::Purged));
    }

    // Whoever uploads their own private video a second time means to.
    equals.retain(|video| video.access.owner != new.access.owner);
    if equals.is_empty() {
        return Ok(None);
    }
    let audiences = Audiences::new(&view, wall_ms())?;
    equals.retain(|video| !audiences.of(*video).is_open);

    let folder = new.folder();
    let new = Placed::unrated(new.id, &folder, &new.access);
    Ok(audiences.confining_viewers(&view, new, &equals)?.map(Confinement::AsFilm))
}

/// Returns the viewers that a new video needs in order to be no more open than its film.
async fn viewers_of_film(
    meta: &Meta,
    uploader: &Caller,
    video: &VideoRecord,
) -> Result<Option<Principals>, Failure> {
    let kind = video.naming().kind;
    if kind != VideoKind::Extra && !may_have_copies(kind, video.tags.keys()) {
        return Ok(None);
    }

    let (state, catalog) = meta.catalog().await?;
    block_in_place(|| {
        let view = state.view();
        let visibility = Visibility::new(&view, uploader)?;
        let mut films =
            Vec::from_iter(catalog.works_of(video).into_iter().map(|film| film.placed()));
        films.retain(|film| visibility.sees_placed(*film));

        // People trash a film before they upload a better copy of it.
        if films.iter().any(|film| !film.is_trashed) {
            films.retain(|film| !film.is_trashed);
        }
        if films.is_empty() {
            return Ok(None);
        }
        Ok(Audiences::new(&view, wall_ms())?.confining_viewers(
            &view,
            Placed::new(video, &video.folder()),
            &films,
        )?)
    })
}

/// Tells the uploader if the video has come back from the trash, or is private although the upload was not.
pub(super) fn notice(
    view: &View<'_>,
    upload: &UploadRecord,
    session: &v1::Session,
    video: &VideoRecord,
) -> Result<Option<String>, Failure> {
    let has_accounts = view.security()?.is_some();
    let is_private = video.access.viewers.is_some();
    let is_as_it_was = upload.listing.restores_trashed || upload.listing.is_restore;

    let what = match &upload.listing.confinement {
        _ if session.restored && is_private && !is_as_it_was => {
            "it was restored from the trash, as a private video without its links"
        }
        _ if session.restored && has_accounts => "it was restored from the trash",
        _ if session.deduplicated && !session.is_added => return Ok(None),
        Some(confinement) => explain_confinement(confinement),
        None if is_private && !has_accounts && !upload.listing.is_restore => {
            "it is marked as private"
        }
        None => return Ok(None),
    };

    if !has_accounts {
        return Ok(Some(format!("{what}; that holds only once the library has accounts")));
    }
    Ok(Some(format!(
        "{what}; it is visible to {}",
        seen_by(&Audiences::new(view, wall_ms())?, video)
    )))
}

/// Says why a new video is private although its upload was not.
pub(crate) fn explain_confinement(confinement: &Confinement) -> &'static str {
    match confinement {
        Confinement::AsFilm(_) => {
            "it is private because it is a copy or an extra of a more restricted video"
        }
        Confinement::Uncut => "it is private because it is the uncut file of a trimmed video",
        Confinement::Trashed => "it is private because a video with the same file is in the trash",
        Confinement::Purged => "it is private because a video with the same file was purged",
    }
}
