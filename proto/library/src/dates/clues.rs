//! Chooses among the dates that a file, its name and its folders give.

use serde::{Deserialize, Serialize};

use super::{
    calendar::{CalendarDay, DAY_MS, MINUTE_MS},
    date::{Clock, DateSource, OFFSET_MINUTES_MAX, Precision, RecordedDate},
    in_names,
};
use crate::folder::FolderPath;

/// A date may be this much later than its upload, since zones and clocks differ.
const FUTURE_MS_MAX: i64 = 2 * DAY_MS;

/// A tag that is this much later than the name tells when a tape was digitised, or a file exported.
const TAG_DELAY_MS_MAX: i64 = 2 * 365 * DAY_MS;

/// A phone names a file when it starts recording, and may write the tag when it stops.
const SAME_MOMENT_MS: i64 = 10 * MINUTE_MS;
const OFFSET_STEP_MINUTES: i64 = 30;

/// What was read of a video's date when it was uploaded, or was asked to be read again. The clues are stored, so that
/// neither a move nor a new rule for names changes a date.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct DateClues {
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_path: Option<RecordedDate>,
    /// Set if the stored file was read again. Otherwise its asset has this date.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub in_file: Option<RecordedDate>,
}

impl DateClues {
    #[must_use]
    pub fn of_path(folder: &FolderPath, file_name: &str) -> Self {
        let in_path = match (in_names::in_folders(folder), in_names::in_file_name(file_name)) {
            (Some(folder), Some(name)) => Some(folder_or_name(folder, name)),
            (folder, name) => folder.or(name),
        };
        Self { in_path, in_file: None }
    }

    /// Gives a time in UTC, as Google Takeout has it, the offset that the file's tag or name shows for the same moment.
    #[must_use]
    pub fn with_offset(&self, date: RecordedDate, in_asset: Option<RecordedDate>) -> RecordedDate {
        if date.clock != Clock::Utc {
            return date;
        }
        if let Some(tag) = self.in_file.or(in_asset)
            && let Clock::Offset(minutes) = tag.clock
            && tag.precision == Precision::Time
            && date.seen_from(minutes).ms.abs_diff(tag.ms) <= SAME_MOMENT_MS.unsigned_abs()
        {
            return date.seen_from(minutes);
        }

        let name = self.in_path.filter(|date| date.source == DateSource::Name);
        name.map_or(date, |name| with_offset_of_name(date, name))
    }

    /// Returns the date to trust, given the one in the asset, and the wall times of the file and of its upload.
    #[must_use]
    pub fn choose(
        &self,
        in_asset: Option<RecordedDate>,
        modified_ms: Option<u64>,
        uploaded_ms: u64,
    ) -> Option<RecordedDate> {
        let latest_ms = FUTURE_MS_MAX.saturating_add_unsigned(uploaded_ms);
        let modified = modified_ms
            .and_then(|ms| ms.try_into().ok())
            .map(|ms| RecordedDate::time(ms, Clock::Utc, DateSource::FileTime));
        let dates = [self.in_file.or(in_asset), self.in_path, modified];

        match dates.map(|date| date.filter(|date| date.ms <= latest_ms)) {
            [Some(tag), Some(name), _] if name.source == DateSource::Name => {
                Some(tag_or_name(tag, name))
            }
            [Some(tag), ..] => Some(tag),
            [None, Some(path), Some(modified)] if is_better_guess(modified, path) => Some(modified),
            [None, path, modified] => path.or(modified),
        }
    }
}

/// The name wins unless the folder is more exact. A folder in another month than the name tells when a tape was digitised.
fn folder_or_name(folder: RecordedDate, name: RecordedDate) -> RecordedDate {
    let [in_folder, in_name] = [folder.ms, name.ms].map(CalendarDay::at);
    let is_folder_better = match name.precision {
        Precision::Year => folder.precision > Precision::Year,
        Precision::Month => {
            folder.precision > Precision::Month
                && (in_folder.year, in_folder.month) == (in_name.year, in_name.month)
        }
        Precision::Day | Precision::Time => false,
    };
    if is_folder_better { folder } else { name }
}

fn tag_or_name(tag: RecordedDate, name: RecordedDate) -> RecordedDate {
    if name.precision >= Precision::Month && name.ms.saturating_sub(tag.ms) < -TAG_DELAY_MS_MAX {
        return name;
    }
    with_offset_of_name(tag, name)
}

/// The same moment in UTC and in local time tells the offset of the place.
fn with_offset_of_name(tag: RecordedDate, name: RecordedDate) -> RecordedDate {
    if tag.clock != Clock::Utc || name.clock != Clock::Local {
        return tag;
    }

    let ahead_ms = name.ms.saturating_sub(tag.ms);
    let steps = (ahead_ms / MINUTE_MS + OFFSET_STEP_MINUTES / 2).div_euclid(OFFSET_STEP_MINUTES);
    let offset = i16::try_from(steps * OFFSET_STEP_MINUTES).ok().filter(|minutes| {
        minutes.unsigned_abs() <= OFFSET_MINUTES_MAX
            && (ahead_ms - i64::from(*minutes) * MINUTE_MS).abs() <= SAME_MOMENT_MS
    });
    match offset {
        // Many cameras write their local time into the field for UTC.
        Some(0) => RecordedDate { clock: Clock::Local, ..tag },
        Some(minutes) => tag.seen_from(minutes),
        None => tag,
    }
}

/// A file is never older than its recording. So its time is nearer than a later folder, such as `Backup 2024`, and
/// more exact than the month or the year that it is in.
fn is_better_guess(modified: RecordedDate, path: RecordedDate) -> bool {
    let [file, named] = [modified.ms, path.ms].map(CalendarDay::at);
    match path.precision {
        Precision::Year => file.year <= named.year,
        Precision::Month => (file.year, file.month) <= (named.year, named.month),
        Precision::Day | Precision::Time => {
            path.source == DateSource::Folder && modified.ms + DAY_MS < path.ms
        }
    }
}
