//! A stream with its publishers, and what viewers get of it.

use std::{
    fs,
    ops::Range,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::Value;
use vs_tests::{
    Output, Tools, http,
    line::{must, text, vsctl},
    media::{Clip, ffmpeg::decode},
    program::{self, Running, bare},
    wait::wait_for,
};

/// [`Clip::Standard`] has so many in its 12 s, with a keyframe every 2 s.
pub(crate) const CLIP_FRAMES: u64 = 288;
pub(super) const SEGMENT_FRAMES: u64 = 48;
pub(crate) const AS_IT_IS: &str = "-c copy";

pub(crate) struct Stream {
    pub(crate) id: String,
    pub(crate) key: String,
    pub(crate) rtmp_url: String,
    /// How many nodes the first response has named for RTMP.
    pub(super) servers_at_first: usize,
    tools: Tools,
}

impl Stream {
    /// `args` begin with the title.
    #[track_caller]
    pub(crate) fn create(tools: &Tools, args: &str) -> Self {
        Self::printed_by(tools, &format!("live create {args}"))
    }

    #[track_caller]
    pub(crate) fn printed_by(tools: &Tools, line: &str) -> Self {
        let row = vsctl(tools, &format!("{line} -o json")).ok().json();
        let [id, key, rtmp_url] =
            ["video_id", "key", "rtmp_url"].map(|name| text(&row[name]).to_owned());
        let servers_at_first = row["rtmp_servers"].as_array().map_or(0, Vec::len);
        Self { id, key, rtmp_url, servers_at_first, tools: tools.clone() }
    }

    /// Where the node of these tools takes it.
    pub(super) fn rtmp_url_at(&self, tools: &Tools) -> String {
        let shown = wait_for("the stream", || self.shown_by(tools));
        format!("{}/{}", text(&shown["rtmp_servers"][0]), self.key)
    }

    fn shown_by(&self, tools: &Tools) -> Option<Value> {
        let output = vsctl(tools, &format!("live show {} -o json", self.id));
        (output.code == 0).then(|| output.json())
    }

    /// Waits until `vsctl live show` prints such a row, and returns that.
    #[track_caller]
    pub(crate) fn until(&self, what: &str, holds: impl Fn(&Value) -> bool) -> Value {
        wait_for(what, || self.shown_by(&self.tools).filter(&holds))
    }

    /// Waits until at least so much is recorded, and returns how much is.
    #[track_caller]
    pub(crate) fn await_recorded_ms(&self, least_ms: u64) -> u64 {
        let recorded_ms = || self.shown_by(&self.tools)?["duration_ms"].as_u64();
        wait_for("the recording to grow", || recorded_ms().filter(|ms| *ms >= least_ms))
    }

    #[track_caller]
    pub(super) fn await_trouble(&self, words: &str) {
        self.until(words, |row| {
            row["trouble"].as_str().is_some_and(|trouble| trouble.contains(words))
        });
    }

    /// Ends it, requires that its video is ready at once and decodes, and returns its frames.
    #[track_caller]
    pub(crate) fn end(&self) -> u64 {
        must(&self.tools, &format!("live end {}", self.id));
        assert_eq!(self.tools.show(&self.id)["status"], "ready");
        decoded(&self.tools.download_track(&self.id, "v0"), "video")
    }

    pub(super) fn hls(&self, addr: &str, quality: &str) -> Hls {
        Hls {
            addr: addr.to_owned(),
            folder: format!("/videos/{}/live/{quality}", self.id),
            home: self.tools.home().into(),
        }
    }
}

/// Sends the clip once, as fast as the node takes it.
pub(crate) fn send(url: &str, output_args: &str) -> Output {
    program::run(&mut publisher("ffmpeg", "", Clip::Standard, output_args, url))
}

/// Sends the clip over and over, at twice its speed.
pub(super) fn keep_sending(url: &str) -> Running {
    program::start(
        &mut publisher("ffmpeg", "-readrate 2 -stream_loop -1", Clip::Standard, AS_IT_IS, url),
        None,
    )
}

pub(crate) fn publisher(
    ffmpeg: &str,
    input_args: &str,
    clip: Clip,
    output_args: &str,
    url: &str,
) -> Command {
    let mut command = bare(ffmpeg);
    command.args(["-nostdin", "-v", "error"]).args(input_args.split_whitespace());
    command
        .arg("-i")
        .arg(clip.path())
        .args(["-f", "flv"])
        .args(output_args.split_whitespace())
        .arg(url);
    command
}

/// The frames or samples of a file's first track, which must decode without a complaint.
#[track_caller]
pub(crate) fn decoded(file: &Path, kind: &str) -> u64 {
    let decoded = decode(file, 0, kind);
    let has_complaint = decoded.messages.iter().any(|message| !message.contains("is deprecated"));
    assert!(decoded.code == 0 && !has_complaint, "{decoded:?}");
    decoded.count
}

/// One quality of a stream at one gateway.
pub(super) struct Hls {
    addr: String,
    pub(super) folder: String,
    home: PathBuf,
}

impl Hls {
    /// Waits until the file exists.
    #[track_caller]
    pub(super) fn get(&self, name: &str) -> http::Answer {
        let path = format!("{}/{name}", self.folder);
        wait_for(&path, || http::get(&self.addr, &path).filter(|answer| answer.status == 200))
    }

    #[track_caller]
    pub(super) fn playlist(&self) -> String {
        self.get("index.m3u8").text()
    }

    /// The file that the first tag of this name has.
    #[track_caller]
    pub(super) fn named_by(&self, tag: &str) -> String {
        let playlist = self.playlist();
        let name = playlist.split(tag).nth(1).and_then(|rest| rest.split('"').nth(1));
        name.unwrap_or_else(|| panic!("no {tag} in {playlist}")).to_owned()
    }

    /// The number of the segment that is being made.
    pub(super) fn current_segment(&self) -> u64 {
        let part = self.named_by("#EXT-X-PRELOAD-HINT");
        part.split('-')
            .next()
            .and_then(|number| number.parse().ok())
            .expect("it begins with its segment")
    }

    /// Segments of the first take as one file.
    #[track_caller]
    pub(super) fn download(&self, segments: Range<u64>) -> PathBuf {
        let mut bytes = self.get(&self.named_by("#EXT-X-MAP")).body;
        bytes.extend(segments.flat_map(|number| self.get(&format!("{number}.m4s")).body));

        let file = self.home.join("watched.mp4");
        fs::write(&file, bytes).expect("the file is written");
        file
    }
}
