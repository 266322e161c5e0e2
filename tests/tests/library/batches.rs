//! The next file of a batch is sent while the one before it is processed.

use vs_tests::{
    Node,
    media::{Clip, held::HeldFfmpeg, numbered},
    program::start,
    sha256,
    storage::await_disk_report,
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

#[test]
fn files_whose_tracks_are_made_in_advance_are_listed_in_order_up_to_the_first_failure() {
    let ffmpeg = HeldFfmpeg::new();
    let node = Node::start(&[&ffmpeg.setting()]);
    let tools = node.tools();
    let [first, second, broken, last] =
        [1, 2, 3, 4].map(|number| numbered(Clip::Tiny, number, &node.work_dir()));
    std::fs::write(&broken, [7; 5_000]).expect("it is written");
    await_disk_report(&node);
    ffmpeg.hold();

    // The second `first` would become a video without any byte being sent.
    let files = [&first, &second, &broken, &last, &first];
    let batch =
        start(tools.command("vsctl").args(["upload", "--on-duplicate", "new"]).args(files), None);
    wait_for("four files to be under way", || (tools.sessions(&[]).len() == 4).then_some(()));
    ffmpeg.release();

    batch.wait().exits(9).says(&["2 uploaded, 1 failed, 2 left"]);
    assert_eq!(tools.ls(&[]).len(), 2);
    assert_eq!(tools.download("@last", &node.work_dir().join("copy")), sha256(&second));
    assert_eq!(node.metrics()["vsd_upload_head_starts_total"], 1.0);
    node.await_clean();
}
