//! A derived original is downloaded chunk by chunk, each at its offset.

use std::fs;

use vs_core::limit::CHUNK_BYTES_MAX;
use vs_tests::{
    Node,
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
