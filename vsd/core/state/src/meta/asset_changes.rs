//! Which assets the latest log entries have changed. With it, background work looks only at those.
//!
//! It is kept in memory beside the state, and is not replicated. Work that has fallen behind its
//! oldest change looks at all assets instead, as it does after a start.

use std::collections::{BTreeSet, VecDeque};

use vs_core::id::{AssetId, VideoId};

use super::{
    kv::TableError,
    table::{
        assets::Assets,
        parts::{MisplacedRows, Parts},
        renditions::Encodings,
        videos::{ByAsset, Videos},
    },
    table_def::{KeyPart, TableDef},
    view::View,
};

/// The most changes that are kept. Each takes 32 bytes.
const CHANGES_MAX: usize = 65_536;

/// The changes since some index of the log.
#[derive(Clone, Debug, Default)]
pub struct AssetChanges {
    /// All changes of later entries are here.
    complete_after: u64,
    /// With the index of each, oldest first.
    changes: VecDeque<(u64, Changed)>,
}

/// What a changed key belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Changed {
    Asset(AssetId),
    Video(VideoId),
}

/// The assets and videos that some entries have changed.
#[derive(Debug)]
pub struct ChangeSet(BTreeSet<Changed>);

impl Changed {
    fn of(key: &[u8]) -> Option<Self> {
        let (tag, mut id) = key.split_first()?;
        match *tag {
            Videos::TAG => VideoId::deser_key(&mut id).map(Self::Video),
            Assets::TAG | Parts::TAG | MisplacedRows::TAG | Encodings::TAG | ByAsset::TAG => {
                AssetId::deser_key(&mut id).map(Self::Asset)
            }
            _ => None,
        }
    }
}

impl AssetChanges {
    /// For a state that has applied the log up to this index.
    #[must_use]
    pub fn new(applied: u64) -> Self {
        Self { complete_after: applied, changes: VecDeque::new() }
    }

    /// Adds the keys that were written or deleted by the entries up to `index`.
    pub fn record<'a>(&mut self, index: u64, keys: impl IntoIterator<Item = &'a Vec<u8>>) {
        for changed in keys.into_iter().filter_map(|key| Changed::of(key)) {
            if self.changes.back() == Some(&(index, changed)) {
                continue;
            }
            if self.changes.len() == CHANGES_MAX
                && let Some((oldest, _)) = self.changes.pop_front()
            {
                self.complete_after = oldest;
            }
            self.changes.push_back((index, changed));
        }
    }

    /// What the entries after this index have changed. `None` if that is no longer known.
    #[must_use]
    pub fn after(&self, index: u64) -> Option<ChangeSet> {
        let later = self.changes.iter().rev().take_while(|(at, _)| *at > index);
        (index >= self.complete_after).then(|| ChangeSet(later.map(|(_, it)| *it).collect()))
    }
}

impl ChangeSet {
    /// The assets that have changed, or of which a video has.
    ///
    /// # Errors
    /// When the tables cannot be read.
    pub fn assets(self, view: View<'_>) -> Result<BTreeSet<AssetId>, TableError> {
        let mut assets = BTreeSet::new();
        for changed in self.0 {
            // A video that has left its asset has changed that asset's row in `ByAsset` too.
            assets.extend(match changed {
                Changed::Asset(asset) => Some(asset),
                Changed::Video(video) => view.video(video)?.map(|video| video.asset),
            });
        }
        Ok(assets)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        meta::Command,
        testing::{TestMeta, video_id},
    };

    #[test]
    fn a_change_of_a_video_names_its_asset_and_a_tick_names_none() {
        let mut meta = TestMeta::new();
        meta.upload(1, 1);
        meta.upload(2, 2);
        let second = meta.view().video(video_id(2)).expect("readable").expect("listed").asset;

        for command in [
            Command::ViewsAdd { counts: [(video_id(2), 1)].into() },
            Command::VideoTrash { video: video_id(2) },
            Command::VideoPurge { video: video_id(2) },
        ] {
            let before = meta.index;
            meta.run(command);
            let changed = meta.changes.after(before).expect("known").assets(meta.view());
            assert_eq!(changed, Ok([second].into()));
        }

        let before = meta.index;
        meta.advance_ms(5_000);
        assert_eq!(meta.changes.after(before).expect("known").assets(meta.view()), Ok([].into()));
    }

    #[test]
    fn a_reader_that_has_fallen_behind_is_told_so() {
        let key = crate::meta::table_def::key::<Assets>(&AssetId(1));
        let mut changes = AssetChanges::new(10);
        assert!(changes.after(9).is_none() && changes.after(10).is_some());

        for index in (11..).take(CHANGES_MAX + 1) {
            changes.record(index, [&key]);
        }
        assert!(changes.after(10).is_none() && changes.after(11).is_some());
    }
}
