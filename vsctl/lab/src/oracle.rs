//! Records the results of all operations, and checks later reads against acknowledged writes. Times
//! count from the start of the lab.

use std::{collections::BTreeMap, fmt, time::Duration};

use vs_core::error::{ErrorCode, Failure};

/// Shorter gaps between successes do not count as pauses.
const PAUSE_MIN: Duration = Duration::from_millis(100);

/// What the clients of a lab do.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Operation {
    /// Uploads a video.
    Upload,
    /// Downloads a whole video, and compares it.
    Download,
    /// Reads a chunk.
    Chunk,
    /// Changes metadata.
    Write,
    /// Reads metadata, linearizably.
    Read,
}

impl Operation {
    pub(crate) const ALL: [Self; 5] =
        [Self::Upload, Self::Download, Self::Chunk, Self::Write, Self::Read];
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Upload => "upload",
            Self::Download => "download",
            Self::Chunk => "chunk",
            Self::Write => "write",
            Self::Read => "read",
        })
    }
}

/// How an operation ended, as far as its client knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OperationResult {
    Acknowledged,
    /// The operation failed and had no effect.
    Failed,
    /// The operation may or may not have taken effect.
    Unknown,
}

impl OperationResult {
    /// What a failure tells about the outcome of a change.
    pub(crate) fn from_failure(failure: &Failure) -> Self {
        let is_refused =
            matches!(failure.code, ErrorCode::NoQuorum | ErrorCode::NotLeader | ErrorCode::Busy)
                && failure.why.is_empty();
        if failure.code.is_retryable() && !is_refused { Self::Unknown } else { Self::Failed }
    }
}

/// How often an operation ended in each way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct OperationCounts {
    pub(crate) acknowledged: u64,
    pub(crate) failed: u64,
    pub(crate) unknown: u64,
}

impl OperationCounts {
    pub(crate) fn total(&self) -> u64 {
        self.acknowledged + self.failed + self.unknown
    }
}

/// A video whose upload was acknowledged.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct AcknowledgedVideo {
    pub video: String,
    pub(crate) sha256: String,
}

/// What the clients were told, and which of it contradicts what they were told before.
#[derive(Clone, Debug, Default)]
pub(crate) struct Oracle {
    pub(crate) videos: Vec<AcknowledgedVideo>,
    counts: BTreeMap<Operation, OperationCounts>,
    /// The last success of each operation, and the pauses before.
    last: BTreeMap<Operation, Duration>,
    pauses: BTreeMap<Operation, Vec<(Duration, Duration)>>,
    /// Downloads that differ from the upload.
    pub(crate) wrong: Vec<String>,
    /// Reads that missed an acknowledged write, or returned a value that was never written.
    pub(crate) stale: Vec<String>,
    /// The highest number written to the register, and the highest acknowledged one.
    written: u64,
    acknowledged: u64,
}

impl Oracle {
    /// Counts an operation that ended `at`, and notes the pause that a success ends.
    pub(crate) fn record(&mut self, op: Operation, ended: OperationResult, at: Duration) {
        let count = self.counts.entry(op).or_default();
        match ended {
            OperationResult::Acknowledged => count.acknowledged += 1,
            OperationResult::Failed => count.failed += 1,
            OperationResult::Unknown => count.unknown += 1,
        }
        if ended == OperationResult::Acknowledged {
            let previous = self.last.insert(op, at).unwrap_or(at);
            if at.saturating_sub(previous) >= PAUSE_MIN {
                self.pauses.entry(op).or_default().push((previous, at));
            }
        }
    }

    pub(crate) fn count(&self, op: Operation) -> OperationCounts {
        self.counts.get(&op).copied().unwrap_or_default()
    }

    /// The longest pause without a success that overlaps the time from `from` to `to`.
    pub(crate) fn longest_pause(&self, op: Operation, from: Duration, to: Duration) -> Duration {
        let ended = self.pauses.get(&op).into_iter().flatten().copied();
        let open = (self.last.get(&op).copied().unwrap_or_default(), to);
        let overlapping = ended.chain([open]).filter(|(began, ended)| *began < to && *ended > from);
        overlapping.map(|(began, ended)| ended.saturating_sub(began)).max().unwrap_or_default()
    }

