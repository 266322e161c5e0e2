//! A cluster goes from five nodes back to one, and says at each step what is lost.

use vs_tests::{
    Cluster,
    line::{must, vsctl},
    media::{Clip, numbered},
    s3::await_scheme,
    storage::Video,
    wait::poll_slowly,
};

#[test]
fn five_nodes_with_erasure_coding_shrink_to_one() {
    let cluster = Cluster::start(5, &[]);
    let tools = cluster.tools(0);
    tools.configure(&[("policy.min_age", "0s")]);
    let [cold, chosen] = [(1, "auto"), (2, "erasure")].map(|(number, scheme)| {
        let file = numbered(Clip::Standard, number, &cluster.work_dir());
        Video::store(tools, &file, &["--redundancy", scheme])
    });
    [&cold, &chosen].iter().for_each(|video| await_scheme(tools, video, "erasure(3+2)"));
    must(tools, &format!("chunk verify {}", cold.id));

    // Only the scheme that was chosen is in the way, and the hint removes it.
    vsctl(tools, "node drain n5 --yes").exits(11).says(&["chosen for 1 video"]);
    let refused = vsctl(tools, "node rm n5 --yes");
    refused.exits(11).says(&["chosen for 1 video"]);
    vsctl(tools, "node drain n5").exits(11);
    must(tools, refused.after("allow replicas again: `vsctl "));

    vsctl(tools, "node drain n5").exits(12).says(&["2 videos will be converted to replicas"]);
    vsctl(tools, "node rm n5 --yes").ok().says(&[
        "1 failed node instead of 2",
        "converted to replicas",
        "vsd stop",
    ]);
    for video in [&cold, &chosen] {
        assert_eq!(tools.show(&video.id)["scheme"], "replicate(3)");
    }

    must(tools, &format!("redundancy set {} replicate:4", chosen.id));
    await_scheme(tools, &chosen, "replicate(4)");
    vsctl(tools, "node drain n4").exits(12).says(&["1 video will have only 3 replicas"]);
    must(tools, "node rm n4 --yes");

    // What `rm` allows, `drain` allows too.
    vsctl(tools, "node drain n3").exits(12).says(&["a video has 2 copies"]);
    must(tools, "node drain n3 --yes");

    poll_slowly("n2 to lead", || (vsctl(tools, "cluster transfer n2").code == 0).then_some(()));
    vsctl(tools, "node rm n3 --yes").ok().says(&["failover ends", "depend on n2"]);
    poll_slowly("one voter", || cluster.status(0).filter(|status| status["voters"] == 1));
    let members = tools.items(&["cluster", "members"]);
    assert!(
        members.iter().any(|member| member["voter"] == true && member["state"] == "leader"),
        "{members:?}"
    );

    vsctl(tools, "node rm n2 --yes").ok().says(&["a video has one copy"]);
    for video in [cold, chosen] {
        video.assert_downloads(tools, &[]);
    }
}

#[test]
fn a_dead_node_counts_neither_as_a_replica_nor_as_a_voter() {
    let mut cluster = Cluster::start(4, &[]);
    let tools = &cluster.tools(0).clone();
    tools.configure(&[("repair.grace", "1s")]);
    let video = Video::store(tools, &numbered(Clip::Short, 1, &cluster.work_dir()), &[]);

    cluster.kill(3);
    poll_slowly("the warnings", || {
        let planned = vsctl(tools, "node rm n3 --dry-run");
        (planned.err.contains("a video has 2 copies") && planned.err.contains("failover ends"))
            .then_some(())
    });
    video.assert_downloads(tools, &[]);
}
