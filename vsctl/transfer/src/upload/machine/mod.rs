//! Decides each step of one upload: begin, append, finish, watch. It does no I/O and reads no clock.
//!
//! [`Transfer`] takes events and answers with steps, which `send.rs` carries out. An *attempt* calls
//! `Begin`, which also finds an existing session, and sends the bytes that the session lacks. After a
//! transient failure the next attempt continues at the server's offset. Only the *host*, the node
//! that has the session's bytes, accepts more. If it is lost, the upload starts over on another node.
//!
//! Invariants:
//! - A session that may be open has a resume record. The record is saved before `Begin`.
//! - A transfer succeeds only with a session that has reached the state that was asked for.
//! - `Finish` is called only after the previous file of the batch has ended, and never if the batch
//!   has stopped.

mod begin;
mod lost_host;
mod retry;
mod sending;
mod state;
pub(crate) mod step;
#[cfg(test)]
mod tests;
mod watch;

use std::mem;

use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;

use super::{batch_slot::PreviousFile, transfer::session_failure};
use retry::RetryBudget;
use state::{AfterPrevious, AfterReconnect, SessionFacts, State, batch_stopped};
pub(crate) use state::{Origin, Setup, Transfer};
use step::{Checkpoint, Display, Event, Situation, Step};

impl Transfer {
    /// Returns a new transfer and its first steps.
    pub(crate) fn start(setup: Setup, situation: Situation) -> (Self, Vec<Step>) {
        let session = match setup.origin {
            Origin::New(upload) => SessionFacts::new(upload),
            Origin::Record { upload, sending_time } => SessionFacts {
                is_resumed: true,
                may_exist: true,
                sending_time,
                ..SessionFacts::new(upload)
            },
            Origin::Named(upload) => SessionFacts { may_exist: true, ..SessionFacts::new(upload) },
        };
        let mut transfer = Self {
            setup,
            state: State::Ended,
            retry_budget: RetryBudget::new(situation.now),
            situation,
            steps: Vec::new(),
            session,
            has_begun: false,
            attempt_overlaps: false,
            has_hashed: false,
            was_stored_earlier: false,
        };

        transfer.state = transfer.attempt();
        let steps = mem::take(&mut transfer.steps);
        (transfer, steps)
    }

    /// Takes the result of the last step, and returns the next steps.
    pub(crate) fn handle(&mut self, event: Event, situation: Situation) -> Vec<Step> {
        self.situation = situation;

        self.state = match (mem::replace(&mut self.state, State::Ended), event) {
            (State::Beginning { in_advance }, Event::Begun(result)) => {
                self.on_begun(result, in_advance)
            }
            (State::Hashing, Event::Hashed(result)) => self.on_hashed(result),
            (State::CheckingVideo(session), Event::VideoFetched(result)) => {
                self.on_video_fetched(session, result)
            }
            (State::CheckingRefusal(refusal), Event::SessionFetched(result)) => {
                self.on_refused_session_fetched(refusal, &result)
            }

            (State::Connecting(session), Event::Connected(result)) => {
                self.on_connected(session, result)
            }
            (State::Appending { sending, acknowledged_at }, Event::Appended(result)) => {
                self.on_appended(sending, acknowledged_at, result)
            }
            (State::CheckingInput(sending), Event::InputChecked(result)) => {
                self.on_input_checked(sending, result)
            }
            (State::Finishing(sending), Event::Finished(result)) => match result {
                Ok(session) => self.start_watching(session),
                Err(failure) => self.fail_sending(sending, failure),
            },
            (State::Watching(session), Event::Watched(result)) => self.on_watched(session, result),

            (State::AwaitingPrevious(next), Event::PreviousEnded) => self.on_previous_ended(next),
            (State::Reconnecting(next), Event::Reconnected) => self.on_reconnected(next),
            (State::CheckingHost(suspicion), Event::NodesFetched(result)) => {
                self.on_nodes_fetched(suspicion, &result.unwrap_or_default())
            }
            (State::LeavingHost(suspicion), Event::Aborted(result)) => {
                self.on_lost_session_aborted(suspicion, result.is_ok())
            }
            (State::Aborting(failure), Event::Aborted(result)) => self.on_aborted(failure, result),

            (state, event) => {
                let bug = Failure::new(ErrorCode::Internal, "unexpected event during the upload");
                self.end(Err(bug.because(format!("{event:?} in the state {state:?}"))))
            }
        };
        mem::take(&mut self.steps)
    }

    /// Whether an earlier run had stored the file, so that this one has sent nothing.
    pub(crate) fn was_stored_earlier(&self) -> bool {
        self.was_stored_earlier
    }

    fn attempt(&mut self) -> State {
        self.attempt_overlaps = self.situation.previous == PreviousFile::Running;
        self.begin()
    }

    /// Decides whether another attempt follows a failed one.
    fn fail_attempt(&mut self, failure: Failure) -> State {
        if self.is_batch_stopped() {
            return self.fail(failure);
        }
        // The spool gets room back when the previous file has ended.
        if self.attempt_overlaps && failure.code == ErrorCode::NoSpace {
            return self.after_previous_file(AfterPrevious::Attempt);
        }
        if !self.has_begun && failure.code != ErrorCode::Busy {
            return self.fail(failure);
        }
        self.retry(failure, AfterReconnect::Attempt)
    }

