use vs_core::id::VideoId;
use vsd_core_state::{
    meta::{Command, begin_incarnation},
    testing::{TestMeta, code, video_id},
};

use super::*;

/// Returns a library that has uploaded these videos.
fn library_of(videos: &[u8]) -> TestMeta {
    let mut library = TestMeta::new();
    for video in videos {
        library.upload(*video, *video);
    }
    library
}

/// Purges a video, and lets its asset's record go too.
fn purge(library: &mut TestMeta, video: u8) {
    let asset =
        library.view().video(video_id(video)).expect("it is read").expect("it exists").asset;
    assert_eq!(code(&library.run(Command::VideoPurge { video: video_id(video) })), None);
    library.housekeep(1_000);
    assert_eq!(library.view().asset(asset).expect("it is read"), None);
}

fn only_in(other: &TestMeta, kept: &TestMeta, ancestry: Ancestry) -> Vec<VideoId> {
    let videos = videos_only_in(other.view(), kept.view(), ancestry).expect("it is read");
    videos.into_iter().map(|video| video.id).collect()
}

#[test]
fn videos_that_a_recovery_has_lost_are_listed() {
    let mut recovered = library_of(&[1]);
    recovered.change(|txn| begin_incarnation(txn, 0)).expect("it has a cluster");
    recovered.upload(9, 9);

    let found = only_in(&library_of(&[1, 2, 3]), &recovered, Ancestry::MaybeForked);
    assert_eq!(found, [video_id(2), video_id(3)]);
}

#[test]
fn a_video_whose_asset_id_was_used_again_is_listed() {
    let found = only_in(&library_of(&[1, 2]), &library_of(&[1, 9]), Ancestry::Linear);
    assert_eq!(found, [video_id(2)]);
}

#[test]
fn a_purged_video_is_not_listed() {
    let mut later = library_of(&[1, 2]);
    purge(&mut later, 2);
    assert_eq!(only_in(&library_of(&[1, 2]), &later, Ancestry::Linear), []);
}

#[test]
fn a_video_that_was_purged_before_a_shared_one_is_not_listed_after_a_fork() {
    let mut later = library_of(&[1, 2]);
    purge(&mut later, 1);
    assert_eq!(only_in(&library_of(&[1, 2]), &later, Ancestry::MaybeForked), []);
}

#[test]
fn a_purge_on_the_other_side_of_a_fork_hides_no_video() {
    let mut kept = library_of(&[1, 9]);
    purge(&mut kept, 9);
    assert_eq!(only_in(&library_of(&[1, 2]), &kept, Ancestry::MaybeForked), [video_id(2)]);
}
