//! Recognises an episode, or a part of a film, by the name of its file and by its folders.

use super::{
    markers::{self, Date, Episodes, Marked, Part, find, season_of_folder},
    stored_title::is_generic_name,
    words::{has_release_tag, plain_name, plain_words, without_year},
};
use crate::{library::folder::FolderPath, text::fold};

/// Folders that hold all sorts of videos, so that their names are not that of a show or a film.
const COLLECTIONS: &str = "anime,desktop,documents,download,downloads,filme,films,inbox,media,\
                           movies,serien,series,shows,temp,tmp,tv,tv shows,video,videos";
/// Cameras and apps put one of these words before the date of a clip.
const CAMERA_WORDS: &str =
    "camera clip dji img mov pxl rec recording screen screencast signal vid video whatsapp";

/// How the episodes of a show are told apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Numbering {
    BySeason { season: u32, episodes: Episodes },
    ByDate(Date),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Episode {
    pub(super) show: Option<String>,
    pub(super) numbering: Numbering,
    /// Its own name, which may be empty.
    pub(super) name: String,
}

/// What a path says of its video.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Recognised {
    Episode(Episode, Option<Part>),
    FilmPart(String, Part),
    Nothing,
}

impl Recognised {
    /// `stem` is the name of the file without its extension.
    pub(super) fn of(folder: &FolderPath, stem: &str) -> Self {
        let own_part = part_at_end(stem);
        let stem = own_part.as_ref().map_or(stem, |part| part.before);
        let own_part = own_part.map(|part| part.marker);
        let folders = Folders::read(folder);

        if let Some(episode) = numbered_episode(stem, &folders).or_else(|| dated(stem, &folders)) {
            return Self::Episode(episode, own_part);
        }

        // A disc's folder may hold many files, such as songs. Only the film itself is a part.
        let Some(part) = own_part.or(folders.part) else { return Self::Nothing };
        let own_name = plain_name(stem).filter(|name| !is_generic_name(name));
        let is_film = own_part.is_some()
            || has_release_tag(stem)
            || (own_name.is_none() && !stem.ends_with(|c: char| c.is_ascii_digit()));
        match own_name.or(folders.name).filter(|_| is_film) {
            Some(film) => Self::FilmPart(film, part),
            None => Self::Nothing,
        }
    }

    /// Whether it tells which show or film the video belongs to.
    pub(super) fn has_name(&self) -> bool {
        matches!(self, Self::Episode(Episode { show: Some(_), .. }, _) | Self::FilmPart(..))
    }
}

/// What the folders around a file say.
#[derive(Debug, Default)]
struct Folders {
    /// The name of the show or the film.
    name: Option<String>,
    season: Option<u32>,
    part: Option<Part>,
}

impl Folders {
    /// Goes outwards until a folder has a name of its own.
    fn read(path: &FolderPath) -> Self {
        let mut folders = Self::default();
        for name in path.names().rev() {
            let own_name = if let Some(episode) = find(name, markers::season_and_episodes) {
                episode.before
            } else if let Some(season) = season_of_folder(name) {
                folders.season.get_or_insert(season.marker);
                season.before
            } else if let Some(part) = part_at_end(name) {
                folders.part.get_or_insert(part.marker);
                part.before
            } else {
                name
            };

            if let Some(own_name) = plain_name(own_name) {
                folders.name = Some(own_name).filter(|_| !is_collection(name));
                break;
            }
        }
        folders
    }

    /// Whether the folder is that of this show, with or without its year.
    fn is_named(&self, show: &str) -> bool {
        let Some(name) = &self.name else { return false };
        [(name.as_str(), show), (without_year(name), show), (name, without_year(show))]
            .into_iter()
            .any(|(folder, file)| fold(folder) == fold(file))
    }

    /// The show of a file whose name begins with `before`. Files are named less evenly than
    /// folders, so the folder's spelling wins.
    fn show(&self, before: &str) -> Option<String> {
        plain_name(before).filter(|show| !self.is_named(show)).or_else(|| self.name.clone())
    }
}

fn is_collection(folder: &str) -> bool {
    folder.starts_with('.') || COLLECTIONS.split(',').any(|name| name.eq_ignore_ascii_case(folder))
}

/// The marker of a part, if nothing but the tags of a release follows it.
fn part_at_end(name: &str) -> Option<Marked<'_, Part>> {
    find(name, markers::part)
        .filter(|part| has_release_tag(part.before) || plain_words(part.after).is_empty())
}

fn numbered_episode(stem: &str, folders: &Folders) -> Option<Episode> {
    let found = find(stem, markers::season_and_episodes).or_else(|| {
        let season = folders.season?;
        let is_leading = |number: &Marked<'_, Episodes>| {
            plain_name(number.before).is_none_or(|show| folders.is_named(&show))
        };
        let Marked { before, marker, after } = find(stem, markers::bare_episodes)
            .filter(|number| is_leading(number) && find(stem, markers::date).is_none())
            .or_else(|| find(stem, markers::named_episodes))?;
        Some(Marked { before, marker: (season, marker), after })
    })?;

    let (season, episodes) = found.marker;
    Some(Episode {
        show: folders.show(found.before),
        numbering: Numbering::BySeason { season, episodes },
        name: plain_words(found.after),
    })
}

/// Most names with a date are those of clips, so an episode needs a further sign.
fn dated(stem: &str, folders: &Folders) -> Option<Episode> {
    let Marked { before, marker, after } = find(stem, markers::date)?;
    let own_show = plain_words(before);
    let name = plain_words(after);

    let first_word = own_show.split([' ', '-']).next().unwrap_or_default();
    let has_time = name.trim_start_matches("at ").starts_with(|c: char| c.is_ascii_digit());
    if has_time || CAMERA_WORDS.split(' ').any(|word| word.eq_ignore_ascii_case(first_word)) {
        return None;
    }

    let is_named_like_episode = has_release_tag(after)
        || before.ends_with('.')
        || (before.ends_with(" - ") && after.starts_with(" - "))
        || folders.is_named(&own_show);
    let is_episode = folders.season.is_some() || (!own_show.is_empty() && is_named_like_episode);
    let show = folders.show(before).filter(|_| is_episode)?;
    Some(Episode { show: Some(show), numbering: Numbering::ByDate(marker), name })
}
