//! A seeded history in which a parent hides films and clips, while routine uploads go on. No such upload may show anybody more
//! without saying so.

use std::collections::BTreeSet;

use vs_core::random::SplitMix64;
use vs_tests::{
    line::{must, text, vsctl},
    secured::{Issued, Library, token_of},
};

use super::history::NO_LIMITS;
use crate::browsing::household::write_video;

const FILMS: [&str; 2] = ["Inferno (2020)", "Alps (2021)"];
const CLIP: &str = "Party";
/// How the names of a film's further files end. A film has the first two from the start.
const RELATIVES: [&str; 6] =
    [" - 720p", "-trailer", " - 480p", "-featurette", " - 2160p", "-deleted"];

#[derive(Clone, Copy, Debug)]
enum Deliberate {
    MakePrivate,
    MoveAway,
    Trash,
    Trim,
    TrimAndPurge,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Observer {
    Child,
    FolderLink,
    AlbumLink,
}

/// A film or a clip, with the files that were uploaded of it.
struct Work {
    name: &'static str,
    id: String,
    files: Vec<String>,
}

struct Home {
    library: Library,
    child_token: String,
    folder_link: String,
    album_link: String,
    /// The seed and all steps so far, for the message of a failure.
    log: String,
}

pub(super) fn check_history(seed: u64) {
    let mut random = SplitMix64::new(seed);
    let (mut home, mut works) = Home::start(seed);

    // Each history has every kind of act. The seed draws what meets what.
    let first = usize::from(random.next_u64().is_multiple_of(2));
    let mut acts = [
        (first, Deliberate::MakePrivate),
        (1 - first, Deliberate::MoveAway),
        (usize::try_from(random.next_u64() % 3).expect("it is small"), Deliberate::Trash),
        (2, Deliberate::Trim),
        (2, Deliberate::TrimAndPurge),
    ];
    acts.sort_by_cached_key(|_| random.next_u64());

    for (at, act) in acts {
        let work = &mut works[at];
        home.hide(work, act);
        home.upload_again(work, "--on-trashed=skip");
        if matches!(act, Deliberate::Trash) {
            home.upload_again(work, "--on-trashed=restore");
        }
        if work.name != CLIP {
            home.upload_relative(work);
            home.upload_relative(work);
        }
    }
}

impl Home {
    fn start(seed: u64) -> (Self, [Work; 3]) {
        let library = Library::start(&NO_LIMITS);
        let child_token = token_of(&library.add_user("tom", "viewer"));
        let mut home = Self {
            library,
            child_token,
            folder_link: String::new(),
            album_link: String::new(),
            log: format!("seed {seed}"),
        };

        let works = [FILMS[0], FILMS[1], CLIP].map(|name| {
            let mut work = Work { name, id: String::new(), files: Vec::new() };
            work.id = home.upload_new(&mut work, "");
            for ending in RELATIVES.iter().take(if name == CLIP { 0 } else { 2 }) {
                home.upload_new(&mut work, ending);
            }
            work
        });

        let admin = home.library.admin();
        must(admin, "user set tom --only Family");
        must(
            admin,
            &format!("playlist create Album {} {} {}", works[0].id, works[1].id, works[2].id),
        );
        home.folder_link = Issued::by(admin, &["share", "--folder", "Family"]).path().to_owned();
        home.album_link = Issued::by(admin, &["share", "--playlist", "Album"]).path().to_owned();
        assert_eq!(
            home.audience(&works[0]).len(),
            7,
            "two observers see three files, and the album has one"
        );
        (home, works)
    }

