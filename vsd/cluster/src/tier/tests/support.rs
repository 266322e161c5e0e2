//! The service of one node, with a bucket for its tiers.

use std::{fmt::Debug, time::Duration};

use tokio::time::{Instant, sleep};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::call::Call;
use vsd_core_state::{access::caller::Caller, meta::table::LeaderTerm};

use super::memory_bucket::MemoryBucket;
use crate::{
    testing::{TempNode, call_of},
    tier::service::TierService,
};

pub(super) const SECRET: &str = "the-secret-of-the-bucket";
/// Only a test that fails waits this long.
const WAIT_TIMEOUT: Duration = Duration::from_secs(60);

pub(super) struct Tiers {
    pub(super) service: TierService,
    pub(super) bucket: MemoryBucket,
    pub(super) node: TempNode,
}

impl Tiers {
    /// A library without tiers, and an empty bucket.
    pub(super) async fn new() -> Self {
        let node = TempNode::new().await;
        let service = TierService { meta: node.meta.clone(), host: node.host.clone() };
        Self { service, bucket: MemoryBucket::start().await, node }
    }

    /// Creates a library with the tier `cold` in `s3://films/tier`.
    pub(super) async fn with_cold() -> Self {
        let tiers = Self::new().await;
        tiers.add(tiers.settings("cold", "s3://films/tier")).await.expect("it is added");
        tiers
    }

    pub(super) fn settings(&self, name: &str, place: &str) -> v1::TierSettings {
        let credentials = v1::BucketCredentials {
            key_id: "id".to_owned(),
            secret: SECRET.to_owned(),
            token: None,
        };
        let bucket = v1::BucketSettings {
            place: place.to_owned(),
            url: Some(self.bucket.url.clone()),
            credentials: Some(credentials),
            ..Default::default()
        };
        v1::TierSettings { name: name.to_owned(), bucket: Some(bucket), ..Default::default() }
    }

    pub(super) async fn add(&self, settings: v1::TierSettings) -> Result<v1::Tier, Failure> {
        self.service.add_tier(&admin(), settings).await
    }

    pub(super) async fn list(&self) -> Vec<v1::Tier> {
        self.service.list_tiers(&admin()).await.expect("they are listed").items
    }

    /// Waits for the node's first tick, before which the commands of a leader are refused.
    pub(super) async fn await_term(&self) -> LeaderTerm {
        let meta = &self.node.meta;
        let ticked_term = || meta.local().view().clock().expect("readable").term;
        wait_until(async || meta.leader_term() == Some(ticked_term())).await;
        ticked_term()
    }

    /// Lets the node report this of itself, and waits until the cluster's state has it.
    pub(super) async fn report(&self, info: v1::NodeInfo) {
        let meta = &self.node.meta;
        let total_bytes = info.disk_total_bytes;
        meta.set_node_info_source(Box::new(move || info.clone()));

        let is_known = |node: &v1::NodeInfo| node.disk_total_bytes == total_bytes;
        wait_until(async || meta.cluster_state().nodes.iter().any(is_known)).await;
    }
}

pub(super) fn admin() -> Call {
    call_of(Caller::AuthDisabled)
}

pub(super) fn named(name: &str) -> v1::TierRequest {
    v1::TierRequest { name: name.to_owned(), dry_run: false }
}

/// Requires a failure with this code, and returns its text.
#[track_caller]
pub(super) fn refused<T: Debug>(result: Result<T, Failure>, code: ErrorCode) -> String {
    let failure = result.expect_err("it is refused");
    assert_eq!(failure.code, code, "{failure}");
    failure.to_string()
}

pub(super) async fn wait_until(is_met: impl AsyncFn() -> bool) {
    let until = Instant::now() + WAIT_TIMEOUT;
    while !is_met().await {
        assert!(Instant::now() < until, "the condition is never met");
        sleep(Duration::from_millis(10)).await;
    }
}
