//! A few entries of each term, by which two histories can be told apart after their logs were purged.
//!
//! The state keeps the entries before and after each change of leader, and each leader's first command. The command is
//! needed because a restored leader may win the same term again: its entries then have the old ids, but other times.

use serde::{Deserialize, Serialize};

use super::types::{LeaderId, LogEntry, LogId, wall_ms};

/// This covers the last 200 terms or more.
const LANDMARKS_MAX: usize = 600;

/// One entry of a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Encoded", into = "Encoded")]
pub(crate) struct Landmark {
    pub(crate) id: LogId,
    /// When its command was proposed. `None` if it has none, or that is not known.
    pub(crate) wall_ms: Option<u64>,
}

/// Term, leader, index and time. Field names would make the list four times as long, and a heartbeat may carry it.
type Encoded = (u64, u64, u64, Option<u64>);

impl From<Encoded> for Landmark {
    fn from((term, node_id, index, wall_ms): Encoded) -> Self {
        Self { id: LogId::new(LeaderId { term, node_id }, index), wall_ms }
    }
}

impl From<Landmark> for Encoded {
    fn from(Landmark { id, wall_ms }: Landmark) -> Self {
        (id.leader_id.term, id.leader_id.node_id, id.index, wall_ms)
    }
}

impl From<LogId> for Landmark {
    fn from(id: LogId) -> Self {
        Self { id, wall_ms: None }
    }
}

impl From<&LogEntry> for Landmark {
    fn from(entry: &LogEntry) -> Self {
        Self { id: entry.log_id, wall_ms: wall_ms(entry) }
    }
}

impl Landmark {
    /// Whether no log can contain both entries. In a log, an index has one entry, and later entries never have earlier
    /// leaders.
    pub(crate) fn contradicts(self, other: Self) -> bool {
        let (one, two) = (self.id, other.id);
        if one == two {
            return self.wall_ms.zip(other.wall_ms).is_some_and(|(own, theirs)| own != theirs);
        }
        (one.index <= two.index && one.leader_id > two.leader_id)
            || (one.index >= two.index && one.leader_id < two.leader_id)
    }
}

/// Adds the landmarks among entries that follow `applied`. Returns whether there were any.
pub(super) fn extend(
    landmarks: &mut Vec<Landmark>,
    mut applied: Option<LogId>,
    entries: impl Iterator<Item = Landmark>,
) -> bool {
    let known = landmarks.len();
    for entry in entries {
        let awaits_command = landmarks
            .last()
            .is_some_and(|last| last.id.leader_id == entry.id.leader_id && last.wall_ms.is_none());
        match applied.replace(entry.id) {
            Some(before) if before.leader_id != entry.id.leader_id => {
                landmarks.extend([before.into(), entry]);
            }
            _ if awaits_command && entry.wall_ms.is_some() => landmarks.push(entry),
            _ => {}
        }
    }

    let has_grown = landmarks.len() > known;
    landmarks.drain(..landmarks.len().saturating_sub(LANDMARKS_MAX));
    has_grown
}

#[cfg(test)]
mod tests {
    use vs_core::codec;

    use super::*;

    fn blank(term: u64, index: u64) -> Landmark {
        (term, 1, index, None).into()
    }

    fn command(term: u64, index: u64, wall_ms: u64) -> Landmark {
        (term, 1, index, Some(wall_ms)).into()
    }

    #[test]
    fn entries_of_one_log_do_not_contradict_each_other() {
        let others = [blank(2, 10), command(2, 10, 7), command(2, 9, 8), blank(1, 9), blank(3, 11)];
        assert!(others.iter().all(|other| !command(2, 10, 7).contradicts(*other)));
    }

    #[test]
    fn leaders_out_of_order_and_another_command_are_contradictions() {
        let entry = command(2, 10, 7);
        for other in [blank(1, 10), blank(3, 10), blank(3, 9), blank(1, 11), command(2, 10, 8)] {
            assert!(entry.contradicts(other) && other.contradicts(entry), "{other:?}");
        }
    }

    #[test]
    fn a_term_leaves_its_bounds_and_its_first_command() {
        let log =
            [command(1, 5, 50), blank(2, 6), blank(2, 7), command(2, 8, 80), command(2, 9, 90)];
        let mut landmarks = Vec::new();

        assert!(extend(&mut landmarks, Some(blank(1, 4).id), log.into_iter()));
        assert_eq!(landmarks, [blank(1, 5), blank(2, 6), command(2, 8, 80)]);
        assert!(!extend(&mut landmarks, Some(blank(2, 9).id), [command(2, 10, 99)].into_iter()));
    }

    #[test]
    fn only_the_last_terms_are_kept() {
        let mut landmarks = Vec::new();
        extend(&mut landmarks, None, (0..1_000).map(|term| blank(term, term)));

        assert_eq!(landmarks.len(), LANDMARKS_MAX);
        assert_eq!(landmarks.last(), Some(&blank(999, 999)));
    }

    #[test]
    fn the_stored_form_stays_the_same() {
        let stored = b"\x01\x92\x94\x02\x01\x06\xc0\x94\x02\x01\x08\x50";
        let landmarks = vec![blank(2, 6), command(2, 8, 80)];

        assert_eq!(codec::encode(&landmarks), stored);
        assert_eq!(codec::decode::<Vec<Landmark>>(stored).expect("it is read"), landmarks);
    }
}
