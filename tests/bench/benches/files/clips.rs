//! Uploads of folders by each way in, beside rclone.

use std::{path::Path, process::Command};

use crate::{
    commands::{peer, seconds_of, synced_seconds_of, vsctl},
    common::{
        BenchResult,
        server::{Server, free_addr},
        table::{Samples, run_alternating, run_round_robin},
        tools::output_of,
    },
    inputs::megabytes_in,
    run::{Comparison, Run},
};

/// Repeats the upload of a folder in which nothing has changed.
pub(crate) fn measure_upload_again(run: &mut Run<'_>) -> BenchResult<()> {
    let folder = run.inputs.tiny_videos()?;
    let node = run.library_of(&folder)?;
    let copy = run.empty_folder("copy")?;

    let ours = |_| seconds_of(vsctl(&node, "upload -r")?.arg(&folder));
    let theirs = |_| synced_seconds_of(peer("rclone", "copy")?.args([&folder, &copy]));
    run_alternating(1, ours, theirs)?;
    let (ours, theirs) = run_alternating(run.rounds, ours, theirs)?;

    let count = run.inputs.tiny_count;
    let what = &format!("upload -r again, {count} files");
    let row =
        Comparison { what, amount: count.into(), unit: "files/s", peer: "rclone", ratio_min: 1.0 };
    run.row(&row, &ours, &theirs);
    Ok(())
}

/// Uploads new clips into an empty library.
pub(crate) fn measure_uploads(run: &mut Run<'_>) -> BenchResult<()> {
    let clips = &run.inputs.clips()?;
    let mut by_vsctl = |_| {
        let node = run.new_library()?;
        seconds_of(vsctl(&node, "upload -r")?.arg(clips))
    };
    let mut by_page = |_| {
        let node = run.new_library()?;
        seconds_on_page(&format!("http://{}/upload", node.server.addr), clips)
    };
    let mut by_webdav = |_| {
        let node = run.new_library()?;
        seconds_of(&mut copy_to_webdav(&format!("http://{}/dav/", node.server.addr), clips)?)
    };
    let mut by_rclone = |_| seconds_to_rclone(&run.empty_folder("served")?, clips, run.dir);

    let mut seconds = run_round_robin(
        run.rounds,
        &mut [&mut by_vsctl, &mut by_page, &mut by_webdav, &mut by_rclone],
    )?;
    let theirs = Samples::from_iter(seconds.pop().unwrap_or_default());

    let amount = megabytes_in(clips)?;
    let ways = [("upload -r", 1.0), ("the Upload page", 0.8), ("WebDAV", 0.6)];
    for ((way, ratio_min), ours) in ways.into_iter().zip(seconds) {
        let what = &format!("{} clips by {way}", run.inputs.clip_count);
        let row = Comparison { what, amount, unit: "MB/s", peer: "rclone serve webdav", ratio_min };
        run.row(&row, &Samples::from_iter(ours), &theirs);
    }
    Ok(())
}

fn copy_to_webdav(url: &str, folder: &Path) -> BenchResult<Command> {
    let mut rclone = peer("rclone", "copy --webdav-url")?;
    rclone.arg(url).arg(folder).arg(":webdav:clips");
    Ok(rclone)
}

fn seconds_to_rclone(served: &Path, clips: &Path, log_dir: &Path) -> BenchResult<f64> {
    let addr = free_addr()?;
    let mut serve = peer("rclone", &format!("serve webdav --addr {addr}"))?;
    serve.arg(served);

    let mut server = Server::new(addr, serve, &log_dir.join("rclone.log"))?;
    server.start()?;
    server.await_listening()?;
    synced_seconds_of(&mut copy_to_webdav(&format!("http://{addr}/"), clips)?)
}

/// From the click on "Upload" until the page shows every video as ready.
fn seconds_on_page(url: &str, folder: &Path) -> BenchResult<f64> {
    let mut node = Command::new("node");
    node.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("../browser/upload-time.js"));
    nix::unistd::sync();
    let printed = output_of("upload-time.js", node.arg(url).arg(folder).output()?)?;
    Ok(serde_json::from_slice(&printed)?)
}
