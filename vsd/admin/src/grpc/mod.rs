//! The gRPC services `Admin`, `Cluster`, `Operations`, `Backup` and `Tiers`.

mod admin;
mod backup;
mod operations;
mod tiers;

use tonic::service::Routes;

use crate::{backup::reader::BackupReader, node::Node, operations::OperationsService};

/// Adds the five services to the routes of the node.
pub fn add_routes(routes: Routes, node: &Node, operations: OperationsService) -> Routes {
    let routes = admin::add_routes(routes, node.admin.clone());
    let backup = backup::BackupService {
        meta: node.meta.clone(),
        events: node.events.clone(),
        scheduler: node.backups.clone(),
        reader: BackupReader::new(node.backups.clone(), operations.config.clone()),
    };
    let routes = backup::add_routes(routes, backup);
    let routes = tiers::add_routes(routes, node.tiers.clone(), node.backups.clone());
    operations::add_routes(routes, operations)
}
