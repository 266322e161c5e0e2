//! Tells the gate what a request to this port needs, and which credential it shows.

use axum::extract::Request;
use vs_core::{
    error::{ErrorCode, Failure},
    token::Secret,
};
use vsd_access::{
    credential::Credential,
    item_keys::{ItemKeys, Purpose},
};
use vsd_base::http::problem::not_found;
use vsd_core_state::{access::routes::Need, meta::table::Scope};
use vsd_meta::Meta;

use crate::{
    protocol::{
        client::token_in,
        params::Params,
        path::{Path, Variables},
    },
    request::needs_login,
    routes::{Access, find_route},
};

/// What the gate has to check of a request.
#[derive(Debug)]
pub struct Claim {
    /// The name of the matched route, such as `GET /Items/{item}`.
    pub route: Option<&'static str>,
    pub need: Need,
    /// The gate still has to find out whether it is valid.
    pub credential: Result<Option<Credential>, Failure>,
}

impl Claim {
    pub fn of(meta: &Meta, request: &Request) -> Self {
        // An unknown route answers 404 to anybody, since apps take a 401 for the end of their log-in.
        let (route, access, variables) =
            match find_route(request.method(), &Path::parse(request.uri().path())) {
                Some((route, variables)) => (Some(route.name), route.access, variables),
                None => (None, Access::Public, Variables::default()),
            };

        let need = if access == Access::Public { Need::Nothing } else { Need::Scope(Scope::Read) };
        Self { route, need, credential: credential_in(meta, request, access, &variables) }
    }
}

fn credential_in(
    meta: &Meta,
    request: &Request,
    access: Access,
    variables: &Variables,
) -> Result<Option<Credential>, Failure> {
    if meta.tls().authority().is_none() {
        return Err(Failure::new(
            ErrorCode::Denied,
            "Jellyfin apps require a library with accounts",
        )
        .hint("run `vsctl cluster secure` to enable accounts"));
    }

    let params = Params::of_query(request.uri().query());
    if let Some(secret) = token_in(request.headers(), &params).and_then(|text| Secret::parse(&text))
    {
        return Ok(Some(Credential::App(secret.hash())));
    }

    let key = variables.get("key").or(params.text("tag")).or(params.text("PlaySessionId"));
    match (access, key, variables.item()) {
        (Access::Public, ..) => Ok(None),
        (Access::TokenOrKey(purpose), Some(key), Some(item)) => {
            ItemKeys::of(meta)?.check(key, item.0, purpose).map(Some).ok_or_else(needs_login)
        }
        // Swiftfin tries pictures for which it has no key, and those would fill the audit log as refusals.
        (Access::TokenOrKey(Purpose::Pictures), None, _) => {
            Err(not_found("image without a valid tag"))
        }
        _ => Err(needs_login()),
    }
}
