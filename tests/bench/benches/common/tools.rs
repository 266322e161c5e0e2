//! Runs `vsctl` and `vsplay`, and generates test videos.

use std::{
    fs::{self, OpenOptions},
    io::Write,
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    time::{Duration, Instant},
};

use serde_json::Value;

use crate::common::{BenchResult, package};

/// Frame rate and keyframe interval.
const FRAME_RATE: u32 = 25;
const KEYFRAME_FRAMES: &str = "50";
const AUDIO_KBIT_S: u32 = 128;

const MP4_FREE_BOX: &[u8] = b"\0\0\0\x08free";
const MATROSKA_VOID: &[u8] = b"\xec\x80";

/// The tools, with their own home directory and cluster.
#[derive(Clone, Debug)]
pub(crate) struct Tools {
    home: PathBuf,
    /// Comma-separated node addresses.
    endpoints: String,
    wrapper: Vec<String>,
}

/// A video that can be played.
#[derive(Clone, Debug)]
pub(crate) struct Video {
    pub(crate) id: String,
    pub(crate) physical_bytes: f64,
    /// Stored data chunks.
    pub(crate) chunks: u64,
    /// Whether the nodes report every member in place.
    pub(crate) is_whole: bool,
}

impl Tools {
    pub(crate) fn new(home: &Path, endpoints: String) -> BenchResult<Self> {
        fs::create_dir_all(home)?;
        Ok(Self { home: home.to_owned(), endpoints, wrapper: Vec::new() })
    }

    /// Runs the programs behind a [wrapper](super::wrapped_program).
    pub(crate) fn wrapped(self, wrapper: Vec<String>) -> Self {
        Self { wrapper, ..self }
    }

    /// Switches the cluster to TLS and accounts, and logs in.
    pub(crate) fn secure_cluster(&self) -> BenchResult<()> {
        let output = self.command("vsctl")?.args(["cluster", "secure", "--yes"]).output()?;
        output_of("vsctl cluster secure", output).map(drop)
    }

    /// Runs `vsctl` and parses its JSON output.
    pub(crate) fn vsctl(&self, args: &[&str]) -> BenchResult<Value> {
        let output = self.command("vsctl")?.args(args).args(["-o", "json"]).output()?;
        Ok(serde_json::from_slice(&output_of("vsctl", output)?)?)
    }

    /// Waits until no upload is in flight.
    pub(crate) fn await_uploads(&self) -> BenchResult<()> {
        while self.vsctl(&["session", "ls"])?["items"][0].is_object() {
            std::thread::sleep(Duration::from_millis(100));
        }
        Ok(())
    }

    /// Uploads a video as new content and waits until it is playable. Returns its id.
    pub(crate) fn upload(&self, video: &Path, redundancy: &str) -> BenchResult<String> {
        make_different(video)?;
        let mut command = self.command("vsctl")?;
        command.args(["upload", "-o", "jsonl", "--wait", "ready", "--renditions", "none"]);
        let output = command.args(["--redundancy", redundancy]).arg(video).output()?;
        let uploaded: Value = serde_json::from_slice(&output_of("vsctl upload", output)?)?;
        let id = uploaded["video_id"].as_str();
        Ok(id.ok_or_else(|| format!("not uploaded: {uploaded}"))?.to_owned())
    }

    pub(crate) fn download(&self, id: &str, to: &Path) -> BenchResult<()> {
        let output = self.command("vsctl")?.args(["download", id]).arg(to).output()?;
        output_of("vsctl download", output).map(drop)
    }

    pub(crate) fn video(&self, id: &str) -> BenchResult<Video> {
        let shown = self.vsctl(&["show", id])?;
        let number =
            |value: &Value| value.as_u64().ok_or_else(|| format!("a figure is missing: {shown}"));

        let tracks = ["tracks", "hidden_tracks"].map(|key| shown[key].as_array());
        let stored = tracks.into_iter().flatten().flatten();
        let stored = stored.filter(|track| track["derived_from"][0].is_null());
        let chunks = stored.map(|track| number(&track["chunks"])).sum::<Result<_, _>>()?;

        Ok(Video {
            id: id.to_owned(),
            physical_bytes: number(&shown["physical_bytes"])? as f64,
            chunks,
            is_whole: number(&shown["redundancy"]["healthy"])? == chunks
                && shown["redundancy"]["owed"] == 0,
        })
    }

