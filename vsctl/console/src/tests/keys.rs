//! What keys and clicks do.

use vs_core::id::{JobId, NodeId};
use vs_wire::v1;

use super::scenes::{NOW_MS, Scene, click, press, text_of, video};
use crate::{
    actions::{Action, DiskChange, Operation},
    cluster::data::Update,
    console::Console,
    input::Effect,
    pane::{Item, Pane},
};

const DRAIN: Action = Action::Operation(Operation::Drain(NodeId(2)));

fn healthy() -> Console {
    Scene::new(5, &[]).open(120, 40)
}

fn plan_of(operation: Operation) -> Vec<Effect> {
    vec![Effect::Plan(Action::Operation(operation))]
}

/// Returns the keys that work on the first item of any pane.
fn offered_keys(scene: &Scene) -> String {
    let mut console = scene.open(120, 40);
    let mut keys = Vec::new();
    for pane in '1'..='9' {
        press(&mut console, &pane.to_string());
        keys.extend(console.offers().iter().map(|offer| offer.key));
    }

    keys.sort_unstable();
    keys.dedup();
    keys.into_iter().collect()
}

fn with_token(account: &str, scope: &str) -> Scene {
    let mut scene = Scene::new(3, &[]);
    scene.permissions.is_playground = true;
    scene.permissions.token = Some(v1::TokenInfo {
        account: account.to_owned(),
        scopes: vec![scope.to_owned()],
        ..Default::default()
    });
    scene
}

#[test]
fn an_action_cannot_be_confirmed_before_its_dry_run_is_shown() {
    let mut console = healthy();
    assert_eq!(press(&mut console, "↓dy⏎"), [Effect::Plan(DRAIN)]);

    console.planned(&DRAIN, Ok("plan".to_owned()));
    assert_eq!(press(&mut console, "⏎yy"), [Effect::Run(DRAIN)]);
}

#[test]
fn an_action_whose_dry_run_has_failed_cannot_be_confirmed() {
    let mut console = healthy();
    press(&mut console, "↓d");
    console.planned(&DRAIN, Err("error: not enough space".to_owned()));

    assert_eq!(press(&mut console, "y"), []);
    assert!(text_of(&console).contains("not enough space"));
}

#[test]
fn the_late_dry_run_of_a_cancelled_action_confirms_no_other() {
    let mut console = healthy();
    press(&mut console, "↓dnx");
    console.planned(&DRAIN, Ok("plan".to_owned()));
    assert_eq!(press(&mut console, "y"), []);
}

#[test]
fn a_failure_is_reported_after_its_dialog_was_closed() {
    let mut console = healthy();
    press(&mut console, "↓d");
    console.planned(&DRAIN, Ok("plan".to_owned()));
    press(&mut console, "y⎋");

    console.ran(&DRAIN, Err("plan: drain n2\nerror: no quorum".to_owned()));
    assert!(text_of(&console).ends_with(" error: no quorum\n"));
}

#[test]
fn the_selection_stays_on_its_node_when_the_rows_move() {
    let mut console = healthy();
    press(&mut console, "↓");
    console.apply([Scene::new(5, &[4, 5]).status(99)], NOW_MS);
    assert_eq!(press(&mut console, "d"), [Effect::Plan(DRAIN)]);
}

#[test]
fn a_dead_node_is_given_up_and_a_live_one_drained_first() {
    let mut console = Scene::new(5, &[3]).open(120, 40);
    assert_eq!(press(&mut console, "xn"), plan_of(Operation::RemoveLost(NodeId(3))));
    assert_eq!(press(&mut console, "↓xn"), plan_of(Operation::Remove(NodeId(1))));
}

#[test]
fn the_keys_of_a_job_depend_on_its_state() {
    let mut console = healthy();
    assert_eq!(press(&mut console, "5rpn"), plan_of(Operation::PauseJob(JobId(7))));
    assert_eq!(press(&mut console, "↓prn"), plan_of(Operation::RetryJob(JobId(6))));
}

#[test]
fn a_redundancy_is_chosen_from_a_menu() {
    let change =
        Operation::SetRedundancy { video: "Harbour".to_owned(), scheme: "erasure".to_owned() };
    assert_eq!(press(&mut healthy(), "7rG⏎"), plan_of(change));
}

#[test]
fn enter_plays_in_the_enlarged_videos() {
    assert_eq!(press(&mut healthy(), "7↓⏎"), [Effect::Play("Regatta 1998".to_owned())]);
}

