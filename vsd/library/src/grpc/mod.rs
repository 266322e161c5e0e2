//! The gRPC services `Meta`, `Library`, `Files`, `Playlists`, `Upload` and `Clips`.

mod clips;
mod files;
mod library;
mod meta;
mod playlists;
mod upload;

use std::sync::Arc;

use tonic::service::Routes;
use vsd_meta::Meta;

use crate::{
    clip::service::Clipper,
    kept::check::FileChecker,
    thumbnails::service::Thumbnails,
    upload::sessions::Uploader,
    videos::{reader::NodeReader, service::Library},
};

/// Adds the six services to the routes of the node.
pub fn add_routes(
    routes: Routes,
    meta: &Meta,
    library: &Library,
    thumbnails: &Arc<Thumbnails>,
    uploader: &Uploader,
    clipper: &Arc<Clipper>,
    reader: &Arc<NodeReader>,
) -> Routes {
    let routes = meta::add_routes(routes, meta.clone(), library.clone());
    let routes = library::add_routes(routes, library.clone(), thumbnails.clone());
    let routes = files::add_routes(
        routes,
        library.clone(),
        FileChecker::new(library.clone(), reader.clone()),
        clipper.clone(),
    );
    let routes = playlists::add_routes(routes, library.clone());
    let routes = clips::add_routes(routes, clipper.clone());
    upload::add_routes(routes, uploader.clone())
}
