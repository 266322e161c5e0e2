//! Stores the age ratings that videos get from other videos, such as an extra from its film.
//!
//! Only the catalog knows which videos belong together, while each request for a piece is judged by one record. So the age
//! is stored in that record. This runs after each change that can affect it, and now and then in case a node stopped before
//! it got there. Until then, a video without a rating of its own counts as unrated.

use tokio::task::block_in_place;
use vs_core::{error::Failure, feature::Feature, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_library::naming::VideoKind;
use vsd_base::boxed;
use vsd_core_state::meta::LibraryCommand;
use vsd_meta::Meta;

/// Brings `film_age` and `inherited_age` of all videos up to date, if any account has an age limit.
#[boxed]
pub async fn update_ages(meta: &Meta) -> Result<(), Failure> {
    if !has_age_limits(meta)? {
        return Ok(());
    }

    let (state, catalog) = meta.catalog().await?;
    let of_films = block_in_place(|| catalog.outdated_film_ages());
    let mut inherited = Vec::new();
    if state.view().upgrade()?.supports(Feature::UnratedFolders) {
        inherited = block_in_place(|| catalog.outdated_inherited_ages());
    }
    drop(catalog);

    for ages in of_films.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::FilmAgesSet { ages: ages.to_vec() }).await?;
    }
    for ages in inherited.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::InheritedAgesSet { ages: ages.to_vec() }).await?;
    }
    Ok(())
}

/// Runs [`update_ages`] after a change that has succeeded. If it fails, the periodic update catches up.
pub(crate) async fn update_ages_or_warn(meta: &Meta) {
    if let Err(failure) = update_ages(meta).await {
        tracing::warn!(%failure, "age ratings have not reached related videos yet; will retry");
    }
}

/// Runs [`update_ages`] for a new video, unless it is a clip that gets no rating, as most are.
pub(crate) async fn update_ages_for_new(meta: &Meta, id: VideoId) -> Result<(), Failure> {
    let Some(video) = meta.local().view().video(id)? else { return Ok(()) };
    if !has_age_limits(meta)? {
        return Ok(());
    }

    if video.naming().kind == VideoKind::Clip {
        let (_, catalog) = meta.catalog().await?;
        if block_in_place(|| catalog.minimum_age(id)).is_none() {
            return Ok(());
        }
    }
    update_ages(meta).await
}

fn has_age_limits(meta: &Meta) -> Result<bool, Failure> {
    Ok(meta.local().view().accounts()?.iter().any(|account| account.age_limit.is_some()))
}
