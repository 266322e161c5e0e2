//! Automatic repair after nodes are lost, also when leaders are killed or frozen meanwhile (DUR-1,
//! DUR-2).

use vs_tests::{
    Cluster, Output, Tools,
    storage::{
        Video, await_healthy, await_repair_idle, await_repair_running, chunk_count, generate,
        list_chunks, repair_status,
    },
    wait::poll_slowly,
};

const VIDEO_BYTES: u64 = 12 << 20;
/// A repair rate so low that a repair can be interrupted.
const SLOW: (&str, &str) = ("repair.rate", "512KiB/s");
/// The lowest repair rate, at which little is repaired between two interruptions.
const SLOWEST: (&str, &str) = ("repair.rate", "64KiB/s");
const FAST: (&str, &str) = ("repair.rate", "1GiB/s");
/// Repair and garbage collection begin soon.
const NO_DELAY: [(&str, &str); 2] = [("repair.grace", "5s"), ("drop.delay", "1s")];
const LEADERS_KILLED: usize = 3;
/// Even at the lowest rate, a repair of [`VIDEO_BYTES`] ends before the last kill on a busy machine.
const LONG_REPAIR_VIDEO_BYTES: u64 = 3 * VIDEO_BYTES;

/// A replicated video and a striped one.
fn videos(cluster: &Cluster, bytes: u64) -> [Video; 2] {
    let tools = cluster.any_node();
    [(1, "replicate:3"), (2, "erasure")]
        .map(|(number, scheme)| generate(cluster, &tools, number, bytes, &["--redundancy", scheme]))
}

/// A follower that is not the node by which others join.
fn pick_follower(cluster: &Cluster) -> usize {
    let leader = cluster.await_leader();
    cluster.others(leader).into_iter().rfind(|at| *at != 0).expect("there is a follower")
}

fn remove(tools: &Tools, id: &str) -> Output {
    tools.vsctl(&["node", "rm", id, "--yes"])
}

/// With four nodes left, the replicated video is repaired. The striped one waits for a fifth node.
#[test]
fn a_new_node_replaces_one_that_stays_down() {
    let mut cluster = Cluster::start(5, &[]);
    let tools = cluster.any_node();
    tools.configure(&NO_DELAY);
    let [replicated, striped] = videos(&cluster, VIDEO_BYTES);
    let dead = pick_follower(&cluster);
    let dead_id = cluster.id(dead, 0).expect("the node is listed");
    cluster.kill(dead);
    await_healthy(&tools, &[&replicated]);
    poll_slowly("repair to report what stripes wait for", || {
        let waiting = repair_status(&tools)?["waiting"].to_string();
        (waiting.contains(&dead_id) || waiting.contains("more nodes")).then_some(())
    });
    striped.assert_reads(&tools);
    let refused = remove(&tools, &dead_id);
    assert_eq!(refused.code, 6, "stripes are placed on the node: {refused}");

    let others = cluster.others(dead);
    cluster.kill_all(&others[..2]);
    replicated.assert_downloads(&cluster.any_node(), &["--stale"]);
    cluster.restart_all(&others[..2]);

    let new = cluster.add();
    await_healthy(&tools, &[&replicated, &striped]);
    assert!(!list_chunks(cluster.node(new)).is_empty(), "the new node has chunks");
    remove(&tools, &dead_id).ok();
    poll_slowly("the dead node to be out", || {
        cluster.state(&dead_id, 0).filter(|state| state == "out")
    });
    await_repair_idle(&tools);
    // while the new node replaces the dead one as a voter, a majority of both groups is needed
    poll_slowly("the new node to be a voter", || {
        let status = tools.vsctl(&["cluster", "status", "-o", "json"]);
        let status = (status.code == 0).then(|| status.json())?;
        let members = status["members"].as_array()?;
        let is_gone = members.iter().all(|member| member["id"] != dead_id.as_str());
        (is_gone && status["voters"] == 5 && members.len() == 5).then_some(())
    });
    cluster.kill_all(&[others[1], others[2]]);
    let tools = cluster.any_node();
    tools.await_available();
    [&replicated, &striped].iter().for_each(|video| video.assert_reads(&tools));
    cluster.restart_all(&[others[1], others[2]]);
    assert_eq!(cluster.state(&dead_id, 0).as_deref(), Some("out"));
}

