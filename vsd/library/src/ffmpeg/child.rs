//! Runs ffprobe, ffmpeg and the programs that recognise speech, text and pictures on untrusted files.
//!
//! Each has a process group of its own, low priority, no terminal, limited memory and processor
//! time, and cannot write a regular file (its outputs are pipes). It is stopped with SIGTERM, then
//! SIGKILL, and always reaped.

use std::{
    ffi::OsStr,
    io::ErrorKind,
    os::{fd::OwnedFd, unix::process::ExitStatusExt},
    path::{Path, PathBuf},
    process::{ExitStatus, Stdio},
    time::Duration,
};

use command_fds::{CommandFdExt, FdMapping};
use nix::{
    fcntl::{FcntlArg, fcntl},
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::unix::pipe,
    process::{Child, ChildStderr, ChildStdin, ChildStdout, Command},
    task::JoinHandle,
    time::timeout,
};
use vs_core::error::{ErrorCode, Failure};
use vsd_base::{boxed, config::MediaConfig};
use vsd_core_media::{
    encode::encoder::Priority,
    upload::{
        ffmpeg_args::{FIRST_OUTPUT_FD, FfmpegVersion},
        host::ProcessError,
        probe::PROBE_ARGS,
        track_plan::{MediaPlan, plan_media},
    },
};

use super::{deadline::ReadDeadline, limits::Limits, recorded, spawner};

/// Containers that are opened, by ffmpeg's names. Playlists and anything else that names other
/// files are not among them, and so neither is `mlv`. `mjpeg` would take photos.
const FORMATS: &str = "mov,mp4,m4a,3gp,3g2,mj2,matroska,webm,avi,flv,live_flv,mpegts,mpeg,ogg,mp3,\
                       aac,flac,wav,ac3,eac3,asf,mxf,dv,h264,hevc,m4v,mpegvideo,\
                       dhav,ifv,luodat,lvf,sdr2,cine,r3d,ser,rm,wtv";
/// The first arguments of both programs. They look a minute into a recording for audio that begins
/// late.
pub(crate) fn common_args(input: &str) -> [&'static str; 10] {
    let protocols = if input.starts_with("http:") { "file,pipe,http,tcp" } else { "file,pipe" };
    [
        "-v",
        "level+error",
        "-protocol_whitelist",
        protocols,
        "-format_whitelist",
        FORMATS,
        "-analyzeduration",
        "60M",
        "-probesize",
        "100M",
    ]
}

/// What `level+error` puts before ffmpeg's own messages. Its libraries print others, as libgcrypt
/// does in containers.
const LEVEL_TAGS: [&str; 3] = ["[error] ", "[fatal] ", "[panic] "];
/// Bytes of a child's messages that are kept.
const STDERR_BYTES_MAX: usize = 8 << 10;
/// The first output is usually the video. With the usual 64 KiB, ffmpeg would stop whenever its
/// reader does something else.
const FIRST_PIPE_BYTES: i32 = 1 << 20;
/// How long a child may take to end after SIGTERM.
const TERM_GRACE: Duration = Duration::from_secs(2);
/// How long a child may take to end once it has closed its output.
const END_GRACE: Duration = Duration::from_secs(30);
/// ffmpeg's exit status after a signal.
const INTERRUPTED: i32 = 255;
/// Children inherit these, by which they find the drivers of a graphics device.
const DRIVER_VARIABLES: [&str; 3] = ["LIBVA_DRIVER_NAME", "LIBVA_DRIVERS_PATH", "LD_LIBRARY_PATH"];
/// Exit statuses of the wrappers when the program cannot be started.
const NOT_STARTED: [i32; 2] = [126, 127];

/// A running child.
#[derive(Debug)]
pub(crate) struct ChildProcess {
    child: Child,
    pub(crate) stdout: ChildStdout,
    /// The pipes that the child writes to as [`FIRST_OUTPUT_FD`] and the descriptors after it.
    pub(crate) outputs: Vec<pipe::Receiver>,
    stderr_head: JoinHandle<String>,
}

impl ChildProcess {
    /// Returns `None` once the child has been reaped.
    pub(crate) fn pid(&self) -> Option<u32> {
        self.child.id()
    }

    /// Starts `program` with `args`, and with this many pipes beside its standard output. It can read `inputs` as the
    /// descriptors after those.
    pub(crate) fn start(
        media: &MediaConfig,
        program: &Path,
        args: &[String],
        pipes: usize,
        inputs: Vec<OwnedFd>,
        priority: Priority,
    ) -> std::io::Result<Self> {
        Self::spawn(Limits::new(media, priority).wrap(program), args, pipes, inputs, Stdio::null())
    }

