//! The ffmpeg child process: media in on stdin, frames or audio out on stdout.
//!
//! Media is untrusted, so the child reads nothing but its pipe, and only as MP4; its allocations
//! are limited; it runs in its own process group, which is killed as a whole; and it is always
//! reaped.

use std::{io, path::PathBuf, process::Stdio, time::Duration};

use bytes::{Bytes, BytesMut};
use nix::{
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use tokio::{
    io::{AsyncRead, AsyncReadExt, AsyncWriteExt},
    process::{ChildStdin, ChildStdout, Command},
    sync::{mpsc, oneshot, watch},
};
use tokio_util::task::TaskTracker;
use vs_core::{
    media::{
        index::FragmentStart,
        mp4::{Mp4Piece, Splitter},
    },
    text::sanitize,
};

use crate::chunk_store::Chunk;

/// Blocks decoded ahead of the position.
const BLOCKS_AHEAD_MAX: usize = 8;
/// Largest single allocation in bytes, and largest frame in pixels.
const ALLOCATION_BYTES_MAX: &str = "536870912";
const PIXELS_MAX: &str = "71000000";
/// How much of the stream ffmpeg reads to detect its format.
const PROBE_BYTES: &str = "32768";
/// ffmpeg's names for the format of CMAF.
const FORMATS: &str = "mov,mp4,m4a,3gp,3g2,mj2";

/// How much of stderr is kept.
const STDERR_BYTES_MAX: usize = 4096;

/// The path of ffmpeg, if it is installed.
pub(crate) fn find_ffmpeg() -> Option<PathBuf> {
    which::which("ffmpeg").ok()
}

/// A running ffmpeg. Dropping it kills the child.
#[derive(Debug)]
pub(super) struct FfmpegProcess {
    chunks: Option<mpsc::UnboundedSender<Chunk>>,
    blocks: mpsc::Receiver<Vec<u8>>,
    error: watch::Receiver<Option<String>>,
    _stop: oneshot::Sender<()>,
}

impl FfmpegProcess {
    /// Decodes from the last keyframe before `position`. A task of `reapers` ends when the child is
    /// reaped.
    pub(super) fn spawn(
        options: &str,
        block_bytes: usize,
        position: Duration,
        reapers: &TaskTracker,
    ) -> Result<Self, String> {
        let ffmpeg = find_ffmpeg().ok_or("ffmpeg is not installed")?;
        let mut child = command(ffmpeg, options)
            .spawn()
            .map_err(|error| format!("cannot start ffmpeg: {error}"))?;
        let stdin = child.stdin.take().ok_or("ffmpeg has no pipes")?;
        let stdout = child.stdout.take().ok_or("ffmpeg has no pipes")?;
        let stderr = child.stderr.take().ok_or("ffmpeg has no pipes")?;

        let (chunks, queue) = mpsc::unbounded_channel();
        let (sender, blocks) = mpsc::channel(BLOCKS_AHEAD_MAX);
        let (set_error, error) = watch::channel(None);
        let (stop, stopped) = oneshot::channel::<()>();

        reapers.spawn(async move {
            let feeding = tokio::spawn(async move {
                // A broken pipe only means that the child has exited or was killed.
                if let Err(error) = feed(stdin, queue, position).await
                    && error.kind() != io::ErrorKind::BrokenPipe
                {
                    tracing::warn!(%error, "cannot write to ffmpeg");
                }
            });
            let reading = read(stdout, block_bytes, sender);
            tokio::select! {
                (has_output, message) = async { tokio::join!(reading, read_stderr(stderr)) } => {
                    if !has_output && !message.is_empty() {
                        let why = sanitize(&message);
                        let message = format!("ffmpeg cannot decode this track: {why}");
                        // Nobody listens any more if the process has been dropped.
                        let _ = set_error.send(Some(message));
                    }
                }
                _ = stopped => {}
            }

            feeding.abort();
            kill_group(child.id());
            let _ = child.wait().await;
        });

        Ok(Self { chunks: Some(chunks), blocks, error, _stop: stop })
    }

    /// Queues a chunk for the child's input. Does nothing after [`Self::end`].
    pub(crate) fn feed(&self, chunk: Chunk) {
        if let Some(chunks) = &self.chunks {
            // If the child has exited, `error` says why.
            let _ = chunks.send(chunk);
        }
    }

    /// Ends the input, so that the last frames come out.
    pub(crate) fn end(&mut self) {
        self.chunks = None;
    }

    /// The next frame or block of audio, if one is ready.
    pub(crate) fn next_block(&mut self) -> Option<Vec<u8>> {
        self.blocks.try_recv().ok()
    }

    /// ffmpeg's message, if it ended without any output.
    pub(crate) fn error(&mut self) -> Option<String> {
        self.error.borrow_and_update().clone()
    }
}

/// Kills the child's process group. This is safe because the id is set only until the child is
/// reaped, so it cannot belong to another process.
fn kill_group(id: Option<u32>) {
    if let Some(id) = id.and_then(|id| i32::try_from(id).ok()) {
        // The group may already be gone.
        let _ = killpg(Pid::from_raw(id), Signal::SIGKILL);
    }
}

fn command(ffmpeg: PathBuf, options: &str) -> Command {
    let mut command = Command::new(ffmpeg);
    command.args([
        "-nostdin",
        "-hide_banner",
        "-loglevel",
        "error",
        "-max_alloc",
        ALLOCATION_BYTES_MAX,
    ]);

    // Restrict what untrusted input can make ffmpeg open and parse.
    command.args([
        "-protocol_whitelist",
        "pipe",
        "-format_whitelist",
        FORMATS,
        "-probesize",
        PROBE_BYTES,
    ]);
    command.args([
        "-max_pixels",
        PIXELS_MAX,
        "-copyts",
        "-filter_threads",
        "1",
        "-f",
        "mp4",
        "-i",
        "pipe:0",
    ]);

    command.args(options.split(' ')).arg("pipe:1");

    command
        .process_group(0)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .kill_on_drop(true);
    command
}

/// Writes the init segment, which comes first in the queue, and then the chunks.
async fn feed(
    mut stdin: ChildStdin,
    mut queue: mpsc::UnboundedReceiver<Chunk>,
    position: Duration,
) -> io::Result<()> {
    let Some(init) = queue.recv().await else { return Ok(()) };
    let init = init.read()?;
    stdin.write_all(&init).await?;

    stdin.write_all(&from_keyframe(&init, &mut queue, position).await?).await?;
    while let Some(chunk) = queue.recv().await {
        stdin.write_all(&chunk.read()?).await?;
    }
    Ok(())
}

/// Reads chunks up to the position and drops the fragments before its keyframe, so that a seek need
/// not decode the whole segment. Input that cannot be parsed is passed on to ffmpeg.
async fn from_keyframe(
    init: &[u8],
    queue: &mut mpsc::UnboundedReceiver<Chunk>,
    position: Duration,
) -> io::Result<Bytes> {
    let mut splitter = Splitter::default();
    let mut bytes = BytesMut::new();
    let mut offset = 0;
    let mut keyframe_offset = 0;

    let mut is_reached = position.is_zero() || splitter.push(init).is_err();
    while !is_reached && let Some(chunk) = queue.recv().await {
        let chunk = chunk.read()?;
        bytes.extend_from_slice(&chunk);

        let Ok(items) = splitter.push(&chunk) else { break };
        for item in items {
            let Mp4Piece::Fragment(fragment) = item else { continue };
            if fragment.start == FragmentStart::Key
                && Duration::from_micros(fragment.start_us) <= position
            {
                keyframe_offset = offset;
            }
            offset += fragment.bytes.len();
            is_reached |= Duration::from_micros(fragment.end_us) > position;
        }
    }

    Ok(bytes.freeze().slice(keyframe_offset..))
}

/// Passes the child's output on block by block, and waits while the channel is full. Returns
/// whether there was any block.
async fn read(mut stdout: ChildStdout, block_bytes: usize, blocks: mpsc::Sender<Vec<u8>>) -> bool {
    let mut block = vec![0; block_bytes];
    let mut has_output = false;
    while stdout.read_exact(&mut block).await.is_ok() && blocks.send(block.clone()).await.is_ok() {
        has_output = true;
    }
    has_output
}

/// Returns the first line of stderr. The rest is read too, or the child would block.
pub(crate) async fn read_stderr(mut stderr: impl AsyncRead + Unpin) -> String {
    let mut kept = Vec::new();
    let mut block = [0; 1024];
    while let Ok(count @ 1..) = stderr.read(&mut block).await {
        let room = STDERR_BYTES_MAX.saturating_sub(kept.len());
        kept.extend_from_slice(&block[..count.min(room)]);
    }

    let text = String::from_utf8_lossy(&kept);
    let line = text.lines().next().unwrap_or_default();
    // Drop the prefix of a line such as `[mov @ 0x55d0c0ffee] message`.
    line.split_once("] ").map_or(line, |(_, message)| message).to_owned()
}
