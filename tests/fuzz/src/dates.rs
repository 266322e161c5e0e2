//! Dates of recording. A parser must never give one that the log would refuse.

use vs_json::dates::parse_date;
use vs_library::{
    dates::{clues::DateClues, period::Period},
    folder::FolderPath,
    naming::VideoFacts,
};
use vsd_core_media::codec::dated_frames::DatedFrames;

/// Reads a text as a typed date, as a period, and as the path of a file.
pub(crate) fn accepts_text(bytes: &[u8]) -> bool {
    let text = String::from_utf8_lossy(bytes);
    let typed = parse_date(&text).ok();
    assert!(typed.is_none_or(|date| date.check().is_ok()), "{typed:?}");

    if let Some(period) = Period::parse(&text) {
        assert_eq!(Period::parse(&period.to_string()), Some(period));
    }

    let (folder, file_name) = text.rsplit_once('/').unwrap_or(("", &text));
    let clues = DateClues::of_path(&FolderPath::of_tag(folder), file_name);
    let has_clue = clues != DateClues::default();
    let facts = VideoFacts { date_clues: Some(clues), ..VideoFacts::default() };
    assert!(facts.check().is_ok(), "{facts:?}");

    typed.is_some() || has_clue
}

/// Reads the first frames of DV and of AVCHD.
pub(crate) fn accepts_frames(bytes: &[u8]) -> bool {
    let dates = [DatedFrames::Dv, DatedFrames::Avchd].map(|format| format.read(bytes));
    assert!(dates.iter().flatten().all(|date| date.check().is_ok()), "{dates:?}");
    dates.iter().any(Option::is_some)
}
