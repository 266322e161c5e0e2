//! The part of a [migration](super::migrate) that writes to a tier, or reads from one.
//!
//! Invariants:
//! - A version is committed only after each of its new objects was read back and hashed (DUR-2).
//! - Memory holds [`OBJECTS_AT_ONCE`] objects, however long the video is.
//! - Drafts stay on the nodes. They come and go, and [adoption](super::adoption) has to find the same
//!   numbers for the objects of the other tracks.

use std::{collections::VecDeque, pin::pin};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt, TryStreamExt,
    future::{Either, select},
    stream::{self, BoxStream},
};
use vs_core::{
    bucket::StoreError,
    error::Failure,
    id::TierId,
    manifest::{ObjectId, Part, PartRef, TieredPart, TieredTrack, Track},
    tier::{Object, ObjectKey, folder_of},
};
use vsd_core_state::meta::table::SettingName;

use super::{
    executor::Repairer,
    migrate::{Migration, MigrationError, PROGRESS_INTERVAL},
};
use crate::{
    cluster::{
        io::{MetaState, NodeHost},
        read::{ChunkReader, require_part},
        track_builder::TrackBuilder,
    },
    tier::{
        check::{Loss, record_failed_read},
        client::TierClient,
    },
};

/// One can be read from the nodes while one is sent and one is read back.
const OBJECTS_AT_ONCE: usize = 3;
const CHUNKS_AT_ONCE: usize = 4;
/// How often an object is written that does not come back as it was sent.
const WRITES_MAX: u32 = 4;

/// Writes the objects of one pending version.
struct ObjectWriter<'a, S> {
    repairer: &'a Repairer<S>,
    nodes: ChunkReader<'a, S>,
    target: TierClient<'a, S>,
    next_id: ObjectId,
    written: Vec<(ObjectKey, u64)>,
    /// The objects exist, and are only read and hashed.
    adopts: bool,
}

impl<S: NodeHost> Migration<'_, S> {
    /// Writes the tracks that the tier does not have yet, and returns all tracks.
    pub(super) async fn write_to_tier(
        &mut self,
        tier: TierId,
        first_adopted: Option<ObjectId>,
    ) -> Result<Vec<Track>, MigrationError> {
        let repairer = self.repairer;
        let host = &repairer.host;
        let asset = self.asset.clone();
        let nodes = ChunkReader::new(
            host,
            &host.local_state().view(),
            asset.id,
            asset.scheme,
            asset.placement_epoch,
        )?;
        let target = open(host, tier).await?;
        let next_id = match first_adopted {
            Some(first) => first,
            None => ObjectId {
                claim: target.check_claim().await?,
                version: self.pending.version,
                no: 0,
            },
        };
        let adopts = first_adopted.is_some();
        let mut writer =
            ObjectWriter { repairer, nodes, target, next_id, written: Vec::new(), adopts };

        let mut tracks = Vec::new();
        for (at, old) in asset.tracks.into_iter().enumerate() {
            tracks.push(if old.is_derived() || old.tier() == Some(tier) {
                self.copy_parts(old).await?
            } else if old.is_draft() {
                self.write_track(at).boxed().await?
            } else {
                self.send_track(&mut writer, old).await?
            });
        }

        if tracks.iter().any(Track::is_draft) {
            self.verify_written().boxed().await?;
        }

        // Hours may have passed since the first object was read back.
        writer.check_all_listed().await.map_err(Failure::from)?;
        if !adopts {
            writer.target.check_claim().await?;
        }
        Ok(tracks)
    }

    /// The new parts have the segments and the chunks of the old ones, so players go on with them.
    async fn send_track(
        &mut self,
        writer: &mut ObjectWriter<'_, S>,
        old: Track,
    ) -> Result<Track, MigrationError> {
        let tier = writer.target.tier.id;
        let first_no = writer.next_id.no;
        let mut parts = Vec::new();
        for (no, named) in old.parts.iter().enumerate() {
            let from = require_part(
                &self.repairer.host.local_state().view(),
                self.asset.id,
                self.asset.version,
                &old,
                no,
            )?;
            let tiered =
                TieredPart { tier, first: writer.next_id, chunk_counts: from.chunks_per_object() };
            let to = Part {
                parity: Vec::new(),
                misplaced: Vec::new(),
                tiered: Some(tiered),
                ..from.clone()
            };

            let objects = to.objects(self.asset.id);
            self.send_objects(writer, &from, &objects).await?;
            for object in &objects {
                writer.written.push((object.key, object.bytes(writer.target.tier.is_encrypted())));
                writer.next_id.no += 1;
            }

            let (encoded, hash) = to.encode();
            parts.push(PartRef {
                hash,
                bytes: encoded.len().try_into().expect("a part is short"),
                ..*named
            });
            self.put_part(encoded).await?;
        }

        let tiered = Some(TieredTrack { tier, objects: writer.next_id.no - first_no });
        Ok(Track { ballot: self.ballot, parts, parity_bytes: 0, tiered, ..old })
    }

    /// While the store is slow or away, it still follows operators and gives way to repairs.
    async fn send_objects(
        &mut self,
        writer: &ObjectWriter<'_, S>,
        from: &Part,
        objects: &[Object],
    ) -> Result<(), MigrationError> {
        let copy = |nth: usize| {
            writer.copy(from, nth, &objects[nth]).map(move |copied| copied.map(|()| nth)).boxed()
        };
        let mut copies = stream::iter(0..objects.len()).map(copy).buffer_unordered(OBJECTS_AT_ONCE);
        loop {
            match select(copies.next(), pin!(writer.repairer.host.sleep(PROGRESS_INTERVAL))).await {
                Either::Left((None, _)) => return Ok(()),
                Either::Left((Some(nth), _)) => {
                    let object = &objects[nth?];
                    self.job.chunks_done += object.chunks.len() as u64;
                    self.job.bytes_done += object.bytes(false);
                }
                Either::Right(_) => {}
            }
            self.report_if_due().await?;
            self.wait_for_repairs().await?;
        }
    }

    /// Reads a part from its tier, one object at a time, and writes it to the nodes.
    pub(super) async fn fetch_part(
        &mut self,
        builder: &mut TrackBuilder,
        track: &Track,
        part: &Part,
        tier: TierId,
    ) -> Result<(), MigrationError> {
        let repairer = self.repairer;
        let source = open(&repairer.host, tier).await?;
        let mut segments = part.segments.iter().peekable();
        let mut chunks = VecDeque::new();
        for object in part.objects(self.asset.id) {
            chunks.extend(read_or_mark(&source, &object).await?);

            let mut groups = Vec::new();
            while let Some(segment) =
                segments.next_if(|segment| segment.chunks.len() <= chunks.len())
            {
                let own = chunks.drain(..segment.chunks.len()).collect();
                groups.extend(builder.push_segment(segment.start_us, segment.duration_us, own));
            }
            self.write_groups(builder, track, groups).await?;
        }
        Ok(())
    }
}

