//! `vsd serve`: one node from start to stop. What a role needs is started before it, and stopped
//! after it.

use std::{net::SocketAddr, sync::Arc, time::Duration};

use futures::FutureExt;
use tokio::{
    net::TcpListener,
    sync::{Notify, watch},
    task::JoinHandle,
};
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};
use vs_client::{
    connect::chunk::ChunkClient,
    trace::{Traces, collector_url},
};
use vs_core::error::{ErrorCode, Exit, Failure};
use vsd_access::{logins::Logins, switch};
use vsd_admin::{
    assembly::{Parts, start_services},
    node::Node,
    service::FailedChecks,
    upgrade::timer::UpgradeTimer,
};
use vsd_base::{
    config::{Config, RememberedAddresses, node_spec},
    logging::init_logging,
    supervisor::{Supervisor, TaskEnd, idle},
    system::{exit_for_signal, extend_start_timeout, raise_fd_limit, sd_notify, stop_signal},
};
use vsd_cluster::{
    DaemonHost,
    disk_changes::manager::{DiskManager, DiskParts},
    disks::keeper::DiskKeeper,
    gc::collector::GarbageCollector,
    host::buckets::Buckets,
    join::{
        chunk_dirs::{OpenDisk, open_storage_dirs},
        data_dir::{DataDir, NodeStage},
        ephemeral,
        first_start::{StartMode, open_data_dir},
        marker::MarkerFile,
        recovery_method::RecoveryMethod,
        registration::ServedDirs,
        request::{
            Seeds, check_not_running, join_cluster, members_for_rejoin, rejoin_cluster, source_ip,
        },
    },
    journal::{
        absent_dirs,
        given_up::keeper::GivenUpKeeper,
        keeper::JournalKeeper,
        key_files::{self, KeyFiles},
        recovery_mark,
        survey::DiskSurvey,
    },
    repair::executor::spawn_repairer,
};
use vsd_core_cluster::journal::{format::JournalOwner, reader::ScanDepth};
use vsd_core_engine::storage::cipher::KeyRing;
use vsd_core_state::{
    meta::{Command, table::Role},
    timing::Timing,
};
use vsd_library::{
    encode::EncodeTasks,
    upload::sessions::{Uploader, UploaderOptions},
};
use vsd_meta::{
    Meta,
    sealing::SealingKeys,
    service::meta_node::{MetaOptions, OpenMode},
    tls::node::NodeTls,
};
use vsd_store::{
    faults::{
        faulty_disk::open_faulty,
        injector::{FaultInjector, fault_injector},
    },
    maintenance::{
        service::MaintenanceService,
        worker::{MaintenanceWorker, maintenance_config},
    },
    storage::{disk::RealDisk, key_file::load_keys, reserve::MetaReserve, store::ChunkStore},
};

use super::{
    file_owner::{FileOwner, check_access},
    migration::{check_raft_runs, unnoticed_disk_fault, wait_until_migrated},
    node_info::{Reporters, local_node_info},
    routers::{NodeCounters, routers},
    tasks::spawn_background,
    timing::{heartbeat_interval, timing_from_environment},
};
use crate::port::{
    gate::{Gate, Routers},
    identify::Port,
    listen,
};

/// How often a joining node checks whether it has the beginning of the log, and how often it warns
/// that it has not.
const LOG_WAIT_POLL_INTERVAL: Duration = Duration::from_millis(10);
const LOG_WAIT_WARN_INTERVAL: Duration = Duration::from_secs(10);
/// How long the disks may take to seal what was being written.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the last report of failed syncs may take.
const LAST_REPORT_TIMEOUT: Duration = Duration::from_secs(2);
/// How often failed syncs are reported to the cluster.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);
/// How long uploads may take to stop; with what follows, stopping stays below 30 s.
const STOP_TIMEOUT: Duration = Duration::from_secs(15);
/// How often the daemon checks that Raft still runs.
const FATAL_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Runs a node until a signal ends it. `supervisor` is the `vsd dev` that started it, if one did:
/// then labs can inject faults.
pub(crate) fn main(
    config: &Config,
    mode: &StartMode,
    supervisor: Option<SocketAddr>,
) -> Result<Exit, Failure> {
    init_logging(&config.log)?;
    let addresses = RememberedAddresses::path(&config.node.data_dir);
    if addresses.exists() {
        tracing::info!(path = %addresses.display(), "using the addresses saved by `vsd start`");
    }

    let _traces = start_traces(config);
    let faults = supervisor.map(|supervisor| fault_injector(config, supervisor)).transpose()?;
    raise_fd_limit();
    check_access(&config.node.data_dir)?;
    let _owner = FileOwner::of_data_dir(config);

    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let runtime = runtime.map_err(|error| {
        Failure::new(ErrorCode::Internal, "cannot start threads").because(error)
    })?;
    let ended = runtime.block_on(run_node(config, mode, faults.as_ref()));
    runtime.shutdown_timeout(Duration::from_secs(1));
    ended
}

