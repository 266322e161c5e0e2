//! Adds up what the videos of a folder take, and what deleting them would free.
//!
//! Invariant: bytes that several videos share count once in each sum, so the parts may add up to more than the total.

use std::collections::{BTreeMap, HashMap};

use vs_core::id::{AccountId, AssetId};
use vs_library::folder::FolderPath;

use super::listings::Listings;

/// The videos of a folder that one sum is of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FolderPart<'a> {
    /// Those in a subfolder with this name, or below it.
    Subfolder(&'a str),
    /// Those in the folder itself.
    Own,
    /// Those in the trash that were anywhere in it.
    Trash,
    Total,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SpaceUsed {
    pub videos: u64,
    pub logical_bytes: u64,
    /// On the nodes, with replicas and parity.
    pub physical_bytes: u64,
    pub tier_bytes: u64,
    /// The part of `physical_bytes` that no other video needs.
    pub freed_bytes: u64,
}

/// The videos and packs of one part.
#[derive(Debug, Default)]
struct Holders {
    videos: u64,
    by_asset: HashMap<AssetId, u32>,
}

impl<'a> Listings<'a> {
    /// Sums up each part of a folder that has anything. Kept files count if they are this account's, or the caller sees all.
    #[must_use]
    pub fn disk_usage(
        &self,
        folder: &FolderPath,
        account: Option<AccountId>,
    ) -> BTreeMap<FolderPart<'a>, SpaceUsed> {
        let videos = self.catalog.candidates(self.visibility, None);
        let videos = videos
            .filter(|video| self.visibility.sees_placed(video.placed()))
            .map(|video| (&video.folder, video.trashed_at, video.asset, true));
        let packs = self.catalog.packs();
        let packs = packs
            .filter(|pack| self.visibility.sees_everything() || pack.owner == account)
            .map(|pack| (&pack.folder, pack.trashed_at, pack.asset, false));

        let mut parts = BTreeMap::from([(FolderPart::Total, Holders::default())]);
        for (place, trashed_at, asset, is_video) in videos.chain(packs) {
            let part = match folder.way_to(place) {
                None => continue,
                Some(_) if trashed_at.is_some() => FolderPart::Trash,
                Some("") => FolderPart::Own,
                Some(way) => FolderPart::Subfolder(way.split('/').next().unwrap_or(way)),
            };
            for part in [part, FolderPart::Total] {
                let holders = parts.entry(part).or_default();
                holders.videos += u64::from(is_video);
                *holders.by_asset.entry(asset).or_default() += 1;
            }
        }
        parts.into_iter().map(|(part, holders)| (part, self.space_of(&holders))).collect()
    }

    fn space_of(&self, holders: &Holders) -> SpaceUsed {
        let mut space = SpaceUsed { videos: holders.videos, ..SpaceUsed::default() };
        for (id, count) in &holders.by_asset {
            let Some(asset) = self.catalog.asset(*id) else { continue };
            space.logical_bytes += asset.logical_bytes;
            space.physical_bytes += asset.physical_bytes;
            space.tier_bytes += asset.tiering.as_ref().map_or(0, |tiering| tiering.bytes);

            let usage = self.catalog.usage(*id);
            if usage.listed + usage.trashed == *count {
                space.freed_bytes += asset.physical_bytes;
            }
        }
        space
    }
}
