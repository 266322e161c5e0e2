//! The command line of `vsd`.

use std::{net::SocketAddr, path::PathBuf, process::ExitCode};

use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use vs_client::cli::flags::host_port;
use vs_client::cli::{
    ColorWhen, Guess,
    completion::{self, Shell},
    flags::{Program, version},
    man::Manual,
    parse, print_failure,
};
use vs_core::error::{Exit, Failure};
use vsd_base::{
    config::{Config, ConfigSources, environment},
    system::{exit_now, print},
};
use vsd_cluster::join::first_start::StartMode;
use vsd_library::ffmpeg::{index_reader, original_cutter};

use crate::{
    commands::{
        admin_token,
        background::{log_file, start, status, stop},
        config_flags::ConfigFlags,
        extract, fsck, healthcheck, init, inspect, lost_key, new_key, recover, serve, snapshot,
        stopped_node::NodeArgs,
    },
    dev,
};

/// The V-Stack daemon: stores and serves a video library.
#[derive(Debug, Parser)]
#[command(name = "vsd", version = version(), max_term_width = 80, arg_required_else_help = true)]
#[command(after_help = "Examples:\n  vsd dev                  a throwaway library to try things \
                        out\n  vsd init && vsd start    a permanent library")]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Initialize a node, to create a new cluster or join one.
    #[command(after_help = "Examples:\n  vsd init --data-dir /srv/v\n  vsd init --config \
                            /etc/vsd.toml --user vsd --join 10.0.0.11:7400")]
    Init(init::InitArgs),
    /// Start the node in the background, and wait until it is ready.
    #[command(
        after_help = "Addresses are saved for the next start. This command never creates a library.\n\n\
                            Examples:\n  vsd start\n  vsd start --listen 0.0.0.0:7400"
    )]
    Start(start::StartArgs),
    /// Stop the node, and wait until it has exited.
    #[command(after_help = "Examples:\n  vsd stop\n  vsd stop --data-dir /srv/v")]
    Stop(NodeArgs),
    /// Show whether the node is running, and its addresses.
    #[command(
        after_help = "Exits with 7 unless it is ready.\n\nExamples:\n  vsd status\n  vsd status --data-dir /srv/v"
    )]
    Status(NodeArgs),
    /// Run a node in the foreground.
    #[command(after_help = "Examples:\n  vsd serve --data-dir /srv/v\n  vsd serve --join \
                            10.0.0.11:7400 --data-dir /srv/v\n  vsd serve --config /etc/vsd.toml \
                            --set log.format=json")]
    Serve(ServeArgs),
    /// Run a throwaway local cluster; its data is deleted on exit.
    #[command(after_help = "Examples:\n  vsd dev\n  vsd dev --dir /tmp/v --keep --port 7410")]
    Dev(dev::DevArgs),
    /// Check a configuration file.
    #[command(after_help = "Examples:\n  vsd check-config /etc/vsd.toml\n  vsd check-config \
                            --print-effective")]
    CheckConfig(CheckArgs),
    /// Check whether the node on this machine is ready.
    #[command(
        after_help = "Exits with 1 if it is not ready.\n\nExamples:\n  vsd healthcheck\n  vsd \
                            healthcheck --config /etc/vsd.toml --wait 30s"
    )]
    Healthcheck(healthcheck::HealthcheckArgs),
    /// Print a new admin token; run this on a running node's machine.
    #[command(after_help = "Examples:\n  vsd admin-token | vsctl login 127.0.0.1:7400\n  vsd \
                            admin-token --config /etc/vsd.toml")]
    AdminToken(ConfigFlags),
    /// Create a key for encryption at rest, or add a new one.
    #[command(after_help = "Examples:\n  vsd new-key /etc/vsd.key\n  vsd new-key v.key && vsd \
                            serve --set storage.key_file=v.key")]
    NewKey {
        /// The key file (storage.key_file)
        file: PathBuf,
    },
    /// Recover a stopped node after losing a key for encryption at rest.
    #[command(
        after_help = "Sets aside the directories that need the key, without deleting anything.\nTheir \
                            chunks are then restored from the other \
                            nodes.\n\nExamples:\n  vsd lost-key --config /etc/vsd.toml \
                            --dry-run\n  vsd lost-key --config /etc/vsd.toml"
    )]
    LostKey(lost_key::LostKeyArgs),
    /// Check the disks of a stopped node.
    #[command(after_help = "Exits with 1 when something needs attention.\n\nExamples:\n  vsd \
                            fsck --data-dir /srv/v\n  vsd fsck --deep --fix --config \
                            /etc/vsd.toml")]
    Fsck(fsck::FsckArgs),
    /// Inspect superblocks and chunks on disk; safe while the node runs.
    #[command(
        subcommand,
        after_help = "Examples:\n  vsd inspect superblock 7 --data-dir /srv/v\n  vsd inspect \
                      chunk 3f2a9c01 --data-dir /srv/v"
    )]
    Inspect(inspect::InspectCommand),
    /// Save the metadata of a stopped node to a file, or start a new cluster from one.
    #[command(
        subcommand,
        after_help = "Examples:\n  vsd snapshot save /backup/v.snapshot --data-dir /srv/v\n  vsd \
                      snapshot load /backup/v.snapshot --data-dir /srv/new"
    )]
    Snapshot(snapshot::SnapshotCommand),
    /// Rejoin a stopped node that was removed or lost its metadata.
    #[command(after_help = "It gets a new id and keeps its chunks.\n\nExamples:\n  vsd rejoin \
                            --config /etc/vsd.toml\n  vsd rejoin 10.0.0.11:7400 --data-dir /srv/v")]
    Rejoin(init::RejoinArgs),
    /// Recover a library from its disks, or from one node of a lost cluster.
    #[command(
        after_help = "Use --from-disks if the only voter's metadata is lost, damaged or outdated.\n\
                            Use --force-new-cluster if most voters are permanently lost. Restart other\n\
                            nodes with `vsd serve --join ADDR` afterwards: they keep their chunks.\n\n\
                            Examples:\n  vsd recover --from-disks /mnt/a/chunks /mnt/b/chunks --data-dir /srv/v\n  \
                            vsd recover --from-disks --dry-run --config /etc/vsd.toml\n  \
                            vsd recover --force-new-cluster --data-dir /srv/v"
    )]
    Recover(recover::RecoverArgs),
    /// Write the videos in chunk directories as files; needs no node.
    #[command(
        after_help = "It only reads the directories. Run it again to resume. Exits with 9 unless every\n\
                            video was written whole. `vsctl upload -r OUT` adds the videos to a library.\n\n\
                            Examples:\n  vsd extract /mnt/a/chunks /mnt/b/chunks --to /media/usb/videos\n  \
                            vsd extract /mnt/a/chunks --key-file v.key --to videos --dry-run"
    )]
    Extract(extract::ExtractArgs),
    /// Print a completion script for your shell.
    #[command(
        after_help = "Examples:\n  vsd completions zsh > ~/.zfunc/_vsd\n  vsd completions fish | source"
    )]
    Completions {
        /// Shell to generate it for
        shell: Shell,
    },
}

