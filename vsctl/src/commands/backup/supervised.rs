//! The child's side of a [nightly run](vs_client::cli::supervised).

use std::{env, io};

use vs_client::cli::{
    failure_from_chain,
    supervised::{SUPERVISOR_VARIABLE, encode_failure},
};
use vs_core::{
    error::{Exit, Failure},
    text::counted,
};
use vsctl_terminal::output;

pub(super) fn is_supervised() -> bool {
    env::var_os(SUPERVISOR_VARIABLE).is_some()
}

/// Completes when the daemon that has started this process is gone. Without one it never does.
pub(super) async fn orphaned() {
    if !is_supervised() {
        return std::future::pending().await;
    }
    // The daemon writes nothing, so any end of the read means that its end of the pipe is closed.
    drop(tokio::task::spawn_blocking(|| io::copy(&mut io::stdin(), &mut io::sink())).await);
}

/// The daemon keeps one failure, so the first video stands for all that have failed.
pub(super) fn outcome(failures: Vec<Failure>) -> anyhow::Result<Exit> {
    let others = failures.len().saturating_sub(1);
    match failures.into_iter().next() {
        None => Ok(Exit::Ok),
        Some(first) if others == 0 => Err(first.into()),
        Some(first) => {
            Err(first.because(format!("{} failed too", counted(others, "other video"))).into())
        }
    }
}

/// Tells the daemon why the run has failed, if it has.
pub(super) fn report(ended: &anyhow::Result<Exit>) {
    if let Err(error) = ended
        && is_supervised()
    {
        let failure = failure_from_chain(error.chain());

        // A daemon that does not read this any more has no use for it.
        drop(output::write(&encode_failure(&failure)));
    }
}
