//! Runs the repairer of this process, and hands it the actions of operators.
//!
//! Only the leader's repairer does anything; the others stay idle.

use std::{future::poll_fn, sync::Arc, time::Duration};

use futures::{
    FutureExt,
    future::{join, join_all},
};
use tokio::{
    sync::{Mutex, mpsc, oneshot},
    task::{JoinHandle, block_in_place},
    time::timeout,
};
use tokio_util::sync::CancellationToken;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::supervisor::{TaskEnd, idle};
use vsd_core_cluster::repair::{OperatorAction, RepairLoop, RepairStatus, Repairer};

use crate::host::io::DaemonHost;

/// How long an action may wait until the repairer applies it.
const ACTION_TIMEOUT: Duration = Duration::from_secs(5);
const ACTIONS_QUEUED_MAX: usize = 16;

/// An action, and where its result goes once the status shows it.
type PendingAction = (OperatorAction, oneshot::Sender<Result<(), Failure>>);

/// Reads the repairer's status and sends it actions; neither blocks its work. Cheap to clone.
#[derive(Clone, Debug)]
pub struct RepairerHandle {
    repairer: Arc<Repairer<DaemonHost>>,
    actions: mpsc::Sender<PendingAction>,
}

/// Starts the repairer, which works until it is stopped.
///
/// Its first pass waits for `serving`. A pass asks the own node over its port like any other, and would take the chunks
/// of a node that does not answer yet for unreadable.
pub fn spawn_repairer(
    host: DaemonHost,
    serving: impl Future<Output = ()> + Send + 'static,
    stop: CancellationToken,
) -> (RepairerHandle, JoinHandle<()>) {
    let supervisor = host.meta.supervisor().clone();
    let repairer = Arc::new(Repairer::new(host));
    let (actions, pending) = mpsc::channel(ACTIONS_QUEUED_MAX);
    let handle = RepairerHandle { repairer: Arc::clone(&repairer), actions };

    let loops = RepairLoop::ALL.map(|which| {
        let repairer = repairer.clone();
        supervisor.restarting(task_name(which), move || run_loop(repairer.clone(), which))
    });
    let pending = Arc::new(Mutex::new(pending));
    let actions = supervisor
        .restarting("repair-actions", move || apply_actions(repairer.clone(), pending.clone()));

    let work = async move {
        serving.await;

        // A pass reads all assets without a pause, and must not hold up the calls of clients.
        let mut loops = join_all(loops);
        join(poll_fn(|context| block_in_place(|| loops.poll_unpin(context))), actions).await;
    };
    (handle, tokio::spawn(stop.run_until_cancelled_owned(work).map(drop)))
}

fn task_name(which: RepairLoop) -> &'static str {
    match which {
        RepairLoop::Repairs => "repair",
        RepairLoop::Migrations => "migrations",
        RepairLoop::NodeJobs => "node-jobs",
        RepairLoop::TierUpkeep => "tier-upkeep",
    }
}

async fn run_loop(repairer: Arc<Repairer<DaemonHost>>, which: RepairLoop) {
    repairer.run_loop(which).await;
}

/// Applies the operator's actions until every handle is dropped.
async fn apply_actions(
    repairer: Arc<Repairer<DaemonHost>>,
    pending: Arc<Mutex<mpsc::Receiver<PendingAction>>>,
) -> TaskEnd {
    let mut pending = pending.lock().await;
    while let Some((action, reply)) = idle(pending.recv()).await {
        // A caller that has gone needs no reply.
        let _ = reply.send(repairer.apply_action(action).await);
    }
    TaskEnd::Finished
}

impl RepairerHandle {
    pub fn status(&self) -> RepairStatus {
        self.repairer.status()
    }

    /// Returns once the repairer has applied the action.
    pub(crate) async fn send_action(&self, action: OperatorAction) -> Result<(), Failure> {
        let busy = || Failure::new(ErrorCode::Busy, "repair is busy; try again in a moment");
        let (reply, applied) = oneshot::channel();
        self.actions.try_send((action, reply)).map_err(|_| busy())?;
        match timeout(ACTION_TIMEOUT, applied).await {
            Ok(Ok(result)) => result,
            Ok(Err(_)) | Err(_) => Err(busy()),
        }
    }
}
