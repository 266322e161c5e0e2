//! The checks of the ways back: whether backups are intact, whether tiers have snapshots, and
//! whether buckets free what is deleted.

use vs_client::s3::versions::{EXPIRE_VERSIONS, KEEPS_VERSIONS};
use vs_core::{
    text::{counted, shell_quote},
    unit::DAY_MS,
};
use vs_wire::v1;
use vsd_core_state::meta::table::notes::{BackupEncryption, KnownBackup};

use super::check::Check;
use crate::status::backup_problems::{ago, in_use};

/// How long ago all of a backup may last have been read. Nightly runs read everything within a
/// month, so this leaves room for some that fail.
const ALL_READ_AGE_MAX_MS: u64 = 90 * DAY_MS;

/// The checks of backups, and of the snapshots in tiers. `backups` has the one that was noted last
/// at its end.
pub(crate) fn run(tiers: &[v1::Tier], backups: &[KnownBackup], now_ms: u64) -> Vec<Check> {
    let in_use = in_use(backups, now_ms);
    let checks = [
        backup_files(&in_use, now_ms),
        tier_snapshots(tiers, now_ms),
        bucket_versions(tiers, &in_use),
    ];
    checks.into_iter().flatten().collect()
}

/// Checks that a library which encrypts at rest has no clear backup that its owner has not asked for.
pub(crate) fn encryption(
    nodes: &[v1::NodeInfo],
    backups: &[KnownBackup],
    now_ms: u64,
) -> Option<Check> {
    let in_use = in_use(backups, now_ms);
    if in_use.is_empty() || !nodes.iter().any(v1::NodeInfo::encrypts_at_rest) {
        return None;
    }

    let with = |encryption| in_use.iter().find(|backup| backup.encryption == encryption);
    if let Some(KnownBackup { place, .. }) = with(Some(BackupEncryption::Missing)) {
        let detail = format!("the library is encrypted at rest, but its backup in {place} is not");
        let remedy = format!(
            "back up to a new place with `--key-file FILE`, or accept it: `vsctl backup create {} --no-encrypt`",
            shell_quote(place)
        );
        return Some(Check::new("backup-encryption", detail).fail_if(true, remedy));
    }

    let check =
        Check::new("backup-encryption", "each backup is encrypted, or is clear by your choice");
    let unknown = with(None)
        .map(|it| format!("the next backup to {} will tell if it is encrypted", it.place));
    Some(check.unknown_if(unknown.is_some(), unknown.unwrap_or_default()))
}

fn backup_files(backups: &[&KnownBackup], now_ms: u64) -> Option<Check> {
    let details: Vec<_> = backups.iter().map(|backup| state_of_files(backup, now_ms)).collect();
    let check = (!details.is_empty()).then(|| Check::new("backup-files", details.join("; ")))?;

    let is_overdue = |at_ms: u64| now_ms.saturating_sub(at_ms) > ALL_READ_AGE_MAX_MS;
    let damaged = backups.iter().find(|backup| backup.damaged_videos > 0);
    let unread = backups.iter().find(|backup| backup.all_read_ms.is_some_and(is_overdue));
    let remedy = damaged
        .or(unread)
        .map(|backup| format!("vsctl backup create {} --verify", shell_quote(&backup.place)));
    let is_unverified = backups.iter().any(|backup| backup.all_read_ms.is_none());
    let check = check.warn_if(remedy.is_some(), remedy.unwrap_or_default());
    Some(check.unknown_if(is_unverified, details.join("; ")))
}

fn state_of_files(backup: &KnownBackup, now_ms: u64) -> String {
    let place = &backup.place;
    match (backup.damaged_videos, backup.all_read_ms) {
        (0, Some(at_ms)) => {
            format!("all files in {place} were last verified {}", ago(at_ms, now_ms))
        }
        (0, None) => format!("not all files in {place} have been verified yet"),
        (videos, _) => format!("{place} has damaged files for {}", counted(videos, "video")),
    }
}

/// Checks the snapshots in tiers. A video in a tier survives the loss of all nodes only if a
/// snapshot there knows of it.
fn tier_snapshots(tiers: &[v1::Tier], now_ms: u64) -> Option<Check> {
    let mut details = Vec::new();
    let mut remedy = None;
    for tier in tiers {
        let name = &tier.name;
        let v1::TierSnapshots { key_id, taken_at_ms, uncovered_videos, error, .. } =
            tier.snapshots.clone().unwrap_or_default();
        if uncovered_videos == 0 && error.is_empty() {
            details.push(match taken_at_ms {
                0 => format!("tier {name} does not need a snapshot yet"),
                at_ms => {
                    format!("the last snapshot in tier {name} was taken {}", ago(at_ms, now_ms))
                }
            });
            continue;
        }

        let (why, command) = if !tier.is_claimed {
            ("it is not claimed", format!("vsctl tier claim {name}"))
        } else if key_id.is_empty() {
            ("it has no snapshot key", format!("vsctl tier snapshot {name}"))
        } else if error.is_empty() {
            ("the next one is due soon", format!("vsctl tier snapshot {name}"))
        } else {
            (error.as_str(), format!("vsctl tier snapshot {name}"))
        };
        let videos = counted(uncovered_videos, "video");
        details.push(format!("{videos} in tier {name} not covered by a snapshot: {why}"));
        remedy.get_or_insert(command);
    }

    let check = (!details.is_empty()).then(|| Check::new("tier-snapshots", details.join("; ")))?;
    Some(check.warn_if(remedy.is_some(), remedy.unwrap_or_default()))
}

fn bucket_versions(tiers: &[v1::Tier], backups: &[&KnownBackup]) -> Option<Check> {
    let of_tiers = tiers.iter().filter(|tier| tier.keeps_versions);
    let of_backups = backups.iter().filter(|backup| backup.keeps_versions);
    let findings: Vec<_> = of_tiers
        .map(|tier| format!("the bucket of tier {} {KEEPS_VERSIONS}", tier.name))
        .chain(of_backups.map(|backup| format!("the bucket of {} {KEEPS_VERSIONS}", backup.place)))
        .collect();

    (!findings.is_empty())
        .then(|| Check::new("bucket-versions", findings.join("; ")).warn_if(true, EXPIRE_VERSIONS))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW_MS: u64 = 1_000 * DAY_MS;

    fn backup(place: &str, run_days_ago: u64, read_days_ago: u64, damaged: u64) -> KnownBackup {
        KnownBackup {
            place: place.to_owned(),
            run_ms: Some(NOW_MS - run_days_ago * DAY_MS),
            all_read_ms: Some(NOW_MS - read_days_ago * DAY_MS),
            damaged_videos: damaged,
            ..KnownBackup::default()
        }
    }

    fn remedies(backups: &[KnownBackup]) -> Vec<String> {
        let checks = run(&[], backups, NOW_MS).into_iter().map(Check::into_wire);
        checks.map(|check| check.remedy).collect()
    }

    #[test]
    fn a_backup_in_use_is_reported_if_it_is_damaged_or_was_not_read_for_long() {
        let verify = ["vsctl backup create /usb --verify"];
        assert_eq!(remedies(&[backup("/usb", 1, 30, 0)]), [""]);
        assert_eq!(remedies(&[backup("/usb", 1, 91, 0)]), verify);
        assert_eq!(remedies(&[backup("/usb", 1, 1, 2), backup("/nas", 1, 1, 0)]), verify);
        assert_eq!(remedies(&[backup("/usb", 61, 99, 2), backup("/nas", 1, 1, 0)]), [""]);
        assert_eq!(remedies(&[backup("/usb", 61, 61, 2)]), verify, "it is the only one");
    }
}
