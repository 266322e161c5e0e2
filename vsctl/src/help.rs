//! Help texts that fit one screen: commands in groups, and global options on a page of their own.

use clap::{Arg, ArgAction, Command, builder::StyledStr};

/// Widest line of any help text, in characters.
pub(crate) const HELP_COLUMNS: usize = 80;

/// Commands that are listed under one heading.
struct Group {
    heading: &'static str,
    /// The names that the overview has too.
    common: &'static str,
    others: &'static str,
}

const GROUPS: [Group; 5] = [
    Group {
        heading: "Library",
        common: "upload verify import live ls search show play download rename tag mv folder playlist rm restore",
        others: "export trash purge find duplicates open edit clip video series track chat session",
    },
    Group {
        heading: "Accounts",
        common: "login user share",
        others: "whoami logout group phone token audit",
    },
    Group {
        heading: "Cluster",
        common: "status top doctor df backup disk node cluster",
        others: "du job notify events logs sink settings search-index",
    },
    Group {
        heading: "Storage",
        common: "",
        others: "where redundancy tier scrub repair rebalance compact chunk layout",
    },
    Group {
        heading: "Tools",
        common: "completions",
        others: "context config man version lab bench",
    },
];
/// The hidden command whose help is the page of global options.
const OPTIONS: &str = "options";
const SEE_OPTIONS: &str = "Global options: vsctl help options";
const SEE_TOPICS: &str = "More: vsctl help commands, vsctl help options, vsctl help consistency";

const NOTES: &str = "\
These options go before or after the command. Each has an environment variable,
such as VSCTL_TIMEOUT for --timeout. Order of precedence: option,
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
    let commands = commands_page(&vsctl);
    vsctl
        .override_help(overview)
        .mut_args(|arg| if arg.is_global_set() { arg.hide(true) } else { arg })
        .mut_subcommands(point_to_options)
        .mut_subcommand(OPTIONS, |command| command.override_help(options))
        .mut_subcommand("commands", |command| command.override_help(commands))
}

fn overview(vsctl: &Command) -> StyledStr {
    let style = vsctl.get_styles().get_header();
    let mut text = format!(
        "{}\n{style}Usage:{style:#} vsctl COMMAND [ARGUMENTS] [OPTIONS]\n\n",
        vsctl.get_about().unwrap_or_default()
    );
    for group in GROUPS.iter().filter(|group| !group.common.is_empty()) {
        text += &command_lines(vsctl, group.heading, group.common);
    }
    text += &format!("{}\n{SEE_TOPICS}\n", vsctl.get_after_help().unwrap_or_default());
    text.into()
}

/// The page with a line for every command.
pub(crate) fn commands_page(vsctl: &Command) -> StyledStr {
    let groups = GROUPS.map(|group| {
        command_lines(vsctl, group.heading, &format!("{} {}", group.common, group.others))
    });
    groups.join("\n").into()
}

fn command_lines(vsctl: &Command, heading: &str, names: &str) -> String {
    let style = vsctl.get_styles().get_header();
    let mut text = format!("{style}{heading}:{style:#}\n");
    for name in names.split_whitespace() {
        let about = vsctl.find_subcommand(name).and_then(Command::get_about);
        text += &format!("  {name:<12} {}\n", about.unwrap_or_default());
    }
    text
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
    fn the_page_of_commands_has_each_once() {
        let vsctl = command();
        let page = commands_page(&vsctl).to_string();
        let mut listed = Vec::from_iter(
            page.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next()),
        );
        let mut visible = Vec::from_iter(
            vsctl.get_subcommands().filter(|sub| !sub.is_hide_set()).map(Command::get_name),
        );
        listed.sort_unstable();
        visible.sort_unstable();

        assert_eq!(listed, visible);
        assert!(page.lines().all(|line| line.chars().count() <= HELP_COLUMNS), "{page}");
    }
}
