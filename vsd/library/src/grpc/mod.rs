//! The gRPC services `Meta`, `Library`, `Playlists`, `Upload` and `Clips`.

mod clips;
mod library;
mod meta;
mod playlists;
mod upload;

use std::sync::Arc;

use tonic::service::Routes;
use vsd_meta::Meta;

use crate::{
    clip::service::Clipper, thumbnails::service::Thumbnails, upload::sessions::Uploader,
    videos::service::Library,
};

/// Adds the five services to the routes of the node.
pub fn add_routes(
    routes: Routes,
    meta: &Meta,
    library: &Library,
    thumbnails: &Arc<Thumbnails>,
    uploader: &Uploader,
    clipper: &Arc<Clipper>,
) -> Routes {
    let routes = meta::add_routes(routes, meta.clone(), library.clone());
    let routes = library::add_routes(routes, library.clone(), thumbnails.clone());
    let routes = playlists::add_routes(routes, library.clone());
    let routes = clips::add_routes(routes, clipper.clone());
    upload::add_routes(routes, uploader.clone())
}
