//! Help texts that fit one screen: commands in groups, and global options on a page of their own.

use clap::{Arg, ArgAction, Command, builder::StyledStr};

/// Widest line of any help text, in characters.
pub(crate) const HELP_COLUMNS: usize = 80;

const GROUPS: &[(&str, &[&str])] = &[
    (
        "Library",
        &[
            "upload", "live", "ls", "search", "show", "download", "rename", "tag", "mv", "folder",
            "rm", "trash", "restore",
        ],
    ),
    ("Accounts", &["login", "user", "group", "share"]),
    ("Cluster", &["status", "top", "doctor", "df", "backup", "node", "cluster", "job"]),
];
/// Commands that the overview only names, by line.
const MORE: &[&[&str]] = &[
    &["import", "playlist", "purge", "chat", "edit", "clip", "video", "series", "track", "session"],
    &[
        "logout",
        "token",
        "audit",
        "events",
        "repair",
        "redundancy",
        "scrub",
        "rebalance",
        "compact",
    ],
    &[
        "chunk",
        "layout",
        "tier",
        "lab",
        "logs",
        "settings",
        "find",
        "search-index",
        "sink",
        "context",
    ],
    &["disk", "notify", "config", "bench", "completions", "man", "version", "help"],
];
/// Words of other tools, and what does the same here.
const SYNONYMS: &[(&[&str], &str)] = &[
    (&["play", "watch", "open", "view"], "vsplay ID"),
    (&["stream", "broadcast"], "vsctl live create TITLE"),
    (&["add", "put", "push", "cp", "copy", "send", "sync"], "vsctl upload FILE"),
    (&["export", "fetch", "pull", "save", "cat"], "vsctl download ID"),
    (&["subscribe", "yt-dlp"], "vsctl import URL"),
    (&["favourite", "favorite", "star", "like"], "vsctl playlist add favourites ID"),
    (&["album", "queue"], "vsctl playlist create NAME"),
    (&["mark", "skip"], "vsctl video mark ID"),
    (&["embed"], "vsctl share ID --embed"),
    (&["channel"], "vsctl live channel add NAME"),
    (&["replace"], "vsctl video replace ID FILE"),
    (&["title"], "vsctl rename ID TITLE"),
    (&["info", "stat", "inspect"], "vsctl show ID"),
    (&["undo", "undelete", "untrash", "recover"], "vsctl restore ID"),
    (&["du", "space", "usage", "free", "disk"], "vsctl df"),
    (&["grep", "query", "locate"], "vsctl search WORDS"),
    (&["untag", "label"], "vsctl tag --help"),
    (&["del", "erase"], "vsctl rm ID"),
    (&["health", "ping"], "vsctl status"),
    (&["check", "verify", "fsck"], "vsctl scrub start"),
    (&["init", "start", "serve", "join"], "vsd --help"),
];
/// The hidden command whose help is the page of global options.
const OPTIONS: &str = "options";
const SEE_OPTIONS: &str = "Global options: vsctl help options";
const SEE_TOPICS: &str = "Global options: vsctl help options. Guarantees: vsctl help consistency";

const NOTES: &str = "\
They can stand before or after the command. Each has an environment variable:
VSCTL_TIMEOUT is --timeout. A value is taken from the first of: option,
environment, context, configuration file, default.

Exit codes: 0 ok, 1 failed, 2 usage, 3 configuration, 4 not allowed,
5 not found, 6 conflict, 7 unavailable, 8 integrity, 9 partly done,
10 timed out, 11 no space, 12 not confirmed, 13 not supported.
";

/// Replaces the help of `vsctl` by an overview, and takes the global options out of the help of all
/// other commands.
pub(crate) fn with_short_help(vsctl: Command) -> Command {
    let overview = overview(&vsctl);
    let options = options_page(&vsctl);
    vsctl
        .override_help(overview)
        .mut_args(|arg| if arg.is_global_set() { arg.hide(true) } else { arg })
        .mut_subcommands(point_to_options)
        .mut_subcommand(OPTIONS, |command| command.override_help(options))
}

