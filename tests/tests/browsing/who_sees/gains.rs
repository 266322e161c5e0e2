//! A seeded history of repeated uploads, links, restores, trims and purges. Its rule is that nobody gains access except by an
//! act that says so.
//!
//! Access is counted by file and not by video, since a file that comes back may have another id. Each file has a story of a
//! few acts, and the seed draws how the stories interleave.

use std::{collections::BTreeSet, path::PathBuf};

use vs_core::random::SplitMix64;
use vs_tests::{
    Tools,
    http::Answer,
    line::{must, text},
    secured::{Issued, Library, token_of},
    sha256,
};

use super::history::NO_LIMITS;
use crate::browsing::household::{SUBTITLES, write, write_video};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Observer {
    Viewer,
    /// Has an age limit, and sees unrated videos in `Family`.
    Child,
    FolderLink,
    /// The link that was made to the file's video.
    VideoLink,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    Footage,
    Subtitles,
}

#[derive(Clone, Copy, Debug)]
enum Act {
    // These say who gains access.
    Upload,
    UploadRated,
    UploadAsAnother,
    Share,
    Open,
    // These close the file to everybody.
    Trash,
    Trim,
    Purge,
    MakePrivate,
    MoveToPrivateFolder,
    // These say nothing about access.
    UploadPrivately,
    UploadAgain,
    UploadCopy,
    PurgeFirstVideo,
    BackUp,
    Restore,
}

struct Story {
    name: String,
    file: PathBuf,
    /// The acts that are left, from the last to the next.
    acts: Vec<Act>,
    /// The first video of the file, and the path of the link to it.
    video: String,
    link: Option<String>,
    allowed: BTreeSet<(Observer, Part)>,
}

struct Home {
    library: Library,
    ana: Tools,
    ben: Tools,
    viewer_token: String,
    child_token: String,
    folder_link: String,
}

pub(super) fn check_history(seed: u64) {
    use Act::*;

    let home = Home::start();
    let mut stories = vec![
        home.story("Trashed", &[Upload, Share, Trash, UploadAgain, Open]),
        home.story("Trimmed", &[Upload, Trim, UploadAgain]),
        home.story("Purged", &[Upload, Share, BackUp, Purge, UploadAgain, Restore]),
        home.story("Withdrawn", &[Upload, Share, MakePrivate, UploadAgain, Open]),
        home.story("Moved", &[Upload, Share, MoveToPrivateFolder, UploadAgain]),
        home.story("Gig", &[UploadPrivately, UploadAsAnother]),
        home.story("Night (2001)", &[UploadRated, UploadCopy, PurgeFirstVideo]),
    ];

    // The history goes on after a fault, so that one run names all of them.
    let mut random = SplitMix64::new(seed);
    let mut log = format!("seed {seed}");
    let mut faults = BTreeSet::new();
    while !stories.is_empty() {
        let at = usize::try_from(random.next_u64() % stories.len() as u64).expect("it is small");
        let story = &mut stories[at];
        let Some(act) = story.acts.pop() else {
            stories.remove(at);
            continue;
        };
        log += &format!("\n{act:?} {}", story.name);
        home.perform(act, story);

        let access = home.access(story);
        if access != story.allowed {
            let (gained, missing) = (&access - &story.allowed, &story.allowed - &access);
            faults.insert(format!(
                "{} after {act:?}: gained {gained:?}, missing {missing:?}",
                story.name
            ));
        }
    }
    assert!(faults.is_empty(), "{faults:#?}\n{log}");
}

