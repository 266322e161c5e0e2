//! How many files each uploaded folder has lost, so that a restored or extracted folder does not pass for complete.

use std::collections::BTreeMap;

use vs_core::{error::Failure, limit::PAGE_ITEMS_MAX};
use vs_export::tables::{GAPS, SavedGap};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_core_state::meta::{
    FilesCommand, View,
    merge::Relation,
    table::{VideoAccess, gaps::Gap},
};

use super::plan::{Planner, Table, after_videos, cursor_of, page_of, saved_row};

pub(super) struct Gaps;

impl Table for Gaps {
    fn describe(&self) -> v1::BackupTable {
        after_videos(GAPS)
    }

    /// The files of videos in the trash are counted too, since a restore leaves those out.
    fn save(&self, view: &View<'_>, page_token: &str, _: u64) -> Result<v1::SavedRows, Failure> {
        let purged = view.gaps_below(&FolderPath::default())?.into_iter().map(|gap| (gap, false));
        let trashed = view.gaps_in_trash()?.into_iter().map(|gap| (gap, true));

        let mut by_key = BTreeMap::new();
        for (Gap { folder, owner, files }, is_trashed) in purged.chain(trashed) {
            let owner = view.owner(&VideoAccess { owner, ..VideoAccess::default() })?;
            let owner = owner.map(|account| account.name).unwrap_or_default();
            let new = SavedGap { folder: folder.as_str().to_owned(), owner, trashed: 0, purged: 0 };

            let saved = by_key.entry(new.key()).or_insert(new);
            if is_trashed {
                saved.trashed += files;
            } else {
                saved.purged += files;
            }
        }

        let after: Option<String> = cursor_of(page_token)?;
        let later =
            by_key.into_iter().filter(|(key, _)| after.as_ref().is_none_or(|after| key > after));
        let rows = Vec::from_iter(
            later.take(PAGE_ITEMS_MAX as usize).map(|(key, gap)| saved_row(key, &gap)),
        );
        let next = rows.get(PAGE_ITEMS_MAX as usize - 1).map(|row| row.key.clone());
        Ok(page_of(rows, next))
    }

    /// The library that the backup is of counts its own gaps, and knows which of them were accepted since.
    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        let is_new_here = matches!(planner.baseline.relation, Relation::Unrelated { .. });
        if !is_new_here || planner.baseline.is_merged {
            return Ok(());
        }

        let present = planner.view.gaps_below(&FolderPath::default())?;
        let present = BTreeMap::from_iter(
            present.into_iter().map(|gap| ((gap.folder, gap.owner), gap.files)),
        );
        let mut gaps = Vec::new();
        for saved in planner.values::<SavedGap>()? {
            let place = (FolderPath::of_tag(&saved.folder), planner.ids.account(&saved.owner));
            let files = saved.trashed.saturating_add(saved.purged);
            if present.get(&place).is_none_or(|known| *known < files) {
                gaps.push(Gap { folder: place.0, owner: place.1, files });
            }
        }

        for page in gaps.chunks(PAGE_ITEMS_MAX as usize) {
            planner
                .fill("the counts of removed files", FilesCommand::GapsSet { gaps: page.to_vec() });
        }
        Ok(())
    }
}
