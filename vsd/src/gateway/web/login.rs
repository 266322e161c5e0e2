//! Log-in and log-out in a browser.

use axum::{
    body::Body,
    extract::State,
    http::header,
    response::{IntoResponse, Redirect, Response},
};
use maud::html;
use serde::Deserialize;
use vs_core::{error::Failure, token::Secret};

use super::frame::Frame;
use crate::{
    access::{passwords::SESSION_LIFETIME, tokens::revoke},
    caller::this_request,
    gateway::{
        http::{Params, Problem, Reply, invalid},
        state::Shared,
    },
};

const FORM_BYTES_MAX: usize = 16 << 10;

#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Form {
    name: String,
    password: String,
    /// The page that was asked for.
    next: String,
}

/// A session from HTTPS is never sent over plain HTTP, and cannot be set from there.
pub(crate) fn cookie_name(is_encrypted: bool) -> &'static str {
    if is_encrypted { "__Host-vs_session" } else { "vs_session" }
}

fn with_cookie(value: &str, lifetime_s: u64, to: &str) -> Response {
    let is_encrypted = this_request().is_encrypted;
    let (name, secure) = (cookie_name(is_encrypted), if is_encrypted { "; Secure" } else { "" });
    let cookie =
        format!("{name}={value}; Path=/; Max-Age={lifetime_s}; HttpOnly; SameSite=Lax{secure}");
    ([(header::SET_COOKIE, cookie)], Redirect::to(to)).into_response()
}

fn show(form: &Form, failure: Option<&Failure>) -> Response {
    let content = html! {
        form.fields.login method="post" action="/login" {
            h1 { "Log in" }
            @if let Some(failure) = failure {
                p.note.sentence role="alert" { (failure.what) }
                p.muted.sentence { (failure.hint.as_deref().unwrap_or_default()) }
            }
            input type="hidden" name="next" value=(form.next);
            label { "Name" input name="name" value=(form.name) autocomplete="username" autocapitalize="none" required autofocus; }
            label { "Password" input type="password" name="password" autocomplete="current-password" required; }
            button.primary { "Log in" }
            @if !this_request().is_encrypted { p.muted { "This connection is not encrypted. Use it only on a network you trust." } }
        }
    };
    Frame { title: "Log in", ..Frame::default() }.around(content)
}

pub(crate) async fn page(Params(form): Params<Form>) -> Response {
    show(&form, None)
}

pub(crate) async fn login(State(gateway): Shared, body: Body) -> Reply {
    let body = axum::body::to_bytes(body, FORM_BYTES_MAX).await.map_err(invalid)?;
    let (form, secret): (Form, _) =
        (serde_urlencoded::from_bytes(&body).map_err(invalid)?, Secret(rand::random()));
    if let Err(failure) = gateway
        .passwords
        .login(&gateway.services.meta, &form.name, form.password.clone(), secret.hash(), "browser")
        .await
    {
        let Problem(status, failure) = failure.into();
        return Ok(
            (status, axum::Extension(failure.code), show(&form, Some(&failure))).into_response()
        );
    }
    // browsers take `//host` and `/\host` for another site
    let is_here = form.next.starts_with('/')
        && !form.next.starts_with("//")
        && form.next.chars().all(|c| c.is_ascii_graphic() && c != '\\');
    Ok(with_cookie(
        &secret.reveal(),
        SESSION_LIFETIME.as_secs(),
        if is_here { &form.next } else { "/" },
    ))
}

pub(crate) async fn logout(State(gateway): Shared) -> Reply {
    if let Some(holder) = this_request().caller.holder() {
        revoke(&gateway.services.meta, &holder.token.hash.to_string(), false).await?;
    }
    Ok(with_cookie("", 0, "/login"))
}
