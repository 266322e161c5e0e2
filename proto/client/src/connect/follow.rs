//! Watches the cluster's state on any reachable node, and reconnects when the stream ends.

use std::{ops::ControlFlow, time::Duration};

use tokio::time::{sleep, timeout};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::{
    failure_from_status,
    v1::{ClusterState, ClusterWatchRequest},
};

use super::{
    channel::{Client, call},
    failover::FailoverClient,
};

/// Nodes send the state once a second. One that is silent for this long is given up.
const IDLE_TIMEOUT: Duration = Duration::from_secs(3);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
const RECONNECT_DELAY: Duration = Duration::from_millis(250);

/// Calls `on_state` with every state, and with a failure whenever a stream ends, until it returns
/// `Break`. The next stream is from another node if there is one.
pub async fn watch_cluster(
    cluster: &FailoverClient,
    mut on_state: impl FnMut(Result<ClusterState, Failure>) -> ControlFlow<()>,
) {
    let mut last: Option<String> = None;
    loop {
        let endpoints = rotate_past(cluster.endpoints(), last.as_deref());
        let ended = match Client::connect(cluster.connector(), &endpoints, CONNECT_TIMEOUT).await {
            Ok(client) => {
                last = Some(client.addr().to_owned());
                stream(&client, &mut on_state).await
            }
            Err(failure) => ControlFlow::Continue(failure),
        };

        match ended {
            ControlFlow::Break(()) => return,
            ControlFlow::Continue(failure) => {
                if on_state(Err(failure)).is_break() {
                    return;
                }
            }
        }
        sleep(RECONNECT_DELAY).await;
    }
}

/// Passes on the states of one node until its stream ends.
async fn stream(
    client: &Client,
    on_state: &mut impl FnMut(Result<ClusterState, Failure>) -> ControlFlow<()>,
) -> ControlFlow<(), Failure> {
    let mut states = match call(IDLE_TIMEOUT, client.cluster().watch(ClusterWatchRequest {})).await
    {
        Ok(states) => states,
        Err(failure) => return ControlFlow::Continue(failure),
    };

    loop {
        let lost = |why: &str| {
            let what = format!("lost the cluster state stream from {}", client.addr());
            Failure::new(ErrorCode::Unreachable, what).because(why)
        };
        match timeout(IDLE_TIMEOUT, states.message()).await {
            Ok(Ok(Some(state))) => on_state(Ok(state))?,
            Ok(Ok(None)) => return ControlFlow::Continue(lost("the node closed it")),
            Ok(Err(status)) => return ControlFlow::Continue(failure_from_status(&status)),
            Err(_) => return ControlFlow::Continue(lost("the node stopped sending")),
        }
    }
}

/// Puts the endpoint that failed at the end.
fn rotate_past(mut endpoints: Vec<String>, failed: Option<&str>) -> Vec<String> {
    if let Some(at) = endpoints.iter().position(|addr| Some(addr.as_str()) == failed) {
        endpoints.rotate_left(at + 1);
    }
    endpoints
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn failed_endpoint_comes_last() {
        let all = || ["a", "b", "c"].map(str::to_owned).to_vec();
        assert_eq!(rotate_past(all(), None), ["a", "b", "c"]);
        assert_eq!(rotate_past(all(), Some("b")), ["c", "a", "b"]);
        assert_eq!(rotate_past(all(), Some("x")), ["a", "b", "c"]);
    }
}