fn start_traces(config: &Config) -> Option<Traces> {
    let url = collector_url(&config.traces.url)?;
    Some(Traces::start(url, "vsd", config.node.advertised_addr(), config.traces.sample_percent))
}

async fn run_node(
    config: &Config,
    mode: &StartMode,
    faults: Option<&Arc<FaultInjector>>,
) -> Result<Exit, Failure> {
    let stop = stop_signal();
    tokio::pin!(stop);
    let starting = tokio::spawn(extend_start_timeout());
    let timing = timing_from_environment()?;

    // Ephemeral nodes and those of `vsd dev` are thrown away, so they get no marker.
    let marker =
        if faults.is_none() && !config.node.ephemeral { MarkerFile::of(config) } else { None };
    let keys = load_keys(&config.storage)?;
    let logins = Arc::new(Logins::new(config)?);
    let mut data = open_data_dir(config, mode, marker.as_ref()).await?;

    let owner = JournalOwner { cluster: data.identity.cluster, node: data.identity.node };
    let disks = DiskSurvey::read(&config.chunk_dirs(), &keys, ScanDepth::SkipRows).owned_by(owner);
    recovery_mark::check_and_clear(&data.meta(), &disks)?;
    absent_dirs::check(&data.meta(), &disks, config.node.advertised_addr())?;
    let keys = NodeKeys { storage: keys, journaled: disks.current_key_files() };
    key_files::repair(&keys.journaled, &config.node.data_dir)?;

    check_not_running(config, &data).await?;
    let listeners = bind_ports(config).await?;

    let seeds = tokio::select! {
        seeds = find_cluster(&mut data, config, mode.members(), marker.as_ref()) => seeds?,
        signal = &mut stop => return Ok(exit_for_signal(signal)),
    };

    let reserve = Arc::new(MetaReserve::open(&data.meta()));
    let options = meta_options(config, &data, seeds, timing, &disks)?;

    // The survey holds the directories open, which would keep a removed disk from being unmounted.
    drop(disks);
    let meta = open_meta(config, options).await?;
    data.set_incarnation(meta.incarnation())?;

    // The ports are served before the node is ready, since it needs other nodes to get ready.
    let (closing, closed) = watch::channel(false);
    let gate = Arc::new(Gate::new(config, meta.clone(), logins));
    let serving = listeners.into_iter().map(|(port, listener)| {
        let serving =
            listen::serve(listener, port, gate.clone(), wait_until_closed(closed.clone()));
        meta.supervisor().vital("port", idle(serving).map(|()| TaskEnd::Finished))
    });
    let server = tokio::spawn(futures::future::join_all(serving));

    let start =
        Box::pin(RunningNode::start(config, &mut data, &gate, &reserve, keys, closed, faults));
    let started = tokio::select! {
        started = start => Some(started),
        signal = &mut stop => {
            tracing::info!(%signal, "stopping before the node was ready");
            None
        }
    };
    let running = match started {
        Some(Ok((running, ready_routers))) => {
            if let Some(marker) = marker {
                marker.keep_updated(data.identity.cluster, meta.clone());
            }
            ephemeral::warn_if_permanent(config, &meta);
            let _ = gate.routers.set(ready_routers);
            running.serving.notify_one();
            running
        }
        ended => {
            let _ = closing.send(true);
            ephemeral::leave(&meta).await;
            meta.shutdown().await;
            return match ended {
                None => Ok(Exit::Terminated),
                Some(failed) => failed.map(|_| Exit::Ok),
            };
        }
    };

    let keep_reserve = move || {
        let reserve = reserve.clone();
        async move { reserve.run().await }
    };
    let reserve_task = tokio::spawn(meta.supervisor().restarting("reserve", keep_reserve));
    starting.abort();
    sd_notify("READY=1");
    tracing::info!(
        node = %data.identity.node,
        cluster = %data.identity.cluster,
        listen = %config.node.listen,
        roles = role_names(&config.node.roles),
        "ready"
    );

    let signal = tokio::select! {
        signal = stop => signal,
        failure = wait_for_fatal_error(&meta, &running.fault_reporter.restart_needed) => {
            sd_notify("STOPPING=1");
            return Err(failure);
        }
    };
    tracing::info!(%signal, "stopping");
    sd_notify("STOPPING=1");
    reserve_task.abort();
    running.stop(&meta, server, &closing).await;
    tracing::info!("stopped");
    Ok(exit_for_signal(signal))
}

