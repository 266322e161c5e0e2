//! Every command that a message suggests is accepted by our own parsers.
//!
//! The commands are taken from the string literals of the source. Where a literal has a placeholder,
//! such as `{node}` or `FILE`, any value is accepted in its place.

use clap::{
    Command,
    error::{ContextKind, ErrorKind},
};
use proc_macro2::{TokenStream, TokenTree};
use vs_tests::repo;

const PROGRAMS: [&str; 3] = ["vsctl", "vsd", "vsplay"];
/// What a `{…}` of a format string becomes.
const PLACEHOLDER: &str = "PLACEHOLDER";
/// The beginnings of texts that start with the name of a program, and are not commands.
const PROSE: &[&str] = &[
    "vsctl help commands,",
    "vsctl --endpoint PLACEHOLDER",
    "vsd cannot ",
    "vsd runs ",
    "vsd on ",
];
/// Texts that are a command's name and nothing more, such as the title of a lab's video.
const NAMES: &[&str] = &[
    "vsctl bench",
    "vsctl lab",
    "vsd snapshot save",
    "vsd snapshot load",
    "vsd inspect chunk",
    "vsd inspect superblock",
];

/// A command in a message.
#[derive(Debug, PartialEq, Eq)]
struct Suggestion {
    line: String,
    /// A command in backticks may only be mentioned, without its arguments.
    is_quoted: bool,
}

fn string_literals(tokens: TokenStream, found: &mut Vec<String>) {
    for token in tokens {
        match token {
            TokenTree::Group(group) if group.stream().to_string().starts_with("doc =") => {}
            TokenTree::Group(group) => string_literals(group.stream(), found),
            TokenTree::Literal(literal) => {
                if let syn::Lit::Str(text) = syn::Lit::new(literal) {
                    found.push(text.value());
                }
            }
            TokenTree::Ident(_) | TokenTree::Punct(_) => {}
        }
    }
}

/// Finds the commands in backticks, and those that fill a line or follow a colon.
fn suggestions(text: &str) -> Vec<Suggestion> {
    let mut found = Vec::new();
    for line in with_placeholders(text).lines() {
        if line.contains('`') {
            let quoted = line.split('`').skip(1).step_by(2);
            found.extend(quoted.map(|code| Suggestion { line: code.to_owned(), is_quoted: true }));
        } else {
            let code = line
                .trim()
                .split_once(": vs")
                .map_or(line.trim().to_owned(), |(_, rest)| format!("vs{rest}"));

            // In a list of examples, two spaces set a description off.
            let code = code.split("  ").next().unwrap_or_default();
            found.push(Suggestion { line: code.to_owned(), is_quoted: false });
        }
    }

    found.retain(|suggestion| {
        PROGRAMS.iter().any(|program| suggestion.line.contains(&format!("{program} ")))
    });
    found.retain(|suggestion| suggestion.is_quoted || !is_prose(&suggestion.line));
    found
}

fn is_prose(line: &str) -> bool {
    let is_usage = line.contains(" <") && line.ends_with('>');
    let is_lock_holder = line.contains(", process ");
    is_usage
        || is_lock_holder
        || NAMES.contains(&line)
        || PROSE.iter().any(|prose| line.starts_with(prose))
}

fn with_placeholders(text: &str) -> String {
    let mut parts = text.split('{');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        filled += PLACEHOLDER;
        filled += part.split_once('}').map_or(part, |(_, rest)| rest);
    }
    filled
}

/// Splits a line of a shell into the calls of our programs.
fn calls(line: &str) -> Vec<Vec<String>> {
    let words = shlex::split(line).unwrap_or_else(|| line.split(' ').map(str::to_owned).collect());

    let mut calls = Vec::new();
    for command in words.split(|word| ["|", "&&", ">", ">>", "<"].contains(&word.as_str())) {
        let command = command.strip_prefix(&["sudo".to_owned()]).unwrap_or(command);
        if command.first().is_some_and(|program| PROGRAMS.contains(&program.as_str())) {
            calls.push(command.to_vec());
        }
    }
    calls
}

