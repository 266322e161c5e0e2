//! The command line of `vsd`.

use std::{net::SocketAddr, path::PathBuf, process::ExitCode};

use clap::{Args, CommandFactory, FromArgMatches, Parser, Subcommand};
use vs_client::cli::{
    ColorWhen,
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

use crate::{
    commands::{
        admin_token,
        config_flags::{ConfigFlags, host_port},
        fsck, healthcheck, init, inspect, lost_key, new_key, recover, serve, snapshot,
    },
    dev,
};

/// The V-Stack daemon: keeps and serves a video library.
#[derive(Debug, Parser)]
#[command(name = "vsd", version = version(), max_term_width = 80, arg_required_else_help = true)]
#[command(after_help = "Examples:\n  vsd dev                  a throwaway library to try things \
                        out\n  vsd init && vsd serve    a library to keep")]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Prepare a new node, once: the first of a library, or one that joins.
    #[command(after_help = "Examples:\n  vsd init --data-dir /srv/v\n  vsd init --config \
                            /etc/vsd.toml --user vsd --join 10.0.0.11:7400")]
    Init(init::InitArgs),
    /// Run a node.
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
    /// Ask the node on this machine whether it is ready.
    #[command(after_help = "Exits with 1 when it is not.\n\nExamples:\n  vsd healthcheck\n  vsd \
                            healthcheck --config /etc/vsd.toml --wait 30s")]
    Healthcheck(healthcheck::HealthcheckArgs),
    /// Print a new admin token; run it on the machine of a running node.
    #[command(after_help = "Examples:\n  vsd admin-token | vsctl login 127.0.0.1:7400\n  vsd \
                            admin-token --config /etc/vsd.toml")]
    AdminToken(ConfigFlags),
    /// Make a key for encryption at rest, or add the next one.
    #[command(after_help = "Examples:\n  vsd new-key /etc/vsd.key\n  vsd new-key v.key && vsd \
                            serve --set storage.key_file=v.key")]
    NewKey {
        /// The file of storage.key_file
        file: PathBuf,
    },
    /// Let a stopped node go on after a key for encryption at rest was lost.
    #[command(after_help = "It sets aside the directories that need the key, and deletes \
                            nothing. The\nother nodes then write their chunks \
                            again.\n\nExamples:\n  vsd lost-key --config /etc/vsd.toml \
                            --dry-run\n  vsd lost-key --config /etc/vsd.toml")]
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
    /// Take a stopped node back that was removed or has lost its metadata.
    #[command(after_help = "It gets a new id and keeps its chunks.\n\nExamples:\n  vsd rejoin \
                            --config /etc/vsd.toml\n  vsd rejoin 10.0.0.11:7400 --data-dir /srv/v")]
    Rejoin(init::RejoinArgs),
    /// Bring a library back from its disks, or from one node of a lost cluster.
    #[command(
        after_help = "--from-disks is for the only voter, when its metadata is lost, damaged or old.\n\
                            --force-new-cluster is for when most voters are lost for good. Restart other\n\
                            nodes with `vsd serve --join ADDR` afterwards: they keep their chunks.\n\n\
                            Examples:\n  vsd recover --from-disks /mnt/a/chunks /mnt/b/chunks --data-dir /srv/v\n  \
                            vsd recover --from-disks --dry-run --config /etc/vsd.toml\n  \
                            vsd recover --force-new-cluster --data-dir /srv/v"
    )]
    Recover(recover::RecoverArgs),
    /// Print a completion script for your shell.
    #[command(
        after_help = "Examples:\n  vsd completions zsh > ~/.zfunc/_vsd\n  vsd completions fish | source"
    )]
    Completions {
        /// For which shell
        shell: Shell,
    },
}

#[derive(Debug, Args)]
struct ServeArgs {
    #[command(flatten)]
    flags: ConfigFlags,
    /// Begin a library in an empty data directory, as `vsd init` does
    #[arg(long)]
    bootstrap: bool,
    /// Begin it although another library was in that directory
    #[arg(long, requires = "bootstrap")]
    new: bool,
    /// Join the cluster of these nodes with an empty data directory
    #[arg(
        long,
        value_name = "ADDR",
        value_delimiter = ',',
        conflicts_with = "bootstrap",
        value_parser = host_port
    )]
    join: Vec<String>,
    /// Accept faults from labs; the address of the `vsd dev` that started this node
    #[arg(long, value_name = "ADDR", hide = true)]
    dev_faults: Option<SocketAddr>,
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
#[must_use]
pub fn main() -> ExitCode {
    if completion::respond_if_asked(Program::Vsd, command) {
        return ExitCode::SUCCESS;
    }

    let matches = match parse(command()) {
        Ok(matches) => matches,
        Err(exit) => return exit,
    };
    let cli = match Cli::from_arg_matches(&matches) {
        Ok(cli) => cli,
        Err(error) => error.exit(),
    };

    let ended = match cli.command {
        Command::Serve(args) => args
            .flags
            .load()
            .and_then(|config| serve::main(&config, &args.start_mode(), args.dev_faults)),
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
