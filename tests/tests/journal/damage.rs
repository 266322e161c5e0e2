//! One damaged file on a single node, whose owner follows the hints.

use std::{fs, path::Path};

use nix::sys::signal::Signal;
use vs_tests::{
    Node,
    program::vsd,
    random::Rng,
    secured::Library,
    system_disk::{Image, files_of, flip_any_bit, follow_hint, start_by_hint, wipe},
};

use crate::{
    extract::support::files_in,
    recovery::support::{doctor_check, store},
};

/// Damages each chosen file in turn, starting from the same stopped node.
fn damage_each(rounds: usize, mut rng: Rng, is_chosen: impl Fn(&str) -> bool) {
    let mut library = Library::start(&[]);
    let admin = library.admin().clone();
    let node = &mut library.node;

    // The restart moves the first video's entries into table files.
    let older = store(&admin, 1);
    node.stop(Signal::SIGTERM);
    node.restart();
    let newer = store(&admin, 2);
    node.stop(Signal::SIGTERM);

    let image = Image::take(node);
    let mut files = files_of(node);
    files.retain(|file| is_chosen(&file.to_string_lossy()));
    assert!(files.len() >= 7, "{files:?}");

    for file in files.iter().cycle().take(rounds * files.len()) {
        image.restore_machine(node);
        flip_any_bit(file, &mut rng);

        let has_needed_help = start_by_hint(node).is_some();
        let may_need_help =
            file.starts_with(node.data_dir().join("meta/raft")) || file.ends_with("state/CURRENT");
        assert!(may_need_help || !has_needed_help, "{} is not repaired by itself", file.display());
        older.assert_downloads(&admin, &[]);
        newer.assert_downloads(&admin, &[]);
        node.kill();
    }
}

#[test]
fn a_flipped_bit_in_the_metadata_loses_nothing() {
    let endings = [".sst", ".log", ".vsj", "node.toml", "dir.toml", "tls.toml"];
    damage_each(1, Rng::seeded(1), |path| endings.iter().any(|ending| path.ends_with(ending)));
}

#[test]
#[ignore = "takes several minutes; run by `make long`"]
fn a_flipped_bit_in_any_file_but_a_superblock_loses_nothing() {
    damage_each(6, Rng::new(), |path| Path::new(path).extension().is_none_or(|it| it != "vsb"));
}

#[test]
fn without_a_journal_the_state_stands_in_for_a_damaged_log() {
    let mut node = Node::start(&["metadata.journal=off"]);
    let video = store(node.tools(), 1);
    node.stop(Signal::SIGTERM);
    fs::write(node.data_dir().join("meta/raft/CURRENT"), "damaged").expect("it is written");

    let checked = vsd(&["fsck"], &node.data_dir()).exits(1);
    follow_hint(&node, &checked.err)
        .exits_nonzero()
        .says(&["there is no journal", "--accept-loss"]);
    vsd(&["recover", "--from-disks", "--accept-loss", "--yes"], &node.data_dir()).ok();

    assert!(node.data_dir().join("meta.before-recovery/raft/CURRENT").exists());
    node.restart();
    video.assert_downloads(node.tools(), &[]);
}

/// JRN-4
#[test]
fn a_rehearsal_and_doctor_find_a_damaged_journal_and_its_twin_recovers_everything() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    let videos = [1, 2].map(|number| store(tools, number));
    let chunks = node.data_dir().join("chunks");
    let damage_journal = |rng: &mut Rng| {
        let mut journals = files_in(&chunks);
        journals.retain(|file| file.extension().is_some_and(|it| it == "vsj"));
        journals.retain(|file| !file.to_string_lossy().contains("twin"));
        flip_any_bit(journals.last().expect("there is a journal"), rng);
    };

    let mut rng = Rng::seeded(3);
    assert_eq!(doctor_check(tools, "journal")["status"], "ok");
    damage_journal(&mut rng);
    assert_eq!(doctor_check(tools, "journal")["status"], "warning");

    node.stop(Signal::SIGTERM);
    node.recover(&["--dry-run"]).ok().says(&["the journal alone recovers 2 videos"]);
    damage_journal(&mut rng);
    node.recover(&["--dry-run"]).exits_nonzero().says(&["recovers 2 videos", "journal is damaged"]);

    wipe(&node);
    start_by_hint(&mut node);
    videos.iter().for_each(|video| video.assert_downloads(tools, &[]));
}
