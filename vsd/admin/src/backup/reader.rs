//! Lets `vsctl verify` read from backups: says where they are, and reads the scheduled ones for it.
//!
//! The node that makes a scheduled backup reads it, since only that node can reach its folder and is sure to have `vsctl`. Any
//! other node passes the request on.
//!
//! Invariant: the caller learns only whether its own originals are intact. No key and no credential leaves a node.

use std::{collections::BTreeSet, sync::Arc, time::Duration};

use tokio::{sync::Semaphore, task::block_in_place, time::timeout};
use vs_client::{
    cli::{
        addresses::own_addresses,
        site::{site_of_servers, site_of_servers_at},
    },
    connect::Client,
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::NodeId,
    limit::PAGE_ITEMS_MAX,
};
use vs_wire::{failure_from_status, v1};
use vsd_base::{boxed, config::Config};
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        View,
        table::{
            Scope,
            backup_targets::{BackupSchedule, BackupTarget, name_of_place},
            notes::{BackupEncryption, KnownBackup},
        },
    },
};

use super::{
    known::{location_to_wire, observe},
    names::parse_id,
    nightly::BackupScheduler,
    nightly_child::read_with_child,
    placement::reported_sites,
};

/// How many children read backups at a time.
const READS_AT_ONCE: usize = 2;
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// A read may take this long, plus the time that its bytes need at the slowest rate.
const READ_TIMEOUT_BASE: Duration = Duration::from_secs(300);
const READ_BYTES_PER_S_MIN: u64 = 100_000;

#[derive(Debug)]
pub(crate) struct BackupReader {
    scheduler: BackupScheduler,
    config: Arc<Config>,
    permits: Semaphore,
}

impl BackupReader {
    pub(crate) fn new(scheduler: BackupScheduler, config: Arc<Config>) -> Self {
        Self { scheduler, config, permits: Semaphore::new(READS_AT_ONCE) }
    }

    #[boxed]
    pub(crate) async fn locate(&self) -> Result<v1::LocatedBackups, Failure> {
        let meta = &self.scheduler.meta;
        // A backup is most needed when there is no quorum.
        let state = meta.freshest().await;
        let view = state.view();

        let targets = view.backup_targets()?;
        let backups = view.notes()?.backups;
        let items = backups.into_iter().rev().map(|backup| located(backup, &targets)).collect();

        // A node in a container has only the container's addresses, but may advertise one of its machine.
        let nodes = meta.node_infos(&view)?;
        let mut sites = reported_sites(&nodes);
        sites.push(site_of_servers(&own_addresses()));
        let members = nodes.iter().filter(|node| !node.is_removed());
        block_in_place(|| sites.extend(members.map(|node| site_of_servers_at(&node.addr))));

        Ok(v1::LocatedBackups { items, library_sites: sites.into_iter().map(Into::into).collect() })
    }

    #[boxed]
    pub(crate) async fn read(
        &self,
        caller: &Caller,
        mut request: v1::ReadBackupRequest,
    ) -> Result<v1::BackupReading, Failure> {
        let meta = &self.scheduler.meta;
        let state = meta.read().await?;
        let targets = state.view().backup_targets()?;
        let Some(target) = targets.into_iter().find(|it| it.schedule.place() == request.place)
        else {
            return Err(Failure::new(ErrorCode::NotFound, "no backup is scheduled there")
                .hint("`vsctl backup schedule` lists them"));
        };
        let bytes = keep_permitted(&state.view(), caller, &mut request.originals)?;
        drop(state);

        let limit = READ_TIMEOUT_BASE + Duration::from_secs(bytes / READ_BYTES_PER_S_MIN);
        let leader = meta.cluster_state().leader.map(NodeId);
        let on_duty = target.schedule.folder.as_ref().map(|folder| folder.node).or(leader);
        let read = match on_duty {
            Some(node) if node == meta.node() => {
                self.read_here(&target.schedule, &request, limit).await
            }
            // A request is passed on only once, even if the leader changes meanwhile.
            Some(node) if !request.is_forwarded => self.forward(node, request).await,
            Some(_) | None => Err(Failure::new(ErrorCode::Busy, "the leader is changing")),
        };
        if caller.has(Scope::Operate) { read } else { read.map_err(without_details) }
    }

