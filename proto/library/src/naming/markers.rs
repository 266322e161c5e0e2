//! Finds the markers of episodes, seasons, dates and parts in the name of a file or a folder.

use std::ops::RangeInclusive;

use super::words::{has_release_tag, plain_words};

const SEPARATORS: [char; 4] = [' ', '.', '_', '-'];
/// In each list of words, the longer ones come before those that they begin with.
const SEASON_WORDS: &[&str] = &[
    "season",
    "staffel",
    "saison",
    "temporada",
    "stagione",
    "seizoen",
    "series",
    "sezon",
    "säsong",
    "sæson",
    "sesong",
    "kausi",
    "évad",
    "сезон",
    "シーズン",
    "시즌",
    "s",
];
const EPISODE_WORDS: &[&str] = &[
    "episodio",
    "episódio",
    "episode",
    "épisode",
    "folge",
    "aflevering",
    "odcinek",
    "avsnitt",
    "afsnit",
    "jakso",
    "puntata",
    "capítulo",
    "capitulo",
    "bölüm",
    "rész",
    "серия",
    "серія",
    "эпизод",
    "ep",
    "e",
];
/// Spanish releases write `Temp.1 [Cap.102]`. Alone, these words mean other things.
const SHORT_SEASON_WORDS: &[&str] = &["temp", "tem"];
const SHORT_EPISODE_WORDS: &[&str] = &["cap"];
/// Chinese, Japanese and Korean write these behind the number, and often `第` before it.
const SEASON_COUNTERS: [char; 2] = ['季', '期'];
const EPISODE_COUNTERS: [char; 4] = ['話', '话', '集', '화'];
const DISC_WORDS: &[&str] = &["cd", "disc", "disk", "dvd"];
const PART_WORDS: &[&str] = &["part", "pt"];
/// A greater step after an episode is some other number, as in `S01E01-720`.
const EPISODES_IN_FILE_MAX: u32 = 4;
const YEARS: RangeInclusive<u32> = 1920..=2099;

/// What a reader has made of the start of a text, and the rest of that text.
type Read<'a, T> = Option<(T, &'a str)>;

/// A marker, with the text on both sides of it.
#[derive(Debug)]
pub(super) struct Marked<'a, T> {
    pub(super) before: &'a str,
    pub(super) marker: T,
    pub(super) after: &'a str,
}

impl<T> Marked<'_, T> {
    /// The marker as it is written in the name that it was found in.
    pub(super) fn text<'n>(&self, name: &'n str) -> &'n str {
        &name[self.before.len()..name.len() - self.after.len()]
    }
}

/// The episodes in one file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Episodes {
    pub(super) first: u32,
    pub(super) last: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Date {
    pub(super) year: u32,
    pub(super) month: u32,
    pub(super) day: u32,
}

/// One of several files of a film or an episode.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Part {
    pub(super) number: u32,
    pub(super) is_disc: bool,
}

/// The first marker that `read` accepts and that consists of whole words.
pub(super) fn find<'a, T>(
    name: &'a str,
    read: impl Fn(&'a str) -> Read<'a, T>,
) -> Option<Marked<'a, T>> {
    find_all(name, read).next()
}

/// All such markers.
pub(super) fn find_all<'a, T>(
    name: &'a str,
    read: impl Fn(&'a str) -> Read<'a, T>,
) -> impl Iterator<Item = Marked<'a, T>> {
    name.char_indices().filter_map(move |(at, _)| {
        let (before, rest) = name.split_at(at);
        if before.ends_with(|c: char| c.is_ascii_alphanumeric()) {
            return None;
        }
        let (marker, after) = read(rest)?;
        ends_word(after).then_some(Marked { before, marker, after })
    })
}

/// `S01E02`, `Season 1 Episode 2` or `1x02`, each with the further episodes of the same file.
pub(super) fn season_and_episodes(text: &str) -> Read<'_, (u32, Episodes)> {
    let ((season, first), rest) = season_and_episode(text)?;
    let (episodes, rest) = with_further_episodes(first, rest);
    Some(((season, episodes), rest))
}

