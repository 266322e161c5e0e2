//! Keeps an upload from showing what somebody has hidden: a copy of a private film, or the uncut file of a trimmed video.

use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    feature::Feature,
    hash::Hash,
    id::{UploadId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::naming::VideoKind;
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, visibility::Visibility},
    meta::{
        LibraryCommand, View,
        table::{
            AssetRecord, OnDuplicate, Placed, Principals, Scope, UploadRecord, VideoRecord,
            ViewerId,
            receipts::{ReceiptKey, Received},
            uploads::{Confinement, ListingRules},
            videos::folder_in,
        },
    },
};
use vsd_meta::Meta;

use crate::{copies::may_have_copies, seen_by::seen_by};

/// Returns the rules of a new upload, without a confinement.
pub(super) fn rules_for(
    view: &View<'_>,
    caller: &Caller,
    request: &v1::BeginRequest,
) -> Result<ListingRules, Failure> {
    if !view.upgrade()?.supports(Feature::ListingRules) {
        return Ok(ListingRules::default());
    }

    // A node that forwards a request has all scopes, but its caller may not.
    let highest_scope = [Scope::Operate, Scope::Edit]
        .into_iter()
        .find(|scope| caller.holder().is_some() && caller.has(*scope));
    let is_recognised = view.upgrade()?.supports(Feature::ExportedIds);
    let exported = if is_recognised { exported_video(view, caller, request)? } else { None };
    Ok(ListingRules {
        leaves_trashed: request.leave_trashed,
        role: highest_scope.map(Scope::lowest_role),
        is_restore: !request.video.is_empty(),
        confinement: None,
        same_as: exported.map(|(video, _)| video),
    })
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
        Failure::new(ErrorCode::Invalid, format!("`{}` is not a video's id", request.same_as))
    })?;
    let Ok(offered) = vs_wire::hash_from_wire(&request.sha256) else { return Ok(None) };

    let visibility = Visibility::new(view, caller)?;
    if !view.video(id)?.is_some_and(|video| visibility.sees(&video)) {
        return Ok(None);
    }
    Ok(view.reusable_asset_of(id, &offered)?.map(|asset| (id, asset)))
}

/// Decides whether an upload whose bytes have all arrived becomes a private video, and stores that.
#[boxed]
pub(crate) async fn confine(
    meta: &Meta,
    upload: &UploadRecord,
    sha256: Hash,
) -> Result<(), Failure> {
    let state = meta.local();
    let view = state.view();
    let Some(uploader) = &uploader_to_confine(&view, upload)? else { return Ok(()) };
    let visibility = Visibility::new(&view, uploader)?;
    let is_routine = upload.on_duplicate == OnDuplicate::Leave
        || (upload.listing.leaves_trashed && upload.on_duplicate != OnDuplicate::New);
    let confinement = if is_routine && was_trimmed(&view, &visibility, sha256)? {
        Some(Confinement::Uncut)
    } else if is_routine
        && let Some(viewers) = viewers_of_same_file(&view, &visibility, upload, sha256)?
    {
        Some(Confinement::AsFilm(viewers))
    } else {
        viewers_of_film(meta, uploader, &upload.to_video()).await?.map(Confinement::AsFilm)
    };

    if confinement != upload.listing.confinement {
        let rules = ListingRules { confinement, ..upload.listing.clone() };
        meta.change_as_node(LibraryCommand::ListingRulesSet { upload: upload.id, rules }).await?;
    }
    Ok(())
}

/// Makes an upload private that is about to become a video, if its film was narrowed since [`confine`].
pub(super) async fn confine_again(meta: &Meta, id: UploadId) -> Result<(), Failure> {
    let state = meta.local();
    let view = state.view();
    let Some(upload) = view.upload(id)? else { return Ok(()) };
    if upload.listing.confinement.is_some() || view.video(upload.video)?.is_some() {
        return Ok(());
    }

    if let Some(uploader) = uploader_to_confine(&view, &upload)?
        && let Some(viewers) = viewers_of_film(meta, &uploader, &upload.to_video()).await?
    {
        let rules =
            ListingRules { confinement: Some(Confinement::AsFilm(viewers)), ..upload.listing };
        meta.change_as_node(LibraryCommand::ListingRulesSet { upload: id, rules }).await?;
    }
    Ok(())
}

