//! Stores the pieces of an unfinished rendition, and reads them.

use std::time::Duration;

use bytes::Bytes;
use vs_core::{
    error::{ErrorCode, Failure},
    layout::{Layout, Scheme},
    limit::CHUNK_BYTES_MAX,
    manifest::{Part, Segment, StripeParity},
};
use vsd_core_cluster::cluster::{
    MetaState, NodeHost,
    read::{ChunkReader, require_part},
    track_builder::{GroupData, split_into_chunks},
    write::{store_group, with_retries, with_retries_while_writable, writable_scheme},
};
use vsd_core_state::meta::{
    Command, DraftPlace, PieceChunks, PieceCommand, StoredPiece, View,
    draft_end::DraftEnd,
    table::{
        AssetRecord, Reason, Rejection,
        renditions::{LeaseId, RenditionKey},
    },
};

use super::{output::EncodedPiece, plan::Plan, run::Encoded};

/// How often a piece is proposed while others come first, or its video moves.
const COMMIT_ATTEMPTS: u32 = 30;
const COMMIT_PAUSE_STEP: Duration = Duration::from_millis(10);

/// Adds pieces to a draft under one lease.
pub(super) struct DraftWriter<'a, N> {
    pub(super) node: &'a N,
    pub(super) key: &'a RenditionKey,
    pub(super) plan: &'a Plan,
    pub(super) lease: LeaseId,
}

impl<N: NodeHost> DraftWriter<'_, N> {
    /// Writes the chunks of a piece to a quorum, and commits it.
    pub(super) async fn store(
        &self,
        encoded: &Encoded,
        pixels_per_s: Option<u64>,
    ) -> Result<(), Failure> {
        let mut written: Option<(Bytes, PieceChunks)> = None;
        for attempt in 0..COMMIT_ATTEMPTS {
            let (end, layout, init) = with_retries(self.node, || self.find_end()).await?;
            let piece = encoded.package(self.plan, &init);

            let chunks = match written {
                Some((bytes, chunks)) if bytes == piece.bytes && chunks.place == end.place => {
                    chunks
                }
                _ => {
                    let scheme = end.place.scheme;
                    match self.write_chunks(&piece, end.place, &layout).await {
                        Ok(chunks) => chunks,
                        // A node has failed meanwhile, so the next attempt writes replicas.
                        Err(_) if !self.is_writable(scheme, &layout)? => {
                            written = None;
                            continue;
                        }
                        Err(failure) => return Err(failure),
                    }
                }
            };
            let mut hash = end.hash.clone();
            hash.update(&piece.bytes);
            let stored = StoredPiece {
                lease: self.lease,
                piece: piece.no,
                init: piece.init,
                chunks: chunks.clone(),
                hash_before: end.hash.hash(),
                hash,
                pixels_per_s,
            };
            written = Some((piece.bytes, chunks));

            match propose(self.node, self.key, PieceCommand::Put(Box::new(stored))).await {
                Err(failure) if failure.code == ErrorCode::Conflict => {
                    self.node.sleep(COMMIT_PAUSE_STEP * attempt).await;
                }
                ended => return ended,
            }
        }
        Err(Rejection::from(Reason::DraftChanged).into())
    }

    fn is_writable(&self, scheme: Scheme, layout: &Layout) -> Result<bool, Failure> {
        Ok(writable_scheme(self.node, &self.node.local_state().view(), scheme, layout)? == scheme)
    }

    /// The end of the draft, the layout that places it, and its init segment.
    async fn find_end(&self) -> Result<(DraftEnd, Layout, Bytes), Failure> {
        let gone = || Rejection::from(Reason::LeaseEnded);
        let state = self.node.linearizable_state().await?;
        let view = state.view();

        let asset = view.asset(self.key.asset)?.ok_or_else(gone)?;
        let layout = view.layout(asset.placement_epoch)?.ok_or_else(gone)?;
        let writable = writable_scheme(self.node, &view, asset.scheme, &layout)?;
        Ok((
            DraftEnd::of(&view, &asset, &self.key.name, writable)?,
            layout,
            asset.rendition(&self.key.name).init,
        ))
    }

    async fn write_chunks(
        &self,
        piece: &EncodedPiece,
        place: DraftPlace,
        layout: &Layout,
    ) -> Result<PieceChunks, Failure> {
        let asset = self.key.asset;
        let segment = Segment {
            start_us: self.plan.start_us(piece.no),
            duration_us: self.plan.length_us(piece.no..piece.no + 1),
            chunks: Vec::new(),
        };
        let mut written = PieceChunks { place, segment, parity: Vec::new(), misplaced: Vec::new() };
        let DraftPlace { scheme, first_stripe, ref track, .. } = written.place;

        // A piece fills its own stripes, since nobody knows which one comes next.
        let group_size = scheme.data_count();
        let count = piece.bytes.len().div_ceil(CHUNK_BYTES_MAX).next_multiple_of(group_size);
        let chunks = split_into_chunks(piece.bytes.clone(), piece.bytes.len().div_ceil(count));

        for (no, data) in (first_stripe..).zip(chunks.chunks(group_size)) {
            let gathered = GroupData { no, part: 0, data: data.to_vec() };
            let track = track.clone();
            let coded =
                self.node.run_blocking(move || gathered.encode(asset, &track, scheme)).await;
            let (group, members) =
                coded.ok_or_else(|| Failure::new(ErrorCode::Busy, "the node is shutting down"))?;

            let store = || store_group(self.node, asset, &group, &members, None, layout);
            written
                .misplaced
                .extend(with_retries_while_writable(self.node, scheme, layout, store).await?);

            let (data, parity) = group.members.split_at(group.data_count);
            written.segment.chunks.extend_from_slice(data);
            if !parity.is_empty() {
                written.parity.push(StripeParity { stripe: no, chunks: parity.to_vec() });
            }
        }
        Ok(written)
    }
}