/// Joins, rejoins without a log, or just learns where the other nodes are.
async fn find_cluster(
    data: &mut DataDir,
    config: &Config,
    members: &[String],
    marker: Option<&MarkerFile>,
) -> Result<Seeds, Failure> {
    if !data.has_lost_log() {
        return join_cluster(data, config, members).await;
    }
    tracing::warn!(path = %data.meta().display(), "the metadata of this node is lost");
    rejoin_cluster(data, config, &members_for_rejoin(config, members, marker)?).await
}

/// Opens the metadata. If it is damaged, the error names the way back for this very node.
async fn open_meta(config: &Config, options: MetaOptions) -> Result<Meta, Failure> {
    Meta::open(options).await.map_err(|error| {
        if error.needs_recovery() {
            Failure::from(error).hint(RecoveryMethod::of(config).hint())
        } else {
            error.into()
        }
    })
}

/// The keys that a node has read before it starts.
struct NodeKeys {
    /// The keys for encryption at rest.
    storage: KeyRing,
    /// The key files that the metadata journal has saved.
    journaled: KeyFiles,
}

/// Resolves once the daemon is closing.
async fn wait_until_closed(mut closed: watch::Receiver<bool>) {
    let _ = closed.wait_for(|closed| *closed).await;
}

/// What runs while a node is ready.
struct RunningNode {
    store: Arc<ChunkStore>,
    maintenance: MaintenanceService,
    gc: Arc<GarbageCollector>,
    journal: JournalKeeper,
    repairer_task: JoinHandle<()>,
    repairer_stop: CancellationToken,
    /// Notified once the ports answer the calls of all roles.
    serving: Arc<Notify>,
    uploader: Uploader,
    encoding: EncodeTasks,
    fault_reporter: FaultReporter,
    background: Vec<AbortOnDropHandle<()>>,
    node: Node,
}

