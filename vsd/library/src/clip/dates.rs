//! Sets, shifts and reads again the dates of several videos. Like a trim, that may need their stored files.
//!
//! Invariant: one command changes all the videos, so that a shift which is interrupted has shifted none twice.

use std::collections::BTreeSet;

use jiff::{Span, Timestamp, tz::TimeZone};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    text::counted,
};
use vs_json::dates::parse_date;
use vs_library::dates::{
    calendar::{CalendarDay, DAY_MS},
    clues::DateClues,
    date::{Clock, DateSource, LocalDate, Precision, RecordedDate},
};
use vs_wire::v1::{self, change_dates_request::Change};
use vsd_base::{boxed, call::Call, rpc::previous_response};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        LibraryCommand, View,
        command::library::{DateChange, NewDate},
        table::{AssetRecord, Reason, Rejection, VideoRecord},
    },
    recorded::recorded_date,
};

use super::service::Clipper;
use crate::videos::find::{asset_of, find_own_video};

const READ_AGAIN_MAX: usize = 20;

type StoredVideo = (VideoRecord, AssetRecord);

impl Clipper {
    #[boxed]
    pub async fn change_dates(
        &self,
        call: &Call,
        request: v1::ChangeDatesRequest,
    ) -> Result<v1::ChangedDates, Failure> {
        let meta = self.uploader.meta();
        let state = meta.read().await?;
        let change = request.change.ok_or_else(|| invalid("no change specified"))?;
        let videos = find_videos(&state.view(), &call.caller, &request.videos, &change)?;

        // A retry must report the dates as they are, and not shift them again.
        if let Some(response) = previous_response(&state.view(), call)? {
            response.into_result()?;
            return Ok(v1::ChangedDates {
                items: videos.iter().map(|video| self.describe_change(video, None)).collect(),
            });
        }

        let mut items = Vec::new();
        let mut changes = Vec::new();
        for (stored @ (video, _), new) in videos.iter().zip(self.new_dates(&videos, change).await?)
        {
            items.push(self.describe_change(stored, Some(new)));
            changes.push(DateChange { video: video.id, expected_revision: video.revision, new });
        }

        if !request.dry_run {
            call.audit(format!("dates of {}", counted(changes.len(), "video")));
        }
        meta.change(call, LibraryCommand::DatesSet { changes }, request.dry_run).await?;
        Ok(v1::ChangedDates { items })
    }

    fn describe_change(
        &self,
        (video, asset): &StoredVideo,
        new: Option<NewDate>,
    ) -> v1::ChangedDate {
        let mut changed = video.clone();
        if let Some(new) = new {
            new.apply_to(&mut changed.facts);
        }
        v1::ChangedDate {
            video: video.id.to_string(),
            title: video.naming().title,
            before: self.library.date_of(video, asset).map(Into::into),
            after: self.library.date_of(&changed, asset).map(Into::into),
        }
    }

    async fn new_dates(
        &self,
        videos: &[StoredVideo],
        change: Change,
    ) -> Result<Vec<NewDate>, Failure> {
        let shift_ms = match change {
            Change::Set(text) => return Ok(vec![NewDate::Set(parse_date(&text)?); videos.len()]),
            Change::ReadAgain(_) => return self.read_again(videos).await,
            Change::Shift(text) => span_ms(&text, self.earliest_date(videos)?)?,
            Change::Starting(text) => distance_ms(
                self.earliest_date(videos)?,
                parse_date(&text)?.in_zone(&self.library.zone),
            )?,
        };
        videos.iter().map(|video| self.shifted(video, shift_ms).map(NewDate::Set)).collect()
    }

    fn earliest_date(&self, videos: &[StoredVideo]) -> Result<LocalDate, Failure> {
        let dates = videos.iter().filter_map(|(video, asset)| self.library.date_of(video, asset));
        dates
            .min_by_key(|date| date.local_ms)
            .ok_or_else(|| invalid("these videos have no date to shift"))
    }

