//! Moves and reads while the way to the store is faulty, and while leaders die.

use vs_tests::{
    Cluster, Node,
    line::{must, text, vsctl},
    media::{Clip, numbered},
    s3::{Mode, S3, S3Proxy, await_scheme, move_to},
    storage::{Video, await_chunk_count, await_healthy},
    wait::poll_slowly,
};

use super::support::{ON_DISKS, await_object_count, await_status, store};

#[test]
fn a_move_outlasts_an_outage_the_leaders_death_and_a_faulty_proxy() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let mut cluster = Cluster::start(3, &[]);
    let tools = &cluster.any_node();
    must(tools, &format!("tier add cold s3://films/tier {}", s3.flags_through(proxy.port)));
    tools.configure(&[("drop.delay", "1s")]);
    let video = Video::store(tools, &numbered(Clip::Standard, 1, &cluster.work_dir()), &[]);

    proxy.set(Mode::AwayAfterPuts(1));
    must(tools, "redundancy set @last tier:cold");
    poll_slowly("the first object", || (proxy.mode() == Mode::Away).then_some(()));
    let leader = cluster.await_leader();
    cluster.kill(leader);
    await_status(tools, "1 video waiting to move");
    cluster.restart(leader);
    video.assert_downloads(tools, &[]);

    proxy.set(Mode::Faulty);
    await_scheme(tools, &video, "tier:cold");
    await_chunk_count(&cluster, &cluster.all(), 0);
    await_object_count(&s3, 3);
    video.assert_reads(tools);
    let events = tools.items(&["events", "--type", "tier,video.damaged"]);
    let mut types: Vec<_> = events.iter().map(|event| text(&event["type"])).collect();
    types.sort_unstable();
    types.dedup();
    assert_eq!(types, ["vstack.tier.down", "vstack.tier.up"]);

    must(tools, "redundancy set @last replicate:2");
    await_scheme(tools, &video, "replicate(2)");
    proxy.set(Mode::Away);
    video.assert_downloads(tools, &[]);
}

#[test]
#[ignore = "waits: make s3"]
fn a_full_store_stays_marked_and_the_videos_of_one_that_is_gone_can_be_restored() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let node = Node::start(&[]);
    let tools = node.tools();
    must(tools, &format!("tier add cold s3://films/tier {}", s3.flags_through(proxy.port)));
    must(tools, &format!("tier add next s3://films/next {}", s3.flags()));
    let video = store(&node, 1);
    must(tools, "backup create copy");

    proxy.set(Mode::TakesAtMost(1_000));
    must(tools, "redundancy set @last tier:cold");
    await_status(tools, "QuotaExceeded");
    let probes = || proxy.count(&["list-type", "v-stack-probe"]);
    let before = probes();
    poll_slowly("two probes", || (probes() >= before + 2).then_some(()));
    assert_eq!(tools.items(&["events", "--type", "tier"]).len(), 1);

    proxy.set(Mode::Faithful);
    await_scheme(tools, &video, "tier:cold");
    vsctl(tools, "tier give-up cold --yes").fails(6, "VS-E0601");
    proxy.set(Mode::Away);
    await_status(tools, "waiting for tier cold");
    must(tools, "tier give-up cold --yes");
    must(tools, "backup restore copy");
    assert_eq!(video.scheme(tools), ON_DISKS);
    video.assert_reads(tools);

    must(tools, "tier rm cold");
    assert_eq!(tools.items(&["tier", "ls"])[0]["default"], true);
}

/// `VS_S3_OUTAGE_S=3600` makes it an hour. The default outlasts every retry and wait of a test's nodes.
#[test]
#[ignore = "waits: make s3"]
fn a_long_outage_damages_nothing_and_holds_up_only_the_tier() {
    let Some(s3) = S3::start() else { return };
    let proxy = S3Proxy::to(s3.port());
    let node = Node::start(&[]);
    let tools = node.tools();
    must(tools, &format!("tier add cold s3://films/tier {}", s3.flags_through(proxy.port)));
    tools.configure(&[("drop.delay", "1s")]);
    let [there, moving, other] = [1, 2, 3].map(|number| store(&node, number));
    move_to(tools, &there, "cold");

    proxy.set(Mode::AwayAfterPuts(1));
    must(tools, &format!("redundancy set {} tier:cold", moving.id));
    await_status(tools, "waiting for tier cold");
    must(tools, "scrub start");
    must(tools, &format!("redundancy set {} replicate:1", other.id));
    await_scheme(tools, &other, "replicate(1)");

    let seconds =
        std::env::var("VS_S3_OUTAGE_S").map_or(20, |text| text.parse().expect("it is a number"));
    std::thread::sleep(std::time::Duration::from_secs(seconds));
    vsctl(tools, "doctor").exits(1).says(&["waiting for tier cold"]);
    vsctl(tools, &format!("download {} copy", there.id))
        .exits_nonzero()
        .says(&["cannot read from tier cold"]);
    moving.assert_reads(tools);

    proxy.set(Mode::Faithful);
    await_scheme(tools, &moving, "tier:cold");
    await_object_count(&s3, 6);
    must(tools, "tier check --deep");
    assert!(tools.items(&["events", "--type", "video.damaged"]).is_empty());
    there.assert_reads(tools);
}

#[test]
#[ignore = "needs five nodes: make s3"]
fn an_erasure_coded_video_goes_to_a_tier_and_comes_back_as_stripes() {
    let Some(s3) = S3::start() else { return };
    let cluster = Cluster::start(5, &[]);
    let tools = &cluster.any_node();
    s3.add_tier(tools);
    let video = Video::store(
        tools,
        &numbered(Clip::Heavy, 1, &cluster.work_dir()),
        &["--redundancy", "erasure"],
    );
    await_scheme(tools, &video, "erasure(3+2)");

    move_to(tools, &video, "cold");
    await_chunk_count(&cluster, &cluster.all(), 0);
    video.assert_reads(tools);

    must(tools, "redundancy set @last erasure");
    await_scheme(tools, &video, "erasure(3+2)");
    await_object_count(&s3, 0);
    await_healthy(tools, &[&video]);
    video.assert_reads(tools);
}
