//! The command line.

use std::{net::SocketAddr, path::PathBuf, time::Duration};

use clap::{
    ArgAction, Command, CommandFactory, Parser,
    builder::{PossibleValuesParser, TypedValueParser},
};
use clap_complete::ArgValueCompleter;
use vs_client::cli::{
    Guess,
    completion::{Shell, library},
    flags::{self, CommonArgs, Program},
    names::expand_stdin,
};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::TrackKind,
    unit::{human_bytes, parse_bytes, parse_position, parse_seconds},
};
use vsplay_core::{
    lab::network::{NODES, Profile, Scenario},
    picker::Scheduler,
    settings::{CONCURRENCY_MAX, MEMORY_BYTES_MIN, PlayerSettings, SPEEDS},
};

use crate::options::{Options, PlayerKind, TrackSelection, VideoMode, is_stdout};

/// The screen that the help fits.
const HELP_COLUMNS: usize = 80;
#[cfg(test)]
const HELP_ROWS: usize = 40;

/// `--help` fits one screen of 80x40. `--help-all` and the man page have more.
const HELP: &str = "\
{about}. Without an id or words, it opens the library.

{usage-heading} {usage}
  vsplay bunny tales --audio deu
  vsplay --headless --no-clock -O video.mp4 8f3c2a1e

{all-args}";

const AFTER_LONG_HELP: &str = "\
Examples:
  vsplay
  vsplay bunny tales
  vsplay 8f3c2a1e --start 1:30 --audio deu
  vsplay --headless --no-clock -O video.mp4 --report report.json 8f3c2a1e

Press ? during playback for the keys.
Environment variables set global options, as in VSPLAY_TIMEOUT=1min.
Exit codes: 0 ended or quit, 2 usage, 5 unknown video or track, 7 unreachable,
8 no intact copy of a chunk, 10 start timed out, 13 not supported.";

/// Play a video in the terminal
#[derive(Debug, Parser)]
#[command(name = "vsplay", version = flags::version(), max_term_width = HELP_COLUMNS)]
#[command(help_template = HELP, after_long_help = AFTER_LONG_HELP, disable_help_flag = true)]
pub(crate) struct Args {
    /// Id, unique id prefix, exact title, or @last; several play in order. On a terminal, other
    /// words are searched for
    #[arg(value_name = "VIDEO-ID|@last|WORD", hide_short_help = true)]
    #[arg(add = ArgValueCompleter::new(library::videos))]
    id: Vec<String>,
    /// Play the videos of an uploaded folder, by file name
    #[arg(long, value_name = "NAME", conflicts_with = "id")]
    #[arg(add = ArgValueCompleter::new(library::folders))]
    folder: Option<String>,
    /// Play a playlist, such as favourites or watch-later
    #[arg(long, value_name = "NAME", conflicts_with_all = ["id", "folder"])]
    #[arg(add = ArgValueCompleter::new(library::playlists))]
    playlist: Option<String>,
    /// Repeat until you quit
    #[arg(long = "loop", conflicts_with_all = ["output", "no_clock"])]
    loops: bool,
    /// Play in random order; by default, all videos
    #[arg(long, conflicts_with = "output")]
    shuffle: bool,
    #[command(flatten)]
    pub(crate) common: CommonArgs,

