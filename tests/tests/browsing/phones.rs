//! Uploads over WebDAV, by rclone and cadaver and as the apps of phones send them.

use std::{
    fs,
    io::Write,
    net::TcpStream,
    path::{Path, PathBuf},
};

use vs_tests::{
    Node, Output, Tools, http,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    program,
    secured::{Library, token_of},
    sha256, sha256_of,
    wait::poll_slowly,
};

use super::household::{titles, tree, video_bytes, write, write_video};
use crate::recovery::support::damage;

fn add_phone(library: &Library) -> String {
    text(&vsctl(library.admin(), "phone add Pixel --folder Family -o json").ok().json()["password"])
        .to_owned()
}

fn rclone(library: &Library, password: &str, args: &str) -> Output {
    super::webdav::rclone(library, library.admin(), password, args)
}

#[test]
fn a_nightly_sync_sends_each_clip_once() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let _ = admin.upload(&write_video(admin, "Other.mp4"), &["--folder", "Family"]);
    let first_password = add_phone(&library);
    let [kept, ..] = ["Kept", "Trashed", "Purged"]
        .map(|name| write_video(admin, &format!("phone/Camera/{name}.mp4")));

    rclone(&library, &first_password, "copy videos/phone :webdav:").ok();
    assert_eq!(tree(admin), ["Family 4", "Family/Camera 3"]);
    assert!(admin.items(&["phone", "ls"])[0]["last_sent_at"].is_string());
    rclone(&library, &first_password, "cat :webdav:Camera/Kept.mp4").exits_nonzero().says(&["403"]);

    // The list outlasts the videos, and the password.
    for line in ["mv Kept Best", "rm Trashed", "purge Purged --yes"] {
        must(admin, line);
    }
    let password = add_phone(&library);
    rclone(&library, &first_password, "ls :webdav:").exits_nonzero().says(&["401"]);
    rclone(&library, &password, "check videos/phone :webdav:")
        .exits_nonzero()
        .says(&["Purged.mp4", "1 differences"]);

    // Neither a deletion on the phone nor sending everything again changes what is listed.
    fs::remove_file(kept).expect("the file is there");
    rclone(&library, &password, "sync --ignore-times videos/phone :webdav:").ok();
    assert_eq!(tree(admin), ["Best 1", "Family 1"]);

    write(admin, "phone/Camera/Photo.jpg", b"\xff\xd8\xff");
    rclone(&library, &password, "copy videos/phone :webdav:")
        .exits_nonzero()
        .says(&["photos are not stored"]);
}

/// Returns the title of each video that the arguments of `vsctl` list, and whether it is private.
fn privacy(tools: &Tools, args: &[&str]) -> Vec<(String, bool)> {
    let mut videos = Vec::new();
    for video in tools.items(args) {
        let shown = tools.show(text(&video["id"]));
        videos.push((text(&shown["title"]).to_owned(), shown["private"] == true));
    }
    videos.sort();
    videos
}

/// Puts a different clip with each name on the phone, and returns their hashes.
fn record_clips(tools: &Tools, names: &[&str]) -> Vec<String> {
    let record = |(number, name): (u64, &&str)| {
        let bytes = fs::read(numbered(Clip::Short, number, tools.home())).expect("it is readable");
        sha256(&write(tools, &format!("phone/{name}.mp4"), bytes))
    };
    (1..).zip(names).map(record).collect()
}

/// Trashes, purges and trims the clips with those names.
fn remove_clips(admin: &Tools) {
    must(admin, "clip Trimmed --to 1 --replace --yes");
    let uncut = vsctl(admin, "trash -q").ok().out();
    must(admin, &format!("purge Purged {} --yes", uncut.trim()));
    must(admin, "rm Trashed");
}

