//! Videos that go to a tier and come back by themselves.

use std::fs;

use vs_tests::{
    Mount, Node,
    line::{must, vsctl},
    media::{Clip, numbered},
    s3::{S3, await_scheme},
    storage::Video,
    wait::poll_slowly,
};

use super::support::{ON_DISKS, store};

#[test]
fn with_zero_days_all_goes_to_the_tier_and_otherwise_a_view_brings_a_video_back() {
    let Some(s3) = S3::start() else { return };
    let node = Node::start(&[]);
    let tools = node.tools();
    s3.add_tier(tools);
    let [watched, unwatched, pinned] = [1, 2, 3].map(|number| store(&node, number));
    must(tools, &format!("redundancy set {} replicate:3", pinned.id));

    must(tools, "settings set tier.after 0d");
    vsctl(tools, "settings set tier.auto on --dry-run")
        .ok()
        .says(&["sends 2 videos", "6 PUT and 6 GET"]);
    assert!(s3.keys("tier/objects/").is_empty());
    must(tools, "settings set tier.auto on");
    await_scheme(tools, &watched, "tier:cold");
    await_scheme(tools, &unwatched, "tier:cold");
    let cleared = vsctl(tools, &format!("redundancy clear {} --dry-run", unwatched.id)).ok();
    assert!(!(cleared.out() + &cleared.err).contains(ON_DISKS));

    watched.assert_plays(tools, &[]);
    poll_slowly("the view", || (tools.show(&watched.id)["views"] == 1).then_some(()));
    vsctl(tools, "settings set tier.after 30d").ok().says(&["brings 1 video"]);
    await_scheme(tools, &watched, ON_DISKS);
    assert_eq!([unwatched.scheme(tools), pinned.scheme(tools)], ["tier:cold", ON_DISKS]);
}

#[test]
#[ignore = "fills a disk: make s3"]
fn a_full_disk_sends_its_oldest_videos_until_it_is_below_the_mark() {
    let Some(s3) = S3::start() else { return };
    let disk = s3.credentials_file().with_file_name("disk");
    fs::create_dir(&disk).expect("the folder is made");
    let Some(_mount) = Mount::new(&disk, &(4 * Clip::Heavy.bytes()).to_string()) else { return };
    let node = Node::start(&[&format!("storage.dirs={}", disk.display())]);
    let tools = node.tools();
    must(tools, &format!("tier add cold s3://films/tier {}", s3.flags()));
    let videos = [1, 2, 3]
        .map(|number| Video::store(tools, &numbered(Clip::Heavy, number, &node.work_dir()), &[]));

    // The chunks of the first stay for `drop.delay`, which must not drive the others out too.
    tools.configure(&[("tier.full_percent", "65"), ("tier.auto", "on")]);
    await_scheme(tools, &videos[0], "tier:cold");
    vsctl(tools, "settings set tier.auto on --dry-run").ok().says(&["sends 0 videos"]);
    assert!(tools.items(&["redundancy", "recommend"]).is_empty());
    assert_eq!(videos.map(|video| video.scheme(tools)), ["tier:cold", ON_DISKS, ON_DISKS]);
}
