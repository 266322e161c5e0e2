//! What a video is called, and which series it belongs to.
//!
//! This is worked out whenever a video is shown, from the name of its file, its folder and its
//! [`VideoFacts`]. The result is never stored. Videos of earlier releases therefore need no
//! migration, and the rules can improve without nodes disagreeing about their state.

mod markers;
mod recognise;
pub mod stored_title;
#[cfg(test)]
mod tests;
mod words;

use serde::{Deserialize, Serialize};

use super::folder::FolderPath;
use crate::{
    error::{ErrorCode, Failure},
    limit::TITLE_CHARS_MAX,
};
use markers::{Date, Episodes, Part};
use recognise::{Episode, Numbering, Recognised};

/// The greatest season, episode or year.
pub const NUMBER_MAX: u32 = 9_999;
/// A show's name is at most this many folders above its episodes: `Show/Season 1/Disc 2`.
const NAMING_FOLDERS_MAX: usize = 3;

/// What was said of a video, by a person or by a `.nfo` file. It counts more than what its name
/// suggests.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct VideoFacts {
    /// The folder that the file came from, or that the video was first moved out of.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub source_folder: Option<FolderPath>,
    /// The stored title was chosen, even though it may look like one from the path.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_title_set: bool,
    /// Empty for a video that only looks like an episode.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub series: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub season: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub episode: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub year: Option<u32>,
    /// Wall time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub recorded_ms: Option<u64>,
}

impl VideoFacts {
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// # Errors
    /// When a number is above [`NUMBER_MAX`], or the name of the series is only spaces.
    pub fn check(&self) -> Result<(), Failure> {
        if self.season.max(self.episode).max(self.year) > Some(NUMBER_MAX) {
            let what = format!("a season, an episode or a year is at most {NUMBER_MAX}");
            return Err(Failure::new(ErrorCode::Invalid, what));
        }
        if self.series.as_ref().is_some_and(|name| !name.is_empty() && name.trim().is_empty()) {
            return Err(Failure::new(ErrorCode::Invalid, "the name of the series is blank"));
        }
        Ok(())
    }

    /// Notes the folder that a video leaves, which may have told its show.
    pub fn remember_folder(&mut self, left: FolderPath) {
        if !left.is_top() {
            self.source_folder.get_or_insert(left);
        }
    }

    /// These facts, with those of `others` where these say nothing.
    #[must_use]
    pub fn or(self, others: Self) -> Self {
        Self {
            source_folder: self.source_folder.or(others.source_folder),
            is_title_set: self.is_title_set || others.is_title_set,
            series: self.series.or(others.series),
            season: self.season.or(others.season),
            episode: self.episode.or(others.episode),
            year: self.year.or(others.year),
            recorded_ms: self.recorded_ms.or(others.recorded_ms),
        }
    }
}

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
    pub series: Option<String>,
    /// The year, for an episode that has a date.
    pub season: Option<u32>,
    /// The first one in the file. For one that has a date, 314 is the 14th of March.
    pub episode: Option<u32>,
    pub year: Option<u32>,
    /// The title of the whole film, if this is one of its parts.
    pub film: Option<String>,
    pub part: Option<u32>,
}

impl StoredNames<'_> {
    #[must_use]
    pub fn naming(&self) -> Naming {
        let is_no_episode = self.facts.series.as_deref() == Some("");
        let mut naming = Naming::default();
        if !is_no_episode {
            naming.series.clone_from(&self.facts.series);
            naming.season = self.facts.season;
            naming.episode = self.facts.episode;
        }

        let better_title = match self.recognise() {
            Recognised::Episode(episode, part) if !is_no_episode => {
                naming.part = part.map(|part| part.number);
                naming.take_episode(episode).map(|title| with_part(title, part))
            }
            Recognised::FilmPart(film, part) => {
                naming.part = Some(part.number);
                naming.film = Some(film.clone());
                Some(with_part(film, Some(part)))
            }
            Recognised::Episode(..) | Recognised::Nothing => None,
        };

        naming.is_title_set = self.is_title_set();
        naming.title = match better_title.filter(|_| !naming.is_title_set) {
            Some(title) => title.chars().take(TITLE_CHARS_MAX).collect(),
            None => self.title.to_owned(),
        };
        naming.year = self.facts.year.or_else(|| words::year_in(&naming.title));
        naming
    }

    /// The folder that the file came from counts first, so that a move does not rename a show.
    fn recognise(&self) -> Recognised {
        let stem = stem_of(self.file_name);
        let at_source = self.facts.source_folder.as_ref().map(|at| Recognised::of(at, stem));
        at_source.filter(Recognised::has_name).unwrap_or_else(|| Recognised::of(self.folder, stem))
    }

    fn is_title_set(&self) -> bool {
        let stem = stem_of(self.file_name);
        let folder = self.facts.source_folder.as_ref().unwrap_or(self.folder);
        let is_from_path = self.title == stem.trim()
            || stored_title::title_of_file(folder, stem).is_some_and(|title| title == self.title);
        self.facts.is_title_set || !is_from_path
    }
}

impl Naming {
    /// Fills in what nobody has said. Returns the episode's title, if its show is known.
    fn take_episode(&mut self, Episode { show, numbering, name }: Episode) -> Option<String> {
        self.series = self.series.take().or(show);

        let label = match numbering {
            Numbering::BySeason { season, episodes: Episodes { first, last } } => {
                let season = *self.season.get_or_insert(season);
                let episode = *self.episode.get_or_insert(first);
                let label = episode_label(season, episode);
                if episode == first && last > first { format!("{label}-E{last:02}") } else { label }
            }
            Numbering::ByDate(Date { year, month, day }) => {
                self.season.get_or_insert(year);
                self.episode.get_or_insert(month * 100 + day);
                format!("{year}-{month:02}-{day:02}")
            }
        };
        Some(format!("{} {label} {name}", self.series.as_ref()?).trim_end().to_owned())
    }
}

/// Such as `S01E02`.
#[must_use]
pub fn episode_label(season: u32, episode: u32) -> String {
    format!("S{season:02}E{episode:02}")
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
