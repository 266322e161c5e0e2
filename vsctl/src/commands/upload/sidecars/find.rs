//! Finds the subtitles and the poster of a video: beside it, and in a folder `Subs` beside it.

use std::{
    collections::{BTreeMap, HashMap},
    fs, io,
    path::{Path, PathBuf},
    rc::Rc,
};

use vs_client::sidecar::{SUBTITLE_FOLDERS, is_text_subtitles};
use vs_core::{
    subtitles::file_name::SubtitleName,
    text::{fold, sanitize},
};

use crate::commands::upload::content::{is_media_extension, lowercase_extension};

const POSTER_EXTENSIONS: [&str; 4] = ["jpg", "jpeg", "png", "webp"];
/// `poster.jpg` belongs to a video with its trailer or its parts, but not to a whole collection.
const FOLDER_POSTER_VIDEOS_MAX: usize = 3;
/// Short videos beside the main one have one of these words in their names.
const EXTRA_WORDS: [&str; 2] = ["sample", "trailer"];
/// The music that media centres play in their menus has this name.
const THEME_PREFIX: &str = "theme.";

/// The entries of a folder by their folded names.
type Listing = BTreeMap<String, PathBuf>;

/// A subtitle file or a poster of a video.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct SidecarFile {
    pub(crate) path: PathBuf,
    /// Empty for a poster.
    pub(crate) name: SubtitleName,
}

/// Finds the files of videos, and lists each folder only once.
#[derive(Debug, Default)]
pub(crate) struct SidecarFinder {
    folders: HashMap<PathBuf, Rc<Listing>>,
    /// One for each folder that cannot be listed.
    pub(crate) warnings: Vec<String>,
}

impl SidecarFinder {
    /// The files that belong to a video: its subtitles, then its poster.
    pub(crate) fn find(&mut self, video: &Path) -> Vec<SidecarFile> {
        let folder = video.parent().unwrap_or(Path::new(""));
        let beside = self.list(folder);
        let stem = if video.ends_with("VIDEO_TS") { folder.file_name() } else { video.file_stem() };
        let stem = fold(&stem.unwrap_or_default().to_string_lossy());

        let mut found = named_after(&stem, &beside);
        for subtitle_folder in SUBTITLE_FOLDERS.iter().filter_map(|name| beside.get(*name)) {
            found.extend(self.in_subtitle_folder(
                subtitle_folder,
                &stem,
                is_only_video(video, &beside),
            ));
        }
        found.extend(poster(&stem, &beside));

        found.retain(|file| file.path.is_file() && file.path != video);
        found
    }

    /// The subtitles in `Subs` that are named after the video or lie in a folder that is. All
    /// others belong to it too if it is the only video.
    fn in_subtitle_folder(
        &mut self,
        folder: &Path,
        stem: &str,
        is_only_video: bool,
    ) -> Vec<SidecarFile> {
        let listing = self.list(folder);
        let mut found = named_after(stem, &listing);

        let own_folder = listing.get(stem).map(|own| self.list(own)).unwrap_or_default();
        let fits = |name: &str| episode_in(name).is_none_or(|its| episode_in(stem) == Some(its));
        let shared = listing.iter().filter(|(name, _)| is_only_video && fits(name));
        for (name, path) in own_folder.iter().chain(shared) {
            let is_new = is_text_subtitles(path) && found.iter().all(|file| file.path != *path);
            if let Some((words, _)) =
                name.rsplit_once('.').filter(|_| is_new && !name.starts_with('.'))
            {
                // The title of the video may have a word that is the code of a language.
                let name = SubtitleName::parse_any(words.strip_prefix(stem).unwrap_or(words));
                found.push(SidecarFile { path: path.clone(), name });
            }
        }
        found
    }

    fn list(&mut self, folder: &Path) -> Rc<Listing> {
        let listing = self.folders.entry(folder.to_owned()).or_insert_with(|| {
            let listed = read_listing(folder).unwrap_or_else(|error| {
                // Without the folder there is no video either, and its upload says so.
                if folder.is_dir() {
                    self.warnings.push(sanitize(&format!(
                        "cannot list {}, so no subtitles or posters are taken from it: {error}",
                        folder.display()
                    )));
                }
                Listing::new()
            });
            Rc::new(listed)
        });
        listing.clone()
    }
}

/// An empty path is the working directory.
fn read_listing(folder: &Path) -> io::Result<Listing> {
    let mut listing = Listing::new();
    for entry in fs::read_dir(Path::new(".").join(folder))? {
        let name = entry?.file_name();
        listing.insert(fold(&name.to_string_lossy()), folder.join(&name));
    }
    Ok(listing)
}

/// The subtitles whose names are that of the video with a language and flags.
fn named_after(stem: &str, listing: &Listing) -> Vec<SidecarFile> {
    let prefix = format!("{stem}.");
    let alike = listing.range(prefix.clone()..);
    let mut alike: Vec<_> = alike
        .map_while(|(name, path)| Some((name.strip_prefix(&prefix)?, path)))
        .filter(|(_, path)| is_text_subtitles(path))
        .collect();

    // The shorter name comes first, `en` before `en.forced`, because other players take the first
    // track of a language.
    alike.sort_by_key(|(ending, _)| (ending.len(), *ending));
    let read = |(ending, path): (&str, &PathBuf)| {
        let words = ending.rsplit_once('.').map_or("", |(words, _)| words);
        Some(SidecarFile { path: path.clone(), name: SubtitleName::parse_ending(words)? })
    };
    alike.into_iter().filter_map(read).collect()
}

