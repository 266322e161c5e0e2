//! Which chunks this node has, and whether they are intact: for operators, and for nodes that place
//! and repair chunks.
//!
//! Invariant: a chunk that is reported as stored to a caller with an index is deleted only by a
//! decision at that index or above. So the index is recorded first, then deletes in flight are
//! waited for, and only then the chunks are looked up.

use std::ops::RangeInclusive;

use futures::{Stream, StreamExt, future::join_all, stream};
use vs_client::cli::site::machine_name;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::AssetId,
    limit::PAGE_ITEMS_MAX,
    site::SiteKind,
    state::ReplicaState,
};
use vs_wire::{
    ChunkCheckResult,
    v1::{self, ChunkState},
};
use vsd_base::{
    boxed,
    rpc::{check_limit, page_start},
};
use vsd_core_engine::{
    maintenance::ChunkCursor,
    storage::{ChunkKey, ChunkReadError},
};
use vsd_store::storage::store::ChunkStore;

use crate::service::AdminService;

/// Most chunks in one call.
const HASHES_MAX: usize = 4_096;
const HASH_BYTES: usize = 32;
/// Chunks of one call that are read at a time.
const PARALLEL_READS: usize = 2;

impl AdminService {
    /// The state of some chunks of one asset on this node. With `deep`, they are read and checked.
    #[boxed]
    pub(crate) async fn find_chunks(
        &self,
        request: v1::CheckChunksRequest,
    ) -> Result<v1::CheckChunksResponse, Failure> {
        let keys = keys_of_asset(&request)?;
        let asset = AssetId(request.asset);

        // The order of these steps is the module's invariant.
        self.store.record_sender_index(asset, request.index);
        let is_settled = self.store.wait_for_deletes(asset).await;
        let tally =
            if request.with_tally && is_settled { self.store.intact_tally(asset) } else { None };
        let tally =
            tally.map(|tally| v1::ChunkTally { chunks: tally.chunks, hash_sum: tally.hash_sum });

        if request.deep && request.with_dirs {
            return Ok(self.check_every_copy(&keys).await);
        }
        let dirs = if request.with_dirs { self.states_by_dir(&keys) } else { Vec::new() };

        let state = |key: ChunkKey| async move {
            match self.store.known_status(&key) {
                ReplicaState::Missing => ReplicaState::Missing,
                _ if !is_settled => ReplicaState::Unknown,
                _ if request.deep => self.store.check_any_copy(&key).await,
                known => known,
            }
        };

        let mut closed = self.shutdown.clone();
        let states = stream::iter(keys)
            .map(state)
            .buffered(PARALLEL_READS)
            .map(result_code)
            .collect::<Vec<_>>();
        tokio::select! {
            states = states => {
                Ok(v1::CheckChunksResponse { states, node: self.node.0, tally, dirs, machine: String::new() })
            }
            _ = closed.wait_for(|closed| *closed) => {
                Err(Failure::new(ErrorCode::Busy, "this node is stopping"))
            }
        }
    }

    fn states_by_dir(&self, keys: &[ChunkKey]) -> Vec<v1::DirChunkStates> {
        let mut dirs = Vec::new();
        for dir in self.store.dirs().iter() {
            let states = keys.iter().map(|key| result_code(ChunkStore::known_status_in(dir, key)));
            dirs.push(v1::DirChunkStates {
                dir: dir.id().0,
                states: states.collect(),
                ..Default::default()
            });
        }
        dirs
    }

    /// Reads the copies in all directories at once, and names the disk of each.
    async fn check_every_copy(&self, keys: &[ChunkKey]) -> v1::CheckChunksResponse {
        let open = self.store.dirs();
        let mut checks = Vec::new();
        for (dir, place) in open.placed() {
            let disk =
                if place.devices.is_identified { place.devices.name() } else { String::new() };
            let mut site = dir.site().clone();
            if self.is_throwaway {
                site.kind = SiteKind::Volatile;
            }

            let copies =
                stream::iter(keys.to_vec()).map(move |key| ChunkStore::check_copy_in(dir, key));
            let states = copies.buffered(PARALLEL_READS).map(result_code).collect();
            checks.push(async move {
                v1::DirChunkStates {
                    dir: dir.id().0,
                    states: states.await,
                    disk,
                    site: Some(site.into()),
                }
            });
        }

        let dirs = join_all(checks).await;
        let states = keys.iter().map(|key| result_code(self.store.known_status(key))).collect();
        v1::CheckChunksResponse {
            states,
            node: self.node.0,
            tally: None,
            dirs,
            machine: machine_name(),
        }
    }
}

