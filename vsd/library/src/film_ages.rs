//! Hands the age rating of a film to its copies, parts and extras.
//!
//! Only the catalog knows which videos belong together, while each request for a piece is judged by one record. So the age
//! is stored in that record. This runs after each change that can affect it, and now and then in case a node stopped before
//! it got there. An extra that has no age yet is hidden.

use tokio::task::block_in_place;
use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vsd_base::boxed;
use vsd_core_state::meta::LibraryCommand;
use vsd_meta::Meta;

/// Brings `film_age` of all videos up to date, if any account has an age limit.
#[boxed]
pub async fn update_film_ages(meta: &Meta) -> Result<(), Failure> {
    if meta.local().view().accounts()?.iter().all(|account| account.age_limit.is_none()) {
        return Ok(());
    }

    let (_, catalog) = meta.catalog().await?;
    let outdated = block_in_place(|| catalog.outdated_film_ages());
    drop(catalog);

    for ages in outdated.chunks(PAGE_ITEMS_MAX as usize) {
        meta.change_as_node(LibraryCommand::FilmAgesSet { ages: ages.to_vec() }).await?;
    }
    Ok(())
}
