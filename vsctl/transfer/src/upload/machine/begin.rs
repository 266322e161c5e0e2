//! The start of an attempt: begins a session, or finds out whether an earlier one is still of use.

use tracing::info;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_json::video::is_stored;
use vs_wire::v1::{self, SessionState};

use super::{
    state::{AfterPrevious, State, Transfer, batch_stopped},
    step::Step,
};
use crate::upload::batch_slot::PreviousFile;

impl Transfer {
    pub(super) fn begin(&mut self) -> State {
        if self.is_batch_stopped() {
            return self.fail(batch_stopped());
        }

        // Without a record, an interruption during the call would leave a session that no later run finds.
        if !self.session.is_resumed && self.session.checkpoint.is_none() {
            self.save_record("");
        }

        let in_advance = self.situation.previous == PreviousFile::Running;
        let upload = self.session.upload;
        self.steps.push(Step::Begin { upload, sha256: self.setup.known_hash, in_advance });
        State::Beginning { in_advance }
    }

    pub(super) fn on_begun(
        &mut self,
        result: Result<v1::BeginResponse, Failure>,
        in_advance: bool,
    ) -> State {
        let response = match result {
            Ok(response) => response,
            Err(failure) => return self.on_begin_failed(failure, in_advance),
        };
        self.session.may_exist = true;

        let Some(session) = response.session else {
            let failure = Failure::new(ErrorCode::Internal, "the server response has no session");
            return self.fail_attempt(failure);
        };
        if !self.session.is_resumed {
            return self.continue_session(session);
        }

        match session.state() {
            SessionState::Rejected | SessionState::Aborted => self.replace_ended_session(),
            SessionState::Ready | SessionState::Failed => {
                self.steps.push(Step::FetchVideo { video: session.video.clone() });
                State::CheckingVideo(session)
            }
            _ => self.continue_session(session),
        }
    }

    fn on_begin_failed(&mut self, failure: Failure, in_advance: bool) -> State {
        // Such a failure does not tell whether the node has begun the session.
        self.session.may_exist |=
            failure.code.is_retryable() || failure.code == ErrorCode::Internal;

        // The files before this one take room and count against limits, and a duplicate must wait for them.
        if in_advance {
            return self.after_previous_file(AfterPrevious::Begin);
        }

        // A node answers for a session that has ended with the failure that has ended it. That may
        // be from an earlier run, or a lack of room that has passed with the previous file.
        let may_be_outdated = if self.has_begun {
            failure.code == ErrorCode::NoSpace && self.may_start_over() && self.can_send_again()
        } else {
            self.session.is_resumed && !failure.code.is_retryable()
        };
        if may_be_outdated {
            self.steps.push(Step::FetchSession { upload: self.session.upload });
            return State::CheckingRefusal(failure);
        }
        self.on_refused(failure)
    }

    fn on_refused(&mut self, refusal: Failure) -> State {
        // The library may have these bytes already, and then needs no room for them.
        let can_hash = self.setup.file_size.is_some() && self.setup.known_hash.is_none();
        if refusal.code == ErrorCode::NoSpace && can_hash && !self.has_hashed {
            self.steps.push(Step::HashFile);
            return State::Hashing;
        }
        self.fail_attempt(refusal)
    }

    pub(super) fn on_hashed(&mut self, result: Result<Option<Hash>, Failure>) -> State {
        self.has_hashed = true;
        match result {
            Ok(hash) => {
                self.setup.known_hash = hash;
                self.begin()
            }
            Err(failure) => self.fail_attempt(failure),
        }
    }

    /// A session that has made a video counts only while that video is intact and not in the trash.
    pub(super) fn on_video_fetched(
        &mut self,
        session: v1::Session,
        result: Result<Option<Box<v1::Video>>, Failure>,
    ) -> State {
        match result {
            Ok(Some(video)) if !video.damaged && video.status() != v1::VideoStatus::Trashed => {
                self.continue_session(session)
            }
            Ok(_) => self.replace_ended_session(),
            Err(failure) if failure.code == ErrorCode::NotFound => self.replace_ended_session(),
            Err(failure) => self.fail_attempt(failure),
        }
    }

    pub(super) fn on_refused_session_fetched(
        &mut self,
        refusal: Failure,
        result: &Result<v1::Session, Failure>,
    ) -> State {
        match result.as_ref().map(v1::Session::state) {
            Ok(SessionState::Aborted | SessionState::Rejected) => self.replace_ended_session(),
            _ => self.on_refused(refusal),
        }
    }

    fn replace_ended_session(&mut self) -> State {
        info!(upload = %self.session.upload, "the earlier session has ended, starting a new one");
        self.start_over();
        self.begin()
    }

    /// Sends the bytes that the session lacks, or watches it if it has them all.
    fn continue_session(&mut self, session: v1::Session) -> State {
        if !self.has_begun {
            // A plain duplicate may have been found only now, and says more of itself.
            let has_own_video = !session.deduplicated || session.is_added;
            self.was_stored_earlier =
                self.session.is_resumed && has_own_video && is_stored(&session);
        }
        self.has_begun = true;

        if session.state() == SessionState::Receiving {
            self.start_sending(session)
        } else {
            self.start_watching(session)
        }
    }
}
