//! What a running node serves: its gRPC services, its HTTP routes and its metrics.

use std::sync::{Arc, Weak};

use vs_core::error::Failure;
use vsd_access::{accounts, logins::Logins, service::AccessService};
use vsd_admin::{
    doctor::{
        health::Health,
        probes::{self, Probes},
    },
    node::Node,
    operations::OperationsService,
    upgrade::timer::UpgradeTimer,
};
use vsd_base::{config::Config, logging, metrics::Metrics};
use vsd_cluster::{
    gc::collector::GarbageCollector, host::chunks::ChunkSender, journal::keeper::journal_metrics,
};
use vsd_core_state::{access::caller::Caller, meta::table::Role};
use vsd_gateway::{routes, state::Gateway};
use vsd_jellyfin::server::JellyfinServer;
use vsd_store::{
    faults::injector::{FaultInjector, FaultService},
    storage::{http, reserve::MetaReserve},
};

use crate::{
    grpc,
    port::gate::{Gate, Routers},
};

/// The parts of a node that have metrics and are not in [`Node`].
pub(super) struct NodeCounters {
    pub(super) reserve: Arc<MetaReserve>,
    pub(super) gc: Arc<GarbageCollector>,
    pub(super) repair_sender: ChunkSender,
    /// The gate, which counts requests. It is weak because the gate owns the routers.
    pub(super) gate: Weak<Gate>,
}

struct Scrape {
    counters: NodeCounters,
    node: Node,
    logins: Arc<Logins>,
    gateway: Option<Arc<Gateway>>,
    apps: Option<Arc<JellyfinServer>>,
}

/// The routers that the gate sends requests to.
pub(super) fn routers(
    config: &Arc<Config>,
    node: Node,
    logins: Arc<Logins>,
    upgrade: Arc<UpgradeTimer>,
    counters: NodeCounters,
    faults: Option<&Arc<FaultInjector>>,
) -> Result<Routers, Failure> {
    let access = AccessService::new(
        config,
        node.meta.clone(),
        node.library.clone(),
        node.reader.clone(),
        logins.clone(),
    );
    let operations = OperationsService { config: config.clone(), node: node.clone(), upgrade };
    let faults = FaultService::new(node.id, node.store.clone(), faults.cloned());
    let grpc = grpc::router(&node, access.clone(), operations.clone(), faults)?;

    let is_gateway = config.node.roles.contains(&Role::Gateway);
    let gateway = is_gateway.then(|| Arc::new(Gateway::new(access, operations)));
    let apps = if config.jellyfin_port().is_some() { gateway.clone() } else { None };
    let apps = apps.map(|gateway| Arc::new(JellyfinServer::new(config, gateway)));

    let scrape = Scrape {
        counters,
        node: node.clone(),
        logins,
        gateway: gateway.clone(),
        apps: apps.clone(),
    };
    let rebuilder = Arc::new(node.admin.unstored_chunks.clone());
    let peers = Arc::new(node.uploader.host().sender().clone());
    let mut http = http::router(node.store.clone(), node.id, rebuilder, peers)
        .merge(probes::router(probes_of(node, scrape)));
    if let Some(gateway) = &gateway {
        http = http.merge(routes::router(gateway.clone()));
    }
    Ok(Routers { grpc, http, refusals: gateway.map(routes::refusals), apps })
}

fn probes_of(node: Node, scrape: Scrape) -> Probes {
    let store = node.store.clone();
    let scrape = Arc::new(scrape);
    Probes {
        // The port is open only while the node can serve, so this only tells whether a chunk
        // directory takes writes.
        ready: Arc::new(move || store.ready()),
        problems: Arc::new(move |caller| {
            let node = node.clone();
            Box::pin(async move { Ok(Health::of(&node, &caller).await?.failures()) })
        }),
        metrics: Arc::new(move || Box::pin(scrape.clone().metrics())),
    }
}

impl Scrape {
    async fn metrics(self: Arc<Self>) -> Metrics {
        let Self { counters, node, logins, gateway, apps } = &*self;
        // Metrics name no video, and count all of them whoever asks.
        let health = Health::of(node, &Caller::Node(node.id)).await;
        let index = node.search.index().await;

        Metrics::of(|to| {
            node.store.metrics(to);
            node.meta.metrics(to);
            node.admin.maintenance.metrics(to);
            node.uploader.metrics(to);
            node.clipper.metrics(to);
            node.reader.metrics(to);
            node.library.metrics(to);
            node.thumbnails.metrics(to);
            node.encoder_host.metrics(to);
            node.library.piece_waits.metrics(to);
            node.live.metrics(to);
            node.search.metrics(&index, to);
            counters.reserve.metrics(to);
            counters.gc.metrics(to);
            journal_metrics(&node.meta, to);
            counters.repair_sender.metrics("repair", to);

            if let Some(gate) = counters.gate.upgrade() {
                gate.metrics(to);
            }
            if let Some(gateway) = gateway {
                gateway.metrics(to);
            }
            if let Some(apps) = apps {
                apps.metrics(to);
            }
            if let Ok(health) = &health {
                health.metrics(to);
            }

            logins.metrics(to);
            accounts::metrics(&node.meta.local().view(), to);
            logging::metrics(to);
            to.total(
                "start_timestamp_seconds",
                "When this node became ready.",
                node.admin.started_ms / 1_000,
            );
            if let Some(at_s) = node.meta.tls().public.as_ref().and_then(|own| own.expires_at_s()) {
                to.total(
                    "certificate_expiry_timestamp_seconds",
                    "When gateway.certificate expires.",
                    at_s,
                );
            }
        })
    }
}
