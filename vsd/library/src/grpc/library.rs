//! The gRPC service `Library`, as an adapter over the [library](crate::videos).

use std::sync::Arc;

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    library_server::{self, LibraryServer},
};
use vsd_base::rpc::{Reply, reply, split};

use crate::{thumbnails::service::Thumbnails, videos::service::Library};

struct Adapter {
    library: Library,
    thumbnails: Arc<Thumbnails>,
}

/// Adds the service to the routes of the node.
pub(crate) fn add_routes(routes: Routes, library: Library, thumbnails: Arc<Thumbnails>) -> Routes {
    routes.add_service(LibraryServer::new(Adapter { library, thumbnails }))
}

#[tonic::async_trait]
impl library_server::Library for Adapter {
    async fn browse(&self, request: Request<v1::BrowseRequest>) -> Reply<v1::BrowseResponse> {
        let (call, request) = split(request)?;
        reply(self.library.browse(&call.caller, request).await)
    }

    async fn get_neighbours(
        &self,
        request: Request<v1::GetNeighboursRequest>,
    ) -> Reply<v1::Neighbours> {
        let (call, request) = split(request)?;
        let neighbours = async {
            let found = self.library.local().find_playable(&call.caller, &request.video)?;
            self.library.neighbours(&call.caller, &found).await
        };
        reply(neighbours.await)
    }

    async fn list_playbacks(&self, _: Request<v1::ListPlaybacksRequest>) -> Reply<v1::Playbacks> {
        reply(Ok(self.library.playbacks.list()))
    }

    async fn get_thumbnail(
        &self,
        request: Request<v1::GetThumbnailRequest>,
    ) -> Reply<v1::Thumbnail> {
        let (call, request) = split(request)?;
        reply(self.thumbnails.own(&call.caller, &request.video).await)
    }

    async fn get_audiences(
        &self,
        request: Request<v1::GetAudiencesRequest>,
    ) -> Reply<v1::GetAudiencesResponse> {
        let (call, request) = split(request)?;
        reply(self.library.audiences(&call.caller, request).await)
    }

    async fn list_related(
        &self,
        request: Request<v1::ListRelatedRequest>,
    ) -> Reply<v1::RelatedVideos> {
        let (call, request) = split(request)?;
        reply(
            self.library
                .list_related(&call.caller, &request.videos)
                .await
                .map(|items| v1::RelatedVideos { items }),
        )
    }

    async fn get_disk_usage(
        &self,
        request: Request<v1::GetDiskUsageRequest>,
    ) -> Reply<v1::DiskUsage> {
        let (call, request) = split(request)?;
        reply(self.library.disk_usage(&call.caller, request).await)
    }

    async fn find_files(
        &self,
        request: Request<v1::FindFilesRequest>,
    ) -> Reply<v1::FindFilesResponse> {
        let (call, request) = split(request)?;
        let found = self.library.find_files(&call.caller, &request.files).await;
        reply(found.map(|found| v1::FindFilesResponse { found }))
    }

    async fn find_lost_uploads(
        &self,
        request: Request<v1::FindLostUploadsRequest>,
    ) -> Reply<v1::FindLostUploadsResponse> {
        let (call, request) = split(request)?;
        reply(self.library.find_lost_uploads(&call.caller, request.uploads).await)
    }

    async fn list_healable_videos(
        &self,
        request: Request<v1::ListHealableVideosRequest>,
    ) -> Reply<v1::HealableVideos> {
        let (call, request) = split(request)?;
        reply(self.library.list_healable_videos(&call.caller, request.after).await)
    }

    async fn move_videos(
        &self,
        request: Request<v1::MoveVideosRequest>,
    ) -> Reply<v1::MoveVideosResponse> {
        let (call, request) = split(request)?;
        reply(self.library.move_videos(&call, request).await)
    }

    async fn rename_folder(
        &self,
        request: Request<v1::RenameFolderRequest>,
    ) -> Reply<v1::RenameFolderResponse> {
        let (call, request) = split(request)?;
        reply(self.library.rename_folder(&call, request).await)
    }

    async fn set_folder_viewers(
        &self,
        request: Request<v1::SetFolderViewersRequest>,
    ) -> Reply<v1::SetFolderViewersResponse> {
        let (call, request) = split(request)?;
        reply(self.library.set_folder_viewers(&call, request).await)
    }

    async fn set_position(&self, request: Request<v1::SetPositionRequest>) -> Reply<v1::Position> {
        let (call, request) = split(request)?;
        reply(self.library.set_position(&call.caller, request).await)
    }

    async fn choose_skips(&self, request: Request<v1::ChooseSkipsRequest>) -> Reply<v1::Skips> {
        let (call, request) = split(request)?;
        reply(
            self.library
                .choose_skips(&call.caller, request.skips.map(Into::into))
                .await
                .map(Into::into),
        )
    }

    async fn list_sources(
        &self,
        request: Request<v1::ListSourcesRequest>,
    ) -> Reply<v1::ListSourcesResponse> {
        let (call, request) = split(request)?;
        reply(self.library.sources(&call.caller, request).await)
    }

    async fn set_languages(&self, request: Request<v1::Languages>) -> Reply<v1::Languages> {
        let (call, request) = split(request)?;
        reply(self.library.set_languages(&call.caller, request.into()).await.map(Into::into))
    }
}
