//! Log-in and log-out in a browser.

use axum::{
    extract::State,
    http::header,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::token::Secret;
use vs_wire::v1;

use crate::{
    access::{cookie::set_cookie, passwords::SESSION_LIFETIME, tokens::revoke},
    call::Call,
    gateway::{
        state::Shared,
        web::parts::{
            errors::form_again,
            forms::{Fields, SMALL_FORM},
            frame::Frame,
            urls::on_this_site,
        },
    },
    http::{problem::Reply, request::Params},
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

pub(crate) async fn page(call: Call, Params(form): Params<LoginForm>) -> Response {
    show(&call, &form, Markup::default())
}

pub(crate) async fn login(
    State(gateway): Shared,
    call: Call,
    Fields(mut form): Fields<LoginForm, SMALL_FORM>,
) -> Response {
    let secret = Secret(rand::random());
    let password = std::mem::take(&mut form.password);
    let meta = &gateway.services.meta;
    let login =
        gateway.access.passwords.login(meta, &call, &form.name, password, secret.hash(), "browser");
    match login.await {
        Ok(()) => logged_in(&call, secret, &form.next),
        Err(failure) => form_again(failure, |note| show(&call, &form, note)),
    }
}

/// Gives the browser its session, and sends it on.
pub(super) fn logged_in(call: &Call, session: Secret, next: &str) -> Response {
    let cookie = set_cookie(&session.reveal(), SESSION_LIFETIME.as_secs(), call.uses_tls);
    ([(header::SET_COOKIE, cookie)], Redirect::to(on_this_site(next))).into_response()
}

pub(crate) async fn logout(State(gateway): Shared, call: Call) -> Reply {
    if let Some(holder) = call.caller.holder() {
        let id = holder.token.hash.to_string();
        let request = v1::RevokeTokenRequest { id, dry_run: false, ends_links: Some(false) };
        revoke(&gateway.services.meta, &call, &request).await?;
    }

    let cookie = set_cookie("", 0, call.uses_tls);
    Ok(([(header::SET_COOKIE, cookie)], Redirect::to("/login")).into_response())
}

/// Stands below each form that takes a password.
pub(super) fn tls_note(call: &Call) -> Markup {
    html! {
        @if !call.uses_tls {
            p.muted {
                "This connection does not use TLS, so use it only at home or on another network "
                "that you trust."
            }
        }
    }
}

fn show(call: &Call, form: &LoginForm, note: Markup) -> Response {
    let content = html! {
        form.fields.login method="post" action="/login" {
            h1 { "Log in" }
            (note)
            input type="hidden" name="next" value=(form.next);
            label {
                "Name"
                input name="name" value=(form.name) autocomplete="username" autocapitalize="none"
                    required autofocus;
            }
            label {
                "Password"
                input type="password" name="password" autocomplete="current-password" required;
            }
            button.primary { "Log in" }
            p.muted {
                "No password yet, or forgotten it? Ask the person who runs this library for an "
                "invitation."
            }
            (tls_note(call))
        }
    };
    Frame::titled("Log in").around(call, content)
}
