//! Uploads against a fake daemon: bytes received, output, and resuming after an interruption.

use std::{path::PathBuf, process::Stdio, time::Duration};

use crate::fake::{FakeDaemon, run_command};
use tokio::io::AsyncWriteExt;
use vs_core::{error::ErrorCode, hash::Hash};

const MIB: usize = 1 << 20;

/// Non-repeating bytes, so that lost or duplicated ranges are detected.
fn test_bytes(bytes: usize) -> Vec<u8> {
    (0..bytes.div_ceil(8) as u64)
        .flat_map(|n| n.wrapping_mul(0x9e37_79b9_7f4a_7c15).to_le_bytes())
        .take(bytes)
        .collect()
}

fn file(fake: &FakeDaemon, name: &str, bytes: &[u8]) -> PathBuf {
    let path = fake.home.path().join(name);
    std::fs::write(&path, bytes).unwrap();
    path
}

#[tokio::test]
async fn upload_sends_every_byte_and_prints_the_video() {
    let fake = FakeDaemon::start().await;
    let bytes = test_bytes(5 * MIB + 17);
    let path = file(&fake, "na me $x 名前.mp4", &bytes);
    let path = path.to_str().unwrap();

    let output =
        fake.run(&["upload", path, "--title", "Big Buck\nBunny", "--tag", "genre=short"]).await;
    assert_eq!(output.exit, Some(0), "{output:?}");
    let id = format!("{}-0000-4000-8000-000000000000", &Hash::of(&bytes).to_string()[..8]);
    assert_eq!(
        output.stdout,
        format!("✓ Big Buck\\nBunny  {id}  9m56s  5.0 MiB (15.0 MiB stored)\n")
    );
    assert_eq!(output.stderr, format!("  play: vsplay {}\n", &id[..8]));

    let object = fake.run(&["upload", path, "-o", "jsonl"]).await.json();
    let keys: Vec<_> = object.as_object().unwrap().keys().cloned().collect();
    assert_eq!(
        keys.join(" "),
        "path status video_id bytes sha256 deduplicated code error title restored missing_ms \
         sidecars warnings notices trashed"
    );
    assert_eq!(object["sha256"], Hash::of(&bytes).to_string());
    assert_eq!((&object["status"], &object["path"]), (&"ready".into(), &path.into()));

    let state = fake.state();
    assert!(state.spools.values().all(|spool| spool.bytes == bytes));
    let first =
        state.spools.values().find(|spool| spool.begun_with.title == "Big Buck\nBunny").unwrap();
    assert_eq!(first.begun_with.file_name, "na me $x 名前.mp4");
    // Short files are offered by their hash.
    assert_eq!(first.begun_with.sha256, Hash::of(&bytes).0.to_vec());

    // A finished upload leaves no state to resume from.
    assert!(
        !fake
            .home
            .path()
            .join("state/v-stack/uploads")
            .read_dir()
            .unwrap()
            .any(|entry| entry.is_ok())
    );
}

#[tokio::test]
async fn upload_retries_after_disconnects() {
    let fake = FakeDaemon::start().await;
    let bytes = test_bytes(6 * MIB);
    let path = file(&fake, "film.mp4", &bytes);
    fake.state().break_after_bytes = vec![MIB, 2 * MIB];
    let output = fake.run(&["upload", "-q", path.to_str().unwrap()]).await;
    assert_eq!((output.exit, output.stderr.as_str()), (Some(0), ""), "{output:?}");
    let state = fake.state();
    let spool = state.spools.values().next().unwrap();
    assert_eq!((state.spools.len(), spool.bytes == bytes), (1, true));
    assert_eq!(spool.began_at, [0, 2 * MIB as u64, 3 * MIB as u64]);
}

