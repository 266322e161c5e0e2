//! The tree of commands, and how each is run.

use clap::{Command, CommandFactory, Parser, Subcommand};
use clap_complete::ArgValueCandidates;
use vs_client::cli::{
    flags::{self, CommonArgs, Program},
    man::Manual,
};
use vs_core::error::Exit;
use vsctl_lab::{bench, command as lab};
use vsctl_terminal::{
    app::{App, GLOBAL_ENV_VARS, GlobalArgs},
    output::{self, OutputKind},
};

use crate::{
    commands::{
        about,
        access::{audit, group, login, phone, share, token, user, whoami},
        backup, chunk, chunk_map, clip, cluster, config, context, disk, doctor, download, du,
        duplicates,
        events::{notify, sink, stream},
        folder, import, job, launch, layout,
        live::{self, channel::ChannelCommand, stream::LiveCommand},
        logs, ls, maintenance, node, playlist, rebalance, redundancy, repair, search, series,
        settings, shortcuts, show, space, status, tier, top, track,
        upload::{self, session},
        verify, video,
    },
    completion,
    help::{HELP_COLUMNS, commands_page, options_page},
};

const AFTER_HELP: &str = "\
Examples:
  vsctl upload bunny.mp4 --title \"Big Buck Bunny\"
  vsctl ls --filter status=ready --sort -views";

/// Manage a V-Stack cluster and its videos
#[derive(Debug, Parser)]
#[command(name = "vsctl", version = flags::version(), after_help = AFTER_HELP)]
#[command(max_term_width = HELP_COLUMNS, arg_required_else_help = true)]
pub(crate) struct Cli {
    #[command(flatten)]
    pub(crate) common: CommonArgs,
    #[command(flatten)]
    pub(crate) global: GlobalArgs,
    #[command(subcommand)]
    pub(crate) command: Commands,
}

/// The whole command line, as man pages and completions describe it.
#[must_use]
pub fn command() -> Command {
    let command = flags::with_env_vars(Cli::command(), Program::Vsctl)
        .mut_arg("context", |arg| arg.add(ArgValueCandidates::new(completion::contexts)));
    GLOBAL_ENV_VARS.iter().fold(command, |command, (id, variable)| {
        command.mut_arg(id, |arg| flags::with_env_var(arg, variable))
    })
}

/// Returns what the man pages are made from.
#[must_use]
pub fn manual() -> Manual {
    Manual { command: command(), prose: include_str!("manual.roff").to_owned() }
}

