//! Equal files in the lists of pages that are not read from the catalog, and the copies that an owner is told of.

use std::collections::HashSet;

use tokio::task::block_in_place;
use vs_core::{error::Failure, id::VideoId};
use vsd_base::boxed;
use vsd_core_catalog::videos::listings::{History, Listings};
use vsd_core_state::access::caller::Caller;

use super::service::Library;
use crate::open_copies::{OpenCopy, recent_open_copies};

/// Which videos a list has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Coverage {
    /// All that the caller sees, so the tile of a file may be on another page of the list.
    All,
    /// Only some, such as the matches of a search. A file keeps its first tile on each page.
    Filtered,
}

impl Library {
    /// Returns those of the ids on one page of a list that get no tile, because an equal file has one.
    #[boxed]
    pub async fn without_own_tile(
        &self,
        caller: &Caller,
        ids: Vec<VideoId>,
        coverage: Coverage,
    ) -> Result<HashSet<VideoId>, Failure> {
        let find = |listings: Listings<'_>| {
            let listings = Listings { page_viewer: Some(caller), ..listings };
            Ok(match coverage {
                Coverage::All => {
                    ids.into_iter().filter(|id| listings.is_behind_equal(*id)).collect()
                }
                Coverage::Filtered => listings.catalog.repeated_files(ids.into_iter()),
            })
        };
        Ok(self.with_listings(caller, &History::new(), find).await?.1)
    }

    /// Lists the recent open copies of the caller's private videos.
    #[boxed]
    pub async fn open_copies(&self, caller: &Caller) -> Result<Vec<OpenCopy>, Failure> {
        let (state, catalog) = self.meta.catalog().await?;
        block_in_place(|| recent_open_copies(&state.view(), &catalog, caller))
    }
}
