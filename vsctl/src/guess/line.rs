//! A command line, split into the commands that it names and the rest.

use std::ffi::OsString;

use clap::Command;

#[derive(Clone, Debug)]
pub(crate) struct CommandLine {
    /// All arguments, beginning with the program.
    pub(super) args: Vec<OsString>,
    /// Where in `args` the words are: what is neither an option nor its value.
    positions: Vec<usize>,
    /// How many of the first words name commands.
    pub(super) depth: usize,
}

impl CommandLine {
    pub(crate) fn new(vsctl: &Command, args: Vec<OsString>) -> Self {
        let mut command = vsctl;
        let mut positions = Vec::new();
        let mut depth = 0;
        let mut rest = args
            .iter()
            .map(|arg| arg.to_string_lossy())
            .enumerate()
            .skip(1)
            .take_while(|(_, arg)| arg != "--");
        while let Some((at, arg)) = rest.next() {
            if arg.starts_with('-') {
                if takes_value(vsctl, &arg) || takes_value(command, &arg) {
                    rest.next();
                }
                continue;
            }
            if depth == positions.len()
                && let Some(subcommand) = command.find_subcommand(&*arg)
            {
                command = subcommand;
                depth += 1;
            }
            positions.push(at);
        }
        Self { args, positions, depth }
    }

    pub(super) fn words(&self) -> Vec<&str> {
        self.positions.iter().map(|at| self.args[*at].to_str().unwrap_or_default()).collect()
    }

    /// Returns the innermost command that the line names.
    pub(super) fn command<'a>(&self, vsctl: &'a Command) -> &'a Command {
        self.words()[..self.depth]
            .iter()
            .fold(vsctl, |command, word| command.find_subcommand(word).unwrap_or(command))
    }

    /// Returns the number of words of the first phrase in `a b|c` that the line begins with.
    pub(super) fn match_phrases(&self, phrases: &str) -> Option<usize> {
        let mut phrases = phrases.split('|').map(|phrase| Vec::from_iter(phrase.split(' ')));
        phrases.find(|phrase| self.words().starts_with(phrase)).map(|phrase| phrase.len())
    }

    /// Returns the arguments with other words in place of the first `count`. Options keep their order.
    pub(super) fn replace_words(&self, count: usize, new: &[&str]) -> Vec<OsString> {
        let mut args = self.args.clone();
        for at in self.positions[..count].iter().rev() {
            args.remove(*at);
        }
        args.splice(1..1, new.iter().map(OsString::from));
        args
    }
}

/// Whether the argument after this option is its value.
fn takes_value(command: &Command, option: &str) -> bool {
    command.get_arguments().filter(|arg| arg.get_action().takes_values()).any(|arg| {
        arg.get_long().is_some_and(|long| option == format!("--{long}"))
            || arg.get_short().is_some_and(|short| option == format!("-{short}"))
    })
}
