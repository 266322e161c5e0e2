//! Closed captions that roll up. ffmpeg gives a cue with all visible rows whenever a row is added, so a
//! search would find each row up to four times.

use super::{cue::Cue, webvtt::without_markup};

/// ffmpeg rounds the times of cues to this.
const TIME_STEP_MS: u64 = 10;

/// Leaves each row only in the cue that has added it.
pub(super) fn without_repeated_rows(mut cues: Vec<Cue>) -> Vec<Cue> {
    cues.sort_by_key(|cue| cue.start_ms);

    let mut kept: Vec<Cue> = Vec::new();
    let mut rows_before = Vec::new();
    for mut cue in cues {
        let rows = Vec::from_iter(cue.text.lines().map(without_markup));
        let follows_at_once =
            kept.last().is_some_and(|before| cue.start_ms <= before.end_ms + TIME_STEP_MS);
        let old_rows = &rows[..rows.len().saturating_sub(1)];

        if follows_at_once && !old_rows.is_empty() && rows_before.ends_with(old_rows) {
            cue.text = cue.text.lines().next_back().unwrap_or_default().to_owned();
            kept.push(cue);
        } else if follows_at_once && rows_before.ends_with(&rows) {
            // An empty row has rolled in.
            kept.last_mut().expect("this cue follows one").end_ms = cue.end_ms;
        } else {
            kept.push(cue);
        }
        rows_before = rows;
    }
    kept
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The start, the end and the text of what is kept of cues that last a second each.
    fn kept(cues: &[(u64, &str)]) -> Vec<String> {
        let cue = |&(second, text): &(u64, &str)| Cue {
            start_ms: second * 1_000,
            end_ms: (second + 1) * 1_000,
            text: text.to_owned(),
            is_at_top: false,
        };
        let kept = without_repeated_rows(cues.iter().map(cue).collect());
        let line =
            |cue: &Cue| format!("{}-{} {}", cue.start_ms / 1_000, cue.end_ms / 1_000, cue.text);
        kept.iter().map(line).collect()
    }

    #[test]
    fn each_row_is_kept_once_for_each_time_that_it_is_said() {
        let cues = [(0, "A"), (1, "A\nB"), (2, "A\nB\nB"), (3, "B\nB\nC")];
        assert_eq!(kept(&cues), ["0-1 A", "1-2 B", "2-3 B", "3-4 C"]);
    }

    #[test]
    fn an_empty_row_prolongs_the_last_cue() {
        assert_eq!(kept(&[(0, "A\nB\nC"), (1, "B\nC")]), ["0-2 A\nB\nC"]);
    }

    #[test]
    fn a_new_screen_of_rows_stays_whole() {
        let cues = [(0, "A\nB"), (1, "C\nD"), (5, "D\nE")];
        assert_eq!(kept(&cues), ["0-1 A\nB", "1-2 C\nD", "5-6 D\nE"]);
    }
}
