//! Runs the [check of copied tracks](crate::upload::check) once on each video that an earlier release has stored, and notes
//! its camera.
//!
//! The worker with the lowest id goes through the library at the pace of the scrub, and records what it finds. The
//! [planner](super::planner) then opens a job for each video that has failed. The check is no job itself, because a job holds
//! a lease on its video, and keeps the other jobs of its worker waiting.

use std::{
    collections::BTreeMap,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Duration,
};

use futures::{FutureExt, TryStreamExt};
use vs_core::{
    error::Failure,
    hash::Hash,
    id::AssetId,
    manifest::{Track, TrackKind},
    media::{
        mp4::{Header, Mp4Piece, Splitter},
        rendition::Rendition,
    },
};
use vsd_core_cluster::cluster::{BackgroundWork, MetaState, NodeHost, Unavailable};
use vsd_core_state::meta::{
    Command, LibraryCommand,
    table::{AssetRecord, AssetState, CameraTags, Mismatch, TrackMismatch},
};

use super::{
    encoder::invalid,
    renditions::encoder_host::EncoderHost,
    reprocess::{Originals, StoredOriginal},
};
use crate::{
    codec::video::incomplete_hevc_config,
    upload::{
        check::{source::Suspects, track::TrackCheck},
        excerpt::ExcerptError,
        host::{MediaHost, ProcessError},
        stored_part::read_track,
        track_plan::MediaPlan,
    },
};

/// Assets that are looked at between two pauses.
const SCAN_ASSETS: u32 = 100;
const SCAN_PAUSE: Duration = Duration::from_millis(50);
/// How often a worker that does not check looks whether it is its turn.
const TURN_INTERVAL: Duration = Duration::from_secs(2);

/// Checks stored videos, and reads at most `bytes_per_s` on average. Never returns.
pub async fn keep_checking(
    node: &impl NodeHost,
    encoder_host: &impl EncoderHost,
    originals: &impl Originals,
    bytes_per_s: u64,
) {
    let checker = Checker { node, originals, bytes_per_s };
    let mut after = None;
    loop {
        if encoder_host.workers().into_iter().min() != Some(node.node_id()) {
            node.idle(TURN_INTERVAL).await;
            continue;
        }

        let page = node.local_state().view().asset_ids(after, SCAN_ASSETS);
        let page = page.unwrap_or_else(|error| {
            BackgroundWork::CheckTracks.report(node, error);
            Vec::new()
        });
        for asset in &page {
            if let Err(failure) = checker.check_if_due(*asset).await {
                BackgroundWork::CheckTracks.report(node, failure);
            }
        }

        // The next scan takes up the videos that could not be read, or that were in a tier.
        after = page.last().copied();
        node.sleep(if page.is_empty() { node.timing().probe_retry } else { SCAN_PAUSE }).await;
    }
}

fn result(asset: AssetId, found: BTreeMap<Hash, Mismatch>) -> Command {
    let mismatches = found.into_iter().map(|(track, mismatch)| TrackMismatch { track, mismatch });
    LibraryCommand::TracksChecked { asset, mismatches: mismatches.collect() }.into()
}

/// Whether an asset is checked now. One that waits for its probe may still get other tracks.
fn is_due(asset: &AssetRecord) -> bool {
    let is_on_nodes = asset.tier().is_none() && !asset.damaged;
    let has_work = asset.needs_check() || asset.needs_camera();
    asset.state == AssetState::Live && has_work && !asset.needs_probe() && is_on_nodes
}

fn is_copied(track: &Track) -> bool {
    let is_rendition = Rendition::from_name(&track.name).is_some();
    track.kind.is_audio_or_video() && track.transcoded_from.is_none() && !is_rendition
}

/// Returns the video track that plays, if the asset also has the one that should.
fn wrong_video<'a>(asset: &'a AssetRecord, media: &MediaPlan) -> Option<&'a Track> {
    let default = media.tracks.iter().find(|plan| plan.track.kind == TrackKind::Video)?;
    let default = asset.track(&default.track.name)?;
    asset.video_track().filter(|playing| playing.name != default.name)
}

/// What only the original can tell.
#[derive(Debug, Default)]
struct FileFindings {
    camera: CameraTags,
    /// The tracks that have lost something of the file, by their hashes.
    mismatches: BTreeMap<Hash, Mismatch>,
}

struct Checker<'a, N, O> {
    node: &'a N,
    originals: &'a O,
    bytes_per_s: u64,
}

