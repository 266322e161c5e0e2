//! Runs one notifier on the leader.

use std::{collections::VecDeque, time::Instant};

use tokio::sync::watch;
use vs_core::error::Failure;
use vsd_base::system::wall_ms;
use vsd_core_state::meta::{
    EventsCommand,
    table::sinks::{NotifierKind, SinkProgress, SinkRecord},
};
use vsd_meta::Meta;

use super::{
    announcements::{Announcement, Change, ChangeDetector, ProblemList},
    channel::Channel,
};

/// While this many messages wait for a server that is down, no further changes are noted.
const WAITING_MAX: usize = 100;
/// After each failure one more list is skipped, up to this many. A mail server locks out a client that
/// repeats a wrong password quickly.
const SKIPPED_LISTS_MAX: u32 = 20;

struct Notifier {
    meta: Meta,
    /// The sink's record, with the progress that was last committed.
    sink: SinkRecord,
    progress: SinkProgress,
    detector: ChangeDetector,
    waiting: VecDeque<Change>,
    called_at: Option<Instant>,
}

/// Acts on each new list of problems. It runs until it is dropped.
pub(crate) async fn run(meta: Meta, sink: SinkRecord, mut lists: watch::Receiver<ProblemList>) {
    let Some(spec) = sink.spec.notifier else { return };
    let mut notifier = Notifier {
        meta,
        progress: sink.progress.clone(),
        detector: ChangeDetector::new(sink.progress.announced.clone()),
        sink,
        waiting: VecDeque::new(),
        called_at: None,
    };

    let mut failures_in_a_row = 0;
    let mut lists_to_skip = 0;
    lists.mark_unchanged();
    while lists.changed().await.is_ok() {
        let list = lists.borrow_and_update().clone();
        if spec.kind != NotifierKind::Heartbeat && notifier.waiting.len() < WAITING_MAX {
            notifier.waiting.extend(notifier.detector.observe(&list));
        }
        if lists_to_skip > 0 {
            lists_to_skip -= 1;
            continue;
        }

        let sent = match spec.kind {
            NotifierKind::Heartbeat => notifier.call_if_due(&list).await,
            NotifierKind::Ntfy | NotifierKind::Mail => {
                notifier.send_waiting(spec.with_titles).await
            }
        };
        if let Err(failure) = &sent {
            tracing::warn!(notifier = notifier.sink.spec.name, %failure, "cannot notify; will retry");
            notifier.progress.note_failure(&failure.to_string(), wall_ms());
            lists_to_skip = SKIPPED_LISTS_MAX.min(failures_in_a_row);
        }
        failures_in_a_row = if sent.is_ok() { 0 } else { failures_in_a_row + 1 };
        notifier.record().await;
    }
}

impl Notifier {
    async fn send_waiting(&mut self, with_titles: bool) -> Result<(), Failure> {
        while let Some(change) = self.waiting.front().cloned() {
            self.send(&change.announcement(with_titles)).await?;
            self.waiting.pop_front();
            change.apply_to(&mut self.progress.announced);
            self.record().await;
        }
        Ok(())
    }

    async fn call_if_due(&mut self, list: &ProblemList) -> Result<(), Failure> {
        let is_due =
            self.called_at.is_none_or(|at| at.elapsed() >= self.meta.timing().heartbeat_call);
        if !list.is_all_well {
            // No call is made that could show that the server is back.
            self.progress.outage = None;
        } else if is_due && list.is_complete {
            self.send(&Announcement::default()).await?;
            self.called_at = Some(Instant::now());
        }
        Ok(())
    }

    async fn send(&mut self, message: &Announcement) -> Result<(), Failure> {
        Channel::open(&self.meta, &self.sink.spec).await?.send(&self.meta, message).await?;
        self.progress.delivered += 1;
        self.progress.outage = None;
        Ok(())
    }

    /// Commits the progress if it has changed. After a failure the next list tries that again.
    async fn record(&mut self) {
        if self.progress == self.sink.progress {
            return;
        }

        let command = EventsCommand::SinkProgressed {
            name: self.sink.spec.name.clone(),
            revision: self.sink.revision,
            progress: self.progress.clone(),
        };
        match self.meta.propose(command.into()).await {
            Ok(_) => self.sink.progress = self.progress.clone(),
            Err(error) => tracing::debug!(%error, "cannot record what a notifier has sent"),
        }
    }
}