/// Returns `None` for an upload that has viewers of its own, and for a library that confines no uploads.
fn uploader_to_confine(view: &View<'_>, upload: &UploadRecord) -> Result<Option<Caller>, Failure> {
    let has_own_viewers = upload.access.viewers.is_some() || upload.listing.is_restore;
    if has_own_viewers || !view.upgrade()?.supports(Feature::ListingRules) {
        return Ok(None);
    }
    Ok(view.owner(&upload.access)?.map(Caller::looking_as))
}

/// Whether a video that the uploader sees had these bytes, and has others now. The trash may have purged them long ago.
fn was_trimmed(view: &View<'_>, visibility: &Visibility, sha256: Hash) -> Result<bool, Failure> {
    for account in view.accounts()? {
        if let Some(Received::File { video, .. }) =
            view.received(ViewerId::of(&account), ReceiptKey::File(sha256))?
            && view
                .video(video)?
                .is_some_and(|video| video.facts.replaced_ms.is_some() && visibility.sees(&video))
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Returns the viewers that keep a new video as hidden as another account has made the same file, by viewers or the trash.
fn viewers_of_same_file(
    view: &View<'_>,
    visibility: &Visibility,
    upload: &UploadRecord,
    sha256: Hash,
) -> Result<Option<Principals>, Failure> {
    let Some(asset) = view.asset_with_content(&sha256, &upload.options)? else { return Ok(None) };
    let mut others = view.videos_of(asset.id, PAGE_ITEMS_MAX)?;
    others.retain(|other| other.access.owner != upload.access.owner && visibility.sees(other));
    let Some(other) = others.iter().min_by_key(|other| other.trashed.is_some()) else {
        return Ok(None);
    };
    if other.trashed.is_some() {
        return Ok(Some(Principals::new()));
    }

    let audiences = Audiences::new(view, wall_ms())?;
    let own_folder = folder_in(&upload.tags);
    let other_folder = other.folder();
    let bound = Placed::new(other, &other_folder);
    if audiences.of(bound).is_open {
        return Ok(None);
    }
    Ok(audiences.confining_viewers(
        view,
        Placed::unrated(upload.video, &own_folder, &upload.access),
        &[bound],
    )?)
}

fn is_uncut_file(view: &View<'_>, upload: &UploadRecord) -> Result<bool, Failure> {
    let sha256 = view.asset(upload.asset)?.and_then(|asset| asset.sha256);
    let Some((owner, sha256)) = view.owner(&upload.access)?.zip(sha256) else { return Ok(false) };
    was_trimmed(view, &Visibility::new(view, &Caller::looking_as(owner))?, sha256)
}

/// Returns the viewers that a new video needs in order to be no more open than its film. Only a film that the uploader
/// sees counts, so that the upload reveals no other.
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
    let what = match &upload.listing.confinement {
        _ if session.restored && view.security()?.is_some() => "it has come back from the trash",
        _ if session.deduplicated && !session.is_added => return Ok(None),
        Some(Confinement::AsFilm(_)) => {
            "it is private, since it is a copy or an extra of a video that fewer people see"
        }
        Some(Confinement::Uncut) => {
            "it is private, since it is the uncut file of a video that was trimmed"
        }
        None if is_uncut_file(view, upload)? => "it is the uncut file of a video that was trimmed",
        None => return Ok(None),
    };
    Ok(Some(format!("{what}; it is seen by {}", seen_by(&Audiences::new(view, wall_ms())?, video))))
}
