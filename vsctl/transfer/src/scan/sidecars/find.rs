//! Finds the subtitles and the pictures of a video. Subtitles lie beside it, or in a folder `Subs`.

use std::path::{Path, PathBuf};

use vs_client::sidecar::{SUBTITLE_FOLDERS, is_text_subtitles};
use vs_core::{subtitles::file_name::SubtitleName, text::fold};
use vs_library::artwork::Artwork;

use super::{
    listing::{Listing, Listings, THEME_PREFIX, videos},
    pictures::pictures,
};
use crate::scan::discs::bluray::place_of;

/// Short videos beside the main one have one of these words in their names.
const EXTRA_WORDS: [&str; 2] = ["sample", "trailer"];

/// A subtitle file or a picture of a video.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SidecarFile {
    pub path: PathBuf,
    /// Empty for a picture.
    pub name: SubtitleName,
    /// What a picture is, unless it is the poster.
    pub artwork: Option<Artwork>,
}

impl SidecarFile {
    pub fn new(path: &Path, name: SubtitleName) -> Self {
        Self { path: path.to_owned(), name, artwork: None }
    }
}

/// Finds the files of videos, and lists each folder only once.
#[derive(Debug, Default)]
pub struct SidecarFinder {
    listings: Listings,
}

impl SidecarFinder {
    /// The files that belong to a video: its subtitles, then its poster, then its other artwork.
    pub fn find(&mut self, video: &Path) -> Vec<SidecarFile> {
        let video = place_of(video);
        let folder = video.parent().unwrap_or(Path::new(""));
        let beside = self.listings.of(folder);
        let is_disc = video.ends_with("VIDEO_TS") || video.ends_with("BDMV");
        let stem = if is_disc { folder.file_name() } else { video.file_stem() };
        let stem = fold(&stem.unwrap_or_default().to_string_lossy());

        let mut found = named_after(&stem, &beside);
        for subtitle_folder in SUBTITLE_FOLDERS.iter().filter_map(|name| beside.get(*name)) {
            found.extend(self.in_subtitle_folder(
                subtitle_folder,
                &stem,
                is_only_video(video, &beside),
            ));
        }
        for (artwork, path) in pictures(video, &stem, &mut self.listings) {
            found.push(SidecarFile { path, name: SubtitleName::default(), artwork });
        }

        found.retain(|file| file.path.is_file() && file.path != video);
        found
    }

    /// One for each folder that cannot be listed.
    pub(crate) fn into_warnings(self) -> Vec<String> {
        self.listings.warnings
    }

    /// The subtitles in `Subs` that are named after the video or lie in a folder that is. All
    /// others belong to it too if it is the only video.
    fn in_subtitle_folder(
        &mut self,
        folder: &Path,
        stem: &str,
        is_only_video: bool,
    ) -> Vec<SidecarFile> {
        let listing = self.listings.of(folder);
        let mut found = named_after(stem, &listing);

        let own_folder = listing.get(stem).map(|own| self.listings.of(own)).unwrap_or_default();
        let fits = |name: &str| episode_in(name).is_none_or(|its| episode_in(stem) == Some(its));
        let shared = listing.iter().filter(|(name, _)| is_only_video && fits(name));
        for (name, path) in own_folder.iter().chain(shared) {
            let is_new = is_text_subtitles(path) && found.iter().all(|file| file.path != *path);
            if let Some((words, _)) =
                name.rsplit_once('.').filter(|_| is_new && !name.starts_with('.'))
            {
                // The title of the video may have a word that is the code of a language.
                let name = SubtitleName::parse_any(words.strip_prefix(stem).unwrap_or(words));
                found.push(SidecarFile::new(path, name));
            }
        }
        found
    }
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
        Some(SidecarFile::new(path, SubtitleName::parse_ending(words)?))
    };
    alike.into_iter().filter_map(read).collect()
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

#[cfg(test)]
mod tests {
    use std::fs;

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
            let code = file.artwork.map_or(file.name.code, |it| it.track_name().to_owned());
            (file.path, code, words.join(" "))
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
    fn an_episode_gets_the_pictures_of_its_series_and_of_its_season() {
        let own = [
            ("Coast/Season 2/02-thumb.jpg", "thumb", ""),
            ("Coast/poster.jpg", "series-poster", ""),
            ("Coast/season02-poster.png", "season-poster", ""),
            ("Coast/backdrop.jpg", "series-backdrop", ""),
        ];
        assert_finds("Coast/Season 2/02.mkv", &own, &["Coast/season01-poster.jpg", "fanart.jpg"]);
        assert_finds("Coast Guard/Coast S01E01.mkv", &[], &["Coast Guard/fanart.jpg"]);
    }

    #[test]
    fn a_film_gets_the_pictures_of_its_folder_however_many_cuts_it_has() {
        let own = [("Heat (1995)/folder.jpg", "", ""), ("Heat (1995)/fanart.jpg", "backdrop", "")];
        let others = ["1080p", "Extended", "Trailer"]
            .map(|it| format!("Heat (1995)/Heat (1995) - {it}.mkv"));
        assert_finds("Heat (1995)/Heat (1995).mkv", &own, &others.each_ref().map(String::as_str));
    }

    #[test]
    fn an_episode_gets_no_subtitles_of_another() {
        assert_finds("Trailer.Park.1.mkv", &[], &["Trailer.Park.2.mkv", "Subs/English.srt"]);

        let own = [("Subs/s1e1.en.srt", "eng", "en")];
        assert_finds("Coast.S01E01.mkv", &own, &["Subs/s1e2.en.srt"]);
    }
}
