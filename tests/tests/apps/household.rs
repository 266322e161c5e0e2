//! A small library of films, a series and a clip, with a port for apps and the viewer `eva`.

use std::{
    fs,
    path::{Path, PathBuf},
};

use vs_tests::{
    Tools,
    line::must,
    media::{Clip, ffmpeg::ffmpeg, numbered},
    secured::Library,
};

use super::app::App;

const FILM: &str = "Films/Harbour (2019)/Harbour (2019)";
const OTHER_VIDEOS: [&str; 6] = [
    "Films/Alps (2021).mp4",
    "Films/Harbour (2019)/Harbour (2019)-trailer.mp4",
    "Shows/Coast/Season 1/Coast S01E01 Dunes.mp4",
    "Shows/Coast/Season 1/Coast S01E02 Cliffs.mp4",
    "Shows/Coast/Season 2/Coast S02E01 Bays.mp4",
    "Family/Birthday.mp4",
];
const FILM_DETAILS: &str = "<movie><title>Harbour</title><year>2019</year><plot>Ships come home.</plot>\
    <genre>Drama</genre><actor><name>First Actor</name><role>Pilot</role></actor></movie>";
const SERIES_DETAILS: &str =
    "<tvshow><title>Coast</title><plot>By the sea.</plot><genre>Nature</genre></tvshow>";
const FRENCH: &str = "1\n00:00:01,000 --> 00:00:02,000\nBonjour\n";
const CHAPTERS: &str = ";FFMETADATA1\n[CHAPTER]\nTIMEBASE=1/1\nSTART=0\nEND=1\ntitle=Dawn\n\
    [CHAPTER]\nTIMEBASE=1/1\nSTART=1\nEND=4\ntitle=Noon\n";

pub(super) struct Household {
    pub(super) library: Library,
    pub(super) eva: Tools,
    /// An app that is logged in as `eva`.
    pub(super) app: App,
    /// The file of `Harbour`: 4 s in Matroska, with audio and subtitles in English and German.
    pub(super) film: PathBuf,
}

impl Household {
    pub(super) fn start() -> Self {
        let household = Self::with_film_and(&OTHER_VIDEOS, &[]);
        household
            .library
            .admin()
            .vsctl(&["playlist", "create", "Evening", "Birthday", "Alps (2021)", "--everyone"])
            .ok();
        household
    }

    pub(super) fn with_film_and(other_videos: &[&str], settings: &[&str]) -> Self {
        let app = App::at_new_port();
        let library = Library::start(&[&[app.setting().as_str()], settings].concat());
        let eva = library.add_user("eva", "viewer");
        let admin = library.admin();

        let root = admin.home().join("videos");
        let film = write_film(&root, admin.home());
        for (path, number) in other_videos.iter().zip(0..) {
            let bytes = fs::read(numbered(Clip::Tiny, number, admin.home())).expect("it is read");
            write(&root.join(path), bytes);
        }
        write(&root.join("Shows/Coast/tvshow.nfo"), SERIES_DETAILS);
        must(admin, &format!("upload -r {} --folder /", root.display()));
        admin
            .vsctl(&["video", "mark", "Harbour (2019)", "intro", "--from", "0", "--to", "0:01"])
            .ok();

        Self { app: app.log_in("eva"), library, eva, film }
    }
}

fn write_film(root: &Path, scratch: &Path) -> PathBuf {
    let beside = |ending: &str| root.join(format!("{FILM}{ending}"));
    write(&beside(".nfo"), FILM_DETAILS);
    write(&beside(".fr.srt"), FRENCH);
    write(&scratch.join("chapters"), CHAPTERS);

    let paths =
        [Clip::Bilingual.path(), scratch.join("chapters"), beside(".mkv"), beside("-poster.jpg")];
    let [source, chapters, film, poster] = &paths.map(|path| path.display().to_string());
    ffmpeg(&["-i", source, "-i", chapters, "-map", "0", "-map_chapters", "1", "-c", "copy", film]);
    ffmpeg(&["-f", "lavfi", "-i", "color=red:size=40x60", "-frames:v", "1", poster]);
    film.into()
}

fn write(path: &Path, content: impl AsRef<[u8]>) {
    fs::create_dir_all(path.parent().expect("it is in a folder")).expect("the folder is made");
    fs::write(path, content).expect("the file is written");
}
