//! Log-in and log-out in a browser.

use std::time::Duration;

use axum::{
    extract::State,
    http::{HeaderMap, header},
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, token::Secret};
use vsd_access::{
    cookie::Cookie, device_login::device_name::device_name, passwords::SESSION_LIFETIME,
    registration::registration_in,
};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{Params, header_text},
    },
    web_address::Caveat,
};
use vsd_core_state::meta::table::settings::Registration;

use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        forms::{Fields, SMALL_FORM},
        frame::Frame,
        urls::{on_this_site, with_query},
    },
};

/// The fields of the log-in page.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct LoginForm {
    name: String,
    password: String,
    /// The page that was asked for.
    next: String,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    Params(form): Params<LoginForm>,
) -> Response {
    let is_shared_tv = Cookie::Seats.value_in(&headers, call.uses_tls).is_some();
    show(
        &gateway,
        &call,
        &form,
        html! { @if is_shared_tv { a.button.primary href="/who" autofocus { "Choose who is watching" } } },
    )
}

pub(crate) async fn login(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    Fields(mut form): Fields<LoginForm, SMALL_FORM>,
) -> Response {
    let secret = Secret(rand::random());
    let password = std::mem::take(&mut form.password);
    let device = device_of(&headers);
    let meta = gateway.meta();
    let login = gateway.access.logins.passwords.login(
        meta,
        &call,
        &form.name,
        password,
        secret.hash(),
        &device,
    );
    match login.await {
        Ok(()) => logged_in(&call, secret, &form.next),
        Err(failure) => form_again(failure, |note| show(&gateway, &call, &form, note)),
    }
}

/// The name under which a browser is listed among the devices of its account.
pub(super) fn device_of(headers: &HeaderMap) -> String {
    device_name(header_text(headers, header::USER_AGENT).unwrap_or_default())
}

/// Gives the browser its session, and sends it on.
pub(super) fn logged_in(call: &Call, session: Secret, next: &str) -> Response {
    logged_in_for(SESSION_LIFETIME, call, session, next)
}

pub(super) fn logged_in_for(
    lifetime: Duration,
    call: &Call,
    session: Secret,
    next: &str,
) -> Response {
    let cookie = Cookie::Session.set(&session.reveal(), lifetime.as_secs(), call.uses_tls);
    ([(header::SET_COOKIE, cookie)], Redirect::to(on_this_site(next))).into_response()
}

pub(crate) async fn logout(State(gateway): Shared, call: Call) -> Reply {
    gateway.access.log_out(&call).await?;

    let cookie = Cookie::Session.set("", 0, call.uses_tls);
    Ok(([(header::SET_COOKIE, cookie)], Redirect::to("/login")).into_response())
}

/// What a page shows in place of its password fields on a connection that others can read. `path` is its own.
pub(super) fn tls_link(gateway: &Gateway, call: &Call, path: &str) -> Html {
    let base = gateway.access.web_address.confidential_base(call);
    html! {
        p.muted #tls {
            "This connection is not encrypted, so it takes no password. To use one, "
            a href={ (base.url) (path) } { "open the encrypted page" } "."
            @if base.caveat == Some(Caveat::UnknownCertificate) {
                " Your browser will warn about its certificate. Choose “Advanced” there and continue."
            }
        }
    }
}

/// The log-in page, with the reason why single sign-on has failed.
pub(super) fn show_failure(gateway: &Gateway, call: &Call, failure: Failure) -> Response {
    form_again(failure, |note| show(gateway, call, &LoginForm::default(), note))
}

fn show(gateway: &Gateway, call: &Call, form: &LoginForm, note: Html) -> Response {
    let provider = gateway.access.logins.provider.as_ref();
    let is_open = registration_in(&gateway.meta().local().view()) == Ok(Registration::Open);
    // Back leads here after a log-in, which must not look like its end.
    let holder = if call.caller.viewer().is_some() { call.caller.holder() } else { None };

    let content = html! {
        form.fields.login method="post" action="/login" {
            h1 { "Log in" }
            (note)
            @if let Some(holder) = holder {
                p { "You are already logged in as " b { (holder.account.name) } "." }
                a.button.primary href=(on_this_site(&form.next)) autofocus { "Go to the library" }
            }
            @if call.is_confidential {
                button form="by-code" { "On a TV? Log in with a code" }
            } @else {
                button.primary[provider.is_none()] form="by-code" { "Log in with a code" }
            }
            @if let Some(provider) = provider {
                // The cookie has to be set for the host that the provider sends the browser back to.
                @let path = with_query("/auth/oidc/login", &[("next", &form.next)]);
                a.button.primary href={ (provider.site) (path) } { "Log in with " (provider.config.name) }
                @if call.is_confidential { p.muted { "Or use your library password:" } }
            }
            input type="hidden" name="next" value=(form.next);
            @if call.is_confidential {
                label {
                    "Name"
                    input name="name" value=(form.name) autocomplete="username" autocapitalize="none"
                        required autofocus[provider.is_none() && holder.is_none()];
                }
                label {
                    "Password"
                    input type="password" name="password" autocomplete="current-password" required;
                }
                button.primary[provider.is_none()] { "Log in" }
            } @else {
                (tls_link(gateway, call, &with_query("/login", &[("next", &form.next)])))
            }
            @if is_open { p { "New here? " a href="/register" { "Create an account" } "." } }
            p.muted {
                "No password yet, or forgotten it? Ask the person who runs this library for an "
                "invitation."
            }
        }
        form #by-code method="post" action="/login/code" { input type="hidden" name="next" value=(form.next); }
    };
    Frame::titled("Log in").around(call, content)
}
