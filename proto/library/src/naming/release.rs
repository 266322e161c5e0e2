//! The words in the name of a release that are not its title: its source, size and codecs, its
//! languages, and its ids in databases.

use super::stored_title::{bare, is_year};

/// Where a release was taken from. No camera writes these.
const SOURCES: &[&str] = &[
    "bdmux",
    "bdrip",
    "bdripmux",
    "blu-ray",
    "bluray",
    "brmux",
    "brrip",
    "brripmux",
    "dvb-rip",
    "dvd-r",
    "dvdrip",
    "dvdscr",
    "hdcam",
    "hddvd",
    "hdlight",
    "hdrip",
    "hdts",
    "hdtv",
    "pdtv",
    "remux",
    "tvrip",
    "vhsrip",
    "vostfr",
    "web-dl",
    "web-dlrip",
    "webdl",
    "webrip",
];
/// Sizes and codecs. People add these to the names of their own clips too.
const FORMATS: &[&str] = &[
    "4k", "8bit", "10bit", "aac", "ac3", "divx", "dts", "h264", "h265", "hdr", "hdr10", "hevc",
    "hi10p", "uhd", "vp9", "x264", "x265", "xvid",
];
/// The heights that names have before a `p` or an `i`.
const LINES: [u32; 8] = [360, 480, 540, 576, 720, 1080, 1440, 2160];
/// Words that are tags only next to other tags, since titles have them too.
const REMARKS: &[&str] = &[
    "ac3d",
    "bd",
    "complete",
    "convert",
    "dl",
    "doku",
    "docu",
    "dual",
    "dubbed",
    "dv",
    "dvd",
    "eng",
    "english",
    "festival",
    "fr",
    "french",
    "german",
    "hd",
    "hfr",
    "hq",
    "hybrid",
    "internal",
    "ita",
    "italian",
    "limited",
    "multi",
    "pal",
    "proper",
    "repack",
    "rus",
    "spanish",
    "stv",
    "subbed",
    "subforced",
    "truefrench",
    "vff",
    "vhs",
    "web",
];
/// The databases whose ids Jellyfin and Plex read in names.
pub const DATABASES: [&str; 3] = ["imdb", "tmdb", "tvdb"];
const CHECKSUM_DIGITS: usize = 8;

/// Whether `word` is a release tag, such as `1080p`, `[BluRay]`, `x264-GRP`, `4K` or `[00C0FFEE]`.
pub(super) fn is_tag(word: &str) -> bool {
    is_checksum(word)
        || any_piece(word, |piece| {
            is_among(piece, SOURCES) || is_among(piece, FORMATS) || lines_of(piece).is_some()
        })
}

/// Whether a name has a tag that only releases have.
pub(super) fn has_source(name: &str) -> bool {
    let is_source = |word| is_checksum(word) || any_piece(word, |piece| is_among(piece, SOURCES));
    name.split([' ', '.', '_']).any(is_source)
}

/// Whether a word may be a tag, such as `FRENCH` or `Proper`.
pub(super) fn is_remark(word: &str) -> bool {
    bare(word).split(['-', '+']).all(|piece| is_among(piece, REMARKS))
}

/// The words before the first tag, without the remarks at their end. `The Good German` keeps its
/// last word, whereas `GERMAN` and `German DL` are tags.
pub(super) fn before_tags<'a, 'w>(words: &'a [&'w str]) -> &'a [&'w str] {
    let Some(end) = words.iter().position(|word| is_tag(word)) else { return words };

    // A bracket that the tag is in goes with it, and so does a dash before it.
    let open = words[..end].iter().rposition(|word| word.starts_with(['[', '(']));
    let open = open.filter(|at| words[*at..end].iter().all(|word| !word.ends_with([']', ')'])));
    let mut title = &words[..open.unwrap_or(end)];
    while let [rest @ .., last] = title
        && (*last == "-" || (last.starts_with('[') && is_remark(last)))
    {
        title = rest;
    }

    let remarks = title.iter().rev().take_while(|word| is_remark(word)).count();
    let is_one_plain_word =
        remarks == 1 && !title.last().is_some_and(|word| has_inner_capital(word));
    if is_one_plain_word { title } else { &title[..title.len() - remarks] }
}