#[tokio::test]
async fn upload_follows_the_spool_node() {
    let (entry_node, holder) = {
        let entry_node = FakeDaemon::start().await;
        let holder = entry_node.start_peer().await;
        (entry_node, holder)
    };
    let bytes = test_bytes(6 * MIB);
    let path = file(&entry_node, "film.mp4", &bytes);
    entry_node.state().spool_node = Some((2, holder.addr.clone()));
    entry_node.state().break_after_bytes = vec![2 * MIB];
    let output = entry_node.run(&["upload", "-q", path.to_str().unwrap()]).await;
    assert_eq!((output.exit, output.stderr.as_str()), (Some(0), ""), "{output:?}");
    let state = entry_node.state();
    assert!(state.spools.values().all(|spool| spool.bytes == bytes));
    assert_eq!(state.appended_at, [holder.addr.clone(), holder.addr]);
    // The second begin is a separate write; the session is closed.
    assert_eq!((state.change_seqs.as_slice(), state.open_clients.len()), ([1, 2].as_slice(), 0));
}

#[tokio::test]
async fn killed_upload_resumes_at_the_server_offset() {
    let fake = FakeDaemon::start().await;
    let bytes = test_bytes(70 * MIB);
    let path = file(&fake, "film.mp4", &bytes);
    let path = path.to_str().unwrap();
    let mut slow = fake.vsctl(&["upload", path, "--bwlimit", "8MiB/s", "--progress", "none"]);
    let mut child = slow.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    while fake.state().spools.values().next().is_none_or(|spool| spool.bytes.len() < 4 * MIB) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    child.kill().await.unwrap();
    let output = fake.run(&["upload", "-o", "jsonl", path]).await;
    assert_eq!(output.exit, Some(0), "{output:?}");
    assert_eq!(output.json()["sha256"], Hash::of(&bytes).to_string());
    let state = fake.state();
    let spool = state.spools.values().next().unwrap();
    assert_eq!((state.spools.len(), spool.bytes == bytes), (1, true));
    assert!(spool.began_at[1] >= 4 * MIB as u64, "{:?}", spool.began_at);
}

#[tokio::test]
async fn interrupted_upload_prints_how_to_resume() {
    let fake = FakeDaemon::start().await;
    let path = file(&fake, "film.mp4", &test_bytes(4 * MIB));
    let path = path.to_str().unwrap();

    let mut slow = fake.vsctl(&["upload", path, "--bwlimit", "256KiB/s", "--progress", "none"]);
    let child = slow.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    while fake.state().spools.values().next().is_none_or(|spool| spool.bytes.is_empty()) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    let pid = child.id().unwrap().to_string();
    tokio::process::Command::new("kill").args(["-INT", &pid]).status().await.unwrap();
    let ended = tokio::time::timeout(Duration::from_secs(10), child.wait_with_output())
        .await
        .unwrap()
        .unwrap();
    assert_eq!(ended.status.code(), Some(130));
    let error_output = String::from_utf8(ended.stderr).unwrap();
    assert!(error_output.contains(&format!("vsctl upload {path}")), "{error_output}");

    // Resuming by id works from anywhere.
    let id = fake.state().spools.keys().next().unwrap()[..8].to_owned();
    let sessions = fake.run(&["session", "ls", "--json"]).await.json();
    assert_eq!(sessions["items"][0]["state"], "receiving");
    let resumed = fake.run(&["session", "resume", &id, path]).await;
    assert_eq!(resumed.exit, Some(0), "{resumed:?}");
    assert_eq!(fake.state().spools.len(), 1);
}

#[tokio::test]
async fn rejected_files_fail_with_the_server_code() {
    let fake = FakeDaemon::start().await;
    fake.state().refuse = Some((b"bad".to_vec(), ErrorCode::MediaRejected));
    let bad = file(&fake, "bad.mp4", b"bad film");
    let good = file(&fake, "good.mp4", &test_bytes(100));
    let bad = bad.to_str().unwrap();
    let good = good.to_str().unwrap();
    let alone = fake.run(&["upload", bad, "-o", "jsonl"]).await;
    assert_eq!(alone.exit, Some(1), "{alone:?}");
    assert!(
        alone.stderr.starts_with("error: not a media file") && alone.stderr.contains("[VS-E0102]"),
        "{alone:?}"
    );
    let object = alone.json();
    assert_eq!((&object["status"], &object["code"]), (&"rejected".into(), &"VS-E0102".into()));
    let stopped = fake.run(&["upload", bad, good]).await;
    assert_eq!((stopped.exit, stopped.stdout.as_str()), (Some(1), ""), "{stopped:?}");
    let partial =
        fake.run(&["upload", bad, good, "--continue-on-error", "-j", "2", "--json"]).await;
    assert_eq!(partial.exit, Some(9), "{partial:?}");
    assert_eq!(partial.json()["items"].as_array().unwrap().len(), 2);
    assert!(partial.stderr.contains("1 of 2 files were uploaded"), "{partial:?}");
}

