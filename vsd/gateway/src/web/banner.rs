//! Shows admins on every page that the library has a problem.

use std::sync::Arc;

use axum::{
    body::{Body, to_bytes},
    extract::{Request, State},
    http::header,
    middleware::Next,
    response::Response,
};
use maud::html;

use super::parts::{frame::BannerSlot, words::with_code};
use crate::state::Gateway;

/// Fills the slot of a page that has one. Other responses never wait for a survey of the library.
pub(crate) async fn add_banner(
    State(gateway): State<Arc<Gateway>>,
    request: Request,
    next: Next,
) -> Response {
    let mut response = next.run(request).await;
    let Some(BannerSlot { caller, offset }) = response.extensions_mut().remove() else {
        return response;
    };
    let text = gateway.banner(&caller).await;
    if text.is_empty() {
        return response;
    }

    let banner = html! {
        p #banner.note role="status" {
            strong { "Needs attention: " } (with_code(&text)) ". " a href="/status" { "What to do" }
        }
    };

    // The response to HEAD has no body.
    let (mut head, body) = response.into_parts();
    let page = to_bytes(body, usize::MAX).await.unwrap_or_default();
    let filled = page
        .split_at_checked(offset)
        .map(|(before, after)| [before, banner.into_string().as_bytes(), after].concat());
    head.headers.remove(header::CONTENT_LENGTH);
    Response::from_parts(head, Body::from(filled.unwrap_or_default()))
}
