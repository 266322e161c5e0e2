//! An upload saves what it can from a card that fails, or that its reader misreads.

use std::{
    fs::{self, File},
    io::Write,
    os::unix::fs::FileExt,
    path::Path,
};

use vs_tests::{
    Mount, Node, Tools,
    line::{must, vsctl},
    program, sha256,
};

use super::layouts::write_file;

const FAILING: &str = "the card or disk may be failing";

/// Mounts the files of the folder `files` as `card`, from the image `card.img`. `damage` has commands for `debugfs`.
///
/// As on some network shares, a folder does not store the types of its entries, so listing it needs `stat`.
fn mount_card(tools: &Tools, damage: &[String]) -> Option<Mount> {
    let script = r#"mkfs.ext4 -q -b 1024 -O ^extent,^64bit,^filetype,^has_journal -d files card.img 8M &&
        echo "$0" | debugfs -w -f - card.img && mount -o loop,ro card.img card"#;
    let mut command = program::bare("sh");
    command.current_dir(tools.home()).args(["-c", script, &damage.join("\n")]);
    Mount::by_fuse(&tools.home().join("card"), &mut command)
}

/// Makes `stat` and `open` fail for a file.
fn bad_inode(path: &str) -> String {
    format!("set_inode_field {path} block[0] 999999")
}

/// Makes a file fail after its first 12 KiB.
fn bad_sector(path: &str) -> String {
    format!("bmap {path} 20 999999")
}

/// Appends a box that players skip.
fn append_free_box(path: &Path, content: &[u8]) {
    let length = u32::try_from(content.len() + 8).expect("it is short").to_be_bytes();
    let mut file = File::options().append(true).open(path).expect("it is opened");
    file.write_all(&[&length, b"free", content].concat()).expect("it is written");
}

/// Writes a file that is longer than a [`bad_sector`] needs.
fn write_long_file(path: &Path) {
    write_file(path, &path.to_string_lossy());
    append_free_box(path, &vec![1; 32 << 10]);
}

#[test]
fn an_unreadable_file_fails_alone() {
    const READABLE: [&str; 6] = ["A.XML", "C.MP4", "P1.JPG", "P3.JPG", "P5.JPG", "Z/D.MP4"];
    const UNREADABLE: [&str; 4] = ["A.MP4", "B.MP4", "P2.JPG", "P4.JPG"];

    let node = Node::start(&[]);
    let tools = node.tools();
    for name in READABLE.iter().chain(&UNREADABLE) {
        write_long_file(&tools.home().join("files").join(name));
    }
    let damage =
        [bad_sector("A.MP4"), bad_inode("B.MP4"), bad_sector("P2.JPG"), bad_sector("P4.JPG")];
    let Some(_card) = mount_card(tools, &damage) else { return };

    for (folder, flag) in [("Plain", ""), ("Continued", " --continue-on-error")] {
        let uploaded =
            vsctl(tools, &format!("upload -r card --all-files --folder {folder}{flag}")).exits(9);
        for name in UNREADABLE {
            uploaded.says(&[&format!("cannot read card/{name}")]);
        }
        assert!(
            uploaded.err.lines().last().is_some_and(|hint| hint.contains(FAILING)),
            "{}",
            uploaded.err
        );

        must(tools, &format!("download --folder {folder} --to {folder} --as-uploaded"));
        for name in READABLE {
            let [returned, original] =
                [folder, "files"].map(|top| tools.home().join(top).join(name));
            assert_eq!(sha256(&returned), sha256(&original), "{folder}: {name}");
        }
    }

    let photos_only = vsctl(tools, "upload -r card --all-files --exclude *.MP4").exits(9);
    photos_only.says(&["not all files were kept", FAILING]);
    assert!(!photos_only.err.contains("run the same command again"), "{}", photos_only.err);
    assert!(tools.items(&["session", "ls"]).iter().all(|session| session["state"] != "receiving"));
}

#[test]
fn a_kept_file_that_has_become_unreadable_does_not_fail_a_new_one() {
    let node = Node::start(&[]);
    let tools = node.tools();
    write_long_file(&tools.home().join("files/P1.JPG"));
    must(tools, "upload -r files --all-files");

    write_long_file(&tools.home().join("files/P2.JPG"));
    let Some(_card) = mount_card(tools, &[bad_sector("P1.JPG")]) else { return };
    vsctl(tools, "upload -r card --all-files")
        .exits(9)
        .says(&["cannot read card/P1.JPG", "1 other file kept"]);
}

#[test]
fn an_upload_with_verify_reads_the_card_again() {
    const MARK: &[u8] = b"misread here";

    let node = Node::start(&[]);
    let tools = node.tools();
    let files = ["A.MP4", "A.XML", "B.MP4"].map(|name| tools.home().join("files").join(name));
    for file in &files {
        write_file(file, &file.to_string_lossy());
        append_free_box(file, MARK);
    }

    let Some(_card) = mount_card(tools, &[]) else { return };
    let image = tools.home().join("card.img");
    let content = fs::read(&image).expect("it is read");
    let marks = Vec::from_iter((0..content.len()).filter(|at| content[*at..].starts_with(MARK)));
    assert_eq!(marks.len(), files.len());
    let overwrite_marks = |with: &[u8]| {
        let image = File::options().write(true).open(&image).expect("it is opened");
        marks.iter().for_each(|at| image.write_all_at(with, *at as u64).expect("it is written"));
    };

    // The batch stops at the missing file, so its resume records stay, with the hashes of the misread clips.
    overwrite_marks(b"MISREAD");
    vsctl(tools, "upload -r card missing.mp4 files/B.MP4").exits(9);
    overwrite_marks(MARK);

    must(tools, "upload -r card --verify");
    must(tools, "verify files --copies 1");
}
