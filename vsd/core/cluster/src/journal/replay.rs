//! Joins the intact parts of all journal files into the longest history that they prove.
//!
//! An entry is used only if its frame has the very position at which the history ends so far. So the
//! result is always a prefix of one committed history, whichever files are missing or stale.

use std::{cmp::Reverse, io};

use vsd_core_engine::storage::Disk;

use super::{
    format::{JournalEntry, Row},
    position::{Divergence, LogPosition},
    reader::{JournalFile, Segment},
};

/// A journal file, and the directory that it is in.
pub type LocatedFile<'a, D> = (&'a D, &'a JournalFile);

/// The state that a replay builds.
pub trait ReplayTarget {
    /// # Errors
    /// When the state cannot be written.
    fn put_rows(&mut self, rows: Vec<Row>) -> io::Result<()>;

    /// # Errors
    /// When an entry cannot be decoded, or the state cannot be written.
    fn apply(&mut self, entries: &[JournalEntry]) -> io::Result<()>;
}

/// A base, and the entries that continue it.
#[derive(Debug)]
pub struct Replay<'a, D> {
    base_file: LocatedFile<'a, D>,
    base: LogPosition,
    steps: Vec<Step<'a, D>>,
    /// The [`LogPosition::wall_ms`] of the base, and after each entry.
    times_ms: Vec<u64>,
    /// The position that the replay reaches.
    pub last: LogPosition,
}

#[derive(Debug)]
struct Step<'a, D> {
    file: LocatedFile<'a, D>,
    segment: &'a Segment,
    /// The number of the segment's entries that the history has already.
    skipped: usize,
}

impl<'a, D: Disk> Replay<'a, D> {
    /// Plans the replay that gets furthest. Returns `None` if no file has a complete base.
    #[must_use]
    pub fn longest(files: &[LocatedFile<'a, D>]) -> Option<Self> {
        Self::from_each_base(files).into_iter().next()
    }

    /// Plans a replay of each history, the one that gets furthest first. A replay that another one
    /// is known to continue is left out.
    #[must_use]
    pub fn of_each_history(files: &[LocatedFile<'a, D>]) -> Vec<Self> {
        let mut histories: Vec<Self> = Vec::new();
        for replay in Self::from_each_base(files) {
            if !histories.iter().any(|history| history.passes(replay.last)) {
                histories.push(replay);
            }
        }
        histories
    }

    /// Plans a replay from each distinct base, the one that gets furthest first.
    #[must_use]
    pub fn from_each_base(files: &[LocatedFile<'a, D>]) -> Vec<Self> {
        let mut segments = Vec::new();
        for (disk, file) in files {
            segments.extend(file.segments.iter().map(|segment| ((*disk, *file), segment)));
        }
        segments.sort_by_key(|(_, segment)| segment.after);

        // Where two histories part, each base follows that of its own file.
        let mut candidates: Vec<_> = files.iter().copied().filter_map(Self::of_base).collect();
        for candidate in &mut candidates {
            let own_file = candidate.base_file;
            for segment in &own_file.1.segments {
                candidate.extend(own_file, segment);
            }
            for (file, segment) in &segments {
                candidate.extend(*file, segment);
            }
        }

        candidates.sort_by_key(|candidate| Reverse((candidate.last, candidate.base)));
        candidates.dedup_by_key(|candidate| (candidate.last, candidate.base));
        candidates
    }

    fn of_base(base_file: LocatedFile<'a, D>) -> Option<Self> {
        let base = base_file.1.base.as_ref()?.position;
        Some(Self { base_file, base, steps: Vec::new(), times_ms: vec![base.wall_ms], last: base })
    }

    /// Adds the entries of `segment` that follow the current end, if it has any.
    fn extend(&mut self, file: LocatedFile<'a, D>, segment: &'a Segment) {
        let overlap = self.last.index.checked_sub(segment.after.index);
        let Some(skipped) = overlap.and_then(|overlap| usize::try_from(overlap).ok()) else {
            return;
        };
        let Some((known_ms, new_ms @ [.., last_ms])) = segment.times_ms.split_at_checked(skipped)
        else {
            return;
        };

        let joint_ms = known_ms.last().copied().unwrap_or(segment.after.wall_ms);
        if segment.after.incarnation != self.last.incarnation || joint_ms != self.last.wall_ms {
            return;
        }

        let Some(last_index) = self.last.index.checked_add(new_ms.len() as u64) else { return };

        self.steps.push(Step { file, segment, skipped });
        self.times_ms.extend(new_ms);
        self.last.index = last_index;
        self.last.wall_ms = *last_ms;
    }

    /// Tells whether a position that was seen elsewhere has entries that this replay does not.
    #[must_use]
    pub fn divergence_of(&self, seen: LogPosition) -> Option<Divergence> {
        seen.divergence_from(self.last, |index| self.time_at(index))
    }

    /// Whether the replay is known to go through this position.
    #[must_use]
    pub fn passes(&self, position: LogPosition) -> bool {
        position.incarnation == self.last.incarnation
            && self.time_at(position.index) == Some(position.wall_ms)
    }

    fn time_at(&self, index: u64) -> Option<u64> {
        let nth = usize::try_from(index.checked_sub(self.base.index)?).ok()?;
        self.times_ms.get(nth).copied()
    }

    /// Builds the state at [`Self::last`] in an empty target.
    ///
    /// # Errors
    /// When a frame can no longer be read, or the target fails.
    pub fn run(&self, target: &mut impl ReplayTarget) -> io::Result<()> {
        let (disk, file) = self.base_file;
        file.read_base(disk, |rows| target.put_rows(rows))?;

        for Step { file: (disk, file), segment, skipped } in &self.steps {
            let entries = file.read_segment(*disk, segment)?;
            target.apply(entries.get(*skipped..).unwrap_or_default())?;
        }
        Ok(())
    }
}
