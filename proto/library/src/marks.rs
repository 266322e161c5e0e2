//! Marks to skip: the parts of a video, such as its intro, that players offer to jump over.

use std::{collections::BTreeSet, fmt};

use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::MARKS_MAX,
    media::{details::Chapter, kept_range::KeptRange},
    unit::format_position,
};

/// A longer chapter is the subject itself, such as the opening of a game of chess.
const SKIPPED_CHAPTER_MS_MAX: u64 = 5 * 60_000;
const CREDITS_CHAPTER_MS_MAX: u64 = 15 * 60_000;

/// What a marked part is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MarkKind {
    Intro,
    Recap,
    Credits,
    Sponsor,
}

/// The kinds of marks that a viewer has players skip without asking.
pub type Skips = BTreeSet<MarkKind>;

impl MarkKind {
    pub const ALL: [Self; 4] = [Self::Intro, Self::Recap, Self::Credits, Self::Sponsor];

    #[must_use]
    pub fn as_str(self) -> &'static str {
        match self {
            Self::Intro => "intro",
            Self::Recap => "recap",
            Self::Credits => "credits",
            Self::Sponsor => "sponsor",
        }
    }

    /// # Errors
    /// When it is not the name of a kind.
    pub fn parse(name: &str) -> Result<Self, Failure> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == name).ok_or_else(|| {
            Failure::new(ErrorCode::Invalid, format!("unknown mark kind `{name:.40}`"))
                .because("valid kinds are intro, recap, credits and sponsor")
        })
    }

    /// The kind that a category of SponsorBlock stands for.
    #[must_use]
    pub fn of_sponsorblock(category: &str) -> Option<Self> {
        match category {
            "intro" => Some(Self::Intro),
            "preview" => Some(Self::Recap),
            "outro" => Some(Self::Credits),
            "sponsor" | "selfpromo" => Some(Self::Sponsor),
            _ => None,
        }
    }

    /// Only a whole title counts, so that the "Introduction" of a lecture is not skipped.
    fn of_chapter(title: &str) -> Option<Self> {
        let title = title.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase();
        match title.as_str() {
            "intro" | "op" | "opening" | "opening credits" | "opening titles" | "opening song"
            | "title sequence" => Some(Self::Intro),
            "recap" | "previously" | "previously on" => Some(Self::Recap),
            "credits" | "ed" | "end credits" | "closing credits" | "ending" | "ending song"
            | "outro" => Some(Self::Credits),
            "sponsor" | "sponsors" | "sponsorblock]: sponsor" | "advertisement" => {
                Some(Self::Sponsor)
            }
            _ => None,
        }
    }
}

impl fmt::Display for MarkKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

/// One part to skip. The marks of a video are in order, and none overlaps another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub kind: MarkKind,
    pub start_ms: u64,
    pub end_ms: u64,
}

impl Mark {
    #[must_use]
    pub fn overlaps(self, other: Self) -> bool {
        self.start_ms < other.end_ms && other.start_ms < self.end_ms
    }
}

/// Formats a mark as in `intro from 0:30 to 1:45`.
impl fmt::Display for Mark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} from {} to {}",
            self.kind,
            format_position(self.start_ms),
            format_position(self.end_ms)
        )
    }
}

/// # Errors
/// When they are too many, one of them is empty, or they are not one after the other.
pub fn check_marks(marks: &[Mark]) -> Result<(), Failure> {
    let what = if marks.len() > MARKS_MAX {
        format!("a video can have at most {MARKS_MAX} marks")
    } else if let Some(empty) = marks.iter().find(|mark| mark.end_ms <= mark.start_ms) {
        format!("the {empty} must end after it starts")
    } else if let Some(pair) = marks.windows(2).find(|pair| pair[0].end_ms > pair[1].start_ms) {
        format!("the {} must end before the {}", pair[0], pair[1])
    } else {
        return Ok(());
    };
    Err(Failure::new(ErrorCode::Invalid, what))
}

/// Makes marks that pass [`check_marks`] of any. Of two that overlap, the later begins where the other ends.
#[must_use]
pub fn tidy_marks(mut found: Vec<Mark>) -> Vec<Mark> {
    found.sort_by_key(|mark| mark.start_ms);

    let mut marks: Vec<Mark> = Vec::new();
    for mut mark in found {
        mark.start_ms = mark.start_ms.max(marks.last().map_or(0, |last| last.end_ms));
        if mark.start_ms < mark.end_ms && marks.len() < MARKS_MAX {
            marks.push(mark);
        }
    }
    marks
}

