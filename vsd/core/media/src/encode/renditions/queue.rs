//! Which pieces of a rendition are made next, and which runs give way to them.

use std::ops::Range;

use vsd_core_state::meta::table::renditions::{LeaseId, PieceLease, PieceSet};

use super::plan::Plan;

/// How far ahead of a viewer pieces are made.
const AHEAD_US: u64 = 60_000_000;
/// A viewer with less than this before the next missing piece is about to wait.
const SOON_US: u64 = 10_000_000;

/// Runs for a viewer are short, so that several workers can make the next minute together.
const WANTED_RUN_US: u64 = 12_000_000;
/// Others are long enough that starting ffmpeg costs about 1 %.
const VIDEO_RUN_US: u64 = 30_000_000;
const AUDIO_RUN_US: u64 = 240_000_000;
const LAST_RUNS_US: u64 = 3_000_000;
/// A run goes on for up to this much longer, to end where the next one can begin cheaply.
const RUN_EXTRA_US: u64 = 10_000_000;
/// A viewer does not wait for a run that has more than this to make before the viewer's piece.
const CATCH_UP_US_MAX: u64 = 2_500_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Urgency {
    Background,
    /// A viewer will need it within a minute.
    Ahead,
    Soon,
    /// A request is waiting for it.
    Awaited,
}

impl Urgency {
    /// Whether a run of this urgency preempts runs that are not pressing, and keeps new ones from starting.
    pub(super) fn is_pressing(self) -> bool {
        self >= Self::Soon
    }

    /// Whether a run is stopped, to leave the processors to the most urgent one of its node.
    pub(super) fn gives_way(self, most_urgent: Self) -> bool {
        match self {
            Self::Background => most_urgent.is_pressing(),
            Self::Ahead => most_urgent == Self::Awaited,
            Self::Soon | Self::Awaited => false,
        }
    }
}

/// Pieces that a worker could take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct OpenRun {
    pub(super) urgency: Urgency,
    pub(super) pieces: Range<u32>,
    pub(super) replaces: Option<LeaseId>,
}

/// One rendition at one moment.
#[derive(Debug)]
pub(super) struct Queue<'a> {
    pub(super) plan: &'a Plan,
    pub(super) stored: &'a PieceSet,
    /// The rendition's leases, except those of nodes that are gone.
    pub(super) leases: &'a [PieceLease],
    pub(super) wanted: &'a [u32],
}

impl Queue<'_> {
    /// How urgent these missing pieces are for the viewer who needs them first.
    pub(super) fn urgency(&self, pieces: &Range<u32>) -> Urgency {
        let for_viewer = |&wanted: &u32| {
            let missing = self.stored.first_missing(wanted);
            let is_next = pieces.contains(&missing);
            let slack_us = self.plan.length_us(wanted..pieces.start);
            if is_next && missing == wanted {
                Urgency::Awaited
            } else if is_next && slack_us < SOON_US {
                Urgency::Soon
            } else if wanted < pieces.end && slack_us < AHEAD_US {
                Urgency::Ahead
            } else {
                Urgency::Background
            }
        };
        self.wanted.iter().map(for_viewer).max().unwrap_or(Urgency::Background)
    }

    /// The most urgent run that a viewer needs. Of equal ones it is that of the oldest want.
    pub(super) fn next_wanted(&self) -> Option<OpenRun> {
        let for_viewer = |&wanted: &u32| {
            let replaces =
                self.leases.iter().find(|it| self.is_too_late(it, wanted)).map(|it| it.id);

            // A run that begins before another viewer's piece is not what that viewer waits for.
            let alone = Queue { wanted: &[wanted], ..*self };
            alone.run_from(wanted, WANTED_RUN_US, replaces)
        };
        let runs = self.wanted.iter().rev().filter_map(for_viewer);
        runs.filter(|run| run.urgency > Urgency::Background).max_by_key(|run| run.urgency)
    }

    /// Whether a viewer is better off with a new run than with this one.
    fn is_too_late(&self, lease: &PieceLease, wanted: u32) -> bool {
        let missing = self.stored.first_missing(wanted);
        if !lease.pieces.contains(&missing) {
            return false;
        }

        // A job's audio has the lowest priority, so it would stand still beside the viewer's video.
        if self.plan.is_audio() && lease.job.is_some() {
            return self.plan.length_us(wanted..missing) < SOON_US;
        }

        let before = lease.pieces.start..wanted;
        self.plan.length_us(before.clone()) > CATCH_UP_US_MAX
            && !self.urgency(&before).is_pressing()
    }

    /// The first pieces that nobody has. Towards the end the runs of several workers get shorter, so
    /// that they finish together.
    pub(super) fn next_in_order(&self, workers: usize) -> Option<OpenRun> {
        let longest_us = if self.plan.is_audio() { AUDIO_RUN_US } else { VIDEO_RUN_US };
        let longest = self.run_from(0, longest_us, None)?;
        if workers < 2 {
            return Some(longest);
        }

        let start = longest.pieces.start;
        let rest_us = self.plan.length_us(start..self.plan.piece_count());
        let half_share_us = rest_us / workers as u64 / 2;
        self.run_from(start, half_share_us.clamp(LAST_RUNS_US, longest_us), None)
    }

    fn run_from(&self, from: u32, length_us: u64, replaces: Option<LeaseId>) -> Option<OpenRun> {
        let count = self.plan.piece_count();
        let is_free = |piece: &u32| {
            let mut leases = self.leases.iter().filter(|lease| Some(lease.id) != replaces);
            !self.stored.contains(*piece) && !leases.any(|lease| lease.pieces.contains(piece))
        };
        let start = (from..count).find(is_free)?;

        let reaches = |end: u32, us: u64| self.plan.length_us(start..end) >= us;
        let is_limit =
            |end: &u32| !is_free(end) || reaches(*end, length_us + RUN_EXTRA_US.min(length_us));
        let limit = (start + 1..count).find(is_limit).unwrap_or(count);

        let is_continued = limit < count && is_free(&limit);
        let end = if is_continued {
            let long_enough = (start + 1..=limit).filter(|end| reaches(*end, length_us));
            long_enough.min_by_key(|end| self.plan.lead_in_us(*end)).unwrap_or(limit)
        } else {
            limit
        };

        let pieces = start..end;
        Some(OpenRun { urgency: self.urgency(&pieces), pieces, replaces })
    }
}
