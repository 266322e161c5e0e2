//! The commands that list, get and remove uploaded files by their paths.

use vs_tests::{
    Node, Tools, http,
    line::{must, text, vsctl},
    secured::Library,
    sha256,
};

use super::layouts::{SONY, assert_same_tree, write_file};

fn write(tools: &Tools, path: &str, seed: &str) {
    write_file(&tools.home().join(path), seed);
}

fn paths(tools: &Tools, flags: &[&str]) -> Vec<String> {
    let files = tools.items(&[&["ls", "--files"], flags].concat());
    files.iter().map(|file| text(&file["path"]).to_owned()).collect()
}

#[test]
fn a_folder_of_photos_is_listed_searched_and_tidied_by_path() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for name in ["beach.jpg", "Docs/ticket.pdf"] {
        write(tools, &format!("trip/{name}"), name);
    }
    must(tools, "upload -r trip --all-files --folder Trip");

    assert_eq!(paths(tools, &["--folder", "Trip"]), ["Trip/Docs/ticket.pdf", "Trip/beach.jpg"]);
    assert!(tools.ls(&[]).is_empty());
    vsctl(tools, "folder ls").ok().says(&["Trip"]);
    vsctl(tools, "search ticket").ok().says(&["Trip/Docs/ticket.pdf"]);
    let page = http::get(node.addr(), "/browse/folders?name=Trip").expect("it answers").text();
    assert!(page.contains("/dav/.as-uploaded/Trip/beach.jpg"), "{page}");

    must(tools, "download ticket.pdf");
    assert_eq!(
        sha256(&tools.home().join("ticket.pdf")),
        sha256(&tools.home().join("trip/Docs/ticket.pdf"))
    );

    must(tools, "rm Trip/Docs/ticket.pdf");
    assert_eq!(paths(tools, &["--trashed"]), ["Trip/Docs/ticket.pdf"]);
    assert!(tools.ls(&["--filter", "status=trashed"]).is_empty());
    vsctl(tools, "download --folder Trip --to out --as-uploaded")
        .exits(9)
        .says(&["1 of 2 files; 1 is in the trash"]);
    must(tools, "restore Trip/Docs/ticket.pdf");
    vsctl(tools, "verify --folder Trip --copies 1").ok().says(&["Complete", "1 independent copy"]);

    must(tools, "rm Trip/Docs/ticket.pdf");
    must(tools, "purge --yes Trip/Docs/ticket.pdf");
    assert_eq!(paths(tools, &["--trashed"]), [""; 0]);
    vsctl(tools, "verify --folder Trip --copies 1").exits(9).says(&["1 of 2 files; 1 was purged"]);
    must(tools, "verify --folder Trip --accept-gaps");
    must(tools, "verify --folder Trip --copies 1");
    tools.shell("rm -r trip/Docs").ok();
    must(tools, "download --folder Trip --to out --as-uploaded");
    assert_same_tree(tools, "trip", "out");
}

#[test]
fn a_download_follows_new_versions_and_keeps_local_changes() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let upload_draft = |draft: &str| {
        ["work/a.mp4", "work/edit.prproj"].iter().for_each(|path| write(tools, path, draft));
        vsctl(tools, "upload -r work --all-files --folder Work").ok()
    };
    let download = || vsctl(tools, "download --folder Work --to out --as-uploaded");

    upload_draft("first");
    download().ok();
    upload_draft("second").says(&["replaced Work/a.mp4", "replaced Work/edit.prproj"]);
    download().ok().says(&["2 updated", "left out 2 earlier versions", "--versions"]);
    assert_same_tree(tools, "work", "out");

    // Bytes that the library has as an earlier version become the newest again.
    upload_draft("first");
    download().ok();
    assert_same_tree(tools, "work", "out");

    tools.shell("echo mine >out/edit.prproj").ok();
    download().exits(9).says(&["not overwritten"]);
    tools.shell("grep mine out/edit.prproj").ok();

    must(tools, "download Work/edit.prproj --versions --to all");
    assert_eq!(tools.shell("ls all/Work | wc -l").out().trim(), "2");

    write(tools, "other/edit.prproj", "unrelated");
    must(tools, "upload -r other --all-files --folder Other");
    vsctl(tools, "folder rename Work Other --yes").exits(6).says(&["has earlier versions"]);
    must(tools, "rm --earlier Work/edit.prproj");
    assert_eq!(paths(tools, &["--versions", "--folder", "Work", "edit"]), ["Work/edit.prproj"]);
}

