//! `vsctl backup extract`.

use std::fs;

use vs_tests::{
    Node,
    line::{must, vsctl},
    media::{Clip, ffmpeg::decode},
    sha256,
};

use super::support::{add_subtitles, store};

#[test]
fn the_files_come_out_without_a_library_and_replace_nothing() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let video = store(tools, 1);
    must(tools, "video edit @last --title ../Holiday --tag folder=Family");
    add_subtitles(tools, &video.id, "Bonsoir");
    let _ = tools.upload(&Clip::Short.path(), &["--title", "Joined", "--keep-original=false"]);
    must(tools, "backup create b");
    node.kill();

    tools.shell("mkdir out && echo mine > out/Joined.mp4").ok();
    vsctl(tools, "backup extract b --to out").ok().says(&["2 extracted"]);
    vsctl(tools, "backup extract b --to out").ok().says(&["2 present"]);

    let listed = tools.shell("find out -type f | sort").ok().out();
    let files: Vec<_> = listed.lines().map(|line| tools.home().join(line)).collect();
    let [subtitles, original, joined, mine] = &files[..] else { panic!("{listed}") };
    assert!(original.starts_with(tools.home().join("out/Family")), "{listed}");
    assert_eq!(sha256(original), sha256(&video.path));
    assert!(fs::read_to_string(subtitles).is_ok_and(|text| text.contains("Bonsoir")));
    assert!(decode(joined, 1, "audio").count > 0);
    assert_eq!(fs::read(mine).ok(), Some(b"mine\n".to_vec()));

    // A damaged file is not written, and does not keep the others from coming out.
    tools.shell(&format!("truncate -s 9 b/v-stack/files/*/{}", sha256(&video.path))).ok();
    vsctl(tools, "backup extract b --to again").fails(9, "VS-E0901").says(&["damaged"]);
    assert_eq!(tools.shell("find again -type f | wc -l").ok().out(), "2\n");
}
