//! Keeps an upload from showing what somebody has hidden: a copy of a private film, or the uncut file of a trimmed video.

use tokio::task::block_in_place;
use vs_core::{error::Failure, feature::Feature, hash::Hash};
use vs_library::naming::VideoKind;
use vs_wire::v1;
use vsd_base::{boxed, system::wall_ms};
use vsd_core_state::{
    access::{audience::Audiences, caller::Caller, visibility::Visibility},
    meta::{
        LibraryCommand, View,
        table::{
            AccountRecord, OnDuplicate, Placed, Principals, Scope, UploadRecord, VideoRecord,
            ViewerId,
            receipts::{ReceiptKey, Received},
            uploads::{Confinement, ListingRules},
        },
    },
};
use vsd_meta::Meta;

use crate::{copies::may_have_copies, videos::audience::seen_by};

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
    Ok(ListingRules {
        leaves_trashed: request.leave_trashed,
        role: highest_scope.map(Scope::lowest_role),
        is_restore: !request.video.is_empty(),
        confinement: None,
    })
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
    let has_own_viewers = upload.access.viewers.is_some() || upload.listing.is_restore;
    let Some(owner) = view.owner(&upload.access)?.filter(|_| !has_own_viewers) else {
        return Ok(());
    };
    if !view.upgrade()?.supports(Feature::ListingRules) {
        return Ok(());
    }

    let is_routine = upload.listing.leaves_trashed || upload.on_duplicate == OnDuplicate::Leave;
    let confinement = if is_routine && was_trimmed(&view, &owner, sha256)? {
        Some(Confinement::Uncut)
    } else {
        viewers_of_film(meta, owner, &upload.to_video()).await?.map(Confinement::AsFilm)
    };

    if confinement != upload.listing.confinement {
        let rules = ListingRules { confinement, ..upload.listing.clone() };
        meta.change_as_node(LibraryCommand::ListingRulesSet { upload: upload.id, rules }).await?;
    }
    Ok(())
}

/// Whether a video of this account had these bytes, and has others now. The trash may have purged them long ago.
fn was_trimmed(view: &View<'_>, owner: &AccountRecord, sha256: Hash) -> Result<bool, Failure> {
    let Some(Received::File { video, .. }) =
        view.received(ViewerId::of(owner), ReceiptKey::File(sha256))?
    else {
        return Ok(false);
    };
    Ok(view.video(video)?.is_some_and(|video| video.facts.replaced_ms.is_some()))
}

/// Returns the viewers that a new video needs in order to be no more open than its film. Only a film that the uploader
/// sees counts, so that the upload reveals no other.
async fn viewers_of_film(
    meta: &Meta,
    owner: AccountRecord,
    video: &VideoRecord,
) -> Result<Option<Principals>, Failure> {
    let kind = video.naming().kind;
    if kind != VideoKind::Extra && !may_have_copies(kind, video.tags.keys()) {
        return Ok(None);
    }

    let (state, catalog) = meta.catalog().await?;
    block_in_place(|| {
        let view = state.view();
        let visibility = Visibility::new(&view, &Caller::looking_as(owner))?;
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
            "it is private, since the library has more of it that fewer people see"
        }
        Some(Confinement::Uncut) => {
            "it is private, since it is the uncut file of a video that was trimmed"
        }
        None => return Ok(None),
    };
    Ok(Some(format!("{what}; it is seen by {}", seen_by(&Audiences::new(view, wall_ms())?, video))))
}
