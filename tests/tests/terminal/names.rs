//! Words, patterns and folders name videos in a terminal, and never in a script.

use vs_tests::{
    Node, Tools,
    line::{must, vsctl},
    media::{Clip, numbered},
    program,
    screen::Screen,
};

const TITLES: [(&str, &str); 3] =
    [("Films", "Big Buck Bunny (2008)"), ("Family", "Bike ride"), ("Family/2024", "Bike race")];

/// Starts a library with the videos of [`TITLES`], and returns their ids.
fn library() -> (Node, Vec<String>) {
    let node = Node::start(&[]);
    let mut ids = Vec::new();
    for (number, (folder, title)) in (1..).zip(TITLES) {
        let file = numbered(Clip::Short, number, &node.work_dir());
        ids.push(
            node.tools()
                .upload(&file, &["--title", title, "--tag", &format!("folder={folder}")])
                .id,
        );
    }
    (node, ids)
}

fn open(tools: &Tools, line: &str) -> Screen {
    Screen::open(tools, 80, 50, line)
}

fn answer(screen: &Screen, question: &[&str], keys: &str) {
    screen.shows(question);
    screen.press(&[keys, "Enter"]);
}

#[test]
fn a_terminal_takes_loose_names_and_asks_before_a_change() {
    let (node, ids) = library();
    let tools = node.tools();

    open(tools, "vsctl show bunny").shows(&[&ids[0], "exit 0"]);

    let screen = open(tools, "vsctl show bike");
    answer(&screen, &["matches 2 videos", "1  ", "Family/2024/Bike race", "which one?"], "2");
    screen.shows(&[&ids[1], "exit 0"]);

    let screen = open(tools, "vsctl rm bunny");
    answer(&screen, &["Films/Big Buck Bunny", "continue?"], "n");
    screen.shows(&["exit 12"]);

    open(tools, "vsctl mv Family Home").shows(&["folder rename Family Home/Family", "exit 2"]);

    let screen = open(tools, "vsctl folder rename Films Family");
    answer(&screen, &["Family already exists; merge Films into it?"], "n");
    screen.shows(&["exit 12"]);

    let screen = open(tools, "vsctl rm Family/");
    answer(&screen, &["is a folder with 2 videos", "continue?"], "y");
    screen.shows(&["exit 0"]);
    assert_eq!(tools.ls(&[]).len(), 1);

    let screen = open(tools, "vsctl restore 'Bike*'");
    answer(&screen, &["matches 2 videos", "continue?"], "y");
    screen.shows(&["exit 0"]);
    assert_eq!(tools.ls(&[]).len(), 3);
}

#[test]
fn a_script_keeps_exact_names_and_is_told_the_matches() {
    let (node, ids) = library();
    let tools = node.tools();

    vsctl(tools, "show bunny").exits(5).says(&[&ids[0][..8], "Big Buck Bunny"]);
    vsctl(tools, "rm Family").exits(5).says(&["is a folder with 2 videos"]);
    tools.vsplay(&["--headless", "bike"]).exits(5).says(&["Bike ride", "Bike race"]);
    for line in ["vsctl rm bunny --yes", "vsctl rm bunny | cat"] {
        open(tools, line).shows(&["use an id or an exact title", "exit "]);
    }
    assert_eq!(tools.ls(&[]).len(), 3);

    for (word, count) in [("Family/", 2), ("*race", 1), ("B*", 3), ("ike*", 0)] {
        assert_eq!(tools.ls(&[word]).len(), count, "{word}");
    }
}

#[test]
fn a_dash_reads_ids_from_a_pipe() {
    let (node, ids) = library();
    let tools = node.tools();
    let piped = |args: &[&str], input: &str| {
        program::run_with(tools.command("vsctl").args(args), input.as_bytes())
    };

    piped(&["redundancy", "show", "-"], "").exits(5).says(&["no ids"]);
    piped(&["show", "-"], &ids.join("\n")).ok().says(&[&ids[0], &ids[1]]);
    piped(&["where", "-"], &ids.join("\n")).exits(2).says(&["takes one video"]);

    piped(&["rm", "-"], &format!("{}\n{}\n", ids[0], ids[1])).ok();
    assert_eq!(tools.ls(&[]).len(), 1);
}

#[test]
fn mv_asks_before_it_creates_a_folder_and_can_be_undone() {
    let (node, ids) = library();
    let tools = node.tools();
    let folder = || tools.show(&ids[1])["tags"]["folder"].clone();

    let screen = open(tools, "vsctl mv 'Bike ride' 'Bike tour'");
    answer(&screen, &["does not exist", "rename 'Bike ride' 'Bike tour'", "create it?"], "n");
    screen.shows(&["exit 12"]);
    open(tools, "vsctl mv 'Bike ride' films").shows(&["undo: ", "exit 0"]);
    assert_eq!(folder(), "Films");

    must(tools, &format!("mv {} Family", ids[1]));
    let moved = vsctl(tools, &format!("mv {} Elsewhere", ids[1])).ok().into_inner();
    let undo = moved.after("undo: ");
    program::run(tools.shell_command(undo).env("VSCTL_ENDPOINT", tools.endpoint())).ok();
    assert_eq!(folder(), "Family");
}

#[test]
fn the_player_loops_over_a_shuffled_library() {
    let (node, _) = library();
    let screen = open(
        node.tools(),
        "vsplay --headless --shuffle --loop --speed 4 -v 2>&1 | grep -m 6 -o 'playing.*title.*' | sort | uniq -c",
    );

    let shown = screen.shows(&["Big Buck Bunny", "Bike ride", "Bike race"]);
    assert_eq!(shown.matches(" 2 playing").count(), TITLES.len(), "{shown}");
}
