//! What somebody has typed, and the questions that an engine is asked for it.
//!
//! Invariant: every text is a valid query, and an engine gets nothing of it but plain words.

use vs_core::words::typed_words;
use vs_library::dates::period::Period;

use super::typed_date::TypedDate;

/// Further words are ignored. Each character of Chinese or Japanese counts as one.
const WORDS_MAX: usize = 32;
/// How many other words may stand between those that count as near one another.
pub const NEAR_WORDS: usize = 8;
const QUOTES: [char; 8] = ['"', '“', '”', '„', '«', '»', '「', '」'];
/// An engine merges the lists of all words that have a prefix, so short prefixes are expensive.
const PREFIX_CHARS_MIN: usize = 3;
/// The minimum length at which a fully typed word also matches as a prefix in subtitles. The most
/// common words are shorter.
const EARLIER_PREFIX_CHARS_MIN: usize = 5;

/// One word, or several that have to follow one another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Term {
    /// Letters and digits, with single spaces between words.
    pub words: String,
    /// Whether the term's last word also matches as a prefix.
    pub is_prefix: bool,
}

impl Term {
    fn whole(words: String) -> Self {
        Self { words, is_prefix: false }
    }

    /// A copy that is a prefix only if it is long enough.
    fn with_prefix_from(&self, chars_min: usize) -> Self {
        Self {
            words: self.words.clone(),
            is_prefix: self.is_prefix && self.words.chars().count() >= chars_min,
        }
    }

    /// What [searchable words](vs_core::words) contain if they match it.
    pub(crate) fn needle(&self) -> String {
        if self.is_prefix { format!(" {}", self.words) } else { self.whole_needle() }
    }

    pub(crate) fn whole_needle(&self) -> String {
        format!(" {} ", self.words)
    }
}

/// A part of a [`Document`](super::document::Document).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field {
    Details,
    Chapters,
    Everything,
}

impl Field {
    pub const ALL: [Self; 3] = [Self::Details, Self::Chapters, Self::Everything];

    /// Returns the field's name in the search index.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Details => "details",
            Self::Chapters => "chapters",
            Self::Everything => "everything",
        }
    }
}

/// One question to an engine: which videos have all these terms in this field?
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Clause {
    pub field: Field,
    /// The terms to match. Never empty.
    pub terms: Vec<Term>,
    /// The terms are whole words, and within [`NEAR_WORDS`] of one another.
    pub must_be_near: bool,
}

/// One way in which a video can match.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// The catalog has the words in its title, series or folder.
    Names,
    /// The video was recorded on this day, or in this month or year. The catalog has the other words.
    Recorded(TypedDate),
    /// The video was recorded then, and the index has the other words, which make this query.
    SpokenIn(TypedDate, Query),
    /// Its camera, codec or frame rate has some terms of this query, and its names have the others. It was recorded on the date.
    Footage(Query, Option<TypedDate>),
    /// The video is in a playlist that has the words in its name.
    Playlists,
    Index(Clause),
    /// The words follow one another. Only if that finds nothing may the last be half typed.
    Phrase {
        whole: Clause,
        unfinished: Clause,
    },
    /// The words are inside other words, which is how `vsctl find` matches.
    Substrings,
    /// The video's names contain the words, allowing for typos.
    Typos,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Query {
    pub terms: Vec<Term>,
    pub(crate) has_quotes: bool,
}

impl Query {
    /// A quote that is not closed is ignored, since its phrase is still being typed.
    #[must_use]
    pub fn parse(text: &str) -> Self {
        let parts: Vec<_> = text.split(QUOTES).collect();
        let mut terms = Vec::new();
        for (at, part) in parts.iter().enumerate() {
            let items = typed_words(part);
            let is_quoted = at % 2 == 1 && at + 1 < parts.len();
            if is_quoted {
                terms.push(Term::whole(items.join(" ")));
            } else {
                terms.extend(
                    items.into_iter().map(|words| Term { is_prefix: may_be_prefix(&words), words }),
                );
            }
        }

        let mut room = WORDS_MAX;
        for term in &mut terms {
            let kept: Vec<_> = term.words.split_whitespace().take(room).collect();
            room -= kept.len();
            term.words = kept.join(" ");
        }
        terms.retain(|term| !term.words.is_empty());
        Self { terms, has_quotes: parts.len() > 2 }
    }