impl RunningNode {
    /// Starts the roles, once the cluster knows this node's directories.
    async fn start(
        config: &Config,
        data: &mut DataDir,
        gate: &Arc<Gate>,
        reserve: &Arc<MetaReserve>,
        keys: NodeKeys,
        closed: watch::Receiver<bool>,
        faults: Option<&Arc<FaultInjector>>,
    ) -> Result<(Self, Routers), Failure> {
        let meta = &gate.meta;
        become_member(config, data, meta).await?;

        let id = data.identity.node;
        let NodeKeys { storage: keys, journaled } = keys;
        let disks = start_disks(config, data, meta, &keys, faults).await?;
        let store = disks.store.clone();
        let given_up = disks.given_up.clone();
        let maintenance = disks.maintenance.clone();
        let journal = JournalKeeper::start(
            config,
            meta.clone(),
            store.clone(),
            keys,
            journaled,
            given_up.clone(),
        );
        let reporters = Reporters {
            disks: disks.keeper.clone(),
            given_up: given_up.clone(),
            presence: Arc::default(),
            failed_checks: FailedChecks::default(),
            local_users: gate.logins.local_users.clone(),
            usage: Arc::default(),
        };
        let info =
            local_node_info(&store, reporters.clone(), reserve, Arc::downgrade(gate), config);
        meta.set_node_info_source(info);

        let buckets = Arc::new(Buckets::new(meta.clone()));
        let new_client = || ChunkClient::with_local_address(meta.connector(), source_ip(config));
        let new_host =
            |chunks| DaemonHost::new(meta.clone(), store.clone(), buckets.clone(), chunks);
        let host = Arc::new(new_host(new_client()));

        let options = UploaderOptions::new(config, data.spool(), &disks, host.clone());
        let uploader = Uploader::start(options, meta.clone()).await?;

        // Repair has a host of its own, so that the metrics count what it sends apart from uploads.
        let chunks = new_client();
        let repair_host = new_host(chunks.clone());
        let repair_sender = repair_host.sender().clone();
        let repairer_stop = CancellationToken::new();
        let serving = Arc::new(Notify::new());
        let (repairer, repairer_task) =
            spawn_repairer(repair_host, serving.clone().notified_owned(), repairer_stop.clone());
        let gc =
            Arc::new(GarbageCollector::start(meta.clone(), store.clone(), given_up.clone(), id));

        let parts = Parts {
            disks,
            host,
            chunks,
            repairer,
            uploader: uploader.clone(),
            presence: reporters.presence,
            failed_checks: reporters.failed_checks,
            local_users: reporters.local_users,
            shutdown: closed,
            // Only `vsd dev` starts nodes that take faults.
            is_throwaway: faults.is_some(),
        };
        let (node, worker_tools) = start_services(config, parts)?;
        reporters.usage.get_or_init(|| Arc::downgrade(&node.library.usage));
        let encoding = EncodeTasks::start(worker_tools, node.encoder_host.clone(), config);

        let upgrade = UpgradeTimer::new(config, meta.clone());
        let config = Arc::new(config.clone());
        let counters = NodeCounters {
            reserve: reserve.clone(),
            gc: gc.clone(),
            repair_sender,
            gate: Arc::downgrade(gate),
        };
        let background = spawn_background(&config, &node, upgrade.clone());
        let routers =
            routers(&config, node.clone(), gate.logins.clone(), upgrade, counters, faults)?;

        let fault_reporter =
            FaultReporter::start(node.admin.disk_manager.clone(), meta.supervisor());
        let running = Self {
            store,
            maintenance,
            gc,
            journal,
            repairer_task,
            repairer_stop,
            serving,
            uploader,
            encoding,
            fault_reporter,
            node,
            background,
        };
        Ok((running, routers))
    }

    /// Stops the roles, then the ports, the disks and the metadata.
    async fn stop(self, meta: &Meta, server: JoinHandle<Vec<()>>, closing: &watch::Sender<bool>) {
        drop(self.background);
        tokio::join!(self.node.live.stop(), self.node.library.commit_before_stop());
        self.gc.stop();
        self.repairer_stop.cancel();
        if let Err(error) = self.repairer_task.await {
            tracing::error!(%error, "the repair task failed");
        }

        // With another leader from here on, nobody waits for an election.
        meta.step_down().await;

        // Uploads end first, while they can still write chunks. Their streams end with them.
        let stopping = futures::future::join(self.uploader.stop(), self.encoding.stop());
        if tokio::time::timeout(STOP_TIMEOUT, stopping).await.is_err() {
            tracing::warn!("some uploads did not stop in time; they resume at the next start");
        }

        let _ = closing.send(true);
        if let Err(error) = server.await {
            tracing::error!(%error, "the server task failed");
        }

        self.journal.stop().await;
        let maintenance = self.maintenance;
        let store = self.store;
        let shutdown =
            tokio::task::spawn_blocking(move || close_storage(&maintenance.workers(), &store));
        if tokio::time::timeout(CLOSE_TIMEOUT, shutdown).await.is_err() {
            tracing::warn!(
                "a disk is not responding; acknowledged data is safe, but the next start will be \
                 slower"
            );
        }

        self.fault_reporter.stop().await;
        ephemeral::leave(meta).await;
        if tokio::time::timeout(CLOSE_TIMEOUT, meta.shutdown()).await.is_err() {
            tracing::warn!("the metadata did not close in time; acknowledged changes are safe");
        }
    }
}