    /// Starts a program that answers one input after another. Also returns its standard input.
    pub(crate) fn start_with_input(
        media: &MediaConfig,
        program: &Path,
        args: &[&str],
        priority: Priority,
    ) -> std::io::Result<(Self, ChildStdin)> {
        let command = Limits::new(media, priority).wrap(program);
        let mut started = Self::spawn(command, args, 0, Vec::new(), Stdio::piped())?;
        let stdin = started.child.stdin.take().ok_or(ErrorKind::BrokenPipe)?;
        Ok((started, stdin))
    }

    fn spawn(
        mut command: Command,
        args: &[impl AsRef<OsStr>],
        pipes: usize,
        inputs: Vec<OwnedFd>,
        stdin: Stdio,
    ) -> std::io::Result<Self> {
        let mut outputs = Vec::new();
        let mut mappings = Vec::new();
        let mut child_fds = FIRST_OUTPUT_FD..;
        for child_fd in child_fds.by_ref().take(pipes) {
            let (sender, receiver) = pipe::pipe()?;
            if child_fd == FIRST_OUTPUT_FD {
                // The kernel refuses this beyond a quota, and the usual size is only slower.
                let _ = fcntl(&receiver, FcntlArg::F_SETPIPE_SZ(FIRST_PIPE_BYTES));
            }
            outputs.push(receiver);
            mappings.push(FdMapping { parent_fd: sender.into_blocking_fd()?, child_fd });
        }
        mappings.extend(
            child_fds.zip(inputs).map(|(child_fd, parent_fd)| FdMapping { parent_fd, child_fd }),
        );

        command
            .args(args)
            .stdin(stdin)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .process_group(0)
            .env("PATH", std::env::var_os("PATH").unwrap_or_default())
            .envs(
                DRIVER_VARIABLES
                    .into_iter()
                    .filter_map(|name| Some((name, std::env::var_os(name)?))),
            )
            // Mesa would die of `--fsize=0` when it opens this cache.
            .env("MESA_SHADER_CACHE_DISABLE", "true")
            .env("AV_LOG_FORCE_NOCOLOR", "1");
        // mappings need a `fork`, which is slower
        if !mappings.is_empty() {
            command.fd_mappings(mappings).map_err(std::io::Error::other)?;
        }

        let mut child = spawner::spawn(command)?;
        let (Some(stdout), Some(stderr)) = (child.stdout.take(), child.stderr.take()) else {
            return Err(std::io::Error::other("the child has no pipes"));
        };
        Ok(Self { child, stdout, outputs, stderr_head: tokio::spawn(read_head(stderr)) })
    }

    /// To be called once its output has ended: waits for the child to end, or stops it. Returns
    /// whether it logged errors.
    #[boxed]
    pub(crate) async fn finish(
        &mut self,
        program: &Path,
        source: &str,
        ffmpeg: Option<FfmpegVersion>,
    ) -> Result<bool, ProcessError> {
        let (ended, has_hung) = match timeout(END_GRACE, self.child.wait()).await {
            Ok(ended) => (ended, false),
            Err(_) => (self.end().await, true),
        };
        let status =
            ended.map_err(|error| ProcessError::NotRunnable(program_missing(program, &error)))?;

        let messages = timeout(END_GRACE, &mut self.stderr_head)
            .await
            .ok()
            .and_then(Result::ok)
            .unwrap_or_default();
        let errors = logged_errors(&messages);

        match status.code() {
            Some(0) if errors.is_empty() => Ok(false),
            Some(0) => {
                let why = summarize_stderr(&errors, source);
                tracing::info!(program = %program.display(), why, "a file was read with errors");
                Ok(true)
            }
            Some(code) if NOT_STARTED.contains(&code) => Err(ProcessError::NotRunnable(
                program_missing(program, &ErrorKind::NotFound.into()),
            )),
            Some(code)
                if code != INTERRUPTED
                    || ffmpeg.is_some_and(|version| !version.is_255_a_signal(&errors)) =>
            {
                let details = if errors.is_empty() { &messages } else { &errors };
                Err(ProcessError::Failed(summarize_stderr(details, source)))
            }
            _ => {
                let mut why = format!("{} failed ({status})", program.display());
                if !errors.is_empty() {
                    why += &format!(": {}", summarize_stderr(&errors, source));
                }
                if was_killed(status) && !has_hung {
                    Err(ProcessError::Killed(why))
                } else {
                    Err(ProcessError::Crashed(why))
                }
            }
        }
    }

