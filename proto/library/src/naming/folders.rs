//! What the folders around a file say of it.

use vs_core::text::fold;

use super::{
    markers::{self, Part, find, part_at_end, season_of_folder},
    words::{plain_name, without_year},
};
use crate::folder::FolderPath;

/// Folders that hold many shows, many films, or all sorts of videos. Their names are not that of a
/// show or a film.
const OF_SHOWS: &str = "anime,serien,series,shows,tv,tv shows";
const OF_FILMS: &str = "filme,films,movies";
const OF_ANYTHING: &str = "desktop,documents,download,downloads,inbox,media,temp,tmp,video,videos";

#[derive(Debug, Default)]
pub(super) struct Folders<'a> {
    /// The name of the show or the film.
    pub(super) name: Option<String>,
    /// The folder that has this name, as it is written.
    pub(super) named: &'a str,
    pub(super) season: Option<u32>,
    pub(super) part: Option<Part>,
    /// Whether the named folder lies in one such as `Shows`.
    pub(super) is_among_shows: bool,
    /// Whether the file lies directly in a folder such as `Films`.
    pub(super) is_among_films: bool,
}

impl<'a> Folders<'a> {
    /// Goes outwards until a folder has a name of its own.
    pub(super) fn read(path: &'a FolderPath) -> Self {
        let mut folders =
            Self { is_among_films: is_among(path.name(), OF_FILMS), ..Self::default() };
        let mut names = path.names().rev();
        while let Some(name) = names.next() {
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

            let Some(plain) = plain_name(own_name) else { continue };
            if !is_collection(name) {
                folders.name = Some(plain);
                folders.named = own_name;
                folders.is_among_shows = names.next().is_some_and(|it| is_among(it, OF_SHOWS));
            }
            break;
        }
        folders
    }

    /// Whether the folder is that of this show or film, with or without its year.
    pub(super) fn is_named(&self, own: &str) -> bool {
        let Some(name) = &self.name else { return false };
        [(name.as_str(), own), (without_year(name), own), (name, without_year(own))]
            .into_iter()
            .any(|(folder, file)| fold(folder) == fold(file))
    }

    /// The show of a file whose name begins with `before`. Files are named less evenly than
    /// folders, so the folder's spelling wins.
    pub(super) fn show(&self, before: &str) -> Option<String> {
        plain_name(before).filter(|show| !self.is_named(show)).or_else(|| self.name.clone())
    }
}

fn is_collection(folder: &str) -> bool {
    folder.starts_with('.')
        || [OF_SHOWS, OF_FILMS, OF_ANYTHING].iter().any(|it| is_among(folder, it))
}

fn is_among(folder: &str, names: &str) -> bool {
    names.split(',').any(|name| name.eq_ignore_ascii_case(folder))
}
