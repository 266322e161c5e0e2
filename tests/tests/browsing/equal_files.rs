//! What the pages show when two accounts have uploaded the same file, or a file that does not play.

use vs_tests::{
    Tools,
    http::Answer,
    line::{must, vsctl},
    secured::{Issued, Library, token_of},
};

use super::household::{write, write_video};

/// Two editors, and the child `tom`.
struct Home {
    library: Library,
    ana: Tools,
    ben: Tools,
    tom: Tools,
}

impl Home {
    fn start() -> Self {
        let library = Library::start(&[]);
        let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "editor"));
        Self { tom: library.add_user("tom", "viewer"), library, ana, ben }
    }

    /// Ana uploads a file with these flags, and then Ben. Returns the ids of their videos.
    fn upload_twice(&self, flags_of_ana: &[&str]) -> [String; 2] {
        let file = write_video(&self.ana, "Party.mp4");
        let own = self.ana.upload(&file, &[&["--folder", "Family"], flags_of_ana].concat()).id;
        [own, self.ben.upload(&file, &["--folder", "Family"]).id]
    }

    fn page(&self, person: &Tools, path: &str) -> String {
        let answer = self.library.ask_with(&token_of(person), "GET", path);
        assert_eq!(answer.status, 200, "{path}");
        answer.text()
    }

    fn post(&self, person: &Tools, path: &str, form: &str) -> Answer {
        let login = format!("Bearer {}", token_of(person));
        let headers =
            [("authorization", &*login), ("content-type", "application/x-www-form-urlencoded")];
        self.library.ask("POST", path, &headers, form)
    }
}

#[test]
fn equal_files_are_one_tile() {
    let home = Home::start();
    let [of_ana, of_ben] = home.upload_twice(&[]);

    for path in ["/", "/browse/timeline", "/browse/folders?name=Family", "/?tab=recent"] {
        for (person, shown, hidden) in
            [(&home.tom, &of_ana, &of_ben), (&home.ben, &of_ben, &of_ana)]
        {
            let page = home.page(person, path);
            assert!(page.contains(&format!("/watch/{shown}")), "{path}");
            assert!(!page.contains(&format!("/watch/{hidden}")), "{path}");
        }
    }
    assert_eq!(home.tom.ls(&[]).len(), 2, "commands list every video");
}

#[test]
fn rating_the_one_tile_hides_the_equal_file_too() {
    let home = Home::start();
    let [of_ana, of_ben] = home.upload_twice(&[]);
    must(home.library.admin(), "user set tom --age 8 --unrated-in Family");
    assert_eq!(home.tom.ls(&[]).len(), 2);

    must(&home.ana, &format!("video edit {of_ana} --age-rating NC-17"));
    assert!(home.tom.ls(&[]).is_empty());

    // Saving the limit derives all ages again.
    for (person, line) in [
        (&home.ana, format!("video viewers {of_ana} --nobody")),
        (&home.ben, format!("clip {of_ben} --from 2 --to 8")),
        (&home.ben, format!("clip {of_ben} --from 2 --replace --yes")),
    ] {
        must(person, &line);
        must(home.library.admin(), "user set tom --age 8");
        assert!(home.tom.ls(&[]).is_empty(), "after {line}");
    }
}

#[test]
fn the_trash_offers_to_include_the_other_copy() {
    let home = Home::start();
    let [of_ana, of_ben] = home.upload_twice(&[]);

    let offer = home.post(&home.ana, "/selection", &format!("action=trash&video={of_ana}")).text();
    assert!(
        offer.contains("the copy Family/Party.mp4 owned by ben is visible to every account"),
        "{offer}"
    );

    let closed =
        home.post(&home.ana, &format!("/edit/{of_ana}/exposures"), &format!("close={of_ben}"));
    assert_eq!(closed.status, 303);
    assert!(home.tom.ls(&[]).is_empty());
}

#[test]
fn a_trimmed_video_names_its_uncut_copy() {
    let home = Home::start();
    let [of_ana, _] = home.upload_twice(&[]);
    must(&home.ana, &format!("clip {of_ana} --from 2 --replace --yes"));

    vsctl(&home.ana, &format!("video viewers {of_ana} --nobody --close-all"))
        .ok()
        .says(&["the uncut copy Family/Party.mp4 owned by ben"]);

    assert!(home.tom.ls(&[]).is_empty());
}

#[test]
fn only_the_owner_of_a_private_video_learns_of_an_open_copy() {
    const TOLD: &str = "ben has uploaded the same file as your private video";

    let home = Home::start();
    let [of_ana, of_ben] = home.upload_twice(&["--private"]);

    assert!(home.page(&home.ana, "/").contains(TOLD));
    vsctl(&home.ana, "status").ok().says(&[TOLD]);
    vsctl(&home.ana, &format!("show {of_ana}")).ok().says(&["Family/Party.mp4 owned by ben"]);
    assert!(!home.page(&home.ben, "/").contains("private video"));

    must(&home.ana, &format!("video viewers {of_ana} --nobody --close-all"));
    assert_eq!(home.ben.show(&of_ben)["private"], true);
    assert!(!home.page(&home.ana, "/").contains(TOLD));
}

#[test]
fn an_unplayable_video_is_on_the_home_page_only_of_those_who_can_fix_it() {
    let home = Home::start();
    let file = write(&home.ana, "Broken.mp4", [7; 5_000]);
    home.ana.vsctl(&["upload", "--keep-unplayable", &file.to_string_lossy()]).ok();

    assert!(home.page(&home.ben, "/").contains("Cannot be played"));
    assert!(!home.page(&home.tom, "/").contains("Broken"));
}

#[test]
fn a_guest_gets_a_timeline_whose_tiles_are_named_by_date() {
    let home = Home::start();
    let _ = home.ana.upload(
        &write_video(&home.ana, "PXL_20190716_101510123.mp4"),
        &["--folder", "Family/2019"],
    );
    let link = Issued::by(&home.ana, &["share", "--folder", "Family"]);
    let page =
        |query: &str| home.library.ask("GET", &format!("{}{query}", link.path()), &[], "").text();

    let timeline = page("");
    assert!(
        timeline.contains("<h2>July 2019</h2>") && timeline.contains("16 Jul 2019, 10:15"),
        "{timeline}"
    );
    assert!(!timeline.contains("PXL_"), "{timeline}");
    assert!(page("?folder=").contains("Folder · 1 video"));
}

#[test]
fn only_those_who_may_edit_a_video_learn_its_served_bytes() {
    let home = Home::start();
    let id = home.ana.upload(&write_video(&home.ana, "Party.mp4"), &[]).id;
    let get = |person: &Tools, file: &str| {
        home.library.ask_with(&token_of(person), "GET", &format!("/videos/{id}/{file}"))
    };

    let served = get(&home.tom, "stream").body.len();

    assert_eq!(get(&home.ana, "views").json()["served_bytes"], served);
    assert_eq!(get(&home.tom, "views").json()["served_bytes"], 0);
}