impl Home {
    fn start() -> Self {
        let library = Library::start(&NO_LIMITS);
        let admin = library.admin();
        let [viewer_token, child_token] =
            ["vic", "tom"].map(|name| token_of(&library.add_user(name, "viewer")));
        let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));

        must(admin, "user set tom --age 8 --unrated-in Family");
        let _ = admin.upload(&write_video(admin, "First.mp4"), &["--folder", "Family"]);
        must(admin, "folder viewers Safe ana");
        let folder_link = Issued::by(admin, &["share", "--folder", "Family"]).path().to_owned();
        Self { library, ana, ben, viewer_token, child_token, folder_link }
    }

    fn story(&self, name: &str, acts: &[Act]) -> Story {
        Story {
            name: name.to_owned(),
            file: write_video(&self.ana, &format!("{name}/{name}.mp4")),
            acts: acts.iter().rev().copied().collect(),
            video: String::new(),
            link: None,
            allowed: BTreeSet::new(),
        }
    }

    fn perform(&self, act: Act, story: &mut Story) {
        let Story { name, file, video, .. } = story;
        let (ana, admin) = (&self.ana, self.library.admin());
        let in_family = |tools: &Tools, file: &PathBuf, flags: &[&str]| {
            tools.upload(file, &[&["--folder", "Family"], flags].concat()).id
        };
        let footage = |observers: &[Observer]| {
            Vec::from_iter(observers.iter().map(|observer| (*observer, Part::Footage)))
        };
        let household = footage(&[Observer::Viewer, Observer::Child, Observer::FolderLink]);

        match act {
            Act::Upload => *video = in_family(ana, file, &[]),
            Act::UploadRated => {
                *video = ana.upload(file, &["--folder", "Films"]).id;
                must(ana, &format!("video edit {video} --age-rating R"));
            }
            Act::UploadAsAnother => drop(in_family(
                &self.ben,
                &write(&self.ben, "Copy.mp4", std::fs::read(file).expect("readable")),
                &[],
            )),
            Act::Share => story.link = Some(Issued::by(ana, &["share", video]).path().to_owned()),
            Act::Open => must(ana, &format!("video viewers {video} --everyone")),

            Act::Trash => must(ana, &format!("rm {video}")),
            Act::Trim => must(ana, &format!("clip {video} --from 0:04 --replace --yes")),
            Act::Purge | Act::PurgeFirstVideo => must(ana, &format!("purge {video} --yes")),
            Act::MakePrivate => must(ana, &format!("video viewers {video} --nobody")),
            Act::MoveToPrivateFolder => must(ana, &format!("mv {video} Safe")),

            Act::UploadPrivately => {
                write(ana, &format!("{name}/{name}.de.srt"), SUBTITLES);
                *video = in_family(ana, file, &["--private"]);
            }
            Act::UploadAgain => drop(in_family(ana, file, &[])),
            Act::UploadCopy => {
                let copy = write(ana, "Holiday.mp4", std::fs::read(file).expect("readable"));
                in_family(ana, &copy, &["--on-duplicate", "new"]);
            }
            Act::BackUp => must(admin, "backup create saved"),
            Act::Restore => must(admin, "backup restore saved"),
        }

        match act {
            Act::Upload | Act::UploadAsAnother | Act::Open => story.allowed.extend(household),
            Act::UploadRated => story.allowed.extend(footage(&[Observer::Viewer])),
            // A link shows a rated video too.
            Act::UploadCopy => story.allowed.extend(footage(&[Observer::FolderLink])),
            Act::Share => story.allowed.extend(footage(&[Observer::VideoLink])),
            Act::Trash | Act::Trim | Act::Purge | Act::MakePrivate | Act::MoveToPrivateFolder => {
                story.allowed.clear()
            }
            Act::UploadPrivately
            | Act::UploadAgain
            | Act::PurgeFirstVideo
            | Act::BackUp
            | Act::Restore => {}
        }
    }

    /// Who gets what of a story's file, through any video that has it.
    fn access(&self, story: &Story) -> BTreeSet<(Observer, Part)> {
        let admin_token = token_of(self.library.admin());
        let etag = format!("\"{}\"", sha256(&story.file));
        let has_file = |id: &&str| {
            self.library
                .ask_with(&admin_token, "HEAD", &format!("/videos/{id}/stream"))
                .header("etag")
                == Some(&etag)
        };
        let listed = self.library.admin().ls(&[]);

        let mut access = BTreeSet::new();
        for id in listed.iter().map(|video| text(&video["id"])).filter(has_file) {
            for observer in
                [Observer::Viewer, Observer::Child, Observer::FolderLink, Observer::VideoLink]
            {
                let Some(playlist) =
                    self.playlist(observer, story, id).filter(|answer| answer.status == 200)
                else {
                    continue;
                };
                access.insert((observer, Part::Footage));
                access.extend(
                    playlist
                        .text()
                        .contains("TYPE=SUBTITLES")
                        .then_some((observer, Part::Subtitles)),
                );
            }
        }
        access
    }

    fn playlist(&self, observer: Observer, story: &Story, id: &str) -> Option<Answer> {
        let path = format!("/videos/{id}/source.m3u8");
        let by_link = |link: &str| self.library.ask("GET", &format!("{link}{path}"), &[], "");
        match observer {
            Observer::Viewer => Some(self.library.ask_with(&self.viewer_token, "GET", &path)),
            Observer::Child => Some(self.library.ask_with(&self.child_token, "GET", &path)),
            Observer::FolderLink => Some(by_link(&self.folder_link)),
            Observer::VideoLink => story.link.as_deref().map(by_link),
        }
    }
}
