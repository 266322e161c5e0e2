//! An upload that only one spool has is never called stored, and its loss is reported (DUR-1).

use serde_json::{Value, json};
use vs_tests::{
    Cluster, Node, http,
    line::{must, text, vsctl},
    media::{Clip, held::HeldFfmpeg, numbered},
    program::start,
    storage::{Video, await_healthy, list_chunks},
    wait::{poll_slowly, wait_for},
};

/// What `/healthz` says of uploads, if anything.
fn upload_problem(node: &Node) -> Option<String> {
    let health = http::get(node.addr(), "/healthz").expect("the node answers").json();
    let problems = health["problems"].as_array().expect("problems are a list");
    problems
        .iter()
        .find(|problem| problem["check"] == "uploads")
        .map(|problem| text(&problem["detail"]).to_owned())
}

fn only_session(node: &Node) -> Value {
    let [session] = &node.tools().sessions(&[])[..] else {
        panic!("there is not exactly one session")
    };
    session.clone()
}

#[test]
fn an_upload_without_its_original_is_stored_only_with_its_tracks_and_its_loss_is_reported() {
    let ffmpeg = HeldFfmpeg::new();
    let mut cluster = Cluster::start(3, &[&ffmpeg.setting()]);
    let tools = cluster.tools(0).clone();
    let file = numbered(Clip::Short, 1, &cluster.work_dir());

    ffmpeg.hold();
    let mut upload = cluster.tools(2).command("vsctl");
    let mut upload = start(
        upload.args(["upload", "--keep-original=false", "--wait", "stored"]).arg(&file),
        None,
    );
    ffmpeg.await_held();

    // The node that makes the tracks tells gRPC and HTTP the same.
    let session = only_session(cluster.node(2));
    let id = text(&session["id"]);
    let over_http = http::get(cluster.node(1).addr(), &format!("/uploads/{id}"))
        .expect("the node answers")
        .json();
    for told in [&session, &over_http] {
        assert_eq!(
            json!([told["state"], told["stored"], told["video_id"]]),
            json!(["storing", false, null])
        );
    }
    assert!(upload.is_alive(), "it has not waited: {}", upload.wait());
    upload.kill();

    cluster.node_mut(2).wipe();
    ffmpeg.release();
    let detail = poll_slowly("the upload to be a problem", || upload_problem(cluster.node(0)));
    assert!(detail.contains("only n3 has it"), "{detail}");
    let waiting = poll_slowly("the session to say why it waits", || {
        Some(only_session(cluster.node(0))).filter(|session| session["error"].is_string())
    });
    assert!(
        text(&waiting["error"]).contains("n3 is down") && waiting["expires_at"].is_string(),
        "{waiting}"
    );

    vsctl(&tools, "node rm n3 --lost --yes").ok().says(&[
        &id[..8],
        "is unfinished",
        "upload the file again",
    ]);
    assert!(
        upload_problem(cluster.node(0)).is_some_and(|detail| detail.contains("was lost with n3"))
    );
    vsctl(&tools, "doctor").exits(1).says(&["cluster uploads", "was lost with n3"]);
    vsctl(&tools, "status").ok().says(&["was lost with n3"]);
    let resume = format!("session resume {id} {}", file.display());
    vsctl(&tools, &resume)
        .fails(8, "VS-E0801")
        .says(&["lost before it was stored", "upload the file again"]);
    let over_tus = http::ask(
        cluster.node(0).addr(),
        "HEAD",
        &format!("/uploads/{id}"),
        &[("tus-resumable", "1.0.0")],
        &[],
    );
    assert_eq!(over_tus.expect("the node answers").status, 410);

    let again = tools.upload(&file, &["--keep-original=false", "--wait", "stored"]);
    assert_eq!(tools.show(&again.id)["status"], "ready");
    assert_eq!(upload_problem(cluster.node(0)), None);
}

#[test]
fn a_node_that_does_not_answer_is_no_proof_of_a_loss() {
    let mut cluster = Cluster::start(3, &[]);
    let tools = cluster.tools(0).clone();

    // Some chunk has to be on the other two nodes only.
    let mut videos = Vec::new();
    let chunks = |at: usize| list_chunks(cluster.node(at)).len();
    while videos.is_empty() || chunks(0) == (chunks(0) + chunks(1) + chunks(2)) / 2 {
        let file = numbered(Clip::Short, videos.len() as u64, &cluster.work_dir());
        videos.push(Video::store(&tools, &file, &["--redundancy", "replicate:2"]));
        await_healthy(&tools, &videos.iter().collect::<Vec<_>>());
    }

    cluster.kill(2);
    wait_for("n3 to be down", || cluster.state("n3", 0).filter(|state| state == "down"));
    cluster.cut_off_from_commands(1);
    let unknown = vsctl(&tools, "node rm n3 --lost --yes");
    unknown.fails(10, "VS-E1001").says(&["cannot determine", "n2 may have"]);
    assert!(!unknown.err.contains("--accept-loss"), "{unknown}");

    must(&tools, "node rm n3 --lost --accept-loss --dry-run");

    cluster.heal();
    must(&tools, "node rm n3 --lost --yes");
    videos.iter().for_each(|video| video.assert_downloads(&tools, &[]));
}