#[test]
fn a_disk_is_replaced_by_the_folder_that_is_typed() {
    let mut console = healthy();
    let disk = console.table(Pane::Disks).rows.iter().find_map(|row| match &row.item {
        Item::Disk { path, .. } => Some(path.clone()),
        _ => None,
    });
    let change =
        DiskChange::Replace { disk: disk.expect("it has a disk"), folder: "/mnt/new q".to_owned() };

    // Keys that close other dialogs are letters of the path here.
    assert_eq!(press(&mut console, "4r/mnt/new q⏎"), plan_of(Operation::Disk(NodeId(1), change)));
}

#[test]
fn the_panes_are_numbered_in_reading_order() {
    let areas = healthy().areas();
    let mut panes = areas.panes;
    panes.push((Pane::Activity, areas.graphs.expect("there is room for them")));
    panes.sort_by_key(|(_, area)| (area.y, area.x));
    assert!(panes.iter().map(|(pane, _)| pane.index()).is_sorted(), "{panes:?}");
}

#[test]
fn tab_enlarges_each_pane_and_then_shows_all() {
    let mut console = healthy();
    for pane in Pane::ALL {
        press(&mut console, "⇥");
        assert_eq!(Vec::from_iter(console.areas().panes.iter().map(|(shown, _)| *shown)), [pane]);
    }
    press(&mut console, "⇥");
    assert!(console.areas().panes.len() > 1);
}

#[test]
fn arrows_reach_every_pane_of_a_small_screen() {
    let mut console = Scene::new(5, &[1]).open(80, 24);
    let mut reached = Vec::new();
    for _ in Pane::ALL {
        reached.push(console.view.focus);
        press(&mut console, "→");
    }
    assert_eq!(reached, Pane::ALL);
}

#[test]
fn the_last_of_many_nodes_is_scrolled_to_below_the_headings() {
    let mut console = Scene::new(100, &[]).open(80, 24);
    press(&mut console, "G");
    let text = text_of(&console);
    assert!(text.contains("▸n100") && text.contains("STATE"), "{text}");
}

#[test]
fn letters_of_a_filter_are_no_keys() {
    let mut console = healthy();
    assert_eq!(press(&mut console, "/qdx⎋/n3⏎"), []);
    assert_eq!(
        Vec::from_iter(console.table(Pane::Nodes).rows.iter().map(|row| &row.item)),
        [&Item::Node(NodeId(3))]
    );
}

#[test]
fn the_cluster_decides_which_videos_match() {
    let mut console = healthy();
    press(&mut console, "7/boat⏎");
    assert_eq!(console.subscriptions().video_words, "boat");

    console.apply(
        [Update::Videos { words: "boat".to_owned(), videos: Ok(vec![video("Regatta", 3)]) }],
        NOW_MS,
    );
    assert_eq!(console.selected(Pane::Videos), Some(&Item::Video("Regatta".to_owned())));
}

#[test]
fn a_log_is_polled_only_while_it_is_shown() {
    let mut console = healthy();
    press(&mut console, "↓l");
    assert_eq!(console.subscriptions().log, Some(NodeId(2)));
    press(&mut console, "⎋");
    assert_eq!(console.subscriptions().log, None);
}

#[test]
fn a_second_click_on_a_row_shows_its_details() {
    let mut console = healthy();
    click(&mut console, "Regatta");
    assert_eq!(console.subscriptions().chunk_map, None);
    click(&mut console, "Regatta");
    assert_eq!(console.subscriptions().chunk_map.as_deref(), Some("Regatta 1998"));
}

#[test]
fn a_click_chooses_a_tab() {
    let mut console = Scene::new(5, &[]).open(80, 24);
    click(&mut console, "Jobs");
    assert!(text_of(&console).contains("encode Harbour"));
}

#[test]
fn read_only_leaves_only_logs_and_playing() {
    let mut scene = with_token("eva", "admin");
    scene.permissions.is_read_only = true;
    assert_eq!(offered_keys(&scene), "lp");
}

#[test]
fn an_account_is_offered_only_what_it_may_do() {
    assert_eq!(offered_keys(&with_token("eva", "read")), "p");
    assert_eq!(offered_keys(&with_token("tom", "upload")), "p");
    assert_eq!(offered_keys(&with_token("eva", "upload")), "pr");
    assert_eq!(offered_keys(&with_token("tom", "operate")), "ACDKRSUdlprsx");
}

#[test]
fn nothing_is_changed_on_the_word_of_an_old_status() {
    let mut console = healthy();
    console.apply([], NOW_MS + 9_000);
    assert_eq!(press(&mut console, "↓xRds"), []);
}

#[test]
fn only_a_playground_has_faults() {
    assert_eq!(offered_keys(&Scene::new(3, &[])), "Radlprsx");
}
