//! Command version 18: the views of each day.

use vs_core::unit::DAY_MS;

use super::restore::restored_video;
use crate::{
    meta::{
        Command, CommandEntry, LibraryCommand, RestoreCommand, RestoredVideo,
        table::{
            SettingName,
            daily_views::{DAYS_KEPT, DailyViews, Day},
        },
    },
    testing::{TestMeta, code, invariant, video_id},
};

fn counted(views: u64, watched_ms: u64) -> DailyViews {
    DailyViews { views, watched_ms, served_bytes: 0 }
}

fn view() -> Command {
    Command::ViewsAdd { counts: [(video_id(1), 1), (video_id(9), 1)].into() }
}

fn watch(ms: u64) -> Command {
    LibraryCommand::WatchTimeAdd { watched_ms: [(video_id(1), ms), (video_id(9), ms)].into() }
        .into()
}

fn restore(days: Vec<(Day, DailyViews)>) -> Command {
    RestoreCommand::Video(RestoredVideo { days, owner: None, viewers: None, ..restored_video() })
        .into()
}

/// What `golden/commands-v18.bin` holds.
pub(super) fn entries() -> Vec<CommandEntry> {
    let commands = [
        watch(1_500),
        restore(vec![(Day(20_000), counted(2, 3))]),
        Command::SettingSet { name: SettingName::PolicyViewDays, value: 7 },
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

/// What `golden/commands-v24-served-bytes.bin` holds.
pub(super) fn served_bytes_entries() -> Vec<CommandEntry> {
    let commands = [
        LibraryCommand::ServedBytesAdd { bytes: [(video_id(1), 1 << 33)].into() }.into(),
        restore(vec![(Day(20_000), DailyViews { served_bytes: 4, ..counted(2, 3) })]),
    ];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

fn run_on(meta: &mut TestMeta, day: u32, command: Command) {
    let wall_ms = u64::from(day) * DAY_MS + 1;
    assert_eq!(code(&meta.apply_entry(CommandEntry { wall_ms, client: None, command })), None);
    invariant::check(&meta.tables);
}

fn days(meta: &TestMeta) -> Vec<(Day, DailyViews)> {
    meta.view().daily_views(video_id(1), Day(0)).expect("readable")
}

#[test]
fn views_and_time_are_added_to_their_day_for_a_year_and_go_with_the_video() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    for (day, command) in [(5, view()), (5, watch(700)), (5, view()), (6, watch(40))] {
        run_on(&mut meta, day, command);
    }
    assert_eq!(days(&meta), [(Day(5), counted(2, 700)), (Day(6), counted(0, 40))]);

    // A clock that jumps years ahead deletes nothing.
    run_on(&mut meta, 9_000, view());
    assert_eq!(days(&meta).len(), 3);

    run_on(&mut meta, 368, restore((7..=368).map(|day| (Day(day), counted(1, 0))).collect()));
    assert_eq!((days(&meta)[0].0, days(&meta).len()), (Day(5), DAYS_KEPT as usize));
    run_on(&mut meta, 369, view());
    assert_eq!((days(&meta)[0].0, days(&meta).len()), (Day(6), DAYS_KEPT as usize));

    run_on(&mut meta, 400, Command::VideoPurge { video: video_id(1) });
    assert_eq!(days(&meta), []);
}

#[test]
fn no_day_is_stored_while_an_older_node_may_apply_the_view() {
    let mut meta = TestMeta::at_version(3);
    meta.upload(1, 1);
    run_on(&mut meta, 5, view());

    assert_eq!(days(&meta), []);
}

#[test]
fn a_restore_can_be_repeated_and_leaves_out_the_future() {
    let mut meta = TestMeta::new();
    meta.upload(1, 1);
    run_on(&mut meta, 9, watch(900));

    let saved = [8, 9, 10].map(|day| (Day(day), counted(2, 300)));
    for _ in 0..2 {
        run_on(&mut meta, 9, restore(saved.into()));
        assert_eq!(days(&meta), [(Day(8), counted(2, 300)), (Day(9), counted(2, 900))]);
    }
}
