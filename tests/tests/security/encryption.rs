//! Encryption at rest: what the disks show, and what keys do that are wrong, lost or replaced.

use std::{
    collections::BTreeSet,
    fs,
    path::{Path, PathBuf},
};

use nix::sys::signal::Signal;
use serde_json::Value;
use tempfile::TempDir;
use vs_tests::{
    Cluster, Node, Output,
    media::{Clip, numbered},
    program::{self, bare, run, start, vsd},
    storage::{Video, await_healthy, flip_bit, list_chunks},
    wait::{poll_slowly, wait_for},
};

const SAMPLES: usize = 500;
const SAMPLE_BYTES: usize = 32;
const SUBTITLE: &str = "Nobody must read this line";

/// A folder with a key file, and the setting for that file.
pub(crate) fn with_key() -> (TempDir, PathBuf, String) {
    let folder = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
    let key = folder.path().join("storage-key");
    let setting = new_key(&key);
    (folder, key, setting)
}

/// Adds a key to a file, and returns the setting for that file.
fn new_key(file: &Path) -> String {
    run(bare(program::path("vsd")).arg("new-key").arg(file)).ok();
    format!("storage.key_file={}", file.display())
}

/// Pieces from all over the picture and audio of a video, and its subtitle, as patterns for `grep`.
struct Samples(PathBuf);

impl Samples {
    fn of(video: &Path) -> Self {
        let bytes = fs::read(video).expect("the video is readable");
        let is_telling =
            |piece: &&[u8]| !piece.contains(&b'\n') && BTreeSet::from_iter(*piece).len() > 26;
        let parts = bytes.chunks(bytes.len() / SAMPLES + SAMPLE_BYTES);
        let mut pieces = Vec::new();
        for part in parts {
            let (candidates, _) = part.as_chunks::<SAMPLE_BYTES>();
            pieces.extend(candidates.iter().map(|piece| &piece[..]).find(is_telling));
        }
        assert!(pieces.len() > SAMPLES / 10, "only {} samples", pieces.len());
        pieces.push(SUBTITLE.as_bytes());
        let file = video.with_extension("samples");
        fs::write(&file, pieces.join(&b'\n')).expect("the samples are written");
        Self(file)
    }

    /// The files below a folder that have one of them. The reserve is large and holds nothing.
    fn found_in(&self, folder: &Path) -> String {
        assert!(folder.is_dir(), "there is no {}", folder.display());
        let found = run(bare("grep")
            .env("LC_ALL", "C")
            .args(["-rlsaF", "--exclude=reserve", "-f"])
            .arg(&self.0)
            .arg(folder));
        assert_eq!(found.err, "");
        found.out()
    }

    /// Requires that neither the data directory nor the folder for temporary files has one.
    #[track_caller]
    fn assert_hidden(&self, node: &Node) {
        assert_eq!(
            self.found_in(&node.data_dir())
                + &self.found_in(&node.data_dir().with_file_name("tmp")),
            ""
        );
    }

    /// Asserts that no sample occurs in the node's data or temporary files, except in the search index, which has the words of
    /// subtitles.
    #[track_caller]
    fn assert_hidden_outside_index(&self, node: &Node) {
        let index = node.data_dir().join("search");
        let found = self.found_in(&node.data_dir());
        assert!(found.lines().all(|file| Path::new(file).starts_with(&index)), "{found}");
        assert_eq!(self.found_in(&node.data_dir().with_file_name("tmp")), "");
    }
}

fn fsck(node: &Node, key: Option<&Path>, flags: &[&str]) -> Output {
    let config = node.work_dir().join("fsck.toml");
    let text =
        format!("[storage]\nkey_file = {:?}\n", key.and_then(Path::to_str).unwrap_or_default());
    fs::write(&config, text).expect("the configuration is written");
    let args = ["fsck", "--deep", "--config", config.to_str().expect("the path is UTF-8")];
    vsd(&[&args[..], flags].concat(), &node.data_dir())
}