    /// Stops the child and everything it started.
    #[boxed]
    pub(crate) async fn stop(mut self) {
        if let Err(error) = self.end().await {
            tracing::warn!(%error, "cannot stop a child process");
        }
    }

    async fn end(&mut self) -> std::io::Result<ExitStatus> {
        self.signal(Signal::SIGTERM);
        if let Ok(status) = timeout(TERM_GRACE, self.child.wait()).await {
            return status;
        }
        self.signal(Signal::SIGKILL);
        self.child.wait().await
    }

    fn signal(&self, signal: Signal) {
        let Some(pid) = self.child.id().and_then(|id| i32::try_from(id).ok()) else { return };
        // The group may have ended already.
        let _ = killpg(Pid::from_raw(pid), signal);
    }
}

impl Drop for ChildProcess {
    /// The child still runs only if its task was cancelled; the runtime reaps it.
    fn drop(&mut self) {
        if self.child.id().is_some() {
            self.signal(Signal::SIGKILL);
        }
    }
}

/// Whether a signal from outside has ended a child. The kernel sends SIGKILL when memory runs out,
/// and earlyoom sends SIGTERM first, which ffmpeg catches.
fn was_killed(status: ExitStatus) -> bool {
    let signal = status.signal().and_then(|number| Signal::try_from(number).ok());
    matches!(signal, Some(Signal::SIGKILL | Signal::SIGTERM)) || status.code() == Some(INTERRUPTED)
}

/// Reads all of a child's messages, or it would block, and keeps the first, which name the cause.
async fn read_head(mut stderr: ChildStderr) -> String {
    let mut kept = Vec::new();
    let mut buffer = [0; 4096];
    while let Ok(read @ 1..) = stderr.read(&mut buffer).await {
        let room = STDERR_BYTES_MAX - kept.len();
        kept.extend_from_slice(&buffer[..read.min(room)]);
    }
    String::from_utf8_lossy(&kept).into_owned()
}

/// Whether the program exists, and can be run.
pub fn program_exists(program: &Path) -> bool {
    which::which(program).is_ok()
}

/// The failure when a program is missing or cannot be started.
pub(crate) fn program_missing(program: &Path, error: &std::io::Error) -> Failure {
    Failure::new(ErrorCode::Internal, format!("cannot run {} on the server", program.display()))
        .because(error)
        .hint("install it on the server: apt-get install ffmpeg")
}

/// The lines that have a level, without it.
fn logged_errors(messages: &str) -> String {
    let untagged = |line: &str| {
        LEVEL_TAGS.iter().find_map(|tag| line.split_once(tag)).map(|(a, b)| format!("{a}{b}\n"))
    };
    messages.lines().filter_map(untagged).collect()
}

/// The messages of ffmpeg or ffprobe as one line, without addresses, paths and repetitions.
pub(crate) fn summarize_stderr(messages: &str, input: &str) -> String {
    if messages.contains("Format not on whitelist") {
        return "it is not a video or audio file in a supported container".to_owned();
    }

    let path = input.strip_prefix("file:").unwrap_or(input);
    let mut lines: Vec<String> = Vec::new();
    for line in messages.lines().map(str::trim).filter(|line| !line.is_empty()) {
        let line = line.replace(input, "the file").replace(path, "the file");
        let line = match line.strip_prefix('[').and_then(|rest| rest.split_once("] ")) {
            Some((source, text)) => {
                format!("{}: {text}", source.split(" @ ").next().unwrap_or(source))
            }
            None => line,
        };
        if !line.starts_with("Last message repeated") && !lines.contains(&line) {
            lines.push(line);
        }
    }

    lines.truncate(3);
    if lines.is_empty() { "no reason was given".to_owned() } else { lines.join("; ") }
}

/// Longest standard output of a program.
pub(super) const ANSWER_BYTES_MAX: usize = 4 << 20;

const HOW_TO_REPAIR: &str = "recording or copying was interrupted. A program such as untrunc \
                             can often repair it using an intact file from the same camera";

/// Runs ffprobe on the file at this URL and plans its tracks.
#[boxed]
pub(crate) async fn probe(media: &MediaConfig, input: &str) -> Result<MediaPlan, ProcessError> {
    plan_by_report(media, input, &report_of(media, input).await?).await
}

/// Returns what ffprobe prints of the file at this URL.
pub(super) async fn report_of(media: &MediaConfig, input: &str) -> Result<Vec<u8>, ProcessError> {
    let args = [&common_args(input)[..], &PROBE_ARGS, &[input]].concat();
    output_of(media, &media.ffprobe, &args, input).await.map_err(in_plain_words)
}