#[derive(Debug, Subcommand)]
pub(crate) enum Commands {
    #[command(alias = "create")]
    Upload(Box<upload::UploadArgs>),
    Verify(verify::VerifyArgs),
    Import(import::ImportArgs),
    Export(backup::export::ExportArgs),
    #[command(alias = "list")]
    Ls(ls::LsArgs),
    /// Find videos by title, description, tags or file name
    #[command(after_help = ls::FIND_AFTER_HELP)]
    #[command(mut_arg("words", |words| words.required(true)))]
    Find(ls::LsArgs),
    /// Search titles, subtitles or pictures, best match first
    #[command(after_help = search::ranked::AFTER_HELP)]
    #[command(mut_arg("words", |words| words.required(true).help("Use double quotes for a phrase")))]
    #[command(mut_arg("list", |list| list.hide(true)))]
    Search(search::ranked::SearchArgs),
    Duplicates(duplicates::DuplicatesArgs),
    #[command(subcommand)]
    SearchIndex(search::index::IndexCommand),
    #[command(aliases = ["get", "describe"])]
    Show(show::ShowArgs),
    #[command(aliases = ["delete", "remove"])]
    Rm(video::RmArgs),
    #[command(alias = "move")]
    Mv(folder::MvArgs),
    #[command(subcommand)]
    Folder(folder::FolderCommand),
    #[command(subcommand)]
    Series(series::SeriesCommand),
    #[command(subcommand)]
    Playlist(playlist::PlaylistCommand),
    #[command(subcommand)]
    Live(LiveCommand),
    #[command(subcommand, alias = "comment")]
    Chat(live::chat::ChatCommand),
    #[command(flatten)]
    Short(shortcuts::Shortcut),
    #[command(aliases = ["trim", "cut"])]
    Clip(clip::ClipArgs),
    Download(download::DownloadArgs),
    Play(launch::PlayArgs),
    Open(launch::OpenArgs),
    Df(space::DfArgs),
    Du(du::DuArgs),
    Status(status::StatusArgs),
    Top(top::TopArgs),
    Where(chunk_map::WhereArgs),
    Doctor(doctor::DoctorArgs),
    Logs(logs::LogsArgs),
    Events(stream::EventsArgs),
    #[command(subcommand)]
    Sink(sink::SinkCommand),
    #[command(subcommand)]
    Notify(notify::NotifyCommand),
    #[command(subcommand)]
    Tier(tier::TierCommand),
    #[command(subcommand)]
    Backup(backup::BackupCommand),
    Login(login::LoginArgs),
    Logout(login::LogoutArgs),
    Whoami(whoami::WhoamiArgs),
    Share(share::ShareArgs),
    #[command(subcommand)]
    User(user::UserCommand),
    #[command(subcommand)]
    Group(group::GroupCommand),
    #[command(subcommand)]
    Phone(phone::PhoneCommand),
    #[command(subcommand)]
    Token(token::TokenCommand),
    #[command(subcommand)]
    Audit(audit::AuditCommand),
    #[command(subcommand)]
    Video(video::VideoCommand),
    #[command(subcommand)]
    Track(track::TrackCommand),
    #[command(subcommand)]
    Session(session::SessionCommand),
    #[command(subcommand)]
    Chunk(chunk::ChunkCommand),
    #[command(subcommand)]
    Disk(disk::DiskCommand),
    #[command(subcommand)]
    Node(node::NodeCommand),
    #[command(subcommand)]
    Layout(layout::LayoutCommand),
    #[command(subcommand)]
    Cluster(cluster::ClusterCommand),
    #[command(subcommand)]
    Redundancy(redundancy::RedundancyCommand),
    #[command(subcommand)]
    Scrub(maintenance::ScrubCommand),
    #[command(subcommand)]
    Repair(repair::RepairCommand),
    #[command(subcommand)]
    Rebalance(rebalance::RebalanceCommand),
    #[command(subcommand)]
    Compact(maintenance::CompactCommand),
    #[command(subcommand)]
    Job(job::JobCommand),
    #[command(subcommand)]
    Settings(settings::SettingsCommand),
    #[command(subcommand)]
    Lab(lab::LabCommand),
    #[command(subcommand)]
    Bench(bench::BenchCommand),
    #[command(subcommand)]
    Config(config::ConfigCommand),
    #[command(subcommand)]
    Context(context::ContextCommand),
    Completions(about::CompletionsArgs),
    Man(about::ManArgs),
    Version(about::VersionArgs),
    /// A topic of `vsctl help`
    #[command(hide = true, override_help = about::CONSISTENCY)]
    Consistency,
    /// A topic of `vsctl help`: the options of all commands
    #[command(hide = true)]
    Options,
    /// A topic of `vsctl help`: a line for each command
    #[command(hide = true, name = "commands")]
    Index,
    /// Explain an error code, or list all codes
    #[command(hide = true)]
    Errors {
        code: Option<String>,
    },
}

impl Commands {
    /// Whether the command lasts as long as its data or its user wants, and so has no default
    /// deadline.
    pub(crate) fn is_long_running(&self) -> bool {
        match self {
            Self::Upload(_)
            | Self::Verify(_)
            | Self::Import(_)
            | Self::Export(_)
            | Self::Download(_)
            | Self::Clip(_)
            | Self::Session(session::SessionCommand::Resume(_)) => true,
            Self::Chunk(chunk::ChunkCommand::Verify(_)) | Self::Lab(_) | Self::Bench(_) => true,
            Self::Disk(command) => command.is_long_running(),
            // These may wait for a person.
            Self::Mv(_)
            | Self::Playlist(
                playlist::PlaylistCommand::Add(_) | playlist::PlaylistCommand::Delete { .. },
            )
            | Self::Folder(
                folder::FolderCommand::Rename { .. } | folder::FolderCommand::Viewers(_),
            )
            | Self::Video(video::VideoCommand::Viewers(_))
            | Self::Group(group::GroupCommand::Rm { .. }) => true,
            Self::Login(_) | Self::User(_) | Self::Cluster(cluster::ClusterCommand::Secure(_)) => {
                true
            }
            Self::Backup(_)
            | Self::Cluster(cluster::ClusterCommand::Snapshot(cluster::SnapshotArgs {
                save: Some(_),
                ..
            })) => true,
            Self::Top(args) => !args.once,
            Self::Where(args) => args.watch,
            Self::Logs(logs::LogsArgs { tail, .. })
            | Self::Events(stream::EventsArgs { tail, .. }) => tail.follow,
            Self::Scrub(command) => command.waits(),
            Self::Tier(command) => !matches!(command, tier::TierCommand::Ls),
            Self::Node(command) => command.waits(),
            Self::Track(command) => command.waits(),
            Self::Duplicates(args) => args.wait,
            Self::Cluster(cluster::ClusterCommand::Watch(_))
            | Self::Job(job::JobCommand::Watch(_)) => true,
            Self::SearchIndex(search::index::IndexCommand::Rebuild { wait }) => *wait,
            Self::Ls(args)
            | Self::Find(args)
            | Self::Search(search::ranked::SearchArgs { list: args, .. })
            | Self::Video(video::VideoCommand::Ls(args)) => args.watch,
            Self::Video(command) => command.waits(),
            _ => false,
        }
    }

