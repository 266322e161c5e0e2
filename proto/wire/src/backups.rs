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
