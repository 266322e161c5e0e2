//! What a download leaves on the disk: after a resume, and after a power cut.

use std::fs;

use vs_core::limit::CHUNK_BYTES_MAX;
use vs_tests::{
    Mount, Node,
    line::must,
    media::{Clip, repeated_numbered},
    sha256,
    storage::is_derived,
};

#[test]
fn a_resume_repairs_whatever_is_wrong_with_the_partial_file() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = repeated_numbered(Clip::Heavy, 9 << 20, 1, &node.work_dir());
    let video = tools.upload(&file, &[]);
    assert!(is_derived(&tools.show(&video.id)));

    let whole = fs::read(&file).expect("the file is readable");
    let chunks = Vec::from_iter(whole.chunks(CHUNK_BYTES_MAX));
    let hole = vec![0; CHUNK_BYTES_MAX];
    let dest = node.work_dir().join("copy.mp4");

    for (fault, partial) in [
        ("a hole", [chunks[0], &hole, &whole[2 * CHUNK_BYTES_MAX..]].concat()),
        ("a wrong offset", [chunks[1], chunks[0], &whole[2 * CHUNK_BYTES_MAX..]].concat()),
        ("bytes behind the end", [&whole[..], b"more"].concat()),
    ] {
        for options in [&["--resume"][..], &["--resume", "--whole-hash"]] {
            fs::write(dest.with_extension("mp4.part"), &partial).expect("it is written");
            tools
                .vsctl(&[&["download", &video.id, &dest.display().to_string()], options].concat())
                .ok();

            assert_eq!(sha256(&dest), sha256(&file), "{fault}, {options:?}");
            fs::remove_file(&dest).expect("it is removed");
        }
    }
}

#[test]
fn a_file_that_was_reported_as_written_survives_a_power_cut() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let file = Clip::Tiny.path();
    let _ = tools.upload(&file, &["--title", "Lake"]);
    must(tools, "backup create backup");

    let folder = tools.home().join("usb");
    fs::create_dir(&folder).expect("the folder is created");
    let Some(usb) = Mount::on_loop_device(&folder, "64M", "ext4") else { return };

    for (place, line) in [
        ("usb/copy.mp4", "download Lake usb/copy.mp4"),
        ("usb/new", "download Lake --to usb/new/folder"),
        ("usb/exported", "export usb/exported"),
        ("usb/extracted", "backup extract backup --to usb/extracted"),
    ] {
        must(tools, line);
        let list =
            || tools.shell(&format!("find {place} -type f -exec sha256sum {{}} + | sort")).out();
        let written = list();

        usb.cut_power();

        assert!(written.contains(&sha256(&file)), "{line}: {written}");
        assert_eq!(list(), written, "{line}");
    }
}
