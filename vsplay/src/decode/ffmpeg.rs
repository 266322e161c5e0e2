//! The ffmpeg child process: media in on stdin, frames out on stdout.
//!
//! Media is untrusted, so the child reads nothing but its pipe, and only as MP4; its allocations are limited; it runs
//! with low priority in its own process group, which is killed as a whole; and it is always reaped.

use std::{env, path::PathBuf, process::Stdio, sync::Arc};

use bytes::Bytes;
use nix::{
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWriteExt},
    process::{ChildStdin, ChildStdout, Command},
    sync::{mpsc, oneshot, watch},
    task::JoinHandle,
};
use vs_core::{
    media::picture::{Hdr, Picture, deinterlace_filter},
    text::sanitize,
};

use super::frame::{Palette, Size, VideoFrame};

/// More frames than a terminal can show would be wasted.
pub(crate) const FRAMES_PER_SECOND: u32 = 15;
/// Frames decoded ahead of the position.
const FRAMES_AHEAD_MAX: usize = 8;
/// Largest single allocation in bytes, and largest frame in pixels.
const ALLOCATION_BYTES_MAX: &str = "536870912";
const PIXELS_MAX: &str = "71000000";
/// How much of the stream ffmpeg reads to detect its format.
const PROBE_BYTES: &str = "1000000";
/// ffmpeg's names for the format of CMAF.
const FORMATS: &str = "mov,mp4,m4a,3gp,3g2,mj2";
const NICENESS: &str = "10";
/// How much of stderr is kept.
const STDERR_BYTES_MAX: usize = 4096;

/// The path of ffmpeg, if it is installed.
pub(crate) fn find_ffmpeg() -> Option<PathBuf> {
    let path = env::var_os("PATH")?;
    env::split_paths(&path).map(|folder| folder.join("ffmpeg")).find(|file| file.is_file())
}

#[derive(Debug)]
pub(crate) struct FfmpegProcess {
    chunks: Option<mpsc::UnboundedSender<Bytes>>,
    frames: mpsc::Receiver<Arc<VideoFrame>>,
    error: watch::Receiver<Option<String>>,
    stop: oneshot::Sender<()>,
    reaped: JoinHandle<()>,
}

impl FfmpegProcess {
    /// Starts decoding and drops the first `skip` frames.
    pub(crate) fn spawn(picture: Picture, size: Size, palette: Palette, skip: u32) -> Result<Self, String> {
        let ffmpeg = find_ffmpeg().ok_or("ffmpeg is not installed")?;
        let mut child =
            command(ffmpeg, &filter(picture, size)).spawn().map_err(|error| format!("cannot start ffmpeg: {error}"))?;
        let (Some(stdin), Some(stdout), Some(stderr)) = (child.stdin.take(), child.stdout.take(), child.stderr.take())
        else {
            return Err("ffmpeg has no pipes".to_owned());
        };
        let (chunks, queue) = mpsc::unbounded_channel();
        let (sender, frames) = mpsc::channel(FRAMES_AHEAD_MAX);
        let (set_error, error) = watch::channel(None);
        let (stop, stopped) = oneshot::channel::<()>();
        let reaped = tokio::spawn(async move {
            let feeding = tokio::spawn(feed(stdin, queue));
            let reading = read(stdout, size, palette, skip, sender);
            tokio::select! {
                (count, message) = async { tokio::join!(reading, read_stderr(stderr)) } => {
                    if count == 0 && !message.is_empty() {
                        let message = format!("ffmpeg cannot decode this track: {}", sanitize(&message));
                        let _ = set_error.send(Some(message));
                    }
                }
                _ = stopped => {}
            }
            feeding.abort();
            kill_group(child.id());
            let _ = child.wait().await;
        });
        Ok(Self { chunks: Some(chunks), frames, error, stop, reaped })
    }

    pub(crate) fn feed(&self, bytes: Bytes) {
        if let Some(chunks) = &self.chunks {
            // If the child has exited, `error` says why.
            let _ = chunks.send(bytes);
        }
    }

    /// Ends the input, so that the last frames come out.
    pub(crate) fn end(&mut self) {
        self.chunks = None;
    }

