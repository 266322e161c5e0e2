//! Finds the video or the pack that has the bytes of a file.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use vs_core::{bucket::Place, error::Failure, hash::Hash, id::VideoId};
use vs_library::kept::{Extent, KeptFile};
use vs_wire::v1::FileState;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        View,
        table::{
            AssetRecord, VideoRecord, backup_targets::name_of_place, notes::KnownBackup,
            stamps::RowId,
        },
    },
};

use crate::videos::{find::asset_of, packs::StoredFile};

/// A video or a pack that the caller knows of.
#[derive(Debug)]
pub(super) struct Holder {
    pub(super) record: VideoRecord,
    pub(super) asset: AssetRecord,
    /// Where its original has each file, as far as the caller is told.
    extents: BTreeMap<Hash, Extent>,
    names: BTreeSet<String>,
    pub(super) backups: Vec<IndependentBackup>,
}

/// A backup that has passed its last check, and shares no disk and no bucket with the library.
#[derive(Debug)]
pub(super) struct IndependentBackup {
    pub(super) name: String,
    /// `None` for a folder.
    bucket: Option<String>,
}

pub(super) enum Lookup {
    Found(Arc<Holder>, Extent),
    /// Why there is nothing to read, with a note for the user.
    Absent(FileState, &'static str),
}

/// Looks files up for one caller. It loads each holder once, since a pack holds a thousand files.
pub(super) struct Finder<'a> {
    view: View<'a>,
    catalog: &'a Catalog,
    caller: &'a Caller,
    visibility: Visibility,
    backups: Vec<KnownBackup>,
    holders: BTreeMap<VideoId, Option<Arc<Holder>>>,
}

impl<'a> Finder<'a> {
    pub(super) fn new(
        view: View<'a>,
        catalog: &'a Catalog,
        caller: &'a Caller,
    ) -> Result<Self, Failure> {
        let mut backups = view.notes()?.backups;
        backups.retain(|backup| {
            backup.all_read_ms.is_some() && !backup.is_on_own_disk && !backup.is_disk_unknown
        });

        let visibility = Visibility::new(&view, caller)?;
        Ok(Self { view, catalog, caller, visibility, backups, holders: BTreeMap::new() })
    }

    pub(super) fn look_up(&mut self, sha256: Hash, name: &str) -> Result<Lookup, Failure> {
        let catalog = self.catalog;
        let whole = self.load_all(catalog.videos_of_file(sha256).map(|video| video.id))?;
        let parts = self.load_all(catalog.kept.with_part(sha256))?;
        let with_extent =
            |holder: &Arc<Holder>| Some((holder.clone(), *holder.extents.get(&sha256)?));
        let found = Vec::from_iter(whole.iter().chain(&parts).filter_map(with_extent));

        // Only an uploader vouches for the parts of a video, so those come last.
        let rank = |(holder, extent): &(Arc<Holder>, Extent)| {
            (
                holder.record.trashed.is_some(),
                holder.asset.damaged,
                holder.is_claim(extent),
                Reverse(holder.backups.len()),
            )
        };
        Ok(match found.into_iter().min_by_key(rank) {
            Some((holder, extent)) => Lookup::Found(holder, extent),
            None if whole.iter().any(|holder| holder.asset.sha256 == Some(sha256)) => {
                Lookup::Absent(FileState::Missing, "only its tracks were kept")
            }
            None if self.has_name(name)? => Lookup::Absent(FileState::Different, ""),
            None => Lookup::Absent(FileState::Missing, ""),
        })
    }

    fn has_name(&mut self, name: &str) -> Result<bool, Failure> {
        let catalog = self.catalog;
        for id in catalog.kept.with_name(name) {
            if self
                .load(id)?
                .is_some_and(|it| it.record.trashed.is_none() && it.names.contains(name))
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    fn load_all(
        &mut self,
        ids: impl Iterator<Item = VideoId>,
    ) -> Result<Vec<Arc<Holder>>, Failure> {
        ids.filter_map(|id| self.load(id).transpose()).collect()
    }

    /// Returns `None` for a record that the caller must not learn of.
    fn load(&mut self, id: VideoId) -> Result<Option<Arc<Holder>>, Failure> {
        if !self.holders.contains_key(&id) {
            let holder = self.view.video(id)?.map(|record| self.holder_of(record)).transpose()?;
            self.holders.insert(id, holder.flatten().map(Arc::new));
        }
        Ok(self.holders[&id].clone())
    }

    fn holder_of(&self, record: VideoRecord) -> Result<Option<Holder>, Failure> {
        let gets_files = self.visibility.gets_files_of(&self.view, self.caller, &record)?;
        if !gets_files && !self.visibility.sees(&record) {
            return Ok(None);
        }

        let asset = asset_of(&self.view, &record)?;
        let kept = if gets_files { record.kept_files() } else { &[] };
        let own = record.own_file();
        let files = || kept.iter().chain(&own);
        let extent_of = |file: &KeptFile| StoredFile::of(file, &record, &asset)?.extent;

        Ok(Some(Holder {
            extents: files().filter_map(extent_of).map(|extent| (extent.sha256, extent)).collect(),
            names: files().map(|file| file.path.name().to_owned()).collect(),
            backups: self.backups_with(&record, &asset)?,
            record,
            asset,
        }))
    }

    fn backups_with(
        &self,
        record: &VideoRecord,
        asset: &AssetRecord,
    ) -> Result<Vec<IndependentBackup>, Failure> {
        let incarnation = self.view.cluster()?.map_or(0, |cluster| cluster.incarnation);
        let stamp = self.view.stamp(RowId::video(record.id))?;

        let tier = asset.tier().map(|id| self.view.tier(id)).transpose()?.flatten();
        let own_bucket = tier.map(|tier| tier.access.spec.place.bucket);

        let mut found = Vec::new();
        for backup in &self.backups {
            if backup
                .trusted_coverage(incarnation)
                .is_some_and(|coverage| coverage.includes(record, &stamp))
            {
                let name = name_of_place(&self.view.backup_targets()?, &backup.place);
                let bucket = backup.place.parse::<Place>().ok().map(|place| place.bucket);
                found.push(IndependentBackup { name, bucket });
            }
        }

        found.retain(|backup| own_bucket.is_none() || backup.bucket != own_bucket);
        Ok(found)
    }
}

impl Holder {
    /// Whether no node has hashed these bytes yet. That is so for the files that a DVD title was joined from.
    pub(super) fn is_claim(&self, extent: &Extent) -> bool {
        !self.record.is_pack() && Some(extent.sha256) != self.asset.sha256
    }

    /// Counts each bucket once. The library does not know whether two folders are on one disk, so all of them count once.
    pub(super) fn backup_copies(&self) -> usize {
        BTreeSet::from_iter(self.backups.iter().map(|backup| &backup.bucket)).len()
    }
}
