//! Writes all that can be read of a damaged track, with zeros in place of the rest.

use std::{fs::Permissions, io::Write, os::unix::fs::PermissionsExt, path::Path};

use futures::StreamExt;
use tempfile::NamedTempFile;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    read::salvage::SalvagedChunk,
};
use vs_export::{
    salvage::{JoinedGap, add_gap, write_sparsely},
    written_files::file_error,
};
use vsctl_base::context::Context;

use super::{
    fetch::{TrackSource, fetch_in_order},
    sink::TrackHasher,
};

pub const UNFINISHED_SUFFIX: &str = ".salvaged.part";

/// A temporary file with what is left of a track. It is synced.
#[derive(Debug)]
pub struct SalvagedFile {
    pub file: NamedTempFile,
    pub sha256: Hash,
    pub gaps: Vec<JoinedGap>,
}

impl SalvagedFile {
    /// Reads the track into a new file in `folder`.
    pub async fn fetch(
        source: TrackSource<'_>,
        folder: &Path,
        context: &Context,
    ) -> Result<Self, Failure> {
        let TrackSource { client, reader, track, task } = source;
        let failed = |error| Failure { hint: None, ..file_error(folder, "write in", &error) };
        let mut builder = tempfile::Builder::new();
        builder.suffix(UNFINISHED_SUFFIX).permissions(Permissions::from_mode(0o666));
        let mut file = builder.tempfile_in(folder).map_err(failed)?;

        task.start_stage("salvaging", &track.name, 0, track.bytes, "bytes");
        let mut hasher = TrackHasher::start();
        file.write_all(&track.init).map_err(failed)?;
        hasher.update(track.init.clone().into()).await;

        // A node that does not answer is no gap, unless the library has given the chunks up.
        let is_given_up = reader.manifest().video.damaged && is_any_holder_away(context).await;
        let is_gap = if is_given_up { is_unreadable } else { is_damage };
        let mut gaps = Vec::new();
        for (no, _) in (0..).zip(&track.parts) {
            let part = reader.part(&track.name, no).await?;
            let mut fetched =
                fetch_in_order(reader, part.clone(), part.chunks().copied().collect(), client);
            for chunk in part.chunks() {
                let mut left = match fetched.next().await.expect("each chunk is fetched") {
                    Ok(bytes) => SalvagedChunk { bytes, gaps: Vec::new() },
                    Err(failure) if is_gap(&failure) => {
                        reader.manifest().salvage(client, &part, chunk, is_gap).await?
                    }
                    Err(failure) => return Err(failure),
                };

                left.gaps.sort_by_key(|gap| gap.bytes.start);
                left.gaps.into_iter().for_each(|gap| add_gap(&mut gaps, gap, hasher.bytes));
                write_sparsely(file.as_file(), &left.bytes, hasher.bytes).map_err(failed)?;
                hasher.update(left.bytes).await;
                task.set(hasher.bytes, track.bytes);
            }
        }

        file.as_file().set_len(hasher.bytes).map_err(failed)?;
        file.as_file().sync_all().map_err(failed)?;
        Ok(Self { file, sha256: hasher.finish().await?, gaps })
    }

    pub fn missing_bytes(&self) -> u64 {
        self.gaps.iter().map(|gap| gap.missing_bytes).sum()
    }
}

/// Whether a node or a disk is known to be away, or the library cannot say.
async fn is_any_holder_away(context: &Context) -> bool {
    let Ok(status) = context.status().await else { return true };
    status.nodes.iter().any(|node| {
        !node.status().is_up()
            || node.report.as_ref().is_none_or(|report| !report.storage_faults.is_empty())
    })
}

fn is_damage(failure: &Failure) -> bool {
    failure.code == ErrorCode::Integrity
}

fn is_unreadable(failure: &Failure) -> bool {
    is_damage(failure) || failure.code == ErrorCode::Unreachable
}
