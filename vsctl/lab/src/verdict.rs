//! Decides which guarantees held in a lab.

use std::time::Duration;

use vs_core::unit::human_duration;

use crate::{
    oracle::{Operation, Oracle},
    schedule::FaultKind,
};

/// The course of one fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct FaultOutcome {
    pub(crate) kind: FaultKind,
    pub(crate) began: Duration,
    /// When the fault ended.
    pub(crate) cleared_at: Duration,
    /// How long the cluster took to recover; none when it took too long.
    pub(crate) recovered_after: Option<Duration>,
    /// The behaviour of nodes that were cut off.
    pub(crate) minority: Vec<MinorityProbe>,
}

impl FaultOutcome {
    /// The time from the fault to the recovery.
    pub(crate) fn span(&self) -> (Duration, Duration) {
        (self.began, self.cleared_at + self.recovered_after.unwrap_or_default())
    }
}

/// What a node does for its clients while it is cut off from the majority.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct MinorityProbe {
    pub node: String,
    /// None when the node has no chunk to ask for.
    pub(crate) serves_chunks: Option<bool>,
    pub(crate) reads_stale: bool,
    pub(crate) refuses_writes: bool,
    /// Unexpected answers.
    pub(crate) errors: Vec<String>,
}

/// What a lab has observed.
#[derive(Clone, Debug)]
pub(crate) struct Evidence<'a> {
    pub(crate) oracle: &'a Oracle,
    pub(crate) faults: &'a [FaultOutcome],
    /// Acknowledged videos that cannot be read back, and why.
    pub(crate) lost_videos: &'a [String],
    /// Nodes that exited by themselves, and how.
    pub(crate) exited_nodes: &'a [String],
    /// Longest acceptable pause between successful operations.
    pub(crate) pause_max: Duration,
}

/// Whether a guarantee held. None when it was not tested.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Verdict {
    pub id: &'static str,
    pub(crate) promise: &'static str,
    pub(crate) held: Option<bool>,
    /// How it was violated.
    pub(crate) why: Vec<String>,
}

impl Verdict {
    fn new(id: &'static str, promise: &'static str, is_tested: bool, broken: Vec<String>) -> Self {
        // A violation counts even if the run did not set out to test the guarantee.
        let held = if broken.is_empty() { is_tested.then_some(true) } else { Some(false) };
        Self { id, promise, held, why: broken }
    }
}

/// Whether at least one guarantee was tested, and none was violated.
pub(crate) fn all_held(verdicts: &[Verdict]) -> bool {
    verdicts.iter().all(|verdict| verdict.held != Some(false))
        && verdicts.iter().any(|verdict| verdict.held.is_some())
}

/// A verdict for each guarantee that `lab chaos` checks.
pub(crate) fn check_guarantees(evidence: &Evidence<'_>) -> Vec<Verdict> {
    vec![
        durable(evidence),
        intact(evidence),
        linearizable(evidence),
        minority_behaves(evidence),
        available(evidence),
        tolerates_bad_disks(evidence),
    ]
}

fn durable(evidence: &Evidence<'_>) -> Verdict {
    let mut violations = evidence.lost_videos.to_vec();
    if evidence.oracle.videos.is_empty() {
        violations.push("no upload was acknowledged".to_owned());
    }
    for fault in evidence.faults.iter().filter(|fault| fault.recovered_after.is_none()) {
        violations.push(format!("recovery timed out after {}", fault_label(fault)));
    }
    Verdict::new(
        "DUR-1",
        "acknowledged uploads can be read back, and repair finishes",
        true,
        violations,
    )
}

fn intact(evidence: &Evidence<'_>) -> Verdict {
    let has_read = evidence.oracle.count(Operation::Chunk).acknowledged > 0;
    Verdict::new(
        "INT-1",
        "reads return exactly the bytes that were uploaded",
        has_read,
        evidence.oracle.wrong.clone(),
    )
}

