//! A purge erases the words of its video from all files of a running node.

use std::{fs, path::PathBuf};

use vs_tests::{
    Node, Timing, files_below,
    line::{must, vsctl},
    wait::{poll_none_slowly, poll_slowly},
};

use crate::browsing::household::{write, write_video};

/// The words of the title, the description, a comment and the subtitles. They repeat nothing, so compression keeps them.
const PURGED: [&str; 4] = ["xylophonq", "zugzwanj", "quokkavb", "wombatfx"];
const KEPT: [&str; 4] = ["aardvarkq", "bilbyjzx", "dugongvq", "numbatxw"];

fn upload_with(node: &Node, [title, description, comment, spoken]: [&str; 4]) -> String {
    let tools = node.tools();
    write(
        tools,
        &format!("{title}.en.srt"),
        format!("1\n00:00:00,500 --> 00:00:02,000\n{spoken}\n"),
    );
    let id = tools
        .upload(&write_video(tools, &format!("{title}.mp4")), &["--description", description])
        .id;
    must(tools, &format!("chat post {id} {comment}"));
    await_found(node, spoken, &id);
    id
}

fn await_found(node: &Node, word: &str, id: &str) {
    let is_found =
        || vsctl(node.tools(), &format!("search {word} -o json")).ok().out().contains(id);
    poll_slowly("the subtitles to be indexed", || is_found().then_some(()));
}

fn files_with(node: &Node, words: [&'static str; 4]) -> Vec<(PathBuf, &'static str)> {
    let mut found = Vec::new();
    for path in files_below(&node.data_dir()) {
        // The node may just have replaced the file.
        let Ok(bytes) = fs::read(&path) else { continue };
        let text = String::from_utf8_lossy(&bytes);
        found.extend(
            words.into_iter().filter(|word| text.contains(word)).map(|word| (path.clone(), word)),
        );
    }
    found
}

#[test]
fn no_file_keeps_the_words_of_a_purged_video_and_the_others_survive_a_restart() {
    let mut node = Node::start(&[]);
    node.kill();
    node.set_timing(Timing::Erasing);
    node.restart();
    // Only a library with accounts has an audit log.
    must(node.tools(), "cluster secure --yes");
    node.tools().configure(&[("drop.delay", "1s")]);
    let purged = upload_with(&node, PURGED);
    let kept = upload_with(&node, KEPT);
    let present = files_with(&node, PURGED);
    assert!(
        PURGED.iter().all(|word| present.iter().any(|(_, found)| found == word)),
        "{present:?}"
    );

    must(node.tools(), &format!("purge {purged} --yes"));
    poll_none_slowly(|| files_with(&node, PURGED));

    node.kill();
    node.restart();
    assert_eq!(files_with(&node, PURGED), []);
    let tools = node.tools();
    assert!(vsctl(tools, "audit -o json").ok().out().contains(&purged));
    await_found(&node, KEPT[3], &kept);
    assert!(vsctl(tools, &format!("chat ls {kept}")).ok().out().contains(KEPT[2]));
    must(tools, &format!("download {kept} --to back"));
}