/// Plans the tracks of the file at this URL by what ffprobe has printed of it, or would print.
#[boxed]
pub(super) async fn plan_by_report(
    media: &MediaConfig,
    input: &str,
    report: &[u8],
) -> Result<MediaPlan, ProcessError> {
    let mut plan = plan_media(report).map_err(|why| ProcessError::Failed(why.to_string()))?;

    let recording = recorded::from_tags(&plan.date_tags);
    plan.source.recorded_ms = recording.map(|it| it.at_ms);
    plan.source.recorded_offset_minutes = recording.and_then(|it| it.offset_minutes);

    // The tag of a captured tape tells only when it was captured.
    let in_frames = match plan.camera.dated_frames {
        Some(format) => format.read(&first_frames(media, input).await?),
        None => None,
    };
    plan.source.date = in_frames.or_else(|| recorded::date_in_tags(&plan.date_tags, &plan.camera));
    Ok(plan)
}

/// Returns about a second of video without its container, or nothing if that cannot be read.
async fn first_frames(media: &MediaConfig, input: &str) -> Result<Vec<u8>, ProcessError> {
    let copy = [
        "-analyzeduration",
        "1M",
        "-i",
        input,
        "-map",
        "0:v:0",
        "-c",
        "copy",
        "-fs",
        "3M",
        "-frames:v",
        "30",
        "-f",
        "rawvideo",
        "pipe:1",
    ];
    match output_of(media, &media.ffmpeg, &[&common_args(input)[..], &copy].concat(), input).await {
        Err(ProcessError::Failed(_)) => Ok(Vec::new()),
        read => read,
    }
}

/// Rewords the message with which ffprobe gives up on a file that it does not understand.
fn in_plain_words(error: ProcessError) -> ProcessError {
    match error {
        ProcessError::Failed(why) if why.contains("moov atom not found") => {
            ProcessError::Failed(format!("the recording has lost its index: {HOW_TO_REPAIR}"))
        }
        ProcessError::Failed(why) => ProcessError::Failed(why.replace(
            "the file: Invalid data found when processing input",
            "it is not a video, or it is damaged",
        )),
        other => other,
    }
}

/// Asks the configured ffmpeg for its version.
pub(crate) async fn ffmpeg_version(media: &MediaConfig) -> Result<FfmpegVersion, Failure> {
    match output_of(media, &media.ffmpeg, &["-version"], "-version").await {
        Ok(output) => Ok(FfmpegVersion::parse(&String::from_utf8_lossy(&output))),
        // a wrapper may not know the option
        Err(ProcessError::Failed(_)) => Ok(FfmpegVersion::parse("")),
        Err(
            ProcessError::Crashed(why) | ProcessError::Killed(why) | ProcessError::TimedOut(why),
        ) => Err(Failure::new(ErrorCode::Internal, why)),
        Err(ProcessError::NotRunnable(failure)) => Err(failure),
    }
}

/// Runs a program to its end, and returns its standard output.
#[boxed]
pub async fn output_of(
    media: &MediaConfig,
    program: &Path,
    args: &[&str],
    source: &str,
) -> Result<Vec<u8>, ProcessError> {
    let command = Limits::new(media, Priority::Low).wrap(program);
    run_to_end(media, command, program, args, source, None, ANSWER_BYTES_MAX).await
}

/// Runs a program to completion with `input` as its standard input, and returns its standard output.
pub(crate) async fn output_for_input(
    media: &MediaConfig,
    program: &Path,
    args: &[&str],
    input: Vec<u8>,
    priority: Priority,
) -> Result<Vec<u8>, ProcessError> {
    let command = Limits::new(media, priority).wrap(program);
    run_to_end(media, command, program, args, "standard input", Some(input), ANSWER_BYTES_MAX).await
}

/// Runs `vsd` itself as a confined child with this argument, and returns its output for `input`.
pub(super) async fn output_of_own_child(
    media: &MediaConfig,
    argument: &str,
    input: Vec<u8>,
    output_bytes_max: usize,
) -> Result<Vec<u8>, ProcessError> {
    // This link leads to the running program even after an upgrade has replaced its file.
    let program = PathBuf::from(format!("/proc/{}/exe", std::process::id()));
    let command = Limits::new(media, Priority::Low).pass_to(&program);
    let args = [argument];
    run_to_end(media, command, &program, &args, "standard input", Some(input), output_bytes_max)
        .await
}

