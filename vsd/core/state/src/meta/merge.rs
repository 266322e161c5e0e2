//! Decides what a restore does with one row, by comparing the library and the backup with the point at which they parted.
//!
//! A side that alone has changed wins. If both have, the library's details stay and access narrows. Whatever cannot be
//! judged counts as changed on both sides. This reads neither a clock nor the audit log.

use super::table::stamps::{Lineage, Position, RowKind};

/// What one side knows of a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowState {
    Present {
        added: Position,
        edited: Position,
    },
    /// It has a tombstone, or is in the trash.
    Deleted {
        at: Position,
    },
    /// There is neither a row nor a tombstone.
    Missing,
}

/// What a restore does with a row. No verdict lets it widen existing access.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The backup has nothing new.
    Keep,
    /// Only the backup has changed it, so it gets the backup's details.
    Update,
    /// Both sides have changed it. It keeps its details, and only those keep access who have it on both sides.
    Narrow,
    /// Only the backup has changed it, by deleting it.
    Delete,
    /// The backup has deleted it or may have, but the library has changed it or may have. It stays, and is named.
    KeepDisputed,
    /// The library has never had it.
    Add,
    /// The library has deleted it before, or may have, so it comes back without giving anybody access.
    AddClosed,
    /// Only the library has changed it, by deleting it.
    StayDeleted,
    /// The library has deleted it, and the backup has changed it. Whichever of the two gives less access wins.
    DeletedDisputed,
}

/// How the history of a backup relates to that of the library.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    /// Both have stamps, and share every change up to this position.
    Forked(Position),
    /// The backup has no stamps, and the library has all of its history.
    Contained,
    /// The library was recovered from a state before the backup, and one of them had no stamps then.
    Ahead {
        /// Where the library's own history begins.
        recovered: Position,
        /// Whether the backup has all that the recovered state had. Otherwise an earlier recovery may have lost some.
        has_recovered_state: bool,
    },
    /// The backup is of another library.
    Unrelated {
        /// Whether accounts of that library were restored here before.
        was_restored: bool,
    },
}

/// What the rows of one restore are judged by.
#[derive(Clone, Debug)]
pub struct Baseline {
    pub relation: Relation,
    /// The library's lineage, and the one that the backup has recorded. Both are `None` before command version 26.
    pub local: Option<Lineage>,
    pub saved: Option<Lineage>,
    /// Whether this very backup was restored completely before. What an admin has opened since then stays open.
    pub is_merged: bool,
}

/// Whether a side has changed a row since the two parted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Change {
    Unchanged,
    Changed,
    Unknown,
}

impl Change {
    fn of(has_changed: bool) -> Self {
        if has_changed { Self::Changed } else { Self::Unchanged }
    }
}

/// Judges one row.
#[must_use]
pub fn merge(baseline: &Baseline, kind: RowKind, local: RowState, saved: RowState) -> Verdict {
    use Change::{Changed, Unchanged, Unknown};

    let is_present = |state| matches!(state, RowState::Present { .. });
    let here = baseline.local_change(kind, local, saved);
    let mut there = baseline.saved_change(kind, local, saved);

    // The viewers that a backup has for a video include those of its folders, which change without the video.
    if kind == RowKind::Video
        && here == Unchanged
        && is_present(saved)
        && baseline.has_lost_audience_change()
    {
        there = Changed;
    }

    match (is_present(local), is_present(saved)) {
        (true, true) => match (here, there) {
            (_, Unchanged) => Verdict::Keep,
            (Unchanged, Changed) => Verdict::Update,
            _ => Verdict::Narrow,
        },
        (true, false) => match (here, there) {
            (_, Unchanged) => Verdict::Keep,
            (Unchanged, Changed) => Verdict::Delete,
            _ => Verdict::KeepDisputed,
        },
        (false, true) => match (here, there) {
            // The links of a purged video are still there, and must not play it again.
            (Unchanged, _) if kind == RowKind::Video && local != RowState::Missing => {
                Verdict::AddClosed
            }
            (Unchanged, _) => Verdict::Add,
            (Unknown, _) => Verdict::AddClosed,
            (Changed, Unchanged) => Verdict::StayDeleted,
            (Changed, _) => Verdict::DeletedDisputed,
        },
        (false, false) => Verdict::Keep,
    }
}