    /// The next number to write to the register.
    pub(crate) fn next_write(&mut self) -> u64 {
        self.written += 1;
        self.written
    }

    pub(crate) fn acknowledge_write(&mut self, number: u64) {
        self.acknowledged = self.acknowledged.max(number);
    }

    /// The lowest number that a read may return if it starts now.
    pub(crate) fn last_acknowledged_write(&self) -> u64 {
        self.acknowledged
    }

    /// Checks a read of the register. `floor` is the last acknowledged write when it started.
    pub(crate) fn check_read(&mut self, floor: u64, number: u64) {
        if number < floor {
            self.stale.push(format!("a read returned {number} after {floor} was acknowledged"));
        } else if number > self.written {
            self.stale.push(format!("a read returned {number}, which was never written"));
        }
    }

    /// Checks the hash of a complete download.
    pub(crate) fn check_download(&mut self, video: &AcknowledgedVideo, sha256: &str) -> bool {
        let is_same = video.sha256 == sha256;
        if !is_same {
            self.wrong.push(format!(
                "video {} was read back as {sha256} instead of {}",
                video.video, video.sha256
            ));
        }
        is_same
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn s(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    #[test]
    fn stalls_are_gaps_between_successes() {
        let mut oracle = Oracle::default();
        for at in [1, 2, 7, 8] {
            oracle.record(Operation::Write, OperationResult::Acknowledged, s(at));
        }
        oracle.record(Operation::Write, OperationResult::Unknown, s(9));
        assert_eq!(oracle.longest_pause(Operation::Write, s(0), s(9)), s(5));
        assert_eq!(
            oracle.longest_pause(Operation::Write, s(4), s(5)),
            s(5),
            "the whole pause counts"
        );
        assert_eq!(
            oracle.longest_pause(Operation::Write, s(7), s(8)),
            s(1),
            "earlier pauses do not count"
        );
        assert_eq!(oracle.longest_pause(Operation::Write, s(8), s(30)), s(22), "no success since");
        assert_eq!(oracle.longest_pause(Operation::Chunk, s(0), s(30)), s(30), "no success at all");
        assert_eq!(
            oracle.count(Operation::Write),
            OperationCounts { acknowledged: 4, failed: 0, unknown: 1 }
        );
    }

    #[test]
    fn records_stale_reads_and_corrupt_downloads() {
        let mut oracle = Oracle::default();
        let (first, second) = (oracle.next_write(), oracle.next_write());
        oracle.acknowledge_write(first);
        let floor = oracle.last_acknowledged_write();
        oracle.check_read(floor, first);
        // it timed out, and took effect: that is allowed
        oracle.check_read(floor, second);
        assert_eq!(oracle.stale, Vec::<String>::new());
        oracle.acknowledge_write(second);
        oracle.check_read(floor, first);
        assert_eq!(oracle.stale.len(), 0, "the read started earlier");
        oracle.check_read(oracle.last_acknowledged_write(), first);
        oracle.check_read(oracle.last_acknowledged_write(), 3);
        assert_eq!(oracle.stale.len(), 2);
        let video = AcknowledgedVideo { video: "v".to_owned(), sha256: "ab".to_owned() };
        assert!(oracle.check_download(&video, "ab") && oracle.wrong.is_empty());
        assert!(!oracle.check_download(&video, "cd") && oracle.wrong.len() == 1);
    }

    #[test]
    fn timed_out_writes_have_an_unknown_result() {
        let failure = |code| Failure::new(code, "x");
        for (failure, ended) in [
            (failure(ErrorCode::Timeout), OperationResult::Unknown),
            (failure(ErrorCode::Unreachable), OperationResult::Unknown),
            (failure(ErrorCode::NoQuorum), OperationResult::Failed),
            (
                failure(ErrorCode::NoQuorum).because("whether the request took effect is unknown"),
                OperationResult::Unknown,
            ),
            (failure(ErrorCode::Conflict), OperationResult::Failed),
        ] {
            assert_eq!(OperationResult::from_failure(&failure), ended, "{failure:?}");
        }
    }
}
