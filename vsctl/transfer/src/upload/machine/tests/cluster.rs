//! A model of two nodes that take uploads, and fail at random.

use std::{collections::BTreeMap, time::Duration};

use rand::{RngExt, rngs::StdRng, seq::IndexedRandom};
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
    state::NodeState,
};
use vs_wire::{
    failure_to_wire,
    v1::{self, SessionState},
};

use crate::upload::machine::step::AppendProgress;

pub(super) const FILE_BYTES: u64 = 4;
/// Failures that a call may have before it has any effect.
const REFUSALS: [ErrorCode; 6] = [
    ErrorCode::Unreachable,
    ErrorCode::Busy,
    ErrorCode::NoQuorum,
    ErrorCode::NoSpace,
    ErrorCode::Denied,
    ErrorCode::Internal,
];
/// Failures that a call may have after its effect.
const LOST_RESPONSES: [ErrorCode; 3] =
    [ErrorCode::Unreachable, ErrorCode::Timeout, ErrorCode::Internal];

/// A session as the nodes know it.
#[derive(Clone, Debug)]
pub(super) struct Session {
    /// The position of its file in the batch.
    pub(super) file: usize,
    pub(super) state: SessionState,
    pub(super) durable_bytes: u64,
    host: u64,
}

impl Session {
    pub(super) fn is_stored(&self) -> bool {
        matches!(self.state, SessionState::Processing | SessionState::Ready)
    }
}

#[derive(Debug)]
pub(super) struct Cluster {
    pub(super) rng: StdRng,
    /// The probability of each kind of fault in each call.
    pub(super) fault_rate: f64,
    pub(super) now: Duration,
    pub(super) sessions: BTreeMap<UploadId, Session>,
    /// Node 2 is down until then. Node 1 never is.
    down_until: Duration,
}

pub(super) fn addr_of(node: u64) -> String {
    format!("n{node}:7400")
}

fn failure(code: ErrorCode) -> Failure {
    Failure::new(code, "from the model")
}

impl Cluster {
    pub(super) fn new(rng: StdRng) -> Self {
        let now = Duration::ZERO;
        Self { rng, fault_rate: 0.0, now, sessions: BTreeMap::new(), down_until: now }
    }

    pub(super) fn has_fault(&mut self) -> bool {
        self.rng.random_bool(self.fault_rate)
    }

    /// Ends all faults.
    pub(super) fn heal(&mut self) {
        self.fault_rate = 0.0;
        self.down_until = self.now;
    }

    /// Lets time pass. Meanwhile node 2 may go down, and a session may expire or fail.
    pub(super) fn tick(&mut self) {
        self.now += Duration::from_millis(self.rng.random_range(1..3_000));
        if self.has_fault() && self.rng.random_bool(0.3) {
            self.down_until = self.now + Duration::from_secs(self.rng.random_range(1..200));
        }

        if self.has_fault() && self.rng.random_bool(0.2) {
            let end =
                *[SessionState::Aborted, SessionState::Rejected].choose(&mut self.rng).unwrap();
            if let Some(session) = self.sessions.values_mut().find(|session| is_open(session.state))
            {
                session.state = end;
            }
        }
    }

    pub(super) fn is_up(&self, node: u64) -> bool {
        node == 1 || self.now >= self.down_until
    }

    /// Makes a call to a node. It may fail before or after its effect.
    pub(super) fn call<T>(
        &mut self,
        node: u64,
        effect: impl FnOnce(&mut Self) -> Result<T, Failure>,
    ) -> Result<T, Failure> {
        if !self.is_up(node) {
            return Err(failure(ErrorCode::Unreachable));
        }
        if self.has_fault() {
            return Err(failure(*REFUSALS.choose(&mut self.rng).unwrap()));
        }

        let response = effect(self)?;
        if self.has_fault() {
            return Err(failure(*LOST_RESPONSES.choose(&mut self.rng).unwrap()));
        }
        Ok(response)
    }

