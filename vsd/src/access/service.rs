//! The `Access` service.

use std::sync::Arc;

use tonic::Request;
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_wire::v1::{
    self,
    access_server::{Access, AccessServer},
};
use vsd_core::meta::table::TlsStage;

use super::{
    accounts::{self, AccountAction, change_account},
    audit::list,
    passwords::Passwords,
    switch,
    tokens::{self, secret_hash},
};
use crate::{
    caller::{audit, this_request},
    meta::{CommandOrigin, handle::Meta},
    rpc::{Reply, answer, command_origin, internal_error, reply},
};

/// Strangers can call `Login`.
const REQUEST_BYTES_MAX: usize = 128 << 10;

#[derive(Debug)]
pub(crate) struct AccessService {
    pub(crate) meta: Meta,
    pub(crate) passwords: Arc<Passwords>,
    pub(crate) web_url: String,
}

impl AccessService {
    pub(crate) fn into_server(self) -> AccessServer<Self> {
        AccessServer::new(self).max_decoding_message_size(REQUEST_BYTES_MAX)
    }

    fn identity(&self, token: Option<Hash>) -> Result<v1::Identity, Failure> {
        let state = self.meta.local();
        let token = token.or(this_request().caller.holder().map(|holder| holder.token.hash));
        let token = token
            .map(|hash| state.view().token(hash))
            .transpose()
            .map_err(internal_error)?
            .flatten();
        let mut identity = v1::Identity {
            cluster_id: self.meta.inner.peers.me().cluster.to_string(),
            tls: "off".to_owned(),
            web_url: self.web_url.clone(),
            token: token.map(|token| tokens::to_wire(&state.view(), &token)).transpose()?,
            ..Default::default()
        };
        if let Some(security) = state.view().security().map_err(internal_error)? {
            identity.authority = security.authority.0.to_vec();
            identity.tls = format!("{:?}", security.stage).to_lowercase();
            identity.waiting_for = state
                .view()
                .nodes_behind(&security)
                .map_err(internal_error)?
                .iter()
                .map(|node| node.0)
                .collect();
        }
        Ok(identity)
    }

    async fn account(
        &self,
        action: AccountAction,
        request: Request<v1::AccountRequest>,
    ) -> Reply<v1::Account> {
        answer(change_account(&self.meta, command_origin(&request)?, action, request.into_inner()))
            .await
    }
}

#[tonic::async_trait]
impl Access for AccessService {
    async fn secure(&self, request: Request<v1::SecureRequest>) -> Reply<v1::Identity> {
        let v1::SecureRequest { secret_sha256, prepare } = request.into_inner();
        answer(async {
            let token = this_request()
                .caller
                .holder()
                .is_none()
                .then(|| secret_hash(&secret_sha256))
                .transpose()?;
            audit(token.map_or("TLS".to_owned(), |hash| format!("admin token {}", hash.short())));
            switch::secure(
                &self.meta,
                token,
                if prepare { TlsStage::Dialing } else { TlsStage::Required },
            )
            .await?;
            self.identity(token)
        })
        .await
    }

    async fn get_identity(&self, _: Request<v1::GetIdentityRequest>) -> Reply<v1::Identity> {
        reply(self.identity(None))
    }

    async fn login(&self, request: Request<v1::LoginRequest>) -> Reply<v1::Identity> {
        let v1::LoginRequest { name, password, secret_sha256 } = request.into_inner();
        answer(async {
            let hash = secret_hash(&secret_sha256)?;
            self.passwords.login(&self.meta, &name, password, hash, "vsctl").await?;
            self.identity(Some(hash))
        })
        .await
    }

    async fn list_accounts(
        &self,
        _: Request<v1::ListAccountsRequest>,
    ) -> Reply<v1::ListAccountsResponse> {
        answer(async {
            let mut all = self.meta.read().await?.view().accounts().map_err(internal_error)?;
            all.sort_by(|a, b| a.name.cmp(&b.name));
            Ok(v1::ListAccountsResponse { items: all.iter().map(accounts::to_wire).collect() })
        })
        .await
    }

    async fn add_account(&self, request: Request<v1::AccountRequest>) -> Reply<v1::Account> {
        self.account(AccountAction::Add, request).await
    }

    async fn set_account(&self, request: Request<v1::AccountRequest>) -> Reply<v1::Account> {
        self.account(AccountAction::Set, request).await
    }

    async fn remove_account(&self, request: Request<v1::AccountRequest>) -> Reply<v1::Account> {
        self.account(AccountAction::Remove, request).await
    }

    async fn change_password(
        &self,
        request: Request<v1::ChangePasswordRequest>,
    ) -> Reply<v1::Account> {
        let v1::ChangePasswordRequest { current, password } = request.into_inner();
        answer(async {
            let name = this_request().caller.holder().map(|holder| holder.account.name.clone());
            let name = name
                .ok_or_else(|| Failure::new(ErrorCode::Unauthenticated, "this needs a log-in"))?;
            self.passwords.verify(&self.meta, &name, current).await?;
            let request =
                v1::AccountRequest { name, password: Some(password), ..Default::default() };
            change_account(&self.meta, CommandOrigin::Anonymous, AccountAction::Set, request).await
        })
        .await
    }

    async fn create_token(&self, request: Request<v1::CreateTokenRequest>) -> Reply<v1::TokenInfo> {
        answer(tokens::create(&self.meta, request.into_inner())).await
    }

    async fn list_tokens(
        &self,
        _: Request<v1::ListTokensRequest>,
    ) -> Reply<v1::ListTokensResponse> {
        answer(async {
            let state = self.meta.read().await?;
            let items = tokens::manageable(&state.view())?
                .into_iter()
                .map(|token| tokens::to_wire(&state.view(), &token));
            Ok(v1::ListTokensResponse { items: items.collect::<Result<_, _>>()? })
        })
        .await
    }

    async fn revoke_token(&self, request: Request<v1::RevokeTokenRequest>) -> Reply<v1::TokenInfo> {
        answer(tokens::revoke(&self.meta, &request.get_ref().id, request.get_ref().dry_run)).await
    }

    async fn set_viewers(
        &self,
        request: Request<v1::SetViewersRequest>,
    ) -> Reply<v1::SetViewersResponse> {
        answer(accounts::set_viewers(&self.meta, command_origin(&request)?, request.into_inner()))
            .await
    }

    async fn list_audit(
        &self,
        request: Request<v1::ListAuditRequest>,
    ) -> Reply<v1::ListAuditResponse> {
        answer(async {
            let state = self.meta.read().await?;
            tokio::task::block_in_place(|| list(&state.view(), request.get_ref()))
        })
        .await
    }
}