fn linearizable(evidence: &Evidence<'_>) -> Verdict {
    let has_read = evidence.oracle.count(Operation::Read).acknowledged > 0;
    Verdict::new(
        "CON-1",
        "reads reflect all acknowledged changes",
        has_read,
        evidence.oracle.stale.clone(),
    )
}

fn minority_behaves(evidence: &Evidence<'_>) -> Verdict {
    let mut is_tested = false;
    let mut broken = Vec::new();
    for minority in evidence.faults.iter().flat_map(|fault| &fault.minority) {
        is_tested = true;
        let MinorityProbe { node, serves_chunks, reads_stale, refuses_writes, errors } = minority;
        let errors =
            if errors.is_empty() { String::new() } else { format!(": {}", errors.join(", ")) };

        let checks = [
            (*serves_chunks == Some(false), "served no chunks"),
            (!reads_stale, "served no stale reads"),
            (!refuses_writes, "did not refuse a write with `no quorum`"),
        ];
        for (is_violated, what) in checks {
            if is_violated {
                broken.push(format!("{node}, cut off, {what}{errors}"));
            }
        }
    }

    let promise = "a minority serves chunks and stale reads, and refuses writes";
    Verdict::new("AVL-1", promise, is_tested, broken)
}

fn available(evidence: &Evidence<'_>) -> Verdict {
    let dead = evidence
        .faults
        .iter()
        .filter(|fault| matches!(fault.kind, FaultKind::Crash | FaultKind::Freeze));
    Verdict::new(
        "AVL-2",
        "node crash or freeze: reads continue, writes resume in seconds",
        dead.clone().next().is_some(),
        dead.flat_map(|fault| stalls_during(evidence, fault)).collect(),
    )
}

fn tolerates_bad_disks(evidence: &Evidence<'_>) -> Verdict {
    use super::schedule::FaultKind::{Corrupt, FullDisk, ReadError, SlowDisk};
    let bad = evidence
        .faults
        .iter()
        .filter(|fault| matches!(fault.kind, SlowDisk | FullDisk | ReadError | Corrupt));

    let mut broken: Vec<_> = bad.clone().flat_map(|fault| stalls_during(evidence, fault)).collect();
    for fault in bad.clone().filter(|fault| fault.recovered_after.is_none()) {
        broken.push(format!("chunks are still damaged after {}", fault_label(fault)));
    }
    for ended in evidence.exited_nodes {
        broken.push(format!("a node exited unexpectedly: {ended}"));
    }

    let promise = "nodes and clients survive a bad disk, and damage is repaired";
    Verdict::new("DSK-1", promise, bad.clone().next().is_some(), broken)
}

/// Operations that were not possible for too long around a fault.
fn stalls_during(evidence: &Evidence<'_>, fault: &FaultOutcome) -> Vec<String> {
    let (from, to) = fault.span();
    let mut stalls = Vec::new();
    for op in [Operation::Chunk, Operation::Read, Operation::Write] {
        let pause = evidence.oracle.longest_pause(op, from, to);
        if pause > evidence.pause_max {
            stalls.push(format!(
                "no {op} for {} with {}",
                human_duration(pause),
                fault_label(fault)
            ));
        }
    }
    stalls
}

