//! Runs yt-dlp, and reads what it says.
//!
//! Its options come in three groups, of which later ones win: our defaults, the user's, and those that an
//! import depends on. With the last, it prints a line of JSON for each [`Message`].

use std::{
    collections::BTreeSet,
    ffi::{OsStr, OsString},
    fs::File,
    io::{self, BufRead},
    path::Path,
    process::Stdio,
    time::Duration,
};

use tokio::{
    io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Split},
    process::{Child, ChildStdout, Command},
};
use vs_core::error::{ErrorCode, Failure};

use super::{
    availability::{Unavailable, is_fatal, is_routine, is_throttling},
    entry::FIELDS,
    ids::{self, IdRules},
    message::Message,
    setup::{INSTALL, Setup},
    work_dir::WorkDir,
};

const PROGRAM: &str = "yt-dlp";
/// The exit code of yt-dlp when an option such as `--max-downloads` has ended the run.
const STOPPED_AS_ASKED: i32 = 101;
/// A feed gives the same warning for each of its videos, and few are different.
const WARNINGS_MAX: usize = 10;

/// How soon an error is noticed that ends the run.
const LOG_POLL: Duration = Duration::from_millis(20);
const SUBTITLE_FAILURE: &str = "Unable to download video subtitles";

/// Sites refuse single subtitles at any time. If that happens for this many videos in a row, they want fewer requests.
const REFUSALS_IN_ROW_MAX: usize = 3;

const DEFAULTS: &[&str] = &[
    "--write-thumbnail",
    "--write-subs",
    "--sub-format=vtt/srt/ass/best",
    // It would otherwise leave holes in the video, and call that a success.
    "--abort-on-unavailable-fragments",
    // Half an emoji can be written neither into a file's name nor into its details.
    "--replace-in-metadata",
    "title,fulltitle,description,channel,uploader,playlist,playlist_title",
    r"[\ud800-\udfff]",
    "",
];

/// `--sub-langs` adds to its list, so this is left out if the user names languages.
const ALL_LANGUAGES: &str = "--sub-langs=all,-live_chat";
/// An incomplete list is otherwise only a warning. That is better where it is shown, since the listed videos are still fetched.
const INCOMPLETE_LIST_FAILS: &str = "--extractor-args=youtube:raise_incomplete_data=true";
/// yt-dlp waits at a stage with this command for a line from us, and ends if we are gone. Without a field, it would append
/// the path.
const WAIT: &str = "read -r _ || kill $PPID; : %(epoch)d";

const FOR_FETCHING: &[&str] = &[
    "--no-simulate",
    "--write-info-json",
    "--no-write-playlist-metafiles",
    // That file has the user's cookies, and `--embed-metadata` would put it into the video.
    "--no-embed-info-json",
    "--progress",
    "--newline",
    r#"--progress-template=download:{"progress":%(progress.{filename,downloaded_bytes,total_bytes,total_bytes_estimate})j}"#,
    // The archive file also has what is not available, behind which new videos may follow.
    "--no-break-on-existing",
    // Subtitles that fail would otherwise cost the video.
    "--ignore-errors",
    // The first message of a video is printed before its title is cleaned, and must not make a file name of that.
    "--parse-metadata=after_filter:%(title)s:(?s)(?P<file_title>.+)",
];

/// A list may not say that an entry is a running stream, whose recording would hold up all that follows.
const NO_RUNNING_STREAMS_OF_LISTS: [&str; 2] =
    ["--match-filters=live_status!=?is_live", "--match-filters=!playlist_id"];

const FILE_NAME: &str = "%(autonumber)d/Videos/%(file_title).150B.%(ext)s";

/// Options that an import would overrule or be broken by, each with what to do instead.
const REFUSED: &[(&[&str], &str)] = &[
    (&["--"], "put the URLs before the first `--`"),
    (&["--download-archive"], "use vsctl's `--archive FILE` instead"),
    (&["-a", "--batch-file"], "use vsctl's `--from-file FILE` instead"),
    (
        &["-o", "--output", "-P", "--paths"],
        "use `--folder PATH` for the library folder, or `--work-dir DIR` for the download directory",
    ),
    (
        &["-s", "--simulate", "--skip-download", "--no-download"],
        "`--dry-run` shows what would be fetched",
    ),
];

