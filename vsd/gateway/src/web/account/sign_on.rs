//! Sends a browser to the OpenID provider, and takes it back.

use axum::{
    extract::State,
    http::{HeaderMap, header},
    response::{AppendHeaders, IntoResponse, Redirect, Response},
};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::error::{ErrorCode, Failure};
use vsd_access::{
    cookie::Cookie,
    logins::SIGN_ON_LIFETIME,
    oidc::{
        flow::{ATTEMPT_LIFETIME, Attempt, Callback},
        provider::Provider,
    },
};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::Params,
    },
};

use super::login::show_failure;
use crate::{
    state::{Gateway, Shared},
    web::parts::urls::on_this_site,
};

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct Destination {
    /// The page that was asked for.
    next: String,
}

pub(crate) async fn begin(
    State(gateway): Shared,
    call: Call,
    Params(to): Params<Destination>,
) -> Reply {
    Ok(match provider_of(&gateway)?.begin(gateway.meta(), &to.next).await {
        Ok(redirect) => {
            let cookie =
                Cookie::SignOn.set(&redirect.cookie, ATTEMPT_LIFETIME.as_secs(), call.uses_tls);
            ([(header::SET_COOKIE, cookie)], Redirect::to(&redirect.url)).into_response()
        }
        Err(failure) => explain(&gateway, &call, failure),
    })
}

pub(crate) async fn finish(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    Params(callback): Params<Callback>,
) -> Reply {
    let meta = gateway.meta();
    let provider = provider_of(&gateway)?;

    let signed_on = async {
        let attempt =
            Attempt::resume(meta, Cookie::SignOn.value_in(&headers, call.uses_tls), &callback)?;
        let person = provider.finish(&attempt, &callback).await?;
        let session = gateway.access.logins.sign_on(meta, &call, &person).await?;

        let cookies = AppendHeaders([
            (
                header::SET_COOKIE,
                Cookie::Session.set(&session.reveal(), SIGN_ON_LIFETIME.as_secs(), call.uses_tls),
            ),
            (header::SET_COOKIE, Cookie::SignOn.set("", 0, call.uses_tls)),
        ]);
        Ok((cookies, Redirect::to(on_this_site(&attempt.next))).into_response())
    };
    Ok(Box::pin(signed_on).await.unwrap_or_else(|failure| explain(&gateway, &call, failure)))
}

fn provider_of(gateway: &Gateway) -> Result<&Provider, Failure> {
    gateway
        .access
        .logins
        .provider
        .as_ref()
        .ok_or_else(|| not_found("single sign-on provider is configured").hint("set oidc.issuer"))
}

/// Shows why single sign-on has failed. The page says little about a mistake in the set-up, so the
/// log has the rest.
fn explain(gateway: &Gateway, call: &Call, failure: Failure) -> Response {
    if failure.code == ErrorCode::OtherServer {
        tracing::warn!(%failure, "single sign-on failed");
    }
    show_failure(gateway, call, failure)
}