/// What `vsctl doctor` says of encryption.
fn check(node: &Node) -> Value {
    let rows = node.tools().vsctl(&["doctor", "-o", "jsonl"]).json_lines();
    rows.into_iter().find(|row| row["check"] == "encryption").expect("encryption is checked")
}

fn await_reencrypted(node: &Node) {
    poll_slowly("every superblock to have the current key", || {
        (node.metrics()["vsd_superblocks_to_reencrypt"] == 0.0).then_some(())
    });
}

/// Kills node and client when a part of a file is durable, and returns the session.
fn kill_during_upload(node: &mut Node, file: &Path, bytes_per_s: u64) -> Value {
    let tools = node.tools().clone();
    let upload = start(
        tools
            .command("vsctl")
            .args(["upload", "--bwlimit", &format!("{bytes_per_s}B/s")])
            .arg(file),
        None,
    );
    let session = wait_for("durable bytes", || {
        tools
            .sessions(&[])
            .pop()
            .filter(|session| session["durable_bytes"].as_u64() > Some(bytes_per_s / 2))
    });
    node.kill();
    upload.kill();
    assert_eq!(session["state"], "receiving");
    session
}

/// Uploads the rest of a file, and requires that its session goes on.
#[track_caller]
fn resume(node: &Node, file: &Path, session: &Value) -> Video {
    let open = node.tools().sessions(&[]);
    assert!(
        open.len() == 1 && open[0]["durable_bytes"].as_u64() >= session["durable_bytes"].as_u64(),
        "{open:?}"
    );
    let video = Video::store(node.tools(), file, &[]);
    let all = node.tools().sessions(&["--all"]);
    assert!(
        all.iter().any(|ended| ended["id"] == session["id"] && ended["video_id"] == *video.id),
        "{all:?}"
    );
    video
}

/// The search index is not encrypted. The guide and `doctor` advise this setting for that.
#[test]
fn no_plain_byte_reaches_the_disk_during_an_upload_that_is_killed_and_resumed() {
    kill_and_resume_an_upload(&["search.subtitles=false"], Samples::assert_hidden);
}

#[test]
fn by_default_no_plain_byte_reaches_the_disk_outside_the_search_index() {
    kill_and_resume_an_upload(&[], Samples::assert_hidden_outside_index);
}

/// The index of this MP4 is at its end, so ffmpeg has to seek in the encrypted spool.
fn kill_and_resume_an_upload(settings: &[&str], assert_hidden: fn(&Samples, &Node)) {
    let (_folder, key, key_setting) = with_key();
    let mut node = Node::start(&[&[key_setting.as_str()], settings].concat());
    let file = numbered(Clip::Heavy, 1, &node.work_dir());
    let bytes = fs::read(&file).expect("the video is readable");
    assert!(bytes[bytes.len() - (64 << 10)..].windows(4).any(|name| name == b"moov"));
    let subtitles = format!("1\n00:00:00,200 --> 00:00:01,800\n{SUBTITLE}\n");
    fs::write(file.with_extension("en.srt"), subtitles).expect("the subtitles are written");
    let samples = Samples::of(&file);

    let session = kill_during_upload(&mut node, &file, 1 << 20);
    assert!(node.spool_bytes() > 1 << 19);
    assert_hidden(&samples, &node);

    node.restart();
    let video = std::thread::scope(|scope| {
        let upload = scope.spawn(|| resume(&node, &file, &session));
        poll_slowly("the upload", || {
            assert_hidden(&samples, &node);
            upload.is_finished().then_some(())
        });
        upload.join().expect("the upload succeeds")
    });
    node.await_clean();
    node.kill();
    assert_hidden(&samples, &node);

    node.restart();
    video.assert_reads(node.tools());
    let subtitles = fs::read_to_string(node.tools().download_track(&video.id, "s0"))
        .expect("subtitles are text");
    assert!(subtitles.contains(SUBTITLE), "{subtitles}");
    let secret = fs::read_to_string(&key).expect("the key is readable");
    assert!(!node.log().contains(&secret[..64]));
    node.stop(Signal::SIGTERM);
    fsck(&node, Some(&key), &[]).ok();
}

