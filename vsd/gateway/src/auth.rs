//! How applications log in, stay logged in and register.

use std::sync::Arc;

use axum::{
    extract::State,
    http::StatusCode,
    response::{IntoResponse, Response},
};
use schemars::JsonSchema;
use serde::Deserialize;
use vsd_access::{
    app_sessions::SessionTokens,
    invitations::Invitation,
    jwt::cluster_key::{ClusterKey, KeySet},
    passwords::PASSWORD_CHARS,
    registration::check_may_register,
};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::JsonBody,
        response::{JSON, json},
        route::Route,
    },
};
use vsd_core_state::access::routes::Need;

use crate::{
    caching::NOT_STORED,
    state::{Gateway, Shared},
};

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Login {
    name: String,
    password: String,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct Refresh {
    refresh_token: String,
}

/// A request to register an account, with either a name or an invitation.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Newcomer")]
struct RegisterRequest {
    name: Option<String>,
    /// The invitation's URL, or the last part of that URL.
    invitation: Option<String>,
    #[schemars(length(min = *PASSWORD_CHARS.start(), max = *PASSWORD_CHARS.end()))]
    password: String,
}

pub(crate) fn routes() -> Vec<Route<Arc<Gateway>>> {
    vec![
        Route::new("POST /auth/login", Need::Nothing, login)
            .summary("Open a session for an application")
            .takes::<Login>(JSON)
            .gives_json::<SessionTokens>(),
        Route::new("POST /auth/refresh", Need::Nothing, refresh)
            .summary("Exchange a refresh token for new tokens")
            .takes::<Refresh>(JSON)
            .gives_json::<SessionTokens>(),
        Route::new("POST /auth/logout", Need::Account, logout)
            .summary("End the session")
            .answers(StatusCode::NO_CONTENT, "Session ended"),
        Route::new("POST /auth/register", Need::Nothing, register)
            .summary("Create an account and a session, if accounts.registration allows it")
            .takes::<RegisterRequest>(JSON)
            .answers_json::<SessionTokens>(StatusCode::CREATED),
        Route::new("GET /.well-known/jwks.json", Need::Nothing, keys)
            .summary("Get the public key for verifying access tokens")
            .gives_json::<KeySet>(),
    ]
}

async fn login(State(gateway): Shared, call: Call, JsonBody(login): JsonBody<Login>) -> Reply {
    let meta = gateway.meta();
    let account =
        gateway.access.logins.passwords.verify(meta, &call, &login.name, login.password).await?;
    Ok(hand_out(&gateway.access.open_app_session(&account).await?))
}

async fn refresh(State(gateway): Shared, call: Call, JsonBody(body): JsonBody<Refresh>) -> Reply {
    Ok(hand_out(&gateway.access.refresh_app_session(&call, &body.refresh_token).await?))
}

async fn logout(State(gateway): Shared, call: Call) -> Reply {
    gateway.access.log_out(&call).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

async fn register(
    State(gateway): Shared,
    call: Call,
    JsonBody(RegisterRequest { name, invitation, password }): JsonBody<RegisterRequest>,
) -> Reply {
    let meta = gateway.meta();
    let registrations = &gateway.access.logins.registrations;

    let account = match (name, invitation) {
        (Some(name), None) => registrations.register(meta, &call, &name, password).await?,
        (None, Some(url)) => {
            check_may_register(&meta.freshest().await.view(), true)?;
            let invitation =
                Invitation::find(meta, url.rsplit('/').next().unwrap_or_default()).await?;
            registrations.accept(meta, &call, &invitation, password).await?
        }
        _ => return Err(invalid("the body requires either `name` or `invitation`").into()),
    };
    Ok((StatusCode::CREATED, hand_out(&gateway.access.open_app_session(&account).await?))
        .into_response())
}

async fn keys(State(gateway): Shared) -> Reply {
    Ok(json(&ClusterKey::of(gateway.meta())?.published()))
}

fn hand_out(tokens: &SessionTokens) -> Response {
    (NOT_STORED, json(tokens)).into_response()
}