    /// Video track name, from `vsctl show`
    #[arg(short = 'Q', long, value_name = "NAME", default_value = "auto")]
    quality: String,
    /// Start position, as in 90s or 1:30
    #[arg(long, value_name = "TIME", value_parser = parse_position)]
    start: Option<Duration>,
    /// End position
    #[arg(long, value_name = "TIME", value_parser = parse_position)]
    end: Option<Duration>,
    /// Playback speed, 0.125 to 4
    #[arg(long, value_name = "X", default_value = "1", value_parser = speed)]
    speed: f64,
    /// Resume from the saved position, even with --headless
    #[arg(long, overrides_with = "no_resume", conflicts_with = "output", hide_short_help = true)]
    resume: bool,
    /// Start at the beginning, not at the saved position
    #[arg(long)]
    no_resume: bool,
    /// Audio track by language or name [default: the file's]
    #[arg(long, value_name = "LANG|off")]
    audio: Option<String>,
    /// Subtitles by language or name [default: forced ones]
    #[arg(long, value_name = "LANG|off")]
    subs: Option<String>,
    /// auto, kitty, sixel, octant, quadrant, half, ascii, off
    #[arg(long, value_name = "HOW", value_enum, default_value = "auto")]
    #[arg(hide_possible_values = true, hide_default_value = true)]
    video: VideoMode,
    /// Start with all panes, even with one node or in a small terminal
    #[arg(long, conflicts_with = "headless", hide_short_help = true)]
    #[arg(long_help = "Start with all panes, even with one node or in a small terminal")]
    dashboard: bool,
    /// builtin, mpv, ffplay or none
    ///
    /// The default is builtin, and none with --headless.
    #[arg(long, value_name = "NAME", value_enum, hide_possible_values = true)]
    player: Option<PlayerKind>,
    /// Print a completion script for your shell
    #[arg(long, value_name = "SHELL", hide_short_help = true)]
    #[arg(long_help = "Print a completion script for your shell")]
    pub(crate) completions: Option<Shell>,
    /// Print help
    #[arg(short, long, action = ArgAction::HelpShort)]
    help: Option<bool>,
    /// Print help, including buffer and scheduler options
    #[arg(long, action = ArgAction::HelpLong)]
    help_all: Option<bool>,

    /// Write the played track to a file
    ///
    /// This is the video track, or the audio track if there is no video. For a directory, one file
    /// per track is written.
    #[arg(short = 'O', long = "output", value_name = "FILE|-", help_heading = OUTPUT)]
    output: Option<PathBuf>,
    /// Write a report as JSON at the end
    #[arg(long, value_name = "FILE|-", help_heading = OUTPUT)]
    report: Option<PathBuf>,
    /// Write the state as a JSON object every second
    #[arg(long, value_name = "FILE|-", help_heading = OUTPUT, hide_short_help = true)]
    #[arg(long_help = "Write the state as a JSON object every second")]
    status_json: Option<PathBuf>,
    /// Dashboard as a web page [default: 127.0.0.1:8888]
    ///
    /// Anyone who can reach the address can control the player.
    #[arg(long, value_name = "ADDR", num_args = 0..=1, default_missing_value = SERVE_ADDR)]
    #[arg(value_parser = address, help_heading = OUTPUT)]
    serve: Option<SocketAddr>,
    /// Play without a terminal
    #[arg(long, help_heading = OUTPUT)]
    headless: bool,
    /// Play as fast as data arrives, not in real time
    #[arg(long, requires = "headless", help_heading = OUTPUT)]
    no_clock: bool,

