//! Logging in by a code: the page of the TV, and the page on which somebody confirms it.

use std::time::Duration;

use axum::{
    extract::State,
    http::{HeaderMap, header},
    response::{AppendHeaders, IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::error::Failure;
use vs_wire::v1;
use vsd_access::{
    cookie::Cookie,
    device_login::{
        code::Code,
        waiting::{CODE_LIFETIME, Device, DeviceState},
    },
};
use vsd_base::{
    call::Call,
    http::{
        problem::Reply,
        request::{Params, header_text},
    },
    system::wall_ms,
};
use vsd_core_state::meta::table::Scope;

use super::seats;
use crate::{
    caching::NOT_STORED,
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        forms::{Fields, SMALL_FORM, buttons},
        frame::Frame,
        share_link::qr_code,
        urls::with_query,
        words::span,
    },
};

const APPROVAL_TITLE: &str = "Log in a TV";

/// Where the TV goes once it is logged in.
#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "Afterwards")]
pub(crate) struct RedirectParams {
    /// The page that was asked for.
    next: String,
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct Approval {
    /// What the TV shows.
    code: String,
    /// The account to log it in as. Only an admin names another than their own.
    account: String,
    rights: Rights,
    /// What a TV that only watches asks for before it switches to this account.
    pin: String,
}

/// What the device may do.
#[derive(Clone, Copy, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "DeviceRights")]
enum Rights {
    #[default]
    Watch,
    WatchPrivate,
    All,
}

pub(crate) async fn begin(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    Fields(RedirectParams { next }): Fields<RedirectParams, SMALL_FORM>,
) -> Reply {
    let user_agent = header_text(&headers, header::USER_AGENT).unwrap_or_default();
    let ticket = gateway.access.logins.devices.begin(
        gateway.meta(),
        &call,
        Device::Browser { user_agent },
        wall_ms(),
    )?;

    // The cookie outlasts the code, which may be confirmed in its last second.
    let cookie = Cookie::Device.set(&ticket, 2 * CODE_LIFETIME.as_secs(), call.uses_tls);
    let page = with_query("/login/code", &[("next", &next)]);
    Ok(([(header::SET_COOKIE, cookie)], Redirect::to(&page)).into_response())
}

/// The TV asks for this page again and again, until it is sent on with its session. It has one
/// address for all TVs, so no cache may keep it.
pub(crate) async fn code_page(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    Params(RedirectParams { next }): Params<RedirectParams>,
) -> Reply {
    let ticket = Cookie::Device.value_in(&headers, call.uses_tls).unwrap_or_default();
    let state = gateway.access.logins.devices.poll(gateway.meta(), ticket, wall_ms())?;
    let is_live = matches!(state, DeviceState::Waiting(_));

    let content = match state {
        DeviceState::Approved(secret) => {
            let removal = [(header::SET_COOKIE, Cookie::Device.set("", 0, call.uses_tls))];
            let sent_on = seats::admit(&gateway, &call, &headers, secret, &next).await?;
            return Ok((NOT_STORED, AppendHeaders(removal), sent_on).into_response());
        }
        DeviceState::Waiting(code) => {
            let usual = gateway.access.link_base(&call).url;
            let with_tls = gateway.access.web_address.confidential_base(&call).url;
            html! {
                (instructions(&usual, code))
                @if with_tls != usual {
                    p.muted { "If your phone is logged in at the encrypted address, open " b { (with_tls) "/code" } " instead." }
                }
            }
        }
        DeviceState::Ended => html! {
            p { "The code is no longer valid." }
            form method="post" {
                input type="hidden" name="next" value=(next);
                button.primary autofocus { "Show a new code" }
            }
        },
    };
    let content = html! {
        .pairing {
            h1 { "Log in with a code" }
            (content)
            @let way_back = if call.is_confidential { "Use a password instead" } else { "Back" };
            p { a href=(with_query("/login", &[("next", &next)])) { (way_back) } }
        }
    };
    let page = Frame { is_live, ..Frame::titled("Log in with a code") }.around(&call, content);
    Ok((NOT_STORED, page).into_response())
}

fn instructions(site: &str, code: Code) -> Html {
    let address = format!("{site}/code");
    html! {
        .steps data-waiting {
            (qr_code(&with_query(&address, &[("code", &code.to_string())])))
            div {
                p { "Scan the QR code with a logged-in phone, or open " b { (address) } " on it and enter:" }
                p #code { (code) }
                p.muted { "This page continues automatically. The code is valid for " (span(CODE_LIFETIME)) "." }
            }
        }
    }
}

/// Asks for the code, or with one whether its device is meant.
pub(crate) async fn approval_page(
    State(gateway): Shared,
    call: Call,
    Params(form): Params<Approval>,
) -> Reply {
    if form.code.is_empty() {
        return Ok(ask_for_code(&call, "", Html::default()));
    }

    let request =
        v1::ApproveLoginRequest { code: form.code.clone(), dry_run: true, ..Default::default() };
    let asking = match gateway.access.approve_login(&call, request).await {
        Ok(asking) => asking,
        Err(failure) => {
            return Ok(form_again(failure, |note| ask_for_code(&call, &form.code, note)));
        }
    };

    let code = Code::parse(&form.code)?;
    let ago = span(Duration::from_millis(wall_ms().saturating_sub(asking.asked_at_ms)));
    let content = html! {
        .panel {
            p { strong { (asking.device) } }
            p.muted { "Requested " (ago) " ago from " (asking.address) "." }
        }
        form.fields method="post" action="/code" {
            input type="hidden" name="code" value=(form.code);
            p { "Continue only if you can see the code " b { (code) } " on your own screen." }
            (account_field(&gateway, &call, &asking.account).await?)
            (rights_fields(asking.is_app))
            (buttons("Sign in", "/"))
        }
    };
    Ok(Frame::titled("Log in this device?").narrow(&call, content))
}

/// A TV is for the whole household, so an admin can add the others to it.
async fn account_field(gateway: &Gateway, call: &Call, own: &str) -> Result<Html, Failure> {
    if !call.caller.has(Scope::Admin) {
        return Ok(html! { p { "It will be logged in as " b { (own) } "." } });
    }

    let all = gateway.access.list_accounts().await?;
    Ok(html! {
        label {
            "Sign in as"
            select name="account" {
                @for account in &all {
                    option value=(account.name) selected[account.name == own] {
                        (account.name) " (" (account.role) ")"
                    }
                }
            }
        }
    })
}

fn rights_fields(is_app: bool) -> Html {
    let all = if is_app {
        "Watch and download everything, including private videos"
    } else {
        "Do everything the account can"
    };
    html! {
        fieldset.audience {
            legend { "Anyone using that device can" }
            label.row { input type="radio" name="rights" value="watch" checked; "Watch, except private videos and folders" }
            @if !is_app {
                label.row { input type="radio" name="rights" value="watch_private"; "Watch, including private videos" }
            }
            label.row { input type="radio" name="rights" value="all"; (all) }
        }
        @if !is_app {
            (seats::pin_field("PIN to stop children from switching to this account (optional)", false))
        }
    }
}

pub(crate) async fn approve(
    State(gateway): Shared,
    call: Call,
    Fields(Approval { code, account, rights, pin }): Fields<Approval, SMALL_FORM>,
) -> Response {
    let rights = match rights {
        Rights::Watch => v1::DeviceRights::Watch,
        Rights::WatchPrivate => v1::DeviceRights::WatchPrivate,
        Rights::All => v1::DeviceRights::All,
    };
    let request = v1::ApproveLoginRequest {
        code: code.clone(),
        account,
        rights: Some(rights.into()),
        pin,
        dry_run: false,
    };
    match gateway.access.approve_login(&call, request).await {
        Ok(approval) => {
            let content = html! {
                p { (approval.device) " is now logged in as " b { (approval.account) } "." }
                p.muted { "You can log it out under " a href="/devices" { "Devices" } "." }
                a.button href="/" { "Back to the library" }
            };
            Frame::titled("The device is logged in").narrow(&call, content)
        }
        Err(failure) => form_again(failure, |note| ask_for_code(&call, &code, note)),
    }
}

fn ask_for_code(call: &Call, typed: &str, note: Html) -> Response {
    let content = html! {
        (note)
        form.fields method="get" action="/code" {
            p { "Open this library in the TV's browser and choose “Log in with a code”." }
            p { "In a " a href="/apps" { "Jellyfin app" } ", choose “Quick Connect”." }
            label {
                "Code shown on the device"
                input name="code" value=(typed) required autofocus autocomplete="off"
                    autocapitalize="characters" spellcheck="false";
            }
            (buttons("Continue", "/"))
        }
    };
    Frame::titled(APPROVAL_TITLE).narrow(call, content)
}
