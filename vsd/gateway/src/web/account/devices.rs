//! The page that lists the browsers, TVs and apps that are logged in, and logs them out.

use axum::{
    extract::State,
    http::Uri,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_wire::{TokenKind, TokenStatus, v1};
use vsd_base::{call::Call, http::problem::Reply};

use crate::{
    state::Shared,
    web::parts::{
        forms::{Fields, SMALL_FORM},
        frame::Frame,
        words::{DAY, date},
    },
};

#[derive(Deserialize, JsonSchema)]
#[schemars(rename = "EndedApp")]
pub(crate) struct EndedLogin {
    /// The id of the token.
    id: String,
}

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    let mut logins = gateway.access.list_tokens(&call.caller).await?;
    logins.retain(|token| token.status() == TokenStatus::Valid);
    let own = call.caller.holder().map(|holder| holder.token.hash.short());

    let sections = [
        ("Shared TVs", TokenKind::Screen),
        ("Apps", TokenKind::App),
        ("Full access", TokenKind::Session),
    ];
    let content = html! {
        p {
            "These devices are logged in, in addition to this browser."
            @if !call.caller.is_screen() { " " a href="/code" { "Log in a TV" } "." }
        }
        @for (title, kind) in sections {
            @let listed = Vec::from_iter(logins.iter().filter(|login| login.kind() == kind && Some(&login.id) != own.as_ref()));
            @if !listed.is_empty() {
                h2 { (title) }
                form method="post" { ul.lines { @for login in listed { (line_of(login)) } } }
            }
        }
    };
    Ok(Frame::titled("Devices").narrow(&call, content))
}

pub(super) fn line_of(login: &v1::TokenInfo) -> Html {
    let action = if login.kind() == TokenKind::AppPassword { "Revoke" } else { "Log out" };
    html! {
        li {
            div {
                strong dir="auto" { (login.label) }
                p.muted {
                    "As " (login.account)
                    @if login.hides_private { " · hides private videos" }
                    @if login.has_pin { " · with a PIN" }
                    @if let Some(since) = date(login.created_at_ms, DAY) { " · since " (since) }
                    @if let Some(until) = login.expires_at_ms.and_then(|at_ms| date(at_ms, DAY)) {
                        " · until " (until)
                    }
                }
            }
            button name="id" value=(login.id) aria-label={ (action) " " (login.label) } { (action) }
        }
    }
}

/// Ends a log-in. As with any log-out, the links that it has made stay.
pub(crate) async fn log_out(
    State(gateway): Shared,
    call: Call,
    page: Uri,
    Fields(EndedLogin { id }): Fields<EndedLogin, SMALL_FORM>,
) -> Reply {
    let request = v1::RevokeTokenRequest { id, dry_run: false, ends_links: Some(false) };
    gateway.access.revoke_token(&call, &request).await?;
    Ok(Redirect::to(page.path()).into_response())
}
