//! Log-in and log-out in a browser.

use axum::{
    Extension,
    body::Body,
    extract::State,
    http::header,
    response::{IntoResponse, Redirect, Response},
};
use maud::html;
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, token::Secret};
use vs_wire::v1;

use super::frame::Frame;
use crate::{
    access::{cookie::set_cookie, passwords::SESSION_LIFETIME, tokens::revoke},
    call::Call,
    gateway::state::Shared,
    http::{
        problem::{Problem, Reply, invalid},
        request::Params,
    },
};

const FORM_BYTES_MAX: usize = 16 << 10;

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
    show(&call, &form, None)
}

pub(crate) async fn login(State(gateway): Shared, call: Call, body: Body) -> Reply {
    let body = axum::body::to_bytes(body, FORM_BYTES_MAX).await.map_err(invalid)?;
    let mut form: LoginForm = serde_urlencoded::from_bytes(&body).map_err(invalid)?;

    let secret = Secret(rand::random());
    let password = std::mem::take(&mut form.password);
    let meta = &gateway.services.meta;
    let login =
        gateway.passwords.login(meta, &call, &form.name, password, secret.hash(), "browser");
    if let Err(failure) = login.await {
        let Problem(status, failure) = failure.into();
        let page = show(&call, &form, Some(&failure));
        return Ok((status, Extension(failure.code), page).into_response());
    }

    let cookie = set_cookie(&secret.reveal(), SESSION_LIFETIME.as_secs(), call.uses_tls);
    let next = if is_path_on_this_site(&form.next) { &form.next } else { "/" };
    Ok(([(header::SET_COOKIE, cookie)], Redirect::to(next)).into_response())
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

/// Browsers take `//host` and `/\host` for another site.
fn is_path_on_this_site(url: &str) -> bool {
    let is_plain = url.chars().all(|c| c.is_ascii_graphic() && c != '\\');
    is_plain && url.starts_with('/') && !url.starts_with("//")
}

fn show(call: &Call, form: &LoginForm, failure: Option<&Failure>) -> Response {
    let content = html! {
        form.fields.login method="post" action="/login" {
            h1 { "Log in" }
            @if let Some(failure) = failure {
                p.note.sentence role="alert" { (failure.what) }
                p.muted.sentence { (failure.hint.as_deref().unwrap_or("")) }
            }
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
            @if !call.uses_tls {
                p.muted { "This connection does not use TLS. Use it only on a network you trust." }
            }
        }
    };
    Frame { title: "Log in", ..Frame::default() }.around(call, content)
}
