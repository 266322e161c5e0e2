//! The `Operations` service.

use std::{sync::Arc, time::Duration};

use futures::{StreamExt, stream::BoxStream};
use tokio_util::io::ReaderStream;
use tonic::{Request, Status};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
};
use vs_wire::v1::{self, operations_server::Operations};
use vsd_core::meta::Command;

use super::{
    check::Check, cluster_checks, disk_checks, events, health::Health, node_checks,
    upgrade::UpgradeTimer,
};
use crate::{
    api::services::Services,
    caller::audit,
    config::Config,
    logging::recent_lines,
    meta::CommandOrigin,
    rpc::{Reply, answer, check_limit, reply},
    system::wall_ms,
};

const SNAPSHOT_PIECE_BYTES: usize = 256 << 10;
const DISK_TIMEOUT: Duration = Duration::from_secs(15);

#[derive(Debug)]
pub(crate) struct OperationsService {
    pub(crate) config: Arc<Config>,
    pub(crate) services: Services,
    pub(crate) upgrade: Arc<UpgradeTimer>,
}

impl OperationsService {
    /// For commands that may be applied twice.
    async fn change(&self, command: Command, dry_run: bool) -> Reply<v1::Done> {
        reply(
            self.services
                .meta
                .change(CommandOrigin::Node, command, dry_run)
                .await
                .map(|_| v1::Done {}),
        )
    }
}

fn to_wire(checks: impl IntoIterator<Item = Check>) -> v1::Checks {
    v1::Checks { items: checks.into_iter().map(|check| check.0).collect(), now_ms: wall_ms() }
}

#[tonic::async_trait]
impl Operations for OperationsService {
    async fn list_logs(&self, request: Request<v1::TailRequest>) -> Reply<v1::Lines> {
        let v1::TailRequest { after, limit } = request.into_inner();
        reply(check_limit(limit).map(|limit| v1::Lines { items: recent_lines(after, limit) }))
    }

    async fn list_events(&self, request: Request<v1::TailRequest>) -> Reply<v1::Lines> {
        let v1::TailRequest { after, limit } = request.into_inner();
        let list = |limit: usize| {
            events::list(
                &self.services.meta.local().view(),
                after,
                limit.try_into().unwrap_or(u32::MAX),
            )
        };
        reply(check_limit(limit).and_then(list).map(|items| v1::Lines { items }))
    }

    async fn check_node(&self, request: Request<v1::CheckRequest>) -> Reply<v1::Checks> {
        let config = self.config.clone();
        let disks = tokio::time::timeout(
            DISK_TIMEOUT,
            tokio::task::spawn_blocking(move || disk_checks::run(&config)),
        )
        .await;
        let stalled = || {
            vec![
                Check::new("disk-sync", "a disk does not answer")
                    .fail_if(true, "see `dmesg`, and replace the disk"),
            ]
        };
        let others = node_checks::run(&self.config, &self.services, request.get_ref().fix).await;
        reply(Ok(to_wire(
            disks.ok().and_then(Result::ok).unwrap_or_else(stalled).into_iter().chain(others),
        )))
    }

    async fn check_cluster(&self, request: Request<v1::CheckRequest>) -> Reply<v1::Checks> {
        let check = async {
            let health = Health::of(&self.services).await?;
            Ok(to_wire(cluster_checks::run(&health, &self.services, request.get_ref().fix).await))
        };
        answer(Box::pin(check)).await
    }

    async fn get_upgrade(&self, _: Request<v1::GetUpgradeRequest>) -> Reply<v1::UpgradeStatus> {
        answer(self.upgrade.status()).await
    }

    async fn finish_upgrade(&self, _: Request<v1::GetUpgradeRequest>) -> Reply<v1::UpgradeStatus> {
        answer(self.upgrade.finish()).await
    }

    type SaveSnapshotStream = BoxStream<'static, Result<v1::SnapshotBytes, Status>>;

    async fn save_snapshot(
        &self,
        _: Request<v1::SaveSnapshotRequest>,
    ) -> Reply<Self::SaveSnapshotStream> {
        audit("snapshot");
        answer(async {
            let meta = &self.services.meta;
            meta.read().await?;
            meta.inner.snapshot().await?;
            let file = meta.inner.state.snapshot_file().ok_or_else(|| {
                Failure::new(ErrorCode::Busy, "the snapshot was replaced meanwhile")
            })?;
            let pieces =
                ReaderStream::with_capacity(tokio::fs::File::from_std(file), SNAPSHOT_PIECE_BYTES);
            Ok(pieces.map(|piece| Ok(v1::SnapshotBytes { data: piece? })).boxed())
        })
        .await
    }

    async fn record_backup(&self, _: Request<v1::RecordBackupRequest>) -> Reply<v1::Done> {
        self.change(Command::BackupDone, false).await
    }

    async fn hide_node(&self, request: Request<v1::HideNodeRequest>) -> Reply<v1::Done> {
        self.change(
            Command::NodeHide { node: NodeId(request.get_ref().node) },
            request.get_ref().dry_run,
        )
        .await
    }
}
