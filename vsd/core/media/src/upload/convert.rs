//! Makes all tracks of a file: in one pass, and in further ones for those that fail.
//!
//! A track that cannot be copied, or that fails its [check](super::check), is trimmed or transcoded in the next pass. If
//! ffmpeg itself fails, the tracks of its pass are halved until the one that causes it is alone.
//!
//! A kill says nothing about the file, so it costs no single track. The first kill interrupts the
//! conversion, and the second abandons it as a whole.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use futures::FutureExt;
use vs_core::{
    error::Failure,
    manifest::{Track, TrackKind},
};
use vsd_core_cluster::cluster::NodeHost;
use vsd_core_state::meta::table::{Mismatch, SourceInfo};

use super::{
    check::source::{Suspects, read_index},
    cutter::TrackError,
    edit_list::EditList,
    excerpt::ExcerptError,
    find_trim::find_trim,
    host::{MediaHost, ProcessError, ProcessingStage, UploadEvent, unless_cancelled},
    pass::{FinishedTrack, PassError, PassOutcome, TrackMaker, run_pass},
    remux::timeline::may_be_ordinary,
    track_plan::{MediaPlan, OUT_OF_SYNC, Purpose, TrackPlan},
    unplayable::Unplayable,
    writer::TrackWriter,
};

/// How often a crashed ffmpeg is started again, and after which pause. After that the file counts as
/// the reason.
const RESTARTS_MAX: u32 = 2;
const RESTART_DELAY: Duration = Duration::from_secs(1);

/// Why a conversion stopped before all its passes had run.
#[derive(Debug)]
pub(crate) enum Interruption {
    /// Storing failed or processing stops. The file may be fine.
    Failed(Failure),
    /// A track that is made again has committed parts under this ballot.
    NewBallot,
    /// ffmpeg was killed for the first time. The conversion may be run again with more memory.
    Killed(String),
}

/// How far a conversion runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Until {
    End,
    /// Stop before a pass that transcodes video. That pass may take hours, during which the file
    /// should not be in only one spool.
    VideoIsTranscoded,
}

/// The progress of a file. It lasts over all attempts of this node.
#[derive(Debug)]
pub(crate) struct Conversion {
    pub(crate) media: MediaPlan,
    /// The tracks of each pass that is left. The last one is next.
    passes: Vec<Vec<TrackPlan>>,
    is_source_checked: bool,
    /// The streams that have failed their check.
    pub(crate) mismatches: BTreeMap<usize, Mismatch>,
    /// The audio streams with a gap that ffmpeg has failed to fill.
    pub(crate) unfilled_streams: BTreeSet<usize>,
    restarts: u32,
    was_killed: bool,
    /// Why no track is made, after ffmpeg was killed twice.
    abandoned: Option<Unplayable>,
    pub(crate) made: Vec<FinishedTrack>,
    /// Streams that did not become a track, and why.
    pub(crate) lost: Vec<(TrackPlan, String)>,
    /// Streams of which an edit list hides frames.
    pub(crate) cut_streams: Vec<usize>,
    pub(crate) had_read_errors: bool,
    /// ffmpeg has crashed, or took too long, in some pass.
    pub(crate) was_stopped: bool,
}

impl Conversion {
    pub(crate) fn new(media: MediaPlan) -> Self {
        Self::of_some(media.tracks.clone(), media)
    }

    /// A conversion that makes only these tracks of the file.
    pub(crate) fn of_some(tracks: Vec<TrackPlan>, media: MediaPlan) -> Self {
        Self {
            passes: if tracks.is_empty() { Vec::new() } else { vec![tracks] },
            media,
            is_source_checked: false,
            mismatches: BTreeMap::new(),
            unfilled_streams: BTreeSet::new(),
            restarts: 0,
            was_killed: false,
            abandoned: None,
            made: Vec::new(),
            lost: Vec::new(),
            cut_streams: Vec::new(),
            had_read_errors: false,
            was_stopped: false,
        }
    }

    /// Tells the host that the passes begin.
    pub(crate) fn report_start<W: MediaHost>(&self, writer: &TrackWriter<'_, W>) {
        writer.report_stage(ProcessingStage::Segmenting {
            duration_ms: self.media.source.duration_us / 1_000,
            tracks: self.media.tracks.len(),
        });
    }

    /// The tracks that the passes which are left are to make, in the order of the plan.
    pub(crate) fn planned_tracks(&self) -> Vec<Track> {
        let mut plans: Vec<_> = self.passes.iter().flatten().collect();
        plans.sort_by_key(|plan| self.media.place_of(plan.stream));
        plans.into_iter().map(|plan| plan.track.clone()).collect()
    }

