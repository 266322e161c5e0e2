//! Stores the age ratings that videos get from other videos, such as an extra from its film.
//!
//! Only the catalog knows which videos belong together, while each request for a piece is judged by one record. So the age
//! is stored in that record. This runs after each change that can affect it, and now and then in case a node stopped before
//! it got there. Until then, a video without a rating of its own counts as unrated.

use std::collections::{BTreeMap, BTreeSet};

use tokio::task::block_in_place;
use vs_core::{error::Failure, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_library::{
    about::About,
    naming::{VideoFacts, VideoKind},
};
use vsd_base::boxed;
use vsd_core_state::meta::{LibraryCommand, table::VideoRecord};
use vsd_meta::Meta;

/// Brings `film_age`, `inherited_age` and the ratings of cuts up to date, if any account has an age limit.
#[boxed]
pub async fn update_ages(meta: &Meta) -> Result<(), Failure> {
    if !has_age_limits(meta)? {
        return Ok(());
    }

    let (state, catalog) = meta.catalog().await?;
    let of_films = block_in_place(|| catalog.outdated_film_ages());
    let inherited = block_in_place(|| catalog.outdated_inherited_ages());
    let cuts = block_in_place(|| catalog.outdated_cuts());
    drop(catalog);

    for ages in of_films.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::FilmAgesSet { ages: ages.to_vec() }).await?;
    }
    for ages in inherited.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::InheritedAgesSet { ages: ages.to_vec() }).await?;
    }
    for (cut, age) in cuts {
        if let Some(cut) = state.view().video(cut)? {
            meta.change_as_node(rating_edit(cut, age)).await?;
        }
    }
    Ok(())
}

/// Returns the edit that rates a cut. Unlike a derived age, that outlasts its source, and is in backups and exports.
fn rating_edit(cut: VideoRecord, age: u8) -> LibraryCommand {
    let about = About { age_rating: Some(age.to_string()), ..*cut.facts.about.unwrap_or_default() };
    LibraryCommand::VideoEdit {
        video: cut.id,
        expected_revision: Some(cut.revision),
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
pub(crate) async fn update_ages_or_warn(meta: &Meta) {
    if let Err(failure) = update_ages(meta).await {
        tracing::warn!(%failure, "cannot apply age ratings to related videos; will retry");
    }
}

/// Runs [`update_ages_or_warn`] for a new video, unless it is a clip that gets no age, as most are.
#[boxed]
pub(crate) async fn update_ages_for_new(meta: &Meta, id: VideoId) {
    if may_need_age(meta, id).await.unwrap_or(true) {
        update_ages_or_warn(meta).await;
    }
}

async fn may_need_age(meta: &Meta, id: VideoId) -> Result<bool, Failure> {
    if !has_age_limits(meta)? {
        return Ok(false);
    }

    // A follower may not have the video yet.
    let Some(video) = meta.read().await?.view().video(id)? else { return Ok(false) };
    if video.naming().kind != VideoKind::Clip {
        return Ok(true);
    }
    let (_, catalog) = meta.catalog().await?;
    Ok(block_in_place(|| catalog.has_any_age(id)))
}

fn has_age_limits(meta: &Meta) -> Result<bool, Failure> {
    Ok(meta.local().view().accounts()?.iter().any(|account| account.age_limit.is_some()))
}
