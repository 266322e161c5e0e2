//! Finds dates in the names of files and folders.

use std::ops::RangeInclusive;

use super::{
    calendar::CalendarDay,
    date::{Clock, DateSource, Precision, RecordedDate},
    period::{parse_day, written_day},
};
use crate::folder::FolderPath;

const YEARS_IN_NAMES: RangeInclusive<i64> = 1900..=2099;

/// Only devices write a date without separators, so other numbers of eight digits are counters.
const COMPACT_YEARS: RangeInclusive<i64> = 1971..=2099;

/// Pixel phones and Zoom's cloud write UTC behind these.
const UTC_PREFIXES: [&str; 2] = ["PXL_", "GMT"];

/// How many of the folders around a file may date it.
const FOLDERS_MAX: usize = 3;

pub(super) fn in_file_name(name: &str) -> Option<RecordedDate> {
    // Cameras count their files with four digits, so a year has to begin a title.
    let begins_title = name.contains(' ');
    let day = day_in(name, DateSource::Name);
    if day.is_none() && begins_title { leading_period(name, DateSource::Name) } else { day }
}

/// Returns the date of the innermost folder that has one, as in `2019/07/14` or `Photos from 2019`.
pub(super) fn in_folders(folder: &FolderPath) -> Option<RecordedDate> {
    let mut path = String::new();
    for name in folder.names().rev().take(FOLDERS_MAX) {
        path = format!("{name}/{path}");
        let mut words = std::iter::once(path.as_str()).chain(name.split([' ', '_']));
        let date = day_in(&path, DateSource::Folder)
            .or_else(|| words.find_map(|word| leading_period(word, DateSource::Folder)));
        if date.is_some() {
            return date;
        }
    }
    None
}

fn is_digit(c: char) -> bool {
    c.is_ascii_digit()
}

fn day_in(name: &str, source: DateSource) -> Option<RecordedDate> {
    let mut starts =
        name.match_indices(is_digit).filter(|(at, _)| !name[..*at].ends_with(is_digit));
    starts.find_map(|(at, _)| {
        let is_utc = UTC_PREFIXES.iter().any(|prefix| name[..at].ends_with(prefix));
        leading_day(&name[at..], if is_utc { Clock::Utc } else { Clock::Local }, source).or_else(
            || {
                Some(RecordedDate::period(
                    leading_written_day(&name[at..])?,
                    Precision::Day,
                    source,
                ))
            },
        )
    })
}

/// Reads the day that a text begins with, and its time if one follows.
fn leading_day(text: &str, clock: Clock, source: DateSource) -> Option<RecordedDate> {
    let numbers = Vec::from_iter(text.split(|c| !is_digit(c)).filter(|digits| !digits.is_empty()));
    // `2019.S01E01` is an episode.
    let has_letters = text.chars().take("2024-07-14".len()).any(char::is_alphabetic);
    let (day, years, rest) = match numbers.as_slice() {
        [year, month, day, rest @ ..]
            if [year.len(), month.len(), day.len()] == [4, 2, 2] && !has_letters =>
        {
            (parse_day(year, month, day)?, YEARS_IN_NAMES, rest.to_vec())
        }
        [digits, rest @ ..] if matches!(digits.len(), 8 | 14) => {
            let rest = if digits.len() == 14 { vec![&digits[8..]] } else { rest.to_vec() };
            (parse_day(&digits[..4], &digits[4..6], &digits[6..8])?, COMPACT_YEARS, rest)
        }
        _ => return None,
    };

    let is_afternoon = text.split(|c: char| !c.is_alphabetic()).any(|word| word == "PM");
    let date = match leading_time(&rest, is_afternoon).and_then(|time| day.time_ms(time)) {
        Some(ms) => RecordedDate::time(ms, clock, source),
        None => RecordedDate::period(day, Precision::Day, source),
    };
    years.contains(&day.year).then_some(date)
}

/// Reads a day that begins a text as `24.12.1995` or `14 July 2013`. With other separators than dots, two numbers could
/// also be a month and a day.
fn leading_written_day(text: &str) -> Option<CalendarDay> {
    let day = written_day(text.split(|c| !is_digit(c) && c != '.').next()?.trim_end_matches('.'))
        .or_else(|| {
            let words = text.split([' ', '.', '-', '_', '/']).filter(|word| !word.is_empty());
            written_day(&Vec::from_iter(words.take(3)).join(" "))
        });
    day.filter(|day| YEARS_IN_NAMES.contains(&day.year))
}

fn leading_time(numbers: &[&str], is_afternoon: bool) -> Option<[u8; 3]> {
    let [hour, minute, second] = match *numbers {
        // Some phones add milliseconds.
        [digits, ..] if matches!(digits.len(), 6 | 9) => {
            [&digits[..2], &digits[2..4], &digits[4..6]]
        }
        [hour, minute, second, ..] if hour.len() <= 2 && [minute.len(), second.len()] == [2; 2] => {
            [hour, minute, second]
        }
        _ => return None,
    };
    let hour: u8 = hour.parse().ok()?;
    Some([
        if is_afternoon { hour % 12 + 12 } else { hour },
        minute.parse().ok()?,
        second.parse().ok()?,
    ])
}

/// Reads the year that a text begins with, and its month if one follows, as in `1987-06 Lake`.
fn leading_period(text: &str, source: DateSource) -> Option<RecordedDate> {
    let mut words = text.split([' ', '-', '_', '/']);
    let year = words.next().filter(|word| word.len() == 4)?;
    let month =
        words.next().filter(|word| word.len() == 2).and_then(|month| parse_day(year, month, "1"));

    let (first, precision) = match month {
        Some(first) => (first, Precision::Month),
        None => (parse_day(year, "1", "1")?, Precision::Year),
    };
    YEARS_IN_NAMES.contains(&first.year).then(|| RecordedDate::period(first, precision, source))
}
