//! What a video is, what it is called, and which series or film it belongs to.
//!
//! This is worked out whenever a video is shown, from the name of its file, its folder and its
//! [`VideoFacts`]. The result is never stored. Videos of earlier releases therefore need no
//! migration, and the rules can improve without nodes disagreeing about their state.

mod episode;
pub(crate) mod extra;
mod facts;
mod fields;
mod film;
mod folders;
mod markers;
mod recognise;
mod release;
pub mod stored_title;
#[cfg(test)]
mod tests;
mod title_parts;
mod words;

pub use facts::{NUMBER_MAX, VideoFacts, VideoKind};
pub use release::{DATABASES, named_lines, trailing_count};
pub use title_parts::TitleParts;
pub use words::year_in;

use std::collections::BTreeSet;

use vs_core::{
    limit::{TAG_CHARS_MAX, TITLE_CHARS_MAX},
    text::fold,
};

use crate::{field::Field, folder::FolderPath};
use episode::{Episode, Numbering};
use film::Film;
use markers::{Date, Episodes, Part};
use recognise::{Recognised, Work};
use release::database_ids;

/// What the tag for the id of a series begins with.
pub const SERIES_TAG_PREFIX: &str = "series-";
/// A show's name is at most this many folders above its episodes: `Show/Season 1/Disc 2`.
const NAMING_FOLDERS_MAX: usize = 3;

/// All that is stored about the name of a video.
#[derive(Clone, Copy, Debug)]
pub struct StoredNames<'a> {
    pub title: &'a str,
    pub file_name: &'a str,
    pub folder: &'a FolderPath,
    pub facts: &'a VideoFacts,
}

/// A video as it is shown.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Naming {
    pub title: String,
    /// Whether somebody has chosen the title.
    pub is_title_set: bool,
    pub kind: VideoKind,
    pub series: Option<String>,
    /// The year, for an episode that has a date. `None` where episodes are counted without seasons.
    pub season: Option<u32>,
    /// The first one in the file. For one that has a date, 314 is the 14th of March.
    pub episode: Option<u32>,
    /// The label of an episode that has a number or a date, such as `S01E02-E03`, `E07` or `2024-03-14`.
    pub label: Option<String>,
    pub year: Option<u32>,
    /// The name of its film, without edition and part. Something else that has parts has one too.
    pub film: Option<String>,
    pub edition: Option<String>,
    pub part: Option<u32>,
    /// For an extra, the name of its film or series.
    pub extra_of: Option<String>,
}

