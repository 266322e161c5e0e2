//! What a running node serves: its gRPC services, its HTTP routes and its metrics.

use std::sync::{Arc, Weak};

use tonic::service::Routes;
use vs_core::{error::Failure, id::NodeId};
use vs_wire::v1::{fault_server::FaultServer, operations_server::OperationsServer};
use vsd_core::meta::table::Role;

use crate::{
    access::{passwords::Passwords, service::AccessService},
    api::{self, services::Services},
    cluster::chunks::ChunkSender,
    config::Config,
    gateway::{routes, state::Gateway},
    gc::collector::GarbageCollector,
    logging,
    metrics::Metrics,
    operations::{
        cluster_checks::problems, health::Health, service::OperationsService, upgrade::UpgradeTimer,
    },
    port::{
        gate::{Gate, Routers},
        probes::{self, Probes},
    },
    storage::{http, reserve::MetaReserve, store::ChunkStore},
    testing::faults::{FaultInjector, FaultService},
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
    passwords: Arc<Passwords>,
    gateway: Option<Arc<Gateway>>,
}

pub(super) fn routers(
    config: &Arc<Config>,
    services: Services,
    upgrade: Arc<UpgradeTimer>,
    counters: NodeCounters,
    faults: Option<&Arc<FaultInjector>>,
) -> Result<Routers, Failure> {
    let (meta, store, node) = (services.meta.clone(), services.store.clone(), services.node);
    let passwords = Arc::new(Passwords::new(config.limits.failed_logins_per_min));
    let gateway = config
        .node
        .roles
        .contains(&Role::Gateway)
        .then(|| Arc::new(Gateway::new(config, services.clone(), passwords.clone())));
    let others =
        Routes::new(FaultServer::new(FaultService::new(node, store.clone(), faults.cloned())))
            .add_service(
                AccessService {
                    meta: meta.clone(),
                    passwords: passwords.clone(),
                    web_url: config.web_url(),
                }
                .into_server(),
            )
            .add_service(OperationsServer::new(OperationsService {
                config: config.clone(),
                services: services.clone(),
                upgrade,
            }));
    let grpc = api::router(meta.inner.peers.me().cluster, services.clone(), others)?;
    let (scrape, readiness) = (
        Arc::new(Scrape {
            counters,
            services: services.clone(),
            passwords,
            gateway: gateway.clone(),
        }),
        store.clone(),
    );
    let probes = Probes {
        // the port is open only while the node can serve, so this only tells whether a directory takes writes
        ready: Arc::new(move || readiness.ready()),
        problems: Arc::new(move || {
            let services = services.clone();
            Box::pin(async move { Ok(problems(&Health::of(&services).await?)) })
        }),
        metrics: Arc::new(move || Box::pin(scrape.clone().metrics())),
    };
    let http = node_router(store, node, probes)
        .merge(gateway.clone().map(routes::router).unwrap_or_default());
    Ok(Routers { grpc, http, refusals: gateway.map(routes::refusals) })
}

/// What every node answers over HTTP: chunks and probes.
pub(crate) fn node_router(store: Arc<ChunkStore>, node: NodeId, probes: Probes) -> axum::Router {
    http::router(store, node).merge(probes::router(probes))
}

impl Scrape {
    async fn metrics(self: Arc<Self>) -> Metrics {
        let Self { counters, services, passwords, gateway } = &*self;
        let health = Health::of(services).await;
        Metrics::of(|to| {
            services.store.metrics(to);
            services.meta.metrics(to);
            services.maintenance.metrics(to);
            services.uploader.metrics(to);
            counters.reserve.metrics(to);
            counters.gc.metrics(to);
            counters.repair_sender.metrics("repair", to);
            counters.gate.upgrade().inspect(|gate| gate.metrics(to));
            gateway.iter().for_each(|gateway| gateway.metrics(to));
            health.iter().for_each(|health| health.metrics(to));
            passwords.metrics(to);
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
