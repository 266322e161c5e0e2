//! Choosing a password: by an invitation, or in place of the current one.

use axum::{extract::State, http::HeaderMap, response::Response};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
};
use vs_wire::v1;
use vsd_access::{
    invitations::{INVITED_LIFETIME, Invitation},
    passwords::{PASSWORD_CHARS, open_browser_session},
};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::InPath,
    },
};
use vsd_core_state::meta::table::Scope;

use super::login::{device_of, logged_in, logged_in_for, tls_link};
use crate::{
    state::Shared,
    web::parts::{
        errors::form_again,
        forms::{Fields, SMALL_FORM},
        frame::Frame,
    },
};

#[derive(Deserialize, JsonSchema)]
pub(crate) struct PasswordForm {
    #[serde(default)]
    current: String,
    password: String,
    /// The new one once more.
    again: String,
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct InvitationForm {
    /// Without TLS, an invitation takes none and only logs the browser in.
    password: String,
    /// The password once more.
    again: String,
}

pub(super) fn typed_twice(password: &str, again: &str) -> Result<String, Failure> {
    if password != again {
        return Err(invalid("the passwords do not match").hint("enter the same password twice"));
    }
    Ok(password.to_owned())
}

/// The page of an invitation. Opening it does not use the invitation up, since messengers open
/// links to preview them.
pub(crate) async fn welcome(State(gateway): Shared, call: Call, InPath(secret): InPath) -> Reply {
    let invitation = Invitation::find(gateway.meta(), &secret).await?;
    let name = &invitation.account.name;
    if call.is_confidential {
        return Ok(show_welcome(&call, name, Html::default()));
    }

    let content = html! {
        form.fields.login method="post" {
            h1 { "Welcome" }
            p { "This browser will be logged in as " b { (name) } ". It can then log in your other devices by a code." }
            button.primary autofocus { "Log in" }
            (tls_link(&gateway, &call, &format!("/welcome/{secret}")))
        }
    };
    Ok(Frame::titled("Welcome").around(&call, content))
}

pub(crate) async fn accept(
    State(gateway): Shared,
    call: Call,
    InPath(secret): InPath,
    headers: HeaderMap,
    Fields(form): Fields<InvitationForm, SMALL_FORM>,
) -> Reply {
    let meta = gateway.meta();
    let invitation = Invitation::find(meta, &secret).await?;

    if !call.is_confidential && form.password.is_empty() {
        let session = gateway.access.logins.registrations.log_in(meta, &call, &invitation).await?;
        return Ok(logged_in_for(INVITED_LIFETIME, &call, session, "/"));
    }

    call.check_may_carry_password()?;
    let accepted = async {
        let password = typed_twice(&form.password, &form.again)?;
        let account =
            gateway.access.logins.registrations.accept(meta, &call, &invitation, password).await?;
        open_browser_session(meta, &account, &device_of(&headers)).await
    };
    Ok(match Box::pin(accepted).await {
        Ok(session) => logged_in(&call, session, "/"),
        Err(failure) => {
            form_again(failure, |note| show_welcome(&call, &invitation.account.name, note))
        }
    })
}

fn show_welcome(call: &Call, name: &str, note: Html) -> Response {
    let content = html! {
        form.fields.login method="post" {
            h1 { "Welcome" }
            p { "Choose a password. You can then log in with this name on any device." }
            (note)
            label { "Name" input value=(name) autocomplete="username" readonly; }
            (new_password_fields("Save"))
        }
    };
    Frame::titled("Welcome").around(call, content)
}

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    call.caller.check_is_no_screen()?;
    let account = call.caller.holder().map(|holder| &holder.account);
    if account.is_some_and(|it| it.external_id.is_some() && it.password_hash.is_none()) {
        let content =
            html! { p { "You log in with single sign-on, so change your password there." } };
        return Ok(Frame::titled("Change password").narrow(&call, content));
    }
    if account.is_some_and(|it| it.password_hash.is_none()) {
        let content = html! { p { "You have no password yet. Ask the person who runs this library for an invitation." } };
        return Ok(Frame::titled("Change password").narrow(&call, content));
    }
    if !call.is_confidential {
        return Ok(
            Frame::titled("Change password").narrow(&call, tls_link(&gateway, &call, "/password"))
        );
    }
    Ok(show_change(&call, Html::default()))
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<PasswordForm, SMALL_FORM>,
) -> Reply {
    call.check_may_carry_password()?;
    let changed = async {
        let request = v1::ChangePasswordRequest {
            password: typed_twice(&form.password, &form.again)?,
            current: form.current,
        };
        gateway.access.change_own_password(&call, request).await
    };
    let links = match Box::pin(changed).await {
        Ok(account) => account.open_links,
        Err(mut failure) => {
            if failure.code == ErrorCode::Unauthenticated {
                failure.what = "the current password is wrong".to_owned();
            }
            return Ok(form_again(failure, |note| show_change(&call, note)));
        }
    };

    let content = html! {
        p { "Your other devices were logged out." }
        @if !links.is_empty() && call.caller.has(Scope::Upload) {
            p { "You still have " a href="/links" { (counted(links.len(), "shared link")) } "." }
        }
        a.button href="/" { "Back to the library" }
    };
    Ok(Frame::titled("Password changed").narrow(&call, content))
}

fn show_change(call: &Call, note: Html) -> Response {
    let content = html! {
        form.fields.login method="post" {
            h1 { "Change password" }
            (note)
            label {
                "Current password"
                input type="password" name="current" autocomplete="current-password" required;
            }
            (new_password_fields("Save"))
        }
    };
    Frame::titled("Change password").around(call, content)
}

pub(super) fn new_password_fields(button: &str) -> Html {
    let least = PASSWORD_CHARS.start();
    html! {
        label {
            "New password, at least " (least) " characters"
            input type="password" name="password" autocomplete="new-password" minlength=(least)
                required;
        }
        label {
            "Confirm password" input type="password" name="again" autocomplete="new-password" required;
        }
        button.primary { (button) }
    }
}
