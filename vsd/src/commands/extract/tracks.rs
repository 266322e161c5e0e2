//! Reads the tracks of one asset from loose chunks: from any replica, from parity, or from the tracks
//! that an original is derived from. It holds a few chunks at a time.

use std::{collections::BTreeMap, fs::File, io};

use bytes::Bytes;
use vs_core::{
    derived::rebuild::{Cached, DerivedOriginal, StoredChunks},
    error::{ErrorCode, Failure},
    hash::{Hash, Hasher},
    manifest::Track,
    read::{
        cache::ChunkCache,
        chunk_list::{ChunkList, ListedChunk},
        salvage::SalvagedChunk,
    },
};
use vs_export::salvage::{JoinedGap, add_gap, write_sparsely};
use vsd_core_engine::storage::salvage::SalvageIndex;
use vsd_core_state::meta::{TableError, View, table::AssetRecord};
use vsd_store::storage::disk::ReadOnlyDisk;

/// The manifest of an asset, and the chunks to look in.
pub(super) struct AssetReader<'a> {
    asset: &'a AssetRecord,
    /// The chunks of each track, by its name.
    lists: BTreeMap<String, ChunkList>,
    chunks: &'a SalvageIndex<ReadOnlyDisk>,
}

/// What was written of a track.
#[derive(Debug)]
pub(super) struct CopiedTrack {
    pub(super) sha256: Hash,
    /// The file has zeros in their place.
    pub(super) gaps: Vec<JoinedGap>,
}

/// Whether the directories list all that a track is made of. Damage shows only when it is read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Presence {
    Complete,
    Incomplete,
    /// Some chunks are only in a tier.
    InTier,
}

impl<'a> AssetReader<'a> {
    pub(super) fn new(
        asset: &'a AssetRecord,
        view: View<'_>,
        chunks: &'a SalvageIndex<ReadOnlyDisk>,
    ) -> Result<Self, TableError> {
        let mut lists = BTreeMap::<String, ChunkList>::new();
        for track in &asset.tracks {
            lists.entry(track.name.clone()).or_default();
        }
        for part in view.parts_of(asset) {
            let part = part?;
            lists.entry(part.track.clone()).or_default().push(part);
        }
        Ok(Self { asset, lists, chunks })
    }

    pub(super) fn presence_of(&self, track: &Track) -> Presence {
        let stored: Vec<&str> = if track.is_derived() {
            DerivedOriginal::needed_tracks(track).filter(|name| *name != track.name).collect()
        } else {
            vec![&track.name]
        };

        let mut presence = Presence::Complete;
        for listed in stored.into_iter().flat_map(|name| self.chunks_of(name)) {
            if self.is_listed(listed) {
                continue;
            }
            if listed.part.tiered.is_some() {
                return Presence::InTier;
            }
            presence = Presence::Incomplete;
        }
        presence
    }

    fn is_listed(&self, listed: &ListedChunk) -> bool {
        if self.chunks.has(listed.chunk.hash) {
            return true;
        }
        let (group, _) = listed.part.group_of(self.asset.id, self.asset.scheme, &listed.chunk);
        group.members.iter().filter(|member| self.chunks.has(member.hash)).count()
            >= group.data_count
    }

    /// Writes a track into an empty file, and tells `advance` the length of each chunk.
    ///
    /// # Errors
    /// Only when the file cannot be written.
    pub(super) async fn copy(
        &self,
        track: &Track,
        file: &File,
        advance: impl Fn(u64),
    ) -> io::Result<CopiedTrack> {
        let derived =
            if track.is_derived() { DerivedOriginal::new(track, &self.lists).ok() } else { None };
        let cache = ChunkCache::new(derived.as_ref().map_or(0, |it| it.inputs.cache_bytes()));
        let sources = Cached { cache: &cache, stored: self };

        let mut hasher = Hasher::default();
        hasher.update(&track.init);
        write_sparsely(file, &track.init, 0)?;
        let mut offset = track.init.len() as u64;

        let mut gaps = Vec::new();
        for listed in self.chunks_of(&track.name) {
            let read = match &derived {
                Some(original) => original.salvage(&listed.chunk, &sources, |_| true).await,
                None => {
                    self.read(listed).await.map(|bytes| SalvagedChunk { bytes, gaps: Vec::new() })
                }
            };
            let mut chunk =
                read.unwrap_or_else(|_| SalvagedChunk::lost(&listed.part, &listed.chunk));

            chunk.gaps.sort_by_key(|gap| gap.bytes.start);
            for gap in chunk.gaps {
                add_gap(&mut gaps, gap, offset);
            }
            write_sparsely(file, &chunk.bytes, offset)?;
            hasher.update(&chunk.bytes);
            offset += chunk.bytes.len() as u64;
            advance(chunk.bytes.len() as u64);
        }

        file.set_len(offset)?;
        Ok(CopiedTrack { sha256: hasher.finish(), gaps })
    }

    fn chunks_of(&self, track: &str) -> &[ListedChunk] {
        self.lists.get(track).map_or(&[], ChunkList::chunks)
    }

    fn rebuild_from_stripe(&self, listed: &ListedChunk) -> Option<Vec<u8>> {
        let (group, member) = listed.part.group_of(self.asset.id, self.asset.scheme, &listed.chunk);
        if !group.is_stripe() {
            return None;
        }

        let members: Vec<_> = group.members.iter().map(|it| self.chunks.read(it.hash)).collect();
        group.rebuild(&members, &[member]).ok()?.pop()
    }
}

impl StoredChunks for AssetReader<'_> {
    async fn read(&self, listed: &ListedChunk) -> Result<Bytes, Failure> {
        let hash = listed.chunk.hash;
        let bytes = self.chunks.read(hash).or_else(|| self.rebuild_from_stripe(listed));
        bytes.map(Bytes::from).ok_or_else(|| {
            Failure::new(
                ErrorCode::Integrity,
                format!("chunk {} is missing or damaged", hash.short()),
            )
        })
    }
}
