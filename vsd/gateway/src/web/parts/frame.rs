//! What is around every page: head, navigation and the Content-Security-Policy.

use axum::{
    Extension,
    http::header,
    response::{self, IntoResponse, Response},
};
use maud::{DOCTYPE, Html, html};
use vsd_base::call::Call;
use vsd_core_state::{access::caller::Caller, meta::table::Scope};

use super::{
    assets::asset_url,
    urls::{DUPLICATES_PAGE, may_be_embedded},
};
use crate::caching::NOT_STORED;

const POLICY: &str = "default-src 'none'; script-src 'self'; img-src 'self'; manifest-src 'self'; \
                      media-src 'self' blob: data:; form-action 'self'; base-uri 'none'";
/// The opening tag of the main content, which only a page with a header has.
const MAIN_TAG: &str = r#"<main id="main">"#;
const NOT_IN_FRAMES: &str = "; frame-ancestors 'none'";
/// The hashes of the style elements that the player's controls create, one on each line.
const PLAYER_STYLES: &str = include_str!("../../assets/vendor/media-chrome.styles");

/// The name and the path of a page in the navigation, and what it needs.
type Destination = (&'static str, &'static str, Scope);

const MAIN_PAGES: [Destination; 6] = [
    ("Library", "/", Scope::Read),
    ("Films", "/browse/films", Scope::Read),
    ("Series", "/browse/series", Scope::Read),
    ("Folders", "/browse/folders", Scope::Read),
    ("Timeline", "/browse/timeline", Scope::Read),
    ("Upload", "/upload", Scope::Upload),
];
const MENU_PAGES: [Destination; 6] = [
    ("All videos", "/?tab=recent", Scope::Read),
    ("Playlists", "/playlist", Scope::Read),
    ("Live", "/live", Scope::Read),
    ("Duplicates", DUPLICATES_PAGE, Scope::Upload),
    ("Trash", "/?tab=trash", Scope::Upload),
    ("Status", "/status", Scope::Operate),
];
/// The pages that only a library with accounts has.
const ACCOUNT_PAGES: [Destination; 7] = [
    ("Log in a TV", "/code", Scope::Read),
    ("Devices", "/devices", Scope::Read),
    ("Apps", "/apps", Scope::Read),
    ("Phones", "/phones", Scope::Upload),
    ("Shared links", "/links", Scope::Upload),
    ("People", "/people", Scope::Admin),
    ("Change password", "/password", Scope::Read),
];

/// What differs between the frames of pages.
#[derive(Default)]
pub(crate) struct Frame<'a> {
    pub(crate) title: &'a str,
    /// The text of the search box.
    pub(crate) search: &'a str,
    /// Further elements of the head.
    pub(crate) head: Html,
    /// The origins of other gateways, which the player may turn to.
    pub(crate) gateways: &'a [String],
    /// The script of its player, if it has one.
    pub(crate) player: Option<&'a str>,
    /// Whether a browser without script loads the page again and again.
    pub(crate) is_live: bool,
    /// Whether the page shows the library's problems itself, and needs no banner.
    pub(crate) lists_problems: bool,
}

/// Marks a page whose reader is told of problems.
#[derive(Clone)]
pub(crate) struct BannerSlot {
    pub(crate) caller: Caller,
    /// The position in the HTML at which the banner belongs.
    pub(crate) offset: usize,
}

impl<'a> Frame<'a> {
    pub(crate) fn titled(title: &'a str) -> Self {
        Self { title, ..Self::default() }
    }

    /// A page of one column, below its title.
    pub(crate) fn narrow(&self, call: &Call, content: Html) -> Response {
        self.around(call, html! { .narrow { h1 dir="auto" { (self.title) } (content) } })
    }

