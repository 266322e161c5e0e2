//! Reads single originals from a backup, as evidence for `vsctl verify`. It needs no cluster, so a node's child can do it too.
//!
//! Invariant: an original is intact only if its record and all its bytes have just come from the disk or the bucket.

use std::{collections::BTreeSet, os::unix::fs::MetadataExt, path::Path};

use futures::{StreamExt, TryStreamExt, stream};
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::VideoId,
};
use vs_wire::{hash_from_wire, v1};

use crate::{
    format::{contents::Backup, reading::Reading},
    medium::place::BackupPlace,
};

/// More readers would make a hard disk seek, whereas a bucket's requests mostly wait.
const FILES_AT_ONCE: usize = 2;
const OBJECTS_AT_ONCE: usize = 4;

/// The original of a video or of a pack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Original {
    pub video: VideoId,
    pub sha256: Hash,
}

/// What a backup has of an original.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SavedState {
    Intact,
    Damaged,
    NotSaved,
}

impl Original {
    pub(crate) fn from_wire(video: &str, sha256: &[u8]) -> Option<Self> {
        Some(Self { video: video.parse().ok()?, sha256: hash_from_wire(sha256).ok()? })
    }

    pub(crate) fn to_wire(self) -> v1::SavedOriginal {
        v1::SavedOriginal { video: self.video.to_string(), sha256: self.sha256.0.to_vec() }
    }
}

/// Looks for the backup at a place, and reads these originals from it. Damage is noted for the next run, unless this is a dry run.
pub async fn read_originals(
    place: &BackupPlace,
    originals: &[Original],
    dry_run: bool,
) -> Result<v1::BackupReading, Failure> {
    let medium = place.open_unlisted().await?;
    let mut reading = v1::BackupReading {
        place: medium.place.clone(),
        location: Some(medium.location()),
        found: None,
    };
    let Some(backup) = Backup::open_header(medium).await? else { return Ok(reading) };

    let at_once = if backup.medium.is_bucket() { OBJECTS_AT_ONCE } else { FILES_AT_ONCE };
    let reads = stream::iter(originals).map(|original| read_original(&backup, *original));
    let states: Vec<_> = reads.buffered(at_once).try_collect().await?;

    let mut found = v1::FoundBackup {
        cluster_id: backup.header.cluster.clone(),
        site: Some(backup.medium.site()?.into()),
        ..Default::default()
    };
    let mut damaged = BTreeSet::new();
    for (original, state) in originals.iter().zip(states) {
        match state {
            SavedState::Intact => found.intact.push(original.to_wire()),
            SavedState::Damaged => {
                found.damaged.push(original.to_wire());
                damaged.insert(original.video);
            }
            SavedState::NotSaved => {}
        }
    }
    if !damaged.is_empty() && !dry_run {
        found.damaged_videos = Reading::add_damaged(&backup, damaged).await;
    }

    reading.found = Some(found);
    Ok(reading)
}

async fn read_original(backup: &Backup, original: Original) -> Result<SavedState, Failure> {
    let record = match backup.fetch_record(original.video).await {
        Err(failure) if failure.code == ErrorCode::Integrity => return Ok(SavedState::Damaged),
        fetched => fetched?,
    };

    // The record of a trimmed video may still have its earlier file.
    let file = record.as_ref().and_then(|record| record.original());
    let Some(file) = file.filter(|file| file.sha256 == original.sha256.to_string()) else {
        return Ok(SavedState::NotSaved);
    };

    let path = backup.root.join(&file.path);
    if !backup.medium.is_bucket() && block_in_place(|| leads_elsewhere(&backup.root, &path)) {
        return Ok(SavedState::NotSaved);
    }

    backup.medium.refresh(&path).await?;
    Ok(if backup.is_intact(file).await? { SavedState::Intact } else { SavedState::Damaged })
}

/// Whether a link or a mount takes a path out of its backup's folder. Only the hardware of that folder was judged.
fn leads_elsewhere(root: &Path, path: &Path) -> bool {
    let locate = |path: &Path| Some((path.canonicalize().ok()?, path.metadata().ok()?.dev()));
    locate(root).zip(locate(path)).is_some_and(|((root, root_device), (path, device))| {
        !path.starts_with(root) || device != root_device
    })
}
