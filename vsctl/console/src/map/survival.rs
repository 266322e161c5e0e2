//! What a video survives, by the chunks that are really there.

use std::collections::BTreeSet;

use vs_core::text::counted;
use vs_screen::text::listed;

/// What fails as a whole.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FailureUnit {
    Node,
    /// For a library on one machine.
    Disk,
}

/// The result of a census.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Survival {
    pub unit: FailureUnit,
    /// How many more failures all of the video survives. `None` if some of it is unreadable, or none of it is on nodes.
    pub losses: Option<usize>,
    /// The bytes of data on nodes, without replicas and parity.
    pub data_bytes: u64,
    /// The part of them that can be read only by decoding parity.
    pub rebuilt_bytes: u64,
    /// The part of them that can be neither read nor rebuilt now.
    pub unreadable_bytes: u64,
    /// The nodes and disks that could not be checked.
    pub unreachable: Vec<String>,
    /// Those of them that should have some of what is unreadable.
    pub needed: BTreeSet<String>,
    pub tier: Option<TierShare>,
}

/// The part of a video that is in a tier.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TierShare {
    pub name: String,
    pub bytes: u64,
    /// Whether the cluster has found objects of the video missing or corrupt.
    pub is_damaged: bool,
}

/// Whether all of a video can be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// As far as it is on nodes. A tier is not checked.
    Readable,
    /// A part cannot be read now, but a node or a disk that is down may have it.
    Unavailable,
    Lost,
}

impl Survival {
    #[must_use]
    pub fn verdict(&self) -> Verdict {
        if self.tier.as_ref().is_some_and(|tier| tier.is_damaged) && self.unreadable_bytes == 0 {
            return Verdict::Lost;
        }
        match (self.unreadable_bytes, self.unreachable.is_empty()) {
            (0, _) => Verdict::Readable,
            (_, true) => Verdict::Lost,
            (_, false) => Verdict::Unavailable,
        }
    }

    /// Says in one sentence whether the video can be read, and what it survives.
    #[must_use]
    pub fn sentence(&self) -> String {
        if self.unreadable_bytes > 0 {
            return self.sentence_on_gaps();
        }

        match (self.losses, &self.tier) {
            (_, Some(TierShare { name, is_damaged: true, .. })) => {
                format!("Some of it is lost: objects in the tier {name} are missing or damaged.")
            }
            (None, Some(TierShare { name, .. })) => {
                format!(
                    "It is in the tier {name}, which was not checked; its durability depends on that tier."
                )
            }
            (Some(losses), Some(TierShare { name, bytes, .. })) => {
                let share = self.share_of(*bytes);
                format!(
                    "{share} of it is in the tier {name}, which was not checked; the rest {}.",
                    self.outlook(losses)
                )
            }
            (Some(losses), None) if self.rebuilt_bytes > 0 => {
                let share = self.share_of(self.rebuilt_bytes);
                format!(
                    "All of it can be read, {share} only from parity, and it {}.",
                    self.outlook(losses)
                )
            }
            (Some(losses), None) => {
                format!("All of it can be read, and it {}.", self.outlook(losses))
            }
            (None, None) => "None of it is stored yet.".to_owned(),
        }
    }

    fn sentence_on_gaps(&self) -> String {
        let share = self.share_of(self.unreadable_bytes);
        let needed = Vec::from_iter(self.needed.iter().cloned());

        if let [only] = needed.as_slice() {
            format!("{share} of it cannot be read while {only} is down.")
        } else if !needed.is_empty() {
            format!("{share} of it cannot be read while {} are down.", listed(&needed))
        } else if !self.unreachable.is_empty() {
            format!(
                "{share} of it is lost, unless one of these offline locations has a stray copy: {}.",
                listed(&self.unreachable)
            )
        } else {
            format!("{share} of it is lost: no intact copy is left, and none can be rebuilt.")
        }
    }

    fn outlook(&self, losses: usize) -> String {
        let (noun, limit) = match self.unit {
            FailureUnit::Node => ("node", ""),
            FailureUnit::Disk => ("disk", ", but not of the machine"),
        };
        let more =
            if self.unreachable.is_empty() { noun.to_owned() } else { format!("more {noun}") };

        match losses {
            0 if self.unreachable.is_empty() => {
                format!("has no redundancy: one {noun} failure can lose it")
            }
            0 => format!("has no redundancy left: one more {noun} failure can make it unreadable"),
            _ => format!("survives the failure of {}{limit}", counted(losses, &more)),
        }
    }

    /// Rounds up, so that a loss is never 0 %.
    fn share_of(&self, bytes: u64) -> String {
        let total = self.data_bytes + self.tier.as_ref().map_or(0, |tier| tier.bytes);
        format!("{} %", (u128::from(bytes) * 100).div_ceil(u128::from(total.max(1))))
    }
}
