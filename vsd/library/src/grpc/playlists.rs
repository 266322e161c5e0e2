//! The gRPC service `Playlists`, as an adapter over the [`Library`].

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    playlists_server::{Playlists, PlaylistsServer},
};
use vsd_base::rpc::{Reply, reply, split};

use crate::videos::service::Library;

struct Adapter {
    library: Library,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, library: Library) -> Routes {
    routes.add_service(PlaylistsServer::new(Adapter { library }))
}

#[tonic::async_trait]
impl Playlists for Adapter {
    async fn create_playlist(
        &self,
        request: Request<v1::CreatePlaylistRequest>,
    ) -> Reply<v1::Playlist> {
        let (call, request) = split(request)?;
        if !request.videos_to_share.is_empty() {
            return reply(self.library.gather_to_share(&call.caller, request).await);
        }
        reply(self.library.create_playlist(&call, request).await)
    }

    async fn change_playlist(
        &self,
        request: Request<v1::ChangePlaylistRequest>,
    ) -> Reply<v1::ChangePlaylistResponse> {
        let (call, request) = split(request)?;
        reply(self.library.change_playlist(&call, request).await)
    }

    async fn keep_albums(&self, request: Request<v1::KeepAlbumsRequest>) -> Reply<v1::KeptAlbums> {
        let (call, request) = split(request)?;
        reply(self.library.keep_albums(&call, request).await)
    }
}
