//! The recording of a stream, which grows by one slice at a time.
//!
//! Invariant (LIVE-1): after every slice, the asset has whole tracks with their hashes. So repair
//! looks after a stream while it runs, and ending one needs neither its node nor its chunks.

use vs_core::{
    hash::Hash,
    id::VideoId,
    limit::PART_CHUNKS_MAX,
    manifest::{Part, PartRef, Track},
    media::index::{FragmentRef, IndexPage, PAGE_SEGMENTS},
};

use super::context::{ApplyContext, ApplyError, reject};
use crate::meta::{
    command::live::{StoredSlice, TrackSlice},
    table::{
        AssetRecord, IngestStatus, Reason, SourceInfo, SourceStream,
        assets::Assets,
        parts::{IndexPages, PartBytes, Parts},
        streams::Streams,
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn append_slice(
        &mut self,
        video: VideoId,
        slice: &StoredSlice,
    ) -> Result<(), ApplyError> {
        let mut stream = self.require_publisher(video, slice.ballot)?;
        let hashes: Vec<_> = slice.tracks.iter().map(|track| track.hash.clone()).collect();
        let is_retry = hashes == stream.hashes;
        if is_retry {
            return Ok(());
        }

        let mut asset = self.require_live_asset(stream.asset)?;
        self.check_new_tracks(&asset, &slice.new_tracks)?;
        asset.tracks.extend_from_slice(&slice.new_tracks);
        stream.takes.extend(slice.take.clone());
        if stream.running_take().is_none() || asset.tracks.len() != slice.tracks.len() {
            return reject(Reason::SliceMismatch);
        }

        let bytes = slice.tracks.iter().map(|track| track.segment.bytes()).sum();
        let access = self.require_video(video)?.access;
        self.check_quota(&access, bytes)?;
        self.update_usage(&access, |owner| {
            owner.video_bytes = owner.video_bytes.saturating_add(bytes)
        })?;
        asset.bytes += bytes;

        for (mut track, added) in std::mem::take(&mut asset.tracks).into_iter().zip(&slice.tracks) {
            self.extend_track(&asset, &mut track, added, stream.is_segment_open)?;
            asset.tracks.push(track);
        }
        self.txn.put::<Assets>(&asset.id, &asset);

        for (track, added) in asset.tracks.iter().zip(&slice.tracks) {
            let only_added = Part {
                segments: vec![added.segment.clone()],
                misplaced: added.misplaced.clone(),
                ..Part::empty(track, 0, 0)
            };
            self.record_misplaced(self.require_live_asset(asset.id)?, &only_added)?;
        }

        stream.next_sequence += u64::from(!stream.is_segment_open);
        stream.is_segment_open = !slice.ends_segment;
        stream.hashes = hashes;
        stream.last_active = self.now;
        stream.trouble = None;

        // A node records no new take during a break. The logs of earlier builds have such takes, and must replay alike.
        stream.called_break.take_if(|called| {
            let is_back = slice.take.is_some() && called.outlasts != Some(slice.ballot);
            is_back || called.until <= self.now
        });
        self.txn.put::<Streams>(&video, &stream);
        Ok(())
    }

    fn extend_track(
        &mut self,
        asset: &AssetRecord,
        track: &mut Track,
        added: &TrackSlice,
        continues_segment: bool,
    ) -> Result<(), ApplyError> {
        let segment = &added.segment;
        if segment.start_us != track.duration_us
            || added.hash.bytes() != track.bytes + segment.bytes()
        {
            return reject(Reason::SliceMismatch);
        }

        let mut part = self.growing_part(asset, track, continues_segment)?;
        let mut fragment = added.first_fragment;
        part.misplaced.extend_from_slice(&added.misplaced);
        if continues_segment && let Some(open) = part.segments.last_mut() {
            fragment.offset = narrowed(open.bytes())?;
            open.duration_us = open.duration_us.saturating_add(segment.duration_us);
            open.chunks.extend_from_slice(&segment.chunks);
        } else {
            part.segments.push(segment.clone());
            track.segments += 1;
        }

        track.bytes = added.hash.bytes();
        track.sha256 = added.hash.hash();
        track.chunks += segment.chunks.len() as u64;
        track.duration_us = segment.start_us.saturating_add(segment.duration_us);
        self.store_last_part(asset, track, &part)?;
        self.index_fragment(asset, track, fragment)
    }

    /// The last part of a track, or a new one where an upload would begin one too.
    fn growing_part(
        &self,
        asset: &AssetRecord,
        track: &Track,
        continues_segment: bool,
    ) -> Result<Part, ApplyError> {
        let last_no = track.parts.len().saturating_sub(1);
        match self.view().verified_part(asset.id, asset.version, track, last_no)? {
            Some(last) if continues_segment || last.chunks().count() < PART_CHUNKS_MAX => Ok(last),
            _ => Ok(Part::empty(track, narrowed(track.parts.len())?, track.segments)),
        }
    }

    pub(super) fn store_last_part(
        &mut self,
        asset: &AssetRecord,
        track: &mut Track,
        part: &Part,
    ) -> Result<(), ApplyError> {
        let (bytes, hash) = part.encode();
        if Part::decode(&bytes).is_err() {
            return reject(Reason::InvalidPart);
        }

        track.parts.truncate(part.index as usize);
        track.parts.push(PartRef {
            hash,
            bytes: narrowed(bytes.len())?,
            first_segment: part.first_segment,
            segments: narrowed(part.segments.len())?,
        });
        let id = (asset.id, asset.version, track.ballot, track.name.clone(), part.index);
        self.txn.put::<Parts>(&id, &PartBytes(bytes));
        Ok(())
    }

    /// Adds a fragment to the index of the track's last segment.
    fn index_fragment(
        &mut self,
        asset: &AssetRecord,
        track: &Track,
        fragment: FragmentRef,
    ) -> Result<(), ApplyError> {
        let no = (track.segments - 1) / PAGE_SEGMENTS;
        let id = (asset.id, provisional_hash(track), no);
        let empty = IndexPage { track: provisional_hash(track), no, segments: Vec::new() };
        let mut page = self.txn.load::<IndexPages>(&id)?.unwrap_or(empty);

        match page.segments.last_mut() {
            Some(open) if fragment.offset > 0 => open.push(fragment),
            _ => page.segments.push(vec![fragment]),
        }
        self.txn.put::<IndexPages>(&id, &page);
        Ok(())
    }

    /// Makes the asset what an upload without an original leaves. The caller stores it.
    pub(super) fn close_recording(
        &mut self,
        asset: &mut AssetRecord,
        began_ms: u64,
    ) -> Result<(), ApplyError> {
        for track in &asset.tracks {
            for no in 0..track.segments.div_ceil(PAGE_SEGMENTS) {
                let provisional = (asset.id, provisional_hash(track), no);
                let Some(page) = self.txn.load::<IndexPages>(&provisional)? else { continue };
                self.txn.delete::<IndexPages>(&provisional);
                self.txn.put::<IndexPages>(
                    &(asset.id, track.sha256, no),
                    &IndexPage { track: track.sha256, ..page },
                );
            }
        }

        asset.status = IngestStatus::Ready;
        asset.source = Some(SourceInfo {
            container: "live".to_owned(),
            duration_us: asset.duration_ms() * 1_000,
            streams: asset.tracks.iter().map(as_source).collect(),
            recorded_ms: Some(began_ms),
            ..SourceInfo::default()
        });
        Ok(())
    }
}

/// An index is found by the hash of its track. This stands in for that while the track grows.
fn provisional_hash(track: &Track) -> Hash {
    Hash::of(track.name.as_bytes())
}

fn narrowed(count: impl TryInto<u32>) -> Result<u32, ApplyError> {
    count.try_into().or_else(|_| reject(Reason::SliceMismatch))
}

fn as_source(track: &Track) -> SourceStream {
    SourceStream {
        kind: track.kind.as_str().to_owned(),
        codec: track.codec.clone(),
        width: track.width,
        height: track.height,
        fps_milli: track.fps_milli,
        channels: track.channels,
        sample_rate: track.sample_rate,
        ..SourceStream::default()
    }
}