#[test]
fn removing_a_video_names_the_other_folders_that_have_it() {
    let node = Node::start(&[]);
    let tools = node.tools();
    SONY.write(tools, "card", 0);
    tools.shell("mkdir best && cp -p card/PRIVATE/M4ROOT/CLIP/C0001.MP4 best/").ok();
    write(tools, "best/other.mp4", "other");
    must(tools, "upload -r best --folder Best");
    must(tools, "upload -r card --folder Card");
    assert!(tools.items(&["playlist", "ls"]).iter().all(|list| text(&list["name"]) != "CLIP"));

    vsctl(tools, "rm C0001").ok().says(&["Card/PRIVATE/M4ROOT/CLIP"]);
    vsctl(tools, "download --folder Card --to out --as-uploaded")
        .exits(9)
        .says(&["of 12 files", "in the trash"]);
    must(tools, "restore C0001");

    // A path goes without the video, which the card still has.
    must(tools, "rm Best/C0001.MP4");
    must(tools, "download --folder Card --to out --as-uploaded");
    assert_same_tree(tools, "card", "out");
}

#[test]
fn a_misread_clip_is_replaced_and_makes_no_second_card() {
    let node = Node::start(&[]);
    let tools = node.tools();
    SONY.write(tools, "card", 0);
    let clip = "PRIVATE/M4ROOT/CLIP/C0001.MP4";
    let misread = format!(
        "cp -a card misread && printf MISREAD | dd of=misread/{clip} bs=1 seek=3000 conv=notrunc && \
         touch -r card/{clip} misread/{clip}"
    );
    tools.shell(&misread).ok();

    must(tools, "upload -r misread --folder Card");
    vsctl(tools, "upload -r card --folder Card").ok().says(&[&format!("replaced Card/{clip}")]);
    must(tools, "download --folder Card --to out --as-uploaded");
    assert_same_tree(tools, "card", "out");
}

#[test]
fn one_account_neither_takes_nor_sees_the_paths_of_another() {
    let library = Library::start(&[]);
    let [ana, ben] = ["ana", "ben"].map(|name| library.add_user(name, "uploader"));
    for (tools, name) in [(&ana, "ana"), (&ben, "ben")] {
        write(tools, "work/notes.txt", name);
        write(tools, &format!("work/{name}.txt"), name);
        must(tools, "upload -r work --all-files --folder Work");
    }

    for tools in [&ana, &ben] {
        must(tools, "download --folder Work --to out --as-uploaded");
        assert_same_tree(tools, "work", "out");
    }
    assert_eq!(paths(&ben, &["--versions"]), ["Work/ben.txt", "Work/notes.txt"]);
    vsctl(&ben, "rm Work/ana.txt").exits(5);

    for (tools, name) in [(&ana, "ana"), (&ben, "ben")] {
        write(tools, "clips/a.mp4", name);
        must(tools, "upload -r clips --folder Clips");
    }
    must(&ben, "download --folder Clips --to shared --as-uploaded");
    ben.shell("cmp clips/a.mp4 shared/a.mp4 && test -f 'shared/a (2).mp4'").ok();
    must(&ben, "verify --folder Clips --copies 1");

    must(&ana, "rm Work/ana.txt");
    assert_eq!(paths(&ben, &["--trashed"]), [""; 0]);
    must(&ben, "verify --folder Work --copies 1");
}

#[test]
fn files_of_one_command_do_not_replace_each_other() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for day in ["day1", "day2"] {
        write(tools, &format!("{day}/clip.mp4"), day);
        write(tools, &format!("{day}/notes.txt"), day);
        write(tools, &format!("{day}/same.txt"), "same");
    }

    for _ in 0..2 {
        must(tools, "upload -r day1 day2 --all-files --folder Trip");
        let names = ["clip (2).mp4", "clip.mp4", "notes (2).txt", "notes.txt", "same.txt"];
        assert_eq!(paths(tools, &["--versions"]), names.map(|name| format!("Trip/{name}")));
    }
    must(tools, "download Trip/notes.txt Trip/clip.mp4");
    tools.shell("cmp day1/notes.txt Trip/notes.txt && cmp day1/clip.mp4 Trip/clip.mp4").ok();
}

#[test]
fn a_restore_keeps_the_paths_of_each_account_and_a_purge_needs_no_quota() {
    let [old, new] = [(); 2].map(|()| Library::start(&[]));
    let ben = old.add_user("ben", "uploader");
    for (tools, name) in [(&ben, "ben"), (old.admin(), "admin")] {
        ["work/a.mp4", "work/notes.txt", "work/old.txt"]
            .iter()
            .for_each(|path| write(tools, path, &format!("{name} {path}")));
        must(tools, "upload -r work --all-files --folder Work");
    }

    must(old.admin(), "user set ben --quota 1KiB");
    must(&ben, "rm Work/old.txt");
    must(&ben, "purge --yes Work/old.txt");
    assert_eq!(paths(&ben, &[]), ["Work/a (2).mp4", "Work/a.mp4", "Work/notes.txt"]);

    let backup = old.admin().home().join("backup").display().to_string();
    must(old.admin(), &format!("backup create {backup}"));
    must(new.admin(), &format!("backup restore {backup}"));
    let files = |library: &Library| {
        let files = library.admin().items(&["ls", "--files", "--versions"]);
        Vec::from_iter(
            files.iter().map(|file| ["path", "version", "sha256"].map(|key| file[key].clone())),
        )
    };
    assert_eq!((files(&new), files(&old).len()), (files(&old), 5));
}
