//! The views of each day. They are no events, and change no revision.

use std::collections::BTreeMap;

use vs_core::{id::VideoId, limit::PAGE_ITEMS_MAX};

use super::context::{ApplyContext, ApplyError, check_count};
use crate::meta::{
    kv::KvStore,
    table::{
        daily_views::{DAYS_KEPT, DailyViews, Day, ViewDays},
        rejection::Subject,
        videos::Videos,
    },
    table_def::key,
};

impl ApplyContext<'_, '_> {
    pub(super) fn watch_time_add(
        &mut self,
        watched_ms: &BTreeMap<VideoId, u64>,
    ) -> Result<(), ApplyError> {
        self.count_each_today(watched_ms, |watched_ms| DailyViews {
            watched_ms,
            ..DailyViews::default()
        })
    }

    pub(super) fn served_bytes_add(
        &mut self,
        bytes: &BTreeMap<VideoId, u64>,
    ) -> Result<(), ApplyError> {
        self.count_each_today(bytes, |served_bytes| DailyViews {
            served_bytes,
            ..DailyViews::default()
        })
    }

    /// Leaves out the videos that are gone.
    fn count_each_today(
        &mut self,
        amounts: &BTreeMap<VideoId, u64>,
        to_counts: fn(u64) -> DailyViews,
    ) -> Result<(), ApplyError> {
        check_count(Subject::Videos, amounts.len(), PAGE_ITEMS_MAX as usize)?;
        for (&video, &amount) in amounts {
            if self.txn.get(&key::<Videos>(&video))?.is_some() {
                self.count_today(video, to_counts(amount))?;
            }
        }
        Ok(())
    }

    /// Adds to the day on which this command was proposed. The video must exist.
    pub(super) fn count_today(
        &mut self,
        video: VideoId,
        more: DailyViews,
    ) -> Result<(), ApplyError> {
        let today = Day::of(self.wall_ms);
        let counted = self.txn.load::<ViewDays>(&(video, today))?;
        self.txn.put::<ViewDays>(&(video, today), &counted.unwrap_or_default().plus(more));

        if counted.is_none() {
            self.keep_last_days(video, DAYS_KEPT)?;
        }
        Ok(())
    }

    /// Raises the counts of a video to those of a backup, so that a restore can be repeated.
    pub(super) fn restore_days(
        &mut self,
        video: VideoId,
        days: &[(Day, DailyViews)],
    ) -> Result<(), ApplyError> {
        let today = Day::of(self.wall_ms);
        let kept = today.first_of_last(DAYS_KEPT)..=today;

        for &(day, saved) in days.iter().filter(|(day, _)| kept.contains(day)) {
            let counted = self.txn.load::<ViewDays>(&(video, day))?.unwrap_or_default();
            let raised = DailyViews {
                views: counted.views.max(saved.views),
                watched_ms: counted.watched_ms.max(saved.watched_ms),
                served_bytes: counted.served_bytes.max(saved.served_bytes),
            };
            self.txn.put::<ViewDays>(&(video, day), &raised);
        }
        self.keep_last_days(video, DAYS_KEPT)
    }

    /// Deletes all but so many days of a video. It goes by their number and not by their age, so that
    /// a wrong clock cannot delete a whole year.
    pub(super) fn keep_last_days(&mut self, video: VideoId, count: u32) -> Result<(), ApplyError> {
        for (day, _) in self.view().daily_views(video, Day(0))?.iter().rev().skip(count as usize) {
            self.txn.delete::<ViewDays>(&(video, *day));
        }
        Ok(())
    }
}