/// Whether `word` has a capital after its first letter, as in `PROPER` or `LiMiTED`.
pub(super) fn has_inner_capital(word: &str) -> bool {
    bare(word).chars().skip(1).any(|c| c.is_ascii_uppercase())
}

/// The height of the picture that a name claims.
#[must_use]
pub fn named_lines(name: &str) -> Option<u32> {
    name.split(|c: char| !c.is_ascii_alphanumeric()).find_map(lines_of)
}

/// The number or the single letter at the end of a name, as in `Heat.BluRay.Part.2` or `grp-heat-b`.
/// It may count the files of one film, in a way that no other rule knows.
#[must_use]
pub fn trailing_count(stem: &str) -> Option<&str> {
    let last = stem.split(|c: char| !c.is_alphanumeric()).rfind(|word| !word.is_empty())?;
    let counts = last.len() == 1 || last.ends_with(|c: char| c.is_ascii_digit());
    let is_id = database_ids(stem).any(|(_, id)| id == last);
    (counts && !is_tag(last) && !is_year(last) && !is_id).then_some(last)
}

/// The databases and ids in a name, such as `tmdb` and `603` for `{tmdb-603}` or `[tmdbid-603]`.
pub(super) fn database_ids(name: &str) -> impl Iterator<Item = (&'static str, &str)> {
    bracketed(name).filter_map(database_id)
}

/// A name without its ids and without `{edition-…}`.
pub(super) fn without_annotations(name: &str) -> String {
    let annotations =
        bracketed(name).filter(|it| database_id(it).is_some() || edition(it).is_some());
    annotations.fold(name.to_owned(), |name, annotation| name.replace(annotation, ""))
}

/// `Final Cut` for a name with `{edition-Final Cut}`.
pub(super) fn annotated_edition(name: &str) -> Option<&str> {
    bracketed(name).find_map(edition)
}

/// What stands in square brackets or braces, with those.
fn bracketed(name: &str) -> impl Iterator<Item = &str> {
    name.match_indices(['[', '{']).filter_map(|(start, _)| {
        let length = name[start..].find([']', '}'])?;
        Some(&name[start..=start + length])
    })
}

fn database_id(bracketed: &str) -> Option<(&'static str, &str)> {
    let (key, id) = bracketed[1..bracketed.len() - 1].split_once(['-', '='])?;
    let key = key.to_ascii_lowercase();
    let database = DATABASES.into_iter().find(|name| *name == key.trim_end_matches("id"))?;

    let digits = id.trim_start_matches("tt");
    (!digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit()))
        .then_some((database, id))
}

fn edition(bracketed: &str) -> Option<&str> {
    let name = bracketed.strip_prefix("{edition-")?.strip_suffix('}')?.trim();
    Some(name).filter(|name| !name.is_empty())
}

/// Whether a test holds for a piece of a word such as `[HDTV-720p][AAC]`, or for two pieces with the
/// dash between them.
fn any_piece(word: &str, test: impl Fn(&str) -> bool) -> bool {
    word.split(['[', ']', '(', ')', ',', '+', '~']).any(|part| {
        let starts = part.match_indices('-').map(|(at, _)| at + 1).chain([0]);
        starts.map(|start| &part[start..]).any(|rest| {
            let ends = rest.match_indices('-').map(|(at, _)| at).chain([rest.len()]);
            ends.take(2).any(|end| test(&rest[..end]))
        })
    })
}

fn is_among(word: &str, list: &[&str]) -> bool {
    list.iter().any(|known| known.eq_ignore_ascii_case(word))
}

/// Parses the height from a resolution such as `1080p`, `1080i` or `1920x1080`.
fn lines_of(word: &str) -> Option<u32> {
    let after_width = word.split_once(['x', 'X']).filter(|(width, _)| width.parse::<u32>().is_ok());
    let digits = word.strip_suffix(['p', 'P', 'i']).or(after_width.map(|(_, height)| height))?;
    digits.parse().ok().filter(|lines| LINES.contains(lines))
}

/// Whether a word ends with the CRC that releases of anime have. Eight digits may be a date.
fn is_checksum(word: &str) -> bool {
    let last = word.strip_suffix(']').and_then(|word| word.rsplit_once('['));
    last.is_some_and(|(_, digits)| {
        digits.len() == CHECKSUM_DIGITS
            && digits.bytes().all(|byte| byte.is_ascii_hexdigit())
            && digits.parse::<u32>().is_err()
    })
}
