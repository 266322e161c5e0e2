//! What operators and players ask over gRPC.

pub(crate) mod admin;
pub(crate) mod chunks;
pub(crate) mod jobs;
pub(crate) mod layout;

mod loss;
pub(crate) mod nodes;
pub(crate) mod redundancy;
pub(crate) mod services;
pub(crate) mod status;
pub(crate) mod tracks;
pub(crate) mod videos;
pub(crate) mod views;

use tonic::{
    Request, Status,
    service::{InterceptorLayer, Routes},
};
use vs_core::{
    error::{ErrorCode, Failure},
    id::ClusterId,
};
use vs_wire::{
    CLUSTER_KEY, FILE_DESCRIPTOR_SET, MESSAGE_BYTES_MAX, status_from_failure,
    v1::{
        admin_server::AdminServer, cluster_server::ClusterServer, meta_server::MetaServer,
        upload_server::UploadServer,
    },
};

use crate::upload::service::UploadService;
use services::Services;

/// All gRPC services behind one router, with health and reflection.
pub(crate) fn router(
    cluster: ClusterId,
    services: Services,
    others: Routes,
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
        health.set_serving::<UploadServer<UploadService>>().await;
        health.set_serving::<AdminServer<Services>>().await;
        health.set_serving::<ClusterServer<Services>>().await;
    });
    let upload = UploadServer::new(UploadService::new(services.uploader.clone()))
        .max_decoding_message_size(MESSAGE_BYTES_MAX);
    let routes = others
        .add_service(health_service)
        .add_service(reflection)
        .add_service(
            MetaServer::new(services.clone())
                .max_encoding_message_size(MESSAGE_BYTES_MAX)
                .max_decoding_message_size(MESSAGE_BYTES_MAX),
        )
        .add_service(AdminServer::new(services.clone()))
        .add_service(ClusterServer::new(services))
        .add_service(upload);
    let own = cluster.to_string();
    Ok(routes
        .prepare()
        .into_axum_router()
        .layer(InterceptorLayer::new(move |request| check_cluster(&own, request))))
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