/// Everything is repaired without the sixth node, whose machine then returns as a new node.
#[test]
fn five_of_six_nodes_repair_everything() {
    let mut cluster = Cluster::start(6, &[]);
    let tools = cluster.any_node();
    tools.configure(&NO_DELAY);
    let videos = videos(&cluster, VIDEO_BYTES);
    let videos: Vec<_> = videos.iter().collect();
    let dead = pick_follower(&cluster);
    let dead_id = cluster.id(dead, 0).expect("the node is listed");
    cluster.kill(dead);
    await_healthy(&tools, &videos);
    await_repair_idle(&tools);
    let lost: Vec<_> = cluster.others(dead).into_iter().rev().take(2).collect();
    cluster.kill_all(&lost);
    let tools = cluster.any_node();
    tools.await_available();
    videos.iter().for_each(|video| video.assert_reads(&tools));
    cluster.restart_all(&lost);
    await_healthy(&tools, &videos);

    poll_slowly("the dead node to be removable", || {
        (remove(&tools, &dead_id).code == 0).then_some(())
    });
    cluster.replace(dead);
    let new_id = poll_slowly("the new node", || cluster.id(dead, 0).filter(|id| *id != dead_id));
    poll_slowly("the new node to get chunks", || {
        (chunk_count(&cluster, &[dead]) > 0).then(|| cluster.state(&new_id, 0)).flatten()
    });
    await_healthy(&tools, &videos);
    assert_eq!(cluster.state(&dead_id, 0).as_deref(), Some("out"), "ids are never reused");
    videos.iter().for_each(|video| video.assert_reads(&tools));
}

/// Six nodes, of which one is lost and being repaired.
fn start_repair(video_bytes: u64) -> (Cluster, Tools, [Video; 2], usize) {
    let mut cluster = Cluster::start(6, &[]);
    let tools = cluster.any_node();
    tools.configure(&NO_DELAY);
    tools.configure(&[SLOW]);
    let videos = videos(&cluster, video_bytes);
    let dead = pick_follower(&cluster);
    cluster.kill(dead);
    await_repair_running(&tools);
    (cluster, tools, videos, dead)
}

/// Requires that the repair completes and that two more nodes may be lost.
fn assert_repaired(cluster: &mut Cluster, videos: &[Video; 2], dead: usize) {
    let tools = cluster.any_node();
    tools.configure(&[FAST]);
    await_healthy(&tools, &videos.iter().collect::<Vec<_>>());
    await_repair_idle(&tools);
    let lost: Vec<_> = cluster.others(dead).into_iter().take(2).collect();
    cluster.kill_all(&lost);
    let tools = cluster.any_node();
    tools.await_available();
    videos.iter().for_each(|video| video.assert_reads(&tools));
}

#[test]
fn a_repair_continues_when_its_leaders_are_killed() {
    let (mut cluster, tools, videos, dead) = start_repair(LONG_REPAIR_VIDEO_BYTES);
    for _ in 0..LEADERS_KILLED {
        tools.configure(&[SLOW]);
        await_repair_running(&tools);
        tools.configure(&[SLOWEST]);

        let leader = cluster.await_leader();
        cluster.kill(leader);
        let others: Vec<_> = cluster.others(leader).into_iter().filter(|at| *at != dead).collect();
        let _ = cluster.await_leader_among(&others);
        cluster.restart(leader);
        videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    }

    // the next leader knows that repair is paused
    let control = |what: &str| drop(tools.vsctl(&["repair", what]).ok());
    control("pause");
    let leader = cluster.await_leader();
    cluster.kill(leader);
    cluster.restart(leader);
    poll_slowly("the next leader to report that repair is paused", || {
        (repair_status(&tools)?["state"] == "paused").then_some(())
    });

    tools.configure(&[FAST]);
    let done = repair_status(&tools).map(|status| status["bytes_done"].clone());
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    assert_eq!(
        repair_status(&tools).map(|status| status["bytes_done"].clone()),
        done,
        "a paused repair makes no progress"
    );

    control("resume");
    assert_repaired(&mut cluster, &videos, dead);
}

/// A frozen leader continues in the middle of a repair that another one has taken over.
#[test]
fn a_former_leader_that_continues_late_does_no_harm() {
    let (mut cluster, _, videos, dead) = start_repair(VIDEO_BYTES);
    let frozen = cluster.await_leader();
    cluster.freeze(frozen);
    let others: Vec<_> = cluster.others(frozen).into_iter().filter(|at| *at != dead).collect();
    let leader = cluster.await_leader_among(&others);
    let tools = cluster.tools(leader).clone();
    tools.await_available();
    await_repair_running(&tools);
    poll_slowly("the frozen node to leave the layout", || {
        let shown = tools.vsctl(&["layout", "show", "-o", "json"]);
        let id = cluster.id(frozen, leader)?;
        (shown.code == 0 && !shown.json()["nodes"].to_string().contains(&format!("\"{id}\"")))
            .then_some(())
    });
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
    cluster.thaw(frozen);
    assert_repaired(&mut cluster, &videos, dead);
}
