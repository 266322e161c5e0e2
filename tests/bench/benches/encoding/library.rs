//! The videos of this benchmark, and a node that has one.

use std::{
    env,
    path::{Path, PathBuf},
    process::Command,
};

use tempfile::TempDir;

use crate::common::{
    BenchResult, scratch,
    server::Server,
    table::Samples,
    tools::{Tools, output_of},
};

const CLIP_SECONDS: u32 = 30;

/// Runs ffmpeg on these files, and returns what it prints.
pub(crate) fn ffmpeg(
    before: &str,
    inputs: &[&Path],
    after: &str,
    output: &Path,
) -> BenchResult<String> {
    let mut command = Command::new("ffmpeg");
    command.args(["-nostdin", "-v", "error", "-y"]).args(before.split_whitespace());
    for input in inputs {
        command.arg("-i").arg(input);
    }
    let ended = command.args(after.split_whitespace()).arg(output).output()?;
    Ok(String::from_utf8(output_of("ffmpeg", ended)?)?)
}

/// 720p with AC-3 in 5.1, and with open GOPs of 10 s, as x265 makes them unless it is told otherwise.
pub(crate) fn hevc_clip(folder: &Path) -> BenchResult<PathBuf> {
    let clip = folder.join("clip.mkv");
    let args = format!(
        "-t {CLIP_SECONDS} -vf scale=1280:720,setsar=1 -r 24 -c:v libx265 -preset superfast -crf 22 \
         -x265-params log-level=none:keyint=240:scenecut=0 -c:a ac3 -ac 6 -ar 48000"
    );
    match env::var_os("VS_BENCH_CLIP") {
        Some(footage) => ffmpeg("", &[footage.as_ref()], &args, &clip)?,
        None => ffmpeg("-f lavfi -i testsrc2=s=1280x720 -f lavfi -i sine", &[], &args, &clip)?,
    };
    Ok(clip)
}

pub(crate) struct Library {
    pub(crate) node: Server,
    pub(crate) tools: Tools,
    pub(crate) video: PathBuf,
    pub(crate) folder: TempDir,
}

impl Library {
    /// Starts a node, and repeats the clip to a video that is not uploaded yet.
    pub(crate) fn start(clip: &Path, seconds: u32, settings: &[&str]) -> BenchResult<Self> {
        let folder = scratch()?;
        let video = folder.path().join("video.mkv");
        ffmpeg(
            &format!("-stream_loop {}", seconds / CLIP_SECONDS - 1),
            &[clip],
            "-c copy",
            &video,
        )?;

        let node = start_node(&folder.path().join("n1"), &[&["--bootstrap"], settings].concat())?;
        let tools = Tools::new(&folder.path().join("home"), node.addr.to_string())?;
        Ok(Self { node, tools, video, folder })
    }

    pub(crate) fn upload(&self) -> BenchResult<String> {
        self.tools.upload(&self.video, "replicate:1")
    }
}

pub(crate) fn start_node(dir: &Path, args: &[&str]) -> BenchResult<Server> {
    let mut node = Server::vsd(dir, args)?;
    node.start()?;
    node.await_ready()?;
    Ok(node)
}

pub(crate) fn samples(figures: impl IntoIterator<Item = f64>) -> Samples {
    let mut samples = Samples::default();
    figures.into_iter().for_each(|figure| samples.push(figure));
    samples
}
