//! The task that advances cluster time and deletes what has expired, while this node leads. On every
//! node it takes a snapshot when the log has grown long.

use vsd_base::{boxed, call::CommandOrigin, poll::next_poll, system::wall_ms};
use vsd_core_state::{
    meta::{Command, CommandEntry, apply::is_housekeeping_due, table::Response},
    raft::timekeeper::TICK_INTERVAL,
};

use crate::raft::{
    clock::{DueTick, LeaderClock},
    log::RaftLog,
    propose::Proposals,
    state::{Raft, StateStore},
    types::MetaError,
};

const STEP: Command = Command::Housekeep { limit: 200 };
/// Steps of housekeeping between two ticks.
const STEPS_MAX: u32 = 20;
/// Bytes of log after which a snapshot is made, however few entries they are: parts are large.
const SNAPSHOT_LOG_BYTES: u64 = 64 << 20;

#[derive(Clone)]
pub(crate) struct Housekeeping {
    pub(crate) raft: Raft,
    pub(crate) clock: LeaderClock,
    pub(crate) log: RaftLog,
    pub(crate) state: StateStore,
    pub(crate) proposals: Proposals,
}

impl Housekeeping {
    #[boxed]
    pub(crate) async fn run(self) {
        let mut snapshot_at_bytes = self.log.written_bytes();
        loop {
            next_poll(TICK_INTERVAL).await;
            self.snapshot_if_log_is_long(&mut snapshot_at_bytes).await;
            if let Err(error) = self.tick().await {
                tracing::debug!(%error, "cannot advance cluster time");
            }
        }
    }

    /// A large state waits for more log, or an import would write it again and again.
    async fn snapshot_if_log_is_long(&self, at_bytes: &mut u64) {
        let written = self.log.written_bytes();
        let grown = written.saturating_sub(*at_bytes);
        if grown >= SNAPSHOT_LOG_BYTES && grown >= self.state.snapshot_bytes() / 2 {
            *at_bytes = written;
            if let Err(error) = self.raft.trigger().snapshot().await {
                tracing::debug!(%error, "cannot take a snapshot");
            }
        }
    }

    /// One tick if it is due, and the housekeeping that it makes due.
    async fn tick(&self) -> Result<(), MetaError> {
        let Some(DueTick { tick, is_idle }) = self.clock.due_tick()? else { return Ok(()) };

        // An idle library writes one entry, whether or not something has expired.
        let entry = |command| CommandEntry { wall_ms: wall_ms(), client: None, command };
        let command =
            if is_idle { Command::Batch { entries: vec![entry(tick), entry(STEP)] } } else { tick };
        self.proposals.propose(CommandOrigin::Node, command).await?;

        for _ in 0..STEPS_MAX {
            if !is_housekeeping_due(self.state.read().tables())? {
                break;
            }
            let step = self.proposals.propose(CommandOrigin::Node, STEP).await?;
            if !matches!(step, Response::Housekept { more: true, .. }) {
                break;
            }
        }
        Ok(())
    }
}