/// Returns a library whose phone has sent three clips, which were then trashed, purged and trimmed.
fn library_with_removed_clips() -> (Library, String) {
    let library = Library::start(&[]);
    let password = add_phone(&library);
    record_clips(library.admin(), &["Trashed", "Purged", "Trimmed"]);
    rclone(&library, &password, "copy videos/phone :webdav:").ok();

    remove_clips(library.admin());
    (library, password)
}

/// A phone whose clips have all been sent, and are gone from the library in every way there is.
struct Phone {
    library: Library,
    password: String,
    hashes: Vec<String>,
}

impl Phone {
    const CLIPS: [&str; 5] = ["Kept", "Damaged", "Trashed", "Purged", "Trimmed"];

    fn after(first_run: &str) -> Self {
        let library = Library::start(&[]);
        let password = add_phone(&library);
        let hashes = record_clips(library.admin(), &Self::CLIPS);
        let phone = Self { library, password, hashes };
        phone.rclone(first_run).ok();

        let admin = phone.library.admin();
        remove_clips(admin);
        damage(&phone.library.node, text(&admin.show("Damaged")["id"]), &["v0"]);
        phone
    }

    /// As for ownCloud, rclone compares dates and hashes, which `bisync` depends on.
    fn rclone(&self, args: &str) -> Output {
        rclone(&self.library, &self.password, &format!("--webdav-vendor owncloud {args}"))
    }

    fn file(&self, name: &str) -> PathBuf {
        self.library.admin().home().join(format!("videos/phone/{name}.mp4"))
    }

    #[track_caller]
    fn assert_has_its_clips(&self) {
        assert_eq!(Self::CLIPS.map(|name| sha256(&self.file(name))), self.hashes[..]);
    }

    /// Requires that each clip can be downloaded from the library or its trash.
    #[track_caller]
    fn assert_library_returns_its_clips(&self) {
        let admin = self.library.admin();
        for id in vsctl(admin, "trash -q").ok().out().lines() {
            must(admin, &format!("restore {id}"));
        }

        let ids = vsctl(admin, "ls -q").ok().out();
        let returned =
            Vec::from_iter(ids.lines().map(|id| admin.download(id, &admin.home().join(id))));
        for (name, hash) in Self::CLIPS.iter().zip(&self.hashes) {
            assert!(returned.contains(hash), "{name} is lost");
        }
    }
}

#[test]
fn a_copy_sends_again_what_the_library_cannot_return() {
    let phone = Phone::after("copy videos/phone :webdav:");

    // The other direction must not replace a clip with its placeholder.
    phone.rclone("copy :webdav: videos/phone").exits_nonzero().says(&["403"]);
    phone.assert_has_its_clips();

    phone.rclone("copy videos/phone :webdav:").ok();
    phone.assert_library_returns_its_clips();
}

#[test]
fn a_move_deletes_no_last_copy() {
    let phone = Phone::after("copy videos/phone :webdav:");

    phone.rclone("move videos/phone :webdav:").ok();

    assert!(!phone.file("Damaged").exists());
    phone.assert_library_returns_its_clips();
}

#[test]
fn a_two_way_sync_neither_deletes_nor_overwrites_a_clip() {
    let phone = Phone::after("bisync --resync videos/phone :webdav:");

    // It may give up, since it cannot fetch what seems to have changed.
    for options in ["", "--force", "--resync"] {
        drop(phone.rclone(&format!("bisync {options} videos/phone :webdav:")));
        phone.assert_has_its_clips();
    }
}

fn assert_stores_all_clips(tools: &Tools, list: &[&str]) {
    let stored =
        tools.items(list).into_iter().map(|video| tools.show(text(&video["id"]))["sha256"].clone());
    let stored = Vec::from_iter(stored);
    for name in ["Trashed", "Purged", "Trimmed"] {
        let sent = sha256(&tools.home().join(format!("videos/phone/{name}.mp4")));
        assert!(stored.contains(&sent.into()), "{name} is not stored");
    }
}