/// The program with the user's options.
#[derive(Debug)]
pub(super) struct YtDlp {
    options: Vec<OsString>,
    /// How long it waits before each video.
    pause: Option<Duration>,
    pub(super) setup: Setup,
}

/// A process of it, which is killed when this is dropped.
#[derive(Debug)]
pub(super) struct Run {
    child: Child,
    lines: Split<BufReader<ChildStdout>>,
    log: io::BufReader<File>,
    /// The start of a line of the log that is still being written.
    log_line: Vec<u8>,
    outcome: RunOutcome,
    /// Why subtitles of the present video are missing.
    subtitle_failures: Vec<String>,
    refusals_in_row: usize,
}

/// How a run has ended.
#[derive(Debug, Default)]
pub(super) struct RunOutcome {
    /// Whether it has got through all that the address has.
    pub(super) is_whole: bool,
    /// Whether a failure has ended it early.
    pub(super) is_aborted: bool,
    /// Whether the site has asked for fewer requests.
    pub(super) is_throttled: bool,
    /// In its own words, like `warnings`.
    pub(super) errors: Vec<String>,
    pub(super) warnings: BTreeSet<String>,
    /// The warnings that are failures to us.
    pub(super) fatal_warnings: BTreeSet<String>,
}

/// An address, with the rules for the ids of its videos.
#[derive(Debug)]
pub(super) struct Address<'a> {
    pub(super) url: &'a str,
    pub(super) id_rules: IdRules,
}

/// What is downloaded of each video.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Parts {
    All,
    AllButVideo,
}

impl YtDlp {
    pub(super) fn new(options: Vec<OsString>, pause: Option<Duration>) -> Result<Self, Failure> {
        for option in options.iter().filter_map(|option| option.to_str()?.split('=').next()) {
            if let Some((_, hint)) = REFUSED.iter().find(|(names, _)| names.contains(&option)) {
                return Err(Failure::new(
                    ErrorCode::Invalid,
                    format!("cannot pass `{option}` to yt-dlp"),
                )
                .hint(*hint));
            }
        }

        Ok(Self { options, pause, setup: Setup(String::new()) })
    }

