//! Finds the video or the pack that has the bytes of a file.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use vs_core::{error::Failure, hash::Hash, id::VideoId};
use vs_library::kept::{Extent, KeptFile};
use vs_wire::v1::FileState;
use vsd_core_catalog::videos::Catalog;
use vsd_core_state::{
    access::{caller::Caller, visibility::Visibility},
    meta::{
        View,
        table::{AssetRecord, Scope, VideoRecord, notes::KnownBackup},
    },
};

use crate::videos::find::asset_of;

/// A video or a pack that the caller knows of.
#[derive(Debug)]
pub(super) struct Holder {
    pub(super) record: VideoRecord,
    pub(super) asset: AssetRecord,
    /// Where its original has each file, as far as the caller is told.
    extents: BTreeMap<Hash, Extent>,
    /// The files that are in the trash by themselves, under each of their paths.
    removed: BTreeSet<Hash>,
    names: BTreeSet<String>,
    /// Whether it is the caller's own, so that no other uploader can purge it.
    is_own: bool,
    /// The name of the other account that owns it, if one does.
    pub(super) owner: Option<String>,
    /// The places of the backups whose runs have saved it.
    pub(super) saved_to: Vec<String>,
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
        let backups = view.notes()?.backups;
        let visibility = Visibility::new(&view, caller)?;
        Ok(Self { view, catalog, caller, visibility, backups, holders: BTreeMap::new() })
    }

    /// Finds a file in the holder that a download would read, whoever else has the same bytes.
    pub(super) fn look_up_in(&mut self, holder: VideoId, sha256: Hash) -> Result<Lookup, Failure> {
        let found =
            self.load(holder)?.and_then(|holder| Some((*holder.extents.get(&sha256)?, holder)));
        Ok(found.map_or(Lookup::Absent(FileState::Missing, ""), |(extent, holder)| {
            Lookup::Found(holder, extent)
        }))
    }

    pub(super) fn look_up(&mut self, sha256: Hash, name: &str) -> Result<Lookup, Failure> {
        let catalog = self.catalog;
        let whole = self.load_all(catalog.videos_of_file(sha256).map(|video| video.id))?;
        let parts = self.load_all(catalog.kept.with_part(sha256))?;
        let with_extent =
            |holder: &Arc<Holder>| Some((holder.clone(), *holder.extents.get(&sha256)?));
        let mut found = Vec::from_iter(whole.iter().chain(&parts).filter_map(with_extent));

        // Another account may purge its video at any time. An operator answers for the whole library, and is told the owner.
        let is_listed = found.iter().any(|(holder, extent)| !holder.has_in_trash(extent));
        found.retain(|(holder, _)| holder.is_own || self.caller.has(Scope::Operate));

        // Only an uploader vouches for the parts of a video, so those come last.
        let rank = |(holder, extent): &(Arc<Holder>, Extent)| {
            (
                holder.has_in_trash(extent),
                holder.asset.damaged,
                holder.is_claim(extent),
                Reverse(holder.saved_to.len()),
                !holder.is_own,
            )
        };
        Ok(match found.into_iter().min_by_key(rank) {
            Some((holder, extent)) => Lookup::Found(holder, extent),
            None if is_listed => Lookup::Absent(FileState::Missing, "only another account has it"),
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
        let original = asset.original().map(|track| Extent::whole(track.bytes, track.sha256));
        let extent_of = |file: &KeptFile| {
            let original = original?;
            file.content.extent_in(original).filter(|extent| extent.range().end <= original.bytes)
        };
        let hashes = |is_removed| {
            let chosen = files().filter(|file| file.is_removed() == is_removed);
            BTreeSet::from_iter(chosen.filter_map(extent_of).map(|extent| extent.sha256))
        };

        let is_own = self.view.is_held_by(&record, self.caller.account())?;
        let owner = match record.access.owner {
            Some(id) if !is_own => self.view.account(id)?.map(|account| account.name),
            Some(_) | None => None,
        };
        let backups = self.view.backups_that_saved(&record, &self.backups)?;

        Ok(Some(Holder {
            extents: files().filter_map(extent_of).map(|extent| (extent.sha256, extent)).collect(),
            removed: &hashes(true) - &hashes(false),
            names: files()
                .filter(|file| !file.is_removed())
                .map(|file| file.path.name().to_owned())
                .collect(),
            is_own,
            owner,
            saved_to: backups.into_iter().map(|backup| backup.place.clone()).collect(),
            record,
            asset,
        }))
    }
}

impl Holder {
    pub(super) fn has_in_trash(&self, extent: &Extent) -> bool {
        self.record.trashed.is_some() || self.removed.contains(&extent.sha256)
    }

    /// Whether no node has hashed these bytes yet. That is so for the files that a DVD title was joined from.
    pub(super) fn is_claim(&self, extent: &Extent) -> bool {
        !self.record.is_pack() && Some(extent.sha256) != self.asset.sha256
    }
}
