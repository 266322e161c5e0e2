//! Erasure coding on three machines.

use vs_tests::{
    Cluster, Tools,
    line::{must, vsctl},
    media::{Clip, numbered},
    s3::await_scheme,
    storage::Video,
    wait::poll_slowly,
};

const NARROW: &str = "erasure(2+1)";

fn await_node_down(cluster: &Cluster, id: &str) {
    poll_slowly("the node to be down", || cluster.state(id, 0).filter(|state| state == "down"));
}

fn stored_ratio(tools: &Tools, video: &Video) -> f64 {
    let shown = tools.show(&video.id);
    let bytes = |key: &str| shown[key].as_f64().expect("a number");
    bytes("physical_bytes") / bytes("logical_bytes")
}

#[test]
fn three_nodes_code_cold_videos_play_them_with_a_node_down_and_convert_them_to_shrink() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = &cluster.tools(0).clone();
    tools.configure(&[("policy.min_age", "0s"), ("repair.grace", "1s"), ("drop.delay", "1s")]);
    let cold = Video::store(tools, &numbered(Clip::Heavy, 1, &cluster.work_dir()), &[]);

    // The owner sees the gain and the risks, and has to agree.
    let choose = "settings set redundancy.cold erasure:2+1";
    let risks = ["a second fault during an outage", "cannot be rebuilt", "there is no backup"];
    vsctl(tools, &format!("{choose} --dry-run"))
        .ok()
        .says(&["1 cold video", "WOULD FREE"])
        .says(&risks);
    vsctl(tools, choose).exits(12).says(&risks);
    assert_eq!(cold.scheme(tools), "replicate(3)");
    must(tools, &format!("{choose} --yes"));
    await_scheme(tools, &cold, NARROW);
    assert!(stored_ratio(tools, &cold) < 1.6);
    poll_slowly("the replicas to be deleted", || {
        (tools.vsctl(&["df", "--json"]).ok().json()["unneeded_bytes"] == 0).then_some(())
    });

    cluster.kill(2);
    await_node_down(&cluster, "n3");
    cold.assert_downloads(tools, &[]);
    cold.assert_plays(tools, &[]);

    // Two nodes are no quorum for a stripe, so new data gets replicas, and the stripes stay.
    let subtitles = cluster.work_dir().join("film.en.srt");
    std::fs::write(&subtitles, "1\n00:00:00,000 --> 00:00:01,000\nHello\n")
        .expect("the file is written");
    must(tools, &format!("track add {} {}", cold.id, subtitles.display()));
    let file = numbered(Clip::Standard, 2, &cluster.work_dir());
    let chosen = Video::store(tools, &file, &["--redundancy", "erasure:2+1"]);
    assert_eq!([cold.scheme(tools), chosen.scheme(tools)], [NARROW, "replicate(3)"]);
    vsctl(tools, &format!("redundancy show {}", cold.id)).ok().says(&["stay replicated"]);

    cluster.restart(2);
    await_scheme(tools, &chosen, NARROW);

    vsctl(tools, "node rm n3 --yes").exits(11).says(&["chosen for 1 video, and needs 3 nodes"]);
    must(tools, &format!("redundancy clear {}", chosen.id));
    vsctl(tools, "node rm n3 --yes").ok().says(&["2 videos will be converted to replicas"]);
    for video in [cold, chosen] {
        assert_eq!(video.scheme(tools), "replicate(3)");
        video.assert_downloads(tools, &[]);
    }
}

#[test]
fn a_rendition_of_a_coded_video_is_made_while_a_node_is_down() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = &cluster.tools(0).clone();
    let file = numbered(Clip::Standard, 1, &cluster.work_dir());
    let video = Video::store(tools, &file, &["--redundancy", "erasure:2+1"]);
    assert_eq!(video.scheme(tools), NARROW);

    cluster.kill(2);
    await_node_down(&cluster, "n3");
    must(tools, &format!("track add {} 360p --wait", video.id));
    let rendition = vs_tests::sha256(&tools.download_track(&video.id, "360p"));
    let while_replicated = stored_ratio(tools, &video);

    // Once it is coded like the other tracks, it survives the loss of another node.
    cluster.restart(2);
    poll_slowly("the rendition to be coded", || {
        (stored_ratio(tools, &video) < while_replicated).then_some(())
    });
    cluster.kill(1);
    tools.await_available();
    assert_eq!(vs_tests::sha256(&tools.download_track(&video.id, "360p")), rendition);
}