    /// Chunks fetched at a time
    #[arg(long, value_name = "N", default_value = "4", value_parser = concurrency)]
    #[arg(help_heading = BUFFER)]
    concurrency: usize,
    /// Seconds to fetch ahead
    #[arg(long, value_name = "TIME", default_value = "30", value_parser = parse_seconds)]
    #[arg(help_heading = BUFFER)]
    target_buffer: Duration,
    /// Buffer level for faster failover [default: 15]
    #[arg(long, value_name = "TIME", value_parser = parse_seconds)]
    #[arg(help_heading = BUFFER)]
    low_water: Option<Duration>,
    /// Maximum buffer before playback starts [default: 10]
    #[arg(long, value_name = "TIME", value_parser = parse_seconds)]
    #[arg(help_heading = BUFFER)]
    start_buffer: Option<Duration>,
    /// Memory for chunks; up to 2 GiB more go to TMPDIR or /var/tmp
    #[arg(long, value_name = "SIZE", default_value = "500MiB", value_parser = memory)]
    #[arg(help_heading = BUFFER)]
    mem: u64,
    /// How often nodes are pinged
    #[arg(long, value_name = "TIME", default_value = "3s", value_parser = interval)]
    #[arg(help_heading = BUFFER)]
    ping_interval: Duration,
    /// How nodes are chosen
    #[arg(long, value_name = "NAME", default_value = "smart", value_parser = scheduler())]
    #[arg(help_heading = BUFFER)]
    scheduler: Scheduler,
    /// Whether the smart scheduler asks a second node for a late chunk
    #[arg(long, value_name = "WHEN", default_value = "auto", value_parser = ["auto", "off"])]
    #[arg(help_heading = BUFFER)]
    hedge: String,
    /// Prefer the nodes of this zone while they are fast enough
    #[arg(long, value_name = "ZONE", help_heading = BUFFER)]
    zone: Option<String>,
    /// Price per GiB of a node or zone; uses the cheapest one that is fast enough
    #[arg(long, value_name = "NAME=PRICE", value_delimiter = ',', value_parser = cost)]
    #[arg(help_heading = BUFFER)]
    cost: Vec<(String, f64)>,
    /// Slow down the links to N of every three nodes (default 1); see `vsctl lab netem`
    #[arg(long, value_name = "PROFILE[:N]", value_parser = netem, help_heading = BUFFER)]
    netem: Option<Scenario>,
}

/// Options of other players, and what does the same here.
pub(crate) const GUESSES: &[Guess] = &[
    ("--repeat --loop-file --loop-playlist -l", "try `--loop`"),
    ("--random -z -Z", "try `--shuffle`"),
    ("--mute --no-audio", "try `--audio off`"),
    ("--no-video --audio-only", "try `--video off`"),
    ("--volume", "press `?` during playback to see the volume keys"),
    ("--fullscreen --fs -f", "for a separate window, try `--player mpv`"),
    ("--seek --from --at -s -t", "try `--start 1:30`"),
    ("--vo", "try `--video half`; `vsplay --help` lists the other modes"),
    ("--rate", "try `--speed 1.5`"),
    ("--sub --subtitles --slang", "try `--subs LANG`"),
    ("--lang --alang", "try `--audio LANG`"),
    ("--stats --nodes", "try `--dashboard`"),
    ("--list --search", "run `vsplay` alone for the library, or `vsplay WORDS` to search it"),
    ("--server --host --url", "try `--endpoint HOST:PORT`"),
];

const SERVE_ADDR: &str = "127.0.0.1:8888";

const OUTPUT: &str = "Output options";
const BUFFER: &str = "Fetch options";
/// Shorter intervals would measure the load of the pings.
const PING_INTERVAL_MIN: Duration = Duration::from_millis(100);

/// The whole command line, for parsing, man pages and completions.
#[must_use]
pub fn command() -> Command {
    // One line each, so that the help fits the screen.
    flags::with_env_vars(Args::command(), Program::Vsplay)
        .mut_args(|arg| arg.hide_env(true))
        .mut_args(|arg| {
            // The man page describes an option that `-h` hides only if it has a long help.
            match arg.get_help().cloned() {
                Some(help) if arg.get_help_heading() == Some(BUFFER) => {
                    arg.long_help(help).hide_short_help(true)
                }
                _ => arg,
            }
        })
        .mut_arg("stale", |arg| arg.help("Do not ask other nodes for the latest state"))
        .mut_arg("endpoint", |arg| arg.help("Nodes to connect to, HOST:PORT[,…]"))
        .mut_arg("verbose", |arg| arg.help("Log to stderr; -vv and -vvv log more"))
        .mut_arg("color", |arg| {
            arg.help("Colour output: auto, always or never").hide_possible_values(true)
        })
}