    /// Returns the search steps in ranking order: the matches of each step come before those of the next.
    #[must_use]
    pub fn steps(&self) -> Vec<Step> {
        if self.terms.is_empty() {
            return vec![Step::Substrings];
        }

        let all_in = |field, terms| Step::Index(Clause { field, terms, must_be_near: false });
        let date = self.date();
        let recorded_if = |fits: fn(&Period) -> bool| {
            date.clone().filter(|date| fits(&date.period)).map(Step::Recorded)
        };

        // The numbers of a day are in the names of many other files, so a day comes before the names.
        let mut steps = Vec::from_iter(recorded_if(|it| matches!(it, Period::Day(_))));
        steps.push(Step::Names);
        steps.extend(recorded_if(|it| !matches!(it, Period::Day(_) | Period::Year(_))));
        steps.push(Step::Playlists);

        steps.extend([
            // The step of substrings finds the prefixes of the earlier words there.
            all_in(Field::Details, self.terms_with_prefixes(usize::MAX)),
            all_in(Field::Chapters, self.terms_with_prefixes(PREFIX_CHARS_MIN)),
            self.phrase_step(),
            Step::Footage(self.clone(), None),
        ]);
        if self.terms.len() > 1 {
            let terms = self.whole_terms();
            steps.push(Step::Index(Clause { field: Field::Everything, terms, must_be_near: true }));
        }

        // A year alone may as well be a number that is written or spoken, so it comes late.
        steps.extend(recorded_if(|it| matches!(it, Period::Year(_))));
        if let Some((date, rest)) = self.date_and_rest() {
            steps.push(Step::Footage(rest.clone(), Some(date.clone())));
            steps.push(Step::SpokenIn(date, rest));
        }
        steps.extend([Step::Substrings, Step::Typos]);

        // Whole words fit better, and common ones fill the page without the cost of their prefixes.
        for terms in [self.whole_terms(), self.terms_with_prefixes(EARLIER_PREFIX_CHARS_MIN)] {
            let anywhere = all_in(Field::Everything, terms);
            if !steps.contains(&anywhere) {
                steps.push(anywhere);
            }
        }
        steps
    }

    fn date(&self) -> Option<TypedDate> {
        if self.has_quotes { None } else { TypedDate::parse(&self.words()) }
    }

    /// Returns the date among its words and a query of the others, if it has both.
    #[must_use]
    pub fn date_and_rest(&self) -> Option<(TypedDate, Self)> {
        let date = self.date()?;
        let rest = Self::parse(&date.other_words.join(" "));
        (!rest.terms.is_empty()).then_some((date, rest))
    }

    /// The question for videos that have all its words anywhere.
    #[must_use]
    pub fn anywhere(&self) -> Clause {
        let terms = self.terms_with_prefixes(EARLIER_PREFIX_CHARS_MIN);
        Clause { field: Field::Everything, terms, must_be_near: false }
    }

    fn phrase_step(&self) -> Step {
        let clause = |is_prefix| Clause {
            field: Field::Everything,
            terms: vec![Term { is_prefix, ..self.phrase() }],
            must_be_near: false,
        };
        match &self.terms[..] {
            [_, .., last] if last.with_prefix_from(PREFIX_CHARS_MIN).is_prefix => {
                Step::Phrase { whole: clause(false), unfinished: clause(true) }
            }
            _ => Step::Index(clause(false)),
        }
    }

    /// All its words, whole and in their order.
    pub(crate) fn phrase(&self) -> Term {
        Term::whole(self.words().join(" "))
    }

    pub fn words(&self) -> Vec<String> {
        self.terms.iter().map(|term| term.words.clone()).collect()
    }

    pub(crate) fn needles_in_moments(&self) -> Vec<String> {
        self.terms.iter().map(|term| term.with_prefix_from(PREFIX_CHARS_MIN).needle()).collect()
    }

    fn whole_terms(&self) -> Vec<Term> {
        self.words().into_iter().map(Term::whole).collect()
    }

    /// The words before the last are prefixes only if they have so many characters.
    fn terms_with_prefixes(&self, chars_min: usize) -> Vec<Term> {
        let Some((last, earlier)) = self.terms.split_last() else { return Vec::new() };
        let earlier = earlier.iter().map(|term| term.with_prefix_from(chars_min));
        earlier.chain([last.with_prefix_from(PREFIX_CHARS_MIN)]).collect()
    }
}

/// `1` does not mean `10`.
fn may_be_prefix(words: &str) -> bool {
    !words.contains(' ') && !words.ends_with(|c: char| c.is_ascii_digit())
}