fn is_placeholder(word: &str) -> bool {
    let is_name = word.chars().any(char::is_uppercase) && !word.chars().any(char::is_lowercase);
    word.contains(PLACEHOLDER) || (is_name && !word.starts_with('-'))
}

/// The parsers of the three programs, as they are and without their checks of values.
struct Parsers {
    strict: [Command; 3],
    lenient: [Command; 3],
}

impl Parsers {
    fn new() -> Self {
        let strict = [vsctl::cli::command(), vsd::cli::command(), vsplay::args::command()];
        Self { lenient: strict.clone().map(with_any_values), strict }
    }

    /// Returns why a suggestion does not parse.
    fn check(&mut self, suggestion: &Suggestion) -> Option<String> {
        calls(&suggestion.line)
            .iter()
            .find_map(|words| self.check_call(words, suggestion.is_quoted))
    }

    fn check_call(&mut self, words: &[String], is_quoted: bool) -> Option<String> {
        let program = PROGRAMS.iter().position(|name| *name == words[0])?;
        let mut error = self.strict[program].try_get_matches_from_mut(words).err()?;

        let context = |error: &clap::Error, kind| {
            error.get(kind).map(ToString::to_string).unwrap_or_default()
        };
        if is_placeholder(&context(&error, ContextKind::InvalidValue)) {
            error = self.lenient[program].try_get_matches_from_mut(words).err()?;
        }

        let is_fine = match error.kind() {
            ErrorKind::DisplayHelp | ErrorKind::DisplayVersion => true,
            ErrorKind::MissingRequiredArgument
            | ErrorKind::MissingSubcommand
            | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => {
                is_quoted && !words.iter().any(|word| is_placeholder(word))
            }
            // A sentence mentions a flag without its value.
            ErrorKind::InvalidValue => {
                is_quoted && context(&error, ContextKind::InvalidValue).is_empty()
            }
            // The code fills in a subcommand or a flag.
            ErrorKind::InvalidSubcommand => {
                is_placeholder(&context(&error, ContextKind::InvalidSubcommand))
            }
            ErrorKind::UnknownArgument => {
                context(&error, ContextKind::InvalidArg).contains(PLACEHOLDER)
            }
            _ => false,
        };
        if is_fine { None } else { error.to_string().lines().next().map(str::to_owned) }
    }
}

fn with_any_values(command: Command) -> Command {
    command.mut_subcommands(with_any_values).mut_args(|arg| {
        if arg.get_action().takes_values() {
            arg.value_parser(clap::value_parser!(String))
        } else {
            arg
        }
    })
}

#[test]
fn every_command_in_a_message_parses() {
    let mut sources = repo::files();
    sources.retain(|name| {
        name.ends_with(".rs") && !name.contains("tests/") && !name.contains("/generated/")
    });
    let test_modules = repo::test_modules(&sources);

    let mut parsers = Parsers::new();
    let mut checked = 0;
    let mut failures = Vec::new();
    for name in
        sources.iter().filter(|name| !test_modules.iter().any(|module| name.starts_with(module)))
    {
        let source = repo::without_tests(&repo::text(name).expect("it is text"));
        let mut literals = Vec::new();
        string_literals(
            source.parse().unwrap_or_else(|error| panic!("{name}: {error}")),
            &mut literals,
        );

        for suggestion in literals.iter().flat_map(|text| suggestions(text)) {
            checked += calls(&suggestion.line).len();
            failures.extend(
                parsers
                    .check(&suggestion)
                    .map(|why| format!("{name}: `{}`: {why}", suggestion.line)),
            );
        }
    }

    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(checked > 1_000, "only {checked} commands were found");
}

#[test]
fn a_wrong_command_in_a_message_is_noticed() {
    let mut parsers = Parsers::new();
    for text in [
        "try `vsctl node delete-all`",
        "  undo: vsctl node rm {node} --forever",
        "vsctl node rm",
        "run `vsd stop && vsd start --port {port}`",
        "`vsplay --start soon {id}`",
    ] {
        assert!(
            suggestions(text).iter().any(|suggestion| parsers.check(suggestion).is_some()),
            "{text}"
        );
    }
}