fn keys_of_asset(request: &v1::CheckChunksRequest) -> Result<Vec<ChunkKey>, Failure> {
    let (hashes, rest) = request.hashes.as_chunks::<HASH_BYTES>();
    if !rest.is_empty() || hashes.len() > HASHES_MAX {
        let bytes = request.hashes.len();
        return Err(Failure::new(
            ErrorCode::Invalid,
            format!(
                "invalid hash list ({bytes} bytes): expected up to {HASHES_MAX} hashes of {HASH_BYTES} bytes"
            ),
        ));
    }
    Ok(hashes
        .iter()
        .map(|hash| ChunkKey { hash: Hash(*hash), asset: AssetId(request.asset) })
        .collect())
}

fn result_code(state: ReplicaState) -> u8 {
    let checked = match state {
        ReplicaState::Missing => ChunkCheckResult::Missing,
        ReplicaState::Stored => ChunkCheckResult::Stored,
        ReplicaState::Damaged => ChunkCheckResult::Damaged,
        ReplicaState::Unknown => ChunkCheckResult::Unreadable,
    };
    checked.into()
}

/// Most keys that one call scans for matches.
const SCAN_KEYS_MAX: usize = 50_000;
/// Keys read from the index at a time.
const SCAN_KEYS: usize = 1_000;
/// Digits of a hash.
const HASH_DIGITS: usize = 64;

impl AdminService {
    /// A page of this node's chunks. The scan is bounded, so a page may be short or empty and still
    /// have a successor.
    pub(crate) fn list_own_chunks(
        &self,
        request: &v1::ListChunksRequest,
    ) -> Result<v1::ListChunksResponse, Failure> {
        let limit = check_limit(request.limit)?;
        let prefix = HashPrefix::parse(&request.prefix)?;
        let mut after = page_start::<ChunkCursor>(&request.page_token)?.map(|cursor| cursor.0);
        let mut answer =
            v1::ListChunksResponse { node: self.node.0, ..v1::ListChunksResponse::default() };

        for _ in 0..SCAN_KEYS_MAX / SCAN_KEYS {
            let keys = if request.damaged {
                self.store.damaged(after, SCAN_KEYS)
            } else {
                self.store.list(&prefix.leading(), after, SCAN_KEYS)
            };
            for key in &keys {
                if answer.items.len() == limit {
                    answer.next_page_token =
                        after.map(|key| ChunkCursor(key).to_string()).unwrap_or_default();
                    return Ok(answer);
                }
                after = Some(*key);
                if prefix.begins(&key.hash)
                    && request.asset.is_none_or(|asset| key.asset.0 == asset)
                {
                    answer.items.push(self.chunk(*key));
                }
            }
            if keys.len() < SCAN_KEYS {
                return Ok(answer);
            }
        }
        answer.next_page_token = after.map(|key| ChunkCursor(key).to_string()).unwrap_or_default();
        Ok(answer)
    }

    /// The named chunks as this node's index has them.
    pub(crate) fn get_own_chunks(
        &self,
        request: &v1::GetChunksRequest,
    ) -> Result<v1::GetChunksResponse, Failure> {
        let items = keys(&request.chunks)?.into_iter().map(|key| self.chunk(key)).collect();
        Ok(v1::GetChunksResponse { items, node: self.node.0 })
    }

    /// Reads the chunks one after the other; ends when the client goes.
    pub(crate) fn verify_own_chunks(
        &self,
        request: &v1::VerifyChunksRequest,
    ) -> Result<impl Stream<Item = v1::ChunkInfo> + use<>, Failure> {
        let services = self.clone();
        let mut closed = self.shutdown.clone();
        let keys = keys(&request.chunks)?;

        let verified = stream::iter(keys).then(move |key| {
            let services = services.clone();
            async move {
                let checked = services.store.check_all_copies(key.asset, key.hash).await;
                let mut info = services.chunk(key);

                let (state, why) = match checked {
                    Ok(_) => (ChunkState::Intact, String::new()),
                    Err(ChunkReadError::NotFound) => {
                        return services.verify_unstored(key, info).await;
                    }
                    Err(error @ ChunkReadError::Corrupt { .. }) => {
                        (ChunkState::Damaged, error.to_string())
                    }
                    Err(error @ ChunkReadError::Io(_)) => {
                        (ChunkState::Unreadable, error.to_string())
                    }
                };
                info.set_state(state);
                info.why = why;
                info
            }
        });

        Ok(verified.take_until(async move {
            let _ = closed.wait_for(|closed| *closed).await;
        }))
    }

