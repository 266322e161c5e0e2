//! The gRPC service `Access`, as an adapter over [`AccessService`].

use tonic::{Request, service::Routes};
use vs_wire::v1::{
    self,
    access_server::{Access, AccessServer},
};
use vsd_base::{
    rpc::{Reply, reply, split},
    system::wall_ms,
};

use crate::{
    accounts::{self, AccountAction},
    audit,
    device_login::code::Code,
    groups::GroupAction,
    service::AccessService,
};

/// Strangers can call `Access/Login`, so the requests of this service are kept short.
const REQUEST_BYTES_MAX: usize = 128 << 10;

/// Adds the service to the routes of the node.
pub fn add_routes(routes: Routes, access: AccessService) -> Routes {
    routes.add_service(AccessServer::new(access).max_decoding_message_size(REQUEST_BYTES_MAX))
}

#[tonic::async_trait]
impl Access for AccessService {
    async fn secure(&self, request: Request<v1::SecureRequest>) -> Reply<v1::Identity> {
        let (call, request) = split(request)?;
        reply(self.secure_cluster(&call, request).await)
    }

    async fn get_identity(&self, request: Request<v1::GetIdentityRequest>) -> Reply<v1::Identity> {
        let (call, _) = split(request)?;
        reply(self.identity(&call, None))
    }

    async fn login(&self, request: Request<v1::LoginRequest>) -> Reply<v1::Identity> {
        let (call, request) = split(request)?;
        reply(self.log_in(&call, request).await)
    }

    async fn approve_login(
        &self,
        request: Request<v1::ApproveLoginRequest>,
    ) -> Reply<v1::LoginApproval> {
        let (call, request) = split(request)?;
        reply(AccessService::approve_login(self, &call, request).await)
    }

    async fn find_devices(
        &self,
        request: Request<v1::FindDevicesRequest>,
    ) -> Reply<v1::WaitingDevices> {
        let showing = |code| self.logins.devices.showing(code, wall_ms());
        let items = Code::parse(&request.get_ref().code).map(showing);
        reply(items.map(|items| v1::WaitingDevices { items }))
    }

    async fn change_password(
        &self,
        request: Request<v1::ChangePasswordRequest>,
    ) -> Reply<v1::Account> {
        let (call, request) = split(request)?;
        reply(self.change_own_password(&call, request).await)
    }

    async fn list_accounts(
        &self,
        _: Request<v1::ListAccountsRequest>,
    ) -> Reply<v1::ListAccountsResponse> {
        let items = self.list_accounts().await;
        reply(items.map(|items| v1::ListAccountsResponse { items }))
    }

    async fn add_account(&self, request: Request<v1::AccountRequest>) -> Reply<v1::Account> {
        let (call, request) = split(request)?;
        reply(self.change_account(&call, AccountAction::Add, request).await)
    }

    async fn set_account(&self, request: Request<v1::AccountRequest>) -> Reply<v1::Account> {
        let (call, request) = split(request)?;
        reply(self.change_account(&call, AccountAction::Set, request).await)
    }

    async fn remove_account(&self, request: Request<v1::AccountRequest>) -> Reply<v1::Account> {
        let (call, request) = split(request)?;
        reply(self.change_account(&call, AccountAction::Remove, request).await)
    }

    async fn list_groups(
        &self,
        request: Request<v1::ListGroupsRequest>,
    ) -> Reply<v1::ListGroupsResponse> {
        let (call, _) = split(request)?;
        let items = self.list_groups(&call.caller).await;
        reply(items.map(|items| v1::ListGroupsResponse { items }))
    }

    async fn add_group(&self, request: Request<v1::GroupRequest>) -> Reply<v1::Group> {
        let (call, request) = split(request)?;
        reply(self.change_group(&call, GroupAction::Add, request).await)
    }

    async fn set_group(&self, request: Request<v1::GroupRequest>) -> Reply<v1::Group> {
        let (call, request) = split(request)?;
        reply(self.change_group(&call, GroupAction::Set, request).await)
    }

    async fn remove_group(&self, request: Request<v1::GroupRequest>) -> Reply<v1::Group> {
        let (call, request) = split(request)?;
        reply(self.change_group(&call, GroupAction::Remove, request).await)
    }

    async fn create_token(&self, request: Request<v1::CreateTokenRequest>) -> Reply<v1::TokenInfo> {
        let (call, request) = split(request)?;
        reply(self.add_token(&call, request).await)
    }

    async fn list_tokens(
        &self,
        request: Request<v1::ListTokensRequest>,
    ) -> Reply<v1::ListTokensResponse> {
        let (call, request) = split(request)?;
        let mut items = self.list_tokens(&call.caller).await;
        if request.with_download_notices
            && let Ok(links) = &mut items
        {
            self.add_download_notices(&call.caller, links).await;
        }
        reply(items.map(|items| v1::ListTokensResponse { items }))
    }

    async fn revoke_token(&self, request: Request<v1::RevokeTokenRequest>) -> Reply<v1::TokenInfo> {
        let (call, request) = split(request)?;
        reply(self.revoke_token(&call, &request).await)
    }

    async fn list_stopped_links(
        &self,
        request: Request<v1::StoppedLinksRequest>,
    ) -> Reply<v1::StoppedLinks> {
        let (call, request) = split(request)?;
        reply(
            self.stopped_links(&call.caller, &request)
                .await
                .map(|items| v1::StoppedLinks { items }),
        )
    }

    async fn resume_links(
        &self,
        request: Request<v1::ResumeLinksRequest>,
    ) -> Reply<v1::ListTokensResponse> {
        let (call, request) = split(request)?;
        reply(
            self.resume_links(&call, &request).await.map(|items| v1::ListTokensResponse { items }),
        )
    }

    async fn set_viewers(
        &self,
        request: Request<v1::SetViewersRequest>,
    ) -> Reply<v1::SetViewersResponse> {
        let (call, request) = split(request)?;
        reply(AccessService::set_viewers(self, &call, request).await)
    }

    async fn list_exposures(&self, request: Request<v1::ExposuresRequest>) -> Reply<v1::Exposures> {
        let (call, request) = split(request)?;
        reply(Self::list_exposures(self, &call.caller, request.video.as_str().into()).await)
    }

    async fn close_exposures(
        &self,
        request: Request<v1::ExposuresRequest>,
    ) -> Reply<v1::Exposures> {
        let (call, request) = split(request)?;
        reply(Self::close_exposures(self, &call, request).await)
    }

    async fn set_owner(
        &self,
        request: Request<v1::SetOwnerRequest>,
    ) -> Reply<v1::SetOwnerResponse> {
        let (call, request) = split(request)?;
        reply(accounts::set_owner(&self.meta, &call, request).await)
    }

    async fn list_audit(
        &self,
        request: Request<v1::ListAuditRequest>,
    ) -> Reply<v1::ListAuditResponse> {
        reply(audit::list(&self.meta, request.get_ref()).await)
    }

    async fn add_phone(&self, request: Request<v1::AddPhoneRequest>) -> Reply<v1::NewPhone> {
        let (call, request) = split(request)?;
        reply(Self::add_phone(self, &call, request).await)
    }

    async fn list_phones(&self, request: Request<v1::ListPhonesRequest>) -> Reply<v1::Phones> {
        let (call, _) = split(request)?;
        reply(Self::list_phones(self, &call.caller).await)
    }
}
