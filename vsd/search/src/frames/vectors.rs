//! Keeps the vectors of frames. They are in memory only while people search.

use std::{
    collections::{BTreeMap, BTreeSet},
    io,
    path::Path,
};

use vs_core::{codec, id::AssetId};
use vs_wire::v1;
use vsd_core_engine::storage::cipher::StorageKey;
use vsd_core_frames::vectors::{FrameVectors, Vector};
use vsd_library::{asset_files::AssetFiles, frames::vision::Model};

use super::pictures::Pictures;

/// Raise this when other frames are picked. The vectors are then made again.
const FORMAT: u32 = 1;

/// All methods block.
#[derive(Debug)]
pub(super) struct Vectors {
    files: AssetFiles,
    /// The version of each file that was found whole.
    checked: BTreeMap<AssetId, String>,
    /// The vectors that a search has read.
    loaded: BTreeMap<AssetId, FrameVectors>,
}

impl Vectors {
    pub(super) fn open(data_dir: &Path, key: Option<&StorageKey>) -> Self {
        let files = AssetFiles::open(data_dir, "vectors", key.cloned());
        Self { files, checked: BTreeMap::new(), loaded: BTreeMap::new() }
    }

    /// The assets that have a file.
    pub(super) fn kept(&self) -> BTreeSet<AssetId> {
        self.files.kept()
    }

    /// Whether an asset has the vectors of this model for this track. Others are deleted.
    pub(super) fn has(&mut self, asset: AssetId, picture_version: u64, model: &Model) -> bool {
        let version = file_version(picture_version, model);
        self.checked.get(&asset) == Some(&version) || self.read(asset, version).is_some()
    }

    fn read(&mut self, asset: AssetId, version: String) -> Option<FrameVectors> {
        if !self.files.has(asset) {
            return None;
        }

        let vectors = self.files.read(asset, &version).and_then(|it| codec::decode(&it).ok());
        if vectors.is_some() {
            self.checked.insert(asset, version);
        } else {
            self.remove(asset);
        }
        vectors
    }

    pub(super) fn add(
        &mut self,
        asset: AssetId,
        picture_version: u64,
        model: &Model,
        vectors: &FrameVectors,
    ) -> io::Result<()> {
        self.remove(asset);
        let version = file_version(picture_version, model);
        self.files.write(asset, &version, &codec::encode(vectors))?;
        self.checked.insert(asset, version);
        Ok(())
    }

    pub(super) fn remove(&mut self, asset: AssetId) {
        self.checked.remove(&asset);
        self.loaded.remove(&asset);
        self.files.remove(asset);
    }

    pub(super) fn unload(&mut self) {
        self.loaded.clear();
    }

    /// Lists the assets with moments that fit a query, the best first.
    pub(super) fn search(
        &mut self,
        pictures: &Pictures,
        model: &Model,
        query: &Vector,
    ) -> Vec<v1::SeenAsset> {
        let mut found = Vec::new();
        for (&asset, picture) in pictures.iter().filter(|(_, picture)| picture.is_listed) {
            let version = file_version(picture.version, model);
            if self.checked.get(&asset) != Some(&version) || !self.loaded.contains_key(&asset) {
                let Some(vectors) = self.read(asset, version) else { continue };
                self.loaded.insert(asset, vectors);
            }

            let moments = self.loaded[&asset].moments(query, model.similarity_min);
            if let Some(best) = moments.first() {
                let starts_ms = moments.iter().map(|moment| moment.start_ms).collect();
                found.push((best.similarity, v1::SeenAsset { asset: asset.0, starts_ms }));
            }
        }

        found.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        found.into_iter().map(|(_, asset)| asset).collect()
    }
}

fn file_version(picture_version: u64, model: &Model) -> String {
    format!("{FORMAT}-{picture_version:x}-{}", model.id)
}
