//! Stores fragment indexes: of a new upload, and in the background of videos that have none.

use std::{collections::BTreeSet, time::Duration};

use vs_core::{
    backoff::Backoff,
    error::Failure,
    id::AssetId,
    manifest::{ManifestHead, Track},
    media::{
        index::{FragmentRef, IndexPage, PAGE_SEGMENTS},
        mp4::{Mp4Piece, Splitter},
    },
};
use vsd_core_cluster::cluster::{BackgroundWork, MetaState, NodeHost, Unavailable};
use vsd_core_state::meta::{
    Command, TableError,
    table::{AssetState, SettingName},
};

use super::{pass::FinishedTrack, segment::index_fragment, stored_part::StoredPart};

/// A command ends with the page that reaches this many fragments, of about 20 bytes each.
const COMMAND_FRAGMENTS: usize = 8_192;
/// Assets that are looked at between two pauses.
const SCAN_ASSETS: u32 = 100;
const SCAN_PAUSE: Duration = Duration::from_millis(50);
const IDLE_PAUSE: Duration = Duration::from_secs(3);
/// When an asset that is unfinished or unreadable is looked at again. The first delays are short,
/// since its nodes may just be starting.
const RETRY: Backoff = Backoff { first: IDLE_PAUSE, max: Duration::from_secs(600) };
/// Indexing reads at `repair.rate` divided by this.
const RATE_DIVISOR: u32 = 4;

/// The commands that store the indexes of these tracks.
pub(crate) fn index_commands(asset: AssetId, tracks: &[FinishedTrack]) -> Vec<Command> {
    let mut commands = Vec::new();
    let mut pages = Vec::new();
    let mut fragments = 0;
    for made in tracks.iter().filter(|made| made.track.kind.is_audio_or_video()) {
        for (no, segments) in (0..).zip(made.index.chunks(PAGE_SEGMENTS as usize)) {
            if fragments >= COMMAND_FRAGMENTS {
                commands.push(Command::IndexPut { asset, pages: std::mem::take(&mut pages) });
                fragments = 0;
            }
            fragments += segments.iter().map(Vec::len).sum::<usize>();
            pages.push(IndexPage { track: made.track.sha256, no, segments: segments.to_vec() });
        }
    }

    commands.push(Command::IndexPut { asset, pages });
    commands
}

/// While this node leads, adds the index pages that are missing. Each page is committed, so the
/// next leader repeats at most one.
pub async fn keep_indexing(node: &impl NodeHost, on_failure: impl Fn(AssetId, &Failure) + Send) {
    let mut after = None;
    let mut retries = BTreeSet::<(Duration, AssetId, u32)>::new();
    loop {
        let assets = next_assets(node, after).unwrap_or_else(|error| {
            BackgroundWork::Index.report(node, error);
            Vec::new()
        });
        if assets.is_empty() {
            node.idle(IDLE_PAUSE).await;
        } else {
            node.sleep(SCAN_PAUSE).await;
        }
        after = assets.last().copied().or(after);
        let mut due = Vec::from_iter(assets.into_iter().map(|asset| (asset, 0)));
        while retries.first().is_some_and(|(at, ..)| *at <= node.now()) {
            due.extend(retries.pop_first().map(|(_, asset, attempts)| (asset, attempts)));
        }

        for (asset, attempts) in due {
            let is_done = match index_asset(node, asset).await {
                Ok(is_done) => is_done,
                Err(Unavailable(failure)) => {
                    on_failure(asset, &failure);
                    false
                }
            };
            if !is_done {
                retries.insert((node.now() + RETRY.nth(attempts), asset, attempts + 1));
            }
        }
    }
}

/// The next assets of the scan. There are none if this node does not lead; the scan then tries again after a pause.
fn next_assets(node: &impl NodeHost, after: Option<AssetId>) -> Result<Vec<AssetId>, TableError> {
    if node.leader_term().is_none() {
        return Ok(Vec::new());
    }
    let state = node.local_state();
    let assets = state.view().assets(after, SCAN_ASSETS)?;
    Ok(assets.iter().map(|asset| asset.id).collect())
}

/// Returns whether nothing is left to do for the asset.
async fn index_asset(node: &impl NodeHost, asset: AssetId) -> Result<bool, Unavailable> {
    let record = node.local_state().view().asset(asset)?;
    let Some(record) = record.filter(|record| record.state != AssetState::Dead) else {
        return Ok(true);
    };
    let is_readable = record.is_finished() && !record.damaged;
    if !is_readable {
        return Ok(false);
    }
    let Some(head) = record.into_head() else { return Ok(false) };

    for track in &head.tracks {
        let missing = node.local_state().view().missing_index_pages(asset, track)?;
        for no in missing {
            if node.leader_term().is_none() {
                return Ok(false);
            }
            let pages = vec![read_page(node, &head, track, no).await?];
            node.propose(Command::IndexPut { asset, pages }).await?;
        }
    }
    Ok(true)
}

/// Builds one page of a track's index. It reads whole chunks, since only those can be verified.
async fn read_page(
    node: &impl NodeHost,
    head: &ManifestHead,
    track: &Track,
    no: u32,
) -> Result<IndexPage, Unavailable> {
    let wanted = no * PAGE_SEGMENTS..(no + 1) * PAGE_SEGMENTS;
    let bytes_per_s = node.local_state().view().setting(SettingName::RepairRate)?;

    let mut segments = Vec::new();
    for (at, named) in track.parts.iter().enumerate() {
        if named.first_segment >= wanted.end || named.first_segment + named.segments <= wanted.start
        {
            continue;
        }

        let stored = StoredPart::load(node, head, track, at).await?;
        for (number, segment) in (named.first_segment..).zip(&stored.part.segments) {
            if !wanted.contains(&number) {
                continue;
            }

            let mut bytes = track.init.clone();
            for chunk in &segment.chunks {
                let data = stored.read(chunk).await.map_err(Unavailable)?;
                bytes.extend_from_slice(&data);
            }
            segments.push(index_segment(bytes));

            let time_at_full_rate =
                Duration::from_micros(segment.bytes() * 1_000_000 / bytes_per_s.max(1));
            node.sleep(time_at_full_rate * RATE_DIVISOR).await;
        }
    }
    Ok(IndexPage { track: track.sha256, no, segments })
}

/// The fragments of a segment that follows its init segment.
pub(crate) fn index_segment(bytes: Vec<u8>) -> Vec<FragmentRef> {
    let mut index = Vec::new();
    let mut offset = 0;
    // No error is expected here, because the upload has parsed the same bytes.
    for piece in Splitter::default().push(&bytes).unwrap_or_default() {
        if let Mp4Piece::Fragment(fragment) = piece {
            index_fragment(&mut index, offset, &fragment);
            offset += fragment.bytes.len();
        }
    }
    index
}
