//! A node, and a folder in which a test makes its inputs.

use std::{
    fs,
    path::{Path, PathBuf},
};

use serde_json::Value;
use vs_tests::{
    Checked, Node, Tools, http,
    line::text,
    program::{bare, run},
    wait::wait_for,
};

/// The input of ffmpeg for four seconds of a picture, and the arguments that encode it.
pub(super) const PICTURE: &str = "-f lavfi -i testsrc2=s=64x36:r=5:d=4";
pub(super) const H264: &str = "-c:v libx264 -preset ultrafast -pix_fmt yuv420p -g 5";
pub(super) const TONE: &str = "-f lavfi -i sine=f=900:d=4:r=48000";

/// Paths are relative to the home of the node's tools, in which they run.
pub(super) struct Library {
    pub(super) node: Node,
}

impl Library {
    pub(super) fn start() -> Self {
        Self { node: Node::start(&[]) }
    }

    pub(super) fn tools(&self) -> &Tools {
        self.node.tools()
    }

    /// The whole path of a file. Its folder is made.
    pub(super) fn path(&self, name: &str) -> PathBuf {
        let path = self.tools().home().join(name);
        fs::create_dir_all(path.parent().unwrap_or(Path::new("/"))).expect("the folder is made");
        path
    }

    pub(super) fn write(&self, name: &str, bytes: impl AsRef<[u8]>) {
        fs::write(self.path(name), bytes).expect("the file is written");
    }

    pub(super) fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.path(name)).unwrap_or_else(|error| panic!("cannot read {name}: {error}"))
    }

    /// Makes a file with these arguments, which are separated by spaces.
    #[track_caller]
    pub(super) fn ffmpeg(&self, args: &str, name: &str) {
        let mut command = bare("ffmpeg");
        command.current_dir(self.tools().home()).args(["-nostdin", "-v", "error", "-y"]);
        run(command.args(args.split_whitespace()).arg(self.path(name))).ok();
    }

    /// A short video with audio. Its bytes depend on its name.
    pub(super) fn clip(&self, name: &str) {
        let comment = name.replace(' ', "_");
        self.ffmpeg(&format!("{PICTURE} {TONE} {H264} -metadata comment={comment} -f mp4"), name);
    }

    /// Runs `vsctl upload` with these arguments, which has to succeed.
    #[track_caller]
    pub(super) fn upload(&self, args: &[&str]) -> Checked {
        self.tools().vsctl(&[&["upload"], args].concat()).ok()
    }

    /// The tracks of one kind, as `vsctl show` has them.
    #[track_caller]
    pub(super) fn tracks(&self, video: &str, kind: &str) -> Vec<Value> {
        let shown = self.tools().show(video);
        let tracks = shown["tracks"].as_array().expect("tracks are a list");
        tracks.iter().filter(|track| track["kind"] == kind).cloned().collect()
    }

    /// The WebVTT of a subtitle track.
    #[track_caller]
    pub(super) fn subtitles(&self, video: &str, track: &Value) -> String {
        self.tools().vsctl(&["download", video, "-", "--track", text(&track["name"])]).ok().out()
    }

    /// A file below the video in the gateway.
    #[track_caller]
    pub(super) fn get(&self, video: &str, file: &str) -> http::Answer {
        let path = format!("/videos/{}/{file}", text(&self.tools().show(video)["id"]));
        let answer = wait_for("an answer", || http::get(self.node.addr(), &path));
        assert_eq!(answer.status, 200, "{path}: {}", answer.text());
        answer
    }

    /// The `EXT-X-MEDIA` lines of one type in the playlist for browsers.
    #[track_caller]
    pub(super) fn media_lines(&self, video: &str, kind: &str) -> Vec<String> {
        let playlist = self.get(video, "master.m3u8").text();
        let prefix = format!("#EXT-X-MEDIA:TYPE={kind},");
        playlist.lines().filter(|line| line.starts_with(&prefix)).map(str::to_owned).collect()
    }

    /// The names of the tracks that `vsplay` takes with these flags.
    #[track_caller]
    pub(super) fn played(&self, video: &str, flags: &[&str]) -> Vec<String> {
        let common = [video, "--headless", "--no-resume", "--speed", "4", "--report", "-"];
        let report = self.tools().vsplay(&[&common, flags].concat()).ok().json();
        let tracks = report["tracks"].as_array().expect("tracks are a list");
        tracks.iter().map(|track| text(&track["name"]).to_owned()).collect()
    }
}

/// SubRip with one cue.
pub(super) fn subrip(text: &str) -> String {
    format!("1\n00:00:00,500 --> 00:00:03,500\n{text}\n")
}

/// The value of an attribute in a line of HLS, without its quotes; empty if the line has none.
pub(super) fn attribute<'a>(line: &'a str, name: &str) -> &'a str {
    let Some((_, rest)) = line.split_once(&format!(",{name}=")) else { return "" };
    match rest.strip_prefix('"') {
        Some(quoted) => quoted.split('"').next().unwrap_or_default(),
        None => rest.split(',').next().unwrap_or_default(),
    }
}

/// One key of each of these rows.
pub(super) fn column(rows: &[Value], key: &str) -> Value {
    rows.iter().map(|row| row[key].clone()).collect()
}