#[derive(Debug, Args)]
struct ServeArgs {
    #[command(flatten)]
    flags: ConfigFlags,
    /// Create a library in an empty data directory, as `vsd init` does
    #[arg(long)]
    bootstrap: bool,
    /// Create it even if the directory held another library
    #[arg(long, requires = "bootstrap")]
    new: bool,
    /// Join a cluster through these nodes (empty data directory)
    #[arg(
        long,
        value_name = "ADDR",
        value_delimiter = ',',
        conflicts_with = "bootstrap",
        value_parser = host_port
    )]
    join: Vec<String>,
    /// Enable fault injection; ADDR is the `vsd dev` that started this node
    #[arg(long, value_name = "ADDR", hide = true)]
    dev_faults: Option<SocketAddr>,
    /// Detach from the terminal and rotate the log; used by `vsd start`
    #[arg(long, hide = true)]
    detached: bool,
}

#[derive(Debug, Args)]
struct CheckArgs {
    /// Configuration file
    #[arg(env = "VSD_CONFIG")]
    file: Option<PathBuf>,
    /// Print every key with its value
    #[arg(long)]
    print_effective: bool,
}

impl ServeArgs {
    fn run(&self) -> Result<Exit, Failure> {
        let config = self.flags.load()?;
        if self.detached {
            log_file::detach(&config.node.data_dir)?;
        }
        serve::main(&config, &self.start_mode(), self.dev_faults)
    }

    fn start_mode(&self) -> StartMode {
        if self.bootstrap {
            StartMode::Bootstrap { is_old_given_up: self.new }
        } else if !self.join.is_empty() {
            StartMode::Join(self.join.clone())
        } else {
            StartMode::Existing
        }
    }
}

