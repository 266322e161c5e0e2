//! Hints for a guess that cannot be run as it is.

use clap::{
    Command,
    error::{ContextKind, ErrorKind},
};
use vs_core::error::{ErrorCode, Failure};

use super::{line::CommandLine, rewrite::find_in_any_number};

/// Beginnings of a line in the words of other tools, and what does the same here.
pub(super) const SYNONYMS: &[(&str, &str)] = &[
    ("watch", "vsctl play ID"),
    ("browse|web|ui|url", "vsctl open"),
    ("stream|broadcast|live start", "vsctl live create TITLE"),
    ("add|put|push|send|sync", "vsctl upload FILE"),
    ("export|fetch|pull|save|cat|dl", "vsctl download ID"),
    ("subscribe|yt-dlp", "vsctl import URL"),
    ("favourite|favorite|fav|star|like", "vsctl playlist add favourites ID"),
    ("favourites|favorites", "vsctl playlist show favourites"),
    ("album|queue", "vsctl playlist create NAME"),
    ("playlist play", "vsplay --playlist NAME"),
    ("playlist share", "vsctl share --playlist NAME"),
    ("folder create|folder add|folder new|mkdir", "vsctl mv ID NEW_FOLDER"),
    ("folder rm|folder delete|folder remove|rmdir", "vsctl rm FOLDER/"),
    ("tree|folder tree", "vsctl folder ls --recursive"),
    ("embed", "vsctl share ID --embed"),
    ("share create|share add|share new|link", "vsctl share ID"),
    ("unshare", "vsctl share revoke LINK"),
    ("title", "vsctl rename ID TITLE"),
    ("stat|probe|view", "vsctl show ID"),
    ("undo|undelete|untrash|recover", "vsctl restore ID"),
    ("space|usage|free|quota|size|disk usage", "vsctl df"),
    ("gc|prune|clean|cleanup", "vsctl compact status"),
    ("grep|query|locate", "vsctl search WORDS"),
    ("untag|label", "vsctl tag --help"),
    ("del|erase", "vsctl rm ID"),
    ("health|ping|count|system", "vsctl status"),
    ("check|fsck", "vsctl scrub start"),
    ("ps|tasks", "vsctl job ls"),
    ("uploads", "vsctl session ls"),
    ("history|recent", "vsctl ls --list continue"),
    ("tail|node logs|node log", "vsctl logs"),
    ("monitor|dashboard|metrics|console", "vsctl top"),
    ("map|chunks|replicas", "vsctl where ID"),
    ("subtitle|subtitles|subs|transcode|convert", "vsctl track add --help"),
    ("password", "vsctl user passwd"),
    ("user passwd", "vsctl user invite NAME"),
    ("account|accounts", "vsctl user ls"),
    ("me|id|auth", "vsctl whoami"),
    ("snapshots|backup status|backup run|backup start|backup now", "vsctl backup --help"),
    ("webhook|webhooks", "vsctl sink --help"),
    ("alerts|notifications", "vsctl notify --help"),
    ("leader|raft|quorum|consensus|election|voters|members|term", "vsctl cluster status"),
    (
        "failover|elect|step-down|stepdown|promote|node promote|cluster leader",
        "vsctl cluster transfer --help",
    ),
    ("erasure|ec|parity|stripes|reed-solomon", "vsctl redundancy set ID erasure"),
    ("replica|replicate|replication|copies", "vsctl redundancy set ID replicate:3"),
    ("config get-contexts|config current-context", "vsctl context ls"),
    ("config use-context", "vsctl context use NAME"),
    ("top nodes|top node", "vsctl top"),
    ("mirror|raid", "vsctl disk mirror on"),
    ("paxos|chunkpaxos", "vsctl lab consensus"),
    ("score|scores|latency|bandwidth", "vsplay ID --dashboard"),
    ("heal|fix", "vsctl doctor"),
    ("upgrade|update", "vsctl cluster upgrade status"),
    ("join|scale|node join|cluster join|cluster add|cluster grow", "vsctl node add"),
    (
        "leave|decommission|node leave|node decommission|cluster leave|cluster rm|cluster remove",
        "vsctl node rm --help",
    ),
    ("cordon|evict|node cordon", "vsctl node drain --help"),
    ("uncordon|node uncordon", "vsctl node undrain --help"),
    ("init|setup|cluster init|cluster create", "vsd init"),
];
/// Beginnings of a line for which no single command of `vsctl` exists, and what to do instead.
const ADVICE: &[(&str, &str)] = &[
    ("start|serve|up|node start|cluster start", "run `vsd start` on the node's machine"),
    (
        "stop|shutdown|down|node stop|node shutdown|node kill|cluster stop",
        "run `vsd stop` on the node's machine",
    ),
    (
        "restart|reload|node restart|node reboot|cluster restart",
        "run `vsd stop` and then `vsd start` on the node's machine",
    ),
    (
        "cp|copy|scp",
        "`vsctl upload FILE` copies a file in, and `vsctl download ID FILE` copies a video out",
    ),
    ("alias", "use an alias of your shell; `vsctl context add NAME HOST:PORT` names a cluster"),
    (
        "api|curl|http",
        "every command takes `-o json`, and each node describes its HTTP API at /openapi.json",
    ),
];
/// Options of `rm` in a shell. Videos go to the trash, so nothing has to be forced.
const RM_OPTIONS: [&str; 5] = ["-r", "-R", "-f", "--recursive", "--force"];
/// Options of other tools, and what does the same here.
const OPTIONS: &[(&str, &str)] = &[
    ("-l --long --wide", "-o wide"),
    ("-f --force", "--yes"),
    ("--server --host --url --addr", "--endpoint HOST:PORT"),
    ("--format --jq", "-o json"),
];
/// Options of other tools' lists, and what does the same in a list of videos.
const LIST_OPTIONS: &[(&str, &str)] = &[
    ("-r --reverse --desc", "--sort -KEY"),
    ("--tag --label", "--filter tag=NAME"),
    ("--since --after", "--filter 'created>7d ago'"),
    ("--longer-than", "--filter 'length>10min'"),
];

