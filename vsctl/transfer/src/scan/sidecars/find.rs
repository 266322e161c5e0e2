//! Finds the subtitles and the pictures of a video. Subtitles lie beside it, or in a folder `Subs`.

use std::path::Path;

use vs_core::{subtitles::file_name::SubtitleName, text::fold};
use vs_library::files::companions::{SidecarFile, subtitles};

use super::{listing::Listings, pictures::pictures};
use crate::scan::discs::bluray::place_of;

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

        let is_disc = video.ends_with("VIDEO_TS") || video.ends_with("BDMV");
        let stem = if is_disc { folder.file_name() } else { video.file_stem() };
        let stem = fold(&stem.unwrap_or_default().to_string_lossy());

        let mut found = subtitles(video, &stem, |folder| self.listings.of(folder));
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