    /// Asks the program for its helpers and its configuration.
    pub(super) async fn read_setup(&mut self) -> Result<(), Failure> {
        // Without an address it ends with an error, after it has described itself.
        let mut probe = Command::new(PROGRAM);
        probe
            .args(&self.options)
            .args(["--verbose", "--simulate", "--flat-playlist"])
            .stdin(Stdio::null())
            .kill_on_drop(true);
        let described = probe.output().await.map_err(cannot_start)?.stderr;
        self.setup = Setup(String::from_utf8_lossy(&described).into_owned());

        // Of two sets of arguments for one extractor, only the later counts.
        if self.setup.hides_warnings() && self.setup.has_extractor_args() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "with `--no-warnings` and `--extractor-args`, an incomplete list would go unnoticed",
            )
            .hint("remove `--no-warnings` from the options and from yt-dlp's configuration"));
        }
        Ok(())
    }

    /// Lists the videos of an address, mostly without opening their pages.
    pub(super) fn list(&self, address: &Address<'_>, work_dir: &WorkDir) -> Result<Run, Failure> {
        let mut command = self.command();
        command.args([
            "--flat-playlist",
            "--simulate",
            "--no-download-archive",
            &print("video", "found"),
        ]);
        start(command.stdin(Stdio::null()), address, work_dir)
    }

    /// Downloads the videos of an address that are not in the archive file.
    pub(super) fn fetch(
        &self,
        address: &Address<'_>,
        parts: Parts,
        archive: &Path,
        work_dir: &WorkDir,
    ) -> Result<Run, Failure> {
        let mut command = self.command();
        let stage = match parts {
            Parts::All => "after_move",
            Parts::AllButVideo => "before_dl",
        };
        command
            .args((parts == Parts::AllButVideo).then_some("--skip-download"))
            .arg(format!("--exec={stage}:{WAIT}"));
        command.args(FOR_FETCHING).arg("--download-archive").arg(archive);

        // A video that passes any filter is fetched, so ours would overrule those of the user.
        if !self.setup.may_get(Unavailable::Running) && !self.setup.has_match_filters() {
            command.args(NO_RUNNING_STREAMS_OF_LISTS);
        }
        command.args([
            print("pre_process", "found"),
            print("after_video", "found"),
            print(stage, "fetched"),
        ]);

        // A configuration file may name other places for the files beside a video.
        for kinds in ["", "subtitle,thumbnail,infojson:"] {
            command.arg(format!("--output={kinds}{FILE_NAME}"));
        }
        command.arg(paths_option(work_dir.downloads()));
        start(command.stdin(Stdio::piped()), address, work_dir)
    }

    /// Downloads one track of automatic captions, as `STEM.TRACK.vtt`. Returns why that has failed, if it has.
    pub(super) async fn fetch_captions(
        &self,
        info_json: &Path,
        track: &str,
        stem: &str,
    ) -> Result<Option<String>, Failure> {
        let mut command = self.command();
        command.args([
            "--skip-download",
            "--no-simulate",
            "--ignore-errors",
            "--no-download-archive",
            "--no-write-thumbnail",
            "--no-write-info-json",
            "--write-auto-subs",
            "--sub-format=vtt",
            "--convert-subs=none",
        ]);
        command.args([
            format!("--sub-langs=-all,{track}"),
            format!("--output=subtitle:{stem}.%(ext)s"),
        ]);
        command
            .arg(paths_option(info_json.parent().unwrap_or(info_json)))
            .arg("--load-info-json")
            .arg(info_json);

        let log =
            command.stdin(Stdio::null()).kill_on_drop(true).output().await.map_err(lost)?.stderr;
        let log = String::from_utf8_lossy(&log);
        Ok(log
            .lines()
            .find(|line| line.contains(SUBTITLE_FAILURE) || line.starts_with("ERROR"))
            .map(|line| line.trim_start_matches("WARNING: ").to_owned()))
    }

    fn command(&self) -> Command {
        let mut command = Command::new(PROGRAM);
        command.args(DEFAULTS).args((!self.setup.names_languages()).then_some(ALL_LANGUAGES));
        if let Some(pause) = self.pause {
            let seconds = pause.as_secs_f64();
            command.args([
                format!("--sleep-interval={seconds}"),
                format!("--sleep-requests={}", seconds / 10.0),
                format!("--sleep-subtitles={}", pause.as_secs() / 2),
            ]);
        }
        command.args(self.setup.hides_warnings().then_some(INCOMPLETE_LIST_FAILS));

        // Its errors and warnings are known by their first word, which a colour would change.
        command.args(&self.options).args(["--quiet", "--color=never"]);
        command
    }
}

