//! Logging in by a password or by Quick Connect, and logging out.
//!
//! Quick Connect is our log-in by a code. What Jellyfin calls its secret is the ticket of that.

use serde::Serialize;
use vs_core::{
    error::{ErrorCode, Failure},
    token::Secret,
};
use vsd_access::{
    credential::Credential,
    device_login::{
        code::Code,
        waiting::{Device, DeviceState},
    },
};
use vsd_base::{http::problem::Reply, system::wall_ms};

use super::{sessions::Session, users::User};
use crate::{
    protocol::{
        ids::ItemId,
        values::{Date, no_content, reply},
    },
    request::AppRequest,
    server::server_id,
};

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct LoggedIn {
    access_token: String,
    server_id: ItemId,
    user: User,
    session_info: Session,
}

#[derive(Serialize)]
#[serde(rename_all = "PascalCase")]
struct QuickConnect<'a> {
    authenticated: bool,
    secret: &'a str,
    code: String,
    device_id: &'a str,
    device_name: &'a str,
    app_name: &'a str,
    app_version: &'a str,
    date_added: Date,
}

pub(crate) async fn by_password(request: AppRequest) -> Reply {
    let name = request.params.text("Username").unwrap_or_default();
    let password = request.params.text("Pw").unwrap_or_default().to_owned();
    let access = &request.gateway().access;

    let secret = access.log_app_in(&request.call, name, password, &request.client.label()).await?;
    logged_in(request, secret)
}

pub(crate) async fn has_quick_connect(_: AppRequest) -> Reply {
    reply(&true)
}

pub(crate) async fn begin_quick_connect(request: AppRequest) -> Reply {
    let device = Device::App { client: &request.client.app };
    let ticket = request.gateway().access.logins.devices.begin(
        request.meta(),
        &request.call,
        device,
        wall_ms(),
    )?;
    quick_connect_state(&request, &ticket)
}

pub(crate) async fn poll_quick_connect(request: AppRequest) -> Reply {
    quick_connect_state(&request, &request.params.required::<String>("Secret")?)
}

pub(crate) async fn by_quick_connect(request: AppRequest) -> Reply {
    // Another gateway may have told the app that its code is confirmed.
    request.library().freshest().await;

    match poll(&request, &request.params.required::<String>("Secret")?)? {
        DeviceState::Approved(secret) => logged_in(request, secret),
        DeviceState::Waiting(code) => {
            let failure = Failure::new(ErrorCode::Unauthenticated, "the code is not confirmed yet");
            Err(failure.hint(format!("vsctl login approve {code}")).into())
        }
        DeviceState::Ended => Err(code_has_ended().into()),
    }
}

pub(crate) async fn log_out(request: AppRequest) -> Reply {
    request.gateway().access.log_out(&request.call).await?;
    no_content()
}

fn logged_in(mut request: AppRequest, secret: Secret) -> Reply {
    let caller = Credential::App(secret.hash()).caller_in(&request.meta().local().view())?;
    request.call.caller = caller;

    reply(&LoggedIn {
        access_token: secret.reveal(),
        server_id: server_id(request.meta()),
        user: User::of(&request)?,
        session_info: Session::own(&request)?,
    })
}

fn poll(request: &AppRequest, ticket: &str) -> Result<DeviceState, Failure> {
    request.gateway().access.logins.devices.poll(request.meta(), ticket, wall_ms())
}

fn quick_connect_state(request: &AppRequest, ticket: &str) -> Reply {
    let (code, authenticated) = match poll(request, ticket)? {
        DeviceState::Waiting(code) => (code, false),
        DeviceState::Approved(secret) => (Code::of(secret.hash()), true),
        DeviceState::Ended => return Err(code_has_ended().into()),
    };

    let client = &request.client;
    reply(&QuickConnect {
        authenticated,
        secret: ticket,
        code: code.to_string(),
        device_id: &client.device_id,
        device_name: &client.device,
        app_name: &client.app,
        app_version: &client.version,
        date_added: Date(wall_ms().cast_signed()),
    })
}

fn code_has_ended() -> Failure {
    Failure::new(ErrorCode::NotFound, "the code is no longer valid")
        .hint("choose Quick Connect again")
}
