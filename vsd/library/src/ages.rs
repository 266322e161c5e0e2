//! Stores the age ratings that videos get from other videos, such as an extra from its film.
//!
//! Only the catalog knows which videos belong together, while each request for a piece is judged by one record. So the age
//! is stored in that record. A new video is listed with its age. After each change, the videos that it can affect are
//! updated, and now and then all of them, in case a node stopped before it got there.

use std::collections::{BTreeMap, BTreeSet};

use tokio::task::block_in_place;
use vs_core::{error::Failure, hash::Hash, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_library::{about::About, naming::VideoFacts};
use vsd_base::boxed;
pub use vsd_core_catalog::videos::ages::AgeCause;
use vsd_core_catalog::videos::ages::OutdatedAges;
use vsd_core_state::meta::{LibraryCommand, table::VideoRecord};
use vsd_meta::Meta;

/// Brings `film_age`, `inherited_age` and the ratings of cuts up to date, if any account has an age limit.
#[boxed]
pub async fn update_ages<'a>(meta: &'a Meta, cause: AgeCause<'a>) -> Result<(), Failure> {
    if !has_age_limits(meta)? {
        return Ok(());
    }

    // A follower may not have the change yet.
    meta.read().await?;
    let (state, catalog) = meta.catalog().await?;
    let OutdatedAges { of_films, inherited, own } = block_in_place(|| catalog.outdated_ages(cause));
    drop(catalog);

    // The age of a lost film becomes an inherited one, so those are stored first.
    for ages in inherited.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::InheritedAgesSet { ages: ages.to_vec() }).await?;
    }
    for ages in of_films.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::FilmAgesSet { ages: ages.to_vec() }).await?;
    }
    for (id, age) in own {
        if let Some(video) = state.view().video(id)? {
            meta.change_as_node(rating_edit(video, age)).await?;
        }
    }
    Ok(())
}

/// Returns the edit that rates a video. Unlike a derived age, that outlasts its source, and is in backups and exports.
fn rating_edit(video: VideoRecord, age: u8) -> LibraryCommand {
    let about =
        About { age_rating: Some(age.to_string()), ..*video.facts.about.unwrap_or_default() };
    LibraryCommand::VideoEdit {
        video: video.id,
        expected_revision: Some(video.revision),
        title: None,
        description: None,
        tags_set: BTreeMap::new(),
        tags_unset: BTreeSet::new(),
        facts: Box::new(VideoFacts { about: about.unless_empty(), ..VideoFacts::default() }),
        basis: None,
        cleared: BTreeSet::new(),
    }
}

/// Runs [`update_ages`] after a change that has succeeded. If it fails, the periodic update catches up.
pub(crate) async fn update_ages_or_warn(meta: &Meta, cause: AgeCause<'_>) {
    if let Err(failure) = update_ages(meta, cause).await {
        tracing::warn!(%failure, "cannot apply age ratings to related videos; will retry");
    }
}

/// Runs [`update_ages_or_warn`] for a video that was just listed.
pub(crate) async fn update_ages_for_new(meta: &Meta, id: VideoId) {
    update_ages_or_warn(meta, AgeCause::Listed(id)).await;
}

/// Returns the `inherited_age` with which a video of this file is to be listed.
pub(crate) async fn age_for_new(
    meta: &Meta,
    video: &VideoRecord,
    sha256: Hash,
) -> Result<Option<u8>, Failure> {
    if !has_age_limits(meta)? {
        return Ok(None);
    }
    let (_, catalog) = meta.catalog().await?;
    Ok(block_in_place(|| catalog.age_for_new(video, sha256)))
}

/// Lists the videos whose ages have to be updated after this one is purged.
pub(crate) async fn heirs_of_age(meta: &Meta, id: VideoId) -> Result<Vec<VideoId>, Failure> {
    if !has_age_limits(meta)? {
        return Ok(Vec::new());
    }
    let (_, catalog) = meta.catalog().await?;
    Ok(block_in_place(|| catalog.heirs_of_age(id)))
}

fn has_age_limits(meta: &Meta) -> Result<bool, Failure> {
    Ok(meta.local().view().accounts()?.iter().any(|account| account.age_limit.is_some()))
}