/// Proposes a command, with retries. A rejection is an error.
async fn propose(
    node: &impl NodeHost,
    key: &RenditionKey,
    command: PieceCommand,
) -> Result<(), Failure> {
    let command = Command::piece(key, command);
    let answer = with_retries(node, || async { Ok(node.propose(command.clone()).await?) }).await?;
    Ok(answer.into_result().map(drop)?)
}

/// Reads the pieces that a draft has in one state. That needs no quorum.
pub struct DraftReader<'a, N> {
    plan: &'a Plan,
    parts: Vec<Part>,
    reader: ChunkReader<'a, N>,
}

impl<N> std::fmt::Debug for DraftReader<'_, N> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "the draft of {}", self.plan.rendition)
    }
}

impl<'a, N: NodeHost> DraftReader<'a, N> {
    pub fn open(
        node: &'a N,
        view: &View<'_>,
        asset: &AssetRecord,
        plan: &'a Plan,
    ) -> Result<Self, Failure> {
        let mut parts = Vec::new();
        if let Some(track) = asset.draft_track(&plan.track.name) {
            for no in 0..track.parts.len() {
                parts.push(require_part(view, asset.id, asset.version, track, no)?);
            }
        }
        let reader = ChunkReader::new(node, view, asset.id, asset.scheme, asset.placement_epoch)?;
        Ok(Self { plan, parts, reader })
    }

    /// The checked chunks of a stored piece.
    pub async fn chunks(&self, piece: u32) -> Result<Vec<Bytes>, Failure> {
        let start_us = self.plan.start_us(piece);
        let found = self.parts.iter().find_map(|part| {
            Some((part, part.segments.iter().find(|segment| segment.start_us == start_us)?))
        });
        let missing =
            || Failure::new(ErrorCode::Internal, format!("{self:?} has no piece {piece}"));
        let (part, segment) = found.ok_or_else(missing)?;

        let mut chunks = Vec::new();
        for chunk in &segment.chunks {
            chunks.push(self.reader.chunk(part, chunk).await?);
        }
        Ok(chunks)
    }
}
