//! How a snapshot of the metadata lies in the objects of a tier (`internals/formats.md#snapshots-in-tiers`).
//!
//! Invariants:
//! - Every object is encrypted, under a name that no other snapshot has.
//! - The head is written last, after all blocks were read back. A snapshot without one is not
//!   complete.

use std::{
    collections::BTreeMap,
    fmt,
    fs::File,
    io::{self, Read, Seek, Write},
    time::Duration,
};

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tokio::task::block_in_place;
use vs_client::s3::bucket::{SHORT_RETRY_TIMEOUT, list_all, retry};
use vs_core::{
    bucket::{Store, StoreError, put_checked},
    cipher::{KeyId, StorageKey},
    error::{ErrorCode, Failure},
};
use vsd_base::{boxed, opaque_debug};
use vsd_meta::sealing::KeyBytes;

const FORMAT: u32 = 1;
const FOLDER: &str = "snapshots/";
const HEAD: &str = "head";
const BLOCK_BYTES: u64 = 8 << 20;
/// For how long a request is repeated.
const RETRY_TIMEOUT: Duration = Duration::from_secs(30);

/// The name of a snapshot. Names sort by age.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct SnapshotName {
    /// Wall time.
    pub taken_ms: u64,
    /// The claim that it was written under.
    pub claim: u64,
    /// Keeps two snapshots apart even if a clock is set back.
    random: u64,
}

impl fmt::Display for SnapshotName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{:016x}-{:016x}", self.taken_ms, self.claim, self.random)
    }
}

impl SnapshotName {
    pub(super) fn new(taken_ms: u64, claim: u64) -> Self {
        Self { taken_ms, claim, random: rand::random() }
    }

    /// The snapshot that an object belongs to. `None` for anything that V-Stack has not written.
    fn of_key(key: &str) -> Option<Self> {
        let (text, part) = key.strip_prefix(FOLDER)?.split_once('/')?;
        let mut numbers = text.split('-');
        let name = Self {
            taken_ms: numbers.next()?.parse().ok()?,
            claim: u64::from_str_radix(numbers.next()?, 16).ok()?,
            random: u64::from_str_radix(numbers.next()?, 16).ok()?,
        };
        let is_part = part == HEAD || part.parse::<u64>().is_ok();
        (is_part && name.to_string() == text).then_some(name)
    }

    fn key_of(self, part: impl fmt::Display) -> String {
        format!("{FOLDER}{self}/{part}")
    }
}

/// What a recovery needs besides the snapshot itself.
#[derive(Serialize, Deserialize)]
pub struct Head {
    format: u32,
    blocks: u64,
    /// The name of the tier.
    pub tier: String,
    /// The keys that open the secrets in the metadata, among them the credentials and the key of
    /// the tier.
    pub sealing_keys: Vec<KeyBytes>,
}

opaque_debug!(Head);

impl Head {
    /// The head of a snapshot that has no blocks yet.
    pub(super) fn new(tier: String, sealing_keys: Vec<KeyBytes>) -> Self {
        Self { format: FORMAT, blocks: 0, tier, sealing_keys }
    }
}

/// A snapshot as a listing shows it.
#[derive(Debug)]
pub struct StoredSnapshot {
    pub name: SnapshotName,
    /// The keys of its objects. The head comes first, so that a snapshot which is partly deleted is
    /// not complete.
    pub(super) keys: Vec<String>,
}

impl StoredSnapshot {
    /// All snapshots under a prefix, the newest first. Some may not be complete.
    #[boxed]
    pub async fn list(store: &dyn Store) -> Result<Vec<Self>, StoreError> {
        let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for object in list_all(store, FOLDER, usize::MAX, SHORT_RETRY_TIMEOUT).await? {
            if let Some(name) = SnapshotName::of_key(&object.key) {
                by_name.entry(name).or_default().push(object.key);
            }
        }

        let describe = |(name, mut keys): (SnapshotName, Vec<String>)| {
            keys.sort_by_key(|key| !key.ends_with(HEAD));
            Self { name, keys }
        };
        Ok(by_name.into_iter().rev().map(describe).collect())
    }

