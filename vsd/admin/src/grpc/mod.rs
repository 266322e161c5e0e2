//! The gRPC services `Admin`, `Cluster`, `Operations`, `Backup` and `Tiers`.

mod admin;
mod backup;
mod operations;
mod tiers;

use tonic::service::Routes;

use crate::{node::Node, operations::OperationsService};

/// Adds the five services to the routes of the node.
pub fn add_routes(routes: Routes, node: &Node, operations: OperationsService) -> Routes {
    let routes = admin::add_routes(routes, node.admin.clone());
    let routes = backup::add_routes(
        routes,
        backup::BackupService { meta: node.meta.clone(), events: node.events.clone() },
    );
    let routes = tiers::add_routes(routes, node.tiers.clone(), node.backups.clone());
    operations::add_routes(routes, operations)
}
