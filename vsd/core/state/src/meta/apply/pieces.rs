//! Wants, leases and stored pieces of an unfinished rendition.
//!
//! Invariants (ENC-1):
//! - A piece is stored once in a generation, and all pieces of that have one init segment.
//! - A piece needs a lease, and garbage collection leaves an asset alone while it has one.
//! - A piece is placed like its asset. A placement that was verified without it is refused.

use vs_core::{
    id::NodeId,
    limit::{INIT_BYTES_MAX, TRACKS_MAX},
    manifest::Part,
};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_count, reject},
    parts::has_its_parity,
};
use crate::meta::{
    command::piece::{PieceCommand, RunRequest, StoredPiece},
    draft_end::DraftEnd,
    table::{
        assets::{AssetRecord, Assets},
        clock::ClusterTime,
        jobs::JobState,
        rejection::{Reason, Subject},
        renditions::{
            ACTIVE_MS, ENCODINGS_MAX, EncoderId, Encoding, Encodings, LEASES_MAX, LeaseId,
            PieceLease, RenditionKey, WANTS_MAX, Want, WorkerRecord, Workers,
        },
        response::Response,
        settings::SettingName,
    },
};

/// A want that is met, and at most this many pieces before a new one, is taken for the same viewer's.
const SAME_VIEWER_PIECES: u32 = 8;

impl ApplyContext<'_, '_> {
    pub(super) fn piece_command(
        &mut self,
        key: &RenditionKey,
        command: &PieceCommand,
    ) -> ApplyResult {
        let asset = self.require_changeable_asset(key.asset)?;
        if asset.track(&key.name).is_some() {
            return reject(Reason::RenditionFinished);
        }

        match command {
            PieceCommand::Want { piece } => self.want_piece(&asset, key, *piece)?,
            PieceCommand::Withdraw { piece } => {
                if let Some(mut encoding) = self.view().encoding(key)? {
                    encoding.wants.retain(|want| want.piece != *piece);
                    self.txn.put::<Encodings>(&key.row_id(), &encoding);
                }
            }
            PieceCommand::Take(request) => self.take_pieces(asset, key, request)?,
            PieceCommand::Renew { lease } => {
                let (mut encoding, at) = self.require_lease(key, *lease)?;
                encoding.leases[at].until = self.lease_end()?;
                self.put_encoding(encoding);
            }
            PieceCommand::Put(piece) => self.put_piece(asset, key, piece)?,
            PieceCommand::Release { lease } => {
                let (mut encoding, at) = self.require_lease(key, *lease)?;
                encoding.leases.remove(at);
                self.put_encoding(encoding);
            }
            PieceCommand::ChangeEncoder { from, to } => {
                self.change_encoder(asset, key, *from, *to)?
            }
            PieceCommand::Fail { why } => self.fail_rendition(asset, key, why)?,
            PieceCommand::Lost { generation } => {
                self.discard_lost_draft(asset, key, *generation)?
            }
        }
        Ok(Response::Done)
    }

    pub(super) fn worker_set(&mut self, node: NodeId, encoders: &[EncoderId]) -> ApplyResult {
        self.require_registered_node(node)?;
        if self.view().worker(node)?.encoders != encoders {
            let record = WorkerRecord { encoders: encoders.to_vec(), pixels_per_s: None };
            self.txn.put::<Workers>(&node, &record);
        }
        Ok(Response::Done)
    }

    fn want_piece(
        &mut self,
        asset: &AssetRecord,
        key: &RenditionKey,
        piece: u32,
    ) -> Result<(), ApplyError> {
        let mut encoding = self.open_encoding(asset, key)?;

        let stored = asset.rendition(&key.name).stored;
        let just_before = piece.saturating_sub(SAME_VIEWER_PIECES)..piece;
        let is_passed =
            |want: &Want| just_before.contains(&want.piece) && stored.contains(want.piece);
        encoding.wants.retain(|want| self.now <= want.until && !is_passed(want));

        // A want that is repeated keeps its place in the queue.
        let until = self.now.plus_ms(ACTIVE_MS);
        match encoding.wants.iter_mut().find(|want| want.piece == piece) {
            Some(known) => known.until = until,
            None => encoding.wants.push(Want { piece, until }),
        }
        if encoding.wants.len() > WANTS_MAX {
            encoding.wants.remove(0);
        }

        self.put_encoding(encoding);
        Ok(())
    }