    /// The whole page, with what this caller may use in its header.
    pub(crate) fn around(&self, call: &Call, content: Html) -> Response {
        let body = html! { body { (self.header(call)) main #main { (content) } } };
        self.answer(call, body, NOT_IN_FRAMES)
    }

    /// A page without a header, which other sites may put into a frame. It must have nothing that
    /// changes the library, since those sites can lead a click to it.
    pub(crate) fn embedded(&self, call: &Call, content: Html) -> Response {
        let body = html! {
            body.embedded { link rel="stylesheet" href=(asset_url("embedded.css")); main { (content) } }
        };
        self.answer(call, body, &frame_ancestors(call))
    }

    fn answer(&self, call: &Call, body: Html, ancestors: &str) -> Response {
        let page = html! { (DOCTYPE) html lang="en" { head { (self.head(call)) } (body) } };
        let has_banner = call.caller.has(Scope::Operate) && !self.lists_problems;
        let page = page.into_string();
        let main_at = if has_banner { page.find(MAIN_TAG) } else { None };
        let slot = main_at
            .map(|at| BannerSlot { caller: call.caller.clone(), offset: at + MAIN_TAG.len() });

        (
            [(header::CONTENT_SECURITY_POLICY, self.policy() + ancestors)],
            // On a shared TV, Back must not show the pages of the person before.
            call.caller.is_screen().then_some(NOT_STORED),
            slot.map(Extension),
            response::Html(page),
        )
            .into_response()
    }

    fn policy(&self) -> String {
        let mut styles = vec!["'self'"];
        if self.player.is_some() {
            styles.extend(PLAYER_STYLES.lines());
        }
        let mut origins = vec!["'self'"];
        origins.extend(self.gateways.iter().map(String::as_str));

        format!("{POLICY}; style-src {}; connect-src {}", styles.join(" "), origins.join(" "))
    }

    fn head(&self, call: &Call) -> Html {
        html! {
            meta charset="utf-8";
            meta name="viewport" content="width=device-width, initial-scale=1";
            title { (self.title) " · V-Stack" }
            (self.head)
            link rel="icon" href=(asset_url("icon.svg"));
            link rel="apple-touch-icon" href=(asset_url("icon.png"));
            @for sheet in ["style.css", "cards.css", "title.css"] {
                link rel="stylesheet" href=(asset_url(sheet));
            }
            @if call.link.is_none() { link rel="manifest" href=(asset_url("app.webmanifest")); }
            @if self.is_live { noscript { meta http-equiv="refresh" content="5"; } }
            script type="module" src=(asset_url("app.js")) {}
            @if let Some(player) = self.player {
                link rel="stylesheet" href=(asset_url("player/player.css"));
                script defer src=(asset_url("vendor/hls.min.js")) {}
                script defer src=(asset_url("vendor/media-chrome.js")) {}
                script type="module" src=(asset_url(player)) {}
            }
        }
    }

    fn header(&self, call: &Call) -> Html {
        let brand = html! { img src=(asset_url("icon.svg")) alt=""; span { "V-Stack" } };
        if !call.caller.has(Scope::Read) {
            return html! { header { .brand { (brand) } } };
        }

        let name = call.caller.holder().map(|holder| holder.account.shown_name());
        html! {
            header {
                a.skip href="#main" { "Skip to content" }
                a.brand href="/" aria-label="V-Stack" { (brand) }
                nav.tabs aria-label="Main" { (self.links(call, &MAIN_PAGES)) }
                form role="search" action="/" {
                    input type="search" name="q" value=(self.search)
                        placeholder="Search" aria-label="Search";
                }
                details.menu {
                    summary { "Menu" }
                    nav aria-label="More" {
                        (self.links(call, &MENU_PAGES))
                        @if let Some(name) = name {
                            @if call.caller.is_screen() {
                                form method="post" action="/who" { button { "Switch user" } }
                            } @else {
                                (self.links(call, &ACCOUNT_PAGES))
                            }
                            form method="post" action="/logout" { button { "Log out " bdi { (name) } } }
                        }
                    }
                }
            }
        }
    }

    fn links(&self, call: &Call, pages: &[Destination]) -> Html {
        html! {
            @for (name, url, _) in pages.iter().filter(|(.., scope)| call.caller.has(*scope)) {
                a href=(url) aria-current=[(*name == self.title).then_some("page")] { (name) }
            }
        }
    }
}

/// The end of the policy of an embedded page. It is empty if any page may frame it, because `*` would
/// leave out a file that somebody tries on their own machine.
fn frame_ancestors(call: &Call) -> String {
    if !may_be_embedded(call) {
        return NOT_IN_FRAMES.to_owned();
    }

    let sites = call.caller.holder().into_iter().flat_map(|link| &link.token.frame_sites);
    let sites: Vec<_> = sites.map(ToString::to_string).collect();
    if sites.is_empty() { String::new() } else { format!("; frame-ancestors {}", sites.join(" ")) }
}