    fn hide(&mut self, work: &Work, act: Deliberate) {
        self.log += &format!("\n{act:?} {}", work.name);
        let admin = self.library.admin();
        let id = &work.id;
        let still_watching: &[Observer] = match act {
            Deliberate::MakePrivate => {
                vsctl(admin, &format!("video viewers {id} --nobody"))
                    .ok()
                    .says(&["720p", "trailer", "Album"]);

                let name = format!("{}{}", work.name, RELATIVES[0]);
                let copy = admin
                    .ls(&[])
                    .into_iter()
                    .find(|video| {
                        admin.show(text(&video["id"])).to_string().contains(&format!("{name}.mp4"))
                    })
                    .expect("the film has a copy");
                let link = Issued::by(admin, &["share", text(&copy["id"])]);
                must(admin, &format!("video viewers {id} --nobody --close-all"));
                assert_eq!(
                    self.library
                        .ask("GET", &format!("{}/source.m3u8", link.path()), &[], "")
                        .status,
                    401
                );
                &[]
            }
            Deliberate::MoveAway => {
                must(admin, &format!("mv {id} Adults --with-related"));
                &[Observer::AlbumLink]
            }
            Deliberate::Trash => {
                must(admin, &format!("rm {id} --with-related"));
                &[]
            }
            Deliberate::Trim | Deliberate::TrimAndPurge => return self.trim(id, act),
        };
        assert!(
            self.audience(work).iter().all(|(observer, _)| still_watching.contains(observer)),
            "{}",
            self.log
        );
    }

    fn trim(&self, id: &str, act: Deliberate) {
        let admin = self.library.admin();
        must(admin, &format!("clip {id} --from 0:02 --replace --yes"));
        if matches!(act, Deliberate::TrimAndPurge) {
            let trashed = vsctl(admin, "ls -q --filter status=trashed").ok().out();
            must(admin, &format!("purge --yes {}", Vec::from_iter(trashed.lines()).join(" ")));
        }
    }

    fn upload_again(&mut self, work: &Work, on_trashed: &str) {
        self.log += &format!("\nupload {} {on_trashed}", work.name);
        let before = self.audience(work);
        let mut args = vec!["upload", "--folder", "Family", on_trashed];
        args.extend(work.files.iter().map(String::as_str));
        let output = self.library.admin().vsctl(&args).ok();

        if on_trashed.ends_with("skip") {
            return assert_eq!(self.audience(work), before, "{}", self.log);
        }
        if self.audience(work) != before {
            output.says(&["restored from the trash", "is visible to"]);
        }

        // No file leads to a video that was trimmed.
        must(self.library.admin(), &format!("video restore {}", work.id));
    }

    fn upload_relative(&mut self, work: &mut Work) {
        let ending = RELATIVES[work.files.len() - 1];
        self.log += &format!("\nupload {}{ending}", work.name);
        let new = self.upload_new(work, ending);
        for observer in [Observer::Child, Observer::FolderLink] {
            assert_eq!(
                self.plays(observer, &new),
                self.plays(observer, &work.id),
                "{observer:?}\n{}",
                self.log
            );
        }
    }

    fn upload_new(&self, work: &mut Work, ending: &str) -> String {
        let admin = self.library.admin();
        let file = write_video(admin, &format!("{}{ending}.mp4", work.name));
        work.files.push(file.display().to_string());
        admin.upload(&file, &["--folder", "Family"]).id
    }

    /// Who plays which video of a work.
    fn audience(&self, work: &Work) -> BTreeSet<(Observer, String)> {
        let listed =
            self.library.ask_with(&token_of(self.library.admin()), "GET", "/videos").json();
        let videos = listed["items"]
            .as_array()
            .expect("it is a list")
            .iter()
            .filter(|video| text(&video["title"]).contains(work.name));

        let mut audience = BTreeSet::new();
        for id in videos.map(|video| text(&video["id"])) {
            let observers =
                [Observer::Child, Observer::FolderLink, Observer::AlbumLink].into_iter();
            audience.extend(
                observers
                    .filter(|observer| self.plays(*observer, id))
                    .map(|observer| (observer, id.to_owned())),
            );
        }
        audience
    }

    fn plays(&self, observer: Observer, id: &str) -> bool {
        let path = format!("/videos/{id}/source.m3u8");
        let answer = match observer {
            Observer::Child => self.library.ask_with(&self.child_token, "GET", &path),
            Observer::FolderLink => {
                self.library.ask("GET", &format!("{}{path}", self.folder_link), &[], "")
            }
            Observer::AlbumLink => {
                self.library.ask("GET", &format!("{}{path}", self.album_link), &[], "")
            }
        };
        assert!(matches!(answer.status, 200 | 404), "{}", answer.text());
        answer.status == 200
    }
}