impl StoredNames<'_> {
    #[must_use]
    pub fn naming(&self) -> Naming {
        let has_season = !self.facts.absent.contains(&Field::Season);
        let mut recognised = self.recognise();
        if !has_season {
            recognised.drop_season();
        }

        let mut naming = Naming {
            is_title_set: self.is_title_set(),
            kind: self.kind(&recognised),
            edition: self.facts.edition.clone(),
            ..Naming::default()
        };
        if naming.kind == VideoKind::Episode {
            naming.series = self.facts.series.clone().filter(|name| !name.is_empty());
            naming.season = if has_season { self.facts.season } else { None };
            naming.episode = self.facts.episode;
        }

        let better_title = naming.take(recognised);
        naming.title = match better_title {
            Some(title) if !naming.is_title_set => title.chars().take(TITLE_CHARS_MAX).collect(),
            _ => self.title.to_owned(),
        };

        if naming.kind == VideoKind::Extra {
            naming.extra_of = self.facts.extra_of.clone().or(naming.extra_of);
            naming.extra_of.take_if(|name| name.is_empty());
        }
        if let (None, Some(first)) = (&naming.label, naming.episode) {
            naming.label = Some(naming.numbering_with(Episodes { first, last: first }).label());
        }
        naming.edition.take_if(|name| name.is_empty());
        naming.year = self.facts.year.or_else(|| year_in(&naming.title));
        naming.remove(&self.facts.absent);
        naming
    }

    /// Whether an earlier release may have shown it under this title. Such a title has the number of
    /// an episode, and words of the path that are now left out or set apart, such as `4K` or `sample`.
    #[must_use]
    pub fn is_former_title(&self, title: &str) -> bool {
        let words = |text: &str| {
            let folded = fold(text);
            let words = folded.split(|c: char| !c.is_alphanumeric()).filter(|it| !it.is_empty());
            words.map(str::to_owned).collect::<BTreeSet<_>>()
        };
        let naming = self.naming();
        if naming.is_title_set || episode_label_in(title).is_none() {
            return false;
        }

        // An extra in a folder of extras has a last word that its own name has not.
        let own =
            if naming.kind == VideoKind::Extra { naming.title.rsplit_once(" - ") } else { None };
        let needed = words(own.map_or(&naming.title, |(own, _)| own));
        let folder = self.facts.source_folder.as_ref().unwrap_or(self.folder);
        let allowed = words(&format!("{} {folder} {}", naming.title, self.stem()));
        let given = words(title);
        needed.is_subset(&given) && given.is_subset(&allowed)
    }

    fn kind(&self, recognised: &Recognised) -> VideoKind {
        let facts = self.facts;
        let is_no_episode = facts.series.as_deref() == Some("");
        let by_path = match (&recognised.extra, &recognised.work) {
            (Some(_), _) => VideoKind::Extra,
            (_, Work::Episode(_)) if !is_no_episode => VideoKind::Episode,
            (_, Work::Film(_)) => VideoKind::Film,
            _ if Film::of_name(self.title).is_some() => VideoKind::Film,
            _ => VideoKind::Clip,
        };

        let has_numbers = facts.season.or(facts.episode).is_some();
        let is_said_episode = !is_no_episode && (facts.series.is_some() || has_numbers);
        facts.kind.unwrap_or(if is_said_episode { VideoKind::Episode } else { by_path })
    }

    /// The name that its file has now, without the extension.
    fn stem(&self) -> &str {
        stem_of(self.facts.renamed_to.as_deref().unwrap_or(self.file_name))
    }

    /// The folder that the file came from counts first, so that a move does not rename a show.
    fn recognise(&self) -> Recognised {
        let stem = self.stem();
        let at_source = self.facts.source_folder.as_ref().map(|at| Recognised::of(at, stem));
        at_source.filter(Recognised::has_name).unwrap_or_else(|| Recognised::of(self.folder, stem))
    }

    fn is_title_set(&self) -> bool {
        let stem = self.stem();
        let folder = self.facts.source_folder.as_ref().unwrap_or(self.folder);
        let is_from_path = self.title == stem.trim()
            || stored_title::title_of_file(folder, stem).is_some_and(|title| title == self.title);
        self.facts.is_title_set || !is_from_path
    }
}

impl Naming {
    /// Fills in what nobody has said, as far as it fits the kind. Returns the title that the path
    /// gives, if that is better than the stored one.
    fn take(&mut self, Recognised { work, part, extra }: Recognised) -> Option<String> {
        let title = match (self.kind, work) {
            (VideoKind::Extra, work) => {
                let Some(extra) = extra else {
                    self.extra_of = work.name().map(str::to_owned);
                    return work.title();
                };
                self.extra_of = Some(extra.of);
                return Some(extra.title);
            }
            (VideoKind::Episode, Work::Episode(episode)) => self.take_episode(episode),
            (VideoKind::Film, Work::Film(film)) => {
                self.edition = self.edition.take().or(film.edition);
                self.film = Some(film.name.clone());
                let edition = self.edition.clone().filter(|name| !name.is_empty());
                Some(Film { edition, ..film }.title())
            }
            (_, Work::Film(Film { name, .. }) | Work::Parted(name)) if part.is_some() => {
                self.film = Some(name.clone());
                Some(name)
            }
            _ => return None,
        };

        self.part = part.map(|part| part.number);
        title.map(|title| with_part(title, part))
    }

    fn remove(&mut self, absent: &BTreeSet<Field>) {
        if absent.contains(&Field::Year) {
            self.year = None;
        }
        if absent.contains(&Field::Season) {
            self.season = None;
        }
        if absent.contains(&Field::Episode) {
            self.episode = None;
            self.label = None;
        }
    }

    /// Returns the episode's title, if its show is known.
    fn take_episode(&mut self, Episode { show, numbering, name }: Episode) -> Option<String> {
        self.series = self.series.take().or(show);

        let numbering = match numbering {
            Numbering::BySeason { season, episodes } => {
                self.season.get_or_insert(season);
                self.numbering_with(episodes)
            }
            Numbering::Absolute(episodes) => self.numbering_with(episodes),
            Numbering::ByDate(Date { year, month, day }) => {
                self.season.get_or_insert(year);
                self.episode.get_or_insert(month * 100 + day);
                numbering
            }
        };
        self.label = Some(numbering.label());
        Work::Episode(Episode { show: self.series.clone(), numbering, name }).title()
    }