impl Args {
    /// Checks that the options fit together, and fills in the defaults that depend on other
    /// options.
    pub(crate) fn into_options(mut self, timeout: Duration) -> Result<Options, Failure> {
        let player = self.player.unwrap_or(if self.headless {
            PlayerKind::None
        } else {
            PlayerKind::Builtin
        });
        let shows_forced = self.output.is_none() && !self.no_clock && player != PlayerKind::Ffplay;
        let fixed: &[_] = match player {
            _ if !shows_forced => &[TrackKind::Video, TrackKind::Audio, TrackKind::Subtitle],
            PlayerKind::Mpv => &[TrackKind::Video],
            _ => &[],
        };
        let is_watched_in_terminal = !self.headless && self.output.is_none();
        let is_interactive = is_watched_in_terminal && self.end.is_none();
        let saves_position = self.resume || is_watched_in_terminal;

        self.id = expand_stdin(self.id)?;
        self.check_combinations(player)?;
        self.check_ranges()?;
        self.check_stdout()?;

        // A default that is above the target shrinks as the target did.
        let defaults = PlayerSettings::default();
        let share = self.target_buffer.div_duration_f64(defaults.target_buffer);
        let fitted = |default: Duration| {
            if default > self.target_buffer { default.mul_f64(share) } else { default }
        };

        let settings = PlayerSettings {
            concurrency: self.concurrency,
            target_buffer: self.target_buffer,
            low_water: self.low_water.unwrap_or(fitted(defaults.low_water)),
            start_buffer: self.start_buffer.unwrap_or(fitted(defaults.start_buffer)),
            memory_bytes_max: self.mem,
            ping_interval: self.ping_interval,
            progress_timeout: timeout,
            real_time: !self.no_clock,
            // A script or a file must not get a video with a gap as if it were whole.
            skips_gaps: !self.headless && self.output.is_none(),
            start: self.start.unwrap_or_default(),
            end: self.end,
            speed: self.speed,
            scheduler: self.scheduler,
            seed: if self.scheduler == Scheduler::Random { rand::random() } else { 0 },
            hedge: self.hedge == "auto",
            adapts_quality: self.quality == "auto" && fixed.is_empty(),
            zone: self.zone,
            costs_per_gib: self.cost,
        };

        Ok(Options {
            videos: self.id,
            folder: self.folder,
            playlist: self.playlist,
            loops: self.loops,
            shuffles: self.shuffle,
            mode: self.video,
            starts_with_panes: self.dashboard,
            player,
            has_start: self.start.is_some(),
            resumes: saves_position && !self.no_resume && self.start.is_none(),
            saves_position,
            is_interactive,
            serve: self.serve,
            netem: self.netem.map(|scenario| scenario.links(0)),
            tracks: TrackSelection {
                fixed,
                shows_forced,
                quality: Some(self.quality).filter(|name| name != "auto"),
                video: self.video != VideoMode::Off,
                audio: self.audio,
                subs: self.subs,
            },
            settings,
            output: self.output,
            report: self.report,
            status_json: self.status_json,
            headless: self.headless,
        })
    }

    fn check_combinations(&self, player: PlayerKind) -> Result<(), Failure> {
        let is_list =
            self.id.len() > 1 || self.folder.is_some() || self.playlist.is_some() || self.shuffle;
        let prefers_nodes = self.zone.is_some() || !self.cost.is_empty();

        let conflicts = [
            (
                self.id.is_empty()
                    && !is_list
                    && (self.headless || self.output.is_some() || self.end.is_some()),
                "--headless, --output and --end require a video id or title",
            ),
            (is_list && self.output.is_some(), "--output accepts only one video"),
            (
                prefers_nodes && self.scheduler != Scheduler::Smart,
                "--zone and --cost require --scheduler smart",
            ),
            (
                self.no_clock && (player != PlayerKind::None || self.speed != 1.0),
                "--no-clock cannot be used with --player or --speed",
            ),
            (
                player == PlayerKind::Ffplay
                    && (self.speed != 1.0
                        || self.subs.as_deref().is_some_and(|name| name != "off")),
                "--speed and --subs require --player mpv or builtin",
            ),
        ];

        match conflicts.into_iter().find(|(applies, _)| *applies) {
            Some((_, what)) => {
                Err(Failure::new(ErrorCode::Invalid, what).hint("see `vsplay --help-all`"))
            }
            None => Ok(()),
        }
    }

