//! Decides when to give up on the node that has the bytes, and to send them again to another one.
//!
//! The transfer waits for that node as long as sending the bytes again would take. Waiting for ever
//! would fail an upload that the other nodes could take, and leaving at once would repeat hours of
//! sending because of a reboot.

use std::time::Duration;

use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1;

use super::{
    state::{RECORD_INTERVAL, State, Suspicion, Symptom, Transfer},
    step::{Display, Step},
};

/// The longest wait for a host while another node could take the bytes again: enough for a reboot.
const HOST_WAIT_MAX: Duration = Duration::from_secs(300);

/// What the cluster says of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum HostStatus {
    /// It is up, or the cluster could not be asked.
    NotDown,
    Down {
        silent_for: Duration,
    },
    Removed,
}

impl HostStatus {
    fn of(host: u64, nodes: &[v1::NodeInfo]) -> Self {
        match nodes.iter().find(|node| node.id == host && !node.status().is_up()) {
            None => Self::NotDown,
            Some(node) if node.is_removed() => Self::Removed,
            Some(node) => {
                Self::Down { silent_for: Duration::from_millis(node.heard_ms.unwrap_or(0)) }
            }
        }
    }

    fn silent_for(self) -> Duration {
        match self {
            Self::NotDown => Duration::ZERO,
            Self::Down { silent_for } => silent_for,
            Self::Removed => Duration::MAX,
        }
    }
}

impl Transfer {
    pub(super) fn check_host(&mut self, suspicion: Suspicion) -> State {
        self.steps.push(Step::FetchNodes);
        State::CheckingHost(suspicion)
    }

    pub(super) fn on_nodes_fetched(
        &mut self,
        suspicion: Suspicion,
        nodes: &[v1::NodeInfo],
    ) -> State {
        let status = HostStatus::of(suspicion.session.node, nodes);
        let is_lost = match suspicion.symptom {
            Symptom::NoConnection(_) | Symptom::BrokenCall(_) => true,
            Symptom::Refusal(_) => status == HostStatus::Removed,
            Symptom::Silence => status != HostStatus::NotDown,
        };

        if !is_lost || !self.can_send_again() || !self.may_start_over() {
            return self.stay_with_host(suspicion);
        }

        let now = self.situation.now;
        let lost_at = *self.session.host_lost_at.get_or_insert(now);
        let waited = now.saturating_sub(lost_at).max(status.silent_for());
        if waited < self.session.sending_time.min(HOST_WAIT_MAX) {
            // This wait has its own limit, so it does not use up the retries.
            self.note_progress();
            return self.stay_with_host(suspicion);
        }

        self.steps.push(Step::Abort { upload: self.session.upload });
        State::LeavingHost(suspicion)
    }

    pub(super) fn on_lost_session_aborted(
        &mut self,
        suspicion: Suspicion,
        is_aborted: bool,
    ) -> State {
        // The cluster refuses the abort once the original is stored, and then continues by itself.
        if !is_aborted {
            return self.stay_with_host(suspicion);
        }

        let host = NodeId(suspicion.session.node);
        self.show_note(format!(
            "{host} is not responding: sending to {}",
            self.situation.node_addr
        ));
        self.start_over();
        self.note_progress();

        match suspicion.symptom {
            Symptom::NoConnection(failure) | Symptom::BrokenCall(failure) => {
                self.fail_attempt(failure)
            }
            Symptom::Refusal(_) => self.fail_attempt(Failure::new(
                ErrorCode::Unreachable,
                "the node that was receiving this upload was removed",
            )),
            Symptom::Silence => {
                self.steps.push(Step::Show(Display::SendingAgain));
                self.attempt()
            }
        }
    }

    fn stay_with_host(&mut self, suspicion: Suspicion) -> State {
        match suspicion.symptom {
            Symptom::NoConnection(mut failure) => {
                if self.session.sending_time > RECORD_INTERVAL {
                    failure.what += "; `--no-resume` starts over on another node";
                }
                self.fail_attempt(failure)
            }
            Symptom::BrokenCall(failure) | Symptom::Refusal(failure) => self.fail_attempt(failure),
            Symptom::Silence => self.keep_watching(suspicion.session),
        }
    }
}
