//! Finds the words by which the name of a file or of its folder marks an extra.

use crate::folder::FolderPath;

/// One sort of extra.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Sort {
    /// How a title says it.
    pub(super) label: &'static str,
    /// The names of its folders, in lower case.
    folders: &'static [&'static str],
    /// What the names of its files end with, in lower case.
    endings: &'static [&'static str],
    /// Whether people use these words for all sorts of videos.
    pub(super) is_everyday_word: bool,
}

const fn sort(
    label: &'static str,
    folders: &'static [&'static str],
    endings: &'static [&'static str],
) -> Sort {
    Sort { label, folders, endings, is_everyday_word: false }
}

const fn everyday(sort: Sort) -> Sort {
    Sort { is_everyday_word: true, ..sort }
}

/// The names that Jellyfin, Kodi and Plex use.
static SORTS: [Sort; 11] = [
    sort("Sample", &["sample"], &["sample"]),
    sort("Trailer", &["trailers", "trailer"], &["trailer", "teaser"]),
    sort("Featurette", &["featurettes"], &["featurette"]),
    sort("Behind the Scenes", &["behind the scenes"], &["behindthescenes", "behind the scenes"]),
    sort("Deleted Scene", &["deleted scenes"], &["deleted", "deletedscene", "deleted scene"]),
    sort("Extra", &["extras", "bonus"], &["extra"]),
    everyday(sort("Sample", &["samples"], &[])),
    everyday(sort("Interview", &["interviews"], &["interview"])),
    everyday(sort("Scene", &["scenes"], &["scene"])),
    everyday(sort("Short", &["shorts"], &["short"])),
    everyday(sort("Extra", &["other"], &["other"])),
];

/// How clearly a word is set apart from the name before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Separator {
    /// `Heat-trailer`, as media centres want it.
    Hyphen,
    /// `Heat - Trailer`, which is also how an episode's name is written.
    SpacedDash,
    /// `Heat trailer` or `Heat.trailer`.
    Space,
}

/// The sort that a file's name has at one end.
#[derive(Debug)]
pub(super) struct NamedSort<'a> {
    pub(super) sort: &'static Sort,
    pub(super) separator: Separator,
    /// The name without that word.
    pub(super) rest: &'a str,
    /// The digit that tells several trailers apart.
    pub(super) number: Option<char>,
}

/// The sort of the folder, and the first folder above it that is not one for extras.
pub(super) fn of_folder(folder: &FolderPath) -> Option<(&'static Sort, FolderPath)> {
    let name = folder.name();
    let sort =
        SORTS.iter().find(|sort| sort.folders.iter().any(|it| it.eq_ignore_ascii_case(name)))?;
    let parent = folder.parent();
    Some((sort, of_folder(&parent).map_or(parent, |(_, above)| above)))
}

/// Reads `Heat-trailer`, `Heat - Trailer 2`, `trailer` and `sample-heat`.
pub(super) fn of_name(stem: &str) -> Option<NamedSort<'_>> {
    let (first, rest) = stem.split_once('-').unwrap_or_default();
    if first.eq_ignore_ascii_case("sample") {
        return Some(NamedSort {
            sort: &SORTS[0],
            separator: Separator::Hyphen,
            rest,
            number: None,
        });
    }

    let mut endings = SORTS.iter().flat_map(|sort| sort.endings.iter().map(move |it| (sort, it)));
    let unnumbered = without_number(stem);
    endings.find_map(|(sort, ending)| {
        let (rest, end) =
            unnumbered.split_at_checked(unnumbered.len().checked_sub(ending.len())?)?;
        if !end.eq_ignore_ascii_case(ending) {
            return None;
        }

        let (separator, rest) = match (rest.strip_suffix(" - "), rest.strip_suffix('-')) {
            _ if rest.is_empty() => (Separator::Hyphen, rest),
            (Some(rest), _) => (Separator::SpacedDash, rest),
            (_, Some(rest)) => (Separator::Hyphen, rest),
            _ => (Separator::Space, rest.strip_suffix([' ', '.', '_'])?),
        };
        let number = stem.chars().next_back().filter(char::is_ascii_digit);
        Some(NamedSort { sort, separator, rest, number })
    })
}

fn without_number(stem: &str) -> &str {
    let rest = stem.strip_suffix(|c: char| c.is_ascii_digit()).map(str::trim_end);
    rest.filter(|rest| rest.ends_with(char::is_alphabetic)).unwrap_or(stem)
}

/// Whether a word in lower case marks a sample or a trailer, which often lie beside their film.
pub(crate) fn names_preview(word: &str) -> bool {
    let [sample, trailer, ..] = &SORTS;
    sample.endings.contains(&word) || trailer.endings.contains(&word)
}