    pub fn is_complete(&self) -> bool {
        self.keys.contains(&self.name.key_of(HEAD))
    }

    /// Fetches it into a temporary file without a name, which is ready to be read.
    #[boxed]
    pub async fn download(
        &self,
        store: &dyn Store,
        key: &StorageKey,
    ) -> Result<(Head, File), Failure> {
        let head = read_object(store, key, &self.name.key_of(HEAD)).await?;
        let head: Head = serde_json::from_slice(&head).map_err(|_| newer_format())?;
        if head.format > FORMAT {
            return Err(newer_format());
        }

        let mut file = tempfile::tempfile().map_err(|error| scratch_error(&error))?;
        for nth in 0..head.blocks {
            let block = read_object(store, key, &self.name.key_of(nth)).await?;
            file.write_all(&block).map_err(|error| scratch_error(&error))?;
        }
        file.rewind().map_err(|error| scratch_error(&error))?;
        Ok((head, file))
    }
}

/// Writes a snapshot, and reads it back.
pub(super) async fn upload(
    store: &dyn Store,
    key: &StorageKey,
    name: SnapshotName,
    file: File,
    mut head: Head,
) -> Result<(), Failure> {
    loop {
        let mut block = Vec::new();
        block_in_place(|| (&file).take(BLOCK_BYTES).read_to_end(&mut block)).map_err(|error| {
            Failure::new(ErrorCode::DataDir, "cannot read the snapshot").because(error)
        })?;
        if block.is_empty() {
            break;
        }
        write_object(store, key, &name.key_of(head.blocks), &block).await?;
        head.blocks += 1;
    }

    let head = serde_json::json!(head);
    write_object(store, key, &name.key_of(HEAD), head.to_string().as_bytes()).await
}

/// Encrypts and writes one object. An object begins with the id of its key, so that a wrong key is
/// not taken for damage.
async fn write_object(
    store: &dyn Store,
    key: &StorageKey,
    name: &str,
    plain: &[u8],
) -> Result<(), Failure> {
    let sealed = block_in_place(|| key.seal(name.as_bytes(), plain));
    let stored = Bytes::from([&key.id().0[..], &sealed].concat());
    Ok(retry(RETRY_TIMEOUT, || put_checked(store, name, stored.clone())).await?)
}

async fn read_object(store: &dyn Store, key: &StorageKey, name: &str) -> Result<Vec<u8>, Failure> {
    let read = retry(RETRY_TIMEOUT, || async {
        let stored = store.get(name, None).await?;
        let (id, sealed) = stored.split_first_chunk().ok_or(StoreError::Changed)?;
        match key.open(name.as_bytes(), sealed) {
            Some(plain) => Ok(plain),
            None if KeyId(*id) == key.id() => Err(StoreError::Changed),
            None => Err(StoreError::Lasting(wrong_key(KeyId(*id), key.id()))),
        }
    });
    Ok(read.await?)
}

fn wrong_key(needed: KeyId, given: KeyId) -> Failure {
    let what = format!("the snapshot is encrypted with key {needed}, not with {given}");
    Failure::new(ErrorCode::Config, what)
        .hint("specify the key file written by `vsctl tier add` or `vsctl tier snapshot`")
}

fn newer_format() -> Failure {
    Failure::new(ErrorCode::NotSupported, "the snapshot was written by a newer vsd")
        .hint("install that release")
}

fn scratch_error(error: &io::Error) -> Failure {
    Failure::new(ErrorCode::LocalFile, "cannot write the snapshot to a temporary file")
        .because(error)
        .hint("set TMPDIR to a folder with room for the metadata")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_our_own_names_are_parts_of_a_snapshot() {
        let name = SnapshotName::new(1_700_000_000_000, 7);
        assert_eq!(SnapshotName::of_key(&name.key_of(HEAD)), Some(name));
        assert_eq!(SnapshotName::of_key(&name.key_of(12)), Some(name));

        for foreign in
            [name.key_of("notes.txt"), "snapshots/1-7-7/head".into(), "snapshots/".into()]
        {
            assert_eq!(SnapshotName::of_key(&foreign), None, "{foreign}");
        }
    }
}
