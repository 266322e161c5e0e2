//! The fields that the forms of streams and channels share.

use jiff::tz::TimeZone;
use maud::{Html, html};
use vs_core::token::Secret;
use vsd_base::call::Call;

pub(super) fn private(call: &Call) -> Html {
    html! {
        @if call.caller.account().is_some() {
            label.row {
                input type="checkbox" name="private" value="true";
                "Private: only me, library administrators and anyone with a link"
            }
        }
    }
}

pub(super) fn start(zone: &TimeZone, is_required: bool) -> Html {
    html! {
        label {
            "Start" @if !is_required { ", for a countdown" }
            @if let Some(zone) = zone.iana_name() { " (" (zone) ")" }
            input type="datetime-local" name="starts_at" required[is_required];
        }
    }
}

/// What is typed into OBS. Without a key it has the button of its form that makes a new one.
pub(super) fn encoder_settings(
    servers: &[String],
    warnings: &[String],
    key: Option<Secret>,
) -> Html {
    html! {
        p.muted { "In Settings › Stream, choose the service “Custom”." }
        @if let Some(server) = servers.first() {
            label { "Server" input readonly form="none" value=(server); }
        }
        @if let Some(key) = key {
            // It is folded away, since this page may be on the screen that is being sent.
            details #key {
                summary { "Show the stream key (shown only once)" }
                input readonly form="none" aria-label="Stream key" value=(key.reveal());
            }
        } @else {
            .row { button name="action" value="new_key" { "Create a new key" } }
        }
        @for warning in warnings { p.note.sentence { (warning) "." } }
    }
}