    /// Takes the episodes of the path, unless somebody has set another number.
    fn numbering_with(&mut self, of_path: Episodes) -> Numbering {
        let first = *self.episode.get_or_insert(of_path.first);
        let episodes =
            if first == of_path.first { of_path } else { Episodes { first, last: first } };
        match self.season {
            Some(season) => Numbering::BySeason { season, episodes },
            None => Numbering::Absolute(episodes),
        }
    }

    /// The title of a film without its edition and its part.
    #[must_use]
    pub fn film_title(&self) -> &str {
        let without_part = self.part.and_then(|number| {
            let endings = [format!(" CD{number}"), format!(" Part {number}")];
            endings.iter().find_map(|ending| self.title.strip_suffix(ending))
        });
        let title = without_part.unwrap_or(&self.title);

        let edition = self.edition.as_ref().map(|edition| format!(" - {edition}"));
        edition.and_then(|ending| title.strip_suffix(&ending)).unwrap_or(title)
    }

    #[must_use]
    pub fn title_parts(&self) -> TitleParts<'_> {
        let whole = self.series.as_ref().or(self.extra_of.as_ref());
        TitleParts::of(&self.title, self.kind, whole.map_or("", String::as_str), self.year)
    }
}

/// The tags for the ids in a path, such as `tmdb=603`. In the folders of an episode they are those of
/// its series, such as `series-tvdb=81189`.
#[must_use]
pub fn database_tags(folder: &FolderPath, file_name: &str) -> Vec<(String, String)> {
    let mut tags = Vec::from_iter(database_ids(file_name).map(|(key, id)| (key.to_owned(), id)));

    let Recognised { work, extra, .. } = Recognised::of(folder, stem_of(file_name));
    let (prefix, folders) = match (extra, work) {
        (None, Work::Episode(_)) => (SERIES_TAG_PREFIX, NAMING_FOLDERS_MAX),
        (None, Work::Film(_)) => ("", 1),
        _ => ("", 0),
    };
    let of_folders = folder.names().rev().take(folders).flat_map(database_ids);
    tags.extend(of_folders.map(|(key, id)| (format!("{prefix}{key}"), id)));

    // Of two ids in one database, the nearer one counts.
    tags.sort_by(|(a, _), (b, _)| a.cmp(b));
    tags.dedup_by(|(a, _), (b, _)| a == b);
    tags.retain(|(_, id)| id.len() <= TAG_CHARS_MAX);
    tags.into_iter().map(|(key, id)| (key, id.to_owned())).collect()
}

/// The season that a folder is for, such as 2 for `Season 2`.
#[must_use]
pub fn season_of_folder(name: &str) -> Option<u32> {
    markers::season_of_folder(name).map(|found| found.marker)
}

/// Formats a season and an episode number as in `S01E02`.
#[must_use]
pub fn episode_label(season: u32, episode: u32) -> String {
    format!("S{season:02}E{episode:02}")
}

/// The `S01E02` in a title, in any case.
#[must_use]
pub fn episode_label_in(title: &str) -> Option<&str> {
    markers::find(title, markers::season_and_episodes).map(|found| found.text(title))
}

/// The name of a file without its extension.
#[must_use]
pub fn stem_of(file_name: &str) -> &str {
    let stem = file_name.rsplit_once('.').map(|(stem, _)| stem);
    stem.filter(|stem| !stem.is_empty()).unwrap_or(file_name)
}

/// The [source folder](VideoFacts::source_folder) for an upload: the fewest of the folders on disk
/// that tell its show or film. `None` if its folder in the library tells as much.
#[must_use]
pub fn source_folder(
    on_disk: &FolderPath,
    in_library: &FolderPath,
    file_name: &str,
) -> Option<FolderPath> {
    let stem = stem_of(file_name);
    let recognised = Recognised::of(on_disk, stem);
    if !recognised.has_name() || recognised == Recognised::of(in_library, stem) {
        return None;
    }

    let names: Vec<_> = on_disk.names().collect();
    (1..=names.len().min(NAMING_FOLDERS_MAX))
        .filter_map(|count| FolderPath::parse(&names[names.len() - count..].join("/")).ok())
        .find(|folder| Recognised::of(folder, stem) == recognised)
}

fn with_part(title: String, part: Option<Part>) -> String {
    match part {
        Some(Part { number, is_disc: true }) => format!("{title} CD{number}"),
        Some(Part { number, is_disc: false }) => format!("{title} Part {number}"),
        None => title,
    }
}
