//! The next file of a batch is sent while the one before it is processed.

use vs_tests::{
    Node,
    media::{Clip, held::HeldFfmpeg, numbered},
    program::start,
    wait::wait_for,
};

#[test]
fn a_file_that_was_sent_early_is_left_out_if_the_one_before_it_fails() {
    let ffmpeg = HeldFfmpeg::new();
    let node = Node::start(&[&ffmpeg.setting()]);
    let tools = node.tools();
    let [first, second] = [1, 2].map(|number| numbered(Clip::Short, number, &node.work_dir()));
    ffmpeg.hold();
    ffmpeg.set_dying(true);

    let batch = start(tools.command("vsctl").arg("upload").args([first, second]), None);
    wait_for("both files to be sent", || {
        let sessions = tools.sessions(&[]);
        let is_sent = sessions.iter().all(|session| {
            session["state"] != "receiving" || session["durable_bytes"] == session["size_bytes"]
        });
        (sessions.len() == 2 && is_sent).then_some(())
    });
    ffmpeg.release();

    batch.wait().exits(1).says(&["0 uploaded, 1 failed, 1 left"]);
    assert_eq!(tools.ls(&[]).len(), 1, "the first is listed as failed");
    assert!(tools.sessions(&[]).iter().all(|session| session["state"] != "receiving"));
}
