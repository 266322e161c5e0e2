//! Follows a session that has all its bytes, until it has reached the state that was asked for.

use vs_core::error::Failure;
use vs_json::video::is_stored;
use vs_wire::v1::{self, SessionState};

use super::{
    state::{AfterReconnect, State, Suspicion, Symptom, Transfer},
    step::{Display, Step},
};
use crate::upload::options::WaitUntil;

impl Transfer {
    pub(super) fn start_watching(&mut self, session: v1::Session) -> State {
        self.steps.push(Step::Show(Display::AllSent));
        self.watch(session, self.watch_step())
    }

    pub(super) fn watch_step(&self) -> Step {
        Step::Watch { upload: self.session.upload }
    }

    /// Reports a state of the session. Unless that ends the transfer, `next` fetches another.
    pub(super) fn watch(&mut self, session: v1::Session, next: Step) -> State {
        if matches!(session.state(), SessionState::Storing | SessionState::Processing) {
            self.steps.push(Step::MarkAccepted);
        }
        self.steps.push(Step::Show(Display::Progress(Box::new(session.clone()))));

        if is_reached(&session, self.setup.wait) {
            return self.succeed(session);
        }
        self.steps.push(next);
        State::Watching(session)
    }

    pub(super) fn on_watched(
        &mut self,
        session: v1::Session,
        result: Result<Option<v1::Session>, Failure>,
    ) -> State {
        match result {
            Ok(Some(newer)) => {
                self.note_progress();
                self.watch(newer, Step::AwaitState)
            }
            Ok(None) if self.is_only_on_other_node(&session) => {
                self.check_host(Suspicion { session, symptom: Symptom::Silence })
            }
            Ok(None) => self.keep_watching(session),
            Err(failure) => self.retry(failure, AfterReconnect::Watch(Box::new(session))),
        }
    }

    pub(super) fn keep_watching(&mut self, session: v1::Session) -> State {
        self.steps.push(Step::AwaitState);
        State::Watching(session)
    }

    /// Whether the bytes are only in the spool of another node than the one that is watched.
    fn is_only_on_other_node(&self, session: &v1::Session) -> bool {
        matches!(session.state(), SessionState::Probing | SessionState::Storing)
            && session.node_addr != self.situation.node_addr
    }
}

fn is_reached(session: &v1::Session, wait: WaitUntil) -> bool {
    match session.state() {
        SessionState::Ready
        | SessionState::Rejected
        | SessionState::Failed
        | SessionState::Aborted => true,
        // An earlier `vsd` also says `Processing` while only its spool has the file.
        SessionState::Processing if is_stored(session) => wait != WaitUntil::Ready,
        SessionState::Unspecified | SessionState::Receiving => false,
        SessionState::Probing | SessionState::Storing | SessionState::Processing => {
            wait == WaitUntil::None
        }
    }
}
