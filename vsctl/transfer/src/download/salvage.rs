//! Writes all that can be read of a damaged track, with zeros in place of the rest.
//!
//! Invariant: a file with gaps has `.salvaged` in its name, so it is never taken for a verified one.

use std::{
    fs::{File, Permissions},
    io::{self, Write},
    ops::Range,
    os::unix::fs::{FileExt, PermissionsExt},
    path::{Path, PathBuf},
    time::Duration,
};

use futures::StreamExt;
use tempfile::NamedTempFile;
use vs_client::connect::chunk::ChunkClient;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    read::salvage::{Gap, SalvagedChunk},
    unit::format_hms,
};
use vsctl_base::context::Context;

use super::{
    file::{TrackSource, fetch_in_order},
    sink::{TrackHasher, file_error},
};

pub const UNFINISHED_SUFFIX: &str = ".salvaged.part";

/// A temporary file with what is left of a track. It is synced.
#[derive(Debug)]
pub struct SalvagedFile {
    pub file: NamedTempFile,
    pub sha256: Hash,
    pub gaps: Vec<JoinedGap>,
}

/// Gaps of one stretch of playing time. Bytes of other tracks may lie intact between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JoinedGap {
    span: Range<u64>,
    missing_bytes: u64,
    time_us: Option<Range<u64>>,
}

impl SalvagedFile {
    /// Reads the track into a new file in `folder`.
    pub async fn fetch(
        source: TrackSource<'_>,
        folder: &Path,
        context: &Context,
    ) -> Result<Self, Failure> {
        let TrackSource { connector, reader, track, task } = source;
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
        let client = ChunkClient::new(connector);
        let mut gaps = Vec::new();
        for (no, _) in (0..).zip(&track.parts) {
            let part = reader.part(&track.name, no).await?;
            let mut fetched =
                fetch_in_order(reader, part.clone(), part.chunks().copied().collect(), &client);
            for chunk in part.chunks() {
                let mut left = match fetched.next().await.expect("each chunk is fetched") {
                    Ok(bytes) => SalvagedChunk { bytes, gaps: Vec::new() },
                    Err(failure) if is_gap(&failure) => {
                        reader.manifest().salvage(&client, &part, chunk, is_gap).await?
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

/// Leaves a hole for zeros, so that a video which was lost with its disk takes no room.
fn write_sparsely(file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    if bytes.iter().all(|byte| *byte == 0) { Ok(()) } else { file.write_all_at(bytes, offset) }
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

/// Adds a gap of the chunk that begins at `offset`.
fn add_gap(gaps: &mut Vec<JoinedGap>, gap: Gap, offset: u64) {
    let span = offset + gap.bytes.start..offset + gap.bytes.end;
    let missing_bytes = span.end - span.start;

    if let Some(last) = gaps.last_mut() {
        let is_joined = match (&mut last.time_us, &gap.time_us) {
            (Some(known), Some(new)) if new.start <= known.end && known.start <= new.end => {
                *known = known.start.min(new.start)..known.end.max(new.end);
                true
            }
            (None, None) => last.span.end == span.start,
            _ => false,
        };
        if is_joined {
            last.span.end = span.end;
            last.missing_bytes += missing_bytes;
            return;
        }
    }
    gaps.push(JoinedGap { span, missing_bytes, time_us: gap.time_us });
}

impl JoinedGap {
    /// Names the gap. Without a known time, one is estimated from its place in the file.
    pub fn describe(&self, file_bytes: u64, duration_ms: u64) -> String {
        let Self { span, missing_bytes, time_us } = self;
        let estimate = |offset: u64| {
            Duration::from_millis(duration_ms).mul_f64(offset as f64 / file_bytes.max(1) as f64)
        };
        let (about, from, to) = match time_us {
            Some(time) => ("", Duration::from_micros(time.start), Duration::from_micros(time.end)),
            None => ("about ", estimate(span.start), estimate(span.end)),
        };

        let to = Duration::from_secs_f64(to.as_secs_f64().ceil());
        format!(
            "{about}{} to {}: {missing_bytes} bytes between offsets {} and {}",
            format_hms(from),
            format_hms(to),
            span.start,
            span.end
        )
    }
}

/// Returns `film.salvaged.mp4` for `film.mp4`.
pub fn salvaged_name(path: &Path) -> PathBuf {
    let mut named = path.with_extension("salvaged");
    named.add_extension(path.extension().unwrap_or_default());
    named
}

#[cfg(test)]
mod tests {
    use super::*;

    fn described(found: &[(Range<u64>, Option<Range<u64>>)]) -> Vec<String> {
        let mut gaps = Vec::new();
        for (bytes, time_us) in found.iter().cloned() {
            add_gap(&mut gaps, Gap { bytes, time_us }, 100);
        }
        gaps.iter().map(|gap| gap.describe(1_000, 100_000)).collect()
    }

    #[test]
    fn the_frames_of_one_segment_are_one_gap() {
        let time = Some(4_000_000..7_500_000);
        let lines = described(&[(0..10, time.clone()), (20..30, time)]);
        assert_eq!(lines, ["00:00:04 to 00:00:08: 20 bytes between offsets 100 and 130"]);
    }

    #[test]
    fn a_gap_in_a_stored_original_gets_an_estimated_time() {
        let lines = described(&[(0..100, None), (100..150, None), (400..500, None)]);
        assert_eq!(lines[0], "about 00:00:10 to 00:00:25: 150 bytes between offsets 100 and 250");
        assert_eq!(lines.len(), 2);
    }

    #[test]
    fn the_name_always_differs_from_the_one_that_was_asked_for() {
        let names = ["a.mp4", "a", "a.salvaged.mp4"].map(|name| salvaged_name(Path::new(name)));
        assert_eq!(
            names,
            ["a.salvaged.mp4", "a.salvaged", "a.salvaged.salvaged.mp4"].map(PathBuf::from)
        );
    }
}