/// What users of other daemons type, and what does the same here.
const GUESSES: &[Guess] = &[
    (
        "-d --daemon --daemonize --detach --background up daemon",
        "to run in the background, use `vsd start`",
    ),
    ("-f --foreground run server", "to run in the foreground, use `vsd serve`"),
    ("restart reload", "run `vsd stop`, and then `vsd start`"),
    ("down kill shutdown quit", "try `vsd stop`"),
    ("ps info is-active", "try `vsd status`"),
    ("log logs --log --log-file", "try `vsctl logs`; `vsd status` shows the log file"),
    ("join add", "run `vsctl node add` on an existing node; it prints the command to run here"),
    ("leave remove rm drain", "try `vsctl node rm NODE`"),
    ("new create setup bootstrap", "try `vsd init`"),
    (
        "config set --print-config",
        "`vsd check-config --print-effective` shows all keys; change one with `vsd start --set KEY=VALUE`",
    ),
    (
        "--json -o --output",
        "for JSON, use `vsctl status --json`; the exit code of `vsd status` says whether the node is ready",
    ),
    (
        "-p --port --bind --host --addr --address",
        "set the address with `vsd start --listen 0.0.0.0:7400`",
    ),
    ("--dir --data", "try `--data-dir DIR`"),
    ("-v --verbose --debug --log-level", "try `--set log.level=debug`"),
    ("version", "try `vsd --version`"),
    ("export salvage rescue dump", "try `vsd extract DIR --to OUT`"),
    ("check verify", "try `vsd fsck`, or `vsd check-config`"),
    ("install enable service", "to start at boot, install the systemd unit: see `man vsd`"),
    ("leader raft quorum members nodes cluster", "try `vsctl cluster status`"),
    (
        "ls upload download play top doctor backup restore upgrade",
        "that is a vsctl command: see `vsctl help commands`",
    ),
];

/// The whole command line, for man pages and completions.
#[must_use]
pub fn command() -> clap::Command {
    Cli::command()
}

/// Returns what the man pages are made from.
#[must_use]
pub fn manual() -> Manual {
    Manual { command: command(), prose: include_str!("manual.roff").to_owned() }
}

/// Runs the command line.
pub fn main() -> ExitCode {
    let is_child = |argument: &str| std::env::args_os().skip(1).eq([argument]);
    let exit_code =
        |ran: std::io::Result<()>| ran.map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS);
    if is_child(index_reader::CHILD_ARGUMENT) {
        return exit_code(index_reader::run_as_child());
    }
    if is_child(original_cutter::CHILD_ARGUMENT) {
        return exit_code(original_cutter::run_as_child());
    }
    if completion::respond_if_asked(Program::Vsd, command) {
        return ExitCode::SUCCESS;
    }

    let matches = match parse(command(), GUESSES) {
        Ok(matches) => matches,
        Err(exit) => return exit,
    };
    let cli = match Cli::from_arg_matches(&matches) {
        Ok(cli) => cli,
        Err(error) => error.exit(),
    };

    let ended = match cli.command {
        Command::Serve(args) => args.run(),
        Command::Start(args) => start::main(&args),
        Command::Stop(args) => stop::main(&args),
        Command::Status(args) => status::main(&args),
        Command::Init(args) => init::init(&args).map(|()| Exit::Ok),
        Command::Rejoin(args) => init::rejoin(&args).map(|()| Exit::Ok),
        Command::Dev(args) => dev::main(&args),
        Command::CheckConfig(args) => check_config(&args).map(|()| Exit::Ok),
        Command::Healthcheck(args) => healthcheck::main(&args),
        Command::AdminToken(flags) => admin_token::run(&flags).map(|()| Exit::Ok),
        Command::NewKey { file } => new_key::main(&file).map(|()| Exit::Ok),
        Command::LostKey(args) => lost_key::main(&args).map(|()| Exit::Ok),
        Command::Completions { shell } => print(&shell.script("vsd")).map(|()| Exit::Ok),
        Command::Fsck(args) => fsck::main(&args),
        Command::Inspect(command) => inspect::main(&command).map(|()| Exit::Ok),
        Command::Snapshot(command) => snapshot::main(&command).map(|()| Exit::Ok),
        Command::Extract(args) => extract::run(&args).map(|()| Exit::Ok),
        Command::Recover(args) => recover::main(&args).map(|()| Exit::Ok),
    };

    exit_now(ended.unwrap_or_else(|failure| {
        print_failure(&failure, ColorWhen::Auto);
        failure.code.exit_status()
    }))
}

fn check_config(args: &CheckArgs) -> Result<(), Failure> {
    let sources = ConfigSources {
        file: args.file.clone(),
        environment: environment(),
        overrides: Vec::new(),
    };
    let config = Config::load(&sources)?;

    let answer = match &args.file {
        _ if args.print_effective => config.to_string(),
        Some(file) => format!("{} is valid\n", file.display()),
        None => "the configuration is valid\n".to_owned(),
    };
    print(&answer)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(command: &mut clap::Command) {
        let help = command.render_help().to_string();
        let columns = help.lines().map(|line| line.chars().count()).max().unwrap_or(0);
        assert!(help.lines().count() <= 40 && columns <= 80, "{help}");
        command.get_subcommands_mut().for_each(check);
    }

    #[test]
    fn every_help_fits_one_screen() {
        let mut command = command();
        command.build();
        check(&mut command);
    }
}
