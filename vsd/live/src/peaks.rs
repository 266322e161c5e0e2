//! Keeps the most viewers that each stream has had at one time.

use std::time::Duration;

use vsd_core_state::meta::{
    Command, StreamCommand,
    table::streams::{StreamRecord, StreamState},
};

use crate::service::LiveService;

/// A viewer counts for ten seconds after leaving, so no peak falls between two looks.
const INTERVAL: Duration = Duration::from_secs(4);

impl LiveService {
    /// Runs for ever. Every node knows the viewers of all, so only the leader writes them down.
    pub(crate) async fn note_peaks(&self) {
        let meta = &self.hub.meta;
        loop {
            meta.poller().sleep(INTERVAL).await;
            if meta.leader_term().is_none() {
                continue;
            }

            let streams = meta.local().view().open_streams().unwrap_or_default();
            for stream in &streams {
                self.note_peak(stream).await;
            }
        }
    }

    /// Records a live stream's viewer count if it is a new peak. Viewers who wait for a scheduled
    /// stream do not count.
    pub(crate) async fn note_peak(&self, stream: &StreamRecord) {
        let meta = &self.hub.meta;
        let viewers = self.viewers_of(stream);
        if stream.state() != StreamState::Live || viewers <= stream.peak_viewers {
            return;
        }

        let note = Command::stream(stream.video, StreamCommand::NotePeak { viewers });
        if let Err(error) = meta.propose(note).await {
            tracing::debug!(video = %stream.video, %error, "cannot save the peak viewer count");
        }
    }
}