    fn check_ranges(&self) -> Result<(), Failure> {
        let invalid =
            |what: String| Err(Failure::new(ErrorCode::Invalid, what).hint("see `vsplay --help`"));

        if self.end.is_some_and(|end| end <= self.start.unwrap_or_default()) {
            return invalid("--end must be after --start".to_owned());
        }

        for (name, value) in
            [("--low-water", self.low_water), ("--start-buffer", self.start_buffer)]
        {
            if let Some(value) = value.filter(|value| *value > self.target_buffer) {
                let target = self.target_buffer.as_secs_f64();
                return invalid(format!(
                    "{name} {} exceeds --target-buffer {target}",
                    value.as_secs_f64()
                ));
            }
        }
        Ok(())
    }

    /// Only one output can go to stdout, and none while the dashboard is there.
    fn check_stdout(&self) -> Result<(), Failure> {
        let flags = [
            ("--output", &self.output),
            ("--report", &self.report),
            ("--status-json", &self.status_json),
        ];
        let to_stdout =
            |(_, path): &&(&str, &Option<PathBuf>)| path.as_deref().is_some_and(is_stdout);
        let names: Vec<_> = flags.iter().filter(to_stdout).map(|(name, _)| *name).collect();

        match names.as_slice() {
            [first, second, ..] => Err(Failure::new(
                ErrorCode::Invalid,
                format!("{first} and {second} cannot both go to stdout"),
            )),
            [name] if !self.headless => Err(Failure::new(
                ErrorCode::Invalid,
                format!("{name} - requires --headless: the dashboard uses stdout"),
            )),
            _ => Ok(()),
        }
    }
}

fn interval(text: &str) -> Result<Duration, String> {
    let interval = parse_seconds(text)?;
    if interval < PING_INTERVAL_MIN {
        Err("must be 100ms or more".to_owned())
    } else {
        Ok(interval)
    }
}

fn concurrency(text: &str) -> Result<usize, String> {
    let number = text.parse().ok().filter(|number| (1..=CONCURRENCY_MAX).contains(number));
    number.ok_or_else(|| format!("must be a number from 1 to {CONCURRENCY_MAX}"))
}

fn speed(text: &str) -> Result<f64, String> {
    let speed = text.trim_end_matches('x').parse().ok().filter(|speed| SPEEDS.contains(speed));
    speed.ok_or_else(|| format!("must be a number from {} to {}", SPEEDS.start(), SPEEDS.end()))
}

fn address(text: &str) -> Result<SocketAddr, String> {
    text.replace("localhost", "127.0.0.1").parse().map_err(|_| {
        format!("expected an address like {SERVE_ADDR}; or put --serve after the video")
    })
}

fn scheduler() -> impl TypedValueParser<Value = Scheduler> {
    PossibleValuesParser::new(Scheduler::ALL.map(Scheduler::as_str)).try_map(|name| {
        Scheduler::ALL.into_iter().find(|known| known.as_str() == name).ok_or("unknown")
    })
}

/// Parses `NAME=PRICE`. The price is finite and not negative.
fn cost(text: &str) -> Result<(String, f64), &'static str> {
    let cost =
        text.split_once('=').and_then(|(name, price)| Some((name.to_owned(), price.parse().ok()?)));
    cost.filter(|(_, price)| (0.0..f64::INFINITY).contains(price))
        .ok_or("expected NAME=PRICE, such as n3=0.09 or cloud=0.09")
}