fn season_and_episode(text: &str) -> Read<'_, (u32, u32)> {
    if let Some((season, rest)) = season(text) {
        let rest = rest.trim_start_matches(|c| SEPARATORS.contains(&c) || c == ',' || c == '(');
        let after_x = || {
            let rest = rest.strip_prefix(['x', 'X'])?;
            let bare = if is_codec(rest) { None } else { number(rest, 1..=3) };
            episode(rest).or(bare)
        };
        let (episode, rest) = episode(rest).or_else(after_x)?;
        return Some(((season, episode), rest));
    }

    // `1 сезон 2 серия` and `2. Staffel 5. Folge`
    if let Some((season, rest)) = ordinal(text, SEASON_WORDS) {
        let rest = rest.trim_start_matches(SEPARATORS);
        let (episode, rest) = ordinal(rest, EPISODE_WORDS).or_else(|| episode(rest))?;
        return Some(((season, episode), rest));
    }

    // Exactly two digits after the `x` tell an episode from `4x4` and `4x100`.
    let year = || number(text, 4..=4).filter(|(year, _)| YEARS.contains(year));
    let (season, rest) = number(text, 1..=2).or_else(year)?;
    let (episode, rest) = number(rest.strip_prefix(['x', 'X'])?, 2..=2)?;
    Some(((season, episode), rest))
}

/// What follows the `x` of `x264` and `x265`.
fn is_codec(digits: &str) -> bool {
    digits.starts_with("264") || digits.starts_with("265")
}

/// A season and an episode with other words between them: `Temporada 4 [HDTV][Cap.408]`.
pub(super) fn season_and_later_episodes(text: &str) -> Read<'_, (u32, Episodes)> {
    let by_word = if is_lettered(text) { None } else { season(text) };
    let (season, rest) = by_word.or_else(|| numbered(text, SHORT_SEASON_WORDS))?;
    let found = find(rest, |text| {
        let by_word = if is_lettered(text) { None } else { episode(text) };
        by_word.or_else(|| numbered(text, SHORT_EPISODE_WORDS))
    })?;

    let first = if found.marker / 100 == season { found.marker % 100 } else { found.marker };
    Some(((season, Episodes { first, last: first }), ""))
}

/// Reads on after an episode: `E03`, `-E03`, `-03`, `x03` or `-S01E03`, and then a version such as
/// `v2`.
fn with_further_episodes(first: u32, mut rest: &str) -> (Episodes, &str) {
    let mut last = first;
    loop {
        let text = rest.strip_prefix(['-', '+', '&', 'x']).unwrap_or(rest);
        let whole = season_and_episode(text.trim_start_matches(SEPARATORS));
        let next =
            whole.map(|((_, episode), rest)| (episode, rest)).or_else(|| episode(text)).or_else(
                || number(text, 2..=3).filter(|(_, rest)| ends_word(rest) || rest.starts_with('x')),
            );

        match next {
            Some((next, after)) if next > last && next < first + EPISODES_IN_FILE_MAX => {
                last = next;
                rest = after;
            }
            // In `S04E05E09`, the last one is an episode too, although not one of a row.
            Some((_, after)) if !ends_word(rest) => rest = after,
            _ => {
                let version = rest.strip_prefix('v').and_then(|digit| number(digit, 1..=1));
                return (Episodes { first, last }, version.map_or(rest, |(_, after)| after));
            }
        }
    }
}

/// Whether a marker is a single letter with its number, such as `E07`.
pub(super) fn is_lettered(marker: &str) -> bool {
    let mut chars = marker.chars();
    chars.next().is_some_and(|c| c.is_ascii_alphabetic())
        && chars.next().is_some_and(|c| c.is_ascii_digit())
}

/// `14 of 21`.
pub(super) fn counted_episode(text: &str) -> Read<'_, Episodes> {
    let (first, rest) = number(text, 1..=2)?;
    let rest = after_word(rest.trim_start_matches(SEPARATORS), &["of"])?;
    let (count, rest) = number(rest.trim_start_matches(SEPARATORS), 1..=2)?;
    (first <= count).then_some((Episodes { first, last: first }, rest))
}

/// `Episode 2`, `E02` or `第2話`.
pub(super) fn named_episodes(text: &str) -> Read<'_, Episodes> {
    episode(text).map(|(first, rest)| with_further_episodes(first, rest))
}

/// A number alone, such as `02` or `1001`, unless it may be a year.
pub(super) fn bare_episodes(text: &str) -> Read<'_, Episodes> {
    let (first, rest) = number(text, 1..=4).filter(|(number, _)| !YEARS.contains(number))?;
    Some(with_further_episodes(first, rest))
}

