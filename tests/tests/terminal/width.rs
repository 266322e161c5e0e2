//! Lists fit the terminal, and keep their columns in a pipe.

use unicode_width::UnicodeWidthStr;
use vs_tests::{
    Node,
    line::{must, vsctl},
    media::{Clip, numbered},
    program, repo,
    screen::Screen,
};

const LONG_NAME: &str =
    "海辺の休日 and a name that goes on for much longer than any column of a table could";
/// The listings that are not called `ls`.
const OTHER_LISTINGS: [&str; 23] = [
    "ls",
    "ls --list recent",
    "search name",
    "trash",
    "tag",
    "show @last",
    "status",
    "df",
    "doctor",
    "events",
    "whoami",
    "cluster status",
    "cluster members",
    "cluster verify",
    "node ping",
    "scrub status",
    "compact status",
    "repair status",
    "layout balance",
    "layout locate @last",
    "redundancy show @last",
    "redundancy efficiency",
    "config view",
];

/// Finds every `ls` of a noun by its man page.
fn noun_listings(backup: &str) -> Vec<String> {
    let mut lines = Vec::new();
    for page in repo::root().join("man/man1").read_dir().expect("the folder is there").flatten() {
        let name = page.file_name().to_string_lossy().into_owned();
        let Some(noun) = name.strip_prefix("vsctl-").and_then(|rest| rest.strip_suffix("-ls.1"))
        else {
            continue;
        };
        let argument = match noun {
            "track" | "chat" | "chunk" => "@last",
            "backup" => backup,
            _ => "",
        };
        lines.push(format!("{} ls {argument}", noun.replace('-', " ")));
    }
    lines
}

#[test]
fn every_listing_fits_at_each_width() {
    let node = Node::start(&[]);
    let tools = node.tools();
    must(tools, "cluster secure --yes");
    let _ = tools.upload(
        &Clip::Tiny.path(),
        &["--title", LONG_NAME, "--folder", LONG_NAME, "--tag", &format!("about={LONG_NAME}")],
    );
    for named in [
        "playlist create",
        "share @last --label",
        "chat post @last",
        "edit @last --episode 1 --series",
        "live channel add",
    ] {
        tools.vsctl(&Vec::from_iter(named.split(' ').chain([LONG_NAME]))).ok();
    }
    let backup = node.work_dir().join("backup").display().to_string();
    must(tools, &format!("backup create {backup}"));

    let listings = noun_listings(&backup).into_iter().chain(OTHER_LISTINGS.map(str::to_owned));
    let script = String::from_iter(listings.map(|line| format!("; \"$VSCTL\" {line}")));
    for columns in [60, 80, 200] {
        let mut terminal = tools.terminal(&format!("stty cols {columns} rows 50{script}"));
        let shown =
            program::run(terminal.env("VSCTL", program::path("vsctl")).env("NO_COLOR", "1"))
                .ok()
                .out();
        assert!(!shown.contains("error:"), "{shown}");

        // A word or a command that is longer than a line stays whole.
        let too_wide = shown.lines().filter(|line| line.width() > columns).map(str::trim);
        let too_wide = Vec::from_iter(too_wide.filter(|line| {
            line.contains(' ')
                && !line.starts_with("sha256 ")
                && !line.trim_start_matches(['→', ' ', '`']).starts_with("vsctl ")
        }));
        assert!(too_wide.is_empty(), "at {columns} columns: {too_wide:#?}");
    }

    vsctl(tools, "node ls").ok().says(&["ROLES", "VERSION"]);
}

#[test]
fn progress_leaves_one_line_for_each_file_and_erases_nothing() {
    const FILES: u8 = 8;
    let node = Node::start(&[]);
    let folder = node.tools().home().join("videos");
    std::fs::create_dir(&folder).expect("the folder is created");
    for number in 1..=u64::from(FILES) {
        drop(numbered(Clip::Short, number, &folder));
    }

    let screen = Screen::open(node.tools(), 80, 60, "echo earlier output; vsctl upload -r videos");
    let shown = screen.shows(&["exit 0"]);

    assert!(shown.contains("earlier output") && !shown.contains('━'), "{shown}");
    assert_eq!(
        shown.lines().filter(|line| line.contains(" stored)")).count(),
        usize::from(FILES),
        "{shown}"
    );
}
