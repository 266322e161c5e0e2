//! Runs a [`Remuxer`] on the file of a host, in the place of ffmpeg.

use std::{collections::VecDeque, ops::Range};

use bytes::Bytes;

use super::{
    host::{MediaHost, ProcessError, Program},
    remux::{
        remuxer::{Remuxer, TrackBytes},
        timeline::plan_timelines,
        unusual::Unusual,
    },
    track_plan::{MediaPlan, TrackPlan},
};

/// A pass that copies the samples which the table of its file lists. It fails with
/// [`ProcessError::Failed`] if the file turns out to be unusual.
#[derive(Debug)]
pub(super) struct RemuxProgram<'a, W> {
    host: &'a W,
    remuxer: Remuxer,
    ready: VecDeque<TrackBytes>,
}

impl From<Unusual> for ProcessError {
    fn from(why: Unusual) -> Self {
        Self::Failed(why.0)
    }
}

impl<'a, W: MediaHost> RemuxProgram<'a, W> {
    pub(super) fn start(
        host: &'a W,
        media: &MediaPlan,
        tracks: &[TrackPlan],
        file_bytes: u64,
    ) -> Result<Self, ProcessError> {
        let table = media.samples.as_ref().ok_or(Unusual::from("its samples are not listed"))?;
        let remuxer = Remuxer::new(plan_timelines(table, media, tracks, file_bytes)?);
        Ok(Self { host, remuxer, ready: VecDeque::new() })
    }
}

impl<W: MediaHost> Program for RemuxProgram<'_, W> {
    async fn read(&mut self) -> Result<Option<TrackBytes>, ProcessError> {
        if self.ready.is_empty()
            && let Some(run) = self.remuxer.next_run()
        {
            let bytes = read(self.host, run.range.clone()).await?;
            self.ready = self.remuxer.push(&run, &bytes)?.into();
        }
        Ok(self.ready.pop_front())
    }

    async fn wait(&mut self) -> Result<bool, ProcessError> {
        Ok(false)
    }

    async fn kill(self) {}
}

async fn read(host: &impl MediaHost, range: Range<u64>) -> Result<Bytes, ProcessError> {
    let bytes = usize::try_from(range.end - range.start).unwrap_or(usize::MAX);
    host.read_file(range.start, bytes).await.map_err(ProcessError::NotRunnable)
}
