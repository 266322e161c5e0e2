//! A purge erases the words of its video from all files of a running node.

use std::{fs, path::PathBuf};

use vs_tests::{
    Cluster, Node, Timing, files_below,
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

#[test]
fn a_node_that_has_joined_late_and_rebuilt_its_state_keeps_no_words_either() {
    let mut cluster = Cluster::start_timed(1, Timing::Erasing, &[]);
    cluster.tools(0).configure(&[("drop.delay", "1s")]);

    // A round of erasure purges the log, so a node that joins afterwards is sent a snapshot.
    let purged = upload_with(cluster.node(0), PURGED);
    let earlier = upload_with(cluster.node(0), KEPT);
    must(cluster.tools(0), &format!("purge {earlier} --yes"));
    poll_none_slowly(|| files_with(cluster.node(0), KEPT));
    let late = cluster.add();
    await_found(cluster.node(late), PURGED[3], &purged);

    // The node replaces a damaged state at its next start, and sets the old one aside. It must not be due for a round then.
    let round = cluster.node(late).data_dir().join("erased");
    poll_slowly("the node to catch up with the round", || round.exists().then_some(()));
    cluster.kill(late);
    let state = cluster.node(late).data_dir().join("meta/state");
    for file in files_below(&state)
        .iter()
        .filter(|file| file.ends_with("CURRENT") && file.parent() != Some(&state))
    {
        fs::write(file, "damaged").expect("it is writable");
    }
    cluster.restart(late);
    let present = files_with(cluster.node(late), PURGED);
    assert!(present.iter().any(|(file, _)| file.starts_with(state.join("damaged"))), "{present:?}");

    // A restart removes leftovers, so the snapshot is tested on a node that keeps running.
    let later = cluster.add();
    await_found(cluster.node(later), PURGED[3], &purged);

    must(cluster.tools(0), &format!("purge {purged} --yes"));
    for node in cluster.all() {
        poll_none_slowly(|| files_with(cluster.node(node), PURGED));
    }
}
