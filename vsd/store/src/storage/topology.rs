//! Which chunk directories fail together, and what the configuration asks of each.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs,
    os::unix::fs::MetadataExt,
    path::{Path, PathBuf, absolute},
};

use vs_client::cli::block_device::{Mount, disks_of};
use vs_core::error::{ErrorCode, Failure};
use vsd_base::config::StorageConfig;
use vsd_core_engine::copies::dirs::{Copies, DiskId};

/// The devices that hold a directory.
#[derive(Clone, Debug)]
pub struct Devices {
    names: BTreeSet<String>,
    /// Whether the disk was detected or named. Otherwise each file system or pool counts as one for placing chunks.
    pub is_identified: bool,
}

impl Devices {
    fn of(storage: &StorageConfig, dir: &Path) -> Self {
        if let Some((_, name)) = storage.disk_names.iter().find(|(path, _)| is_same_path(path, dir))
        {
            return Self { names: [name.clone()].into(), is_identified: true };
        }

        // A directory that is yet to be made will be on the disk of its parent.
        let folder = if dir.exists() { dir } else { dir.parent().unwrap_or(dir) };
        let names = detect_with_aliases(storage, folder);
        if names.is_empty() {
            let file_system = fs::metadata(folder).map_or(0, |metadata| metadata.dev());
            return Self { names: [format!("fs{file_system}")].into(), is_identified: false };
        }

        // The name of a pool does not tell whether it shares a disk with another directory.
        let is_pool = Mount::of(folder).is_some_and(|mount| mount.is_zfs());
        Self { names, is_identified: !is_pool }
    }

    /// Returns their names, joined by `+`.
    pub fn name(&self) -> String {
        Vec::from_iter(self.names.iter().map(String::as_str)).join("+")
    }
}

/// The place of one directory among the disks.
#[derive(Clone, Debug)]
pub struct DirPlace {
    pub disk: DiskId,
    pub devices: Devices,
    pub is_draining: bool,
}

/// The disks of a node's open directories.
#[derive(Clone, Debug)]
pub struct Topology {
    pub copies: Copies,
    /// One for each directory, in their order.
    pub places: Vec<DirPlace>,
}

impl Topology {
    /// Returns the topology of `count` directories that each have a disk, without a mirror.
    pub fn separate(count: usize) -> Self {
        let place = |at| DirPlace {
            disk: DiskId(at),
            devices: Devices { names: BTreeSet::new(), is_identified: true },
            is_draining: false,
        };
        Self { copies: Copies::Unset, places: (0..count).map(place).collect() }
    }

    /// Finds the disk of each directory, unless `storage.disk_names` names it.
    ///
    /// # Errors
    /// When a mirror could put both copies on one disk, because that of a directory is not known.
    pub fn detect(storage: &StorageConfig, dirs: &[PathBuf]) -> Result<Self, Failure> {
        Self::detect_others(storage, dirs, &BTreeMap::new())
    }

    /// Like [`Self::detect`], but takes the disks of the `known` directories as they were found. One
    /// that was pulled out cannot be detected again.
    pub fn detect_others(
        storage: &StorageConfig,
        dirs: &[PathBuf],
        known: &BTreeMap<PathBuf, Devices>,
    ) -> Result<Self, Failure> {
        let find =
            |dir: &PathBuf| known.get(dir).cloned().unwrap_or_else(|| Devices::of(storage, dir));
        let found: Vec<_> = dirs.iter().map(find).collect();

        let unidentified = dirs.iter().zip(&found).find(|(_, devices)| !devices.is_identified);
        if let Some((dir, _)) = unidentified
            && storage.copies() == Copies::Two
            && dirs.len() > 1
        {
            return Err(unknown_disk(dir));
        }

        let names: Vec<_> = found.iter().map(|devices| devices.names.clone()).collect();
        let mut places = Vec::new();
        for ((dir, disk), devices) in dirs.iter().zip(group(&names)).zip(found) {
            let is_draining = storage.drain_dirs.iter().any(|path| is_same_path(path, dir));
            places.push(DirPlace { disk, devices, is_draining });
        }

        // A chunk on its way to an SSD has two copies, of which only the sorter may delete one.
        let copies = if storage.ssd_dirs.is_empty() { storage.copies() } else { Copies::Unset };
        Ok(Self { copies, places })
    }

    /// Counts the disks that have a directory which is not being drained.
    pub fn staying_disks(&self) -> usize {
        let staying = self.places.iter().filter(|place| !place.is_draining);
        staying.map(|place| place.disk).collect::<BTreeSet<_>>().len()
    }
}

/// Returns the disks of a directory without a name, with the names that other directories give them.
fn detect_with_aliases(storage: &StorageConfig, dir: &Path) -> BTreeSet<String> {
    let detected = disks_of(dir);
    let neighbours =
        storage.disk_names.iter().filter(|(other, _)| !disks_of(other).is_disjoint(&detected));
    neighbours.map(|(_, name)| name).chain(&detected).cloned().collect()
}

fn is_same_path(first: &Path, second: &Path) -> bool {
    absolute(first).ok() == absolute(second).ok()
}

/// Gives one id to the directories that share a device, also by way of a third directory.
fn group(devices: &[BTreeSet<String>]) -> Vec<DiskId> {
    let mut ids: Vec<_> = (0..devices.len()).map(DiskId).collect();
    for later in 0..devices.len() {
        for earlier in (0..later).filter(|earlier| !devices[*earlier].is_disjoint(&devices[later]))
        {
            let kept = ids[earlier];
            let replaced = ids[later];
            ids.iter_mut().filter(|id| **id == replaced).for_each(|id| *id = kept);
        }
    }
    ids
}

fn unknown_disk(dir: &Path) -> Failure {
    let key = toml::Value::from(dir.display().to_string());
    Failure::new(ErrorCode::Config, format!("cannot tell which disk {} is on", dir.display()))
        .because("a mirror keeps its two copies on different disks")
        .hint(format!(
            "set under [storage]: disk_names = {{ {key} = \"NAME\" }}, with the same name for all directories of one disk"
        ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_volume_over_two_disks_joins_their_directories() {
        let devices = [&["sda"][..], &["sdb"], &["sdc"], &["sda", "sdb"]];
        let ids = group(&devices.map(|names| names.iter().map(ToString::to_string).collect()));
        assert_eq!(Vec::from_iter(ids.iter().map(|id| *id == ids[0])), [true, true, false, true]);
    }

    #[test]
    fn a_mirror_needs_a_name_for_a_disk_that_is_not_detected() {
        let dirs = ["/proc", "/sys"].map(PathBuf::from);
        let mut storage = StorageConfig { copies: 2, ..StorageConfig::default() };
        assert!(Topology::detect(&storage, &dirs).is_err());

        storage.disk_names = dirs.iter().map(|dir| (dir.clone(), "same".to_owned())).collect();
        let places = Topology::detect(&storage, &dirs).expect("both are named").places;
        assert_eq!(places[0].disk, places[1].disk);
    }
}
