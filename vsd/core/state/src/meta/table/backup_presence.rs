//! Where a backup was made, and what was found there since.
//!
//! A disk in a drawer and a deleted backup both leave nothing at the backup's path. The mount point tells them apart: if the
//! path is still on the file system that the last run wrote to, the disk is there and the backup is not.

use serde::{Deserialize, Serialize};
use vs_core::site::Independence;

/// How a backup was reached. It has no secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupLocation {
    /// The name of the machine that has reached it.
    pub host: String,
    /// The top of a folder's file system. Empty for a bucket.
    pub mount_point: String,
    /// The server of a bucket. Empty for AWS, and for a folder.
    pub url: String,
    pub region: String,
    /// Whether its owner has declared that it is stored elsewhere, although a machine of the library serves it.
    pub is_remote: bool,
}

/// What was found when a backup was last looked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Presence {
    #[default]
    Present,
    /// Its disk was not mounted. Its videos still count as backed up.
    Away,
    /// Its disk was mounted, or its bucket answered, but the backup was not there.
    Missing,
}

/// What somebody has learned about a backup between two runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BackupFinding {
    Presence(Presence),
    /// It is present, and so many of its videos are damaged.
    Damage {
        videos: u64,
    },
    /// The library's disks have changed, and it was compared with them again.
    Independence(Independence),
}

impl Presence {
    pub(super) fn is_present(&self) -> bool {
        *self == Self::Present
    }
}

impl BackupLocation {
    /// Says what it means that a backup which was made here is not found `there`. Returns `None` if that proves nothing,
    /// because the search was on another machine or server.
    #[must_use]
    pub fn explain_absence(&self, there: &Self) -> Option<Presence> {
        let is_bucket = self.mount_point.is_empty();
        if is_bucket {
            return (self.url == there.url).then_some(Presence::Missing);
        }

        if self.host != there.host {
            None
        } else if self.mount_point == there.mount_point {
            Some(Presence::Missing)
        } else {
            Some(Presence::Away)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn folder(host: &str, mount_point: &str) -> BackupLocation {
        BackupLocation {
            host: host.to_owned(),
            mount_point: mount_point.to_owned(),
            ..BackupLocation::default()
        }
    }

    #[test]
    fn a_folder_is_missing_only_if_its_disk_is_mounted_on_its_machine() {
        let made = folder("nas", "/mnt/usb");

        assert_eq!(made.explain_absence(&folder("nas", "/mnt/usb")), Some(Presence::Missing));
        assert_eq!(made.explain_absence(&folder("nas", "/")), Some(Presence::Away));
        assert_eq!(made.explain_absence(&folder("laptop", "/mnt/usb")), None);
    }

    #[test]
    fn a_bucket_is_missing_only_if_its_own_server_says_so() {
        let at = |host: &str, url: &str| BackupLocation { url: url.to_owned(), ..folder(host, "") };
        let made = at("n1", "https://s3.example.org");

        assert_eq!(
            made.explain_absence(&at("n2", "https://s3.example.org")),
            Some(Presence::Missing)
        );
        assert_eq!(made.explain_absence(&at("n1", "")), None);
    }
}