    pub(super) fn begin(&mut self, upload: UploadId, file: usize) -> Result<v1::Session, Failure> {
        let host = if self.is_up(2) { self.rng.random_range(1..=2) } else { 1 };
        let new = Session { file, state: SessionState::Receiving, durable_bytes: 0, host };

        // Like a real node, it repeats the failure of a session that has ended.
        match self.sessions.entry(upload).or_insert(new).state {
            SessionState::Aborted => Err(failure(ErrorCode::Conflict)),
            SessionState::Rejected => Err(failure(ErrorCode::NoSpace)),
            _ => self.describe(upload),
        }
    }

    /// Takes one more byte.
    pub(super) fn append(
        &mut self,
        upload: UploadId,
        node: u64,
    ) -> Result<AppendProgress, Failure> {
        let session = self.receiving(upload, node)?;
        if session.durable_bytes == FILE_BYTES {
            return Ok(AppendProgress::Complete);
        }
        session.durable_bytes += 1;
        Ok(AppendProgress::Acknowledged)
    }

    pub(super) fn open_append(
        &mut self,
        upload: UploadId,
        node: u64,
        from: u64,
    ) -> Result<(), Failure> {
        let session = self.receiving(upload, node)?;
        assert_eq!(from, session.durable_bytes, "sending continues at the server's offset");
        Ok(())
    }

    pub(super) fn finish(&mut self, upload: UploadId, node: u64) -> Result<v1::Session, Failure> {
        let session = self.receiving(upload, node)?;
        assert_eq!(session.durable_bytes, FILE_BYTES, "only a whole file is handed in");
        session.state = SessionState::Probing;
        self.describe(upload)
    }

    /// Moves a session on, and returns its state. `None` while its host is down.
    pub(super) fn next_state(&mut self, upload: UploadId) -> Result<Option<v1::Session>, Failure> {
        let session = self.sessions[&upload].clone();
        if is_open(session.state) && !self.is_up(session.host) {
            return Ok(None);
        }

        let state = match session.state {
            SessionState::Probing => SessionState::Storing,
            SessionState::Storing => SessionState::Processing,
            SessionState::Processing => SessionState::Ready,
            state => state,
        };
        self.sessions.insert(upload, Session { state, ..session });
        self.describe(upload).map(Some)
    }

    pub(super) fn abort(&mut self, upload: UploadId) -> Result<(), Failure> {
        let session = self.sessions.get_mut(&upload).ok_or_else(|| failure(ErrorCode::NotFound))?;
        if session.is_stored() {
            return Err(failure(ErrorCode::Conflict));
        }
        session.state = SessionState::Aborted;
        Ok(())
    }

    pub(super) fn describe(&self, upload: UploadId) -> Result<v1::Session, Failure> {
        let session = self.sessions.get(&upload).ok_or_else(|| failure(ErrorCode::NotFound))?;
        let is_rejected = session.state == SessionState::Rejected;
        Ok(v1::Session {
            upload: upload.to_string(),
            state: session.state.into(),
            durable_offset: session.durable_bytes,
            node: session.host,
            node_addr: addr_of(session.host),
            stored: session.is_stored(),
            failure: is_rejected.then(|| failure_to_wire(&failure(ErrorCode::NoSpace))),
            ..v1::Session::default()
        })
    }

    pub(super) fn nodes(&self) -> Vec<v1::NodeInfo> {
        let describe = |id| {
            let state = if self.is_up(id) { NodeState::Up } else { NodeState::Down };
            v1::NodeInfo { id, state: state.as_str().to_owned(), ..v1::NodeInfo::default() }
        };
        vec![describe(1), describe(2)]
    }

    /// Returns a session that takes bytes at this node.
    fn receiving(&mut self, upload: UploadId, node: u64) -> Result<&mut Session, Failure> {
        match self.sessions.get_mut(&upload) {
            Some(session) if session.state == SessionState::Receiving && session.host == node => {
                Ok(session)
            }
            _ => Err(failure(ErrorCode::Conflict)),
        }
    }
}

/// Whether the bytes of a session in this state are only in the spool of its host.
fn is_open(state: SessionState) -> bool {
    matches!(state, SessionState::Receiving | SessionState::Probing | SessionState::Storing)
}