    fn shifted(
        &self,
        (video, asset): &StoredVideo,
        shift_ms: i64,
    ) -> Result<RecordedDate, Failure> {
        let stored = recorded_date(video, asset)
            .filter(|date| date.precision >= Precision::Day)
            .ok_or_else(|| {
                invalid(format!("{} has no exact date to shift", video.naming().title))
                    .because("no date was changed")
                    .hint("leave it out, or set its date")
            })?;

        let ms = stored.in_zone(&self.library.zone).local_ms.saturating_add(shift_ms);
        let shifted = match (stored.precision, stored.clock) {
            (Precision::Time, Clock::Utc) => RecordedDate::time(ms, Clock::Local, DateSource::Set),
            (Precision::Time, clock) => RecordedDate::time(ms, clock, DateSource::Set),
            // A day without a time moves to the nearest day.
            _ => RecordedDate::period(
                CalendarDay::at(ms.saturating_add(DAY_MS / 2)),
                Precision::Day,
                DateSource::Set,
            ),
        };
        shifted.check().map(|()| shifted)
    }

    async fn read_again(&self, videos: &[StoredVideo]) -> Result<Vec<NewDate>, Failure> {
        let mut dates = Vec::new();
        for (video, asset) in videos {
            let name = video.facts.renamed_to.as_ref().unwrap_or(&video.file_name);
            // The folder on the uploader's disk may have had a date that the library's has not.
            let in_path = DateClues::of_path(&video.folder(), name)
                .in_path
                .or(video.facts.date_clues.and_then(|clues| clues.in_path));
            let in_file = self.probe_original(asset).await?.and_then(|plan| plan.source.date);
            dates.push(NewDate::Clues(DateClues { in_path, in_file }));
        }
        Ok(dates)
    }
}

fn find_videos(
    view: &View<'_>,
    caller: &Caller,
    names: &[String],
    change: &Change,
) -> Result<Vec<StoredVideo>, Failure> {
    let limit = if matches!(change, Change::ReadAgain(_)) {
        READ_AGAIN_MAX
    } else {
        PAGE_ITEMS_MAX as usize
    };
    if !(1..=limit).contains(&names.len()) {
        return Err(invalid(format!("this change requires 1 to {limit} videos per request")));
    }

    let mut videos = Vec::new();
    let mut seen = BTreeSet::new();
    for name in names {
        let video = find_own_video(view, caller, name)?;
        if video.trashed.is_some() {
            return Err(Rejection::from(Reason::VideoTrashed).into());
        }
        if seen.insert(video.id) {
            let asset = asset_of(view, &video)?;
            videos.push((video, asset));
        }
    }
    Ok(videos)
}

/// Returns the length of a span that begins at a date, since years and months differ in length.
fn span_ms(text: &str, from: LocalDate) -> Result<i64, Failure> {
    let end = text.trim().parse::<Span>().and_then(|span| {
        Timestamp::from_millisecond(from.local_ms)?
            .to_zoned_datetime(TimeZone::UTC)
            .checked_add(span)
    });
    let end = end.map_err(|_| {
        invalid(format!("invalid date offset `{text:.40}`"))
            .hint("use a value like -2h, 1h30m or 8y7mo4d")
    })?;
    Ok(end.timestamp().as_millisecond() - from.local_ms)
}

fn distance_ms(from: LocalDate, to: LocalDate) -> Result<i64, Failure> {
    match to.precision {
        Precision::Time => Ok(to.local_ms.saturating_sub(from.local_ms)),
        Precision::Day => Ok(to.local_ms.saturating_sub(from.day().start_ms())),
        Precision::Month | Precision::Year => {
            Err(invalid("the start of the earliest video must be a full date or time")
                .hint("use a date like 2018-08-05"))
        }
    }
}

fn invalid(what: impl Into<String>) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}
