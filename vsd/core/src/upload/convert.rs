//! Makes all tracks of a file: in one pass, and in further ones for those that fail.
//!
//! A track that cannot be copied is trimmed or transcoded in the next pass. If ffmpeg itself fails, the tracks of its pass
//! are halved until the one that causes it is alone.

use std::time::Duration;

use vs_core::{error::Failure, manifest::TrackKind};

use super::{
    cutter::TrackError,
    host::{ProcessError, UploadEvent, UploadHost, unless_cancelled},
    pass::{MadeTrack, PassError, run_pass},
    track_plan::{MediaPlan, TrackPlan},
    writer::TrackWriter,
};
use crate::cluster::io::NodeHost;

/// How often a killed ffmpeg is started again, and after which pause. After that the file counts as the reason.
const RESTARTS_MAX: u32 = 2;
const RESTART_DELAY: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(crate) enum Interruption {
    /// Storing failed or processing stops. The file may be fine.
    Failed(Failure),
    /// A track that is made again has committed parts under this ballot.
    NewBallot,
}

/// The progress of a file. It lasts over all attempts of this node.
#[derive(Debug)]
pub(crate) struct Conversion {
    pub(crate) media: MediaPlan,
    /// The tracks of each pass that is left. The last one is next.
    passes: Vec<Vec<TrackPlan>>,
    restarts: u32,
    pub(crate) made: Vec<MadeTrack>,
    /// Streams that did not become a track, and why.
    pub(crate) lost: Vec<(TrackPlan, String)>,
    pub(crate) had_read_errors: bool,
}

impl Conversion {
    pub(crate) fn new(media: MediaPlan) -> Self {
        Self {
            passes: vec![media.tracks.clone()],
            media,
            restarts: 0,
            made: Vec::new(),
            lost: Vec::new(),
            had_read_errors: false,
        }
    }

    /// Runs the passes that are left, until each track is made or lost.
    pub(crate) async fn run<W: UploadHost>(
        &mut self,
        writer: &TrackWriter<'_, W>,
        file_bytes: u64,
    ) -> Result<(), Interruption> {
        let host = writer.host;
        while let Some(mut tracks) =
            self.passes.last().filter(|_| !self.has_lost_picture()).cloned()
        {
            if tracks.iter().any(|plan| writer.has_committed(&plan.track.name)) {
                return Err(Interruption::NewBallot);
            }
            let next = match run_pass(writer, &self.media, &tracks, file_bytes).await {
                Ok(pass) => {
                    self.made.extend(pass.made);
                    self.had_read_errors |= pass.had_read_errors;
                    vec![self.fall_back(host, pass.failed)]
                }
                Err(
                    PassError::Interrupted(failure)
                    | PassError::Process(ProcessError::NotRunnable(failure)),
                ) => {
                    self.restarts = 0;
                    return Err(Interruption::Failed(failure));
                }
                Err(PassError::Process(ProcessError::Killed(why)))
                    if self.restarts < RESTARTS_MAX =>
                {
                    self.restarts += 1;
                    host.on_event(UploadEvent::ProcessKilled { why: &why });
                    unless_cancelled(host, host.node().sleep(RESTART_DELAY))
                        .await
                        .map_err(Interruption::Failed)?;
                    continue;
                }
                Err(PassError::Process(ProcessError::TimedOut(why))) => {
                    // only a transcoded picture takes that long
                    let slowest = tracks
                        .iter()
                        .rposition(TrackPlan::decodes_video)
                        .map_or(0..tracks.len(), |at| at..at + 1);
                    self.fall_back(
                        host,
                        tracks.drain(slowest).map(|plan| (plan, TrackError::Unusable(why.clone()))),
                    );
                    vec![tracks]
                }
                Err(PassError::ClockJump) => {
                    self.media.keeps_gaps = false;
                    continue;
                }
                Err(PassError::Process(_)) if tracks.len() > 1 => {
                    vec![tracks.split_off(tracks.len() / 2), tracks]
                }
                Err(PassError::Process(ProcessError::Failed(why) | ProcessError::Killed(why))) => {
                    vec![
                        self.fall_back(
                            host,
                            tracks.pop().map(|plan| (plan, TrackError::Failed(why))),
                        ),
                    ]
                }
            };
            self.passes.pop();
            self.passes.extend(next.into_iter().filter(|tracks| !tracks.is_empty()));
            host.on_event(UploadEvent::TracksFinished(self.made.len() + self.lost.len()));
        }
        self.made.sort_by_key(|made| (made.track.kind == TrackKind::Poster, made.stream));
        Ok(())
    }

    /// Whether the upload fails, whatever becomes of the other tracks.
    fn has_lost_picture(&self) -> bool {
        let is_video = |plan: &&TrackPlan| plan.track.kind == TrackKind::Video;
        self.lost.iter().map(|(plan, _)| plan).filter(is_video).count()
            >= self.media.tracks.iter().filter(is_video).count().max(1)
    }

    /// The next way to make each of these tracks. Those without one are lost.
    fn fall_back(
        &mut self,
        host: &impl UploadHost,
        failed: impl IntoIterator<Item = (TrackPlan, TrackError)>,
    ) -> Vec<TrackPlan> {
        let mut again = Vec::new();
        for (plan, error) in failed {
            let (track, why) = (&plan.track.name, error.to_string());
            let next = plan.clone().fallback(error == TrackError::HiddenStart);
            if let Some(next) = next.filter(|_| !matches!(error, TrackError::Unusable(_))) {
                host.on_event(UploadEvent::Fallback { track, why: &why, means: next.mode });
                if let Some(note) = next.note() {
                    self.media.set_note(next.stream, &format!("{note}: {why}"));
                }
                again.push(next);
            } else {
                host.on_event(UploadEvent::TrackSkipped { track, why: &why });
                self.lost.push((plan, why));
            }
        }
        again
    }
}
