//! Finds out whether the bucket of a tier keeps what is deleted from it, and records that.

use std::{collections::BTreeMap, time::Duration};

use tokio::{
    task::block_in_place,
    time::{Instant, sleep},
};
use vs_client::s3::bucket::Bucket;
use vs_core::{error::Failure, tier::MARKER_KEY};
use vsd_base::boxed;
use vsd_core_state::meta::{TierCommand, table::tiers::TierRecord};

use super::service::TierService;

/// How often a bucket is checked. Somebody may turn versions on, or add the lifecycle rule, at any
/// time.
const CHECK_INTERVAL: Duration = Duration::from_secs(86_400);

impl TierService {
    /// Checks whether the buckets keep old versions. It runs for ever, and does nothing unless this
    /// node leads.
    #[boxed]
    pub async fn keep_checking_versions(self) {
        let mut checked_at = BTreeMap::new();
        loop {
            sleep(self.meta.timing().tier_watch).await;
            let tiers = self.meta.local().view().tiers().unwrap_or_default();
            for tier in tiers.iter().filter(|tier| tier.is_readable()) {
                let is_due = checked_at
                    .get(&tier.id)
                    .is_none_or(|at: &Instant| at.elapsed() > CHECK_INTERVAL);
                if is_due && self.meta.leader_term().is_some() {
                    checked_at.insert(tier.id, Instant::now());
                    self.check_versions(tier).await;
                }
            }
        }
    }

    /// Whether the bucket keeps old versions. If the store does not tell, its last answer stands.
    pub(super) async fn check_versions(&self, tier: &TierRecord) -> bool {
        self.ask_about_versions(tier).await.unwrap_or_else(|failure| {
            tracing::debug!(tier = tier.name, %failure, "cannot check whether the bucket is versioned");
            tier.keeps_versions
        })
    }

    async fn ask_about_versions(&self, tier: &TierRecord) -> Result<bool, Failure> {
        let credentials = self.host.buckets.credentials(&tier.access).await?;
        let bucket = block_in_place(|| Bucket::new(&tier.access.spec, credentials))?;
        let keeps_versions = bucket.keeps_versions(MARKER_KEY).await?;

        if keeps_versions != tier.keeps_versions {
            let found = TierCommand::KeepsVersions { tier: tier.id, keeps_versions };
            self.meta.change_as_node(found).await?;
        }
        Ok(keeps_versions)
    }
}
