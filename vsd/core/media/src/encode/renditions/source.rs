//! Reads the part of a stored track that a run needs, from where a decoder can begin.

use std::ops::Range;

use bytes::Bytes;
use futures::{SinkExt, channel::mpsc};
use vs_core::{
    error::Failure,
    media::{
        index::FragmentStart,
        mp4::{Header, Mp4Piece, Splitter},
    },
    read::chunk_list::ChunkList,
};
use vsd_core_cluster::cluster::{
    NodeHost,
    read::{ChunkReader, require_part},
};
use vsd_core_state::meta::{View, table::AssetRecord};

use super::{audio::SOURCE_MARGIN_US, lead_in::LeadIn, plan::Plan};
use crate::packaging::retime::Retimer;

/// The track that a rendition is made of.
pub(crate) struct Source<'a, N> {
    pub(super) plan: &'a Plan,
    chunks: ChunkList,
    reader: ChunkReader<'a, N>,
}

impl<'a, N: NodeHost> Source<'a, N> {
    pub(super) fn open(
        node: &'a N,
        view: &View<'_>,
        asset: &AssetRecord,
        plan: &'a Plan,
    ) -> Result<Self, Failure> {
        // A change of scheme since the plan has given the same track other parts.
        let track = asset.track(&plan.source.track.name).unwrap_or(&plan.source.track);
        let load = |no| require_part(view, asset.id, asset.version, track, no);
        Ok(Self {
            plan,
            chunks: (0..track.parts.len()).map(load).collect::<Result<_, _>>()?,
            reader: ChunkReader::new(node, view, asset.id, asset.scheme, asset.placement_epoch)?,
        })
    }

    /// Sends ffmpeg what it needs for these pieces. It stops reading once it has made them.
    pub(super) async fn feed(
        &self,
        pieces: &Range<u32>,
        input: &mut mpsc::Sender<Bytes>,
    ) -> Result<(), Failure> {
        let range = self.bytes_for(pieces).await?;
        let (mut retimer, init) = Retimer::new(&self.plan.source.track.init);
        let mut lead_in = LeadIn::before(self.plan.start_us(pieces.start), &init);
        let mut init = Some(init);

        for listed in &self.chunks.chunks()[self.chunks.covering(&range)] {
            let chunk = self.reader.chunk(&listed.part, &listed.chunk).await?;
            let mut slices = Vec::from_iter(init.take());
            slices.extend(retimer.push(chunk.slice(listed.overlap(&range))));
            if let Some(lead_in) = &mut lead_in {
                slices = lead_in.push(&slices.concat())?;
            }

            for slice in slices {
                if input.send(slice).await.is_err() {
                    return Ok(());
                }
            }
        }
        Ok(())
    }

    async fn bytes_for(&self, pieces: &Range<u32>) -> Result<Range<u64>, Failure> {
        let fragments = &self.plan.source.boundaries;
        let span = self.plan.span_us(pieces);
        let margin_us = if self.plan.is_audio() { SOURCE_MARGIN_US } else { 0 };
        let count_until = |time_us| fragments.partition_point(|at| at.time_us <= time_us);
        let start_before = |end: usize| {
            fragments[..end]
                .iter()
                .rposition(|at| at.start != FragmentStart::Dependent)
                .unwrap_or(0)
        };

        let mut first = start_before(count_until(span.start.saturating_sub(margin_us)));
        if fragments[first].start == FragmentStart::RecoveryPoint
            && !self.has_recovered(first, pieces.start).await?
        {
            first = start_before(first);
        }

        let end = count_until(span.end + margin_us).min(fragments.len() - 1);
        Ok(fragments[first].offset..fragments[end].offset)
    }

    /// Whether a decoder that begins at this recovery point has all pictures of a piece. Those of an
    /// open GOP that are shown before its first one need the GOP before.
    async fn has_recovered(&self, at: usize, piece: u32) -> Result<bool, Failure> {
        // H.264 may refresh the picture bit by bit, until the next such point.
        let source = &self.plan.source;
        if source.track.codec != "hevc" {
            return Ok(false);
        }

        let range = source.boundaries[at].offset..source.boundaries[at + 1].offset;
        let mut mp4 = source.track.init.clone();
        for listed in &self.chunks.chunks()[self.chunks.covering(&range)] {
            let chunk = self.reader.chunk(&listed.part, &listed.chunk).await?;
            mp4.extend_from_slice(&chunk[listed.overlap(&range)]);
        }
        Ok(first_picture_time(&mp4).is_some_and(|time| time <= self.plan.start_ticks(piece)))
    }
}

/// When the picture is shown that is decoded first.
fn first_picture_time(mp4: &[u8]) -> Option<i64> {
    match Splitter::default().push(mp4).ok()?.get(1)? {
        Mp4Piece::Fragment(fragment) => {
            Some(fragment.samples(&Header::of_init(mp4)?)?.first()?.time)
        }
        Mp4Piece::Init(_) => None,
    }
}
