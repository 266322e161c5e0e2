//! What the tests of renditions share: sources, what a player gets, and an ffmpeg that they control.

use std::{
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use tempfile::TempDir;
use vs_tests::{
    Cluster, Node, Tools, http,
    media::ffmpeg::{decode, ffmpeg, frame_times},
    program::{bare, run, vsd},
    storage::jobs,
    wait::poll_slowly,
};

pub(crate) const H264: &str = "-c:v libx264 -preset veryfast -pix_fmt yuv420p -sc_threshold 0";
pub(crate) const HEVC: &str = "-c:v libx265 -preset ultrafast -x265-params log-level=none";

/// A test picture of this size and rate, with audio.
pub(crate) fn generate(node: &Node, name: &str, picture: &str, args: &str) -> PathBuf {
    let path = node.work_dir().join(name);
    let args = format!("-f lavfi -i testsrc2=s={picture} -f lavfi -i sine=r=48000 -c:a aac {args}");
    ffmpeg(&args.split_whitespace().chain(path.to_str()).collect::<Vec<_>>());
    path
}

pub(crate) fn source_video(node: &Node, seconds: u32) -> PathBuf {
    generate(node, &format!("{seconds}.mp4"), "854x480:r=2", &format!("-t {seconds} {H264} -g 4"))
}

#[track_caller]
pub(crate) fn get(node: &Node, id: &str, file: &str) -> Vec<u8> {
    let answer = http::get(node.addr(), &format!("/videos/{id}/{file}")).expect("the node answers");
    assert_eq!(answer.status, 200, "{file}: {}", String::from_utf8_lossy(&answer.body));
    answer.body
}

pub(crate) fn get_text(node: &Node, id: &str, file: &str) -> String {
    String::from_utf8(get(node, id, file)).expect("it is text")
}

/// The tracks that a master playlist names.
pub(crate) fn offered(node: &Node, id: &str, playlist: &str) -> String {
    get_text(node, id, playlist)
        .split("tracks/")
        .skip(1)
        .filter_map(|rest| rest.split('/').next())
        .collect::<Vec<_>>()
        .join(" ")
}

/// The init segment and the pieces of a track.
pub(crate) fn urls(node: &Node, id: &str, track: &str) -> Vec<String> {
    let both = get_text(node, id, "master.m3u8") + &get_text(node, id, "source.m3u8");
    let url = both
        .split(['\n', '"'])
        .find(|part| part.starts_with(&format!("tracks/{track}/")))
        .expect("it is offered");
    let list = get_text(node, id, url);
    ["init.mp4"]
        .into_iter()
        .chain(list.lines().filter(|line| !line.starts_with('#')))
        .map(|file| url.replace("index.m3u8", file))
        .collect()
}

/// A track as players get it.
pub(crate) fn served(node: &Node, id: &str, track: &str) -> PathBuf {
    let path = node.work_dir().join(format!("{id}.{track}.mp4"));
    let bytes: Vec<_> = urls(node, id, track).iter().flat_map(|url| get(node, id, url)).collect();
    fs::write(&path, bytes).expect("the file is written");
    path
}

pub(crate) fn key_times(path: &Path) -> Vec<f64> {
    let packets = run(bare("ffprobe")
        .args("-v error -show_entries packet=pts_time,flags -of csv=p=0".split(' '))
        .arg(path));
    packets.ok().out().lines().filter_map(|line| line.split_once(",K")?.0.parse().ok()).collect()
}

/// Requires the frame times of the source, and keyframes at most 5 s apart. Returns their times.
#[track_caller]
pub(crate) fn assert_follows_source(node: &Node, id: &str, track: &str) -> Vec<f64> {
    let path = served(node, id, track);
    let source = frame_times(&served(node, id, "v0"));
    let made = frame_times(&path);
    let keys = key_times(&path);
    let is_same =
        source.len() == made.len() && source.iter().zip(&made).all(|(a, b)| (a - b).abs() < 0.002);
    assert!(is_same, "{track}: {made:?} instead of {source:?}");
    assert!(
        keys.iter().zip(keys[1..].iter().chain(made.last())).all(|(a, b)| b - a < 5.002),
        "{track}: {keys:?}"
    );
    let decoded = decode(&path, 0, "video");
    assert!(
        decoded.count > 0 && decoded.messages.iter().all(|text| text.contains("deprecated")),
        "{track}: {decoded:?}"
    );
    keys
}

/// Waits until the latest encode job is in this state, and returns its id.
#[track_caller]
pub(crate) fn await_job(tools: &Tools, state: &str) -> String {
    poll_slowly(&format!("a job that is {state}"), || {
        let job = jobs(tools, "encode")?.into_iter().next()?;
        assert!(job["state"] != "failed" || state == "failed", "{job}");
        if job["state"] == state { job["id"].as_str().map(str::to_owned) } else { None }
    })
}

#[track_caller]
pub(crate) fn await_done(tools: &Tools, count: usize) {
    poll_slowly("the renditions", || {
        let jobs = jobs(tools, "encode")?;
        assert!(jobs.len() <= count && jobs.iter().all(|job| job["state"] != "failed"), "{jobs:?}");
        (jobs.iter().filter(|job| job["state"] == "done").count() == count).then_some(())
    });
}

pub(crate) fn assert_verify_and_fsck_pass(cluster: &mut Cluster) {
    cluster.assert_replicas_agree();
    for at in cluster.all() {
        cluster.kill(at);
        vsd(&["fsck", "--deep"], &cluster.node(at).data_dir()).ok();
    }
}

/// A script in the place of ffmpeg, which does what its mode says.
pub(crate) struct Gate(TempDir);

impl Gate {
    /// Creates a gate whose ffmpeg writes the video of a run, and then acts on its mode: `hold`, `fail` or `pass`. So the last
    /// piece of each run is held.
    pub(crate) fn holding() -> Self {
        let script = r#"#!/bin/sh
            case "$*" in *" -i pipe:"*libx264*) ;; *) exec ffmpeg "$@";; esac
            ffmpeg "$@" || exit
            until grep -qE 'pass|fail' "$0.mode"; do test -e "$0" || exit; sleep 0.1; done
            grep -q pass "$0.mode""#;
        Self::new(script, "hold")
    }

    pub(crate) fn new(script: &str, mode: &str) -> Self {
        let gate = Self(TempDir::with_prefix("vs-test-").expect("a folder is created"));
        let path = gate.0.path().join("ffmpeg");
        fs::write(&path, script)
            .and_then(|()| fs::set_permissions(&path, fs::Permissions::from_mode(0o755)))
            .expect("it is written");
        gate.set(mode);
        gate
    }

    pub(crate) fn set(&self, mode: &str) {
        fs::write(self.0.path().join("ffmpeg.mode"), mode).expect("the mode is written");
    }

    pub(crate) fn setting(&self) -> String {
        format!("media.ffmpeg={}/ffmpeg", self.0.path().display())
    }
}
