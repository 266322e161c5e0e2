//! The steps that change tracks in a random history.

use vs_core::id::{NodeId, Version};

use super::{
    machine::pick,
    pieces,
    tracks::{put_and_commit, request},
};
use crate::meta::{
    Command, View,
    table::{AssetRecord, JobKind},
};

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
                job: if has_job { job.map(|job| job.id) } else { None },
            }
        }
        TrackAct::Renew { behind } => {
            Command::TrackRenew { asset, version: version(behind), bytes_done: 1, bytes_total: 2 }
        }
        TrackAct::Write { name, content, behind, commits } => {
            let [put, commit] = put_and_commit(view, record, version(behind), name, content);
            return if commits { vec![put, commit] } else { vec![put] };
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