#[test]
fn a_wrong_or_missing_key_is_refused_and_destroys_nothing() {
    let (folder, key, setting) = with_key();
    let mut node = Node::start(&[&setting]);
    let video = Video::store(node.tools(), &numbered(Clip::Short, 1, &node.work_dir()), &[]);
    node.await_clean();
    let unfinished = numbered(Clip::Standard, 2, &node.work_dir());
    let session = kill_during_upload(&mut node, &unfinished, 64 << 10);
    let tools = node.tools().clone();
    let contents = || tools.shell("cd ../library && sha256sum chunks/*.vsb spool/*").ok().out();
    let before = contents();
    let right = fs::read_to_string(&key).expect("the key is readable");
    let id = right.split_whitespace().last().expect("the key has an id");
    let wrong = folder.path().join("wrong");
    let cut = folder.path().join("cut");
    new_key(&wrong);
    fs::write(&cut, &right[..63]).expect("the file is written");

    let cases = [
        (wrong.clone(), "VS-E0302", id),
        (PathBuf::new(), "VS-E0302", id),
        (cut, "VS-E0301", "line 1"),
        (folder.path().join("missing"), "VS-E0301", "restore it from your copy"),
    ];
    for (file, code, why) in cases {
        node.add_setting(&format!("storage.key_file={}", file.display()));
        let refused = node.vsd(&["serve"]);
        refused.fails(3, code).says(&[why]);
        assert!(!refused.err.contains(&right[..32]), "{refused}");
        assert_eq!(contents(), before, "after {refused}");
    }
    for file in [Some(&*wrong), None] {
        let checked = fsck(&node, file, &["--fix"]);
        checked.exits(1).says(&[id]);
        assert_eq!(contents(), before, "after {checked}");
    }

    node.add_setting(&setting);
    node.restart();
    video.assert_reads(&tools);
    resume(&node, &unfinished, &session).assert_reads(&tools);
}

#[test]
fn a_systemd_credential_encrypts_all_but_the_plain_directories() {
    let (folder, ..) = with_key();
    let [secret, plain] = ["secret", "plain"].map(|name| folder.path().join(name));
    [&secret, &plain].iter().for_each(|dir| fs::create_dir(dir).expect("the folder is created"));
    let dirs = format!("storage.dirs={},{}", secret.display(), plain.display());
    let credentials = format!("CREDENTIALS_DIRECTORY={}", folder.path().display());
    let mut cluster = Cluster::start_with(
        1,
        &[&dirs, &format!("storage.plain_dirs={}", plain.display())],
        |_, node| {
            node.run_by(&["env", &credentials]);
        },
    );
    let node = cluster.node(0);
    let mut videos = Vec::new();
    wait_for("a good share of chunks in each directory", || {
        let file = numbered(Clip::Standard, videos.len() as u64, &node.work_dir());
        videos.push(Video::store(node.tools(), &file, &[]));
        let metrics = node.metrics();
        (1..=2)
            .all(|dir| metrics[&format!("vsd_dir_chunk_bytes{{dir=\"{dir}\"}}")] > 200_000.0)
            .then_some(())
    });
    let samples = Samples::of(&videos[0].path);
    assert_ne!(samples.found_in(&plain), "");
    assert_eq!(samples.found_in(&secret), "");
    samples.assert_hidden(node);
    videos.iter().for_each(|video| video.assert_reads(node.tools()));
    assert_eq!(check(node)["detail"], "on; no file needs an earlier key");

    cluster.kill(0);
    fs::rename(&secret, folder.path().join("unmounted")).expect("the folder is moved");
    cluster.restart(0);
    assert_eq!(
        check(cluster.node(0))["status"],
        "warning",
        "the disk that is away may need any key"
    );
}