#[tokio::test]
async fn a_session_that_a_stopped_batch_cannot_abort_is_resumed_by_the_next_upload() {
    let fake = FakeDaemon::start().await;
    fake.state().refuse = Some((b"bad".to_vec(), ErrorCode::MediaRejected));
    fake.state().overlapping_uploads = 2;
    fake.state().fails_aborts = true;
    let bad = file(&fake, "bad.mp4", b"bad film");
    let good = file(&fake, "good.mp4", &test_bytes(100));
    let good = good.to_str().unwrap();

    let stopped = fake.run(&["upload", bad.to_str().unwrap(), good]).await;
    assert_eq!(stopped.exit, Some(1), "{stopped:?}");

    let resumed = fake.run(&["upload", good]).await;
    assert_eq!(resumed.exit, Some(0), "{resumed:?}");
    assert_eq!(fake.state().spools.len(), 2, "no third session has begun");
    assert_eq!(fake.state().videos.len(), 1, "the good file has become a video");
}

#[tokio::test]
async fn a_rerun_counts_the_files_of_the_first_run_as_already_there() {
    let fake = FakeDaemon::start().await;
    fake.state().refuse = Some((b"bad".to_vec(), ErrorCode::MediaRejected));
    let files = [("a.mp4", "first"), ("b.mp4", "bad"), ("c.mp4", "third")]
        .map(|(name, content)| file(&fake, name, content.as_bytes()));
    let mut args = vec!["upload"];
    args.extend(files.iter().map(|path| path.to_str().unwrap()));
    assert_eq!(fake.run(&args).await.exit, Some(9));

    fake.state().refuse = None;
    let rerun = fake.run(&args).await;

    assert!(rerun.stderr.contains("2 uploaded, 1 already in the library"), "{rerun:?}");
}

