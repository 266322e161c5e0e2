//! Sends the bytes that a session lacks, and hands the file in.

use std::time::Duration;

use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1;

use super::{
    state::{AfterPrevious, RECORD_INTERVAL, Route, Sending, State, Suspicion, Symptom, Transfer},
    step::{AppendProgress, Content, Step},
};
use crate::upload::batch_slot::{PreviousFile, is_short};

impl Transfer {
    pub(super) fn start_sending(&mut self, session: v1::Session) -> State {
        self.save_record(&session.node_addr);

        if session.node_addr.is_empty() || session.node_addr == self.situation.node_addr {
            return self.append(Sending { session, route: Route::Direct });
        }
        self.steps.push(Step::ConnectToHost { addr: session.node_addr.clone() });
        State::Connecting(session)
    }

    pub(super) fn on_connected(
        &mut self,
        session: v1::Session,
        result: Result<(), Failure>,
    ) -> State {
        let route = match result {
            Ok(()) => Route::Redirected,
            Err(failure) => {
                let host = NodeId(session.node);
                let what = format!("{host} was receiving this upload and cannot be reached");
                let unreachable = Failure::new(ErrorCode::Unreachable, what);
                Route::Fallback(Failure { why: failure.why, ..unreachable })
            }
        };
        self.append(Sending { session, route })
    }

    fn append(&mut self, sending: Sending) -> State {
        let upload = self.session.upload;
        let from = sending.session.durable_offset;
        if let Some(size) = self.setup.file_size
            && from > size
        {
            let failure = Failure::new(
                ErrorCode::Conflict,
                "the server has received more bytes than the file contains",
            )
            .because(format!("{from} of {size}"))
            .hint(format!("cancel that upload: `vsctl session cancel {upload}`"));
            return self.fail_sending(sending, failure);
        }

        // The tracks of a long file are better made while it arrives.
        let in_advance =
            self.situation.previous == PreviousFile::Running && is_short(self.setup.file_size);
        self.steps.push(Step::Append { upload, from, in_advance });
        State::Appending { sending, acknowledged_at: self.situation.now }
    }

    pub(super) fn on_appended(
        &mut self,
        sending: Sending,
        acknowledged_at: Duration,
        result: Result<AppendProgress, Failure>,
    ) -> State {
        let now = self.situation.now;
        match result {
            Err(failure) => return self.fail_sending(sending, failure),
            Ok(AppendProgress::Complete) => {
                self.steps.push(Step::MarkSent);
                return self.after_previous_file(AfterPrevious::Finish(Box::new(sending)));
            }
            Ok(AppendProgress::Opened) => {}
            Ok(AppendProgress::Acknowledged) => {
                self.on_acknowledged(&sending.session, now.saturating_sub(acknowledged_at));
            }
        }

        self.steps.push(Step::AwaitAcknowledgement);
        State::Appending { sending, acknowledged_at: now }
    }

    fn on_acknowledged(&mut self, session: &v1::Session, took: Duration) {
        self.note_progress();
        self.session.has_acknowledged_bytes = true;
        self.session.host_lost_at = None;
        self.session.sending_time += took;

        let saved = self.session.checkpoint.as_ref().map(|checkpoint| checkpoint.sending_time);
        if saved.unwrap_or_default() + RECORD_INTERVAL < self.session.sending_time {
            self.save_record(&session.node_addr);
        }
    }

    pub(super) fn on_input_checked(
        &mut self,
        sending: Sending,
        result: Result<Content, Failure>,
    ) -> State {
        match result {
            Err(failure) => self.fail_sending(sending, failure),
            // An empty file is refused when it is opened.
            Ok(Content { size: 0, .. }) => self
                .abort_and_fail(Failure::new(ErrorCode::MediaRejected, "standard input is empty")),
            Ok(content) => {
                self.steps.push(Step::Finish { upload: self.session.upload, content });
                State::Finishing(sending)
            }
        }
    }

    /// Ends the attempt. If the failure may mean that the host is lost, that is checked first.
    pub(super) fn fail_sending(&mut self, sending: Sending, failure: Failure) -> State {
        let symptom = match (failure.code, sending.route) {
            (ErrorCode::Conflict, Route::Fallback(unreachable)) => {
                Symptom::NoConnection(unreachable)
            }
            (ErrorCode::Conflict, Route::Direct | Route::Redirected) => Symptom::Refusal(failure),
            (ErrorCode::Unreachable, Route::Redirected) => {
                self.steps.push(Step::DisconnectFromHost);
                Symptom::BrokenCall(failure)
            }
            _ => return self.fail_attempt(failure),
        };
        self.check_host(Suspicion { session: sending.session, symptom })
    }
}