fn fault_label(fault: &FaultOutcome) -> String {
    format!("{} at {}", fault.kind, human_duration(fault.began))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::oracle::{AcknowledgedVideo, OperationResult};

    const fn s(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    fn outcome(kind: FaultKind) -> FaultOutcome {
        FaultOutcome {
            kind,
            began: s(10),
            cleared_at: s(15),
            recovered_after: Some(s(2)),
            minority: Vec::new(),
        }
    }

    /// A minute without any failure.
    fn healthy() -> Oracle {
        let mut oracle = Oracle::default();
        oracle.videos.push(AcknowledgedVideo { video: "v".to_owned(), sha256: "ab".to_owned() });
        for at in 0..60 {
            Operation::ALL
                .into_iter()
                .for_each(|op| oracle.record(op, OperationResult::Acknowledged, s(at)));
        }
        oracle
    }

    fn judge(
        oracle: &Oracle,
        faults: &[FaultOutcome],
        lost: &[String],
        ended: &[String],
    ) -> Vec<(&'static str, Option<bool>)> {
        let verdicts = check_guarantees(&Evidence {
            oracle,
            faults,
            lost_videos: lost,
            exited_nodes: ended,
            pause_max: s(4),
        });
        assert_eq!(all_held(&verdicts), verdicts.iter().all(|verdict| verdict.held != Some(false)));
        assert!(
            verdicts.iter().all(|verdict| (verdict.held == Some(false)) != verdict.why.is_empty())
        );
        verdicts.iter().map(|verdict| (verdict.id, verdict.held)).collect()
    }

    fn broken(judged: &[(&'static str, Option<bool>)]) -> Vec<&'static str> {
        judged.iter().filter(|(_, held)| *held == Some(false)).map(|(id, _)| *id).collect()
    }

    #[test]
    fn untested_guarantees_are_not_reported_as_held() {
        let judged = judge(&healthy(), &[outcome(FaultKind::Crash)], &[], &[]);
        let expected = [
            ("DUR-1", Some(true)),
            ("INT-1", Some(true)),
            ("CON-1", Some(true)),
            ("AVL-1", None),
            ("AVL-2", Some(true)),
            ("DSK-1", None),
        ];
        assert_eq!(judged, expected);
    }

    #[test]
    fn names_each_violated_guarantee() {
        let healthy = healthy();
        let violation = ["x".to_owned()];
        assert_eq!(broken(&judge(&healthy, &[], &violation, &[])), ["DUR-1"]);
        let broken_after = |change: fn(&mut Oracle)| {
            let mut oracle = healthy.clone();
            change(&mut oracle);
            broken(&judge(&oracle, &[], &[], &[]))
        };
        assert_eq!(broken_after(|oracle| oracle.videos.clear()), ["DUR-1"]);
        assert_eq!(broken_after(|oracle| oracle.wrong.push("x".to_owned())), ["INT-1"]);
        assert_eq!(broken_after(|oracle| oracle.stale.push("x".to_owned())), ["CON-1"]);
        assert_eq!(
            broken(&judge(&healthy, &[outcome(FaultKind::FullDisk)], &[], &violation)),
            ["DSK-1"]
        );
        let unrepaired = FaultOutcome { recovered_after: None, ..outcome(FaultKind::Corrupt) };
        assert_eq!(broken(&judge(&healthy, &[unrepaired], &[], &[])), ["DUR-1", "DSK-1"]);

        let good = MinorityProbe {
            serves_chunks: None,
            reads_stale: true,
            refuses_writes: true,
            ..MinorityProbe::default()
        };
        let of =
            |minority| [FaultOutcome { minority: vec![minority], ..outcome(FaultKind::Partition) }];
        assert_eq!(broken(&judge(&healthy, &of(good.clone()), &[], &[])), Vec::<&str>::new());
        for bad in [
            MinorityProbe { serves_chunks: Some(false), ..good.clone() },
            MinorityProbe { reads_stale: false, ..good.clone() },
            MinorityProbe { refuses_writes: false, ..good },
        ] {
            assert_eq!(broken(&judge(&healthy, &of(bad), &[], &[])), ["AVL-1"]);
        }
    }

    #[test]
    fn stalls_count_only_for_crashes_and_disk_faults() {
        let mut slow = Oracle::default();
        slow.videos.push(AcknowledgedVideo { video: "v".to_owned(), sha256: "ab".to_owned() });
        for at in (0..12).chain(17..60) {
            Operation::ALL
                .into_iter()
                .for_each(|op| slow.record(op, OperationResult::Acknowledged, s(at)));
        }
        for (kind, ids) in [
            (FaultKind::Crash, &["AVL-2"][..]),
            (FaultKind::Freeze, &["AVL-2"]),
            (FaultKind::SlowDisk, &["DSK-1"]),
            (FaultKind::Latency, &[]),
        ] {
            assert_eq!(broken(&judge(&slow, &[outcome(kind)], &[], &[])), ids, "{kind}");
        }
    }
}
