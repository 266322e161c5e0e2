//! How backups and restored sinks are described.

use std::time::Duration;

use vs_core::{
    text::{counted, sanitize},
    unit::ago_in_words,
};

use crate::v1;

impl v1::Sink {
    /// Says what a paused sink needs in order to deliver.
    #[must_use]
    pub fn how_to_start(&self) -> String {
        let name = &self.name;
        let resume = format!("`vsctl sink resume {name}`");
        if !self.uses_secret {
            return format!("sink {name} is paused: {resume}");
        }

        let url = if self.url.ends_with("?...") { " --url URL" } else { "" };
        format!(
            "sink {name} needs its secret again: `vsctl sink set {name}{url} --secret-file FILE`, then {resume}"
        )
    }
}

impl v1::BackupLocation {
    /// Says what it means that a backup which was made here is not found `there`. Returns `None` if that proves nothing,
    /// because the search was on another machine or server.
    ///
    /// A disk in a drawer and a deleted backup both leave nothing at the backup's path. If that path is still on the mount that
    /// the last run wrote to, the disk is there and the backup is not.
    #[must_use]
    pub fn explain_absence(&self, there: &Self) -> Option<v1::BackupPresence> {
        let is_bucket = self.mount_point.is_empty();
        if is_bucket {
            return (self.url == there.url).then_some(v1::BackupPresence::Missing);
        }

        if self.host != there.host {
            None
        } else if self.mount_point == there.mount_point {
            Some(v1::BackupPresence::Missing)
        } else {
            Some(v1::BackupPresence::Away)
        }
    }

    /// Whether the owner has declared this location remote, and `there` is reached through the same server or mount.
    #[must_use]
    pub fn declares_remote(&self, there: &Self) -> bool {
        self.is_remote && self.url == there.url && self.mount_point == there.mount_point
    }
}

impl v1::BackupReading {
    /// Whether the library should be told. The first reading of a command asks for no original, and says whether the backup is
    /// there. A later one adds something only if it has found damage, or if the backup is gone.
    #[must_use]
    pub fn is_news(&self, originals_asked: usize) -> bool {
        originals_asked == 0 || self.found.as_ref().is_none_or(|found| !found.damaged.is_empty())
    }
}

impl v1::BackupPresence {
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Present => "present",
            Self::Away => "away",
            Self::Missing => "missing",
        }
    }
}

impl v1::BackupStatus {
    /// Returns a line such as `usb 3 hours ago, 2 videos not in it`.
    #[must_use]
    pub fn summary(&self, now_ms: u64) -> String {
        let name = sanitize(&self.name);
        if self.run_at_ms == 0 {
            return format!("{name} has not finished a run");
        }

        let ago = |at_ms: u64| ago_in_words(Duration::from_millis(now_ms.saturating_sub(at_ms)));
        let last_seen = ago(self.seen_at_ms);
        if self.presence() == v1::BackupPresence::Missing {
            return format!("{name} is missing, and was last seen {last_seen}");
        }

        let state = match self.missing_videos {
            _ if self.is_damaged => "but it is damaged".to_owned(),
            Some(0) => "every video is in it".to_owned(),
            Some(count) => format!("{} not in it", counted(count, "video")),
            None => "its videos are unknown until its next run".to_owned(),
        };
        let summary = format!("{name} {}, {state}", ago(self.run_at_ms));
        if self.presence() == v1::BackupPresence::Away {
            return format!("{summary}; not mounted, last seen {last_seen}");
        }
        summary
    }
}

impl v1::Video {
    /// Names the backups that have the video, as far as the caller is told.
    #[must_use]
    pub fn backups_in_words(&self) -> String {
        match (self.is_backed_up, self.backups.as_slice()) {
            (false, _) => "none".to_owned(),
            (true, []) => "yes".to_owned(),
            (true, names) => sanitize(&names.join(", ")),
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::v1::{
        BackupLocation,
        BackupPresence::{Away, Missing},
    };

    fn folder(host: &str, mount_point: &str) -> BackupLocation {
        BackupLocation {
            host: host.to_owned(),
            mount_point: mount_point.to_owned(),
            ..Default::default()
        }
    }

    fn bucket(host: &str, url: &str) -> BackupLocation {
        BackupLocation { url: url.to_owned(), ..folder(host, "") }
    }

    #[test]
    fn a_folder_is_missing_only_if_its_disk_is_mounted_on_its_machine() {
        let made = folder("nas", "/mnt/usb");

        assert_eq!(made.explain_absence(&folder("nas", "/mnt/usb")), Some(Missing));
        assert_eq!(made.explain_absence(&folder("nas", "/")), Some(Away));
        assert_eq!(made.explain_absence(&folder("laptop", "/mnt/usb")), None);
    }

    #[test]
    fn a_bucket_is_missing_only_if_its_own_server_says_so() {
        let made = bucket("n1", "https://s3.example.org");

        assert_eq!(made.explain_absence(&bucket("n2", "https://s3.example.org")), Some(Missing));
        assert_eq!(made.explain_absence(&bucket("n1", "")), None);
    }

    #[test]
    fn a_declaration_ends_with_its_server_or_its_mount() {
        let declared = |location| BackupLocation { is_remote: true, ..location };

        assert!(declared(bucket("n1", "http://a")).declares_remote(&bucket("n2", "http://a")));
        assert!(!declared(bucket("n1", "http://a")).declares_remote(&bucket("n1", "http://b")));
        assert!(!declared(folder("n1", "/mnt/sftp")).declares_remote(&folder("n1", "/")));
    }
}
