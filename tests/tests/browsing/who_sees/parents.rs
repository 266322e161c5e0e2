//! Seeded histories of two editors with phones, a child, and a guest with a link.
//!
//! The seed draws which parent does what, and in which order.

use std::path::Path;

use vs_core::random::SplitMix64;
use vs_tests::{
    Checked, Tools,
    line::{must, text, vsctl},
    secured::{Issued, Library, token_of},
};

use super::history::NO_LIMITS;
use crate::browsing::household::{write, write_video};

const OPEN_JSON: &str = r#"{"photoTakenTime": {"timestamp": "1420200000"}}"#;
const LOCKED_JSON: &str =
    r#"{"photoTakenTime": {"timestamp": "1420200000"}, "inLockedFolder": true}"#;

struct Parent {
    name: &'static str,
    tools: Tools,
    /// The password of their phone, which sends to `Family`.
    password: String,
}

struct Home {
    library: Library,
    parents: [Parent; 2],
    child_token: String,
    link: String,
    random: SplitMix64,
    /// The seed and all steps so far, for the message of a failure.
    log: String,
}

#[derive(Clone, Copy, Debug)]
enum Removal {
    Trash,
    Trim,
}

/// How a parent brings a file into the library.
#[derive(Clone, Copy, Debug)]
enum Way {
    Phone,
    Script,
    SecondVideo,
}

/// One parent removes a clip, and the other one then uploads its file.
pub(super) fn check_later_uploads(seed: u64) {
    let mut home = Home::start(seed);
    let mut steps = Vec::new();
    for way in [Way::Phone, Way::Script, Way::SecondVideo] {
        steps.extend([(Removal::Trash, way), (Removal::Trim, way)]);
    }
    home.shuffle(&mut steps);

    for (number, (removal, way)) in steps.into_iter().enumerate() {
        let first = home.draw_parent(&format!("{removal:?}, then {way:?}"));
        let [first, second] = [&home.parents[first], &home.parents[1 - first]];
        let file = write_video(home.library.admin(), &format!("Clip {number}.mp4"));
        let id = home.upload(first, &file, Way::Phone);
        remove(first, &id, removal);

        let copy = home.upload(second, &file, way);
        assert!(!home.child_plays(&copy) && !home.guest_plays(&copy), "{}", home.log);
        assert_eq!(second.tools.show(&copy)["private"], true, "{}", home.log);
    }
}

/// Both parents have sent a clip, and one of them then removes theirs.
pub(super) fn check_earlier_copies(seed: u64) {
    let mut home = Home::start(seed);
    let mut removals = [Removal::Trash, Removal::Trim];
    home.shuffle(&mut removals);

    for removal in removals {
        let first = home.draw_parent(&format!("{removal:?}"));
        let [first, second] = [&home.parents[first], &home.parents[1 - first]];
        let file = write_video(home.library.admin(), &format!("{removal:?}.mp4"));
        let [own, copy] = [first, second].map(|parent| home.upload(parent, &file, Way::Phone));

        let hint = format!("vsctl rm {}", &copy[..8]);
        remove(first, &own, removal).says(&[&format!("owned by {}", second.name), &hint]);
        assert!(home.guest_plays(&copy), "only the parent decides\n{}", home.log);

        must(&first.tools, hint.trim_start_matches("vsctl "));
        assert!(!home.child_plays(&copy) && !home.guest_plays(&copy), "{}", home.log);
    }
}

/// Films and episodes for adults have the names of clips, and a parent cuts them.
pub(super) fn check_misleading_names(seed: u64) {
    let mut home = Home::start(seed);
    must(home.library.admin(), "user set tom --age 8");
    let parent = home.draw_parent("upload a collection");
    let tools = &home.parents[parent].tools;
    let names = [
        "Films/Slasher.mp4",
        "Films/Cellar Two/title_t00.mkv",
        "Series/Morgue/Season 1/Pilot.mp4",
        "Series/Morgue/Extras/Gore.mp4",
    ];
    for name in names {
        write_video(tools, name);
    }
    write(
        tools,
        "Series/Morgue/tvshow.nfo",
        "<tvshow><title>Morgue</title><mpaa>TV-MA</mpaa></tvshow>",
    );
    must(tools, "upload -r videos");
    let ids = names.map(|name| newest_with_file(tools, Path::new(name)));
    for id in &ids {
        assert!(!home.child_plays(id), "nobody has allowed it\n{}", home.log);
    }

    // Even where unrated videos are allowed, a rating counts for a video and for its cuts.
    must(home.library.admin(), "user set tom --unrated-in /");
    assert!(home.child_plays(&ids[0]), "{}", home.log);
    let earlier_cut = cut(tools, &ids[0]);
    must(tools, &format!("video edit {} --age-rating NC-17", ids[0]));
    let later = tools.upload(&write_video(tools, "Later.mp4"), &["--folder", "Series/Morgue"]).id;
    must(home.library.admin(), "user set tom --age 8");
    for id in [
        &ids[0],
        &ids[3],
        &later,
        &earlier_cut,
        &cut(tools, &ids[0]),
        &ids[2],
        &cut(tools, &ids[2]),
    ] {
        assert!(!home.child_plays(id), "{id}\n{}", home.log);
    }
}

