//! The page on which people create their own accounts, while registration is open.

use axum::{extract::State, http::HeaderMap, response::Response};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vsd_access::{passwords::open_browser_session, registration::check_may_register};
use vsd_base::{call::Call, http::problem::Reply};

use super::{
    login::{device_of, logged_in, tls_link},
    password::{new_password_fields, typed_twice},
};
use crate::{
    state::Shared,
    web::parts::{
        errors::form_again,
        forms::{Fields, SMALL_FORM},
        frame::Frame,
    },
};

#[derive(Deserialize, JsonSchema)]
pub(crate) struct RegisterForm {
    name: String,
    password: String,
    /// The password once more.
    again: String,
}

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    check_may_register(&gateway.meta().local().view(), false)?;
    if !call.is_confidential {
        return Ok(Frame::titled("Create an account")
            .narrow(&call, tls_link(&gateway, &call, "/register")));
    }
    Ok(show(&call, "", Html::default()))
}

pub(crate) async fn register(
    State(gateway): Shared,
    call: Call,
    headers: HeaderMap,
    Fields(form): Fields<RegisterForm, SMALL_FORM>,
) -> Reply {
    call.check_may_carry_password()?;

    let meta = gateway.meta();
    let registered = async {
        let password = typed_twice(&form.password, &form.again)?;
        let account =
            gateway.access.logins.registrations.register(meta, &call, &form.name, password).await?;
        open_browser_session(meta, &account, &device_of(&headers)).await
    };

    Ok(match Box::pin(registered).await {
        Ok(session) => logged_in(&call, session, "/"),
        Err(failure) => form_again(failure, |note| show(&call, &form.name, note)),
    })
}

fn show(call: &Call, name: &str, note: Html) -> Response {
    let content = html! {
        form.fields.login method="post" {
            h1 { "Create an account" }
            (note)
            label {
                "Name (letters and digits, no spaces)"
                input name="name" value=(name) autocomplete="username" autocapitalize="none" required autofocus;
            }
            (new_password_fields("Create account"))
            p { "Have an account? " a href="/login" { "Log in" } "." }
        }
    };
    Frame::titled("Create an account").around(call, content)
}
