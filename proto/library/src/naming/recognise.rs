//! What the path of a file says of its video: that it is an episode, a film, a part of one of them,
//! or an extra.

use super::{
    episode::{Episode, Numbering},
    extra::{self, NamedSort, Separator},
    film::Film,
    folders::Folders,
    markers::{self, Part, find, part_at_end},
    release::has_source,
    stored_title::is_generic_name,
    words::{has_release_tag, is_camera_name, plain_name, plain_words},
};
use crate::folder::FolderPath;

/// A name that was scrambled on purpose has at least so many letters and digits in a row.
const SCRAMBLED_CHARS_MIN: usize = 16;
/// Groups shorten their own name to at most so many letters, as in `grp-heat`.
const GROUP_CHARS_MAX: usize = 5;

/// What a path says of its video.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Recognised {
    /// For an extra, what its name would mean without the word that marks it.
    pub(super) work: Work,
    pub(super) part: Option<Part>,
    pub(super) extra: Option<Extra>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Work {
    Episode(Episode),
    Film(Film),
    /// Only the name of something that has parts, such as a wedding on two discs.
    Parted(String),
    Unknown,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Extra {
    /// The name of its film or series.
    pub(super) of: String,
    pub(super) title: String,
}

impl Recognised {
    /// Counts an episode without seasons, so that its title and its label name none.
    pub(super) fn drop_season(&mut self) {
        if let Work::Episode(Episode { numbering, .. }) = &mut self.work
            && let Numbering::BySeason { episodes, .. } = *numbering
        {
            *numbering = Numbering::Absolute(episodes);
        }
    }

    /// `stem` is the name of the file without its extension.
    pub(super) fn of(folder: &FolderPath, stem: &str) -> Self {
        Self::as_extra(folder, stem).unwrap_or_else(|| {
            let (work, part) = work_of(folder, stem);
            Self { work, part, extra: None }
        })
    }

    /// Whether it tells which show or film the video belongs to.
    pub(super) fn has_name(&self) -> bool {
        self.extra.is_some() || self.work.name().is_some()
    }

    /// `None` unless a word marks the file as an extra, and it is known of what.
    fn as_extra(folder: &FolderPath, stem: &str) -> Option<Self> {
        let by_folder = extra::of_folder(folder);
        let by_name = extra::of_name(stem);
        if is_camera_name(stem) || (by_folder.is_none() && by_name.is_none()) {
            return None;
        }

        let home = by_folder.as_ref().map_or(folder, |(_, home)| home);
        let folders = Folders::read(home);
        let by_name = by_name.filter(|named| by_folder.is_some() || marks_extra(named, home));
        let rest = by_name.as_ref().map_or(stem, |named| named.rest);
        let (work, part) = work_of(home, rest);

        // A folder such as `Interviews` says so only inside that of a film or a season.
        let home_film = Film::of_name(folders.named).map(|film| film.name);
        let is_home_known =
            home_film.is_some() || folders.season.is_some() || folders.is_among_shows;
        let folder_sort = by_folder.as_ref().map(|(sort, _)| *sort);
        let folder_sort = folder_sort.filter(|sort| is_home_known || !sort.is_everyday_word);
        let sort = by_name.as_ref().map(|named| named.sort).or(folder_sort)?;

        let of = match &work {
            // There is a show with the name `Extras`.
            Work::Episode(Episode { show: Some(show), .. }) if show == folder.name() => {
                return None;
            }
            Work::Episode(Episode { show: Some(show), .. }) => show.clone(),
            Work::Film(film) if folder_sort.is_none() || !is_home_known => film.name.clone(),
            _ if is_home_known || folder_sort.is_some() => folders.name.clone()?,
            _ => return None,
        };

        let own = work.title().unwrap_or_else(|| plain_words(rest));
        let mut title = match own.as_str() {
            "" => of.clone(),
            own if own.starts_with(&of) => own.to_owned(),
            own => format!("{of} - {own}"),
        };
        title += &format!(" - {}", sort.label);
        title.extend(by_name.and_then(|named| named.number).map(|digit| format!(" {digit}")));
        Some(Self { work, part, extra: Some(Extra { of, title }) })
    }
}

impl Work {
    /// Returns the name of the show or film, if known.
    pub(super) fn name(&self) -> Option<&str> {
        match self {
            Self::Episode(episode) => episode.show.as_deref(),
            Self::Film(Film { name, .. }) | Self::Parted(name) => Some(name),
            Self::Unknown => None,
        }
    }

    pub(super) fn title(&self) -> Option<String> {
        match self {
            Self::Episode(Episode { show, numbering, name }) => {
                Some(format!("{} {} {name}", show.as_ref()?, numbering.label()).trim_end().into())
            }
            Self::Film(film) => Some(film.title()),
            Self::Parted(name) => Some(name.clone()),
            Self::Unknown => None,
        }
    }
}

/// Whether the word at the end of a name marks an extra. It may also be the name of an episode, as
/// in `Coast S01E02 The Trailer`.
fn marks_extra(named: &NamedSort<'_>, folder: &FolderPath) -> bool {
    match (named.separator, named.sort.is_everyday_word) {
        (Separator::Hyphen, _) | (Separator::SpacedDash, false) => true,
        (_, true) => false,
        (Separator::Space, false) => match work_of(folder, named.rest).0 {
            Work::Episode(episode) => episode.name.is_empty() || has_release_tag(named.rest),
            _ => true,
        },
    }
}

fn work_of(folder: &FolderPath, stem: &str) -> (Work, Option<Part>) {
    let own_part = part_at_end(stem);
    let stem = own_part.as_ref().map_or(stem, |part| part.before);
    let own_part = own_part.map(|part| part.marker);
    let folders = Folders::read(folder);

    if let Some(episode) = Episode::read(stem, &folders) {
        return (Work::Episode(episode), own_part);
    }
    let film = Film::read(stem, &folders);
    if let Some(work) = of_scrambled(folder, stem, film.as_ref()) {
        return (work, own_part.or(folders.part));
    }

    // A disc's folder may hold many files, such as songs. Only the film itself is a part.
    let own_name = plain_name(stem).filter(|name| !is_generic_name(name));
    let is_whole = film.is_some()
        || has_release_tag(stem)
        || (own_name.is_none() && !stem.ends_with(|c: char| c.is_ascii_digit()));
    let part_of_folder = if is_whole { folders.part } else { None };
    let Some(part) = own_part.or(part_of_folder) else {
        return (film.map_or(Work::Unknown, Work::Film), None);
    };

    let of_folder = || if own_name.is_none() { Film::of_name(folders.named) } else { None };
    match (film.or_else(of_folder), own_name.or(folders.name)) {
        (Some(film), _) => (Work::Film(film), Some(part)),
        (None, Some(name)) => (Work::Parted(name), Some(part)),
        (None, None) => (Work::Unknown, None),
    }
}

/// What the folder of a release says, if the name of its file was made unreadable. Phones write such
/// names too, so a folder such as `Holiday (2019)` is not enough.
fn of_scrambled(folder: &FolderPath, stem: &str, own: Option<&Film>) -> Option<Work> {
    let names = folder.names().rev();
    let release = names.take(2).find(|name| has_release_tag(name) || has_source(name))?;
    if is_camera_name(stem) {
        return None;
    }

    let above = folder.parent();
    if let Some(episode) = Episode::read(release, &Folders::read(&above)) {
        // The folder of one episode has nothing else, whatever its file is called.
        let is_one = episode.show.is_some() && release == folder.name() && own.is_none();
        return is_one.then_some(Work::Episode(episode));
    }

    let is_group = |word: &str| {
        (1..=GROUP_CHARS_MAX).contains(&word.len()) && word.bytes().all(|b| b.is_ascii_lowercase())
    };
    let is_shortened = stem.split_once('-').is_some_and(|(group, _)| is_group(group))
        && !stem.contains(|c: char| c == ' ' || c.is_uppercase());
    let is_random = stem.chars().filter(char::is_ascii_alphanumeric).count() >= SCRAMBLED_CHARS_MIN
        && stem.chars().all(|c| c.is_ascii_alphanumeric() || c == '-')
        && stem.contains(|c: char| c.is_ascii_digit())
        && find(stem, markers::date).is_none();
    let is_of_film = has_source(release) && markers::season_of_folder(release).is_none();
    if is_of_film && (is_shortened || is_random) {
        Film::of_name(release).map(Work::Film)
    } else {
        None
    }
}