/// Parses `PROFILE[:N]`, where N is the number of affected nodes.
fn netem(text: &str) -> Result<Scenario, &'static str> {
    let (name, affected) = text.split_once(':').unwrap_or((text, "1"));
    let affected = affected
        .parse()
        .ok()
        .filter(|affected| (1..=NODES).contains(affected))
        .ok_or("N must be 1, 2 or 3")?;
    let profile = Profile::named(name).ok_or("unknown profile; see `vsctl lab netem`")?;
    Ok(Scenario::Profile(profile, affected))
}

fn memory(text: &str) -> Result<u64, String> {
    let bytes = parse_bytes(text).map_err(|error| error.to_string())?;
    if bytes < MEMORY_BYTES_MIN {
        Err(format!("must be {} or more", human_bytes(MEMORY_BYTES_MIN)))
    } else {
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests {
    use clap::FromArgMatches;

    use super::*;

    fn parse(line: &str) -> Result<Options, Failure> {
        let matches = command().try_get_matches_from(line.split(' ')).expect("parses");
        Args::from_arg_matches(&matches).expect("the same").into_options(Duration::from_secs(30))
    }

    #[test]
    fn help_fits_one_screen() {
        command().debug_assert();
        for help in [command().render_help().to_string(), command().render_long_help().to_string()]
        {
            assert!(help.lines().all(|line| line.chars().count() <= HELP_COLUMNS), "{help}");
            assert!(help.matches("\n  vsplay ").count() >= 2);
        }
        let help = command().render_help().to_string();
        assert!(help.lines().count() < HELP_ROWS, "{help}");
    }

    #[test]
    fn defaults_are_those_of_the_core() {
        assert_eq!(
            parse("vsplay x").expect("valid").settings,
            PlayerSettings { adapts_quality: true, skips_gaps: true, ..PlayerSettings::default() }
        );
    }

    #[test]
    fn defaults_follow_a_short_target_buffer() {
        for (target_s, expected_s) in [(6, [3, 2]), (12, [6, 10]), (60, [15, 10])] {
            let settings =
                parse(&format!("vsplay x --target-buffer {target_s}")).expect("valid").settings;
            assert_eq!(
                [settings.low_water, settings.start_buffer],
                expected_s.map(Duration::from_secs)
            );
        }
    }

    #[test]
    fn conflicting_flags_are_rejected() {
        for (line, code) in [
            ("vsplay x --start 10s --end 10s", ErrorCode::Invalid),
            ("vsplay x --low-water 40", ErrorCode::Invalid),
            ("vsplay x --target-buffer 5 --start-buffer 6", ErrorCode::Invalid),
            ("vsplay x -O -", ErrorCode::Invalid),
            ("vsplay x --headless -O - --status-json -", ErrorCode::Invalid),
            ("vsplay x y -O file", ErrorCode::Invalid),
            ("vsplay x --zone a --scheduler random", ErrorCode::Invalid),
            ("vsplay x --player ffplay --speed 2", ErrorCode::Invalid),
        ] {
            assert_eq!(parse(line).expect_err(line).code, code, "{line}");
        }
        assert!(parse("vsplay x --headless -O - --report r.json").is_ok());
        let parses = |line: &str| command().try_get_matches_from(line.split(' ')).is_ok();
        for line in [
            "vsplay x --no-clock",
            "vsplay x --mem 1MiB",
            "vsplay x --concurrency 0",
            "vsplay x --video mp4",
        ] {
            assert!(!parses(line), "{line}");
        }
    }

    #[test]
    fn positions_are_parsed() {
        for (text, ms) in [
            ("90s", 90_000),
            ("90", 90_000),
            ("1:30", 90_000),
            ("01:02:03.5", 3_723_500),
            ("2min", 120_000),
        ] {
            assert_eq!(parse_position(text), Ok(Duration::from_millis(ms)), "{text}");
        }
        for bad in ["", ":", "1:", ":1", "1:2:3:4", "-1", "1:-2", "x", "99999999999999999999:0"] {
            assert!(parse_position(bad).is_err(), "{bad}");
        }
    }
}
