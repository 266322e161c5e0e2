//! The scripts of `completions/`, typed into real shells.

use std::fs;

use vs_tests::{Node, Tools, media::Clip, program, repo, screen::Screen, skip, wait::wait_for};

const TITLES: [&str; 4] =
    ["Algebra", "Linear Algebra", "Ana's \"day\": 1!", "Cost $(touch run) `id` a\\b"];

/// The keys before the tab, and the last word afterwards.
const CASES: [(&str, &str); 16] = [
    ("vsctl rm Line", TITLES[1]),
    ("vsctl rm Linear\\ A", TITLES[1]),
    ("vsctl rm \"Linear A", TITLES[1]),
    ("vsctl show An", TITLES[2]),
    ("vsctl show 'An", TITLES[2]),
    ("vsctl show Cos", TITLES[3]),
    ("vsplay \"Cos", TITLES[3]),
    ("vsplay touch", TITLES[3]),
    ("vsctl ls Ou", "Our trips/"),
    ("vsplay --playlist Ma", "Maths course"),
    ("vsctl ls --folder=Our", "--folder=Our trips/"),
    ("vsctl ls --sort -len", "-length"),
    ("vsctl settings get repair.ra", "repair.rate"),
    ("vsctl node show n", "n1"),
    ("vsctl upload my", "my film.mp4"),
    ("vsd fs", "fsck"),
];

#[test]
fn a_tab_inserts_one_literal_word_in_each_shell() {
    let node = Node::start(&[]);
    let tools = node.tools();
    for title in TITLES {
        let _ = tools.upload(
            &Clip::Tiny.path(),
            &["--title", title, "--folder", "Our trips", "--on-duplicate", "new"],
        );
    }
    tools.vsctl(&["playlist", "create", "Maths course"]).ok();
    fs::write(tools.home().join("my film.mp4"), "").expect("the file is written");

    for (start, setup) in [
        ("bash --norc", "for script in \"$SCRIPTS\"/bash/*; do . \"$script\"; done"),
        ("zsh -f", "bindkey -e; fpath=($SCRIPTS/zsh $fpath); autoload -U compinit; compinit -u -D"),
        ("fish --no-config", "for script in $SCRIPTS/fish/*; source $script; end"),
    ] {
        type_cases(tools, start, setup);
    }
    assert!(!tools.home().join("run").exists(), "a title was run");
}

#[test]
fn a_tab_is_silent_without_a_daemon() {
    let node = Node::start(&[]);
    let mut complete = node.tools().command("vsctl");
    drop(node);

    let output = program::run(
        complete.current_dir("/").env("VS_COMPLETE", "fish").args(["--complete", "vsctl rm A"]),
    )
    .ok();
    assert_eq!((&*output.out(), &*output.err), ("values\n", ""));
}

fn type_cases(tools: &Tools, start: &str, setup: &str) {
    let shell = start.split(' ').next().unwrap_or_default();
    if program::run(program::bare("which").arg(shell)).code != 0 {
        return skip(&format!("{shell} is not installed"));
    }

    let scripts = repo::root().join("completions");
    let screen =
        Screen::open(tools, 150, 10, &format!("cd; SCRIPTS='{}' {start}", scripts.display()));
    screen.press(&[&format!("{setup}; echo 'is' ready"), "Enter"]);
    screen.shows(&["is ready"]);

    let mut attempt = 0;
    for (typed, expected) in CASES {
        // A completion gives up on a node that is slow. The completed line is not run, but printed word by word.
        wait_for(&format!("`{typed}` to complete in {shell}"), || {
            attempt += 1;
            screen.press(&[
                "C-l",
                typed,
                "Tab",
                "C-a",
                &format!("printf '<%s>' {attempt} "),
                "Enter",
            ]);
            let shown = screen.shows(&[&format!("<{attempt}>")]);
            eprintln!("{}", shown.trim_end());
            shown.contains(&format!("<{expected}>")).then_some(())
        });
    }
}