/// Improves the usage error of a line that no rewrite has helped.
pub(crate) fn advise_on_usage(
    vsctl: &Command,
    line: &CommandLine,
    error: &clap::Error,
    failure: Failure,
) -> Failure {
    let command = line.command(vsctl);
    let help = [&["vsctl"], &line.words()[..line.depth], &["--help"]].concat().join(" ");
    let failure = failure.hint(format!("see `{help}`"));

    let unknown = error.get(ContextKind::InvalidArg).map(ToString::to_string).unwrap_or_default();
    match error.kind() {
        _ if line.words().first() == Some(&"help") => {
            failure.hint("`vsctl help commands` lists all commands")
        }
        _ if let Some((_, advice)) =
            ADVICE.iter().find(|(phrases, _)| line.match_phrases(phrases).is_some()) =>
        {
            Failure::new(failure.code, failure.what).hint(*advice)
        }
        ErrorKind::UnknownArgument
            if line.depth == 1
                && command.get_name() == "rm"
                && RM_OPTIONS.contains(&unknown.as_str()) =>
        {
            Failure::new(failure.code, failure.what)
                .hint("leave it out: `vsctl rm FOLDER` lists the folder's videos, and asks")
        }
        ErrorKind::InvalidValue
            if command.get_name() == "download" && unknown.starts_with("--output") =>
        {
            failure
                .hint("`-o` sets the output format; name the file last: `vsctl download ID FILE`")
        }
        ErrorKind::InvalidSubcommand => advise_on_command(vsctl, line, failure),
        ErrorKind::UnknownArgument if unknown.starts_with('-') => {
            advise_on_option(command, &unknown, failure)
        }
        _ => match noun_first(vsctl, line).or_else(|| synonym(line)) {
            Some(meant) => failure.hint(format!("try `{meant}`")),
            None => failure,
        },
    }
}

/// Adds a hint if a word that was taken for a video may have been meant as a command, as in `vsctl get nodes`.
pub(crate) fn advise_on_missing_video(vsctl: &Command, line: &CommandLine, failure: &mut Failure) {
    if failure.code == ErrorCode::NotFound
        && line.depth == 1
        && let Some(meant) = noun_first(vsctl, line).or_else(|| synonym(line))
    {
        failure.hint = Some(format!("try `{meant}`"));
    }
}

fn advise_on_command(vsctl: &Command, line: &CommandLine, failure: Failure) -> Failure {
    if let Some(meant) = noun_first(vsctl, line).or_else(|| synonym(line)) {
        return Failure::new(failure.code, failure.what).hint(format!("try `{meant}`"));
    }
    if line.depth > 0 {
        let verbs = line
            .command(vsctl)
            .get_subcommands()
            .map(Command::get_name)
            .filter(|name| *name != "help");
        return failure.because(format!("valid subcommands: {}", Vec::from_iter(verbs).join(", ")));
    }

    let verb = line.words().first().copied().unwrap_or_default();
    let nouns = vsctl.get_subcommands().filter(|noun| noun.find_subcommand(verb).is_some());
    let meant = Vec::from_iter(nouns.map(|noun| format!("`vsctl {noun} {verb}`")));
    if meant.is_empty() {
        failure.hint("`vsctl help commands` lists all commands")
    } else {
        Failure::new(failure.code, failure.what).hint(format!("try {}", meant.join(", ")))
    }
}

fn advise_on_option(command: &Command, unknown: &str, mut failure: Failure) -> Failure {
    let own = command
        .get_arguments()
        .filter(|arg| !arg.is_hide_set() && !arg.is_global_set() && arg.get_id() != "help");
    let own = Vec::from_iter(own.filter_map(|arg| Some(format!("--{}", arg.get_long()?))));
    if !own.is_empty() {
        failure = failure.because(format!("valid options: {}", own.join(", ")));
    }

    let of_lists = if own.iter().any(|option| option == "--sort") { LIST_OPTIONS } else { &[] };
    match OPTIONS
        .iter()
        .chain(of_lists)
        .find(|(typed, _)| typed.split(' ').any(|option| option == unknown))
    {
        Some((_, meant)) => failure.hint(format!("try `{meant}`")),
        None => failure,
    }
}

fn synonym(line: &CommandLine) -> Option<String> {
    let found = SYNONYMS.iter().find(|(phrases, _)| line.match_phrases(phrases).is_some());
    found.map(|(_, command)| (*command).to_owned())
}

/// Turns `add user` into `user add`, and `get nodes` into `node`.
fn noun_first(vsctl: &Command, line: &CommandLine) -> Option<String> {
    let [verb, noun, ..] = line.words()[..] else { return None };
    let noun = find_in_any_number(vsctl, noun)?;
    if ["get", "show", "describe"].contains(&verb) {
        return Some(format!("vsctl {noun}"));
    }
    Some(format!("vsctl {noun} {}", noun.find_subcommand(verb)?))
}