/// Opens the chunk directories, and starts what looks after them.
async fn start_disks(
    config: &Config,
    data: &DataDir,
    meta: &Meta,
    keys: &KeyRing,
    faults: Option<&Arc<FaultInjector>>,
) -> Result<DiskParts, Failure> {
    let faults = faults.cloned();
    let open_disk: Box<OpenDisk> = Box::new(move |path, lock| match &faults {
        Some(faults) => open_faulty(path, Some(lock), faults.clone()),
        None => RealDisk::new(path, Some(lock)),
    });
    let (store, mut registration) = open_storage_dirs(config, meta, keys, &*open_disk).await?;
    absent_dirs::record(&data.meta(), meta, &store.dirs())?;
    wait_until_migrated(meta, &config.node.data_dir, &mut registration).await?;
    switch::secure_if_exposed(config, meta).await?;

    let store = Arc::new(store);
    Ok(DiskParts {
        meta: meta.clone(),
        meta_dir: data.meta(),
        keys: keys.clone(),
        open_disk,
        given_up: GivenUpKeeper::open(meta.clone(), store.clone(), keys.clone(), &data.meta()),
        keeper: DiskKeeper::new(meta.clone(), store.clone()),
        maintenance: MaintenanceService::start(
            meta.node(),
            &store.dirs(),
            maintenance_config(&config.storage),
        )?,
        registration: registration.into(),
        store,
    })
}

async fn become_member(config: &Config, data: &mut DataDir, meta: &Meta) -> Result<(), Failure> {
    wait_for_log(config, meta).await?;
    data.set_member()?;
    switch::prepare(config, meta).await
}

/// Waits until a leader has sent the beginning of the log.
async fn wait_for_log(config: &Config, meta: &Meta) -> Result<(), Failure> {
    let mut warn = tokio::time::interval(LOG_WAIT_WARN_INTERVAL);
    warn.tick().await;
    loop {
        check_raft_runs(meta)?;
        if meta.is_initialized() {
            return Ok(());
        }
        tokio::select! {
            () = tokio::time::sleep(LOG_WAIT_POLL_INTERVAL) => {}
            _ = warn.tick() => {
                let addr = config.node.advertised_addr();
                tracing::warn!("the leader has not reached this node at {addr} yet; check the firewall")
            }
        }
    }
}

/// Stops maintenance and seals what is being written. Each directory has a thread, so that none
/// waits for another's disk.
fn close_storage(workers: &[Arc<MaintenanceWorker>], store: &ChunkStore) {
    workers.iter().for_each(|worker| worker.request_stop());
    std::thread::scope(|scope| {
        for worker in workers {
            scope.spawn(|| worker.shutdown());
        }
        store.shutdown();
    });
}

/// Binds the main port, and on a gateway the others that are configured.
async fn bind_ports(config: &Config) -> Result<Vec<(Port, TcpListener)>, Failure> {
    let is_gateway = config.node.roles.contains(&Role::Gateway);
    let web_port = if is_gateway { config.gateway.http_listen.parse().ok() } else { None };

    let mut listeners = Vec::new();
    for (port, addr, flag) in [
        (Port::Main, Some(config.node.listen), "--listen "),
        (Port::Web, web_port, "--set gateway.http_listen="),
        (Port::Apps, config.jellyfin_port(), "--set gateway.jellyfin_listen="),
    ] {
        if let Some(addr) = addr {
            listeners.push((port, bind(addr, flag).await?));
        }
    }
    Ok(listeners)
}

/// Listens on an address. `flag` is what precedes such an address on the command line.
async fn bind(addr: SocketAddr, flag: &str) -> Result<TcpListener, Failure> {
    TcpListener::bind(addr).await.map_err(|error| cannot_listen(addr, flag, &error))
}

/// The error for an address that cannot be bound. `flag` is what precedes it on the command line.
pub(super) fn cannot_listen(addr: SocketAddr, flag: &str, error: &std::io::Error) -> Failure {
    let other = SocketAddr::new(addr.ip(), addr.port().wrapping_add(10));
    Failure::new(ErrorCode::Conflict, format!("cannot listen on {addr}"))
        .because(error)
        .hint(format!("use a different port with `{flag}{other}`"))
}

