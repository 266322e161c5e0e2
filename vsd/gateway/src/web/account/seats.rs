//! The page on which a shared TV asks who is watching.

use axum::{
    extract::State,
    http::{HeaderMap, header},
    response::{AppendHeaders, IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{error::Failure, token::Secret};
use vsd_access::{
    cookie::Cookie,
    device_login::seats::{PIN_DIGITS, SEAT_LIFETIME, Seat},
};
use vsd_base::{call::Call, http::problem::Reply};

use super::login::logged_in;
use crate::{
    caching::NOT_STORED,
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        forms::{Fields, SMALL_FORM, buttons},
        frame::Frame,
        urls::on_this_site,
    },
};

#[derive(Deserialize, JsonSchema)]
pub(crate) struct SeatForm {
    /// The name of an account that is logged in on this TV. Without one, the TV forgets who is watching.
    #[serde(default)]
    name: String,
    /// A page asks for it if it is needed and left out.
    pin: Option<String>,
}

pub(crate) async fn page(State(gateway): Shared, call: Call, headers: HeaderMap) -> Reply {
    let mut seats = gateway.access.seats(seats_cookie(&call, &headers))?;
    seats.sort_by(|a, b| a.account.name.cmp(&b.account.name));

    let content = html! {
        form.fields.login method="post" action="/who" {
            h1 { "Who is watching?" }
            @for (at, seat) in seats.iter().enumerate() {
                button.primary name="name" value=(seat.account.name) autofocus[at == 0] {
                    bdi { (seat.account.shown_name()) } @if seat.has_pin() { " (PIN)" }
                }
            }
            button formaction="/login/code" { "Add a person" }
        }
    };
    Ok((NOT_STORED, Frame::titled("Who is watching?").around(&call, content)).into_response())
}

pub(crate) async fn switch(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    Fields(form): Fields<SeatForm, SMALL_FORM>,
) -> Reply {
    let seats = gateway.access.seats(seats_cookie(&call, &headers))?;
    let Some(seat) = seats.iter().find(|seat| seat.account.name == form.name) else {
        let removal = [(header::SET_COOKIE, Cookie::Session.set("", 0, call.uses_tls))];
        return Ok(
            (call.caller.is_screen().then_some(removal), Redirect::to("/who")).into_response()
        );
    };
    if seat.has_pin() && form.pin.is_none() {
        return Ok(ask_for_pin(&call, seat, Html::default()));
    }

    Ok(match gateway.access.unlock_seat(&call, seat, &form.pin.unwrap_or_default()).await {
        Ok(secret) => seated(&call, seat, secret, "/"),
        Err(failure) => form_again(failure, |note| ask_for_pin(&call, seat, note)),
    })
}

/// Gives a browser the log-in that was confirmed for it. One that only watches joins the others on this TV.
pub(super) async fn admit(
    gateway: &Gateway,
    call: &Call,
    headers: &HeaderMap,
    secret: Secret,
    next: &str,
) -> Result<Response, Failure> {
    let Some((seat, seats)) = gateway.access.add_seat(seats_cookie(call, headers), &secret).await?
    else {
        return Ok(logged_in(call, secret, next));
    };
    let cookie = Cookie::Seats.set(&seats, SEAT_LIFETIME.as_secs(), call.uses_tls);
    Ok((AppendHeaders([(header::SET_COOKIE, cookie)]), seated(call, &seat, secret, next))
        .into_response())
}

pub(super) fn pin_field(label: &str, is_required: bool) -> Html {
    let (least, most) = PIN_DIGITS.into_inner();
    html! {
        label {
            (label)
            input type="password" name="pin" inputmode="numeric" pattern="[0-9]*" minlength=(least) maxlength=(most)
                autocomplete="one-time-code" required[is_required] autofocus[is_required];
        }
    }
}

fn seats_cookie<'a>(call: &Call, headers: &'a HeaderMap) -> &'a str {
    Cookie::Seats.value_in(headers, call.uses_tls).unwrap_or_default()
}

/// Sends the TV on as this person.
fn seated(call: &Call, seat: &Seat, secret: Secret, next: &str) -> Response {
    let cookie =
        Cookie::Session.set(&secret.reveal(), seat.cookie_lifetime().as_secs(), call.uses_tls);
    ([(header::SET_COOKIE, cookie)], Redirect::to(on_this_site(next))).into_response()
}

fn ask_for_pin(call: &Call, seat: &Seat, note: Html) -> Response {
    let content = html! {
        form.fields.login method="post" action="/who" {
            h1 dir="auto" { (seat.account.shown_name()) }
            (note)
            input type="hidden" name="name" value=(seat.account.name);
            (pin_field("PIN", true))
            (buttons("Continue", "/who"))
        }
    };
    Frame::titled("PIN").around(call, content)
}
