//! A video that gets more tracks, and the commands that add and remove them.

use uuid::Uuid;
use vs_core::{
    id::{AssetId, Epoch, JobId, NodeId, Version},
    manifest::{MisplacedReplica, Part},
};

use super::{
    invariant,
    machine::{TestMeta, code, coded, content_hash, part, pick, track_of},
    pieces, upgrade,
};
use crate::meta::{
    Command, JobAction, View,
    table::{AssetRecord, JobKind, JobState, LeaderTerm, Reason, Response},
};

/// The first of each in [`with_video`].
pub const ASSET: AssetId = AssetId(1);

pub const JOB: JobId = JobId(1);

#[derive(Clone, Debug)]
pub enum TrackAct {
    Request { names: Vec<&'static str>, is_automatic: bool },
    Begin { node: u64, has_job: bool },
    Renew { behind: u64 },
    Write { name: &'static str, content: u8, behind: u64, commits: bool },
    Abort { behind: u64, fails: bool },
    Remove { name: &'static str },
    Piece { name: &'static str, act: pieces::PieceAct },
}

/// The commands of an act, for the first finished asset if there is one.
pub fn commands(view: View<'_>, act: &TrackAct) -> Vec<Command> {
    let known = view.assets(None, 100).expect("readable");
    let Some(record) = pick(&known, 0, AssetRecord::is_finished) else { return vec![] };
    let asset = record.id;
    let ballot = record.ballot;
    let version = |behind| Version(record.highest_version.0 - behind);

    let one = match *act {
        TrackAct::Request { ref names, is_automatic } => request(asset, names, is_automatic),
        TrackAct::Begin { node, has_job } => {
            let job = view
                .jobs(None, 999)
                .expect("readable")
                .into_iter()
                .rfind(|job| job.kind == JobKind::Encode);
            Command::TrackBegin {
                asset,
                node: NodeId(node),
                job: job.filter(|_| has_job).map(|job| job.id),
            }
        }
        TrackAct::Renew { behind } => {
            Command::TrackRenew { asset, version: version(behind), bytes_done: 1, bytes_total: 2 }
        }
        TrackAct::Write { name, content, behind, commits } => {
            let version = version(behind);
            let part = written(view, asset, name, 0, content);
            let put = Command::PartPut { asset, version, ballot, part: part.encode().0 };
            let track = Box::new(track_of(name, ballot, &[part], content));
            return [put]
                .into_iter()
                .chain(commits.then_some(Command::TrackCommit { asset, version, track }))
                .collect();
        }
        TrackAct::Abort { behind, fails } => Command::TrackAbort {
            asset,
            version: version(behind),
            failure: fails.then(|| "no".to_owned()),
        },
        TrackAct::Piece { name, act } => return pieces::commands(view, record, name, act),
        TrackAct::Remove { name } => Command::TrackRemove { asset, track: name.to_owned() },
    };
    vec![one]
}

/// An upgraded cluster of five nodes with one video, of which a replica is missing.
pub fn with_video() -> TestMeta {
    let mut meta = upgrade::upgraded();
    for key in 2..=5 {
        meta.run(Command::NodeJoin { key: Uuid::from_u128(key), spec: upgrade::new_spec() });
    }
    meta.set_layout(&[1, 2, 3, 4, 5]);
    assert_eq!(meta.upload(1, 1), ASSET);
    meta
}

/// The same, while n1 writes version 2 for a job of two renditions.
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

/// Part, index and commit of a track. From content 2 on, a replica is on the handoff node n4.
pub fn write(meta: &TestMeta, name: &'static str, content: u8) -> Vec<Command> {
    let mut all =
        commands(meta.view(), &TrackAct::Write { name, content, behind: 0, commits: true });
    all.insert(1, upgrade::index_put(ASSET, content_hash(content)));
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
