//! The start of a stream, its breaks, and the most viewers that it has had.

use vs_core::id::VideoId;

use super::context::{ApplyContext, ApplyError, reject};
use crate::meta::{
    replay_rules::Rule,
    table::{
        Reason, SettingName,
        streams::{BREAK_MS_MAX, Break, OPEN_BREAK_MS, StreamRecord, Streams},
        videos,
    },
};

const BREAK_MS_MIN: u64 = 1_000;

impl ApplyContext<'_, '_> {
    pub(super) fn set_times(
        &mut self,
        video: VideoId,
        starts_ms: Option<u64>,
        grace_ms: Option<u64>,
    ) -> Result<(), ApplyError> {
        let mut stream = self.require_open_stream(video)?;
        stream.schedule.starts_ms = changed_time(stream.schedule.starts_ms, starts_ms);
        stream.schedule.grace_ms = changed_time(stream.schedule.grace_ms, grace_ms);
        check_grace(stream.schedule.grace_ms)?;

        // Somebody expects it now, so it must not be removed by itself.
        stream.is_unplanned = false;
        self.txn.put::<Streams>(&video, &stream);
        Ok(())
    }

    pub(super) fn call_break(
        &mut self,
        video: VideoId,
        length_ms: Option<u64>,
    ) -> Result<(), ApplyError> {
        let mut stream = self.require_open_stream(video)?;
        if stream.takes.is_empty() {
            return reject(Reason::StreamNotLive);
        }
        if length_ms.is_some_and(|ms| !(BREAK_MS_MIN..=BREAK_MS_MAX).contains(&ms)) {
            return reject(Reason::BreakOutOfRange);
        }

        // Frames that were sent before the break may be recorded after it, and must not end it.
        let awaits_take =
            stream.running_take().is_none() && self.view().follows(Rule::LastingBreaks)?;
        stream.called_break = Some(Break {
            outlasts: if awaits_take { stream.ballot() } else { None },
            until: self.now.plus_ms(length_ms.unwrap_or(OPEN_BREAK_MS)),
            ends_ms: length_ms.map(|ms| self.wall_ms.saturating_add(ms)),
        });
        self.txn.put::<Streams>(&video, &stream);
        Ok(())
    }

    pub(super) fn end_break(&mut self, video: VideoId) -> Result<(), ApplyError> {
        let mut stream = self.require_open_stream(video)?;
        if stream.called_break.take().is_some() {
            // The wait begins only now, or a long break would end the stream together with itself.
            stream.last_active = self.now;
            self.txn.put::<Streams>(&video, &stream);
        }
        Ok(())
    }

    pub(super) fn note_peak(&mut self, video: VideoId, viewers: u64) -> Result<(), ApplyError> {
        let mut stream = self.require_stream(video)?;
        stream.peak_viewers = stream.peak_viewers.max(viewers);
        self.txn.put::<Streams>(&video, &stream);
        Ok(())
    }

    /// Gives the peak of a stream that ends to its video, which outlasts the stream and is in backups.
    pub(super) fn keep_peak(&mut self, stream: &StreamRecord) -> Result<(), ApplyError> {
        if stream.peak_viewers > 0 {
            let mut video = self.require_video(stream.video)?;
            video.facts.peak_viewers = Some(stream.peak_viewers);
            videos::put(self.txn, &video)?;
        }
        Ok(())
    }
}

/// A time after a change, in which `None` keeps it and 0 removes it.
pub(super) fn changed_time(old_ms: Option<u64>, change_ms: Option<u64>) -> Option<u64> {
    change_ms.or(old_ms).filter(|ms| *ms > 0)
}

/// A stream or a channel may choose what the setting may.
pub(super) fn check_grace(grace_ms: Option<u64>) -> Result<(), ApplyError> {
    let (min, max) = SettingName::LiveGrace.range();
    match grace_ms {
        Some(ms) if !(min..=max).contains(&ms) => reject(Reason::GraceOutOfRange),
        _ => Ok(()),
    }
}
