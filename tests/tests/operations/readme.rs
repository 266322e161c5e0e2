//! The README's first use works when its lines are pasted, with no pause between them.

use std::fs;

use vs_tests::{Tools, claim::free_port, program, repo};

/// Returns the indented lines of this section of the README.
fn block_of(heading: &str) -> Vec<String> {
    let readme = repo::text("README.md").expect("it exists");
    let section = readme.split("\n## ").find(|section| section.starts_with(heading));
    let lines = section.expect("the README has this section").lines();
    lines.filter_map(|line| line.strip_prefix("    ")).map(str::to_owned).collect()
}

#[test]
fn the_first_use_works_when_it_is_pasted() {
    let home = tempfile::tempdir().expect("a temporary folder is created");
    let tools = Tools::new(home.path(), format!("127.0.0.1:{}", free_port()));

    let prelude = "trap 'vsd stop' EXIT; stty cols 80 rows 24";
    let script = format!("{prelude}\n{}\n", block_of("First use").join("\n"));
    fs::write(home.path().join("pasted"), script).expect("it is written");

    // The terminal's input stays open, so the player ends only with its video.
    let mut shell =
        tools.shell_command("mkfifo keys; script -qefc 'bash -e pasted' /dev/null <> keys");
    shell.env("TERM", "xterm-256color");
    for name in ["VSD_NODE_LISTEN", "VSCTL_ENDPOINT", "VSPLAY_ENDPOINT"] {
        shell.env(name, tools.endpoint());
    }
    program::run(&mut shell).ok().says(&["test-clip", "1 of 1 file is intact", "Consensus"]);
}

/// An interactive zsh would pass a comment to the command, as arguments.
#[test]
fn no_line_to_paste_has_a_comment() {
    let readme = repo::text("README.md").expect("it exists");
    for line in readme.lines().filter(|line| line.starts_with("    ")) {
        assert!(!line.contains(" #"), "{line}");
    }
}
