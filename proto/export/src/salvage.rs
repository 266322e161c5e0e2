//! The gaps of a damaged file, which has zeros in their place.
//!
//! Invariant: a file with gaps has `.salvaged` in its name, so it is never taken for a verified one.

use std::{
    fs::File,
    io,
    ops::Range,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    time::Duration,
};

use vs_core::{read::salvage::Gap, unit::format_hms};

/// Gaps of one stretch of playing time. Bytes of other tracks may lie intact between them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JoinedGap {
    span: Range<u64>,
    pub missing_bytes: u64,
    time_us: Option<Range<u64>>,
}

/// Leaves a hole for zeros, so that a video which was lost with its disk takes no room.
pub fn write_sparsely(file: &File, bytes: &[u8], offset: u64) -> io::Result<()> {
    if bytes.iter().all(|byte| *byte == 0) { Ok(()) } else { file.write_all_at(bytes, offset) }
}

/// Adds a gap of the chunk that begins at `offset`.
pub fn add_gap(gaps: &mut Vec<JoinedGap>, gap: Gap, offset: u64) {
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