    pub(crate) fn next_frame(&mut self) -> Option<Arc<VideoFrame>> {
        self.frames.try_recv().ok()
    }

    /// Why there was not a single frame.
    pub(crate) fn error(&mut self) -> Option<String> {
        self.error.borrow_and_update().clone()
    }

    /// Kills the child; the returned task ends when it is reaped.
    pub(crate) fn stop(self) -> JoinHandle<()> {
        let _ = self.stop.send(());
        self.reaped
    }
}

/// Safe because the id is set only until the child is reaped, so it cannot belong to another process.
fn kill_group(id: Option<u32>) {
    if let Some(id) = id.and_then(|id| i32::try_from(id).ok()) {
        let _ = killpg(Pid::from_raw(id), Signal::SIGKILL);
    }
}

fn command(ffmpeg: PathBuf, filter: &str) -> Command {
    let mut command = Command::new("nice");
    command.args(["-n", NICENESS]).arg(ffmpeg);
    command.args(["-nostdin", "-hide_banner", "-loglevel", "error", "-max_alloc", ALLOCATION_BYTES_MAX]);
    command.args(["-protocol_whitelist", "pipe", "-format_whitelist", FORMATS, "-probesize", PROBE_BYTES]);
    command.args(["-max_pixels", PIXELS_MAX, "-f", "mp4", "-i", "pipe:0"]);
    command.args(["-map", "0:v:0", "-an", "-sn", "-dn", "-vf", filter, "-pix_fmt", "rgb24"]);
    command.args(["-f", "rawvideo", "pipe:1"]);
    command.process_group(0).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).kill_on_drop(true);
    command
}

/// Deinterlaces, scales to the pane with the display aspect ratio, tone-maps the few pixels that are left, and adds bars.
fn filter(picture: Picture, size: Size) -> String {
    let deinterlace = deinterlace_filter(picture.width, picture.height);
    let tone_map = picture.hdr.map_or("null".to_owned(), Hdr::tone_map_filter);
    let (w, h) = size.pixels();
    format!(
        "{deinterlace},fps={FRAMES_PER_SECOND},scale=w='max(1,trunc(min({w},{h}*dar)))':h='max(1,trunc(min({h},{w}/dar)))':\
         flags=area,{tone_map},setsar=1,pad={w}:{h}:(ow-iw)/2:(oh-ih)/2"
    )
}

async fn feed(mut stdin: ChildStdin, mut queue: mpsc::UnboundedReceiver<Bytes>) {
    while let Some(bytes) = queue.recv().await {
        if stdin.write_all(&bytes).await.is_err() {
            return;
        }
    }
}

/// Reads and encodes frames while there is space in the channel. Returns their number.
async fn read(
    mut stdout: ChildStdout,
    size: Size,
    palette: Palette,
    skip: u32,
    frames: mpsc::Sender<Arc<VideoFrame>>,
) -> u32 {
    let mut rgb = vec![0; size.frame_bytes()];
    let mut count = 0u32;
    while stdout.read_exact(&mut rgb).await.is_ok() {
        count = count.saturating_add(1);
        if count > skip && frames.send(Arc::new(VideoFrame::encode(size, &rgb, palette))).await.is_err() {
            break;
        }
    }
    // the last frame stays, also after a seek into it
    if (1..=skip).contains(&count) {
        let _ = frames.send(Arc::new(VideoFrame::encode(size, &rgb, palette))).await;
    }
    count
}

/// Returns the first line of stderr. The rest is read too, or the child would block.
async fn read_stderr(mut stderr: impl AsyncRead + Unpin) -> String {
    let mut kept = Vec::new();
    let mut piece = [0; 1024];
    while let Ok(count @ 1..) = stderr.read(&mut piece).await {
        let room = STDERR_BYTES_MAX.saturating_sub(kept.len());
        kept.extend_from_slice(&piece[..count.min(room)]);
    }
    let text = String::from_utf8_lossy(&kept);
    let line = text.lines().next().unwrap_or_default();
    // `[mov @ 0x55d0c0ffee] message`
    line.split_once("] ").map_or(line, |(_, message)| message).to_owned()
}