    /// Tells what a closed pipe does to the command. One that prints once and changes nothing ends
    /// the same way as a report or as a listing, so only those with long or endless output are named.
    pub(crate) fn output_kind(&self) -> OutputKind {
        match self {
            Self::Ls(_)
            | Self::Find(_)
            | Self::Search(_)
            | Self::Duplicates(_)
            | Self::Top(_)
            | Self::Where(chunk_map::WhereArgs { watch: true, .. })
            | Self::Logs(_)
            | Self::Events(_)
            | Self::Video(video::VideoCommand::Ls(_))
            | Self::Chunk(chunk::ChunkCommand::Ls(_))
            | Self::Cluster(cluster::ClusterCommand::Watch(_)) => OutputKind::Listing,

            Self::Token(token::TokenCommand::Create { .. })
            | Self::Phone(phone::PhoneCommand::Add { .. })
            | Self::User(user::UserCommand::Invite { .. })
            | Self::Share(share::ShareArgs { command: None, .. })
            | Self::Node(node::NodeCommand::Token(_))
            | Self::Sink(sink::SinkCommand::Add { .. })
            | Self::Live(
                LiveCommand::Create(_)
                | LiveCommand::RotateKey(_)
                | LiveCommand::Channel(ChannelCommand::Add(_) | ChannelCommand::RotateKey(_)),
            ) => OutputKind::Secret,

            _ => OutputKind::Report,
        }
    }

    /// Whether the command works with an invalid configuration file, for example to repair it.
    pub(crate) fn runs_without_config(&self) -> bool {
        let repairs_config =
            matches!(self, Self::Config(config::ConfigCommand::Path(_)) | Self::Context(_));
        let is_documentation = matches!(
            self,
            Self::Completions(_)
                | Self::Man(_)
                | Self::Version(_)
                | Self::Consistency
                | Self::Options
                | Self::Index
                | Self::Errors { .. }
        );
        repairs_config || is_documentation
    }

