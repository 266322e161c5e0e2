//! Runs yt-dlp, and reads what it says.
//!
//! Its options come in three groups, of which later ones win: our defaults, the user's, and those that an
//! import depends on. With the last, it prints a line of JSON for each [`Message`].

use std::{
    ffi::{OsStr, OsString},
    io,
    path::Path,
    process::Stdio,
};

use serde::Deserialize;
use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Split},
    process::{Child, ChildStdout, Command},
};
use vs_core::error::{ErrorCode, Failure};

use super::{
    entry::{Entry, FIELDS},
    work_dir::WorkDir,
};

const PROGRAM: &str = "yt-dlp";
/// The exit code of yt-dlp when an option such as `--max-downloads` has ended the run.
const STOPPED_AS_ASKED: i32 = 101;
/// A feed gives the same warning for each of its videos, and few are different.
const WARNINGS_MAX: usize = 5;

const DEFAULTS: &[&str] = &[
    "--write-thumbnail",
    "--write-subs",
    "--sub-langs=all,-live_chat",
    "--sub-format=vtt/srt/ass/best",
    // It would otherwise leave holes in the video, and call that a success.
    "--abort-on-unavailable-fragments",
];

/// A plain page or file gives ids such as `video` or `1`, which other sites have too, and which shift when a page
/// gets another video. These options make the address of the video a part of such an id.
const UNIQUE_IDS: [&str; 2] = [
    "--parse-metadata=after_filter:%(extractor_key)s %(id)s@%(webpage_url)s:^Generic (?P<id>.+)$",
    "--parse-metadata=after_filter:%(extractor_key)s %(formats.0.url,url)s:^HTML5MediaEmbed (?P<id>.+)$",
];
/// What is then cut from that address: a password, yt-dlp's own notes, and the signature after a file's name, which
/// changes from day to day.
const NOT_IN_IDS: [&str; 3] = [
    "(?<=://)[^/@]*@",
    "#__youtubedl_smuggle=.*",
    r"(?:(?<=\.(?:mp[34d]|m4[av]|mkv|mov|ogv))|(?<=\.(?:webm|m3u8)))\?.*",
];

const FOR_FETCHING: &[&str] = &[
    "--no-simulate",
    "--write-info-json",
    "--no-write-playlist-metafiles",
    // That file has the user's cookies, and `--embed-metadata` would put it into the video.
    "--no-embed-info-json",
    "--progress",
    "--newline",
    r#"--progress-template=download:{"progress":%(progress.{filename,downloaded_bytes,total_bytes,total_bytes_estimate})j}"#,
    // It waits here for a line from us, and ends if we are gone. Without a field, it would append the path.
    "--exec=after_move:read -r _ || kill $PPID; : %(epoch)d",
];

/// The folder in the middle gives a series its name where a title says only `Episode 3`.
const FILE_NAME: &str =
    "%(autonumber)d/%(channel,uploader,playlist_title|Videos).80B/%(title).150B.%(ext)s";

/// Options that an import would overrule or be broken by, each with what to do instead.
const REFUSED: &[(&[&str], &str)] = &[
    (&["--"], "name the URLs before the first `--`"),
    (&["--download-archive"], "give that file to vsctl: `--archive FILE`"),
    (&["-a", "--batch-file"], "give that file to vsctl: `--from-file FILE`"),
    (
        &["-o", "--output", "-P", "--paths"],
        "`--folder PATH` chooses the folder in the library, and `--work-dir DIR` that on the disk",
    ),
    (
        &["-s", "--simulate", "--skip-download", "--no-download"],
        "`--dry-run` shows what would be fetched",
    ),
];

#[derive(Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Message {
    /// The address has this video, which may be left out.
    Found(Entry),
    Progress(Progress),
    /// The video is complete, and yt-dlp waits for [`Run::go_on`].
    Fetched(Entry),
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Progress {
    pub(super) filename: String,
    downloaded_bytes: Option<f64>,
    total_bytes: Option<f64>,
    total_bytes_estimate: Option<f64>,
}

impl Progress {
    /// How many bytes are there, and of how many. The second is 0 if it is not known.
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is only shown")]
    pub(super) fn bytes(&self) -> (u64, u64) {
        let total = self.total_bytes.or(self.total_bytes_estimate);
        (self.downloaded_bytes.unwrap_or(0.0) as u64, total.unwrap_or(0.0) as u64)
    }
}

/// The program with the user's options.
#[derive(Debug)]
pub(super) struct YtDlp {
    options: Vec<OsString>,
}

/// A process of it, which is killed when this is dropped.
#[derive(Debug)]
pub(super) struct Run {
    child: Child,
    lines: Split<BufReader<ChildStdout>>,
}

/// How a run has ended.
#[derive(Debug, Default)]
pub(super) struct RunOutcome {
    /// Whether it has got through all that the address has.
    pub(super) is_whole: bool,
    /// In its own words, like `warnings`.
    pub(super) errors: Vec<String>,
    pub(super) warnings: Vec<String>,
}

