//! Uploads whose client or node is killed.

use vs_tests::{
    Node,
    faults::survive_kills,
    media::{Clip, numbered},
    program::start,
    sha256,
    wait::wait_for,
};

/// Bytes that the first run sends before it is killed.
const SENT_FIRST: u64 = 10 << 20;
/// Bytes of calls that are not the file's, and of those that were in flight when the first run was
/// killed.
const OVERHEAD: u64 = 4 << 20;
const KILLS: u32 = 3;

/// The second run continues the same session and sends only what the server does not have.
#[test]
fn a_killed_upload_continues_from_the_server_s_offset() {
    let (node, proxy, tools) = Node::start_behind_proxy();
    let file = numbered(Clip::Heavy, 1, &node.work_dir());
    let size = std::fs::metadata(&file).expect("the file exists").len();

    let mut command = tools.command("vsctl");
    let first = start(command.args(["upload", "--bwlimit", "12MiB/s"]).arg(&file), None);
    proxy.await_calls_sent(SENT_FIRST);
    first.kill();
    let stored_bytes = wait_for("the server to store some bytes", || {
        let sessions = tools.sessions(&[]);
        assert_eq!(sessions.len(), 1, "{sessions:?}");
        assert_eq!(sessions[0]["state"], "receiving", "{sessions:?}");
        sessions[0]["durable_bytes"].as_u64().filter(|bytes| *bytes > 0)
    });
    let session = tools.sessions(&[])[0]["id"].clone();

    let before = proxy.calls_sent();
    let video = tools.upload(&file, &[]);
    let sent = proxy.calls_sent() - before;
    assert!(
        sent <= size - stored_bytes + OVERHEAD,
        "{stored_bytes} of {size} bytes were stored, and {sent} more were sent"
    );
    let sessions = tools.sessions(&["--all"]);
    assert_eq!(sessions.len(), 1, "the session continues: {sessions:?}");
    assert_eq!(
        (&sessions[0]["id"], &sessions[0]["video_id"]),
        (&session, &video.id.as_str().into())
    );
    assert_eq!(tools.download(&video.id, &node.work_dir().join("copy.mp4")), sha256(&file));
    node.await_clean();
}

#[test]
fn interrupted_sessions_are_listed_resumed_by_another_user_and_cancelled() {
    let (node, proxy, tools) = Node::start_behind_proxy();
    let interrupt_upload = |file: &std::path::Path| {
        let mut command = tools.command("vsctl");
        let sent = proxy.calls_sent();
        let run = start(command.args(["upload", "--bwlimit", "12MiB/s"]).arg(file), None);
        proxy.await_calls_sent(sent + (2 << 20));
        run.kill();
    };
    let one = numbered(Clip::Heavy, 1, &node.work_dir());
    let other = numbered(Clip::Heavy, 2, &node.work_dir());
    interrupt_upload(&one);
    interrupt_upload(&other);
    let sessions = tools.sessions(&[]);
    assert_eq!(sessions.len(), 2, "{sessions:?}");
    assert!(tools.ls(&[]).is_empty(), "incomplete videos are not listed");
    let id_of = |file: &std::path::Path| {
        let name = file.file_name().expect("the path has a name").to_string_lossy().into_owned();
        let session = sessions
            .iter()
            .find(|session| session["file_name"] == name.as_str())
            .expect("the session is listed");
        session["id"].as_str().expect("the id is text").to_owned()
    };

    let other_user = tools.other_user("elsewhere");
    let resumed = other_user.vsctl(&[
        "session",
        "resume",
        &id_of(&one)[..8],
        one.to_str().expect("the path is UTF-8"),
        "-o",
        "jsonl",
    ]);
    let video =
        resumed.ok().json_lines()[0]["video_id"].as_str().expect("the video has an id").to_owned();
    assert_eq!(tools.download(&video, &node.work_dir().join("copy.mp4")), sha256(&one));

    let plan = tools.vsctl(&["session", "cancel", &id_of(&other), "--dry-run"]).ok();
    assert!(plan.out().contains("plan:") && tools.sessions(&[]).len() == 1, "{plan}");
    tools.vsctl(&["session", "cancel", &id_of(&other)]).ok();
    assert!(tools.sessions(&[]).is_empty());
    assert_eq!(tools.ls(&[]).len(), 1);
    tools.vsctl(&["session", "cancel", "0000beef"]).fails(5, "VS-E0501");

    // Its resume record still names the cancelled session.
    assert_eq!(tools.upload(&other, &[]).report["status"], "ready");
    node.await_clean();
}

/// `make long` does more kills.
#[test]
fn nothing_acknowledged_is_lost_when_the_node_is_killed() {
    survive_kills(KILLS);
}
