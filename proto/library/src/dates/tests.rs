use super::{
    calendar::{CalendarDay, DAY_MS},
    clues::DateClues,
    date::{Clock, DateSource, LocalDate, Precision, RecordedDate, Zone},
    period::Period,
};
use crate::folder::FolderPath;

#[derive(Debug)]
struct PacificWinter;

impl Zone for PacificWinter {
    fn offset_minutes(&self, _: i64) -> i16 {
        -480
    }
}

fn at(day: &str, hour: u8) -> i64 {
    Period::parse(day)
        .and_then(Period::start)
        .and_then(|(day, _)| day.time_ms([hour, 0, 0]))
        .expect("it is valid")
}

/// Dates a file that was last modified in 2025, and uploaded in 2026.
fn date_of(path: &str, tag_ms: Option<i64>) -> LocalDate {
    let path = FolderPath::of_tag(path);
    let tag = tag_ms.map(|ms| RecordedDate::time(ms, Clock::Utc, DateSource::Tag));
    let [modified_ms, uploaded_ms] = [at("2025-06-01", 12), at("2026", 0)].map(i64::cast_unsigned);
    DateClues::of_path(&path.parent(), path.name())
        .choose(tag, Some(modified_ms), uploaded_ms)
        .expect("it is valid")
        .in_zone(&PacificWinter)
}

#[test]
fn every_day_converts_both_ways() {
    assert_eq!(at("1966-08-13", 0), -106_876_800_000);
    for days in -36_000..60_000 {
        let CalendarDay { year, month, day } = CalendarDay::at(days * DAY_MS + 1);
        assert_eq!(
            CalendarDay::new(year, month, day).expect("it is valid").start_ms(),
            days * DAY_MS
        );
    }
}

#[test]
fn a_path_dates_a_file_without_a_tag() {
    for (path, date) in [
        ("1966-08-13 Wedding reel.mp4", "1966-08-13"),
        ("1987-06 Lake.avi", "1987-06"),
        ("Christmas 24.12.1995.avi", "1995-12-24"),
        ("Zoo 14 July 2013/a.mp4", "2013-07-14"),
        ("10 Aug 2002.mp4", "2002-08-10"),
        ("C 2023-12-24 19-00-00.mkv", "2023-12-24T19:00:00-08:00"),
        ("PXL_20231225_020000123.mp4", "2023-12-24T18:00:00-08:00"),
        ("Screen Recording 2024-01-05 at 3.04.05 PM.mov", "2024-01-05T15:04:05-08:00"),
        ("2024-03-12 09.01.44 Linear Algebra/video1873300415.mp4", "2024-03-12T09:01:44-08:00"),
        ("2019/07/14/a.mp4", "2019-07-14"),
        ("2019/07/a.mp4", "2019-07"),
        ("Photos from 2016/Zoo/a.mp4", "2016"),
    ] {
        assert_eq!(date_of(path, None).to_string(), date, "{path}");
    }
}

#[test]
fn a_folder_only_refines_the_month_of_a_name() {
    for (path, date) in [
        ("2021-02-06 Digitised/1987-06 Lake.mp4", "1987-06"),
        ("1987-06-21/1987-06 Lake.mp4", "1987-06-21"),
    ] {
        assert_eq!(date_of(path, None).to_string(), date, "{path}");
    }
}

#[test]
fn a_date_of_takeout_gets_the_offset_of_the_same_moment() {
    let taken = RecordedDate::time(at("2023-04-10", 0), Clock::Utc, DateSource::Takeout);
    let tag_in_japan =
        |day| Some(RecordedDate::time(at(day, 9), Clock::Offset(540), DateSource::Tag));

    for (name, tag, date) in [
        ("IMG_1.MOV", tag_in_japan("2023-04-10"), "2023-04-10T09:00:00+09:00"),
        ("20230410_090000.mp4", None, "2023-04-10T09:00:00+09:00"),
        // Somebody has corrected the date in Google Photos.
        ("IMG_1.MOV", tag_in_japan("2008-01-01"), "2023-04-09T16:00:00-08:00"),
    ] {
        let located = DateClues::of_path(&FolderPath::default(), name).with_offset(taken, tag);
        assert_eq!(located.in_zone(&PacificWinter).to_string(), date, "{name}");
    }
}

#[test]
fn other_numbers_leave_a_guess() {
    for path in [
        "IMG_2019.MOV",
        "1999.mp4",
        "Heat (1995)/a.mkv",
        "Coast.2019.S01E01.mkv",
        "19120304.mp4",
        "Backup 2026/a.mts",
        "2031-01-01.mp4",
    ] {
        assert_eq!(date_of(path, None).source, DateSource::FileTime, "{path}");
    }
}

#[test]
fn a_tag_in_the_future_is_distrusted() {
    assert!(date_of("a.mp4", Some(at("2036", 6))).is_guess());
}

#[test]
fn a_tag_that_is_years_later_than_the_name_is_distrusted() {
    assert_eq!(
        date_of("1994-12-25 Christmas tape.mp4", Some(at("2021", 20))).to_string(),
        "1994-12-25"
    );
    assert_eq!(date_of("1984 reviewed.mp4", Some(at("2021", 20))).source, DateSource::Tag);
}

#[test]
fn the_name_tells_the_offset_of_a_tag() {
    assert_eq!(
        date_of("20230410_090000.mp4", Some(at("2023-04-10", 0))).to_string(),
        "2023-04-10T09:00:00+09:00"
    );
    assert_eq!(
        date_of("20230110_090000.mp4", Some(at("2023-01-10", 9))).to_string(),
        "2023-01-10T09:00:00-08:00"
    );
}

#[test]
fn a_year_alone_is_not_new_years_day() {
    let date = date_of("1987/a.mp4", None);
    assert_eq!(date.precision, Precision::Year);

    let found = ["1987", "1987-01", "--01-01"]
        .map(|name| Period::parse(name).expect("it is valid").contains(Some(date)));
    assert_eq!(found, [true, false, false]);
}

#[test]
fn any_mix_of_digits_gives_a_valid_date_or_none() {
    const PARTS: [&str; 10] = ["2019", "20190714", "99", "07", "-", " ", "/", "é", "101502", "PM"];
    for seed in 0..100_000 {
        let text: String = (0..5).map(|place| PARTS[seed / 10_usize.pow(place) % 10]).collect();
        let date = DateClues::of_path(&FolderPath::of_tag(&text), &text).in_path;
        assert!(date.is_none_or(|date| date.check().is_ok()), "{text}");
    }
}
