//! A video that gets more tracks, and the commands that add and remove them.

use uuid::Uuid;
use vs_core::{
    id::{AssetId, Epoch, JobId, NodeId, Version},
    manifest::{MisplacedReplica, Part},
};

use super::{
    invariant,
    machine::{TestMeta, code, coded, content_hash, part, track_of},
    machine::{index_put, spec},
};
use crate::meta::{
    Command, JobAction, View,
    table::{AssetRecord, JobState, LeaderTerm, Reason, Response},
};

/// The first of each in [`with_video`].
pub const ASSET: AssetId = AssetId(1);

pub const JOB: JobId = JobId(1);

/// An upgraded cluster of five nodes with one video, of which a replica is missing.
pub fn with_video() -> TestMeta {
    let mut meta = TestMeta::new();
    for key in 2..=5 {
        meta.run(Command::NodeJoin { key: Uuid::from_u128(key), spec: spec() });
    }
    meta.set_layout(&[1, 2, 3, 4, 5]);
    assert_eq!(meta.upload(1, 1), ASSET);
    meta
}

/// Returns the cluster of [`with_video`] while n1 writes version 2 for a job of two renditions.
pub fn encoding() -> TestMeta {
    let mut meta = with_video();
    accept(&mut meta, [request(ASSET, &["360p", "720p"], true), take(1)]);
    meta
}

pub fn request(asset: AssetId, names: &[&str], is_automatic: bool) -> Command {
    Command::EncodeRequest {
        asset,
        renditions: names.iter().map(|&name| name.to_owned()).collect(),
        is_automatic,
    }
}

pub fn take(node: u64) -> Command {
    Command::TrackBegin { asset: ASSET, node: NodeId(node), job: Some(JOB) }
}

pub fn renew(version: u64) -> Command {
    Command::TrackRenew { asset: ASSET, version: Version(version), bytes_done: 1, bytes_total: 2 }
}

pub fn remove(name: &str) -> Command {
    Command::TrackRemove { asset: ASSET, track: name.to_owned() }
}

pub fn control(action: JobAction) -> Command {
    Command::JobControl { job: JOB, action }
}

pub fn placed(version: u64, epoch: u64) -> Command {
    Command::AssetPlaced {
        asset: ASSET,
        version: Version(version),
        epoch: Epoch(epoch),
        term: LeaderTerm::new(0, NodeId(0)),
        pieces_added: 0,
    }
}

/// The only part of a track, and its commit.
pub(super) fn put_and_commit(
    view: View<'_>,
    record: &AssetRecord,
    version: Version,
    name: &str,
    content: u8,
) -> [Command; 2] {
    let asset = record.id;
    let ballot = record.ballot;
    let part = written(view, asset, name, 0, content);

    let put = Command::PartPut { asset, version, ballot, part: part.encode().0 };
    let track = Box::new(track_of(name, ballot, &[part], content));
    [put, Command::TrackCommit { asset, version, track, video: None }]
}

/// Part, index and commit of a track. From content 2 on, a replica is on the handoff node n4.
pub fn write(meta: &TestMeta, name: &'static str, content: u8) -> Vec<Command> {
    let record = meta.asset(ASSET);
    let mut all =
        put_and_commit(meta.view(), &record, record.highest_version, name, content).to_vec();
    all.insert(1, index_put(ASSET, content_hash(content)));
    all
}

pub fn add(meta: &mut TestMeta, name: &'static str, content: u8) {
    let all = write(meta, name, content);
    accept(meta, all);
}

#[track_caller]
pub fn accept(meta: &mut TestMeta, commands: impl IntoIterator<Item = Command>) {
    for command in commands {
        let answer = meta.run(command.clone());
        assert_eq!(code(&answer), None, "{command:?}: {answer:?}");
        invariant::check(&meta.tables);
    }
}

#[track_caller]
pub fn refuse(meta: &mut TestMeta, command: Command, reason: Reason) {
    assert_eq!(meta.run(command), Response::Rejected(reason.into()));
}

pub fn job_state(meta: &TestMeta) -> JobState {
    meta.view().job(JOB).expect("readable").expect("known").state
}

/// A part that fits the asset's scheme and layout. With content 1 its first replica is missing, and
/// with content 2 the last one is on a handoff node, if one is free.
pub fn written(view: View<'_>, asset: AssetId, name: &str, no: u32, content: u8) -> Part {
    let mut part = Part { misplaced: vec![], ..part(name, no, content) };
    let Some(asset) = view.asset(asset).expect("readable") else { return part };
    part = coded(part, asset.scheme, no.into());
    let Some(layout) = view.layout(asset.placement_epoch).expect("readable") else { return part };
    let group = part.groups(asset.id, asset.scheme).next().expect("one chunk");
    let places: Vec<_> =
        group.replica_locations(&layout).map(|(node, chunk)| (node, chunk.hash)).collect();
    let mut nodes = layout.nodes.iter().map(|node| node.id);
    let free = nodes.find(|id| places.iter().all(|(node, _)| node != id));
    let misplaced = |(location, chunk), handoff| MisplacedReplica { chunk, location, handoff };
    part.misplaced = match free {
        _ if content == 1 => vec![misplaced(places[0], None)],
        Some(free) => vec![misplaced(places[places.len() - 1], Some(free))],
        None => vec![],
    };
    part
}