fn meta_options(
    config: &Config,
    data: &DataDir,
    seeds: Seeds,
    timing: Timing,
    disks: &DiskSurvey,
) -> Result<MetaOptions, Failure> {
    let identity = &data.identity;
    let first =
        Command::Bootstrap { cluster: identity.cluster, node: node_spec(config), dirs: Vec::new() };
    Ok(MetaOptions {
        dir: data.meta(),
        cluster: identity.cluster,
        incarnation: identity.incarnation,
        node: identity.node,
        addr: config.node.advertised_addr(),
        source_ip: source_ip(config),
        mode: match identity.stage {
            NodeStage::Bootstrapping => OpenMode::Bootstrap(Box::new(first)),
            NodeStage::Joining | NodeStage::Admitted => OpenMode::Join,
            NodeStage::Member => OpenMode::Existing,
        },
        seeds,
        snapshot_entries: config.metadata.snapshot_entries,
        tls: NodeTls::load(config, identity.node)?,
        sealing_keys: Arc::new(SealingKeys::new(&config.node.data_dir)),
        timing,
        election_timeout: config.metadata.election_timeout.0,
        heartbeat_interval: heartbeat_interval(timing, config.metadata.election_timeout.0),
        journal: config.metadata.journal,
        disks: disks.evidence(),
    })
}

/// The task that runs [`report_failed_fsyncs`].
struct FaultReporter {
    task: JoinHandle<()>,
    send_last_report: watch::Sender<bool>,
    /// Notified when the cluster knows of a fault in a directory that this node opened as healthy.
    restart_needed: Arc<Notify>,
}

impl FaultReporter {
    fn start(disks: Arc<DiskManager>, supervisor: &Supervisor) -> Self {
        let (send_last_report, last_report) = watch::channel(false);
        let restart_needed = Arc::new(Notify::new());
        let notify = restart_needed.clone();
        let reporting = supervisor.restarting("fault-reports", move || {
            report_failed_fsyncs(disks.clone(), last_report.clone(), notify.clone())
        });
        Self { task: tokio::spawn(reporting), send_last_report, restart_needed }
    }

    /// The last report includes syncs that failed while this node stopped.
    async fn stop(self) {
        let _ = self.send_last_report.send(true);
        let _ = tokio::time::timeout(LAST_REPORT_TIMEOUT, self.task).await;
    }
}

/// Reports failed syncs: the cluster remembers them, so that a directory does not look healthy
/// again after a restart.
async fn report_failed_fsyncs(
    disks: Arc<DiskManager>,
    mut last_report: watch::Receiver<bool>,
    restart_needed: Arc<Notify>,
) -> TaskEnd {
    let mut is_last = false;
    while !is_last {
        is_last =
            tokio::time::timeout(REPORT_INTERVAL, last_report.wait_for(|last| *last)).await.is_ok();
        match disks.report_faults().await {
            Ok(ServedDirs::AsRegistered) => {}
            Ok(ServedDirs::UnnoticedFault) => restart_needed.notify_one(),
            Err(failure) if failure.code.is_retryable() => {
                tracing::debug!(%failure, "cannot report storage faults now")
            }
            Err(failure) => {
                tracing::warn!(
                    %failure,
                    "cannot report the state of this node's chunk directories"
                )
            }
        }
    }
    TaskEnd::Finished
}

/// Why the process has to be started again, once it has.
async fn wait_for_fatal_error(meta: &Meta, restart_needed: &Notify) -> Failure {
    let stopped = async {
        loop {
            if let Err(failure) = check_raft_runs(meta) {
                return failure;
            }
            if let Err(failure) =
                ephemeral::check_not_removed(meta).and(meta.check_not_rolled_back())
            {
                return failure;
            }
            if let Err(failure) = meta.check_no_twin().await {
                return failure;
            }
            meta.poller().next_poll(FATAL_POLL_INTERVAL).await;
        }
    };
    tokio::select! {
        failure = stopped => failure,
        () = restart_needed.notified() => unnoticed_disk_fault(),
    }
}

/// Roles as text, for logs.
pub(crate) fn role_names(roles: &[Role]) -> String {
    roles.iter().map(|role| role.as_str()).collect::<Vec<_>>().join(",")
}
