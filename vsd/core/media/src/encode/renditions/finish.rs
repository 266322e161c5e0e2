//! Writes a rendition as a track, with one segment for each piece.
//!
//! The pieces come from a complete draft. Replicated chunks are then on their nodes already.

use std::sync::atomic::Ordering::Relaxed;

use futures::{SinkExt, StreamExt, channel::mpsc, future::try_join, stream};
use vs_core::{error::Failure, manifest::Track};
use vsd_core_cluster::cluster::{MetaState, NodeHost};
use vsd_core_state::meta::table::{AssetRecord, JobRecord};

use super::{draft::DraftReader, output::EncodedPiece, plan::Plan};
use crate::{
    encode::{encoder::invalid, new_track::NewTrack},
    upload::{
        index::{index_commands, index_segment},
        pass::FinishedTrack,
        writer::ChunkedSegment,
    },
};

/// Whether an encode job has a complete draft, or nothing left to do.
pub(crate) fn is_due(asset: &AssetRecord, job: &JobRecord) -> bool {
    job.renditions.iter().any(|name| asset.rendition(name).is_complete())
        || job.renditions.iter().all(|name| asset.track(name).is_some())
}

/// Writes one rendition of the job that the asset does not have yet.
pub(crate) async fn write_track<N: NodeHost>(
    new: &NewTrack<'_, N>,
    job: &JobRecord,
) -> Result<Track, Failure> {
    let asset = &new.asset;
    let (bytes_done, bytes_total) = asset.bytes_encoded(&job.renditions);
    new.bytes_done.store(bytes_done, Relaxed);
    new.bytes_total.store(bytes_total, Relaxed);

    let name = job.renditions.iter().find(|name| asset.rendition(name).is_complete());
    let name = name.ok_or_else(|| invalid("the job has no complete draft"))?;
    let plan = Plan::of(&new.presentation()?, name)
        .ok_or_else(|| invalid(format!("{name} has no source")))?;

    let (sender, pieces) = mpsc::channel(0);
    let ((), made) =
        try_join(read_draft(new, &plan, sender), write_pieces(new, &plan, pieces)).await?;

    for command in index_commands(asset.id, std::slice::from_ref(&made)) {
        new.propose(command).await?;
    }
    Ok(made.track)
}

async fn read_draft<N: NodeHost>(
    new: &NewTrack<'_, N>,
    plan: &Plan,
    mut pieces: mpsc::Sender<EncodedPiece>,
) -> Result<(), Failure> {
    let node = new.writer.host.0;
    let draft = DraftReader::open(node, &node.local_state().view(), &new.asset, plan)?;
    let init = new.asset.rendition(&plan.track.name).init;

    for no in 0..plan.piece_count() {
        let bytes = draft.chunks(no).await?.concat().into();
        pieces.send(EncodedPiece { no, init: init.clone(), bytes }).await.map_err(invalid)?;
    }
    Ok(())
}

async fn write_pieces<N: NodeHost>(
    new: &NewTrack<'_, N>,
    plan: &Plan,
    mut pieces: mpsc::Receiver<EncodedPiece>,
) -> Result<FinishedTrack, Failure> {
    let first = pieces.next().await.ok_or_else(|| invalid("the rendition has no pieces"))?;
    let track = Track { init: first.init.to_vec(), ..plan.track.clone() };

    let mut index = Vec::new();
    let segments = stream::iter([first]).chain(pieces).map(|EncodedPiece { no, init, bytes }| {
        index.push(index_segment([&init[..], &bytes].concat()));
        ChunkedSegment {
            start_us: plan.start_us(no),
            duration_us: plan.length_us(no..no + 1),
            chunks: new.writer.chunks(bytes),
            memory: None,
        }
    });
    let track = new.writer.write(track, segments, |_, _| {}).await?;
    Ok(FinishedTrack { stream: 0, track, index, has_captions: false, is_out_of_sync: false })
}
