//! The jobs that one worker does alone, under a lease on the whole asset: it makes a track of a
//! [complete rendition](super::renditions), of closed captions, of a transcript or of screen text, or makes
//! [all tracks anew](super::reprocess).

use std::{collections::BTreeMap, time::Duration};

use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, JobId},
    limit::PAGE_ITEMS_MAX,
};
use vsd_core_cluster::cluster::{BackgroundWork, MetaState, NodeHost};
use vsd_core_state::meta::{
    Command, TableError,
    apply::would_accept,
    table::{JobKind, JobRecord},
};

use super::{
    blockers::{is_short_of_space, waits_for_tier},
    captions::{extract_captions, is_captions_job},
    encoder::Encoder,
    new_track::{NewTrack, OneTrack},
    renditions::finish,
    reprocess::{Attempts, Originals, reprocess},
    screen_text::{ScreenReader, is_screen_text_job, read_screen},
    transcript::{Transcriber, transcribe, transcript_of},
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A job fails after this many failures in a row on one worker.
const ATTEMPTS_MAX: u32 = 3;

/// Recognising speech or text can take hours, and a rendition that somebody waits for must not queue behind it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lane {
    Media,
    Transcripts,
    ScreenText,
}

impl Lane {
    pub(super) fn of(job: &JobRecord) -> Self {
        if transcript_of(job).is_some() {
            Self::Transcripts
        } else if is_screen_text_job(job) {
            Self::ScreenText
        } else {
            Self::Media
        }
    }
}

/// Does the jobs of one lane, one at a time. Never returns. `on_failure` is told of each failed
/// attempt.
pub async fn keep_encoding(
    lane: Lane,
    node: &impl NodeHost,
    encoder: &impl Encoder,
    originals: &impl Originals,
    transcriber: &impl Transcriber,
    screen_reader: &impl ScreenReader,
    on_failure: impl Fn(JobId, &Failure) + Send,
) {
    let host = OneTrack(node);
    let mut failures = BTreeMap::new();
    loop {
        node.idle(POLL_INTERVAL).await;
        let has_program = match lane {
            Lane::Media => true,
            Lane::Transcripts => transcriber.is_installed(),
            Lane::ScreenText => screen_reader.is_installed(),
        };
        if !has_program {
            continue;
        }

        let next = next_job(node, lane).unwrap_or_else(|error| {
            BackgroundWork::Encode.report(node, error);
            None
        });
        let Some((asset, job)) = next else { continue };

        // A node without ffmpeg leaves the jobs to others.
        if let Err(failure) = encoder.version().await {
            BackgroundWork::Encode.report(node, failure);
            node.sleep(node.timing().encode_retry).await;
            continue;
        }

        let new = match NewTrack::begin(&host, asset, Some(job.id)).await {
            Ok(new) => new,
            // Another worker has taken the job first, or the job or its video is gone.
            Err(failure) if matches!(failure.code, ErrorCode::Conflict | ErrorCode::NotFound) => {
                continue;
            }
            Err(failure) => {
                BackgroundWork::Encode.report(node, failure);
                continue;
            }
        };

        let mut attempts: Attempts = failures.remove(&job.id).unwrap_or_default();
        let done = if let Some(transcript) = transcript_of(&job) {
            new.commit(Box::pin(transcribe(&new, &transcript, encoder, transcriber))).await
        } else if is_screen_text_job(&job) {
            new.commit(Box::pin(read_screen(&new, screen_reader))).await
        } else if is_captions_job(&job) {
            new.commit(Box::pin(extract_captions(&new, encoder, originals))).await
        } else if job.kind == JobKind::Encode {
            new.commit(Box::pin(finish::write_track(&new, &job))).await
        } else {
            Box::pin(reprocess(&new, job.kind, originals, &mut attempts)).await
        };
        let Err(failure) = done else { continue };

        // A fenced attempt has lost its lease, which is no failure of the job.
        if failure.code == ErrorCode::Fenced {
            new.abort(None).await;
            continue;
        }

        on_failure(job.id, &failure);
        // A tier that is away is no fault of the job.
        if failure.code != ErrorCode::OtherServer {
            attempts.failed += 1;
        }
        if attempts.failed >= ATTEMPTS_MAX || failure.code == ErrorCode::MediaRejected {
            new.abort(Some(failure.to_string())).await;
        } else {
            failures.insert(job.id, attempts);
            new.abort(None).await;
            node.sleep(node.timing().encode_retry).await;
        }
    }
}

/// The oldest job that this node could begin. None also while a disk is too full.
fn next_job(node: &impl NodeHost, lane: Lane) -> Result<Option<(AssetId, JobRecord)>, TableError> {
    if is_short_of_space(node)? {
        return Ok(None);
    }

    let state = node.local_state();
    let view = state.view();
    for job in view.jobs(None, PAGE_ITEMS_MAX)? {
        if !job.kind.is_for_workers() || job.state.is_over() || Lane::of(&job) != lane {
            continue;
        }
        let Some(asset) = view.asset(job.asset.unwrap_or_default())? else { continue };

        let is_rendition =
            job.kind == JobKind::Encode && lane == Lane::Media && !is_captions_job(&job);
        let awaits_pieces = is_rendition && !finish::is_due(&asset, &job);
        let begin =
            Command::TrackBegin { asset: asset.id, node: node.node_id(), job: Some(job.id) };
        if !awaits_pieces && would_accept(&view, begin) && !waits_for_tier(&view, &asset)? {
            return Ok(Some((asset.id, job)));
        }
    }
    Ok(None)
}