    /// Runs the passes that are left, until each track is made or lost.
    pub(crate) async fn run<W: MediaHost>(
        &mut self,
        writer: &TrackWriter<'_, W>,
        file_bytes: u64,
        until: Until,
    ) -> Result<(), Interruption> {
        let host = writer.host;
        match self.check_source(host, file_bytes).boxed().await {
            Err(Interruption::Killed(why)) => return self.on_killed(why),
            checked => checked?,
        }

        self.run_passes(writer, file_bytes, until).await?;

        // The order of the plan says which video plays.
        let media = &self.media;
        self.made.sort_by_key(|made| {
            (made.track.kind == TrackKind::Poster, media.place_of(made.stream))
        });
        Ok(())
    }

    /// Checks once what only the file can tell about the streams that are to be copied.
    async fn check_source(
        &mut self,
        host: &impl MediaHost,
        file_bytes: u64,
    ) -> Result<(), Interruption> {
        if self.is_source_checked {
            return Ok(());
        }

        let copied = self.passes.iter().flatten().filter(|plan| plan.is_copied());
        let streams = Vec::from_iter(copied.map(|plan| plan.stream));
        let finding =
            unless_cancelled(host, Suspects::find(host, &self.media, file_bytes, &streams));
        let suspects = finding.await.flatten().map_err(Interruption::Failed)?;

        let found = match suspects.check(host).await {
            Ok(found) => found,
            Err(error) => {
                self.reason_to_transcode(error)?;
                suspects.unchecked()
            }
        };
        self.correct(host, &found);

        if !self.mismatches.is_empty() && self.media.is_container(&["mov"]) {
            let moov = unless_cancelled(host, read_index(host, file_bytes)).await;
            self.take_over_edits(&moov.flatten().map_err(Interruption::Failed)?);
        }
        self.is_source_checked = true;
        Ok(())
    }

    /// Moves the corrected tracks whose [edits](super::edit_list) ffmpeg would get wrong into a pass of their own.
    fn take_over_edits(&mut self, moov: &[u8]) {
        let mut edited = Vec::new();
        for pass in &mut self.passes {
            for plan in pass.iter_mut() {
                if self.mismatches.contains_key(&plan.stream) && plan.absorbs.is_none() {
                    plan.edits = EditList::of_joined(moov, plan.stream);
                }
            }
            edited.extend(pass.extract_if(.., |plan| plan.edits.is_some()));
        }

        self.passes.push(edited);
        self.passes.retain(|pass| !pass.is_empty());
    }

    /// Has the passes that are left transcode these streams.
    pub(crate) fn correct(&mut self, host: &impl MediaHost, found: &BTreeMap<usize, Mismatch>) {
        let mut passes = std::mem::take(&mut self.passes);
        for plan in passes.iter_mut().flatten() {
            if let Some(mismatch) = found.get(&plan.stream) {
                *plan = self.corrected(host, plan.clone(), *mismatch);
            }
        }
        self.passes = passes;
    }

    fn corrected(
        &mut self,
        host: &impl MediaHost,
        plan: TrackPlan,
        mismatch: Mismatch,
    ) -> TrackPlan {
        self.mismatches.insert(plan.stream, mismatch);
        let mut corrected = plan.corrected(mismatch);
        if self.unfilled_streams.contains(&corrected.stream) {
            corrected.purpose = Purpose::PlaybackWithGaps;
        }
        self.announce_fallback(host, &corrected, mismatch.reason());
        corrected
    }