impl YtDlp {
    pub(super) fn new(options: Vec<OsString>) -> Result<Self, Failure> {
        for option in options.iter().filter_map(|option| option.to_str()?.split('=').next()) {
            if let Some((_, hint)) = REFUSED.iter().find(|(names, _)| names.contains(&option)) {
                return Err(Failure::new(
                    ErrorCode::Invalid,
                    format!("an import cannot pass `{option}` on to yt-dlp"),
                )
                .hint(*hint));
            }
        }
        Ok(Self { options })
    }

    /// Lists the videos of an address, mostly without opening their pages.
    pub(super) fn list(&self, url: &str, work_dir: &WorkDir) -> Result<Run, Failure> {
        let mut command = self.command();
        command.args([
            "--flat-playlist",
            "--simulate",
            "--no-download-archive",
            &print("video", "found"),
        ]);
        start(command.stdin(Stdio::null()), url, work_dir)
    }

    /// Downloads the videos of an address that are not in the archive file.
    pub(super) fn fetch(
        &self,
        url: &str,
        archive: &Path,
        work_dir: &WorkDir,
    ) -> Result<Run, Failure> {
        let mut command = self.command();
        command.args(FOR_FETCHING).arg("--download-archive").arg(archive);
        command.args([
            print("pre_process", "found"),
            print("after_video", "found"),
            print("after_move", "fetched"),
        ]);

        // A configuration file may name other places for the files beside a video.
        for kinds in ["", "subtitle,thumbnail,infojson:"] {
            command.arg(format!("--output={kinds}{FILE_NAME}"));
        }
        let downloads = work_dir.downloads();
        command.arg(
            [OsStr::new("--paths=home,temp,subtitle,thumbnail,infojson:"), downloads.as_os_str()]
                .join(OsStr::new("")),
        );
        start(command.stdin(Stdio::piped()), url, work_dir)
    }

    fn command(&self) -> Command {
        let mut command = Command::new(PROGRAM);
        command.args(DEFAULTS).args(&self.options).arg("--quiet").args(UNIQUE_IDS);
        for pattern in NOT_IN_IDS {
            command.args(["--replace-in-metadata", "after_filter:id", pattern, ""]);
        }
        command
    }
}

/// The option that prints a message at one stage of yt-dlp's work.
fn print(stage: &str, message: &str) -> String {
    format!(r#"--print={stage}:{{"{message}":{FIELDS}}}"#)
}

fn start(command: &mut Command, url: &str, work_dir: &WorkDir) -> Result<Run, Failure> {
    command.args(["--", url]).stdout(Stdio::piped()).stderr(work_dir.new_log()?).kill_on_drop(true);
    let mut child = command.spawn().map_err(|error| match error.kind() {
        io::ErrorKind::NotFound => {
            Failure::new(ErrorCode::NotSupported, "yt-dlp is not installed, or not on the PATH")
                .hint("install a recent one, as with `pipx install 'yt-dlp[default]'`")
        }
        _ => lost(error),
    })?;

    let stdout = child.stdout.take().ok_or_else(|| lost(io::ErrorKind::BrokenPipe.into()))?;
    Ok(Run { child, lines: BufReader::new(stdout).split(b'\n') })
}

impl Run {
    /// `None` at the end. Lines that the user's options print are passed over.
    pub(super) async fn next(&mut self) -> Result<Option<Message>, Failure> {
        while let Some(line) = self.lines.next_segment().await.map_err(lost)? {
            if let Ok(message) = serde_json::from_slice(&line) {
                return Ok(Some(message));
            }
        }
        Ok(None)
    }

    /// Lets it begin with the next video.
    pub(super) async fn go_on(&mut self) {
        if let Some(stdin) = &mut self.child.stdin {
            // If it has ended, `end` says why.
            drop(stdin.write_all(b"\n").await);
        }
    }

    pub(super) async fn end(mut self, work_dir: &WorkDir) -> Result<RunOutcome, Failure> {
        let status = self.child.wait().await.map_err(lost)?;
        let mut ending =
            RunOutcome { is_whole: status.success(), ..RunOutcome::of_log(&work_dir.read_log()?) };

        if ending.errors.is_empty() && !status.success() && status.code() != Some(STOPPED_AS_ASKED)
        {
            ending.errors.push(format!("yt-dlp has ended with {status}"));
        }
        Ok(ending)
    }
}

impl RunOutcome {
    fn of_log(log: &str) -> Self {
        let mut ending = Self::default();
        for line in log.split(['\n', '\r']).map(str::trim) {
            if let Some(error) =
                line.strip_prefix("ERROR: ").or_else(|| line.strip_prefix("yt-dlp: error: "))
            {
                ending.errors.push(error.to_owned());
            } else if let Some(warning) = line.strip_prefix("WARNING: ")
                && ending.warnings.len() < WARNINGS_MAX
                && !ending.warnings.iter().any(|earlier| earlier == warning)
            {
                ending.warnings.push(warning.to_owned());
            }
        }
        ending
    }
}

fn lost(error: io::Error) -> Failure {
    Failure::new(ErrorCode::NotFetched, "cannot run yt-dlp").because(error)
}
