//! All gRPC services behind one router, with health and reflection.
//!
//! Each service has its adapter in the module `grpc` of its crate. A method there only unpacks its
//! request, calls an operation of the service, and packs the response. The gate has checked the
//! caller's role before, by `vsd_core_state::access::routes`.

use tonic::{
    Request, Status,
    service::{InterceptorLayer, Routes},
};
use tonic_health::ServingStatus;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::{
    CLUSTER_KEY, FILE_DESCRIPTOR_SET, status_from_failure,
    v1::{admin_server, cluster_server, meta_server, upload_server},
};
use vsd_access::service::AccessService;
use vsd_admin::{node::Node, operations::OperationsService};
use vsd_store::faults::injector::FaultService;

/// The services whose health a client can ask for by name.
const CHECKED_SERVICES: [&str; 4] = [
    meta_server::SERVICE_NAME,
    upload_server::SERVICE_NAME,
    admin_server::SERVICE_NAME,
    cluster_server::SERVICE_NAME,
];

/// The router for requests that the gate has admitted.
pub(crate) fn router(
    node: &Node,
    access: AccessService,
    operations: OperationsService,
    faults: FaultService,
) -> Result<axum::Router, Failure> {
    let reflection = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(FILE_DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
        .build_v1()
        .map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot set up gRPC reflection").because(error)
        })?;

    let (health, health_service) = tonic_health::server::health_reporter();
    tokio::spawn(async move {
        for service in CHECKED_SERVICES {
            health.set_service_status(service, ServingStatus::Serving).await;
        }
    });

    let mut routes = Routes::new(health_service).add_service(reflection);
    routes = vsd_access::grpc::add_routes(routes, access);
    routes = vsd_admin::grpc::add_routes(routes, node, operations);
    routes = vsd_events::grpc::add_routes(routes, node.events.clone());
    routes = vsd_library::grpc::add_routes(
        routes,
        &node.meta,
        &node.library,
        &node.thumbnails,
        &node.uploader,
        &node.clipper,
        &node.reader,
    );
    routes = vsd_live::grpc::add_routes(routes, node.live.clone());
    routes = vsd_search::grpc::add_routes(routes, node.search.clone());
    routes = faults.add_routes(routes);

    let own_cluster = node.meta.cluster_id().to_string();
    let check = InterceptorLayer::new(move |request| check_cluster(&own_cluster, request));
    Ok(routes.prepare().into_axum_router().layer(check))
}

/// Refuses a call that is meant for another cluster.
fn check_cluster(own: &str, request: Request<()>) -> Result<Request<()>, Status> {
    let Some(meant) = request.metadata().get(CLUSTER_KEY).filter(|meant| *meant != own) else {
        return Ok(request);
    };
    let failure =
        Failure::new(ErrorCode::OtherCluster, "a different cluster is running at this address")
            .because(format!(
                "expected cluster {}, found {own}",
                meant.to_str().unwrap_or_default()
            ))
            .because("was the node started with an empty data directory?")
            .hint("if this is the cluster you want, run `vsctl context accept`");
    Err(status_from_failure(&failure))
}