fn poster(stem: &str, listing: &Listing) -> Option<SidecarFile> {
    // The first two names are the video's own. The others count only in a folder with few videos.
    let names = [&format!("{stem}-poster"), stem, "poster", "folder", "cover"];
    let has_many = videos(listing).nth(FOLDER_POSTER_VIDEOS_MAX).is_some();
    let names = if has_many { &names[..2] } else { &names };

    let mut names = names
        .iter()
        .flat_map(|name| POSTER_EXTENSIONS.map(|extension| format!("{name}.{extension}")));
    let path = names.find_map(|name| listing.get(&name))?;
    Some(SidecarFile { path: path.clone(), name: SubtitleName::default() })
}

/// Whether the folder has no other video than this one, apart from samples and trailers.
fn is_only_video(video: &Path, listing: &Listing) -> bool {
    // A word that the video's own name has is part of a title, as in `Trailer Park`.
    let own_name = fold(&video.file_name().unwrap_or_default().to_string_lossy());
    let marks_extra =
        |word: &str| EXTRA_WORDS.contains(&word) && words(&own_name).all(|own| own != word);
    let is_extra = |name: &str| {
        name.starts_with('.') || name.starts_with(THEME_PREFIX) || words(name).any(marks_extra)
    };

    videos(listing).all(|(name, _)| *name == own_name || is_extra(name))
}

/// The season and the episode in a folded name with a word such as `s01e02`.
fn episode_in(name: &str) -> Option<(u32, u32)> {
    words(name).find_map(|word| {
        let (season, episode) = word.strip_prefix('s')?.split_once('e')?;
        Some((season.parse().ok()?, episode.parse().ok()?))
    })
}

fn words(name: &str) -> impl Iterator<Item = &str> {
    name.split(|c: char| !c.is_alphanumeric())
}

fn videos(listing: &Listing) -> impl Iterator<Item = (&String, &PathBuf)> {
    listing.iter().filter(|(_, path)| is_media_extension(&lowercase_extension(path)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Requires that of all these files the video gets its `own`, with these codes and tags.
    fn assert_finds(video: &str, own: &[(&str, &str, &str)], others: &[&str]) {
        let dir = tempfile::tempdir().unwrap();
        for name in own.iter().map(|(name, ..)| name).chain(others).chain([&video]) {
            let path = dir.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, "").unwrap();
        }

        let describe = |file: SidecarFile| {
            let tag = file.name.language.iter().map(ToString::to_string);
            let words: Vec<_> =
                tag.chain(file.name.flags.iter().map(|flag| flag.as_str().to_owned())).collect();
            (file.path, file.name.code, words.join(" "))
        };
        let found = SidecarFinder::default().find(&dir.path().join(video));
        let expected = own
            .iter()
            .map(|&(name, code, words)| (dir.path().join(name), code.to_owned(), words.to_owned()));
        assert_eq!(
            found.into_iter().map(describe).collect::<Vec<_>>(),
            expected.collect::<Vec<_>>()
        );
    }

    #[test]
    fn a_video_gets_only_the_files_with_its_name() {
        let own = [
            ("Alien.srt", "", ""),
            ("alien.EN.SRT", "eng", "en"),
            ("Alien.hi.srt", "hin", "hi"),
            ("Alien.ger.ass", "ger", "de"),
            ("Alien.en.hi.srt", "eng", "en hearing_impaired"),
            ("Alien.Greek.srt", "ell", "el"),
            ("Alien.pt-BR.vtt", "por", "pt-BR"),
            ("Alien.und.2.vtt", "", ""),
            ("Alien.en.forced.srt", "eng", "en forced"),
            ("Subs/Alien.fr.srt", "fra", "fr"),
            ("Subs/Alien/3_Brazilian.por.srt", "por", "pt-BR"),
            ("Alien-poster.png", "", ""),
        ];
        let others = [
            "Alien.3.en.srt",
            "Alien.Two.srt",
            "Alien.Covenant.srt",
            "Aliens.mkv",
            "Aliens.en.srt",
            "Alien.nfo",
            "poster.jpg",
            "Subs/2_English.srt",
        ];
        assert_finds("Alien.mp4", &own, &others);
    }

    #[test]
    fn the_only_video_gets_all_of_its_subtitle_folder() {
        let own = [
            ("Subtitles/2_English.srt", "eng", "en"),
            ("Subtitles/It.(2017)_SDH.srt", "", "hearing_impaired"),
        ];
        assert_finds("It.(2017).mkv", &own, &["It-sample.mkv", "theme.mp3", "Subtitles/notes.txt"]);
    }

    #[test]
    fn an_episode_gets_no_subtitles_of_another() {
        assert_finds("Trailer.Park.1.mkv", &[], &["Trailer.Park.2.mkv", "Subs/English.srt"]);

        let own = [("Subs/s1e1.en.srt", "eng", "en")];
        assert_finds("Coast.S01E01.mkv", &own, &["Subs/s1e2.en.srt"]);
    }
}
