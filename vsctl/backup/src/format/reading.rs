//! Which files a run reads again, so that a backup does not rot unnoticed.
//!
//! A pass goes through the videos in the order of their ids, and each run does a share of it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, id::VideoId, unit::DAY_MS};

use super::contents::{Backup, read_checked, write_checked};
use crate::medium::folder::FileMode;

const FILE: &str = "reading.json";
const KEY: &str = "reading";
/// Nightly runs read everything in so many days.
const PASS_DAYS: u64 = 30;
/// A run makes up for the days without one, but for no more than these.
const CATCH_UP_DAYS_MAX: u64 = 7;
/// Every run reads at least this much, so a small backup is read whole each time.
const SHARE_BYTES_MIN: u64 = 64 << 20;
/// A smaller video counts as this size, since finding its files takes as long as reading that much.
const VIDEO_BYTES_MIN: u64 = 1 << 20;

/// The content of `reading.json`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Reading {
    /// The last video that the pass has read. None between two passes.
    done_until: Option<VideoId>,
    pass_began_at_ms: u64,
    /// All files were read since this time. 0 before the first pass has ended.
    pub(crate) all_read_at_ms: u64,
    /// Videos with a file that was found damaged. Every run reads them.
    pub damaged: BTreeSet<VideoId>,
}

impl Reading {
    /// If the file is missing or damaged, a new pass begins.
    pub(crate) fn read(backup: &Backup) -> Self {
        read_checked(backup, &backup.own_path(FILE), KEY).unwrap_or_default()
    }

    /// Like [`Self::read`], but with what another process has written since the backup was opened.
    async fn read_again(backup: &Backup) -> Self {
        drop(backup.medium.refresh(&backup.own_path(FILE)).await);
        Self::read(backup)
    }

    /// Notes the damage that is left after a run, together with any that `vsctl verify` has found during that run.
    pub(crate) async fn replace_damaged(&mut self, backup: &Backup, damaged: BTreeSet<VideoId>) {
        let found_meanwhile = &Self::read_again(backup).await.damaged - &self.damaged;
        self.damaged = &damaged | &found_meanwhile;
    }

    /// Has the next run read these videos of an unlisted backup, and replace what is damaged. Returns how many are noted now.
    pub(crate) async fn add_damaged(backup: &Backup, videos: BTreeSet<VideoId>) -> u64 {
        let mut reading = Self::read_again(backup).await;
        reading.damaged.extend(videos);

        // If the disk is read-only, the library knows of more damage than this file, and the next run then reads everything.
        drop(reading.save(backup).await);
        reading.damaged.len() as u64
    }

    pub(crate) async fn save(&self, backup: &Backup) -> Result<(), Failure> {
        write_checked(backup, &backup.own_path(FILE), KEY, self, FileMode::Usual).await
    }

    /// Returns the videos that this run is to read, and counts them as read. `sizes` has all videos
    /// in the order of their ids.
    pub(crate) fn take_share(
        &mut self,
        sizes: &[(VideoId, u64)],
        since_last_run_ms: u64,
        now_ms: u64,
    ) -> BTreeSet<VideoId> {
        let days = (since_last_run_ms / DAY_MS).clamp(1, CATCH_UP_DAYS_MAX);
        let total_bytes: u64 = sizes.iter().map(|(_, bytes)| VIDEO_BYTES_MIN.max(*bytes)).sum();
        let mut bytes_left = (total_bytes.div_ceil(PASS_DAYS) * days).max(SHARE_BYTES_MIN);
        if self.done_until.is_none() {
            self.pass_began_at_ms = now_ms;
        }

        let mut share = self.damaged.clone();
        let done_until = self.done_until;
        for (id, bytes) in sizes.iter().filter(|(id, _)| Some(*id) > done_until) {
            if bytes_left == 0 {
                return share;
            }
            bytes_left = bytes_left.saturating_sub(VIDEO_BYTES_MIN.max(*bytes));
            share.insert(*id);
            self.done_until = Some(*id);
        }

        self.end_pass(self.pass_began_at_ms);
        share
    }

    /// Notes that all files were read since this time.
    pub(crate) fn end_pass(&mut self, began_at_ms: u64) {
        self.done_until = None;
        self.all_read_at_ms = began_at_ms;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn videos_of_a_gib(count: u8) -> Vec<(VideoId, u64)> {
        (0..count).map(|nth| (VideoId::from_random([nth; 16]), 1 << 30)).collect()
    }

    #[test]
    fn nightly_runs_read_each_video_once_within_a_month_and_a_damaged_one_each_time() {
        let sizes = videos_of_a_gib(90);
        let damaged = sizes[89].0;
        let mut reading = Reading { damaged: [damaged].into(), ..Reading::default() };

        let mut read = Vec::new();
        for night in 1..=PASS_DAYS {
            assert_eq!(reading.all_read_at_ms, 0, "before night {night}");
            let mut share = reading.take_share(&sizes, DAY_MS, night * DAY_MS);
            assert!(share.remove(&damaged));
            read.extend(share);
        }

        assert_eq!(read, Vec::from_iter(sizes[..89].iter().map(|(id, _)| *id)));
        assert_eq!(reading.all_read_at_ms, DAY_MS, "it is the time of the first read");
    }

    #[test]
    fn many_tiny_videos_are_read_in_shares_too() {
        let tiny = Vec::from_iter(videos_of_a_gib(200).into_iter().map(|(id, _)| (id, 1_000)));
        assert_eq!(Reading::default().take_share(&tiny, DAY_MS, 1).len(), 64);
    }

    #[test]
    fn a_run_after_a_pause_reads_more_but_not_everything() {
        let share =
            |days| Reading::default().take_share(&videos_of_a_gib(30), days * DAY_MS, 1).len();
        assert_eq!([0, 3, 400].map(share), [1, 3, 7]);
    }
}