    fn take_pieces(
        &mut self,
        mut asset: AssetRecord,
        key: &RenditionKey,
        request: &RunRequest,
    ) -> Result<(), ApplyError> {
        let RunRequest { lease: id, ref pieces, job, .. } = *request;
        self.require_registered_node(id.node)?;
        let mut encoding = self.open_encoding(&asset, key)?;
        let is_retry = encoding.leases.iter().any(|lease| lease.id == id);
        if is_retry {
            return Ok(());
        }

        // Only what a viewer needs holds up a move or a change of scheme.
        if let Some(job) = job {
            if !matches!(self.require_job(job)?.state, JobState::Waiting | JobState::Running) {
                return reject(Reason::JobNotWaiting { job });
            }
            if asset.is_being_migrated() {
                return reject(Reason::AssetMoving { asset: asset.id });
            }
            self.check_staying(&asset)?;
        }

        let mut record = asset.rendition(&key.name);
        let has_source = asset.source_of(&key.name).is_some_and(|it| it.sha256 == request.source);
        let is_same_plan = record.pieces == request.total && record.rules == request.rules;
        let fits_draft = (!record.is_begun() || is_same_plan)
            && (record.encoder.is_none() || record.encoder == request.encoder);
        if !has_source || !fits_draft || pieces.is_empty() || pieces.end > request.total {
            return reject(Reason::PieceMismatch);
        }

        encoding.leases.retain(|lease| !request.replaces.contains(&lease.id));
        let is_leased = |piece| encoding.leases.iter().any(|lease| lease.pieces.contains(&piece));
        if pieces.clone().any(|piece| record.stored.contains(piece) || is_leased(piece)) {
            return reject(Reason::PiecesTaken);
        }
        encoding.leases.push(PieceLease {
            id,
            pieces: pieces.clone(),
            job,
            until: self.lease_end()?,
        });
        check_count(Subject::Leases, encoding.leases.len(), LEASES_MAX)?;
        self.put_encoding(encoding);

        record.pieces = request.total;
        record.encoder = request.encoder;
        record.rules = request.rules;
        asset.renditions.insert(key.name.clone(), record);
        self.txn.put::<Assets>(&asset.id, &asset);
        self.report_progress(&asset, key, id.node)
    }

    fn put_piece(
        &mut self,
        mut asset: AssetRecord,
        key: &RenditionKey,
        put: &StoredPiece,
    ) -> Result<(), ApplyError> {
        let (mut encoding, at) = self.require_lease(key, put.lease)?;
        let mut record = asset.rendition(&key.name);
        let is_retry = record.stored.contains(put.piece);
        if is_retry {
            return Ok(());
        }

        let lease = &mut encoding.leases[at];
        let has_init = !record.has_draft() || record.init == put.init;
        let is_next = !lease.pieces.is_empty() && lease.pieces.start == put.piece;
        if !is_next || !has_init || put.init.len() > INIT_BYTES_MAX {
            return reject(Reason::PieceMismatch);
        }
        lease.pieces.start += 1;
        lease.until = self.lease_end()?;
        self.put_encoding(encoding);

        let added = self.extend_draft(&mut asset, key, put)?;
        record.init = put.init.clone();
        record.draft_hash = put.hash.clone();
        record.stored.insert(put.piece..put.piece + 1);
        asset.renditions.insert(key.name.clone(), record);
        asset.pieces_added += 1;

        self.report_progress(&asset, key, put.lease.node)?;
        self.store_changed_drafts(asset)?;
        self.record_misplaced(self.require_live_asset(key.asset)?, &added)?;
        self.note_speed(put)
    }

