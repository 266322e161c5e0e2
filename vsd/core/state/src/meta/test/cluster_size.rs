//! Command version 24: a cluster that has become smaller, and the alarm for a replica that differs.

use vs_core::id::NodeId;

use vs_core::version::COMMAND_VERSION;

use crate::{
    meta::{
        Command, CommandEntry, EventsCommand,
        table::{LeaderTerm, alarms::Alarm},
    },
    testing::{TestMeta, join, layout, tracks::accept},
};

/// The entries of the golden file.
pub(super) fn entries() -> Vec<CommandEntry> {
    let alarm = EventsCommand::AlarmSet {
        alarm: Alarm::MetadataDiverged(NodeId(2)),
        cause: None,
        term: LeaderTerm::new(1, NodeId(1)),
    };
    let commands = [Command::ClusterSizeAccept, alarm.into()];
    commands.map(|command| CommandEntry { wall_ms: 1, client: None, command }).into()
}

fn three_nodes(version: u32) -> TestMeta {
    let mut meta = TestMeta::at_version(version);
    meta.run(join(2));
    meta.run(join(3));
    meta.set_layout(&[3, 2, 1]);
    meta
}

/// Removes the node with the highest id, and returns how many nodes the alarms then expect.
fn remove_last(meta: &mut TestMeta, lost: bool) -> u64 {
    let current = meta.view().current_layout().expect("readable").expect("there is one");
    let last = current.nodes.len() as u64;
    let others: Vec<_> = (1..last).map(NodeId).collect();
    let layout = Some(layout(current.epoch.next(), &others, current.slots().len()));

    accept(meta, [Command::NodeRemove { node: NodeId(last), layout, lost, job: None }]);
    expected_nodes(meta)
}

fn expected_nodes(meta: &TestMeta) -> u64 {
    meta.view().notes().expect("readable").widest_layout
}

#[test]
fn a_planned_removal_lowers_the_expectation_from_version_24_on() {
    assert_eq!(remove_last(&mut three_nodes(23), false), 3);
    assert_eq!(remove_last(&mut three_nodes(COMMAND_VERSION), false), 2);
}

#[test]
fn a_loss_counts_until_it_is_accepted() {
    let mut meta = three_nodes(COMMAND_VERSION);
    assert_eq!(remove_last(&mut meta, true), 3);
    assert_eq!(remove_last(&mut meta, false), 2, "a planned removal does not hide it");

    accept(&mut meta, [Command::ClusterSizeAccept]);
    assert_eq!(expected_nodes(&meta), 1);
}
