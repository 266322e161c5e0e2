//! Recognises a film and its edition by the name of its file or of its folder.
//!
//! Invariant: a word that is no known tag stays in the name. Videos with one name count as copies of
//! one film, so `Planet 2006 Deserts` and `Planet 2006 Jungles` must not become the same.

use vs_core::natural::without_case_and_accents;

use super::{
    folders::Folders,
    markers::{self, find},
    release::{
        annotated_edition, before_tags, database_ids, has_inner_capital, has_source, is_remark,
        is_tag, without_annotations,
    },
    stored_title::{bare, is_generic_name, is_year},
    words::{is_camera_name, plain_words, split_words, without_groups, without_year},
};

/// The words that name an edition by themselves, in lower case.
const EDITION_WORDS: &str =
    "3d colorized criterion extended imax remastered theatrical uncut unrated";
/// The words that name an edition together with the word before them, as in `Director's Cut`.
const EDITION_NOUNS: &str = "collection cut edition matte version";
/// The words that may come before such a noun even where no year has ended the title.
const EDITION_ADJECTIVES: &str = "collector's director director's directors open special ultimate";
/// A name without a year or a source is that of a film only with so many tags.
const TAGS_OF_RELEASE_MIN: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Film {
    /// With its year, as in `Heat (1995)`.
    pub(super) name: String,
    pub(super) edition: Option<String>,
}

impl Film {
    /// The film that a file is, by its own name and that of its folder.
    pub(super) fn read(stem: &str, folders: &Folders<'_>) -> Option<Self> {
        let own = Self::of_words(stem, folders.is_among_films);
        let Some(of_folder) = Self::of_name(folders.named) else { return own };

        // `Heat (1995)/Heat.720p.mkv` and `Heat (1995)/movie.mkv` have the name of their folder.
        let own_name = own.as_ref().map_or_else(|| plain_words(stem), |own| own.name.clone());
        let is_namesake = [of_folder.name.as_str(), without_year(&of_folder.name)]
            .into_iter()
            .any(|name| letters(name) == letters(&own_name));
        let is_generic = is_generic_name(stem) && !stem.ends_with(|c: char| c.is_ascii_digit());
        if !is_namesake && !is_generic {
            return own;
        }
        Some(Self { edition: own.and_then(|own| own.edition).or(of_folder.edition), ..of_folder })
    }

    /// The film that a name stands for by itself.
    pub(super) fn of_name(name: &str) -> Option<Self> {
        Self::of_words(name, false)
    }

    /// With `is_among_films`, a year at the end is enough of a sign.
    fn of_words(name: &str, is_among_films: bool) -> Option<Self> {
        if is_camera_name(name) || find(name, markers::date).is_some() {
            return None;
        }

        let plain = with_year_set_apart(without_groups(&without_annotations(name)));
        let all = split_words(&plain);
        let tags = all.iter().filter(|word| is_tag(word)).count();
        let words = before_tags(&all);

        let year_at = year_position(words);
        let (mut title, year, mut rest) = match year_at {
            Some(at) => (words[..at].to_vec(), Some(words[at]), words[at + 1..].to_vec()),
            None => (words.to_vec(), None, Vec::new()),
        };

        let has_id = database_ids(name).next().is_some();
        let is_release = has_source(name) || tags >= TAGS_OF_RELEASE_MIN || has_id;
        let in_rest = take_edition(&mut rest);
        let in_title = take_edition_at_end(&mut title);
        let edition = annotated_edition(name).map(str::to_owned).or(in_rest).or(in_title);
        if tags > 0 {
            // Releases write their tags in capitals, which tells nothing if the title is so too.
            let is_shouted = !title.iter().any(|word| word.contains(char::is_lowercase));
            let is_scene_tag = |word: &str| is_release && !is_shouted && has_inner_capital(word);
            rest.retain(|word| !is_remark(word) && !is_scene_tag(word));
        }
        for words in [&mut title, &mut rest] {
            while words.pop_if(|word| *word == "-").is_some() {}
        }

        // `Holiday 2019`, `Holiday (2019) - Beach` and `Holiday 2019 4K Beach` may be clips.
        let is_plain = |word: &&str| {
            !is_tag(word) && !is_remark(word) && !is_in(word, EDITION_WORDS) && *word != "-"
        };
        if !is_release && all.iter().skip_while(|word| !is_tag(word)).any(is_plain) {
            return None;
        }
        // A download numbers the second file of one name, as `Heat (1995) (2)`.
        let is_numbered =
            matches!(rest[..], [word] if word != bare(word) && bare(word).parse::<u8>().is_ok());
        let is_film = match year {
            Some(year) if year != bare(year) || is_among_films => {
                rest.is_empty() || is_numbered || is_release
            }
            Some(_) => is_release || (tags > 0 && rest.is_empty()),
            None => is_release,
        };
        let year = year.map(|year| format!("({})", bare(year)));
        let name = [title.as_slice(), year.as_deref().as_slice(), &rest].concat().join(" ");
        (is_film && !title.is_empty()).then_some(Self { name, edition })
    }

