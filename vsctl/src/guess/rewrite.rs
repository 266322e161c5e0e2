//! Rewrites the usual verbs and nouns into the commands that exist.

use std::ffi::OsString;

use clap::{ArgMatches, Command, error::ErrorKind};

use super::line::CommandLine;

/// How many rules may apply in turn: `nodes` becomes `node`, and then `node ls`.
const REWRITES_MAX: usize = 3;

/// The verbs that only read, in the order in which they stand in for each other.
const READING_VERBS: &[&str] = &["status", "ls", "view", "show", "get", "efficiency"];
/// Verbs that every noun takes, and the subcommands that they may mean.
const VERBS: [(&[&str], &[&str]); 5] = [
    (
        &["ls", "list", "show", "get", "view", "info", "inspect", "describe", "status"],
        READING_VERBS,
    ),
    (&["add", "create", "new"], &["add", "create"]),
    (&["set", "edit", "update"], &["set", "edit"]),
    (&["start", "run"], &["start", "run"]),
    (&["move"], &["mv"]),
];
/// Beginnings of a line, and what they mean.
const PHRASES: [(&str, &str); 10] = [
    ("video add", "upload"),
    ("tag ls|tag list|tags ls|tags list", "tag"),
    ("events ls|events list", "events"),
    ("shares ls|shares list|links ls|links list|link ls|link list|shares|links", "share ls"),
    ("channel|channels", "live channel"),
    ("auth status", "whoami"),
    ("auth login", "login"),
    ("auth logout", "logout"),
    ("settings unset", "settings reset"),
    ("info|inspect", "show"),
];
/// The top-level commands that `vsctl video` takes too.
const VIDEO_VERBS: &str =
    "upload import download rename mv move tag play open search find share clip trim trash";

/// Parses a command line, or else what it means. An error comes with the line that it is about.
pub(crate) fn parse(
    vsctl: &mut Command,
    args: Vec<OsString>,
) -> Result<ArgMatches, (clap::Error, CommandLine)> {
    let line = CommandLine::new(vsctl, args);

    // clap's `help` knows only commands.
    let args = match line.words()[..] {
        ["help", "errors"] => line.replace_words(1, &[]),
        ["help", code] if code.contains(|char: char| char.is_ascii_digit()) => {
            line.replace_words(1, &["errors"])
        }
        _ => line.args,
    };
    parse_within(vsctl, args, REWRITES_MAX)
}

fn parse_within(
    vsctl: &mut Command,
    args: Vec<OsString>,
    rewrites_left: usize,
) -> Result<ArgMatches, (clap::Error, CommandLine)> {
    let error = match vsctl.try_get_matches_from_mut(&args) {
        Ok(matches) => return Ok(matches),
        Err(error) => error,
    };
    let line = CommandLine::new(vsctl, args);
    if !error.use_stderr() || rewrites_left == 0 {
        return Err((error, line));
    }

    let mut first_error = None;
    for rewritten in rewrites(vsctl, &line) {
        match parse_within(vsctl, rewritten, rewrites_left - 1) {
            Ok(matches) => return Ok(matches),
            Err(error) => first_error = first_error.or(Some(error)),
        }
    }

    // Once the verb is understood, its own error says more. A bare noun that cannot list shows its help.
    match first_error {
        Some(first) if error.kind() == ErrorKind::InvalidSubcommand => Err(first),
        _ => Err((error, line)),
    }
}

/// Lists what a line may mean, the likeliest first.
fn rewrites(vsctl: &Command, line: &CommandLine) -> Vec<Vec<OsString>> {
    if line.words() == ["info"] {
        return vec![line.replace_words(1, &["status"])];
    }
    for (phrases, meaning) in PHRASES {
        if let Some(count) = line.match_phrases(phrases) {
            return vec![line.replace_words(count, &Vec::from_iter(meaning.split(' ')))];
        }
    }

    let words = line.words();
    let noun = line.command(vsctl);
    match words.split_at(line.depth) {
        ([], rest) => {
            let meant = rest.first().and_then(|word| find_in_any_number(vsctl, word));
            Vec::from_iter(meant.map(|noun| line.replace_words(1, &[noun.get_name()])))
        }
        (["video"], [verb, ..]) if VIDEO_VERBS.split(' ').any(|known| known == *verb) => {
            vec![line.replace_words(2, &[verb])]
        }
        (["video"], ["info" | "inspect" | "view" | "status", _, ..]) => {
            vec![line.replace_words(2, &["show"])]
        }
        (_, ["rename", old, new]) if noun.is_subcommand_required_set() => {
            rename_by_set(line, noun, old, new)
        }
        (path, []) => with_verbs(line, noun, path.len(), READING_VERBS),
        (path, [verb, ..]) if noun.is_subcommand_required_set() => {
            let meanings = VERBS.iter().filter(|(typed, _)| typed.contains(verb));
            meanings.flat_map(|(_, verbs)| with_verbs(line, noun, path.len() + 1, verbs)).collect()
        }
        _ => Vec::new(),
    }
}

/// Rewrites `NOUN rename OLD NEW` into `NOUN set OLD --name=NEW`, or `--title=NEW`, if the noun has that option.
fn rename_by_set(line: &CommandLine, noun: &Command, old: &str, new: &str) -> Vec<Vec<OsString>> {
    let words = line.words();
    let options = noun.find_subcommand("set").into_iter().flat_map(Command::get_arguments);
    let Some(option) =
        options.filter_map(|arg| arg.get_long()).find(|long| ["name", "title"].contains(long))
    else {
        return Vec::new();
    };

    let flag = format!("--{option}={new}");
    vec![line.replace_words(words.len(), &[&words[..line.depth], &["set", old, &flag]].concat())]
}

/// Returns a line for each of these verbs that the noun has. Noun and verb replace the first `count` words.
fn with_verbs(
    line: &CommandLine,
    noun: &Command,
    count: usize,
    verbs: &[&str],
) -> Vec<Vec<OsString>> {
    let path = &line.words()[..line.depth];
    let known = verbs.iter().filter(|verb| noun.find_subcommand(verb).is_some());
    known.map(|verb| line.replace_words(count, &[path, &[verb]].concat())).collect()
}

/// Finds a noun by its singular or its plural.
pub(super) fn find_in_any_number<'a>(vsctl: &'a Command, word: &str) -> Option<&'a Command> {
    let singular = vsctl.find_subcommand(word.strip_suffix('s').unwrap_or(word));
    singular
        .filter(|noun| noun.is_subcommand_required_set())
        .or_else(|| vsctl.find_subcommand(format!("{word}s")))
}