    async fn run_passes<W: MediaHost>(
        &mut self,
        writer: &TrackWriter<'_, W>,
        file_bytes: u64,
        until: Until,
    ) -> Result<(), Interruption> {
        let host = writer.host;
        while !self.has_lost_all_video()
            && let Some(mut tracks) = self.passes.last().cloned()
        {
            if until == Until::VideoIsTranscoded && self.transcodes_video() {
                return Ok(());
            }
            if tracks.iter().any(|plan| writer.has_committed(&plan.track.name)) {
                return Err(Interruption::NewBallot);
            }

            if let Some(at) = tracks.iter().position(TrackPlan::needs_trim) {
                tracks[at] = match self.with_trim(host, tracks[at].clone()).boxed().await {
                    Err(Interruption::Killed(why)) => return self.on_killed(why),
                    trimmed => trimmed?,
                };
                self.passes.pop();
                self.passes.push(tracks);
                continue;
            }

            let maker = self.maker_of(&tracks);

            // `next` are the passes that take the place of this one.
            let next = match run_pass(writer, maker, &self.media, &tracks, file_bytes).await {
                Ok(pass) => vec![self.take_outcome(host, maker, pass)],
                Err(PassError::Process(ProcessError::Failed(why)))
                    if maker == TrackMaker::Remuxer =>
                {
                    self.leave_to_ffmpeg(host, &why);
                    continue;
                }
                Err(
                    PassError::Interrupted(failure)
                    | PassError::Process(ProcessError::NotRunnable(failure)),
                ) => {
                    self.restarts = 0;
                    return Err(Interruption::Failed(failure));
                }
                Err(PassError::Process(ProcessError::Killed(why))) => return self.on_killed(why),
                Err(PassError::Process(ProcessError::Crashed(why)))
                    if self.restarts < RESTARTS_MAX =>
                {
                    self.restarts += 1;
                    self.was_stopped = true;
                    host.on_event(UploadEvent::ProcessKilled { why: &why });
                    unless_cancelled(host, host.node().sleep(RESTART_DELAY))
                        .await
                        .map_err(Interruption::Failed)?;
                    continue;
                }
                Err(PassError::Process(ProcessError::TimedOut(why))) => {
                    self.was_stopped = true;

                    // Only transcoding video takes that long, so the last such track is given up.
                    // Without one, all tracks of the pass are.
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
                Err(PassError::Process(ProcessError::Failed(why) | ProcessError::Crashed(why))) => {
                    let failed = tracks.pop().map(|plan| (plan, TrackError::Failed(why)));
                    vec![self.fall_back(host, failed)]
                }
            };

            self.passes.pop();
            self.passes.extend(next.into_iter().filter(|tracks| !tracks.is_empty()));
            host.on_event(UploadEvent::TracksFinished(self.made.len() + self.lost.len()));
        }
        Ok(())
    }

    fn maker_of(&self, tracks: &[TrackPlan]) -> TrackMaker {
        if self.media.samples.is_some() && may_be_ordinary(&self.media, tracks) {
            TrackMaker::Remuxer
        } else {
            TrackMaker::Ffmpeg
        }
    }

    /// Keeps the tracks that a pass has made, and returns those that need another pass.
    fn take_outcome(
        &mut self,
        host: &impl MediaHost,
        maker: TrackMaker,
        pass: PassOutcome,
    ) -> Vec<TrackPlan> {
        self.made.extend(pass.made);
        self.had_read_errors |= pass.had_read_errors;

        if maker == TrackMaker::Remuxer {
            // No track is transcoded unless ffmpeg cannot copy it either.
            let is_fault_of_file = |error: &TrackError| {
                matches!(error, TrackError::HiddenStart | TrackError::Mismatch(_))
            };
            let failure = pass.failed.iter().find(|(_, error)| !is_fault_of_file(error));
            if let Some((_, error)) = failure {
                self.leave_to_ffmpeg(host, &error.to_string());
                return pass.failed.into_iter().map(|(plan, _)| plan).collect();
            }
            host.on_event(UploadEvent::SampleTableUsed);
        }
        self.fall_back(host, pass.failed)
    }

    fn leave_to_ffmpeg(&mut self, host: &impl MediaHost, why: &str) {
        host.on_event(UploadEvent::SampleTableDeclined(why));
        self.media.samples = None;
    }

    fn on_killed(&mut self, why: String) -> Result<(), Interruption> {
        if !self.was_killed {
            self.was_killed = true;
            return Err(Interruption::Killed(why));
        }

        // A video with some of its tracks would look finished, and nobody would reprocess it.
        self.passes.clear();
        self.made.clear();
        self.lost.clear();
        self.abandoned = Some(Unplayable::killed(&why));
        Ok(())
    }

    /// The plan of a video with its trim, or else the one that transcodes it.
    async fn with_trim(
        &mut self,
        host: &impl MediaHost,
        plan: TrackPlan,
    ) -> Result<TrackPlan, Interruption> {
        let why = match find_trim(host, &plan).await {
            Ok(trim) => {
                if let Some(note) = trim.cut.note() {
                    self.media.set_note(plan.stream, &note);
                }
                if !trim.cut.keeps_all() {
                    self.cut_streams.push(plan.stream);
                }
                return Ok(TrackPlan { trim: Some(Arc::new(trim)), ..plan });
            }
            Err(error) => self.reason_to_transcode(error)?,
        };

        let transcoded = plan.transcoded();
        self.announce_fallback(host, &transcoded, &why);
        Ok(transcoded)
    }

    /// Returns why a stream is transcoded after its excerpt has failed, unless the file is not the cause.
    fn reason_to_transcode(&mut self, error: ExcerptError) -> Result<String, Interruption> {
        match error {
            ExcerptError::Interrupted(failure)
            | ExcerptError::Process(ProcessError::NotRunnable(failure)) => {
                Err(Interruption::Failed(failure))
            }
            ExcerptError::Process(ProcessError::Killed(why)) => Err(Interruption::Killed(why)),
            ExcerptError::Unfit(why) | ExcerptError::Process(ProcessError::Failed(why)) => Ok(why),
            ExcerptError::Process(ProcessError::Crashed(why) | ProcessError::TimedOut(why)) => {
                self.was_stopped = true;
                Ok(why)
            }
        }
    }

    /// Whether a pass that is left transcodes video.
    pub(crate) fn transcodes_video(&self) -> bool {
        self.passes.iter().flatten().any(TrackPlan::decodes_video)
    }

    /// Whether what was made can be played: a video needs a video track, and an audio file an audio
    /// track.
    pub(crate) fn has_main_track(&self) -> bool {
        let has_video = self.media.tracks.iter().any(|plan| plan.track.kind == TrackKind::Video);
        let main = if has_video { TrackKind::Video } else { TrackKind::Audio };
        self.made.iter().any(|made| made.track.kind == main)
    }

    /// The tracks that were made, and then these.
    pub(crate) fn tracks_with(&self, sidecars: &[Track]) -> Vec<Track> {
        self.made.iter().map(|made| &made.track).chain(sidecars).cloned().collect()
    }

    /// Why the lost tracks are lost, in one line.
    pub(crate) fn why_lost(&self) -> Unplayable {
        if let Some(why) = &self.abandoned {
            return why.clone();
        }

        let why = |(plan, why): &(TrackPlan, String)| {
            format!("{} {}: {why}", plan.track.kind.as_str(), plan.codec)
        };
        Unplayable::unreadable(self.lost.iter().map(why).collect::<Vec<_>>().join("; "))
    }

    /// What the probe has found, with what making the tracks has revealed.
    pub(crate) fn describe_source(&self) -> SourceInfo {
        let mut plan = self.media.clone();
        for (track, why) in &self.lost {
            plan.leave_out(track.stream, why);
        }

        for made in &self.made {
            if made.is_out_of_sync {
                plan.set_note(made.stream, OUT_OF_SYNC);
            } else if let Some(stream) = plan.source.streams.get_mut(made.stream) {
                stream.corrected = self.mismatches.get(&made.stream).copied();
            }
        }

        if self.has_main_track() {
            let end_us = self.made.iter().map(|made| made.track.duration_us).max();
            plan.note_damage(end_us.unwrap_or(0), self.had_read_errors);
        }

        let video = self.made.iter().find(|made| made.track.kind == TrackKind::Video);
        plan.source.has_new_captions = video.is_some_and(|video| video.has_captions);
        plan.source
    }

    /// Whether every video track is lost. Then the upload fails, whatever becomes of the others.
    fn has_lost_all_video(&self) -> bool {
        let is_video = |plan: &&TrackPlan| plan.track.kind == TrackKind::Video;
        let planned = self.media.tracks.iter().filter(is_video).count();
        let lost = self.lost.iter().map(|(plan, _)| plan).filter(is_video).count();
        lost > 0 && lost >= planned
    }

    /// The next way to make each of these tracks. Those without one are lost.
    fn fall_back(
        &mut self,
        host: &impl MediaHost,
        failed: impl IntoIterator<Item = (TrackPlan, TrackError)>,
    ) -> Vec<TrackPlan> {
        let mut again = Vec::new();
        for (plan, error) in failed {
            if let TrackError::Mismatch(mismatch) = error {
                again.push(self.corrected(host, plan, mismatch));
                continue;
            }

            let track = &plan.track.name;
            let why = error.to_string();
            let next = plan.clone().fallback(error == TrackError::HiddenStart);
            let is_unusable = matches!(error, TrackError::Unusable(_));
            if !is_unusable && let Some(next) = next {
                if next.purpose == Purpose::PlaybackWithGaps {
                    self.unfilled_streams.insert(next.stream);
                }
                self.announce_fallback(host, &next, &why);
                again.push(next);
            } else {
                host.on_event(UploadEvent::TrackSkipped { track, why: &why });
                self.lost.push((plan, why));
            }
        }
        again
    }

    fn announce_fallback(&mut self, host: &impl MediaHost, next: &TrackPlan, why: &str) {
        host.on_event(UploadEvent::Fallback { track: &next.track.name, why, means: next.mode });
        if let Some(note) = next.note() {
            self.media.set_note(next.stream, &format!("{note}: {why}"));
        }
    }
}
