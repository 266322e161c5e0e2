//! The page that tells how to connect one of Jellyfin's apps, and lists those that are logged in.

use axum::{extract::State, response::IntoResponse};
use maud::html;
use vs_wire::{TokenKind, TokenStatus};
use vsd_base::{call::Call, http::problem::Reply};

use super::devices::line_of;
use crate::{caching::NOT_STORED, state::Shared, web::parts::frame::Frame};

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    let address = gateway.access.web_address.for_apps(call.host.as_ref().map(|used| used.host()));
    let mut apps = gateway.access.list_tokens(&call.caller).await?;
    apps.retain(|token| token.status() == TokenStatus::Valid);
    let passwords =
        Vec::from_iter(apps.extract_if(.., |token| token.kind() == TokenKind::AppPassword));
    apps.retain(|token| token.kind() == TokenKind::App);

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
                "To log in, choose “Quick Connect” in the app and "
                a href="/code" { "enter the code here" } "."
            }
            form method="post" action="/apps/password" {
                p { "An app without Quick Connect needs a password of its own. Do not give it the password of your account." }
                button { "Create an app password" }
            }
        } @else {
            p {
                "Jellyfin apps are disabled. An administrator can enable them with "
                code { "--set gateway.jellyfin_listen=0.0.0.0:8096" } "."
            }
        }
        @if !passwords.is_empty() {
            h2 { "App passwords" }
            form method="post" { ul.lines { @for password in &passwords { (line_of(password)) } } }
        }
        @if !apps.is_empty() {
            h2 { "Logged in" }
            form method="post" { ul.lines { @for app in &apps { (line_of(app)) } } }
        }
    };
    Ok(Frame::titled("Apps").narrow(&call, content))
}

pub(crate) async fn add_password(State(gateway): Shared, call: Call) -> Reply {
    let password = gateway.access.add_app_password(&call).await?;
    let name = call.caller.holder().map(|holder| &holder.account.name);

    let content = html! {
        p { "Enter these in the app. The password is shown only once, and lets an app watch all that you can see." }
        .panel {
            p { "Name: " strong { (name.map_or("", String::as_str)) } }
            p { "Password: " strong #app-password { (password) } }
        }
        a.button href="/apps" { "Done" }
    };
    Ok((NOT_STORED, Frame::titled("App password").narrow(&call, content)).into_response())
}
