//! Opens a job for each video with a missing rendition: one that its upload asked for, or one that
//! browsers need. Also opens one for each video that an earlier release has probed or has copied wrongly, and for each that
//! has closed captions or is to get a transcript or screen text.
//!
//! Every worker does this; the log takes one such job for an asset. Few are open at a time, so the
//! library is the queue.

use std::{
    collections::{BTreeMap, VecDeque},
    time::Duration,
};

use vs_core::{
    id::AssetId,
    limit::PAGE_ITEMS_MAX,
    manifest::{Track, TrackKind},
    media::{
        captions::CAPTIONS_JOB, details::TrackFlag, rendition::Rendition, screen_text::SCREEN_TEXT,
        transcript::Transcript,
    },
};
use vsd_core_cluster::cluster::{BackgroundWork, MetaState, NodeHost, Unavailable};
use vsd_core_state::meta::{
    Command, View,
    table::{AssetRecord, AssetState, JobKind, JobState, SettingName},
};

use super::{
    blockers::has_room_for, captions::is_captions_job, ladder::missing_renditions, worker::Lane,
};
use crate::packaging::presentation::Presentation;

/// Assets that are looked at between two pauses.
const SCAN_ASSETS: u32 = 20;
const SCAN_PAUSE: Duration = Duration::from_millis(50);
const IDLE_PAUSE: Duration = Duration::from_secs(1);
const PROBE_PAUSE: Duration = Duration::from_millis(400);
/// Leaves room for the jobs of `vsctl track add`.
const WAITING_JOBS_MAX: usize = 10;

/// Few, so that the renditions of a new upload do not wait for an old library.
const OPEN_PROBES_MAX: usize = 2;
/// So many jobs for transcripts may wait at once, and as many for screen text.
const WAITING_RECOGNITIONS_MAX: usize = 2;

/// What a planner opens jobs for. Each has its own, because it waits while its jobs do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Planned {
    Renditions,
    Probes,
    Captions,
    Transcripts,
    ScreenText,
}

/// When a probe is opened again, if its job has failed by then.
#[derive(Clone, Copy, Debug)]
struct ProbeRetry {
    at: Duration,
    /// The backoff, which doubles with each retry.
    delay: Duration,
}

/// Looks at each asset once, and again later if it could not be planned. Never returns.
pub async fn keep_planning(node: &impl NodeHost, planned: Planned) {
    let work = match planned {
        Planned::Renditions => BackgroundWork::PlanRenditions,
        Planned::Probes => BackgroundWork::PlanProbes,
        Planned::Captions => BackgroundWork::PlanCaptions,
        Planned::Transcripts => BackgroundWork::PlanTranscripts,
        Planned::ScreenText => BackgroundWork::PlanScreenText,
    };

    let mut last_seen = None;
    let mut later = VecDeque::new();
    let mut opened_probes = BTreeMap::new();
    loop {
        // After an error of the database the same page is read again in the next round.
        let new = node.local_state().view().assets(last_seen, SCAN_ASSETS);
        let new = new.unwrap_or_else(|error| {
            work.report(node, error);
            Vec::new()
        });
        last_seen = new.last().map(|asset| asset.id).or(last_seen);

        let again: Vec<_> = later.drain(..later.len().min(SCAN_ASSETS as usize)).collect();
        for asset in again.into_iter().chain(new.iter().map(|asset| asset.id)) {
            // After an error, too, the asset is tried again later.
            let is_planned = match planned {
                Planned::Renditions => plan_renditions(node, asset).await,
                Planned::Probes => plan_probe(node, asset, &mut opened_probes).await,
                Planned::Captions => plan_captions(node, asset).await,
                Planned::Transcripts => plan_transcript(node, asset).await,
                Planned::ScreenText => plan_screen_text(node, asset).await,
            };
            let is_planned = is_planned.unwrap_or_else(|error| {
                work.report(node, error);
                false
            });
            if !is_planned {
                later.push_back(asset);
            }
        }

        if new.is_empty() {
            node.idle(IDLE_PAUSE).await;
        } else {
            node.sleep(SCAN_PAUSE).await;
        }
    }
}