    async fn read_here(
        &self,
        schedule: &BackupSchedule,
        request: &v1::ReadBackupRequest,
        limit: Duration,
    ) -> Result<v1::BackupReading, Failure> {
        // The wait for a permit does not count, or a short read would fail behind two long ones.
        let _permit = self.permits.acquire().await;
        let read = read_with_child(&self.scheduler.tiers, &self.config, schedule, request);
        let timed_out =
            |_| Failure::new(ErrorCode::Timeout, "its disk or its server does not respond");
        let mut reading = timeout(limit, read).await.map_err(timed_out)??;

        // The reading stands even if it cannot be recorded, as on a full disk.
        if !request.dry_run
            && reading.is_news(request.originals.len())
            && let Err(failure) = observe(&self.scheduler.meta, &reading).await
        {
            tracing::debug!(%failure, "cannot record what was found of a backup");
        }

        hide_server(&mut reading.location);
        Ok(reading)
    }

    /// The call has no time limit here, because the other node limits the read.
    async fn forward(
        &self,
        node: NodeId,
        request: v1::ReadBackupRequest,
    ) -> Result<v1::BackupReading, Failure> {
        let meta = &self.scheduler.meta;
        let nodes = meta.node_infos(&meta.local().view())?;
        let Some(addr) =
            nodes.into_iter().find(|it| it.id == node.0 && it.status().is_up()).map(|it| it.addr)
        else {
            return Err(Failure::new(ErrorCode::Busy, format!("{node}, which has it, is down"))
                .hint("vsctl status"));
        };

        let client = Client::connect(meta.connector(), &[addr], CONNECT_TIMEOUT).await?;
        let request = v1::ReadBackupRequest { is_forwarded: true, ..request };
        let response = client.backup().read_backup(request).await;
        response.map(tonic::Response::into_inner).map_err(|status| failure_from_status(&status))
    }
}

pub(super) fn located(backup: KnownBackup, targets: &[BackupTarget]) -> v1::LocatedBackup {
    let is_scheduled = targets.iter().any(|target| target.schedule.place() == backup.place);
    let mut location = backup.location.map(location_to_wire);
    if is_scheduled {
        hide_server(&mut location);
    }

    v1::LocatedBackup {
        name: name_of_place(targets, &backup.place),
        place: backup.place,
        is_scheduled,
        is_encrypted: backup.encryption == Some(BackupEncryption::Encrypted),
        location,
    }
}

/// Leaves out repeated originals, and those that the caller may not ask for. Returns the bytes of the others.
fn keep_permitted(
    view: &View<'_>,
    caller: &Caller,
    originals: &mut Vec<v1::SavedOriginal>,
) -> Result<u64, Failure> {
    if originals.len() > PAGE_ITEMS_MAX as usize {
        let what = format!("{} originals exceed the maximum of {PAGE_ITEMS_MAX}", originals.len());
        return Err(Failure::new(ErrorCode::Invalid, what));
    }

    let mut bytes = 0;
    let mut seen = BTreeSet::new();
    for original in std::mem::take(originals) {
        let Some(record) = view.video(parse_id(&original.video, "video")?)? else { continue };
        let is_permitted =
            caller.has(Scope::Operate) || view.is_held_by(&record, caller.account())?;
        if is_permitted && seen.insert(record.id) {
            bytes += view
                .asset(record.asset)?
                .and_then(|asset| Some(asset.original()?.bytes))
                .unwrap_or(0);
            originals.push(original);
        }
    }
    Ok(bytes)
}

/// No client has to reach the server of a scheduled backup.
fn hide_server(location: &mut Option<v1::BackupLocation>) {
    if let Some(location) = location {
        location.url.clear();
    }
}

/// A failure may name a bucket's server, so only operators get its text.
fn without_details(failure: Failure) -> Failure {
    tracing::warn!(%failure, "cannot read a scheduled backup");
    Failure::new(failure.code, "its node cannot read it now")
        .hint("ask an operator to check `vsctl status`")
}