impl<N: NodeHost, O: Originals> Checker<'_, N, O> {
    async fn check_if_due(&self, id: AssetId) -> Result<(), Failure> {
        let asset = self.node.local_state().view().asset(id).map_err(Unavailable::from)?;
        let Some(asset) = asset.filter(is_due) else { return Ok(()) };

        let FileFindings { camera, mismatches: mut found } =
            self.check_original(&asset).boxed().await?;
        if asset.needs_camera() {
            let command = LibraryCommand::CameraFound { asset: id, camera };
            self.node.propose(command.into()).await?.into_result()?;
        }
        if !asset.needs_check() {
            return Ok(());
        }

        for track in asset.tracks.iter().filter(|track| is_copied(track)) {
            // Any correction of a video also puts its tracks in order, so the worse fault counts.
            if !found.get(&track.sha256).is_some_and(|mismatch| mismatch.needs_transcoding())
                && let Some(mismatch) = self.check_track(&asset, track).boxed().await?
            {
                found.insert(track.sha256, mismatch);
            }
        }

        self.node.propose(result(id, found)).await?.into_result()?;
        Ok(())
    }

    async fn check_original(&self, asset: &AssetRecord) -> Result<FileFindings, Failure> {
        if asset.original().is_none() {
            return Ok(FileFindings::default());
        }

        let bytes_read = Arc::new(AtomicU64::new(0));
        let host = self.originals.open(asset, bytes_read.clone()).await?;
        let found = check_file(&host, asset).await;

        // ffmpeg would count as stalled if its reads waited, so the pause follows them.
        self.pause_for(bytes_read.load(Relaxed)).await;
        host.read_failure().map_or(found, Err)
    }

    async fn check_track(
        &self,
        asset: &AssetRecord,
        track: &Track,
    ) -> Result<Option<Mismatch>, Failure> {
        let header =
            Header::of_init(&track.init).ok_or_else(|| invalid("a track has no header"))?;
        let Some(mut check) = TrackCheck::new(track, &track.init, &header) else { return Ok(None) };

        let mut splitter = Splitter::default();
        splitter.push(&track.init).map_err(invalid)?;
        let mut chunks = read_track(self.node, asset, track);
        while check.mismatch.is_none()
            && let Some(bytes) = chunks.try_next().await?
        {
            for piece in splitter.push(&bytes).map_err(invalid)? {
                let Mp4Piece::Fragment(fragment) = piece else { continue };
                check.push(&fragment.samples(&header).unwrap_or_default());
            }
            self.pause_for(bytes.len() as u64).await;
        }

        let header_fault =
            incomplete_hevc_config(&track.init).map(|_| Mismatch::MissingParameterSets);
        Ok(check.mismatch.or(header_fault))
    }

    /// Waits for as long as reading so many bytes may take.
    async fn pause_for(&self, bytes: u64) {
        let us = bytes.saturating_mul(1_000_000) / self.bytes_per_s.max(1);
        self.node.sleep(Duration::from_micros(us)).await;
    }
}

async fn check_file(host: &impl MediaHost, asset: &AssetRecord) -> Result<FileFindings, Failure> {
    let media = match host.probe().await {
        // Trying again would change nothing, and the video has to be named.
        Err(ProcessError::Failed(_)) => {
            let copied = asset.tracks.iter().filter(|track| is_copied(track));
            let mismatches = copied.map(|track| (track.sha256, Mismatch::Unchecked)).collect();
            return Ok(FileFindings { mismatches, ..FileFindings::default() });
        }
        probed => probed?,
    };

    let mut findings = FileFindings { camera: media.camera.tags(), mismatches: BTreeMap::new() };
    if asset.needs_check() {
        findings.mismatches = compare_streams(host, asset, &media).await?;
    }
    Ok(findings)
}

/// Compares the streams of the host's file with the tracks of this asset.
async fn compare_streams(
    host: &impl MediaHost,
    asset: &AssetRecord,
    media: &MediaPlan,
) -> Result<BTreeMap<Hash, Mismatch>, Failure> {
    let mut copies = BTreeMap::new();
    for plan in &media.tracks {
        if let Some(track) = asset.track(&plan.track.name).filter(|track| is_copied(track)) {
            copies.insert(plan.stream, track.sha256);
        }
    }

    let streams = Vec::from_iter(copies.keys().copied());
    let suspects = Suspects::find(host, media, asset.bytes, &streams).await?;
    let found = match suspects.check(host).await {
        Ok(found) => found,
        Err(ExcerptError::Unfit(_) | ExcerptError::Process(ProcessError::Failed(_))) => {
            suspects.unchecked()
        }
        Err(error) => return Err(error.into()),
    };

    let order = wrong_video(asset, media).map(|track| (track.sha256, Mismatch::NotDefault));
    let found = found.into_iter().map(|(stream, mismatch)| (copies[&stream], mismatch));
    Ok(order.into_iter().chain(found).collect())
}
