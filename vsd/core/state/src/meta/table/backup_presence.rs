//! Where a backup was made, and what was found there since.

use serde::{Deserialize, Serialize};
use vs_core::site::Independence;

/// How a backup was reached. It has no secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BackupLocation {
    /// The name of the machine that has reached it.
    pub host: String,
    /// Identifies the mount that a folder is on, such as `/mnt/usb`. Empty for a bucket.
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