#[tokio::test]
async fn full_cluster_accepts_a_large_duplicate() {
    let fake = FakeDaemon::start().await;
    let bytes = test_bytes(70 * MIB);
    let known = file(&fake, "film.mp4", &bytes);
    let new = file(&fake, "new.mp4", &bytes[8..]);
    let known = known.to_str().unwrap();
    let new = new.to_str().unwrap();

    assert_eq!(fake.run(&["upload", "-q", known]).await.exit, Some(0));
    assert!(
        fake.state().spools.values().all(|spool| spool.begun_with.sha256.is_empty()),
        "long files are not offered"
    );

    fake.state().is_full = true;
    let output = fake.run(&["upload", known, "--progress", "json", "-o", "jsonl"]).await;
    assert_eq!(output.exit, Some(0), "{output:?}");
    let object = output.json();
    assert_eq!((&object["status"], &object["deduplicated"]), (&"ready".into(), &true.into()));
    assert_eq!(object["sha256"], Hash::of(&bytes).to_string());
    assert!(
        output.stderr.contains(r#""stage":"hashing""#) && !output.stderr.contains("sending"),
        "{output:?}"
    );

    let refused = fake.run(&["upload", new]).await;
    assert!(refused.exit == Some(11) && refused.stderr.contains("[VS-E1101]"), "{refused:?}");

    // Piped input is tried only once: it cannot be hashed in advance.
    let mut piped = fake.vsctl(&["upload", "-"]);
    piped.stdin(std::fs::File::open(known).unwrap());
    assert_eq!(run_command(piped).await.exit, Some(11));

    let state = fake.state();
    assert_eq!(
        (state.change_seqs.as_slice(), state.spools.len()),
        ([1, 1, 2, 1, 2, 1].as_slice(), 1)
    );
}

#[tokio::test]
async fn uploads_stdin_of_unknown_length() {
    let fake = FakeDaemon::start().await;
    let bytes = test_bytes(3 * MIB + 5);
    fake.state().break_after_bytes = vec![MIB];
    let mut piped = fake.vsctl(&["upload", "-", "--title", "piped", "-q"]);
    let mut child =
        piped.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(&bytes).await.unwrap();
    drop(stdin);
    let ended = child.wait_with_output().await.unwrap();
    assert_eq!(ended.status.code(), Some(0), "{ended:?}");
    let state = fake.state();
    let spool = state.spools.values().next().unwrap();
    assert_eq!((spool.begun_with.size, spool.bytes == bytes), (0, true));
}

#[tokio::test]
async fn stream_closed_by_the_server_is_not_eof() {
    let fake = FakeDaemon::start().await;
    let bytes = test_bytes(3 * MIB);
    fake.state().end_after_bytes = vec![MIB];
    let mut piped = fake.vsctl(&["upload", "-", "-q"]);
    let mut child =
        piped.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(&bytes[..MIB]).await.unwrap();
    tokio::time::sleep(Duration::from_millis(500)).await;
    stdin.write_all(&bytes[MIB..]).await.unwrap();
    drop(stdin);
    let ended = child.wait_with_output().await.unwrap();
    assert_eq!(ended.status.code(), Some(0), "{ended:?}");
    assert!(fake.state().spools.values().all(|spool| spool.bytes == bytes));
}

#[tokio::test]
async fn empty_standard_input_is_refused() {
    let fake = FakeDaemon::start().await;
    let ended = fake.run(&["upload", "-"]).await;
    assert_eq!(ended.exit, Some(1), "{ended:?}");
    assert!(ended.stderr.contains("standard input is empty"), "{ended:?}");
}

#[tokio::test]
async fn a_file_that_grows_while_it_is_sent_is_dropped() {
    let fake = FakeDaemon::start().await;
    let path = file(&fake, "film.mp4", &test_bytes(2 * MIB));

    let mut slow = fake.vsctl(&[
        "upload",
        path.to_str().unwrap(),
        "--bwlimit",
        "1MiB/s",
        "--progress",
        "none",
    ]);
    let child = slow.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    while fake.state().spools.values().next().is_none_or(|spool| spool.bytes.is_empty()) {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }

    std::fs::File::options().write(true).open(&path).unwrap().set_len(2 * MIB as u64 + 1).unwrap();
    let ended = child.wait_with_output().await.unwrap();
    let error_output = String::from_utf8(ended.stderr).unwrap();
    assert_eq!(ended.status.code(), Some(1), "{error_output}");
    assert!(
        error_output.contains("is still being written") && error_output.contains("[VS-E0103]"),
        "{error_output}"
    );

    let state = fake.state();
    assert_eq!(
        state.spools.values().next().unwrap().session.state(),
        vs_wire::v1::SessionState::Aborted
    );
}

#[tokio::test]
async fn a_dry_run_sends_nothing_and_a_fifo_is_not_opened() {
    let fake = FakeDaemon::start().await;
    let path = file(&fake, "film.mp4", &test_bytes(2 * MIB));
    let planned = fake.run(&["upload", "--dry-run", path.to_str().unwrap()]).await;
    assert_eq!(planned.exit, Some(0));
    assert!(
        planned.stdout.contains("plan: upload") && planned.stdout.contains("2.0 MiB"),
        "{planned:?}"
    );
    assert!(fake.state().spools.is_empty());
    let fifo = fake.home.path().join("fifo");
    tokio::process::Command::new("mkfifo").arg(&fifo).status().await.unwrap();
    let refused = fake.run(&["upload", fifo.to_str().unwrap()]).await;
    assert_eq!(refused.exit, Some(2), "{refused:?}");
    assert!(refused.stderr.contains("not a regular file"), "{refused:?}");
}

#[tokio::test]
async fn progress_is_json_on_request() {
    let fake = FakeDaemon::start().await;
    let path = file(&fake, "film.mp4", &test_bytes(2 * MIB));
    let output = run_command(fake.vsctl(&[
        "upload",
        path.to_str().unwrap(),
        "--progress",
        "json",
        "-o",
        "name",
    ]))
    .await;
    let objects =
        output.stderr.lines().map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    let stages: Vec<_> =
        objects.map(|object| object["stage"].as_str().unwrap().to_owned()).collect();
    assert!(
        stages.contains(&"sending".to_owned()) && stages.contains(&"storing".to_owned()),
        "{output:?}"
    );
}