/// The marks that the titles of chapters stand for.
#[must_use]
pub fn marks_of_chapters(chapters: &[Chapter], duration_ms: u64) -> Vec<Mark> {
    let ends = chapters.iter().skip(1).map(|next| next.start_us / 1_000).chain([duration_ms]);
    let mark_of = |(chapter, end_ms): (&Chapter, u64)| {
        let kind = MarkKind::of_chapter(&chapter.title)?;
        let start_ms = chapter.start_us / 1_000;
        let longest_ms =
            if kind == MarkKind::Credits { CREDITS_CHAPTER_MS_MAX } else { SKIPPED_CHAPTER_MS_MAX };

        let length_ms = end_ms.saturating_sub(start_ms);
        (length_ms <= longest_ms.min(duration_ms / 2)).then_some(Mark { kind, start_ms, end_ms })
    };
    tidy_marks(chapters.iter().zip(ends).filter_map(mark_of).collect())
}

/// Whether the credits at the end have begun at a position. Those begin in the last quarter.
#[must_use]
pub fn has_reached_credits(marks: &[Mark], position_ms: u64, duration_ms: u64) -> bool {
    let last_quarter_ms = duration_ms - duration_ms / 4;
    marks.iter().any(|mark| {
        mark.kind == MarkKind::Credits && (last_quarter_ms..=position_ms).contains(&mark.start_ms)
    })
}

/// Returns what a clip has of these marks.
#[must_use]
pub fn kept_marks(kept: KeptRange, uncut: &[Mark]) -> Vec<Mark> {
    let moved = |uncut_ms: u64| uncut_ms.min(kept.end_ms()).saturating_sub(kept.start_ms());
    let marks = uncut.iter().map(|mark| Mark {
        start_ms: moved(mark.start_ms),
        end_ms: moved(mark.end_ms),
        ..*mark
    });
    tidy_marks(marks.collect())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::{MarkKind::*, *};

    fn mark(kind: MarkKind, start_s: u64, end_s: u64) -> Mark {
        Mark { kind, start_ms: start_s * 1_000, end_ms: end_s * 1_000 }
    }

    fn of_chapters(chapters: &[(&str, u64)], duration_s: u64) -> Vec<Mark> {
        let chapter = |(title, start_s): &(&str, u64)| Chapter {
            title: (*title).to_owned(),
            start_us: start_s * 1_000_000,
        };
        marks_of_chapters(&Vec::from_iter(chapters.iter().map(chapter)), duration_s * 1_000)
    }

    #[test]
    fn chapters_with_the_usual_titles_are_marks() {
        let episode = [
            ("Previously on…", 0),
            ("OP", 40),
            ("Part A", 130),
            ("[SponsorBlock]: Sponsor", 600),
            ("Part B", 630),
            ("End Credits", 1_300),
        ];
        let marks = [
            mark(Recap, 0, 40),
            mark(Intro, 40, 130),
            mark(Sponsor, 600, 630),
            mark(Credits, 1_300, 1_400),
        ];
        assert_eq!(of_chapters(&episode, 1_400), marks);
    }

    #[test]
    fn a_long_chapter_and_a_longer_title_are_no_marks() {
        assert_eq!(
            of_chapters(&[("Introduction", 0), ("Opening", 60), ("Intro to sets", 1_200)], 3_600),
            []
        );
        assert_eq!(of_chapters(&[("Intro", 0)], 100), []);
    }

    #[test]
    fn only_credits_near_the_end_finish_a_video() {
        let marks = [mark(Credits, 10, 20), mark(Sponsor, 76, 78), mark(Credits, 80, 95)];
        let finished =
            [15, 79, 80, 97].map(|second| has_reached_credits(&marks, second * 1_000, 100_000));
        assert_eq!(finished, [false, false, true, true]);
    }

    #[test]
    fn empty_and_overlapping_marks_are_refused() {
        assert!(check_marks(&[mark(Intro, 5, 5)]).is_err());
        assert!(check_marks(&[mark(Intro, 0, 6), mark(Recap, 5, 9)]).is_err());
        assert!(check_marks(&[mark(Intro, 0, 5), mark(Recap, 5, 9)]).is_ok());
    }

    proptest! {
        #[test]
        fn tidy_marks_pass_the_check(times in prop::collection::vec((0..900u64, 0..900u64), 0..150)) {
            let found = times.into_iter().map(|(start, end)| mark(Sponsor, start, end));
            prop_assert!(check_marks(&tidy_marks(found.collect())).is_ok());
        }
    }
}
