//! The fake daemon has no folders, accounts or related videos, so `Library` has nothing to tell.

use tonic::{Request, Response};
use vs_wire::v1::{self, library_server};

use super::{Answer, FakeDaemon};

macro_rules! empty_answers {
    ($($method:ident($request:ident) -> $response:ident;)*) => {
        #[tonic::async_trait]
        impl library_server::Library for FakeDaemon {
            $(async fn $method(&self, _: Request<v1::$request>) -> Answer<v1::$response> {
                Ok(Response::new(v1::$response::default()))
            })*
        }
    };
}

empty_answers! {
    browse(BrowseRequest) -> BrowseResponse;
    get_neighbours(GetNeighboursRequest) -> Neighbours;
    move_videos(MoveVideosRequest) -> MoveVideosResponse;
    rename_folder(RenameFolderRequest) -> RenameFolderResponse;
    set_folder_viewers(SetFolderViewersRequest) -> SetFolderViewersResponse;
    get_audiences(GetAudiencesRequest) -> GetAudiencesResponse;
    find_files(FindFilesRequest) -> FindFilesResponse;
    find_lost_uploads(FindLostUploadsRequest) -> FindLostUploadsResponse;
    set_position(SetPositionRequest) -> Position;
    set_languages(Languages) -> Languages;
    choose_skips(ChooseSkipsRequest) -> Skips;
    list_sources(ListSourcesRequest) -> ListSourcesResponse;
    list_playbacks(ListPlaybacksRequest) -> Playbacks;
    get_thumbnail(GetThumbnailRequest) -> Thumbnail;
    list_healable_videos(ListHealableVideosRequest) -> HealableVideos;
    list_related(ListRelatedRequest) -> RelatedVideos;
}
