//! Uploads that nobody finishes hold up no removal, and what does hold one up is named.

use std::fs;

use vs_tests::{
    Cluster, Node,
    http::{self, Answer},
    line::{text, vsctl},
    media::{Clip, held::HeldFfmpeg, numbered},
    program::start,
    storage::Video,
    wait::{poll_slowly, wait_for},
};

const TUS: (&str, &str) = ("tus-resumable", "1.0.0");
const SENT_BYTES: usize = 1_000;

fn append(node: &Node, upload: &str, offset: usize, bytes: &[u8]) -> Answer {
    let headers = [
        TUS,
        ("content-type", "application/offset+octet-stream"),
        ("upload-offset", &offset.to_string()),
    ];
    http::ask(node.addr(), "PATCH", upload, &headers, bytes).expect("the node answers")
}

/// Sends the beginning of a file, and returns the URL of the upload.
fn abandon(node: &Node, file: &[u8]) -> String {
    let headers = [TUS, ("upload-length", &file.len().to_string())];
    let created =
        http::ask(node.addr(), "POST", "/uploads", &headers, &[]).expect("the node answers");
    let upload = created.header("location").expect("it names the upload").to_owned();
    assert_eq!(append(node, &upload, 0, &file[..SENT_BYTES]).status, 204);
    upload
}

#[test]
fn a_removal_waits_for_no_abandoned_upload_and_names_the_one_that_it_waits_for() {
    let ffmpeg = HeldFfmpeg::new();
    let cluster = Cluster::start(3, &[&ffmpeg.setting()]);
    let node = cluster.node(0);
    let tools = cluster.tools(0);
    // With a stored original, a video is listed while its tracks are made.
    tools.configure(&[("upload.lease", "1s"), ("originals.derive", "off")]);

    let path = numbered(Clip::Short, 1, &cluster.work_dir());
    let file = fs::read(&path).expect("the clip is readable");
    let on_staying_node = abandon(node, &file);
    let on_leaving_node = abandon(cluster.node(2), &file);

    ffmpeg.hold();
    let busy = tools.upload(&numbered(Clip::Short, 2, &cluster.work_dir()), &["--wait", "stored"]);
    let line = format!("exec vsctl -e {} node rm n3 --yes 2>rm.log", tools.endpoint());
    let removal = start(&mut tools.shell_command(&line), None);

    let command = format!("`vsctl --endpoint {} show {}`", tools.endpoint(), &busy.id[..8]);
    let has_named = |log: &String| log.contains("n1 is processing") && log.contains(&command);
    wait_for("the upload to be named", || {
        fs::read_to_string(tools.home().join("rm.log")).ok().filter(has_named)
    });
    node.await_metric(r#"vsd_cluster_nodes{state="draining"}"#, |nodes| nodes == 1.0);

    let jobs = tools.items(&["job", "ls"]);
    let job = jobs.iter().find(|job| job["kind"] == "remove").expect("the removal is a job");
    vsctl(tools, &format!("job show {}", text(&job["id"]))).ok().says(&["is processing"]);

    ffmpeg.release();
    removal.wait().ok();
    assert_eq!(append(node, &on_leaving_node, SENT_BYTES, &file[SENT_BYTES..]).status, 410);
    vsctl(tools, "status").ok().says(&["1 in flight"]);

    // The other one goes on where it was, and its chunks go to the nodes that are left.
    assert_eq!(append(node, &on_staying_node, SENT_BYTES, &file[SENT_BYTES..]).status, 204);
    let session = poll_slowly("the upload to be ready", || {
        Some(http::get(node.addr(), &on_staying_node)?.json())
            .filter(|session| session["state"] == "ready")
    });
    Video::load(tools, text(&session["video_id"]).to_owned(), &path).assert_downloads(tools, &[]);
}
