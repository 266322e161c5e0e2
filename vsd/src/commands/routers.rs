//! What a running node serves: its gRPC services, its HTTP routes and its metrics.

use std::sync::{Arc, Weak};

use vs_core::{error::Failure, id::NodeId};
use vsd_core::{access::caller::Caller, meta::table::Role};

use crate::{
    access::{logins::Logins, service::AccessService, web_address::WebAddress},
    admin::services::Services,
    cluster::chunks::ChunkSender,
    config::Config,
    faults::injector::{FaultInjector, FaultService},
    gateway::{routes, state::Gateway},
    gc::collector::GarbageCollector,
    grpc, logging,
    metrics::Metrics,
    operations::{
        cluster_checks::problems,
        health::Health,
        probes::{self, Probes},
        service::OperationsService,
        upgrade::UpgradeTimer,
    },
    port::gate::{Gate, Routers},
    storage::{http, reserve::MetaReserve, store::ChunkStore},
};

/// The parts of a node that have metrics and are not among its [`Services`].
pub(super) struct NodeCounters {
    pub(super) reserve: Arc<MetaReserve>,
    pub(super) gc: Arc<GarbageCollector>,
    pub(super) repair_sender: ChunkSender,
    /// It owns the routers.
    pub(super) gate: Weak<Gate>,
}

struct Scrape {
    counters: NodeCounters,
    services: Services,
    logins: Arc<Logins>,
    gateway: Option<Arc<Gateway>>,
}

/// The routers that the gate sends requests to.
pub(super) fn routers(
    config: &Arc<Config>,
    services: Services,
    logins: Arc<Logins>,
    upgrade: Arc<UpgradeTimer>,
    counters: NodeCounters,
    faults: Option<&Arc<FaultInjector>>,
) -> Result<Routers, Failure> {
    let access = AccessService {
        meta: services.meta.clone(),
        logins: logins.clone(),
        library: services.library.clone(),
        web_address: WebAddress::new(config),
    };
    let operations =
        OperationsService { config: config.clone(), services: services.clone(), upgrade };
    let faults = FaultService::new(services.node, services.store.clone(), faults.cloned());
    let grpc = grpc::router::router(services.clone(), access.clone(), operations.clone(), faults)?;

    let is_gateway = config.node.roles.contains(&Role::Gateway);
    let gateway = is_gateway.then(|| Arc::new(Gateway::new(access, operations)));

    let scrape = Scrape { counters, services: services.clone(), logins, gateway: gateway.clone() };
    let rebuilder = Arc::new(services.unstored_chunks.clone());
    let mut http =
        node_router(services.store.clone(), services.node, rebuilder, probes_of(services, scrape));
    if let Some(gateway) = &gateway {
        http = http.merge(routes::router(gateway.clone()));
    }
    Ok(Routers { grpc, http, refusals: gateway.map(routes::refusals) })
}

fn probes_of(services: Services, scrape: Scrape) -> Probes {
    let store = services.store.clone();
    let scrape = Arc::new(scrape);
    Probes {
        // The port is open only while the node can serve, so this only tells whether a chunk
        // directory takes writes.
        ready: Arc::new(move || store.ready()),
        problems: Arc::new(move |caller| {
            let services = services.clone();
            Box::pin(async move { Ok(problems(&Health::of(&services, &caller).await?)) })
        }),
        metrics: Arc::new(move || Box::pin(scrape.clone().metrics())),
    }
}

/// What every node answers over HTTP: chunks and probes.
pub(crate) fn node_router(
    store: Arc<ChunkStore>,
    node: NodeId,
    rebuilder: Arc<dyn http::ChunkRebuilder>,
    probes: Probes,
) -> axum::Router {
    http::router(store, node, rebuilder).merge(probes::router(probes))
}

impl Scrape {
    async fn metrics(self: Arc<Self>) -> Metrics {
        let Self { counters, services, logins, gateway } = &*self;
        // Metrics name no video, and count all of them whoever asks.
        let health = Health::of(services, &Caller::Node(services.node)).await;
        let index = services.search.index().await;

        Metrics::of(|to| {
            services.store.metrics(to);
            services.meta.metrics(to);
            services.maintenance.metrics(to);
            services.uploader.metrics(to);
            services.reader.metrics(to);
            services.library.positions.metrics(to);
            services.thumbnails.metrics(to);
            services.workshop.metrics(to);
            services.library.piece_waits.metrics(to);
            services.live.metrics(to);
            services.search.metrics(&index, to);
            counters.reserve.metrics(to);
            counters.gc.metrics(to);
            counters.repair_sender.metrics("repair", to);

            if let Some(gate) = counters.gate.upgrade() {
                gate.metrics(to);
            }
            if let Some(gateway) = gateway {
                gateway.metrics(to);
            }
            if let Ok(health) = &health {
                health.metrics(to);
            }

            logins.metrics(to);
            logging::metrics(to);
            to.total(
                "start_timestamp_seconds",
                "When this node became ready.",
                services.started_ms / 1_000,
            );
            if let Some(at_s) =
                services.meta.tls().public.as_ref().and_then(|own| own.expires_at_s())
            {
                to.total(
                    "certificate_expiry_timestamp_seconds",
                    "When gateway.certificate expires.",
                    at_s,
                );
            }
        })
    }
}