/// Returns whether nothing is left to plan for the asset.
async fn plan_renditions(node: &impl NodeHost, id: AssetId) -> Result<bool, Unavailable> {
    // The block ends the view of the database before anything is awaited.
    let renditions = {
        let state = node.local_state();
        let view = state.view();
        let asset = view
            .asset(id)?
            .filter(|asset| asset.state != AssetState::Dead && !asset.has_automatic_job);
        let Some(asset) = asset else { return Ok(true) };

        if !is_in_use(&view, &asset)? {
            return Ok(false);
        }

        if !is_made_in_background(&view, &asset)? {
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

    while waiting_jobs(node)? >= WAITING_JOBS_MAX {
        node.sleep(IDLE_PAUSE).await;
    }

    let request = Command::EncodeRequest { asset: id, renditions, is_automatic: true };
    let response = node.propose(request).await?;
    Ok(response.into_result().is_ok())
}

/// Returns whether nothing is left to plan for the asset.
async fn plan_probe(
    node: &impl NodeHost,
    id: AssetId,
    opened: &mut BTreeMap<AssetId, ProbeRetry>,
) -> Result<bool, Unavailable> {
    let retry = opened.get(&id).copied();
    loop {
        // The asset is read again after each pause, because another worker may have probed it.
        {
            let state = node.local_state();
            let view = state.view();
            let asset = view.asset(id)?.filter(|asset| asset.state != AssetState::Dead);
            let Some(asset) = asset.filter(may_need_probe) else {
                opened.remove(&id);
                return Ok(true);
            };
            if retry.is_some_and(|retry| node.now() < retry.at) {
                return Ok(false);
            }
            if !is_in_use(&view, &asset)? || asset.damaged {
                return Ok(false);
            }
            if !asset.needs_probe() && !can_correct(node, &view, &asset)? {
                return Ok(false);
            }

            let mut probes = view.jobs(None, PAGE_ITEMS_MAX)?;
            probes.retain(|job| job.kind == JobKind::Probe);
            if probes.iter().any(|job| job.asset == Some(id) && job.state == JobState::Cancelled) {
                return Ok(true);
            }
            if probes.iter().filter(|job| !job.state.is_over()).count() < OPEN_PROBES_MAX {
                break;
            }
        }
        node.sleep(PROBE_PAUSE).await;
    }

    let response =
        node.propose(Command::ReprocessRequest { asset: id, is_automatic: true }).await?;
    if response.into_result().is_ok() {
        let delay = retry.map_or(node.timing().probe_retry, |retry| 2 * retry.delay);
        opened.insert(id, ProbeRetry { at: node.now() + delay, delay });
    }
    Ok(false)
}

/// Whether an asset needs a probe job, or may once it is finished or checked.
fn may_need_probe(asset: &AssetRecord) -> bool {
    let may_need_correction =
        asset.original().is_some() && (asset.needs_check() || asset.has_mismatch());
    !asset.is_finished() || asset.needs_probe() || may_need_correction
}

/// Whether an asset has failed its check, and its tracks can be made again without being asked.
fn can_correct(
    node: &impl NodeHost,
    view: &View<'_>,
    asset: &AssetRecord,
) -> Result<bool, Unavailable> {
    if !asset.has_mismatch() || asset.tier().is_some() {
        return Ok(false);
    }

    // An original that was derived from the old tracks is stored beside the new ones.
    let layout = node.layouts().current(view)?;
    let bytes = asset.bytes.saturating_mul(2);
    Ok(layout.is_some_and(|layout| has_room_for(&node.cluster_view(), &layout, bytes)))
}

/// Returns whether nothing is left to plan for the asset.
async fn plan_captions(node: &impl NodeHost, id: AssetId) -> Result<bool, Unavailable> {
    {
        let state = node.local_state();
        let view = state.view();
        let Some(asset) = view.asset(id)? else { return Ok(true) };
        if asset.state == AssetState::Dead || (asset.is_finished() && !asset.wants_captions()) {
            return Ok(true);
        }
        if !is_in_use(&view, &asset)? {
            return Ok(false);
        }
    }
    if waiting_jobs(node)? >= WAITING_JOBS_MAX {
        return Ok(false);
    }

    let renditions = vec![CAPTIONS_JOB.to_owned()];
    let response =
        node.propose(Command::EncodeRequest { asset: id, renditions, is_automatic: false }).await?;
    Ok(response.into_result().is_ok())
}

/// Returns whether nothing is left to plan for the asset.
async fn plan_transcript(node: &impl NodeHost, id: AssetId) -> Result<bool, Unavailable> {
    {
        let state = node.local_state();
        let view = state.view();
        let asset = view
            .asset(id)?
            .filter(|asset| asset.state != AssetState::Dead && asset.wants_transcript);
        let Some(asset) = asset else { return Ok(true) };
        if !is_in_use(&view, &asset)? || view.setting(SettingName::TranscriptsAuto)? == 0 {
            return Ok(false);
        }

        let is_full_subtitles = |track: &Track| {
            track.kind == TrackKind::Subtitle
                && !track.has_flag(TrackFlag::Forced)
                && !track.is_screen_text()
        };
        let has_audio = asset.tracks.iter().any(|track| track.kind == TrackKind::Audio);
        if !has_audio || asset.tracks.iter().any(is_full_subtitles) {
            return Ok(true);
        }
        if !may_recognise(&view, &asset, Lane::Transcripts)? {
            return Ok(false);
        }
    }

    // It is not the asset's one automatic job, which is for its renditions.
    let renditions = vec![Transcript::default().to_string()];
    let response =
        node.propose(Command::EncodeRequest { asset: id, renditions, is_automatic: false }).await?;
    Ok(response.into_result().is_ok())
}

/// Returns whether nothing is left to plan for the asset.
async fn plan_screen_text(node: &impl NodeHost, id: AssetId) -> Result<bool, Unavailable> {
    {
        let state = node.local_state();
        let view = state.view();
        let asset = view.asset(id)?.filter(|asset| asset.state != AssetState::Dead);
        let Some(asset) = asset.filter(|asset| asset.wants_screen_text) else { return Ok(true) };
        if asset.is_finished() && asset.video_track().is_none() {
            return Ok(true);
        }

        let is_on = view.setting(SettingName::ScreenTextAuto)? == 1;
        let is_due = is_on && is_in_use(&view, &asset)? && asset.tier().is_none();
        if !is_due || !may_recognise(&view, &asset, Lane::ScreenText)? {
            return Ok(false);
        }
    }

    let renditions = vec![SCREEN_TEXT.to_owned()];
    let response =
        node.propose(Command::EncodeRequest { asset: id, renditions, is_automatic: false }).await?;
    Ok(response.into_result().is_ok())
}

/// Whether a job of a slow lane may be opened. What browsers need comes first, because a video takes one new track at a time.
fn may_recognise(view: &View<'_>, asset: &AssetRecord, lane: Lane) -> Result<bool, Unavailable> {
    let Some(presentation) = Presentation::load(view, asset)? else { return Ok(false) };
    let awaits_renditions = !asset.has_automatic_job
        && is_made_in_background(view, asset)?
        && !missing_renditions(&presentation, Vec::new()).is_empty();

    let jobs = view.jobs(None, PAGE_ITEMS_MAX)?;
    let awaits_captions = asset.wants_captions()
        || jobs
            .iter()
            .any(|job| job.asset == Some(asset.id) && is_captions_job(job) && !job.state.is_over());
    let waiting = jobs.iter().filter(|job| job.state == JobState::Waiting && Lane::of(job) == lane);

    Ok(!awaits_renditions && !awaits_captions && waiting.count() < WAITING_RECOGNITIONS_MAX)
}

/// Whether the asset gets a job for its renditions. Otherwise only what is watched is made.
fn is_made_in_background(view: &View<'_>, asset: &AssetRecord) -> Result<bool, Unavailable> {
    Ok(view.setting(SettingName::RenditionsBackground)? == 1
        || !asset.options.renditions.is_empty())
}

/// Whether the asset is finished, and one of its videos is not in the trash.
fn is_in_use(view: &View<'_>, asset: &AssetRecord) -> Result<bool, Unavailable> {
    let videos = view.videos_of(asset.id, PAGE_ITEMS_MAX)?;
    Ok(asset.is_finished() && videos.iter().any(|video| video.trashed.is_none()))
}

/// How many jobs for renditions are waiting or paused.
fn waiting_jobs(node: &impl NodeHost) -> Result<usize, Unavailable> {
    let jobs = node.local_state().view().jobs(None, PAGE_ITEMS_MAX)?;
    let is_held = |state| matches!(state, JobState::Waiting | JobState::Paused);
    Ok(jobs
        .iter()
        .filter(|job| {
            job.kind == JobKind::Encode && Lane::of(job) == Lane::Media && is_held(job.state)
        })
        .count())
}