/// The marker of a part, if nothing but the tags of a release follows it.
pub(super) fn part_at_end(name: &str) -> Option<Marked<'_, Part>> {
    find(name, part)
        .filter(|part| has_release_tag(part.before) || plain_words(part.after).is_empty())
}

/// The season that a folder is for: `Season 2`, `S02`, `2. Staffel`, `Coast.S02.1080p` or `Specials`.
pub(super) fn season_of_folder(name: &str) -> Option<Marked<'_, u32>> {
    let whole = |marker| Marked { before: "", marker, after: "" };
    if name.eq_ignore_ascii_case("specials") {
        return Some(whole(0));
    }

    if let Some((season, "")) = ordinal(name, SEASON_WORDS) {
        return Some(whole(season));
    }

    // `Galaxy S21` is a phone, whereas `Coast S02` and `Coast.S21.1080p` are seasons.
    find(name, season).filter(|found| {
        let marker = found.text(name);
        let is_like_model =
            is_lettered(marker) && !marker[1..].starts_with('0') && found.before.ends_with(' ');
        !is_like_model || has_release_tag(name)
    })
}

/// `2024.03.14` or `2024-03-14`.
pub(super) fn date(text: &str) -> Read<'_, Date> {
    let (year, rest) = number(text, 4..=4)?;
    let (month, rest) = number(rest.strip_prefix(SEPARATORS)?, 2..=2)?;
    let (day, rest) = number(rest.strip_prefix(SEPARATORS)?, 2..=2)?;
    (YEARS.contains(&year) && matches!((month, day), (1..=12, 1..=31)))
        .then_some((Date { year, month, day }, rest))
}

/// `CD1`, `Disc 2` or `part2`. `Part 2` is left alone, because that is how sequels are named.
fn part(text: &str) -> Read<'_, Part> {
    let after_disc = after_word(text, DISC_WORDS).map(|rest| rest.trim_start_matches(' '));
    let (number, rest) = number(after_disc.or_else(|| after_word(text, PART_WORDS))?, 1..=2)?;
    Some((Part { number, is_disc: after_disc.is_some() }, rest))
}

fn season(text: &str) -> Read<'_, u32> {
    numbered(text, SEASON_WORDS).or_else(|| counted(text, &SEASON_COUNTERS))
}

fn episode(text: &str) -> Read<'_, u32> {
    numbered(text, EPISODE_WORDS).or_else(|| counted(text, &EPISODE_COUNTERS))
}

/// A number with one of these counters: `第3話` or `3화`.
fn counted<'a>(text: &'a str, counters: &[char]) -> Read<'a, u32> {
    let (number, rest) = number(text.strip_prefix(['第', '제']).unwrap_or(text), 1..=4)?;
    Some((number, rest.strip_prefix(counters)?))
}

/// A number and one of the words, but no single letter: `2. Staffel` or `5 серия`.
fn ordinal<'a>(text: &'a str, words: &[&str]) -> Read<'a, u32> {
    let (number, rest) = number(text, 1..=3)?;
    let word = rest.trim_start_matches(['.', 'ª']).strip_prefix(' ')?;
    let rest = after_word(word, words).filter(|rest| word.len() - rest.len() > 2)?;
    ends_word(rest).then_some((number, rest))
}

/// One of the words, and a number. A single letter has to touch its number, as `Ocean's 11` is no
/// season.
fn numbered<'a>(text: &'a str, words: &[&str]) -> Read<'a, u32> {
    let rest = after_word(text, words)?;
    let is_letter = text.len() - rest.len() == 1;
    number(if is_letter { rest } else { rest.trim_start_matches(SEPARATORS) }, 1..=4)
}

fn after_word<'a>(text: &'a str, words: &[&str]) -> Option<&'a str> {
    words.iter().find_map(|word| {
        let (start, rest) = text.split_at_checked(word.len())?;
        let is_same = start.eq_ignore_ascii_case(word)
            || (!word.is_ascii() && start.chars().flat_map(char::to_lowercase).eq(word.chars()));
        is_same.then_some(rest)
    })
}

fn number(text: &str, lengths: RangeInclusive<usize>) -> Read<'_, u32> {
    let (digits, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    if lengths.contains(&digits.len()) { Some((digits.parse().ok()?, rest)) } else { None }
}

fn ends_word(rest: &str) -> bool {
    !rest.starts_with(|c: char| c.is_ascii_alphanumeric())
}
