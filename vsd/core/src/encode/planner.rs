//! Opens a job for each video that lacks the renditions of its upload, or one that browsers can play.
//!
//! Every worker does this; the log takes one such job for an asset. Few are open at a time, so the library is the queue.

use std::{collections::VecDeque, time::Duration};

use vs_core::{id::AssetId, limit::PAGE_ITEMS_MAX, media::rendition::Rendition};

use super::ladder::missing_renditions;
use crate::{
    cluster::io::{MetaState, NodeHost, Unavailable},
    meta::{
        command::Command,
        table::{
            assets::AssetState,
            jobs::{JobKind, JobState},
        },
    },
    stream::presentation::Presentation,
};

/// Assets that are looked at between two pauses.
const SCAN_ASSETS: u32 = 20;
const SCAN_PAUSE: Duration = Duration::from_millis(50);
const IDLE_PAUSE: Duration = Duration::from_secs(1);
/// Leaves room for the jobs of `vsctl track add`.
const WAITING_JOBS_MAX: usize = 10;

pub async fn keep_planning(node: &impl NodeHost) {
    let (mut last_seen, mut later) = (None, VecDeque::new());
    loop {
        let new = node.local_state().view().assets(last_seen, SCAN_ASSETS).unwrap_or_default();
        last_seen = new.last().map(|asset| asset.id).or(last_seen);
        let again: Vec<_> = later.drain(..later.len().min(SCAN_ASSETS as usize)).collect();
        for asset in again.into_iter().chain(new.iter().map(|asset| asset.id)) {
            if !plan_asset(node, asset).await.unwrap_or(false) {
                later.push_back(asset);
            }
        }
        node.sleep(if new.is_empty() { IDLE_PAUSE } else { SCAN_PAUSE }).await;
    }
}

/// Returns whether nothing is left to plan for the asset.
async fn plan_asset(node: &impl NodeHost, id: AssetId) -> Result<bool, Unavailable> {
    let renditions = {
        let state = node.local_state();
        let view = state.view();
        let asset = view
            .asset(id)?
            .filter(|asset| asset.state != AssetState::Dead && !asset.has_automatic_job);
        let Some(asset) = asset else { return Ok(true) };
        let is_trashed =
            view.videos_of(id, PAGE_ITEMS_MAX)?.iter().all(|video| video.trashed.is_some());
        if is_trashed || !asset.is_finished() || !view.upgrade()?.has_track_changes() {
            return Ok(false);
        }
        let Some(presentation) = Presentation::load(&view, &asset)? else { return Ok(false) };
        let wanted =
            asset.options.renditions.iter().filter_map(|name| Rendition::from_name(name)).collect();
        missing_renditions(&presentation, wanted)
    };
    if renditions.is_empty() {
        return Ok(true);
    }
    let is_held = |state| matches!(state, JobState::Waiting | JobState::Paused);
    while node
        .local_state()
        .view()
        .jobs(None, PAGE_ITEMS_MAX)?
        .iter()
        .filter(|job| job.kind == JobKind::Encode && is_held(job.state))
        .count()
        >= WAITING_JOBS_MAX
    {
        node.sleep(IDLE_PAUSE).await;
    }
    Ok(node
        .propose(Command::EncodeRequest { asset: id, renditions, is_automatic: true })
        .await?
        .into_result()
        .is_ok())
}
