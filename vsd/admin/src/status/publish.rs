//! Hands the problems to the notifiers.

use tokio::sync::watch;
use vs_core::state::NodeState;
use vs_wire::v1;
use vsd_base::boxed;
use vsd_core_state::access::caller::Caller;
use vsd_events::sinks::notify::{Notice, ProblemList};

use super::{
    problems::{Problem, Severity, Subject},
    report::Survey,
};
use crate::service::AdminService;

impl AdminService {
    /// Surveys the library at intervals while this node leads and there is a notifier. It runs for ever.
    #[boxed]
    pub async fn keep_publishing_problems(self, lists: watch::Sender<ProblemList>) {
        loop {
            self.meta.poller().sleep(self.meta.timing().problem_check).await;
            let sinks = self.meta.local().view().sinks().unwrap_or_default();
            if self.meta.leader_term().is_none()
                || sinks.iter().all(|sink| sink.spec.notifier.is_none())
            {
                continue;
            }

            match self.survey(&Caller::AuthDisabled).await {
                Ok(survey) => drop(lists.send_replace(to_list(survey))),
                Err(failure) => tracing::warn!(%failure, "cannot check for problems; will retry"),
            }
        }
    }
}

fn to_list(Survey { status, work, problems, .. }: Survey) -> ProblemList {
    let has_surveyed_chunks = work.is_some_and(|(repair, _)| repair.last_pass_at_ms.is_some());
    let mut list = ProblemList {
        is_complete: has_surveyed_chunks && status.nodes.iter().all(is_known),
        is_all_well: !problems.iter().any(stops_heartbeat),
        ..ProblemList::default()
    };

    // Several findings about one disk make one message.
    for Problem { subject, severity, what, remedy, about, summary, .. } in problems {
        let is_urgent = severity == Severity::Failure;
        let notice = Notice { what: summary, what_with_titles: what, remedy, is_urgent };
        list.add(&format!("{}/{about}", subject.check_name()), notice);
    }
    list
}

/// Whether the leader knows enough of a node to say that a problem of it has ended.
fn is_known(node: &v1::NodeInfo) -> bool {
    match node.status() {
        NodeState::Down | NodeState::Out => true,
        NodeState::Unknown | NodeState::Suspect => false,
        _ => node
            .report
            .as_ref()
            .is_some_and(|report| report.disks.as_ref().is_none_or(|disks| disks.is_counted)),
    }
}

/// Advice does not stop the heartbeat, or a standing warning would hide that the machine has died.
fn stops_heartbeat(problem: &Problem) -> bool {
    problem.severity == Severity::Failure
        || matches!(problem.subject, Subject::Backup | Subject::NightlyBackup)
}