    /// Returns the film's name with its edition, such as `Heat (1995) - Extended`.
    pub(super) fn title(&self) -> String {
        match &self.edition {
            Some(edition) => format!("{} - {edition}", self.name),
            None => self.name.clone(),
        }
    }
}

/// Makes a word of the year in `Title(2009)` and `Title-2009-French`.
fn with_year_set_apart(name: &str) -> String {
    let space = if name.contains(' ') { ' ' } else { '_' };
    let mut spaced = name.to_owned();
    for (at, open) in name.rmatch_indices(['(', '[', '-']) {
        let Some(year) = name.get(at + 1..at + 5).filter(|digits| is_year(digits)) else {
            continue;
        };
        match (open, name[at + 5..].chars().next()) {
            ("(" | "[", Some(')' | ']')) => {
                spaced.replace_range(at..at + 6, &format!("{space}({year}){space}"));
                break;
            }
            ("-", Some('-')) => {
                spaced.replace_range(at..at + 6, &format!("{space}{year}{space}"));
                break;
            }
            _ => {}
        }
    }
    spaced
}

/// A year in brackets counts first, and then the last one. The first word is always the title.
fn year_position(words: &[&str]) -> Option<usize> {
    let years = || (1..words.len()).filter(|at| is_year(bare(words[*at])));
    years().find(|at| words[*at].starts_with('(')).or_else(|| years().next_back())
}

/// Removes the words of editions from what follows the year, and returns them.
fn take_edition(words: &mut Vec<&str>) -> Option<String> {
    let is_part_of_edition = |at: usize| {
        let is_noun = |at: usize| words.get(at).is_some_and(|word| is_in(word, EDITION_NOUNS));
        let has_adjective = at > 0 && words[at - 1] != "-";
        let is_adjective = words[at] != "-" && is_noun(at + 1);
        is_in(words[at], EDITION_WORDS)
            || words[at] == "DC"
            || is_adjective
            || (is_noun(at) && has_adjective)
    };
    let (edition, others): (Vec<_>, Vec<_>) =
        (0..words.len()).partition(|at| is_part_of_edition(*at));

    let edition = edition_name(edition.into_iter().map(|at| words[at]));
    *words = others.into_iter().map(|at| words[at]).collect();
    edition
}

/// Removes an edition from the end of a title, and returns it. `The Final Cut` is a title.
fn take_edition_at_end(words: &mut Vec<&str>) -> Option<String> {
    let mut start = words.len();
    loop {
        start -= match words[..start] {
            [_, .., adjective, noun]
                if is_in(noun, EDITION_NOUNS)
                    && (is_in(adjective, EDITION_ADJECTIVES)
                        || is_in(adjective, EDITION_WORDS)) =>
            {
                2
            }
            [_, .., word] if is_in(word, EDITION_WORDS) => 1,
            _ => return edition_name(words.split_off(start).into_iter()),
        };
    }
}

/// `Extended Cut` for `EXTENDED.cut`.
fn edition_name<'a>(words: impl Iterator<Item = &'a str>) -> Option<String> {
    let spelt = |word: &str| match bare(word).to_lowercase().as_str() {
        "dc" => "Director's Cut".to_owned(),
        short @ ("3d" | "imax") => short.to_uppercase(),
        lower => {
            let mut chars = lower.chars();
            chars.next().into_iter().flat_map(char::to_uppercase).chain(chars).collect()
        }
    };
    Some(Vec::from_iter(words.map(spelt)).join(" ")).filter(|name| !name.is_empty())
}

fn is_in(word: &str, list: &str) -> bool {
    list.split(' ').any(|known| known.eq_ignore_ascii_case(bare(word)))
}

/// A name without case, accents and punctuation, which files cannot always have.
fn letters(name: &str) -> String {
    without_case_and_accents(name).replace(|c: char| !c.is_alphanumeric(), "")
}
