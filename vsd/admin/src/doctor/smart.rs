//! The check of the disks' own verdicts and logs, by `smartctl`. It may block.

use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
    process::Command,
};

use serde::Deserialize;
use vs_client::cli::block_device::disks_of;

use super::check::Check;

/// The bits of smartctl's exit status for errors in the disk's log, and for a failed self-test.
const LOGGED_ERRORS: u8 = 1 << 6;
const FAILED_SELF_TEST: u8 = 1 << 7;

/// What counts of smartctl's JSON.
#[derive(Deserialize)]
struct Report {
    smartctl: Run,
    smart_status: OverallHealth,
}

#[derive(Deserialize)]
struct Run {
    exit_status: u8,
}

#[derive(Deserialize)]
struct OverallHealth {
    passed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Passed,
    LoggedErrors,
    FailedSelfTest,
    Failing,
}

impl Verdict {
    /// `None` if smartctl has no verdict, as for a disk that sleeps.
    fn of_json(json: &[u8]) -> Option<Self> {
        let Report { smartctl, smart_status } = serde_json::from_slice(json).ok()?;
        Some(if !smart_status.passed {
            Self::Failing
        } else if smartctl.exit_status & FAILED_SELF_TEST != 0 {
            Self::FailedSelfTest
        } else if smartctl.exit_status & LOGGED_ERRORS != 0 {
            Self::LoggedErrors
        } else {
            Self::Passed
        })
    }

    fn of_device(device: &Path) -> Option<Self> {
        let mut command = Command::new("timeout");
        command.args(["5", "smartctl", "--nocheck=standby", "--json"]);
        command.args(["--health", "--log=error", "--log=selftest"]).arg(device);
        Self::of_json(&command.output().ok()?.stdout)
    }

    fn words(self) -> &'static str {
        match self {
            Self::Passed => "passed",
            Self::LoggedErrors => "has logged errors",
            Self::FailedSelfTest => "has failed a self-test",
            Self::Failing => "is failing",
        }
    }
}

/// Asks `smartctl` about each disk beneath these directories.
pub(super) fn smart(dirs: &[&PathBuf]) -> Check {
    let disks = BTreeSet::from_iter(dirs.iter().flat_map(|dir| disks_of(dir)));

    // All at once, since slow answers would add up to the time in which a disk counts as dead.
    let devices = Vec::from_iter(disks.iter().map(|disk| Path::new("/dev").join(disk)));
    let (lines, verdicts): (Vec<_>, Vec<_>) = std::thread::scope(|scope| {
        let asked = Vec::from_iter(devices.iter().map(|device| {
            scope.spawn(move || {
                let verdict = Verdict::of_device(device)?;
                Some((format!("{} {}", device.display(), verdict.words()), verdict))
            })
        }));
        asked.into_iter().filter_map(|thread| thread.join().ok()?).unzip()
    });

    let is_complete = !disks.is_empty() && verdicts.len() == disks.len();
    let has_bad_logs =
        verdicts.contains(&Verdict::LoggedErrors) || verdicts.contains(&Verdict::FailedSelfTest);
    let unchecked =
        "cannot read the SMART data of every disk; use smartd to monitor them".to_owned();

    Check::new("disk-smart", lines.join("; "))
        .fail_if(
            verdicts.contains(&Verdict::Failing),
            "move its videos to a new disk with `vsctl disk replace DISK DIR`, or to other nodes with `vsctl node drain NODE`",
        )
        .warn_if(has_bad_logs, "check that the backup is current, and read the logs with `smartctl --all DEVICE`")
        .unknown_if(!is_complete, [lines, vec![unchecked]].concat().join("; "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_logs_count_even_if_the_disk_calls_itself_healthy() {
        let verdict = |passed: bool, status: u8| {
            let json = format!(
                r#"{{"smartctl":{{"exit_status":{status}}},"smart_status":{{"passed":{passed}}}}}"#
            );
            Verdict::of_json(json.as_bytes())
        };
        assert_eq!(verdict(true, 4), Some(Verdict::Passed), "a disk may have no logs");
        assert_eq!(verdict(true, 64), Some(Verdict::LoggedErrors));
        assert_eq!(verdict(true, 192), Some(Verdict::FailedSelfTest));
        assert_eq!(verdict(false, 72), Some(Verdict::Failing));
        assert_eq!(Verdict::of_json(br#"{"smartctl":{"exit_status":2}}"#), None);
    }
}