    /// Starts a player that writes a report when the video ends.
    pub(crate) fn play(&self, id: &str, report: &Path) -> BenchResult<Child> {
        let mut command = self.command("vsplay")?;
        command.args(["--headless", "--report"]).arg(report).arg(id);
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::inherit());
        Ok(command.spawn()?)
    }

    pub(crate) fn command(&self, name: &str) -> BenchResult<Command> {
        let mut command = super::wrapped_program(&self.wrapper, name)?;
        command.env("HOME", &self.home).env("XDG_CONFIG_HOME", self.home.join("config"));
        command
            .env("XDG_STATE_HOME", self.home.join("state"))
            .env("XDG_CACHE_HOME", self.home.join("cache"));
        command.env("VSCTL_ENDPOINT", &self.endpoints).env("VSPLAY_ENDPOINT", &self.endpoints);
        Ok(command)
    }
}

/// Returns the seconds that it took. It looks less often as time goes on, and is at most 5 % late.
pub(crate) fn wait_until(
    what: &str,
    mut is_done: impl FnMut() -> BenchResult<bool>,
) -> BenchResult<f64> {
    const TIME_LIMIT: Duration = Duration::from_secs(1_200);

    let began = Instant::now();
    while !is_done()? {
        if began.elapsed() > TIME_LIMIT {
            return Err(format!("waited in vain for {what}").into());
        }
        std::thread::sleep(began.elapsed() / 20);
    }
    Ok(began.elapsed().as_secs_f64())
}

/// Appends an element that players skip, so that the upload is not deduplicated.
pub(crate) fn make_different(video: &Path) -> BenchResult<()> {
    let is_matroska = video.extension().is_some_and(|extension| extension == "mkv");
    let mut file = OpenOptions::new().append(true).open(video)?;
    file.write_all(if is_matroska { MATROSKA_VOID } else { MP4_FREE_BOX })?;
    // or its upload would wait to see whether it grows
    Ok(file.set_modified(std::time::UNIX_EPOCH)?)
}

/// The output of a program that succeeded.
pub(crate) fn output_of(name: &str, output: std::process::Output) -> BenchResult<Vec<u8>> {
    match output.status.success() {
        true => Ok(output.stdout),
        false => {
            let printed = [&output.stdout[..], &output.stderr].concat();
            Err(format!("{name} {}: {}", output.status, String::from_utf8_lossy(&printed).trim())
                .into())
        }
    }
}

/// Generates a video with audio that needs no transcoding. Cached in `folder`.
pub(crate) fn make_video(folder: &Path, mbit_s: u32, seconds: u32) -> BenchResult<PathBuf> {
    let path = folder.join(format!("{mbit_s}-mbit-{seconds}-s.mp4"));
    if path.exists() {
        return Ok(path);
    }

    let rate = format!("{}k", mbit_s * 1_000 - AUDIO_KBIT_S);
    let picture = format!("testsrc2=size=320x180:rate={FRAME_RATE},noise=alls=60:allf=t");
    let mut command = Command::new(package::program("ffmpeg", "ffmpeg")?);
    command.args(["-nostdin", "-v", "error", "-y", "-f", "lavfi", "-i", &picture]);
    command.args([
        "-f",
        "lavfi",
        "-i",
        "sine=frequency=440:beep_factor=4",
        "-t",
        &seconds.to_string(),
    ]);
    command.args([
        "-c:v",
        "libx264",
        "-preset",
        "ultrafast",
        "-pix_fmt",
        "yuv420p",
        "-g",
        KEYFRAME_FRAMES,
    ]);
    command.args([
        "-b:v",
        &rate,
        "-maxrate",
        &rate,
        "-bufsize",
        &rate,
        "-x264-params",
        "nal-hrd=cbr",
    ]);
    command.args(["-c:a", "aac", "-b:a", &format!("{AUDIO_KBIT_S}k")]).arg(&path);

    output_of("ffmpeg", command.output()?)?;
    Ok(path)
}
