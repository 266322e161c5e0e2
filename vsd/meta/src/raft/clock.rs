//! The [`Timekeeper`] of this node, shared by the task that ticks and the one that writes the log.

use std::{
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use vs_core::sync::lock;
use vsd_core_state::{
    meta::{Command, TableError, View},
    raft::timekeeper::Timekeeper,
    timing::Timing,
};

use super::{leadership::Leadership, state::StateStore};

/// Counts cluster time while this node leads, and decides whether it rests. Clones share their state.
#[derive(Clone)]
pub(crate) struct LeaderClock {
    leadership: Leadership,
    state: StateStore,
    timing: Timing,
    began: Instant,
    timekeeper: Arc<Mutex<Option<Timekeeper>>>,
}

/// A tick that is due.
pub(crate) struct DueTick {
    pub(crate) tick: Command,
    pub(crate) is_idle: bool,
}

impl LeaderClock {
    pub(crate) fn new(leadership: Leadership, state: StateStore, timing: Timing) -> Self {
        Self { leadership, state, timing, began: Instant::now(), timekeeper: Arc::default() }
    }

    /// See [`Timekeeper::tick_before_command`].
    pub(crate) fn tick_before_command(&self) -> Result<Option<Command>, TableError> {
        self.consult(|timekeeper, view, now| Ok(timekeeper.tick_before_command(view.clock()?, now)))
    }

    /// See [`Timekeeper::due_tick`].
    pub(crate) fn due_tick(&self) -> Result<Option<DueTick>, TableError> {
        self.consult(|timekeeper, view, now| {
            let is_idle = timekeeper.is_idle(now);
            Ok(timekeeper.due_tick(view, now)?.map(|tick| DueTick { tick, is_idle }))
        })
    }

    /// Asks the timekeeper of the current term. There is none unless this node leads a cluster.
    fn consult<T>(
        &self,
        ask: impl FnOnce(&mut Timekeeper, View<'_>, Duration) -> Result<Option<T>, TableError>,
    ) -> Result<Option<T>, TableError> {
        let mut kept = lock(&self.timekeeper);
        let state = self.state.read();
        let now = self.began.elapsed();

        let term = self.leadership.leader_term();
        kept.take_if(|timekeeper| Some(timekeeper.term()) != term);
        if kept.is_none() && state.view().cluster()?.is_some() {
            *kept = term.map(|term| Timekeeper::new(term, self.timing, now));
        }
        let answer = kept.as_mut().map_or(Ok(None), |it| ask(it, state.view(), now));

        let is_idle = kept.is_some_and(|timekeeper| timekeeper.is_idle(now));
        self.leadership.poller().set_resting(is_idle && self.leadership.is_only_member());
        answer
    }
}
