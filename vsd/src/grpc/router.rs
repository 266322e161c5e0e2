//! All gRPC services behind one router, with health and reflection.

use tonic::{
    Request, Status,
    service::{InterceptorLayer, Routes},
};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::{
    CLUSTER_KEY, FILE_DESCRIPTOR_SET, MESSAGE_BYTES_MAX, status_from_failure,
    v1::{
        access_server::AccessServer, admin_server::AdminServer, backup_server::BackupServer,
        cluster_server::ClusterServer, events_server::EventsServer, fault_server::FaultServer,
        library_server::LibraryServer, live_server::LiveServer, meta_server::MetaServer,
        operations_server::OperationsServer, search_server::SearchServer,
        tiers_server::TiersServer, upload_server::UploadServer,
    },
};

use crate::{
    access::service::AccessService,
    admin::services::Services,
    faults::injector::FaultService,
    operations::{backup::BackupService, service::OperationsService},
    upload::sessions::Uploader,
};

/// Strangers can call `Access/Login`, so the requests of that service are kept short.
const ACCESS_REQUEST_BYTES_MAX: usize = 128 << 10;

/// The router for requests that the gate has admitted.
pub(crate) fn router(
    services: Services,
    access: AccessService,
    operations: OperationsService,
    faults: FaultService,
) -> Result<axum::Router, Failure> {
    let reflection = tonic_reflection::server::Builder::configure()
        .register_encoded_file_descriptor_set(FILE_DESCRIPTOR_SET)
        .register_encoded_file_descriptor_set(tonic_health::pb::FILE_DESCRIPTOR_SET)
        .build_v1()
        .map_err(|error| {
            Failure::new(ErrorCode::Internal, "reflection cannot be set up").because(error)
        })?;

    let (health, health_service) = tonic_health::server::health_reporter();
    tokio::spawn(async move {
        health.set_serving::<MetaServer<Services>>().await;
        health.set_serving::<UploadServer<Uploader>>().await;
        health.set_serving::<AdminServer<Services>>().await;
        health.set_serving::<ClusterServer<Services>>().await;
    });

    let own_cluster = services.meta.cluster_id().to_string();
    let meta = MetaServer::new(services.clone())
        .max_encoding_message_size(MESSAGE_BYTES_MAX)
        .max_decoding_message_size(MESSAGE_BYTES_MAX);
    let upload =
        UploadServer::new(services.uploader.clone()).max_decoding_message_size(MESSAGE_BYTES_MAX);
    let access = AccessServer::new(access).max_decoding_message_size(ACCESS_REQUEST_BYTES_MAX);

    let routes = Routes::new(meta)
        .add_service(upload)
        .add_service(LibraryServer::new(services.clone()))
        .add_service(EventsServer::new(services.events.clone()))
        .add_service(TiersServer::new(services.tiers.clone()))
        .add_service(SearchServer::new(services.clone()))
        .add_service(LiveServer::new(services.clone()))
        .add_service(access)
        .add_service(BackupServer::new(BackupService { meta: services.meta.clone() }))
        .add_service(AdminServer::new(services.clone()))
        .add_service(ClusterServer::new(services))
        .add_service(OperationsServer::new(operations))
        .add_service(FaultServer::new(faults))
        .add_service(health_service)
        .add_service(reflection);

    let check = InterceptorLayer::new(move |request| check_cluster(&own_cluster, request));
    Ok(routes.prepare().into_axum_router().layer(check))
}

/// Refuses a call that is meant for another cluster.
fn check_cluster(own: &str, request: Request<()>) -> Result<Request<()>, Status> {
    let Some(meant) = request.metadata().get(CLUSTER_KEY).filter(|meant| *meant != own) else {
        return Ok(request);
    };
    let failure = Failure::new(ErrorCode::OtherCluster, "another library answers at this address")
        .because(format!("expected cluster {}, found {own}", meant.to_str().unwrap_or_default()))
        .because("was the node started with an empty data directory?")
        .hint("if the new library is the right one: `vsctl context accept`");
    Err(status_from_failure(&failure))
}