    /// Appends a piece to the draft. Returns a part that has only this piece.
    fn extend_draft(
        &mut self,
        asset: &mut AssetRecord,
        key: &RenditionKey,
        put: &StoredPiece,
    ) -> Result<Part, ApplyError> {
        let DraftEnd { mut track, mut part, hash, place } =
            DraftEnd::of(&self.view(), asset, &key.name, put.chunks.place.scheme)?;
        if put.chunks.place != place || put.hash_before != hash.hash() {
            return reject(Reason::DraftChanged);
        }

        let segment = &put.chunks.segment;
        let added = Part {
            segments: vec![segment.clone()],
            parity: put.chunks.parity.clone(),
            misplaced: put.chunks.misplaced.clone(),
            ..Part::empty(&track, 0, 0)
        };
        if !has_its_parity(&added, place.scheme, place.first_stripe)
            || put.hash.bytes() != track.bytes + segment.bytes()
        {
            return reject(Reason::PieceMismatch);
        }
        if !added.misplaced.is_empty() {
            self.check_misplaced_cleaned_up(asset)?;
        }

        part.segments.extend_from_slice(&added.segments);
        part.parity.extend_from_slice(&added.parity);
        part.misplaced.extend_from_slice(&added.misplaced);
        self.store_last_part(asset, &mut track, &part)?;

        let parity = added.parity.iter().flat_map(|stripe| &stripe.chunks);
        track.parity_bytes += parity.map(|chunk| u64::from(chunk.bytes)).sum::<u64>();
        track.segments += 1;
        track.chunks += segment.chunks.len() as u64;
        track.bytes = put.hash.bytes();
        track.sha256 = put.hash.hash();
        track.duration_us = track.duration_us.max(segment.start_us + segment.duration_us);

        match asset.tracks.iter_mut().find(|known| known.name == track.name) {
            Some(known) => *known = track,
            None => asset.tracks.push(track),
        }
        check_count(Subject::Tracks, asset.tracks.len(), TRACKS_MAX)?;
        Ok(added)
    }

    /// The speed is a moving mean, since some scenes take longer than others.
    fn note_speed(&mut self, put: &StoredPiece) -> Result<(), ApplyError> {
        let Some(measured) = put.pixels_per_s else { return Ok(()) };

        let mut worker = self.view().worker(put.lease.node)?;
        let before = worker.pixels_per_s.unwrap_or(measured);
        worker.pixels_per_s = Some(before - before / 4 + measured / 4);
        self.txn.put::<Workers>(&put.lease.node, &worker);
        Ok(())
    }

    /// The encoding of a rendition that can be made. It is new if nobody has worked on it lately.
    fn open_encoding(
        &self,
        asset: &AssetRecord,
        key: &RenditionKey,
    ) -> Result<Encoding, ApplyError> {
        if asset.source_of(&key.name).is_none() {
            return reject(Reason::InvalidTrackName);
        }
        if let Some(why) = asset.rendition(&key.name).failure {
            return reject(Reason::RenditionFailed { why });
        }
        if let Some(known) = self.view().encoding(key)? {
            return Ok(known);
        }

        check_count(Subject::Encodings, self.view().encodings()?.len() + 1, ENCODINGS_MAX)?;
        Ok(Encoding {
            key: key.clone(),
            wants: Vec::new(),
            leases: Vec::new(),
            last_active: self.now,
        })
    }

    fn put_encoding(&mut self, encoding: Encoding) {
        let id = encoding.key.row_id();
        self.txn.put::<Encodings>(&id, &Encoding { last_active: self.now, ..encoding });
    }

    /// The encoding, and the position of the lease in it.
    fn require_lease(
        &self,
        key: &RenditionKey,
        id: LeaseId,
    ) -> Result<(Encoding, usize), ApplyError> {
        if let Some(encoding) = self.view().encoding(key)?
            && let Some(at) = encoding.leases.iter().position(|lease| lease.id == id)
        {
            return Ok((encoding, at));
        }
        reject(Reason::LeaseEnded)
    }

    pub(super) fn lease_end(&self) -> Result<ClusterTime, ApplyError> {
        Ok(self.now.plus_ms(self.view().setting(SettingName::UploadLease)?))
    }
}
