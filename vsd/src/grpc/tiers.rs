//! The gRPC service `Tiers`, as an adapter over [`TierService`].

use tonic::Request;
use vs_wire::v1::{self, tiers_server::Tiers};

use crate::{
    rpc::{Reply, reply, split},
    tier::service::TierService,
};

#[tonic::async_trait]
impl Tiers for TierService {
    async fn list_tiers(&self, request: Request<v1::ListTiersRequest>) -> Reply<v1::TierList> {
        let (call, _) = split(request)?;
        reply(self.list_tiers(&call).await)
    }

    async fn plan_tiers(&self, request: Request<v1::PlanTiersRequest>) -> Reply<v1::TierPlan> {
        reply(self.plan_tiers(request.into_inner()).await)
    }

    async fn add_tier(&self, request: Request<v1::TierSettings>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.add_tier(&call, request).await)
    }

    async fn set_tier(&self, request: Request<v1::TierSettings>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.set_tier(&call, request).await)
    }

    async fn check_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.check_tier(&call, request).await)
    }

    async fn scrub_tier(&self, request: Request<v1::ScrubTierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.scrub_tier(&call, request).await)
    }

    async fn snapshot_tier(&self, request: Request<v1::SnapshotTierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.request_snapshot(&call, request).await)
    }

    async fn claim_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.claim_tier(&call, request).await)
    }

    async fn give_up_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.give_up_tier(&call, request).await)
    }

    async fn remove_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.remove_tier(&call, request).await)
    }

    async fn set_backup_schedule(
        &self,
        request: Request<v1::SetBackupScheduleRequest>,
    ) -> Reply<v1::BackupSchedule> {
        let (call, request) = split(request)?;
        reply(self.set_backup_schedule(&call, request).await)
    }

    async fn get_backup_schedule(
        &self,
        _: Request<v1::GetBackupScheduleRequest>,
    ) -> Reply<v1::BackupSchedule> {
        reply(self.get_backup_schedule().await)
    }
}