/// The command to suggest for a word that other tools use.
pub(crate) fn command_for(word: &str) -> Option<&'static str> {
    SYNONYMS.iter().find(|(words, _)| words.contains(&word)).map(|(_, command)| *command)
}

fn overview(vsctl: &Command) -> StyledStr {
    let heading = vsctl.get_styles().get_header();
    let mut text = format!(
        "{}\n{heading}Usage:{heading:#} vsctl COMMAND [ARGUMENTS] [OPTIONS]\n\n",
        vsctl.get_about().unwrap_or_default()
    );

    for (group, names) in GROUPS {
        text.push_str(&format!("{heading}{group}:{heading:#}\n"));
        for name in *names {
            let about =
                vsctl.find_subcommand(name).and_then(Command::get_about).map(ToString::to_string);
            text.push_str(&format!("  {name:<12} {}\n", about.unwrap_or_default()));
        }
    }

    let more: Vec<_> = MORE.iter().map(|line| line.join(" ")).collect();
    text.push_str(&format!("{heading}More:{heading:#} {}\n", more.join("\n      ")));
    text.push_str(&format!("{}\n{SEE_TOPICS}\n", vsctl.get_after_help().unwrap_or_default()));
    text.into()
}

/// The page of global options.
pub(crate) fn options_page(vsctl: &Command) -> StyledStr {
    Command::new("vsctl")
        .args(
            vsctl
                .get_arguments()
                .filter(|arg| arg.is_global_set())
                .map(|arg| arg.clone().hide_env(true)),
        )
        .disable_help_flag(true)
        .help_template("{all-args}{after-help}")
        .after_help(NOTES)
        .max_term_width(HELP_COLUMNS)
        .render_help()
}

/// Adds a pointer to the global options to the help of a command and its subcommands. `--help` is
/// as short as `-h`, and `vsctl help COMMAND` also explains the values of options.
fn point_to_options(command: Command) -> Command {
    let notes = command.get_after_help().map(|text| format!("{}\n\n{SEE_OPTIONS}", text.ansi()));
    let help =
        Arg::new("help").short('h').long("help").action(ArgAction::HelpShort).help("Print help");
    let command = command.disable_help_flag(true).arg(help).mut_subcommands(point_to_options);
    match notes {
        Some(notes) => command.after_help(notes),
        None => command,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::command;

    /// Lines of a terminal, without one for the prompt.
    const HELP_LINES: usize = 39;

    fn check(command: &mut Command, path: &str) {
        let help = command.render_help().to_string();
        assert!(
            help.lines().count() <= HELP_LINES,
            "`{path} --help` has {} lines",
            help.lines().count()
        );
        for line in help.lines() {
            assert!(line.chars().count() <= HELP_COLUMNS, "`{path} --help`: {line}");
        }
        for sub in command
            .get_subcommands_mut()
            .filter(|sub| sub.get_name() != "help" && !sub.is_hide_set())
        {
            let path = format!("{path} {}", sub.get_name());
            check(sub, &path);
        }
    }

    #[test]
    fn every_help_fits_one_screen() {
        let mut vsctl = with_short_help(command());
        vsctl.build();
        check(&mut vsctl, "vsctl");
        check(
            &mut Command::new("options").override_help(options_page(&command())),
            "vsctl help options",
        );
    }

    #[test]
    fn overview_lists_every_command() {
        let grouped: Vec<_> = GROUPS
            .iter()
            .flat_map(|(_, names)| *names)
            .chain(MORE.iter().copied().flatten())
            .collect();
        let vsctl = command();
        for sub in vsctl.get_subcommands().filter(|sub| !sub.is_hide_set()) {
            assert_eq!(
                grouped.iter().filter(|name| ***name == sub.get_name()).count(),
                1,
                "{}",
                sub.get_name()
            );
        }
        assert_eq!(
            grouped.len(),
            vsctl.get_subcommands().filter(|sub| !sub.is_hide_set()).count() + 1
        );
    }
}