#[test]
fn a_removed_clip_that_its_phone_sends_again_lands_in_the_trash() {
    let (library, password) = library_with_removed_clips();
    let admin = library.admin();
    let first_purge_at = admin.show("Trashed")["purge_at"].clone();

    // The second time finds the videos that the first has put into the trash.
    for _ in 0..2 {
        rclone(&library, &password, "copy --ignore-times videos/phone :webdav:").ok();
        assert_stores_all_clips(admin, &["trash"]);
    }

    let expected = [("Purged", true), ("Trashed", false), ("Trimmed", true)];
    assert_eq!(
        privacy(admin, &["trash"]),
        expected.map(|(title, private)| (title.into(), private))
    );
    assert_eq!(titles(admin, &[]), ["Trimmed"]);
    assert_ne!(admin.show("Trashed")["purge_at"], first_purge_at, "its time begins anew");

    let phone = &admin.items(&["phone", "ls"])[0];
    assert_eq!(phone["removed_count"], 3);
    let page = library.ask_with(&token_of(admin), "GET", "/phones");
    let page = String::from_utf8_lossy(&page.body);
    assert!(page.contains("Purged.mp4"), "{page}");
}

#[test]
fn a_removed_clip_from_another_phone_is_stored_privately() {
    let (library, _) = library_with_removed_clips();
    let admin = library.admin();
    let added = vsctl(admin, "phone add Tablet --folder Tablet -o json").ok().json();

    for _ in 0..2 {
        rclone(&library, text(&added["password"]), "copy --ignore-times videos/phone :webdav:")
            .ok();
    }

    let list = ["ls", "--folder", "Tablet"];
    assert_stores_all_clips(admin, &list);
    assert_eq!(
        privacy(admin, &list),
        ["Purged", "Trashed", "Trimmed"].map(|title| (title.into(), true))
    );
    assert_eq!(privacy(admin, &["trash"]), [("Trashed".to_owned(), false)]);
}

#[test]
fn a_clip_that_was_brought_back_stays_when_its_phone_repairs_it() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let password = add_phone(&library);

    // A video that cannot be played is never taken as it is, so each upload replaces its bytes.
    write(admin, "phone/Cut off.mp4", [7; 5_000]);
    let send = || rclone(&library, &password, "copy --ignore-times videos/phone :webdav:").ok();
    send();
    must(admin, "purge @last --yes");
    send();
    must(admin, &format!("restore {}", vsctl(admin, "trash -q").ok().out().trim()));

    send();

    assert_eq!(titles(admin, &[]), ["Cut off"]);
    assert_eq!(admin.items(&["phone", "ls"])[0]["removed_count"], 0);
}

#[test]
fn a_password_that_nobody_reads_is_an_error() {
    let library = Library::start(&[]);
    let (reader, writer) = std::io::pipe().expect("the pipe is created");
    drop(reader);

    let mut add = library.admin().command("vsctl");
    add.args(["phone", "add", "Pixel", "--folder", "Family"]).stdout(writer);

    assert_eq!(add.output().expect("it runs").status.code(), Some(1));
}

