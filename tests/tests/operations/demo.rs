//! `make demo`, with and without a terminal.

use std::{fs, path::Path};

use tempfile::TempDir;
use vs_tests::{
    Checked, Output, Tools,
    claim::free_ports,
    media::Clip,
    program::{build_dir, run},
    repo,
    screen::Screen,
};

/// A user with an empty home folder, which is also the folder for temporary files.
struct User {
    home: TempDir,
    tools: Tools,
}

impl User {
    fn new() -> Self {
        let home = tempfile::tempdir().expect("a temporary folder is created");
        // The demo would fail if it used this endpoint of the user.
        let tools = Tools::new(home.path(), "no endpoint".to_owned());
        Self { home, tools }
    }

    fn run_demo(&self, file: &Path) -> Output {
        let mut shell = self.tools.shell_command(&format!(r#"{} "FILE=$0""#, make_demo()));
        let output = run(shell.arg(file));
        self.assert_nothing_is_left();
        output
    }

    #[track_caller]
    fn assert_nothing_is_left(&self) {
        let files = fs::read_dir(&self.home).expect("the folder is readable");
        let files: Vec<_> = files.flatten().map(|entry| entry.path()).collect();
        assert!(files.is_empty(), "it leaves files: {files:?}");

        // The demo's processes run in a folder below the home folder.
        for process in fs::read_dir("/proc").expect("it is mounted").flatten() {
            let folder = fs::read_link(process.path().join("cwd")).unwrap_or_default();
            assert_ne!(folder.parent(), Some(self.home.path()), "it leaves {process:?}");
        }
    }
}

/// The programs are built already, so `true` takes the place of the make that would build them. The
/// demo would fail if it used the user's context, which does not exist.
fn make_demo() -> String {
    format!(
        "TMPDIR=$HOME VSCTL_CONTEXT=own-library VS_DEMO_PORT={} CARGO_TARGET_DIR='{}/..' \
         make -s -C '{}' demo MAKE=true",
        free_ports(3),
        build_dir().display(),
        repo::root().display()
    )
}

/// Returns the number in a row of the demo's closing table.
#[track_caller]
fn measured(output: &Checked, row: &str) -> u64 {
    let text = output.out();
    let value = text.lines().find_map(|line| line.strip_prefix("  ")?.strip_prefix(row));
    let number = value.and_then(|value| value.split_whitespace().next()?.parse().ok());
    number.unwrap_or_else(|| panic!("no number for `{row}`: {output}"))
}

#[test]
fn the_video_plays_on_while_the_leader_is_killed() {
    let output = User::new().run_demo(Path::new("")).ok();
    output.says(&["$ vsd serve", "$ vsctl upload", "$ vsctl ls", "$ vsplay @last", "voters 3"]);
    output.says(&["played 00:00:26", "was elected", "bytes are equal"]);

    assert!(measured(&output, "fetched after that") > 0, "{output}");
    assert!(measured(&output, "failovers") > 0, "{output}");
    assert!(measured(&output, "time to a new leader") > 0, "{output}");

    // A busy machine can cause a short stall.
    assert!(measured(&output, "time stalled") < 5_000, "{output}");
    match measured(&output, "stalls") {
        0 => output.says(&["· no stall"]),
        stalls => output.says(&[&format!("· {stalls} stall")]),
    };
}

#[test]
fn the_name_of_a_file_stays_text() {
    let folder = tempfile::tempdir().expect("a temporary folder is created");
    let file = folder.path().join("12\" of `pwd` for $5 $(error it's expanded).mkv");
    fs::copy(Clip::Bilingual.path(), &file).expect("the clip is copied");

    let size = file.metadata().expect("it exists").len();
    let output = User::new().run_demo(&file).ok();
    output.says(&["✓ 12\" of `pwd` for $5", &format!("all {size} bytes are equal")]);
}

#[test]
fn a_file_that_is_no_video_leaves_nothing_behind() {
    let output = User::new().run_demo(&repo::root().join("LICENSE"));
    output.exits(2).says(&["[VS-E", "Its library is removed"]);
}

#[test]
fn a_terminal_of_80_by_24_shows_the_dashboard() {
    let user = User::new();
    let line = format!("{} FILE='{}'", make_demo(), Clip::Standard.path().display());
    let screen = Screen::open(&user.tools, 80, 24, &line);

    screen.shows(&["Buffer", "Nodes — score", "/4 · failovers", "Consensus", "LEADER"]);
    screen.shows(&["time to a new leader", "bytes are equal", "exit 0"]);
}
