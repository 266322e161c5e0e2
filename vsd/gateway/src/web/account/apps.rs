//! The page that tells how to connect one of Jellyfin's apps, and lists those that are logged in.

use axum::extract::State;
use maud::html;
use vs_wire::{TokenKind, TokenStatus};
use vsd_base::{call::Call, http::problem::Reply};

use super::devices::line_of;
use crate::{state::Shared, web::parts::frame::Frame};

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    let address = gateway.access.web_address.for_apps(call.host.as_ref().map(|used| used.host()));
    let mut apps = gateway.access.list_tokens(&call.caller).await?;
    apps.retain(|token| token.kind() == TokenKind::App && token.status() == TokenStatus::Valid);

    let config = &gateway.operations.config;
    let is_local = config.gateway.jellyfin_url.is_empty()
        && config.jellyfin_port().is_some_and(|port| port.ip().is_loopback());

    let content = html! {
        p {
            "You can try Jellyfin apps with this library: Jellyfin for Android TV, "
            "Findroid on an Android phone, or Swiftfin on an iPhone or an Apple TV."
        }
        @if let Some(address) = address {
            .panel {
                p { "If the app does not find the library automatically, enter this server address:" }
                p { strong #app-address { (address) } }
                @if is_local {
                    p { "This address only works on the server itself. TVs and phones cannot reach it." }
                }
            }
            p {
                "Log in with your name and password, or choose “Quick Connect” and "
                a href="/code" { "enter the code here" } "."
            }
        } @else {
            p {
                "Jellyfin apps are disabled. An administrator can enable them with "
                code { "--set gateway.jellyfin_listen=0.0.0.0:8096" } "."
            }
        }
        @if !apps.is_empty() {
            h2 { "Logged in" }
            form method="post" { ul.lines { @for app in &apps { (line_of(app)) } } }
        }
    };
    Ok(Frame::titled("Apps").narrow(&call, content))
}