async fn run_to_end(
    media: &MediaConfig,
    command: Command,
    program: &Path,
    args: &[&str],
    source: &str,
    input: Option<Vec<u8>>,
    output_bytes_max: usize,
) -> Result<Vec<u8>, ProcessError> {
    let stdin = if input.is_some() { Stdio::piped() } else { Stdio::null() };
    let started = ChildProcess::spawn(command, args, 0, Vec::new(), stdin);
    let mut child =
        started.map_err(|error| ProcessError::NotRunnable(program_missing(program, &error)))?;

    // The task ends with the input or with the process, whose status then tells what went wrong.
    if let Some((mut stdin, input)) = child.child.stdin.take().zip(input) {
        tokio::spawn(async move { stdin.write_all(&input).await });
    }

    let answer = match read(media, program, &mut child, output_bytes_max).await {
        Ok(answer) => answer,
        Err(failed) => {
            child.stop().await;
            return Err(failed);
        }
    };
    child.finish(program, source, None).await?;
    Ok(answer)
}

async fn read(
    media: &MediaConfig,
    program: &Path,
    child: &mut ChildProcess,
    bytes_max: usize,
) -> Result<Vec<u8>, ProcessError> {
    let work =
        if program == media.ffprobe { "the probe".into() } else { program.to_string_lossy() };
    let deadline = ReadDeadline::new(media, child.pid());
    let mut answer = Vec::new();
    let mut buffer = vec![0; 64 << 10];
    loop {
        let read = deadline.read(child.stdout.read(&mut buffer)).await;
        match read.map_err(|stopped| stopped.to_process_error(&work))? {
            0 => return Ok(answer),
            read if answer.len() + read <= bytes_max => answer.extend_from_slice(&buffer[..read]),
            _ => return Err(ProcessError::Failed(format!("the output of {work} is too long"))),
        }
    }
}

/// Fails if ffprobe or ffmpeg is missing on this machine.
pub(crate) fn check_programs(media: &MediaConfig) -> Result<(), Failure> {
    match [&media.ffprobe, &media.ffmpeg].into_iter().find(|program| !program_exists(program)) {
        Some(program) => Err(program_missing(program, &ErrorKind::NotFound.into())),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reason_is_free_of_addresses_and_paths() {
        let messages = "[mov,mp4 @ 0x56194aca] moov atom not found\nfile:/s/x: Invalid data\n    \
                        Last message repeated 1 times\n[mov,mp4 @ 0x56194acae999] moov atom not \
                        found\n";
        assert_eq!(
            summarize_stderr(messages, "file:/s/x"),
            "mov,mp4: moov atom not found; the file: Invalid data"
        );
    }

    #[tokio::test]
    async fn only_errors_of_ffmpeg_count_against_a_file() {
        let (media, noise) = (
            MediaConfig::default(),
            "echo 'Warning: using insecure memory!' >&2; exec ffmpeg \"$@\"",
        );
        let run = async |format: &str| {
            let common =
                common_args("").map(|arg| if arg == FORMATS { "s16le" } else { arg }).join(" ");
            let line =
                format!("ffmpeg -nostdin {common} -f {format} -i /dev/zero -t 0.1 -f null -");
            let args: Vec<_> =
                ["-c", noise].into_iter().chain(line.split(' ')).map(str::to_owned).collect();
            let mut child =
                ChildProcess::start(&media, Path::new("bash"), &args, 0, Vec::new(), Priority::Low)
                    .expect("started");
            child.finish(Path::new("bash"), "/dev/zero", None).await
        };
        assert!(matches!(run("s16le").await, Ok(false)));
        let failed = run("unknown").await;
        assert!(
            matches!(&failed, Err(ProcessError::Failed(why)) if why.contains("Unknown input") && !why.contains("insecure")),
            "{failed:?}"
        );
    }

    #[tokio::test]
    async fn a_child_cannot_write_a_file() {
        let scratch = tempfile::tempdir().expect("a scratch folder");
        let target = scratch.path().join("x");
        let args = ["-c".to_owned(), format!("echo secret > {}", target.display())];
        let mut child = ChildProcess::start(
            &MediaConfig::default(),
            Path::new("bash"),
            &args,
            0,
            Vec::new(),
            Priority::Low,
        )
        .expect("started");
        let ended = child.finish(Path::new("bash"), "x", None).await;
        assert!(
            matches!(ended, Err(ProcessError::Failed(_) | ProcessError::Crashed(_))),
            "{ended:?}"
        );
        assert_eq!(std::fs::metadata(&target).map_or(0, |meta| meta.len()), 0);
    }
}