/// A Takeout has videos whose JSON is missing, damaged, or under a name that no rule knows.
pub(super) fn check_missing_sidecars(seed: u64) {
    let mut home = Home::start(seed);
    let parent = home.draw_parent("upload a Takeout");
    let cut_at = home.random.next_u64() % LOCKED_JSON.len() as u64;
    let cut_off = &LOCKED_JSON[..usize::try_from(cut_at).expect("it is small")];

    let tools = &home.parents[parent].tools;
    let cases = [
        ("A/Open.mp4", "A/Open.mp4.supplemental-metadata.json", OPEN_JSON, true),
        (
            "A/Birthday party at grandmas 🎁.mp4",
            "A/Birthday party at grandmas 🎁.mp4.supplemental.json",
            LOCKED_JSON,
            false,
        ),
        ("A/Damaged.mp4", "A/Damaged.mp4.supplemental-metadata.json", cut_off, false),
        ("A/Missing.mp4", "A/metadata.json", r#"{"title": "Album"}"#, true),
        ("B/Renamed.mp4", "B/Other.mp4.supplemental-metadata.json", LOCKED_JSON, false),
    ];
    for (video, json, text, _) in cases {
        write_video(tools, video);
        write(tools, json, text);
    }

    vsctl(tools, "upload -r videos --folder Family").ok().says(&["no Google Takeout JSON"]);
    for (video, .., is_open) in cases {
        let id = newest_with_file(tools, Path::new(video));
        assert_eq!(home.guest_plays(&id), is_open, "{video}\n{}", home.log);
    }
}

fn remove(parent: &Parent, id: &str, removal: Removal) -> Checked {
    let line = match removal {
        Removal::Trash => format!("rm {id}"),
        Removal::Trim => format!("clip {id} --from 0:02 --replace --yes"),
    };
    vsctl(&parent.tools, &line).ok()
}

/// Returns the id of a new cut of a video.
fn cut(tools: &Tools, id: &str) -> String {
    must(tools, &format!("clip {id} --from 2 --to 8"));
    text(&tools.show("@last")["id"]).to_owned()
}

/// Returns the id of the latest video that was uploaded under the name of this file.
fn newest_with_file(tools: &Tools, file: &Path) -> String {
    let name = file.file_name().expect("it has a name").to_string_lossy();
    let mut videos = tools.ls(&[]).into_iter().map(|video| tools.show(text(&video["id"])));
    let found = videos.find(|video| video["file_name"] == *name);
    text(&found.unwrap_or_else(|| panic!("{name} is not listed"))["id"]).to_owned()
}

impl Home {
    fn start(seed: u64) -> Self {
        let library = Library::start(&NO_LIMITS);
        let admin = library.admin();
        let parents = ["ana", "ben"].map(|name| {
            let tools = library.add_user(name, "editor");
            let phone = vsctl(&tools, "phone add Pixel --folder Family -o json").ok().json();
            Parent { name, password: text(&phone["password"]).to_owned(), tools }
        });
        let child_token = token_of(&library.add_user("tom", "viewer"));

        let first = admin.upload(&write_video(admin, "First.mp4"), &["--folder", "Family"]).id;
        let link = Issued::by(admin, &["share", "--folder", "Family"]).path().to_owned();
        let random = SplitMix64::new(seed);
        let home =
            Self { library, parents, child_token, link, random, log: format!("seed {seed}") };
        assert!(home.child_plays(&first) && home.guest_plays(&first));
        home
    }

    fn shuffle<T>(&mut self, items: &mut [T]) {
        items.sort_by_cached_key(|_| self.random.next_u64());
    }

    /// Returns the position of the parent who begins a step.
    fn draw_parent(&mut self, step: &str) -> usize {
        let at = usize::from(self.random.next_u64().is_multiple_of(2));
        self.log += &format!("\n{}: {step}", self.parents[at].name);
        at
    }

    /// Uploads a file into `Family`, and returns the id of the parent's new video.
    fn upload(&self, parent: &Parent, file: &Path, way: Way) -> String {
        match way {
            Way::Phone => {
                let address = self.library.tunnel.addr();
                let login = format!("{}:{}", parent.name, parent.password);
                let curl =
                    format!("curl -fsS -u {login} -T '{}' http://{address}/dav/", file.display());
                parent.tools.shell(&curl).ok();
                newest_with_file(&parent.tools, file)
            }
            Way::Script => parent.tools.upload(file, &["--folder", "Family"]).id,
            Way::SecondVideo => {
                parent.tools.upload(file, &["--folder", "Family", "--on-duplicate", "new"]).id
            }
        }
    }

    fn child_plays(&self, id: &str) -> bool {
        is_played(
            self.library
                .ask_with(&self.child_token, "GET", &format!("/videos/{id}/source.m3u8"))
                .status,
        )
    }

    fn guest_plays(&self, id: &str) -> bool {
        is_played(
            self.library
                .ask("GET", &format!("{}/videos/{id}/source.m3u8", self.link), &[], "")
                .status,
        )
    }
}

#[track_caller]
fn is_played(status: u16) -> bool {
    assert!(matches!(status, 200 | 404), "the status is {status}");
    status == 200
}
