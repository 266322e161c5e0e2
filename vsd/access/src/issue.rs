//! Who a caller is, logging in, and giving a library its first account.

use std::time::Duration;

use prost::Message;
use vs_core::{codec, error::Failure, hash::Hash, token::Secret, unit::millis};
use vs_wire::{
    TokenKind,
    v1::{self, create_token_request::Grant},
};
use vsd_base::{
    boxed,
    call::Call,
    rpc::find_account,
    web_address::{Caveat, LinkBase},
};
use vsd_core_state::meta::table::{AccountRole, TlsStage};

use crate::{
    service::AccessService,
    switch,
    tokens::{self, secret_hash},
};

/// A link or an invitation that is to be made.
#[derive(Debug)]
pub struct NewToken {
    pub grant: Grant,
    pub lifetime: Option<Duration>,
    pub label: String,
    /// The only sites that may frame the player of a link.
    pub frame_sites: Vec<String>,
    /// Whether a link's downloads keep the place of recording.
    pub with_location: bool,
}

impl NewToken {
    /// Builds the request that creates this token, without a secret yet.
    fn into_request(self) -> v1::CreateTokenRequest {
        v1::CreateTokenRequest {
            lifetime_ms: self.lifetime.map(millis),
            grant: Some(self.grant),
            label: self.label,
            frame_sites: self.frame_sites,
            with_location: self.with_location,
            ..Default::default()
        }
    }
}

impl AccessService {
    /// What the links begin with that this caller hands to others.
    pub fn link_base(&self, call: &Call) -> LinkBase {
        self.web_address.link_base(call, self.meta.tls().authority().is_some())
    }

    /// What the link of an invitation begins with. Whoever reads it on the network could choose the account's password, so that
    /// of an operator or an admin always has TLS.
    pub fn invitation_base(&self, call: &Call, account: &str) -> Result<LinkBase, Failure> {
        let invited = find_account(&self.meta.local().view(), account)?;
        Ok(if invited.role > AccountRole::Editor {
            self.web_address.confidential_base(call)
        } else {
            self.link_base(call)
        })
    }

    /// Makes a token, a link or an invitation for a client that has drawn its secret.
    #[boxed]
    pub(crate) async fn add_token(
        &self,
        call: &Call,
        request: v1::CreateTokenRequest,
    ) -> Result<v1::TokenInfo, Failure> {
        let mut info = tokens::create(&self.meta, &self.library, call, request).await?;
        self.add_download_notices(&call.caller, std::slice::from_mut(&mut info)).await;
        if info.kind() == TokenKind::Invitation {
            let LinkBase { url, caveat } = self.invitation_base(call, &info.account)?;
            info.web_url = url;
            info.web_warning = match caveat {
                // The plain port is no remedy for a link that leads to a password.
                Some(caveat @ Caveat::UnknownCertificate) => caveat.what().to_owned(),
                other => other.map(|caveat| caveat.to_string()).unwrap_or_default(),
            };
        }
        Ok(info)
    }

    /// Makes a link or an invitation for a page, which cannot draw a secret itself.
    #[boxed]
    pub async fn issue(
        &self,
        call: &Call,
        new: NewToken,
    ) -> Result<(v1::TokenInfo, Secret), Failure> {
        let secret = Secret(rand::random());
        let request = v1::CreateTokenRequest {
            secret_sha256: secret.hash().0.to_vec(),
            ..new.into_request()
        };
        Ok((tokens::create(&self.meta, &self.library, call, request).await?, secret))
    }

    /// Makes a link for a form. The same `nonce` gives the same link again, so that a page which is
    /// reloaded does not make a second one.
    #[boxed]
    pub async fn issue_once(
        &self,
        call: &Call,
        nonce: &str,
        new: NewToken,
    ) -> Result<(v1::TokenInfo, Secret), Failure> {
        let maker = call.caller.holder().map(|holder| holder.token.hash);
        let mut request = new.into_request();

        // Only the same session can come to the same secret, and only with the same options.
        let form =
            Hash::of(&[&codec::encode(&(maker, nonce))[..], &request.encode_to_vec()].concat());
        let derived = self.meta.tls().cluster_secret(&format!("link of the form {form}"))?;
        let secret = Secret(std::array::from_fn(|at| derived.as_ref()[at]));

        let state = self.meta.read().await?;
        if let Some(known) = state.view().token(secret.hash())? {
            return Ok((tokens::to_wire(&state.view(), &known)?, secret));
        }
        request.secret_sha256 = secret.hash().0.to_vec();
        Ok((tokens::create(&self.meta, &self.library, call, request).await?, secret))
    }

    /// The cluster, how far it is with TLS, and the caller's token. `new_token` is one that this
    /// call has made, and takes the place of that.
    pub fn identity(&self, call: &Call, new_token: Option<Hash>) -> Result<v1::Identity, Failure> {
        let state = self.meta.local();
        let view = state.view();
        let LinkBase { url, caveat } = self.link_base(call);
        let mut identity = v1::Identity {
            cluster_id: self.meta.cluster_id().to_string(),
            tls: "off".to_owned(),
            web_url: url,
            web_warning: caveat.map(|caveat| caveat.to_string()).unwrap_or_default(),
            ..Default::default()
        };

        let token = match new_token {
            Some(hash) => view.token(hash)?,
            None => call.caller.holder().map(|holder| holder.token.clone()),
        };
        identity.token = token.map(|token| tokens::to_wire(&view, &token)).transpose()?;

        if let Some(security) = view.security()? {
            identity.authority = security.authority.0.to_vec();
            identity.tls = stage_name(security.stage).to_owned();
            identity.waiting_for =
                view.nodes_behind(&security)?.iter().map(|node| node.0).collect();
        }
        Ok(identity)
    }

    /// Begins the move to TLS and accounts. A caller without a token becomes the admin, with the
    /// secret whose hash it sends.
    #[boxed]
    pub(crate) async fn secure_cluster(
        &self,
        call: &Call,
        request: v1::SecureRequest,
    ) -> Result<v1::Identity, Failure> {
        let admin_token = match call.caller.holder() {
            Some(_) => None,
            None => Some(secret_hash(&request.secret_sha256)?),
        };
        call.audit(
            admin_token.map_or("TLS".to_owned(), |hash| format!("admin token {}", hash.short())),
        );

        let goal = if request.prepare { TlsStage::Dialing } else { TlsStage::Required };
        switch::secure(&self.meta, admin_token, goal).await?;
        self.identity(call, admin_token)
    }

    /// Opens a session of `vsctl`, for the secret whose hash it sends.
    #[boxed]
    pub(crate) async fn log_in(
        &self,
        call: &Call,
        request: v1::LoginRequest,
    ) -> Result<v1::Identity, Failure> {
        let hash = secret_hash(&request.secret_sha256)?;
        self.logins
            .passwords
            .login(&self.meta, call, &request.name, request.password, hash, "vsctl")
            .await?;
        self.identity(call, Some(hash))
    }
}

fn stage_name(stage: TlsStage) -> &'static str {
    match stage {
        TlsStage::Accepting => "accepting",
        TlsStage::Dialing => "dialing",
        TlsStage::Required => "required",
    }
}
