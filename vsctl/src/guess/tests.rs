//! What guesses become.

use std::ffi::OsString;

use clap::FromArgMatches;
use vs_core::error::{ErrorCode, Failure};

use super::{advice::SYNONYMS, advise_on_usage, parse};
use crate::cli::{Cli, command};

fn args(line: &str) -> Vec<OsString> {
    ["vsctl"].into_iter().chain(line.split(' ')).map(OsString::from).collect()
}

/// Returns the parsed command, or the reasons and the hint of its error.
fn outcome(line: &str) -> Result<String, String> {
    let mut vsctl = command();
    match parse(&mut vsctl, args(line)) {
        Ok(matches) => Ok(format!("{:?}", Cli::from_arg_matches(&matches).unwrap())),
        Err((error, line)) => Err(format!(
            "{:?}",
            advise_on_usage(&vsctl, &line, &error, Failure::new(ErrorCode::Invalid, ""))
        )),
    }
}

#[test]
fn a_guess_is_the_command_that_it_means() {
    for (guess, meant) in [
        ("nodes", "node ls"),
        ("-o json node --all", "node ls --all -o json"),
        ("node status", "node ls"),
        ("node --timeout 5s status n2", "node show n2 --timeout 5s"),
        ("cluster", "cluster status"),
        ("config list", "config view"),
        ("users new ana", "user add ana"),
        ("video rename a b --dry-run", "rename a b --dry-run"),
        ("video info a", "show a"),
        ("live channel rename a b", "live channel set a --name b"),
        ("tag ls", "tag"),
        ("share", "share ls"),
        ("help VS-E0701", "errors VS-E0701"),
    ] {
        assert_eq!(outcome(guess), Ok(outcome(meant).unwrap()), "{guess}");
    }
}

#[test]
fn a_line_that_parses_is_left_alone() {
    for line in ["playlist rm a b", "playlist delete a", "tag ls b", "ls nodes", "trash ls"] {
        let direct = Cli::from_arg_matches(&command().get_matches_from(args(line))).unwrap();
        assert_eq!(outcome(line), Ok(format!("{direct:?}")));
    }
}

#[test]
fn a_guess_without_a_plain_meaning_leads_on() {
    for (guess, hint) in [
        ("add user ana", "vsctl user add"),
        ("drain n2", "vsctl node drain"),
        ("mkdir a", "vsctl mv"),
        ("job rm j1", "cancel"),
        ("playlist del a", "delete"),
        ("ls --reverse", "--sort -"),
        ("user passwd ana", "user invite"),
        ("ls -l", "-o wide"),
        ("ls --top", "--limit"),
        ("leader", "vsctl cluster status"),
        ("raft", "vsctl cluster status"),
        ("quorum", "vsctl cluster status"),
        ("replica a", "vsctl redundancy set"),
        ("erasure a", "vsctl redundancy set"),
        ("parity", "vsctl redundancy set"),
        ("join", "vsctl node add"),
        ("node stop n2", "vsd stop"),
        ("cp a b.mp4", "vsctl download ID FILE"),
        ("download a -o b.mp4", "vsctl download ID FILE"),
        ("config get-contexts", "vsctl context ls"),
        ("top nodes", "try `vsctl top`"),
        ("restart", "vsd start"),
        ("rm -rf Films", "vsctl rm FOLDER"),
    ] {
        let advice = outcome(guess).unwrap_err();
        assert!(advice.contains(hint), "{guess}: {advice}");
    }
}

#[test]
fn every_suggested_command_exists() {
    let mut vsctl = command();
    for line in SYNONYMS.iter().filter_map(|(_, meant)| meant.strip_prefix("vsctl ")) {
        if let Err(error) = vsctl.try_get_matches_from_mut(args(line)) {
            assert!(!error.use_stderr(), "{line}: {error}");
        }
    }
}