    /// Checks a chunk that this node does not store by rebuilding it, if it is derived.
    async fn verify_unstored(&self, key: ChunkKey, mut info: v1::ChunkInfo) -> v1::ChunkInfo {
        info.set_state(ChunkState::Missing);
        match self.unstored_chunks.verify(key.asset, key.hash).await {
            Ok(None) => {}
            Ok(Some(bytes)) => {
                info.set_state(ChunkState::Intact);
                info.bytes = u32::try_from(bytes.len()).unwrap_or(u32::MAX);
            }
            Err(failure) => {
                // A store that does not answer may well have it.
                if failure.code == ErrorCode::OtherServer {
                    info.set_state(ChunkState::Unreadable);
                }
                info.why = failure.to_string();
            }
        }
        info
    }

    /// A chunk as the index has it, without reading it.
    fn chunk(&self, key: ChunkKey) -> v1::ChunkInfo {
        let mut info = v1::ChunkInfo {
            asset: key.asset.0,
            hash: key.hash.0.to_vec(),
            ..v1::ChunkInfo::default()
        };
        info.set_state(ChunkState::Missing);

        // Of two copies, a damaged one is shown.
        let mut holders = self.store.dirs_with(&key);
        holders.sort_by_key(|dir| !dir.reader().is_known_damaged(&key));
        if let Some((dir, location)) =
            holders.first().and_then(|dir| Some((dir, dir.reader().locate(&key)?)))
        {
            let is_damaged = dir.reader().is_known_damaged(&key);
            info.set_state(if is_damaged { ChunkState::Damaged } else { ChunkState::Stored });
            info.bytes = location.payload_bytes;
            info.dir = dir.id().0;
            info.superblock = location.superblock;
            info.offset = location.offset;
            info.sequence = location.sequence;
        }
        info
    }
}

fn invalid(what: &str) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}

fn keys(names: &[v1::ChunkName]) -> Result<Vec<ChunkKey>, Failure> {
    if names.len() > usize::try_from(PAGE_ITEMS_MAX).unwrap_or(usize::MAX) {
        return Err(invalid(&format!(
            "the chunk count {} exceeds the maximum of {PAGE_ITEMS_MAX}",
            names.len()
        )));
    }
    let key = |name: &v1::ChunkName| {
        let hash =
            vs_wire::hash_from_wire(&name.hash).map_err(|error| invalid(&error.to_string()))?;
        Ok(ChunkKey { hash, asset: AssetId(name.asset) })
    };
    names.iter().map(key).collect()
}

/// The first digits of a hash.
struct HashPrefix(String);

impl HashPrefix {
    fn parse(text: &str) -> Result<Self, Failure> {
        let is_digit = |digit: u8| digit.is_ascii_digit() || (b'a'..=b'f').contains(&digit);
        if text.len() > HASH_DIGITS || !text.bytes().all(is_digit) {
            return Err(invalid(
                "invalid hash prefix: expected up to 64 lowercase hexadecimal digits",
            ));
        }
        Ok(Self(text.to_owned()))
    }

    /// The first 64 bits of hashes with this prefix.
    fn leading(&self) -> RangeInclusive<u64> {
        let digits = &self.0[..self.0.len().min(16)];
        let low = u64::from_str_radix(&format!("{digits:0<16}"), 16).unwrap_or(0);
        let high = u64::from_str_radix(&format!("{digits:f<16}"), 16).unwrap_or(u64::MAX);
        low..=high
    }

    fn begins(&self, hash: &Hash) -> bool {
        self.0.is_empty() || hash.to_string().starts_with(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hash_prefixes_limit_the_scanned_range() {
        let leading = |text: &str| HashPrefix::parse(text).ok().map(|prefix| prefix.leading());
        assert_eq!(leading(""), Some(0..=u64::MAX));
        assert_eq!(leading("8"), Some(0x8000_0000_0000_0000..=0x8fff_ffff_ffff_ffff));
        assert_eq!(
            leading("0123456789abcdef01"),
            Some(0x0123_4567_89ab_cdef..=0x0123_4567_89ab_cdef)
        );
        let hash = Hash::of(b"x");
        assert!(
            HashPrefix(hash.to_string()).begins(&hash)
                && !HashPrefix("00".repeat(32)).begins(&hash)
        );
        for bad in ["g", "8F", "+1", &"0".repeat(65)] {
            assert!(HashPrefix::parse(bad).is_err(), "{bad}");
        }
    }
}