/// The option that prints a message at one stage of yt-dlp's work.
fn print(stage: &str, message: &str) -> String {
    format!(r#"--print={stage}:{{"{message}":{FIELDS}}}"#)
}

fn paths_option(folder: &Path) -> OsString {
    [OsStr::new("--paths=home,temp,subtitle,thumbnail,infojson:"), folder.as_os_str()]
        .join(OsStr::new(""))
}

fn start(command: &mut Command, address: &Address<'_>, work_dir: &WorkDir) -> Result<Run, Failure> {
    command.args(ids::options(&address.id_rules)).args(["--", address.url]);
    command.stdout(Stdio::piped()).stderr(work_dir.new_log()?).kill_on_drop(true);

    let mut child = command.spawn().map_err(cannot_start)?;
    let stdout = child.stdout.take().ok_or_else(|| lost(io::ErrorKind::BrokenPipe.into()))?;
    Ok(Run {
        child,
        lines: BufReader::new(stdout).split(b'\n'),
        log: io::BufReader::new(work_dir.open_log()?),
        log_line: Vec::new(),
        outcome: RunOutcome::default(),
        subtitle_failures: Vec::new(),
        refusals_in_row: 0,
    })
}

fn cannot_start(error: io::Error) -> Failure {
    if error.kind() != io::ErrorKind::NotFound {
        return lost(error);
    }
    Failure::new(ErrorCode::NotSupported, "yt-dlp is not installed, or not on the PATH")
        .hint(format!("install a recent version, for example with `{INSTALL}`"))
}

impl Run {
    /// `None` at the end, and once the site has asked for fewer requests. Lines that the user's options print are passed over.
    pub(super) async fn next(&mut self) -> Result<Option<Message>, Failure> {
        while !self.outcome.is_throttled {
            let waited = tokio::time::timeout(LOG_POLL, self.lines.next_segment()).await;
            self.read_log()?;

            let Ok(read) = waited else { continue };
            let Some(line) = read.map_err(lost)? else { break };
            let message = Message::parse(&line).map_err(|error| {
                Failure::new(ErrorCode::NotFetched, "cannot parse the video metadata from yt-dlp")
                    .because(error)
            })?;
            if message.is_some() {
                return Ok(message);
            }
        }
        Ok(None)
    }

    /// Returns why subtitles of the video that was just fetched are missing.
    pub(super) fn take_subtitle_failures(&mut self) -> Vec<String> {
        std::mem::take(&mut self.subtitle_failures)
    }

    /// Lets it begin with the next video, unless the failures of the last ones show that the site wants fewer requests.
    pub(super) async fn go_on(&mut self, subtitle_failures: &[String]) {
        let refusal = subtitle_failures.iter().find(|why| is_throttling(why));
        self.refusals_in_row = refusal.map_or(0, |_| self.refusals_in_row + 1);
        if let Some(refusal) = refusal
            && self.refusals_in_row >= REFUSALS_IN_ROW_MAX
        {
            return self.outcome.add_error(refusal);
        }

        if let Some(stdin) = &mut self.child.stdin {
            // If it has ended, `end` says why.
            drop(stdin.write_all(b"\n").await);
        }
    }

    pub(super) async fn end(mut self) -> Result<RunOutcome, Failure> {
        if self.outcome.is_throttled {
            self.child.kill().await.map_err(lost)?;
            return Ok(RunOutcome { is_aborted: true, ..self.outcome });
        }

        let status = self.child.wait().await.map_err(lost)?;
        self.read_log()?;
        let mut outcome = RunOutcome { is_whole: status.success(), ..self.outcome };
        let is_explained = status.success()
            || status.code() == Some(STOPPED_AS_ASKED)
            || (status.code().is_some() && !outcome.errors.is_empty());
        if !is_explained {
            outcome.is_aborted = true;
            outcome.errors.push(format!("yt-dlp failed ({status})"));
        }
        Ok(outcome)
    }

    /// Takes the errors and the warnings that were written since the last call.
    fn read_log(&mut self) -> Result<(), Failure> {
        while self.log.read_until(b'\n', &mut self.log_line).map_err(lost)? > 0
            && self.log_line.ends_with(b"\n")
        {
            let line = std::mem::take(&mut self.log_line);
            for part in String::from_utf8_lossy(&line).split('\r').map(str::trim) {
                match part.strip_prefix("WARNING: ") {
                    Some(warning) if warning.contains(SUBTITLE_FAILURE) => {
                        self.subtitle_failures.push(warning.to_owned())
                    }
                    Some(warning) => self.outcome.add_warning(warning),
                    None if let Some(error) = part
                        .strip_prefix("ERROR: ")
                        .or_else(|| part.strip_prefix("yt-dlp: error: ")) =>
                    {
                        self.outcome.add_error(error)
                    }
                    None => {}
                }
            }
        }
        Ok(())
    }
}

impl RunOutcome {
    pub(super) fn aborted(why: String) -> Self {
        Self { is_aborted: true, errors: vec![why], ..Self::default() }
    }

    /// Whether it has gone through all of its list without a failure.
    pub(super) fn is_complete(&self) -> bool {
        self.is_whole && self.errors.is_empty() && self.fatal_warnings.is_empty()
    }

    fn add_error(&mut self, error: &str) {
        // One more request may have failed before yt-dlp was stopped.
        if !self.is_throttled {
            self.errors.push(error.to_owned());
        }
        self.is_throttled |= is_throttling(error);
    }

    fn add_warning(&mut self, warning: &str) {
        if is_fatal(warning) {
            self.fatal_warnings.insert(warning.to_owned());
        } else if self.warnings.len() < WARNINGS_MAX && !is_routine(warning) {
            self.warnings.insert(warning.to_owned());
        }
    }
}

fn lost(error: io::Error) -> Failure {
    Failure::new(ErrorCode::NotFetched, "cannot run yt-dlp").because(error)
}