#[test]
fn a_clip_is_known_by_its_bytes() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let ask = |method, body: &[u8]| {
        http::ask(node.addr(), method, "/dav/Trip/Lake.mp4", &[], body).expect("the node answers")
    };

    // A broken upload leaves nothing, not even the empty file that it was to fill.
    assert_eq!(ask("PUT", &[]).status, 201);
    let mut broken = TcpStream::connect(node.addr()).expect("the node listens");
    write!(
        broken,
        "PUT /dav/Trip/Lake.mp4 HTTP/1.1\r\nhost: localhost\r\ncontent-length: 9000\r\n\r\n{:3000}",
        ""
    )
    .expect("it is sent");
    poll_slowly("the upload to begin", || tools.sessions(&[]).pop());
    drop(broken);
    poll_slowly("the upload to end", || tools.sessions(&[]).is_empty().then_some(()));
    poll_slowly("the name to go", || (ask("PROPFIND", &[]).status == 404).then_some(()));

    write_video(tools, "first");
    let script = b"mkcol Trip\nput videos/first Trip/7f3a.tmp\nmove Trip/7f3a.tmp Trip/Lake.mp4\n";
    program::run_with(
        &mut tools.shell_command(&format!("cadaver http://{}/dav/", node.addr())),
        script,
    )
    .ok();
    assert_eq!(titles(tools, &[]), ["Lake"]);

    // From a pipe, curl sends no length.
    write_video(tools, "second");
    tools
        .shell(&format!(
            "cat videos/second | curl -fsS -T - http://{}/dav/Trip/Lake.mp4",
            node.addr()
        ))
        .ok();
    assert_eq!(ask("GET", &[]).body, video_bytes(tools, "second"));
    assert_eq!(ask("DELETE", &[]).status, 403);
    assert_eq!(tree(tools), ["Trip 2"]);

    // A client that moves its files deletes its copy after a success, so a removed file is stored again, but as a private one.
    let second = video_bytes(tools, "second");
    let id = text(&tools.show("@last")["id"]).to_owned();
    for line in [format!("rm {id}"), format!("purge {id} --yes")] {
        must(tools, &line);
        assert_eq!(ask("PUT", &second).status / 100, 2, "after {line}");
        assert_eq!(sha256_of(&ask("GET", &[]).body), sha256_of(&second), "after {line}");
        assert_eq!(tools.show("@last")["private"], true, "after {line}");
    }
}

/// Sends a file as the phone with this password does, and returns the status.
fn send(library: &Library, password: &str, file: &Path) -> String {
    let address = library.tunnel.addr();
    let options = format!("-s -o /dev/null -w '%{{http_code}}' -u any:{password}");
    library
        .admin()
        .shell(&format!("curl {options} -T '{}' http://{address}/dav/", file.display()))
        .ok()
        .out()
}

#[test]
fn a_phone_without_a_folder_is_private_until_its_owner_opens_it() {
    let library = Library::start(&[]);
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "editor"));
    let add = || vsctl(&ana, "phone add Pixel -o json").ok();
    let password = text(&add().says(&["seen by admin and ana"]).json()["password"]).to_owned();

    assert_eq!(send(&library, &password, &write_video(&ana, "Party.mp4")), "201");
    assert!(ben.ls(&[]).is_empty());

    // A new password leaves that choice alone.
    must(&ana, "folder viewers Phones/ana/Pixel ana,ben");
    add().says(&["seen by admin, ana and ben"]);
    assert_eq!(titles(&ben, &[]), ["Party"]);
}

#[test]
fn the_list_has_the_last_refusal_of_a_phone() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let password = add_phone(&library);

    assert_eq!(send(&library, &password, &write_video(admin, "Memo.m4a")), "415");
    vsctl(admin, "phone ls").ok().says(&["Memo.m4a was refused", "audio files are not accepted"]);

    must(admin, "user set admin --quota 1KiB");
    assert_eq!(send(&library, &password, &write_video(admin, "Party.mp4")), "507");
    let page = library.ask_with(&token_of(admin), "GET", "/phones").text();
    assert!(page.contains("Party.mp4") && page.contains("quota"), "{page}");
}

#[test]
fn rclone_takes_a_new_password_as_it_is() {
    let library = Library::start(&[]);
    let admin = library.admin();
    let password = add_phone(&library);
    write_video(admin, "phone/Party.mp4");

    let url = format!("http://{}/dav/", library.tunnel.addr());
    admin
        .shell(&format!("rclone config create phone webdav url={url} user=admin pass={password}"))
        .ok();
    admin.shell("rclone copy --retries 1 --low-level-retries 1 videos/phone phone:").ok();

    assert_eq!(titles(admin, &[]), ["Party"]);
}