impl Baseline {
    /// Whether the backup may have changes that the library has lost.
    #[must_use]
    pub fn has_lost_changes(&self) -> bool {
        !self.is_merged
            && match self.relation {
                Relation::Forked(fork) => self.saved.as_ref().is_some_and(|it| it.head() > fork),
                Relation::Ahead { .. } => true,
                Relation::Contained | Relation::Unrelated { .. } => false,
            }
    }

    /// Whether a row that was added at this position is one that the backup's library has had too.
    #[must_use]
    pub fn is_shared(&self, added: Position) -> bool {
        !matches!(self.relation, Relation::Unrelated { .. }) && added <= self.fork()
    }

    /// Whether the library can tell which rows of this kind it has deleted since the two parted.
    #[must_use]
    pub fn knows_deletions(&self, kind: RowKind) -> bool {
        self.local.as_ref().is_some_and(|it| it.has_tombstones_after(kind, self.fork()))
    }

    /// The position after which changes are the library's own. It is the first if that is not known.
    fn fork(&self) -> Position {
        match self.relation {
            Relation::Forked(fork) => fork,
            Relation::Ahead { recovered, .. } => recovered,
            Relation::Contained | Relation::Unrelated { .. } => Position::default(),
        }
    }

    fn has_lost_audience_change(&self) -> bool {
        self.has_lost_changes()
            && self.saved.as_ref().is_some_and(|saved| saved.audience_changed > self.fork())
    }

    /// Whether an edit of one side is missing on the other. A disk that was rolled back reuses positions without a
    /// recovery, so a stamp that is newer than the other side's counts even before the fork.
    fn is_own_edit(&self, edited: Position, other: RowState) -> bool {
        match (self.relation, other) {
            (Relation::Forked(fork), RowState::Present { edited: theirs, .. }) => {
                edited > fork.min(theirs)
            }
            _ => edited > self.fork(),
        }
    }

    fn local_change(&self, kind: RowKind, local: RowState, saved: RowState) -> Change {
        let fork = self.fork();
        let saved_edit = match saved {
            RowState::Present { edited, .. } => edited,
            RowState::Deleted { .. } | RowState::Missing => Position::default(),
        };

        match (local, self.relation) {
            (RowState::Present { .. }, Relation::Unrelated { .. }) => Change::Changed,
            (RowState::Present { edited, .. }, _) if self.is_own_edit(edited, saved) => {
                Change::Changed
            }
            (RowState::Present { .. }, _) => match &self.local {
                Some(lineage) if lineage.since <= fork => Change::Unchanged,
                _ => Change::Unknown,
            },

            // A row that was deleted before the fork can be in the backup only if it was added again.
            (RowState::Deleted { at }, Relation::Forked(_)) => {
                Change::of(at > fork.min(saved_edit))
            }
            (RowState::Deleted { .. }, _) => Change::Changed,

            (RowState::Missing, _) if self.knows_deletions(kind) => Change::Unchanged,
            (RowState::Missing, Relation::Contained) => Change::Changed,
            (RowState::Missing, Relation::Forked(_)) if saved_edit <= fork => Change::Changed,
            (RowState::Missing, Relation::Unrelated { was_restored: false })
                if kind != RowKind::Video =>
            {
                Change::Unchanged
            }
            (RowState::Missing, _) => Change::Unknown,
        }
    }

    fn saved_change(&self, kind: RowKind, local: RowState, saved: RowState) -> Change {
        if self.is_merged || self.relation == Relation::Contained {
            return Change::Unchanged;
        }
        let is_shared = matches!(local, RowState::Present { added, .. } if self.is_shared(added));

        match (saved, self.relation) {
            (RowState::Present { edited, .. }, Relation::Forked(_)) => {
                Change::of(self.is_own_edit(edited, local))
            }
            (RowState::Present { .. }, _) => Change::Changed,

            // The backup cannot have deleted what only this library has had.
            _ if !is_shared => Change::Unchanged,
            (RowState::Deleted { .. }, _) => Change::Changed,
            (RowState::Missing, Relation::Ahead { has_recovered_state: true, .. }) => {
                Change::Changed
            }
            (RowState::Missing, Relation::Forked(fork))
                if self.saved.as_ref().is_some_and(|it| it.has_tombstones_after(kind, fork)) =>
            {
                Change::Unchanged
            }
            (RowState::Missing, _) => Change::Unknown,
        }
    }
}

#[cfg(test)]
mod tests;
