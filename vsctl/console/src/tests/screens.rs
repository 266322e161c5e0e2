//! What the screens show.

use ratatui::layout::Rect;
use vs_core::{id::NodeId, layout::Scheme};
use vs_wire::v1;

use super::scenes::{NOW_MS, Scene, press, text_of, video};
use crate::{
    actions::{Action, Operation},
    cluster::data::Update,
    map::tests::Census,
};

fn in_three_sizes(scene: &Scene) -> String {
    [(80, 24), (120, 40), (200, 50)]
        .map(|(columns, lines)| text_of(&scene.open(columns, lines)))
        .join("\n")
}

#[test]
fn one_machine() {
    insta::assert_snapshot!(in_three_sizes(&Scene::new(1, &[])));
}

#[test]
fn five_healthy_nodes() {
    insta::assert_snapshot!(in_three_sizes(&Scene::new(5, &[])));
}

#[test]
fn two_dead_nodes() {
    insta::assert_snapshot!(in_three_sizes(&Scene::new(5, &[1, 5])));
}

#[test]
fn no_quorum() {
    insta::assert_snapshot!(in_three_sizes(&Scene::new(5, &[1, 2, 5])));
}

#[test]
fn the_details_of_a_video_have_its_map() {
    let mut console = Scene::new(5, &[1]).open(80, 24);
    press(&mut console, "70⏎");

    let map = Ok(Box::new(Census::new(Scheme::REPLICATED, 5).without(&[1]).map()));
    console.apply([Update::Map { video: console.subscriptions().chunk_map.unwrap(), map }], NOW_MS);
    insta::assert_snapshot!(text_of(&console));
}

#[test]
fn a_dialog_shows_the_dry_run_and_the_command() {
    let mut console = Scene::new(5, &[]).open(80, 24);
    press(&mut console, "↓d");
    console.planned(
        &Action::Operation(Operation::Drain(NodeId(2))),
        Ok("plan: drain n2 → 300 GiB move".to_owned()),
    );
    insta::assert_snapshot!(text_of(&console));
}

#[test]
fn the_help_of_a_playground_fits_a_small_screen() {
    let mut scene = Scene::new(3, &[]);
    scene.permissions.is_playground = true;
    let mut console = scene.open(80, 24);
    press(&mut console, "?");
    assert!(text_of(&console).contains("Changes show a dry run"));
}

#[test]
fn a_small_screen_names_every_problem_and_every_dead_node_of_a_large_cluster() {
    let dead: Vec<_> = (70..100).collect();
    let mut scene = Scene::new(100, &dead);
    let problem = |number| v1::Problem {
        what: format!("problem {number}!"),
        remedy: "act ".repeat(40),
        ..Default::default()
    };
    scene.problems = (0..9).map(problem).collect();

    let text = text_of(&scene.open(80, 24));
    for wanted in dead
        .iter()
        .map(|id| format!("n{id}"))
        .chain((0..9).map(|number| format!("problem {number}!")))
    {
        assert!(text.contains(&wanted), "{wanted} is missing:\n{text}");
    }
}

#[test]
fn a_status_that_has_become_old_shows_nothing_as_ok() {
    let mut console = Scene::new(3, &[]).open(120, 40);
    console.apply([], NOW_MS + 9_000);

    let text = text_of(&console);
    assert!(text.contains("last updated 9 seconds ago"), "{text}");
    for word in ["healthy", "● up", "LEADER", " ok ", "nobody"] {
        assert!(!text.contains(word), "{word} is shown:\n{text}");
    }
}

#[test]
fn a_terminal_without_unicode_gets_only_ascii() {
    let text = text_of(&Scene { has_unicode: false, ..Scene::new(5, &[1]) }.open(200, 50));
    assert!(text.is_ascii() && !text.replace("? help", "").contains('?'), "{text}");
}

#[test]
fn control_characters_of_a_title_are_escaped() {
    let mut console = Scene::new(1, &[]).open(120, 40);
    console.apply(
        [Update::Videos { words: String::new(), videos: Ok(vec![video("a\x1b[2J\u{202e}b", 1)]) }],
        NOW_MS,
    );

    for keys in ["7", "0⏎"] {
        press(&mut console, keys);
        assert!(text_of(&console).contains(r"a\u{1b}[2J\u{202e}b"));
    }
}

#[test]
fn no_size_panics() {
    let mut scene = Scene::new(7, &[2]);
    scene.permissions.is_playground = true;
    let mut console = scene.open(80, 24);

    for (columns, lines) in [
        (0, 0),
        (1, 1),
        (3, 5),
        (9, 3),
        (20, 8),
        (40, 12),
        (99, 29),
        (100, 21),
        (160, 22),
        (400, 120),
    ] {
        console.resize(Rect::new(0, 0, columns, lines));
        for key in "→→→→⏎⎋1G⏎l⎋⎋2345⏎⎋678⏎⎋9⏎⎋?⎋7r⏎⎋4a/名⎋1K⎋/名⎋0".chars()
        {
            press(&mut console, &key.to_string());
            text_of(&console);
        }
    }
}
