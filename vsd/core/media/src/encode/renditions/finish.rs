//! Writes a rendition as a track, with one segment for each piece.
//!
//! The pieces come from a complete draft. Replicated chunks are then on their nodes already. Until an
//! upgrade is finished there are no drafts, so one worker encodes all pieces here.

use std::sync::atomic::Ordering::Relaxed;

use bytes::Bytes;
use futures::{SinkExt, StreamExt, channel::mpsc, future::try_join, stream};
use vs_core::{error::Failure, manifest::Track};
use vsd_core_cluster::cluster::{MetaState, NodeHost};
use vsd_core_state::meta::table::{AssetRecord, JobRecord};

use super::{
    draft::DraftReader, h264::H264Encoder, output::EncodedPiece, plan::Plan, run, source::Source,
};
use crate::{
    encode::{
        encoder::{Encoder, invalid},
        new_track::NewTrack,
    },
    upload::{
        index::{index_commands, index_segment},
        pass::FinishedTrack,
        writer::ChunkedSegment,
    },
};

/// The keyframes of a run are one argument of ffmpeg, which Linux limits to 128 KiB.
const RUN_PIECES_MAX: u16 = 500;

/// Whether an encode job has a complete draft, or nothing left to do.
pub(crate) fn is_due(asset: &AssetRecord, job: &JobRecord) -> bool {
    job.renditions.iter().any(|name| asset.rendition(name).is_complete())
        || job.renditions.iter().all(|name| asset.track(name).is_some())
}

/// Writes one rendition of the job that the asset does not have yet.
pub(crate) async fn write_track<N: NodeHost>(
    new: &NewTrack<'_, N>,
    job: &JobRecord,
    ffmpeg: &impl Encoder,
) -> Result<Track, Failure> {
    let asset = &new.asset;
    let (bytes_done, bytes_total) = asset.bytes_encoded(&job.renditions);
    new.bytes_done.store(bytes_done, Relaxed);
    new.bytes_total.store(bytes_total, Relaxed);

    let complete = job.renditions.iter().find(|name| asset.rendition(name).is_complete());
    let name = complete.or_else(|| job.renditions.iter().find(|name| asset.track(name).is_none()));
    let name = name.ok_or_else(|| invalid("the job lists no missing rendition"))?;
    let plan = Plan::of(&new.presentation()?, name)
        .ok_or_else(|| invalid(format!("{name} has no source")))?;

    let (sender, pieces) = mpsc::channel(0);
    let making = async {
        match complete {
            Some(_) => read_draft(new, &plan, sender).await,
            None => encode_all(new, &plan, ffmpeg, sender).await,
        }
    };
    let ((), made) = try_join(making, write_pieces(new, &plan, pieces)).await?;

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

async fn encode_all<N: NodeHost>(
    new: &NewTrack<'_, N>,
    plan: &Plan,
    ffmpeg: &impl Encoder,
    mut pieces: mpsc::Sender<EncodedPiece>,
) -> Result<(), Failure> {
    let node = new.writer.host.0;
    let source = Source::open(node, &node.local_state().view(), &new.asset, plan)?;
    let count = plan.piece_count();

    let (sender, mut encoded) = mpsc::channel(0);
    let encoding = async move {
        for first in (0..count).step_by(RUN_PIECES_MAX.into()) {
            let run = first..count.min(first + u32::from(RUN_PIECES_MAX));
            run::encode(ffmpeg, H264Encoder::X264, &source, run, sender.clone()).await?;
        }
        Ok(())
    };
    let packaging = async {
        let mut init = Bytes::new();
        while let Some(frames) = encoded.next().await {
            let piece = frames.package(plan, &init);
            init = piece.init.clone();
            pieces.send(piece).await.map_err(invalid)?;
            new.bytes_done.fetch_add(plan.source.track.bytes / u64::from(count), Relaxed);
        }
        Ok(())
    };
    try_join(encoding, packaging).await.map(drop)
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
    Ok(FinishedTrack { stream: 0, track, index, has_captions: false })
}
