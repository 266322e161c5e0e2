//! A model of `vsctl upload` with several files: it carries out the steps of their transfers in a
//! random order, and checks the invariants after each.

use std::collections::VecDeque;

use rand::{RngExt, seq::IndexedRandom};
use vs_core::{
    error::{ErrorCode, Failure},
    id::UploadId,
};
use vs_wire::v1::{self, SessionState};

use super::cluster::{Cluster, FILE_BYTES, addr_of};
use crate::upload::{
    batch_slot::PreviousFile,
    machine::{
        Origin, Setup, Transfer,
        step::{AppendProgress, Checkpoint, Content, Event, Situation, Step},
    },
    options::WaitUntil,
    transfer::session_failure,
};

/// A run that takes more steps than this hangs.
const STEPS_MAX: usize = 20_000;

/// A broken invariant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Violation {
    SessionWithoutRecord,
    EarlySuccess,
    WrongOrder,
    Hang,
}

/// A mistake that an earlier release has made. It is put between a transfer and its steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Bug {
    /// The resume record is first saved when `Begin` has answered.
    RecordAfterBegin,
    /// A stopped batch deletes the record of a session that it could not cancel.
    IgnoresFailedAbort,
}

/// One file in one run.
#[derive(Debug, Default)]
struct FileRun {
    transfer: Option<Transfer>,
    steps: VecDeque<Step>,
    /// The session of the running `Append` or `Watch` call.
    streaming: Option<UploadId>,
    node: u64,
    lets_next_begin: bool,
    /// Whether it was uploaded. `None` until it has ended.
    has_succeeded: Option<bool>,
}

/// The command, which is run again and again.
#[derive(Debug)]
pub(super) struct Command {
    pub(super) cluster: Cluster,
    bug: Option<Bug>,
    wait: WaitUntil,
    /// The resume record of each file. Only these outlast a run.
    records: Vec<Option<Checkpoint>>,
    files: Vec<FileRun>,
}

impl Command {
    pub(super) fn new(mut cluster: Cluster, bug: Option<Bug>) -> Self {
        let wait = *[WaitUntil::Stored, WaitUntil::Ready].choose(&mut cluster.rng).unwrap();
        let records = vec![None; cluster.rng.random_range(1..=4)];
        Self { cluster, bug, wait, records, files: Vec::new() }
    }

    /// Runs the command until it ends or is killed. Returns whether all files were uploaded.
    pub(super) fn run(&mut self) -> Result<bool, Violation> {
        self.files =
            self.records.iter().map(|_| FileRun { node: 1, ..FileRun::default() }).collect();

        for _ in 0..STEPS_MAX {
            let runnable =
                Vec::from_iter((0..self.files.len()).filter(|file| self.is_runnable(*file)));
            let Some(&file) = runnable.choose(&mut self.cluster.rng) else {
                return Ok(self.files.iter().all(|file| file.has_succeeded == Some(true)));
            };
            let is_killed = self.cluster.has_fault() && self.cluster.rng.random_bool(0.1);
            if is_killed {
                return Ok(false);
            }

            self.advance(file)?;
            self.check_records()?;
        }
        Err(Violation::Hang)
    }

    fn previous(&self, file: usize) -> PreviousFile {
        // A file that has ended passes its state on only once all before it have ended too.
        for earlier in &self.files[..file] {
            match earlier.has_succeeded {
                None => return PreviousFile::Running,
                Some(false) => return PreviousFile::Stopped,
                Some(true) => {}
            }
        }
        PreviousFile::Ended
    }

    fn is_runnable(&self, file: usize) -> bool {
        let run = &self.files[file];
        match (self.previous(file), &run.transfer) {
            _ if run.has_succeeded.is_some() => false,
            (PreviousFile::Running, None) => self.files[file - 1].lets_next_begin,
            (PreviousFile::Running, Some(_)) => run.steps.front() != Some(&Step::AwaitPreviousFile),
            (PreviousFile::Stopped, None) => false,
            _ => true,
        }
    }

    fn new_id(&mut self) -> UploadId {
        UploadId::from_random(self.cluster.rng.random())
    }

    fn situation(&mut self, file: usize) -> Situation {
        Situation {
            now: self.cluster.now,
            previous: self.previous(file),
            node_addr: addr_of(self.files[file].node),
            unused_id: self.new_id(),
        }
    }

    /// Starts the transfer of a file, or carries out its next step.
    fn advance(&mut self, file: usize) -> Result<(), Violation> {
        let Some(step) = self.files[file].steps.pop_front() else {
            self.start(file);
            return Ok(());
        };

        if let Some(event) = self.carry_out(file, step)? {
            assert!(self.files[file].steps.is_empty(), "only the last step has a result");
            self.cluster.tick();
            let situation = self.situation(file);
            let run = &mut self.files[file];
            run.steps = run.transfer.as_mut().unwrap().handle(event, situation).into();
        }
        Ok(())
    }

    fn start(&mut self, file: usize) {
        assert!(self.files[file].transfer.is_none(), "a transfer always has a next step");
        let origin = match self.records[file].clone() {
            Some(Checkpoint { upload, sending_time, .. }) => {
                Origin::Record { upload, sending_time }
            }
            None => Origin::New(self.new_id()),
        };
        let setup = Setup {
            origin,
            file_size: Some(FILE_BYTES),
            known_hash: None,
            wait: self.wait,
            is_alone: self.files.len() == 1,
        };

        let (transfer, steps) = Transfer::start(setup, self.situation(file));
        self.files[file].transfer = Some(transfer);
        self.files[file].steps = steps.into();
    }