impl<S: NodeHost> ObjectWriter<'_, S> {
    /// Makes the `nth` object of a part.
    async fn copy(&self, from: &Part, nth: usize, object: &Object) -> Result<(), Failure> {
        if self.adopts {
            self.target.read_object(object).await?;
            return Ok(());
        }

        let host = &self.repairer.host;
        let rate = || host.local_state().view().setting(SettingName::TierRate).unwrap_or(1);
        let mut writes = 0;
        loop {
            self.repairer.tier_throttle.acquire(host, object.bytes(false), rate).await;
            let pieces = self.read_packed(from, nth, object).await?;

            writes += 1;
            match self.target.write_object(object, pieces).await {
                Ok(()) => return Ok(()),
                Err(StoreError::Missing | StoreError::Changed) if writes < WRITES_MAX => {}
                Err(error) => return Err(self.target.report_refusal(object, error).await),
            }
        }
    }

    async fn read_packed(
        &self,
        from: &Part,
        nth: usize,
        object: &Object,
    ) -> Result<Vec<Bytes>, Failure> {
        let mut chunks = self.read(from, nth, object).await?;
        let mut pieces = Vec::new();
        while let Some(plain) = chunks.try_next().await? {
            pieces.push(self.target.pack(object, object.chunks[pieces.len()], plain).await?);
        }
        Ok(pieces)
    }

    async fn read<'a>(
        &'a self,
        from: &'a Part,
        nth: usize,
        object: &'a Object,
    ) -> Result<BoxStream<'a, Result<Bytes, Failure>>, Failure> {
        if let Some(tiered) = &from.tiered {
            let source = open(&self.repairer.host, tiered.tier).await?;
            let chunks = read_or_mark(&source, &from.objects(object.key.asset)[nth]).await?;
            return Ok(stream::iter(chunks).map(Ok).boxed());
        }

        let reads: Vec<_> =
            object.chunks.iter().map(|chunk| self.nodes.chunk(from, chunk).boxed()).collect();
        Ok(stream::iter(reads).buffered(CHUNKS_AT_ONCE).boxed())
    }

    async fn check_all_listed(&self) -> Result<(), StoreError> {
        let Some((first, _)) = self.written.first() else { return Ok(()) };
        self.target
            .retry(|| async {
                let listed = self.target.list(&folder_of(first.asset)).await?;
                let has_all =
                    self.written.iter().all(|(key, bytes)| listed.get(key) == Some(bytes));
                if has_all { Ok(()) } else { Err(StoreError::Changed) }
            })
            .await
    }
}

async fn open<S: NodeHost>(host: &S, tier: TierId) -> Result<TierClient<'_, S>, Failure> {
    TierClient::open(host, tier, host.timing().tier_retry_timeout).await
}

/// Reads an object from a tier, and marks its asset if the object is lost. Without the mark, every
/// retry of the move would fetch all earlier objects again.
async fn read_or_mark<S: NodeHost>(
    source: &TierClient<'_, S>,
    object: &Object,
) -> Result<Vec<Bytes>, Failure> {
    let error = match source.read_object(object).await {
        Ok(chunks) => return Ok(chunks),
        Err(error) => error,
    };

    record_failed_read(source, object.key, &error).await?;
    match Loss::proven_by(&error, object.key.id) {
        Some(_) => Err(error.into()),
        None => Err(source.report_tier_error(error).await),
    }
}
