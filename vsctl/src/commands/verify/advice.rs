//! The warnings and hints of `vsctl verify`: what is damaged, why a backup did not count, and what to do next.

use std::collections::BTreeMap;

use vs_core::{
    site::Independence,
    text::{counted, shell_quote},
};
use vs_wire::v1::{self, FileState};
use vsctl_backup::copies::{BackupAnswer, Evidence, Obstacle};

use super::verdict::Verdict;

const HINTS_BY_STATE: [(&[FileState], &str); 4] = [
    (
        &[FileState::Missing, FileState::Different],
        "to store the missing files, repeat their upload with `--all-files`",
    ),
    (
        &[FileState::Trashed],
        "take a video out of the trash with `vsctl restore ID`; `vsctl ls --files --trashed` lists the other files there",
    ),
    (&[FileState::Damaged], "to replace the damaged copies, repeat their upload with `--verify`"),
    (&[FileState::Unchecked], "see `vsctl status`, and verify again"),
];

const TEMPORARY_LIBRARY: &str =
    "the library is temporary or in memory, so it is no copy; `vsd init` creates one that lasts";
const NO_BACKUP: &str =
    "only a backup on another disk is a further copy: `vsctl backup create DIR`";

/// Returns the lines that stand before the answer.
pub(super) fn lines(verdict: &Verdict<'_>) -> Vec<String> {
    let mut hints = Vec::new();
    for (states, hint) in HINTS_BY_STATE {
        if states.iter().any(|state| verdict.has(*state)) {
            hints.push(hint.to_owned());
        }
    }
    hints.extend(hints_on_copies(verdict));

    let hints = hints.into_iter().map(|hint| format!("hint: {hint}"));
    warnings_of_damage(verdict).into_iter().chain(hints).collect()
}

/// Damage is reported even if enough other copies are intact.
fn warnings_of_damage(verdict: &Verdict<'_>) -> Vec<String> {
    let mut warnings = Vec::new();
    if let count @ 1.. = verdict.intact().filter(|check| check.has_damaged_copy).count() {
        let files = counted(count, "file");
        warnings.push(format!("! found a damaged copy of {files} in the library; it is being repaired from the intact ones"));
    }

    let mut damaged = BTreeMap::<&str, (&v1::LocatedBackup, usize)>::new();
    for answer in verdict.findings().flat_map(|finding| &finding.counted.answers) {
        if answer.evidence == Evidence::Damaged {
            damaged.entry(&answer.backup.name).or_insert((&answer.backup, 0)).1 += 1;
        }
    }
    for (name, (backup, count)) in damaged {
        let repair = if backup.is_scheduled {
            "its node will repair it".to_owned()
        } else {
            format!("repair it with `vsctl backup create {}`", shell_quote(name))
        };
        warnings.push(format!(
            "! found a damaged copy of {} in the backup {name}; {repair}",
            counted(count, "file")
        ));
    }
    warnings
}

/// Explains why files have too few copies. Each reason is given once.
fn hints_on_copies(verdict: &Verdict<'_>) -> Vec<String> {
    let mut hints = Vec::new();
    let mut add = |hint: Option<String>| {
        if let Some(hint) = hint
            && !hints.contains(&hint)
        {
            hints.push(hint);
        }
    };

    for finding in verdict.with_few_copies() {
        if finding.check().is_some_and(|check| check.library_copies == 0) {
            add(Some(TEMPORARY_LIBRARY.to_owned()));
        }

        let answers = &finding.counted.answers;
        let saved_to = finding.check().map_or(&[][..], |check| &check.saved_to);
        for BackupAnswer { backup, evidence } in answers {
            add(explain(backup, evidence));

            // Plugging the disk in will not be enough.
            if *evidence == Evidence::Unreached(Obstacle::Away) && !saved_to.contains(&backup.place)
            {
                add(explain(backup, &Evidence::NotSaved));
            }
        }
        if !answers.iter().any(could_count) {
            add(Some(NO_BACKUP.to_owned()));
        }
    }
    hints
}

/// Whether the backup would be a further copy once its hint is followed.
fn could_count(answer: &BackupAnswer) -> bool {
    matches!(answer.evidence, Evidence::NotSaved | Evidence::Damaged | Evidence::Unreached(_))
}

fn explain(backup: &v1::LocatedBackup, evidence: &Evidence) -> Option<String> {
    let name = &backup.name;
    let quoted = shell_quote(name);
    let host = backup
        .location
        .as_ref()
        .map(|location| location.host.as_str())
        .filter(|host| !host.is_empty());
    let on_host = host.map(|host| format!(" on {host}")).unwrap_or_default();

    let reason = match evidence {
        Evidence::Counted(_)
        | Evidence::Damaged
        | Evidence::DependsOnLibrary(Independence::Independent) => return None,
        Evidence::NotSaved if backup.is_scheduled => {
            format!(
                "does not have all files yet; wait for its next run, or run `vsctl backup create {quoted}`{on_host}"
            )
        }
        Evidence::NotSaved => {
            format!("does not have all files yet; run `vsctl backup create {quoted}`{on_host}")
        }
        Evidence::DependsOnLibrary(Independence::SharedDevice) => {
            "does not count: it is on the same disk as the library".to_owned()
        }
        Evidence::DependsOnLibrary(Independence::Volatile) => {
            "does not count: it is in memory".to_owned()
        }
        Evidence::DependsOnLibrary(Independence::Unknown) => format!(
            "does not count: it may be on a disk of the library; if it is on other hardware, \
             repeat `vsctl backup {}` with `--remote`",
            if backup.is_scheduled { "schedule" } else { "create" }
        ),
        Evidence::DependsOnBackup => {
            "does not count: it may share a disk with another backup".to_owned()
        }
        Evidence::ContainsFile => {
            "does not count: the files lie inside a backup on its disk".to_owned()
        }
        Evidence::Unreached(Obstacle::Away) if backup.is_scheduled => {
            format!(
                "is not mounted; plug in the disk with {}{on_host}, and verify again",
                backup.place
            )
        }
        Evidence::Unreached(Obstacle::Away) => {
            format!("is not mounted here; plug in its disk, and verify again{on_host}")
        }
        Evidence::Unreached(Obstacle::Missing) => {
            format!("is missing; make it again, or run `vsctl backup forget {quoted}`")
        }
        Evidence::Unreached(Obstacle::Failed(failure)) => {
            let hint = failure.hint.as_ref().map(|hint| format!("; {hint}")).unwrap_or_default();
            format!("cannot be read: {failure}{hint}")
        }
    };
    Some(format!("the backup {name} {reason}"))
}