    /// Reconnects after a pause, unless the failure is permanent or has lasted too long.
    fn retry(&mut self, failure: Failure, next: AfterReconnect) -> State {
        let note = format!("waiting: {}", failure.what);
        let pause = match self.retry_budget.next_pause(failure, self.situation.now) {
            Ok(pause) => pause,
            Err(failure) => return self.fail(failure),
        };

        // Any node can be watched, and a proxy in front of a dead one keeps accepting connections.
        let prefers_others = matches!(next, AfterReconnect::Watch(_));
        self.show_note(note);
        self.steps.push(Step::Reconnect { pause, prefers_others });
        State::Reconnecting(next)
    }

    fn on_reconnected(&mut self, next: AfterReconnect) -> State {
        self.show_note(String::new());
        match next {
            AfterReconnect::Attempt => self.attempt(),
            AfterReconnect::Watch(session) => self.watch(*session, self.watch_step()),
        }
    }

    /// Does `next` once the previous file has ended. It fails if the batch stops at that file.
    fn after_previous_file(&mut self, next: AfterPrevious) -> State {
        match self.situation.previous {
            PreviousFile::Running => {
                self.show_note("waiting for the previous file".to_owned());
                self.steps.push(Step::AwaitPreviousFile);
                State::AwaitingPrevious(next)
            }
            PreviousFile::Stopped => self.fail(batch_stopped()),
            PreviousFile::Ended => match next {
                AfterPrevious::Attempt => self.attempt(),
                AfterPrevious::Begin => self.begin(),
                AfterPrevious::Finish(sending) => {
                    self.steps.push(Step::CheckInput);
                    State::CheckingInput(*sending)
                }
            },
        }
    }

    fn on_previous_ended(&mut self, next: AfterPrevious) -> State {
        self.show_note(String::new());
        self.note_progress();
        self.after_previous_file(next)
    }

    /// Ends with a session that has reached the state that was asked for, or has failed.
    fn succeed(&mut self, session: v1::Session) -> State {
        if self.setup.is_alone || session_failure(&session).is_some() {
            // Once all bytes are sent, the cluster finishes the upload by itself.
            self.steps.push(Step::DeleteRecord);
        } else {
            // If the batch is interrupted, the record tells the next run that this file is done.
            let sha256 = vs_wire::hash_from_wire(&session.sha256).ok();
            self.steps.push(Step::SaveRecord(Checkpoint { sha256, ..self.checkpoint("") }));
        }
        self.end(Ok(session))
    }

    /// Ends with a failure. The record stays if a later run can resume the session.
    fn fail(&mut self, failure: Failure) -> State {
        if failure.code == ErrorCode::LocalFile || self.is_batch_stopped() {
            return self.abort_and_fail(failure);
        }

        let is_resumable = self.session.may_exist && !is_verdict_on_session(failure.code);
        // The record also tells the next run in which cluster the upload began.
        let is_worth_repeating =
            failure.code.is_retryable() || failure.code == ErrorCode::OtherCluster;
        if !is_resumable && !is_worth_repeating {
            self.steps.push(Step::DeleteRecord);
        }
        self.end(Err(failure))
    }

    /// Cancels the session, which would otherwise hold room and quota, and then fails.
    fn abort_and_fail(&mut self, failure: Failure) -> State {
        if !self.session.may_exist {
            return self.on_aborted(failure, Ok(()));
        }
        self.steps.push(Step::Abort { upload: self.session.upload });
        State::Aborting(failure)
    }

    fn on_aborted(&mut self, failure: Failure, aborted: Result<(), Failure>) -> State {
        // A session that cannot be cancelled keeps its record, so that the next run resumes it.
        if aborted.err().is_none_or(|refusal| refusal.code == ErrorCode::NotFound) {
            self.steps.push(Step::DeleteRecord);
        }
        self.end(Err(failure))
    }

    fn end(&mut self, result: Result<v1::Session, Failure>) -> State {
        self.steps.push(Step::End(Box::new(result)));
        State::Ended
    }

    fn checkpoint(&self, node_addr: &str) -> Checkpoint {
        Checkpoint {
            upload: self.session.upload,
            node_addr: node_addr.to_owned(),
            sending_time: self.session.sending_time,
            sha256: None,
        }
    }

    fn save_record(&mut self, node_addr: &str) {
        let checkpoint = self.checkpoint(node_addr);
        self.session.checkpoint = Some(checkpoint.clone());
        self.steps.push(Step::SaveRecord(checkpoint));
    }

    /// Replaces the session by one that has not begun yet.
    fn start_over(&mut self) {
        self.session = SessionFacts::new(self.situation.unused_id);
    }

    fn may_start_over(&self) -> bool {
        !matches!(self.setup.origin, Origin::Named(_))
    }

    /// Acknowledged bytes of standard input cannot be read again.
    fn can_send_again(&self) -> bool {
        self.setup.file_size.is_some() || !self.session.has_acknowledged_bytes
    }

    fn is_batch_stopped(&self) -> bool {
        self.situation.previous == PreviousFile::Stopped
    }

    fn note_progress(&mut self) {
        self.retry_budget = RetryBudget::new(self.situation.now);
    }

    fn show_note(&mut self, note: String) {
        self.steps.push(Step::Show(Display::Note(note)));
    }
}

/// Whether the failure is about the session or its bytes, so that resuming would only repeat it.
/// A full disk or an expired token is not.
fn is_verdict_on_session(code: ErrorCode) -> bool {
    matches!(
        code,
        ErrorCode::Conflict
            | ErrorCode::NotFound
            | ErrorCode::Integrity
            | ErrorCode::MediaRejected
            | ErrorCode::Invalid
    )
}
