//! The gRPC service `Tiers`, as an adapter over [`TierService`] and [`BackupScheduler`].

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    tiers_server::{Tiers, TiersServer},
};
use vsd_base::rpc::{Reply, reply, split};
use vsd_cluster::tier::service::TierService;

use crate::backup::nightly::BackupScheduler;

struct Adapter {
    tiers: TierService,
    backups: BackupScheduler,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, tiers: TierService, backups: BackupScheduler) -> Routes {
    routes.add_service(TiersServer::new(Adapter { tiers, backups }))
}

#[tonic::async_trait]
impl Tiers for Adapter {
    async fn list_tiers(&self, request: Request<v1::ListTiersRequest>) -> Reply<v1::TierList> {
        let (call, _) = split(request)?;
        reply(self.tiers.list_tiers(&call).await)
    }

    async fn plan_tiers(&self, request: Request<v1::PlanTiersRequest>) -> Reply<v1::TierPlan> {
        reply(self.tiers.plan_tiers(request.into_inner()).await)
    }

    async fn add_tier(&self, request: Request<v1::TierSettings>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.add_tier(&call, request).await)
    }

    async fn set_tier(&self, request: Request<v1::TierSettings>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.set_tier(&call, request).await)
    }

    async fn check_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.check_tier(&call, request).await)
    }

    async fn scrub_tier(&self, request: Request<v1::ScrubTierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.scrub_tier(&call, request).await)
    }

    async fn snapshot_tier(&self, request: Request<v1::SnapshotTierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.request_snapshot(&call, request).await)
    }

    async fn claim_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.claim_tier(&call, request).await)
    }

    async fn give_up_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.give_up_tier(&call, request).await)
    }

    async fn remove_tier(&self, request: Request<v1::TierRequest>) -> Reply<v1::Tier> {
        let (call, request) = split(request)?;
        reply(self.tiers.remove_tier(&call, request).await)
    }

    async fn set_backup_schedule(
        &self,
        request: Request<v1::SetBackupScheduleRequest>,
    ) -> Reply<v1::BackupSchedule> {
        let (call, request) = split(request)?;
        reply(self.backups.set_backup_schedule(&call, request).await)
    }

    async fn get_backup_schedule(
        &self,
        _: Request<v1::GetBackupScheduleRequest>,
    ) -> Reply<v1::BackupSchedule> {
        let all = self.backups.list_backup_schedules().await;
        reply(all.map(|all| all.into_iter().next().unwrap_or_default()))
    }

    async fn list_backup_schedules(
        &self,
        _: Request<v1::ListBackupSchedulesRequest>,
    ) -> Reply<v1::BackupSchedules> {
        reply(self.backups.list_backup_schedules().await.map(|items| v1::BackupSchedules { items }))
    }
}