    /// Passes the command to the module that implements it.
    pub(crate) async fn run(self, app: &App) -> anyhow::Result<Exit> {
        match self {
            Self::Upload(args) => upload::run(*args, app).await,
            Self::Verify(args) => Box::pin(verify::run(args, app)).await,
            Self::Export(args) => Box::pin(backup::export::run(args, app)).await,
            Self::Import(args) => Box::pin(import::run(args, app)).await,
            Self::Ls(args) | Self::Find(args) => ls::run(args, app).await,
            Self::Search(args) => search::ranked::run(args, app).await,
            Self::Duplicates(args) => duplicates::run(args, app).await,
            Self::SearchIndex(command) => search::index::run(command, app).await,
            Self::Short(command) => shortcuts::run(command, app).await,
            Self::Df(space::DfArgs {}) => space::run(app).await,
            Self::Du(args) => du::run(args, app).await,
            Self::Show(args) => show::run(args, app).await,
            Self::Rm(args) => video::rm(args, app).await,
            Self::Mv(args) => folder::mv(args, app).await,
            Self::Folder(command) => folder::run(command, app).await,
            Self::Series(command) => series::run(command, app).await,
            Self::Playlist(command) => playlist::run(command, app).await,
            Self::Live(command) => live::stream::run(command, app).await,
            Self::Chat(command) => live::chat::run(command, app).await,
            Self::Clip(args) => clip::run(args, app).await,
            Self::Play(args) => launch::play(args, app),
            Self::Open(args) => launch::open(args, app).await,
            Self::Download(args) => download::run(args, app).await,
            Self::Status(status::StatusArgs {}) => status::run(app).await,
            Self::Top(args) => Box::pin(top::run(args, app)).await,
            Self::Where(args) => Box::pin(chunk_map::run(args, app)).await,
            Self::Doctor(args) => doctor::run(args, app).await,
            Self::Logs(args) => logs::logs(args, app).await,
            Self::Events(args) => stream::run(args, app).await,
            Self::Sink(command) => sink::run(command, app).await,
            Self::Notify(command) => notify::run(command, app).await,
            Self::Tier(command) => Box::pin(tier::run(command, app)).await,
            Self::Backup(command) => Box::pin(backup::run(command, app)).await,
            Self::Login(args) => login::login(args, app).await,
            Self::Logout(login::LogoutArgs {}) => login::logout(app).await,
            Self::Whoami(whoami::WhoamiArgs {}) => whoami::run(app).await,
            Self::Share(args) => share::run(args, app).await,
            Self::User(command) => user::run(command, app).await,
            Self::Phone(command) => phone::run(command, app).await,
            Self::Group(command) => group::run(command, app).await,
            Self::Token(command) => token::run(command, app).await,
            Self::Audit(command) => audit::run(command, app).await,
            Self::Video(command) => video::run(command, app).await,
            Self::Track(command) => track::run(command, app).await,
            Self::Session(command) => session::run(command, app).await,
            Self::Chunk(command) => chunk::run(command, app).await,
            Self::Disk(command) => disk::run(command, app).await,
            Self::Node(command) => node::run(command, app).await,
            Self::Layout(command) => layout::run(command, app).await,
            Self::Cluster(command) => cluster::run(command, app).await,
            Self::Redundancy(command) => redundancy::run(command, app).await,
            Self::Scrub(command) => maintenance::scrub(command, app).await,
            Self::Repair(command) => repair::run(command, app).await,
            Self::Rebalance(command) => rebalance::run(command, app).await,
            Self::Compact(command) => maintenance::compact(command, app).await,
            Self::Job(command) => job::run(command, app).await,
            Self::Settings(command) => settings::run(command, app).await,
            Self::Bench(command) => bench::run(command, app).await,
            Self::Lab(command) => lab::run(command, app).await,
            Self::Config(command) => config::run(command, app),
            Self::Context(command) => context::run(command, app).await,
            Self::Completions(args) => about::completions(&args),
            Self::Errors { code } => about::explain_errors(code.as_deref(), app),
            Self::Index => output::write(&commands_page(&command()).to_string()).map(|()| Exit::Ok),
            Self::Man(args) => about::man(&args, &manual(), app),
            Self::Version(about::VersionArgs {}) => about::version(app),
            Self::Consistency => output::write(about::CONSISTENCY).map(|()| Exit::Ok),
            Self::Options => {
                output::write(&options_page(&command()).to_string()).map(|()| Exit::Ok)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn each(command: &Command, path: &str, check: &mut impl FnMut(&mut Command, &str)) {
        let path = format!("{path} {}", command.get_name());
        check(&mut command.clone(), path.trim());
        for sub in
            command.get_subcommands().filter(|sub| sub.get_name() != "help" && !sub.is_hide_set())
        {
            each(sub, &path, check);
        }
    }

    #[test]
    fn the_command_line_is_sound() {
        command().debug_assert();
    }

    #[test]
    fn help_has_two_examples_and_fits_80_columns() {
        let mut built = command();
        built.build();
        each(&built, "", &mut |command, path| {
            let examples = command.get_after_help().map(ToString::to_string).unwrap_or_default();
            let lines = examples.lines().filter(|line| line.contains(path)).count();
            assert!(lines >= 2, "`{path}` has {lines} examples: {examples}");
            for help in [command.render_help().to_string(), command.render_long_help().to_string()]
            {
                for line in help.lines() {
                    assert!(line.chars().count() <= HELP_COLUMNS, "`{path}`: {line}");
                }
            }
        });
    }

    #[test]
    fn every_global_flag_has_an_env_var() {
        for arg in command().get_arguments().filter(|arg| arg.is_global_set()) {
            let expected = format!("VSCTL_{}", arg.get_id().as_str().to_uppercase());
            assert_eq!(arg.get_env().and_then(|name| name.to_str()), Some(expected.as_str()));
        }
    }

    #[test]
    fn examples_parse() {
        let mut built = command();
        built.build();
        each(&built, "", &mut |each, _| {
            let text = each.get_after_help().map(ToString::to_string).unwrap_or_default();
            for line in text.lines().map(str::trim).filter(|line| line.starts_with("vsctl ")) {
                let line = line
                    .split(" | ")
                    .next()
                    .unwrap_or_default()
                    .split(" > ")
                    .next()
                    .unwrap_or_default();
                if let Err(error) = command().try_get_matches_from(words(line)) {
                    assert!(!error.use_stderr(), "{line}: {error}");
                }
            }
        });
    }

    /// Words of a shell line, with quotes.
    fn words(line: &str) -> Vec<String> {
        let (mut words, mut word, mut quote) = (Vec::new(), String::new(), None);
        for char in line.chars() {
            match (char, quote) {
                (' ', None) => words.push(std::mem::take(&mut word)),
                ('"' | '\'', None) => quote = Some(char),
                (char, Some(open)) if char == open => quote = None,
                (char, _) => word.push(char),
            }
        }
        words.push(word);
        words
    }
}
