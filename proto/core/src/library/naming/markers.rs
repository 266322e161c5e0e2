//! Finds the markers of episodes, seasons, dates and parts in the name of a file or a folder.

use std::ops::RangeInclusive;

use super::words::has_release_tag;

const SEPARATORS: [char; 4] = [' ', '.', '_', '-'];
/// In each list of words, the longer ones come before those that they begin with.
const SEASON_WORDS: &[&str] =
    &["season", "staffel", "saison", "temporada", "stagione", "seizoen", "series", "s"];
const EPISODE_WORDS: &[&str] = &["episodio", "episode", "épisode", "folge", "ep", "e"];
const DISC_WORDS: &[&str] = &["cd", "disc", "disk", "dvd"];
const PART_WORDS: &[&str] = &["part", "pt"];
/// A greater step after an episode is some other number, as in `S01E01-720`.
const EPISODES_IN_FILE_MAX: u32 = 4;

/// What a reader has made of the start of a text, and the rest of that text.
type Read<'a, T> = Option<(T, &'a str)>;

/// A marker, with the text on both sides of it.
#[derive(Debug)]
pub(super) struct Marked<'a, T> {
    pub(super) before: &'a str,
    pub(super) marker: T,
    pub(super) after: &'a str,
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
    name.char_indices().find_map(|(at, _)| {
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
        let (episode, rest) = episode(rest.trim_start_matches(SEPARATORS))?;
        return Some(((season, episode), rest));
    }

    // Exactly two digits after the `x` tell an episode from `4x4` and `4x100`.
    let (season, rest) = number(text, 1..=2)?;
    let (episode, rest) = number(rest.strip_prefix(['x', 'X'])?, 2..=2)?;
    Some(((season, episode), rest))
}

/// Reads on after an episode: `E03`, `-E03`, `-03`, `x03` or `-S01E03`.
fn with_further_episodes(first: u32, mut rest: &str) -> (Episodes, &str) {
    let mut last = first;
    loop {
        let text = rest.strip_prefix(['-', '+', '&', 'x']).unwrap_or(rest);
        let whole = season_and_episode(text.trim_start_matches(SEPARATORS));
        let next = whole
            .map(|((_, episode), rest)| (episode, rest))
            .or_else(|| episode(text))
            .or_else(|| number(text, 2..=3).filter(|(_, rest)| ends_word(rest)));

        match next {
            Some((next, after)) if next > last && next < first + EPISODES_IN_FILE_MAX => {
                last = next;
                rest = after;
            }
            _ => return (Episodes { first, last }, rest),
        }
    }
}

/// `Episode 2` or `E02`, in the folder of a season.
pub(super) fn named_episodes(text: &str) -> Read<'_, Episodes> {
    episode(text).map(|(first, rest)| with_further_episodes(first, rest))
}

/// `02`, in the folder of a season.
pub(super) fn bare_episodes(text: &str) -> Read<'_, Episodes> {
    number(text, 1..=3).map(|(first, rest)| with_further_episodes(first, rest))
}

/// The season that a folder is for: `Season 2`, `S02`, `2. Staffel`, `Coast.S02.1080p` or `Specials`.
pub(super) fn season_of_folder(name: &str) -> Option<Marked<'_, u32>> {
    let whole = |marker| Marked { before: "", marker, after: "" };
    if name.eq_ignore_ascii_case("specials") {
        return Some(whole(0));
    }

    if let Some((season, rest)) = number(name, 1..=2)
        && let Some(rest) = rest.trim_start_matches(['.', 'ª']).strip_prefix(' ')
        && after_word(rest, SEASON_WORDS) == Some("")
    {
        return Some(whole(season));
    }

    // `Galaxy S21` is a phone, whereas `Coast S02` and `Coast.S21.1080p` are seasons.
    find(name, season).filter(|found| {
        let marker = &name[found.before.len()..name.len() - found.after.len()];
        let is_like_model =
            marker[1..].starts_with(|c| matches!(c, '1'..='9')) && found.before.ends_with(' ');
        !is_like_model || has_release_tag(name)
    })
}

/// `2024.03.14` or `2024-03-14`.
pub(super) fn date(text: &str) -> Read<'_, Date> {
    let (year, rest) = number(text, 4..=4)?;
    let (month, rest) = number(rest.strip_prefix(SEPARATORS)?, 2..=2)?;
    let (day, rest) = number(rest.strip_prefix(SEPARATORS)?, 2..=2)?;
    matches!((year, month, day), (1920..=2099, 1..=12, 1..=31))
        .then_some((Date { year, month, day }, rest))
}

/// `CD1`, `Disc 2` or `part2`. `Part 2` is left alone, because that is how sequels are named.
pub(super) fn part(text: &str) -> Read<'_, Part> {
    let after_disc = after_word(text, DISC_WORDS).map(|rest| rest.trim_start_matches(' '));
    let (number, rest) = number(after_disc.or_else(|| after_word(text, PART_WORDS))?, 1..=2)?;
    Some((Part { number, is_disc: after_disc.is_some() }, rest))
}

fn season(text: &str) -> Read<'_, u32> {
    numbered(text, SEASON_WORDS)
}

fn episode(text: &str) -> Read<'_, u32> {
    numbered(text, EPISODE_WORDS)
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
        start.eq_ignore_ascii_case(word).then_some(rest)
    })
}

fn number(text: &str, lengths: RangeInclusive<usize>) -> Read<'_, u32> {
    let (digits, rest) = text.split_at(text.bytes().take_while(u8::is_ascii_digit).count());
    if lengths.contains(&digits.len()) { Some((digits.parse().ok()?, rest)) } else { None }
}

fn ends_word(rest: &str) -> bool {
    !rest.starts_with(|c: char| c.is_ascii_alphanumeric())
}
