//! Shortens the titles of a list so that they can still be told apart.

use unicode_width::UnicodeWidthStr;
use vs_screen::text::truncate;

/// The minimum width that is kept of a common prefix, as a reminder of what it was.
const START_COLUMNS_MIN: usize = 8;

/// Fits a title into `columns`. The words that it shares with the start of one of the titles beside it
/// give way first.
pub(super) fn shorten(title: &str, beside: &[&str], columns: usize) -> String {
    let shared = beside.iter().map(|other| shared_words_bytes(title, other)).max().unwrap_or(0);
    let (start, rest) = title.split_at(shared);
    if title.width() <= columns || start.width() <= START_COLUMNS_MIN {
        return truncate(title, columns);
    }

    let separator = if start.ends_with(' ') { " " } else { "" };
    let start_columns =
        columns.saturating_sub(rest.width() + separator.len()).max(START_COLUMNS_MIN);
    truncate(&format!("{}{separator}{rest}", truncate(start.trim_end(), start_columns)), columns)
}

/// The length of the whole words that two different texts begin with.
fn shared_words_bytes(a: &str, b: &str) -> usize {
    let pairs = a.char_indices().zip(b.chars());
    let shared = pairs.take_while(|((_, own), other)| own == other).map(|(own, _)| own);
    let last_break = shared.filter(|(_, letter)| [' ', '_', '.', '/'].contains(letter)).last();
    if a == b { 0 } else { last_break.map_or(0, |(at, _)| at + 1) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_part_that_differs_stays() {
        let storm = "Harbour Lights (2019) S01E03 The Storm";
        let beside = ["Bunny", "Harbour Lights (2019) S01E04 Ebb"];

        assert_eq!(shorten(storm, &beside, 40), storm);
        assert_eq!(shorten(storm, &beside, 30), "Harbour Ligh… S01E03 The Storm");
        assert_eq!(shorten(storm, &beside, 20), "Harbour… S01E03 The…");
        assert_eq!(shorten(storm, &["Bunny", storm], 12), "Harbour Lig…");
        assert_eq!(
            shorten("名前名前名前 名前 第1話", &["名前名前名前 名前 第2話"], 15),
            "名前名前… 第1話"
        );
    }
}
