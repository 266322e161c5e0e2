//! The fake daemon has no folders, accounts or related videos, so `Library` and `Access` have
//! nothing to tell.

use tonic::{Request, Response, Status};
use vs_wire::v1::{self, access_server, library_server};

use super::{Answer, FakeDaemon};

macro_rules! answer {
    (
        $service:path,
        empty { $($empty:ident($request:ident) -> $response:ident;)* }
        unimplemented { $($other:ident($other_request:ident) -> $other_response:ident;)* }
    ) => {
        #[tonic::async_trait]
        impl $service for FakeDaemon {
            $(async fn $empty(&self, _: Request<v1::$request>) -> Answer<v1::$response> {
                Ok(Response::new(v1::$response::default()))
            })*
            $(async fn $other(&self, _: Request<v1::$other_request>) -> Answer<v1::$other_response> {
                Err(Status::unimplemented("tested with real nodes"))
            })*
        }
    };
}

answer! {
    library_server::Library,
    empty {
        browse(BrowseRequest) -> BrowseResponse;
        get_neighbours(GetNeighboursRequest) -> Neighbours;
        get_audiences(GetAudiencesRequest) -> GetAudiencesResponse;
        find_files(FindFilesRequest) -> FindFilesResponse;
        find_lost_uploads(FindLostUploadsRequest) -> FindLostUploadsResponse;
        list_sources(ListSourcesRequest) -> ListSourcesResponse;
        list_playbacks(ListPlaybacksRequest) -> Playbacks;
        get_thumbnail(GetThumbnailRequest) -> Thumbnail;
        list_healable_videos(ListHealableVideosRequest) -> HealableVideos;
        get_disk_usage(GetDiskUsageRequest) -> DiskUsage;
        list_related(ListRelatedRequest) -> RelatedVideos;
    }
    unimplemented {
        move_videos(MoveVideosRequest) -> MoveVideosResponse;
        rename_folder(RenameFolderRequest) -> RenameFolderResponse;
        set_folder_viewers(SetFolderViewersRequest) -> SetFolderViewersResponse;
        set_position(SetPositionRequest) -> Position;
        set_languages(Languages) -> Languages;
        choose_skips(ChooseSkipsRequest) -> Skips;
    }
}

answer! {
    access_server::Access,
    empty {
        list_exposures(ExposuresRequest) -> Exposures;
        list_stopped_links(StoppedLinksRequest) -> StoppedLinks;
    }
    unimplemented {
        secure(SecureRequest) -> Identity;
        get_identity(GetIdentityRequest) -> Identity;
        login(LoginRequest) -> Identity;
        approve_login(ApproveLoginRequest) -> LoginApproval;
        find_devices(FindDevicesRequest) -> WaitingDevices;
        list_accounts(ListAccountsRequest) -> ListAccountsResponse;
        add_account(AccountRequest) -> Account;
        set_account(AccountRequest) -> Account;
        remove_account(AccountRequest) -> Account;
        list_groups(ListGroupsRequest) -> ListGroupsResponse;
        add_group(GroupRequest) -> Group;
        set_group(GroupRequest) -> Group;
        remove_group(GroupRequest) -> Group;
        change_password(ChangePasswordRequest) -> Account;
        create_token(CreateTokenRequest) -> TokenInfo;
        list_tokens(ListTokensRequest) -> ListTokensResponse;
        revoke_token(RevokeTokenRequest) -> TokenInfo;
        resume_links(ResumeLinksRequest) -> ListTokensResponse;
        set_viewers(SetViewersRequest) -> SetViewersResponse;
        set_owner(SetOwnerRequest) -> SetOwnerResponse;
        list_audit(ListAuditRequest) -> ListAuditResponse;
        add_phone(AddPhoneRequest) -> NewPhone;
        list_phones(ListPhonesRequest) -> Phones;
        close_exposures(ExposuresRequest) -> Exposures;
    }
}
