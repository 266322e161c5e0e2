//! The gRPC services `Meta`, `Library` and `Upload`.

mod library;
mod meta;
mod upload;

use std::sync::Arc;

use tonic::service::Routes;
use vsd_meta::Meta;

use crate::{
    library::service::Library, thumbnails::service::Thumbnails, upload::sessions::Uploader,
};

/// Adds the three services to the routes of the node.
pub fn add_routes(
    routes: Routes,
    meta: &Meta,
    library: &Library,
    thumbnails: &Arc<Thumbnails>,
    uploader: &Uploader,
) -> Routes {
    let routes = meta::add_routes(routes, meta.clone(), library.clone());
    let routes = library::add_routes(routes, library.clone(), thumbnails.clone());
    upload::add_routes(routes, uploader.clone())
}
