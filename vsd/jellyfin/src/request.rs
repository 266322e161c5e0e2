//! A request as the handlers get it.

use std::{str::FromStr, sync::Arc};

use axum::http::request::Parts;
use vs_core::error::{ErrorCode, Failure};
use vsd_base::{
    boxed,
    call::Call,
    http::problem::{invalid, not_found},
};
use vsd_core_catalog::videos::listings::{History, Listings};
use vsd_core_state::access::caller::{Caller, TokenHolder};
use vsd_gateway::state::Gateway;
use vsd_library::{Library, videos::media::Media};
use vsd_meta::Meta;

use crate::{
    protocol::{client::Client, ids::ItemId, params::Params, path::Variables},
    server::JellyfinServer,
};

/// A request that the gate has admitted.
pub(crate) struct AppRequest {
    pub(crate) server: Arc<JellyfinServer>,
    pub(crate) call: Call,
    pub(crate) client: Client,
    pub(crate) variables: Variables,
    pub(crate) params: Params,
    pub(crate) head: Parts,
}

impl AppRequest {
    pub(crate) fn gateway(&self) -> &Gateway {
        &self.server.gateway
    }

    pub(crate) fn library(&self) -> &Library {
        self.gateway().library()
    }

    pub(crate) fn meta(&self) -> &Meta {
        self.gateway().meta()
    }

    pub(crate) fn caller(&self) -> &Caller {
        &self.call.caller
    }

    /// The caller's token and account.
    pub(crate) fn login(&self) -> Result<&TokenHolder, Failure> {
        self.caller().holder().ok_or_else(needs_login)
    }

    /// The item in the path. A key is for this one, so no parameter may take its place.
    pub(crate) fn item(&self) -> Result<ItemId, Failure> {
        self.variables.item().ok_or_else(no_item)
    }

    /// A variable of the route.
    pub(crate) fn variable<T: FromStr>(&self, name: &str) -> Result<T, Failure> {
        let parsed = self.variables.get(name).and_then(|text| text.parse().ok());
        parsed.ok_or_else(|| invalid(format!("the {name} in the path is not valid")))
    }

    /// The address at which the app reaches this port.
    pub(crate) fn base_url(&self) -> String {
        let scheme = if self.call.uses_tls { "https" } else { "http" };
        match &self.call.host {
            Some(host) if self.server.config.gateway.jellyfin_url.is_empty() => {
                format!("{scheme}://{host}")
            }
            _ => self.gateway().access.web_address.for_apps(None).unwrap_or_default(),
        }
    }

    /// Opens the video in the path for playing.
    #[boxed]
    pub(crate) async fn open_media(&self) -> Result<Arc<Media>, Failure> {
        self.gateway().open(self.caller(), &self.item()?.0.to_string()).await
    }

    /// Reads the catalog as the caller sees it, without what the caller has watched.
    pub(crate) async fn read_catalog<T>(
        &self,
        read: impl FnOnce(Listings<'_>) -> T,
    ) -> Result<T, Failure> {
        let history = History::new();
        let (_, found) =
            self.library().with_listings(self.caller(), &history, |it| Ok(read(it))).await?;
        Ok(found)
    }
}

pub(crate) fn needs_login() -> Failure {
    Failure::new(ErrorCode::Unauthenticated, "this request requires an app login")
        .hint("log in with your password or Quick Connect")
}

/// Returns the error for an item that does not exist, or that the caller may not see.
pub(crate) fn no_item() -> Failure {
    not_found("such item")
}
