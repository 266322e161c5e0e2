//! Reads what forms send, and asks before a change that has consequences.

use axum::{
    extract::{FromRequest, Request},
    response::Response,
};
use bytes::Bytes;
use maud::{Html, html};
use serde::{Serialize, de::DeserializeOwned};
use vs_core::error::Failure;
use vsd_base::{
    call::Call,
    http::{
        problem::{Problem, invalid},
        request::FIELDS_BYTES_MAX,
    },
};

use super::frame::Frame;

/// The most that a form without a log-in may send.
pub(crate) const SMALL_FORM: usize = 16 << 10;

/// The fields of a form, from its body or for a `GET` from the query. A field may repeat.
pub(crate) struct Fields<T, const BYTES_MAX: usize = FIELDS_BYTES_MAX>(pub(crate) T);

impl<S: Sync, T: DeserializeOwned, const BYTES_MAX: usize> FromRequest<S> for Fields<T, BYTES_MAX> {
    type Rejection = Problem;

    async fn from_request(request: Request, _: &S) -> Result<Self, Problem> {
        let bytes = if request.method().is_safe() {
            Bytes::from(request.uri().query().unwrap_or_default().to_owned())
        } else {
            axum::body::to_bytes(request.into_body(), BYTES_MAX).await.map_err(invalid)?
        };
        let parsed = serde_html_form::from_bytes(&bytes);
        Ok(Self(parsed.map_err(|error| invalid("invalid form data").because(error))?))
    }
}

/// Fields that send `form` along unseen.
pub(crate) fn hidden_fields(form: &impl Serialize) -> Html {
    let encoded = serde_html_form::to_string(form).unwrap_or_default();
    let pairs: Vec<(String, String)> = serde_urlencoded::from_str(&encoded).unwrap_or_default();
    html! { @for (name, value) in pairs { input type="hidden" name=(name) value=(value); } }
}

/// The button that sends a form, and the way back.
pub(crate) fn buttons(label: &str, back: &str) -> Html {
    html! { .row { button.primary { (label) } a.button href=(back) { "Cancel" } } }
}

/// A page that asks whether a change is meant.
pub(crate) struct Question<'a> {
    pub(crate) title: &'a str,
    pub(crate) consequence: &'a str,
    pub(crate) yes: &'a str,
    pub(crate) back: &'a str,
}

impl<'a> Question<'a> {
    /// The question for a move that was refused as not confirmed.
    pub(crate) fn about_move(refusal: &'a Failure, back: &'a str) -> Self {
        Self {
            title: "Change who can watch?",
            consequence: &refusal.what,
            yes: "Yes, continue",
            back,
        }
    }

    /// The page with the question. Its button posts `confirmed` to the same address.
    pub(crate) fn ask(&self, call: &Call, confirmed: &impl Serialize) -> Response {
        let content = html! {
            p.sentence { (self.consequence) "." }
            form method="post" { (hidden_fields(confirmed)) (buttons(self.yes, self.back)) }
        };
        Frame::titled(self.title).narrow(call, content)
    }
}