#[test]
fn a_plain_library_is_encrypted_and_then_its_key_is_replaced() {
    let mut node = Node::start(&[]);
    let video = Video::store(node.tools(), &numbered(Clip::Standard, 1, &node.work_dir()), &[]);
    let samples = Samples::of(&video.path);
    let key = node.work_dir().join("key");
    assert_eq!(check(&node)["detail"], "off");
    let second = numbered(Clip::Standard, 2, &node.work_dir());
    let session = kill_during_upload(&mut node, &second, 64 << 10);
    let found = samples.found_in(&node.data_dir());
    assert!(
        found.contains("/chunks/") && found.contains("/spool/"),
        "the samples find plain bytes: {found}"
    );

    node.add_setting(&new_key(&key));
    node.restart();
    video.assert_downloads(node.tools(), &[]);
    let second = resume(&node, &second, &session);
    await_reencrypted(&node);
    node.await_clean();
    samples.assert_hidden(&node);

    // an unfinished upload keeps the key that it began with
    let third = numbered(Clip::Standard, 3, &node.work_dir());
    let session = kill_during_upload(&mut node, &third, 64 << 10);
    new_key(&key);
    node.restart();
    node.kill();
    node.restart();
    await_reencrypted(&node);
    assert_eq!(check(&node)["status"], "warning");
    let third = resume(&node, &third, &session);
    poll_slowly("the first key to be needed no longer", || {
        (check(&node)["status"] == "ok").then_some(())
    });
    node.kill();

    let keys = fs::read_to_string(&key).expect("the keys are readable");
    let (first, newest) = keys.split_once('\n').expect("there are two keys");
    fs::write(&key, first).expect("the key is written");
    node.vsd(&["serve"]).fails(3, "VS-E0302");
    fs::write(&key, newest).expect("the key is written");
    node.restart();
    [video, second, third].iter().for_each(|video| video.assert_reads(node.tools()));
    node.stop(Signal::SIGTERM);
    samples.assert_hidden(&node);
    fsck(&node, Some(&key), &[]).ok();
}

#[test]
fn damage_is_found_by_fsck_and_scrub_and_repaired_from_nodes_with_other_keys() {
    let mut cluster = Cluster::start_with(3, &["storage.scrub_rate=1GiB/s"], |_, node| {
        node.add_setting(&new_key(&node.work_dir().join("key")));
    });
    let tools = cluster.tools(2).clone();
    let key = cluster.node(2).work_dir().join("key");
    let video = Video::store(&tools, &numbered(Clip::Standard, 1, &cluster.work_dir()), &[]);
    await_healthy(&tools, &[&video]);
    let chunks = list_chunks(cluster.node(2));
    let largest =
        chunks.iter().max_by_key(|chunk| chunk["bytes"].as_u64()).expect("the node has chunks");
    cluster.terminate(2);
    fsck(cluster.node(2), Some(&key), &[]).ok();
    flip_bit(cluster.node(2), largest).expect("the bit is flipped");
    let found = fsck(cluster.node(2), Some(&key), &[]);
    found.exits(1).says(&["damaged"]);

    cluster.restart(2);
    tools.await_available();
    tools
        .vsctl(&["scrub", "start", "--wait", "--node", "n3"])
        .fails(8, "VS-E0801")
        .says(&["damaged"]);
    poll_slowly("the chunk to be found damaged and repaired", || {
        let metrics = cluster.node(2).metrics();
        (metrics["vsd_scrub_damaged_total"] >= 1.0 && metrics["vsd_damaged_chunks"] == 0.0)
            .then_some(())
    });
    await_healthy(&tools, &[&video]);
    let samples = Samples::of(&video.path);
    cluster.all().into_iter().for_each(|at| samples.assert_hidden(cluster.node(at)));
    cluster.kill_all(&[0, 1]);
    video.assert_downloads(&tools, &["--stale"]);
    cluster.terminate(2);
    fsck(cluster.node(2), Some(&key), &[]).ok();
}
