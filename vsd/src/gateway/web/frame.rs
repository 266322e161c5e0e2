//! What is around every page: head, navigation, its Content-Security-Policy, and the files that it
//! loads.

use std::{sync::LazyLock, time::Duration};

use axum::{
    extract::Request,
    http::header,
    middleware::Next,
    response::{Html, IntoResponse, Redirect, Response},
};
use maud::{DOCTYPE, Markup, html};
use vs_core::{error::ErrorCode, hash::Hash, unit::format_hms};
use vsd_core::meta::table::{Grant, Scope};

use crate::{
    call::Call,
    gateway::dav::is_dav_path,
    http::{
        problem::{Problem, Reply, not_found},
        request::{InPath, wants_page},
        response::typed,
    },
    storage::http::CACHE_FOR_EVER,
};

/// Name, media type and content of each file that pages load.
const ASSETS: [(&str, &str, &str); 5] = [
    ("style.css", "text/css; charset=utf-8", include_str!("../assets/style.css")),
    ("app.js", "text/javascript; charset=utf-8", include_str!("../assets/app.js")),
    ("icon.svg", "image/svg+xml", include_str!("../assets/icon.svg")),
    ("hls.min.js", "text/javascript; charset=utf-8", include_str!("../assets/hls.min.js")),
    ("hls.LICENSE", "text/plain; charset=utf-8", include_str!("../assets/hls.LICENSE")),
];
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; \
                      media-src 'self' blob: data:; form-action 'self'; base-uri 'none'; \
                      frame-ancestors 'none'; connect-src 'self'";

static ASSETS_VERSION: LazyLock<String> =
    LazyLock::new(|| Hash::of(ASSETS.map(|(.., text)| text).concat().as_bytes()).short());

/// The URL changes with the files, so browsers may keep them for ever.
pub(super) fn asset_url(name: &str) -> String {
    format!("/assets/{}/{name}", *ASSETS_VERSION)
}

pub(crate) async fn asset(InPath([version, file]): InPath<[String; 2]>) -> Reply {
    let found = ASSETS.into_iter().find(|(name, ..)| *name == file);
    let (_, media_type, text) = found.ok_or_else(|| not_found("such file"))?;

    // The page may be of a node with another release.
    let caching = if version == *ASSETS_VERSION { CACHE_FOR_EVER } else { "no-store" };
    Ok(typed(media_type, ([(header::CACHE_CONTROL, caching)], text)))
}

/// The name and the path of each page in the navigation, and what it needs.
const PAGES: [(&str, &str, Scope); 3] = [
    ("Library", "/", Scope::Read),
    ("Upload", "/upload", Scope::Upload),
    ("Status", "/status", Scope::Operate),
];

/// What differs between the frames of pages.
#[derive(Default)]
pub(super) struct Frame<'a> {
    pub(super) title: &'a str,
    /// The text of the search box.
    pub(super) search: &'a str,
    /// The origins of other gateways, separated by spaces.
    pub(super) gateways: &'a str,
    /// A browser without script loads it again and again.
    pub(super) is_live: bool,
}

impl Frame<'_> {
    /// The whole page, with what this caller may use in its header.
    pub(super) fn around(&self, call: &Call, content: Markup) -> Response {
        let page = html! {
            (DOCTYPE)
            html lang="en" {
                head {
                    meta charset="utf-8";
                    meta name="viewport" content="width=device-width, initial-scale=1";
                    title { (self.title) " · V-Stack" }
                    link rel="icon" href=(asset_url("icon.svg"));
                    link rel="stylesheet" href=(asset_url("style.css"));
                    @if self.is_live { noscript { meta http-equiv="refresh" content="5"; } }
                }
                body {
                    (self.header(call))
                    main { (content) }
                    script defer src=(asset_url("app.js")) {}
                }
            }
        };

        // The policy ends with `connect-src`, so the other gateways are added to that.
        let policy = format!("{POLICY} {}", self.gateways);
        ([(header::CONTENT_SECURITY_POLICY, policy.trim_end())], Html(page.0)).into_response()
    }

    fn header(&self, call: &Call) -> Markup {
        let caller = &call.caller;
        let session = caller.holder().filter(|_| call.link.is_none());
        let pages = PAGES.into_iter().filter(|(.., scope)| caller.has(*scope));

        html! {
            header {
                a.brand href="/" { img src=(asset_url("icon.svg")) alt=""; "V-Stack" }
                @if caller.has(Scope::Read) {
                    form role="search" action="/" {
                        input type="search" name="q" value=(self.search)
                            placeholder="Search" aria-label="Search";
                    }
                }
                nav {
                    @for (name, url, _) in pages {
                        @let current = (name == self.title).then_some("page");
                        a href=(url) aria-current=[current] { (name) }
                    }
                    @if let Some(session) = session {
                        form method="post" action="/logout" {
                            button { "Log out " (session.account.name) }
                        }
                    }
                }
            }
        }
    }
}

/// The middleware that shows a browser a page instead of the JSON of a [`Problem`].
pub(crate) async fn problems_as_pages(call: Call, request: Request, next: Next) -> Response {
    let wants_page = wants_page(request.headers()) && !is_dav_path(request.uri().path());
    let asked = request.uri().path_and_query().map(ToString::to_string).unwrap_or_default();
    let response = next.run(request).await;
    let Some(Problem(status, failure)) = response.extensions().get().filter(|_| wants_page) else {
        return response;
    };

    // Whoever has a link has no account to log in with.
    let is_link = call.link.is_some();
    if failure.code == ErrorCode::Unauthenticated && !is_link {
        let query = serde_urlencoded::to_string([("next", asked)]).unwrap_or_default();
        return Redirect::to(&format!("/login?{query}")).into_response();
    }

    let content = html! {
        .empty {
            h1.sentence { (failure.what) }
            @for why in &failure.why { p.sentence { (why) } }
            p.muted { (failure.code.name()) @if let Some(hint) = &failure.hint { " · " (hint) } }
            @if !is_link { a.button href="/" { "Back to the library" } }
        }
    };
    let frame = Frame { title: status.canonical_reason().unwrap_or("Error"), ..Frame::default() };
    (*status, axum::Extension(failure.code), frame.around(&call, content)).into_response()
}

/// What the URLs of a video's files begin with. Whoever came by a link stays below it.
pub(super) fn video_url(call: &Call, id: &str) -> String {
    let link = call.link.clone().unwrap_or_default();
    match call.caller.holder().map(|holder| &holder.token.grant) {
        Some(Grant::Link { .. }) => link,
        _ => format!("{link}/videos/{id}"),
    }
}

/// `9:56` or `1:30:00`.
pub(super) fn length(ms: u64) -> String {
    let hms = format_hms(Duration::from_millis(ms));
    let digits = hms.trim_start_matches(['0', ':']).len().max("0:00".len());
    hms[hms.len().saturating_sub(digits)..].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hls_js_is_the_released_file() {
        let hash = Hash::of(include_bytes!("../assets/hls.min.js"));
        assert_eq!(format!("{hash}  hls.min.js\n"), include_str!("../assets/hls.sha256"));
    }
}