    fn carry_out(&mut self, file: usize, step: Step) -> Result<Option<Event>, Violation> {
        match step {
            Step::SaveRecord(checkpoint) => {
                let precedes_begin =
                    matches!(self.files[file].steps.front(), Some(Step::Begin { .. }));
                if !(precedes_begin && self.bug == Some(Bug::RecordAfterBegin)) {
                    self.records[file] = Some(checkpoint);
                }
            }
            Step::DeleteRecord => self.records[file] = None,
            Step::MarkSent | Step::MarkAccepted => self.files[file].lets_next_begin = true,
            Step::DisconnectFromHost => self.files[file].node = 1,
            Step::Show(_) => {}
            Step::End(result) => self.end(file, *result)?,
            Step::Finish { .. } if self.previous(file) != PreviousFile::Ended => {
                return Err(Violation::WrongOrder);
            }
            step => return Ok(Some(self.result_of(file, step))),
        }
        Ok(None)
    }

    fn result_of(&mut self, file: usize, step: Step) -> Event {
        let cluster = &mut self.cluster;
        let run = &mut self.files[file];
        let node = run.node;

        match step {
            Step::Begin { upload, .. } => {
                run.node = 1;
                let session = cluster.call(1, |cluster| cluster.begin(upload, file));
                Event::Begun(session.map(|session| v1::BeginResponse {
                    session: Some(session),
                    knows_in_advance: true,
                }))
            }
            Step::HashFile => Event::Hashed(Ok(None)),
            Step::FetchVideo { .. } => {
                Event::VideoFetched(cluster.call(1, |_| Ok(Some(Box::default()))))
            }
            Step::FetchSession { upload } => {
                Event::SessionFetched(cluster.call(node, |cluster| cluster.describe(upload)))
            }
            Step::FetchNodes => {
                Event::NodesFetched(cluster.call(node, |cluster| Ok(cluster.nodes())))
            }
            Step::ConnectToHost { addr } => {
                let host = if addr == addr_of(1) { 1 } else { 2 };
                Event::Connected(cluster.call(host, |_| Ok(())).inspect(|()| run.node = host))
            }
            Step::Reconnect { pause, prefers_others } => {
                cluster.now += pause;
                if prefers_others || !cluster.is_up(node) {
                    run.node = 1;
                }
                Event::Reconnected
            }
            Step::Append { upload, from, .. } => {
                run.streaming = Some(upload);
                let opened = cluster.call(node, |cluster| cluster.open_append(upload, node, from));
                Event::Appended(opened.map(|()| AppendProgress::Opened))
            }
            Step::AwaitAcknowledgement => Event::Appended(
                cluster.call(node, |cluster| cluster.append(run.streaming.unwrap(), node)),
            ),
            Step::AwaitPreviousFile => Event::PreviousEnded,
            Step::CheckInput if cluster.has_fault() => {
                Event::InputChecked(Err(Failure::new(ErrorCode::LocalFile, "it has changed")))
            }
            Step::CheckInput => Event::InputChecked(Ok(Content { size: FILE_BYTES, sha256: None })),
            Step::Finish { upload, .. } => {
                Event::Finished(cluster.call(node, |cluster| cluster.finish(upload, node)))
            }
            Step::Watch { upload } => {
                run.streaming = Some(upload);
                Event::Watched(cluster.call(node, |cluster| cluster.next_state(upload)))
            }
            Step::AwaitState => Event::Watched(
                cluster.call(node, |cluster| cluster.next_state(run.streaming.unwrap())),
            ),
            Step::Abort { upload } => {
                let aborted = cluster.call(1, |cluster| cluster.abort(upload));
                let is_stopped = self.previous(file) == PreviousFile::Stopped;
                let is_ignored = is_stopped && self.bug == Some(Bug::IgnoresFailedAbort);
                Event::Aborted(if is_ignored { Ok(()) } else { aborted })
            }
            step => unreachable!("{step:?} has no result"),
        }
    }

    /// After a success the user may delete the file, so the cluster must have stored all of it.
    fn end(&mut self, file: usize, result: Result<v1::Session, Failure>) -> Result<(), Violation> {
        let uploaded = result.ok().filter(|session| session_failure(session).is_none());
        self.files[file].has_succeeded = Some(uploaded.is_some());
        self.files[file].lets_next_begin = true;

        let Some(uploaded) = uploaded else { return Ok(()) };
        let session = &self.cluster.sessions[&uploaded.upload.parse().unwrap()];
        let is_reached = match self.wait {
            WaitUntil::Ready => session.state == SessionState::Ready,
            _ => session.is_stored(),
        };
        let is_whole = session.file == file && session.durable_bytes == FILE_BYTES;
        if is_reached && is_whole { Ok(()) } else { Err(Violation::EarlySuccess) }
    }

    /// The command may be killed at any moment, so this has to hold after every step.
    fn check_records(&self) -> Result<(), Violation> {
        for (upload, session) in &self.cluster.sessions {
            let recorded = self.records[session.file].as_ref().map(|record| record.upload);
            if session.state == SessionState::Receiving && recorded != Some(*upload) {
                return Err(Violation::SessionWithoutRecord);
            }
        }
        Ok(())
    }
}
