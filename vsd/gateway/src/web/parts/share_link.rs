//! A link as it is handed to somebody: to copy, to scan, to embed, and as messengers preview it.

use maud::{Html, html};
use qrcode::{QrCode, render::svg};
use vs_core::embed::{PlayerSize, iframe_html};
use vsd_base::{
    call::Call,
    web_address::{Caveat, LinkBase},
};
use vsd_core_state::meta::table::Scope;

use super::{urls, words::with_code};

const PREVIEW_CHARS_MAX: usize = 200;

pub(crate) fn link_box(title: &str, url: &str) -> Html {
    html! {
        .panel.share-link {
            (qr_code(url))
            .fields {
                label { "Link for " bdi { (title) } input readonly value=(url); }
                .row {
                    button.primary data-copy hidden aria-live="polite" { "Copy" }
                    button data-send hidden { "Send…" }
                }
            }
        }
    }
}

/// The HTML that shows the player at this URL in another site, to copy.
pub(crate) fn embed_box(title: &str, url: &str, notes: &[String]) -> Html {
    html! {
        details.panel.embed-code {
            summary { "Embed " bdi { (title) } " in a website" }
            .fields {
                label { "Embed code" input readonly value=(iframe_html(url, title, PlayerSize::USUAL)); }
                @for note in notes { p.muted { (note) } }
                .row { button data-copy hidden aria-live="polite" { "Copy code" } }
            }
        }
    }
}

/// Tells whoever reads the page of a player at this path where oEmbed describes it.
pub(crate) fn oembed_link(call: &Call, base: &LinkBase, path: &str) -> Html {
    if !urls::may_be_embedded(call) {
        return Html::default();
    }

    let link = call.link.as_deref().unwrap_or_default();
    let query = urls::with_query("/oembed", &[("url", &format!("{}{path}", base.url))]);
    html! { link rel="alternate" type="application/json+oembed" href={ (base.url) (link) (query) }; }
}

pub(crate) fn qr_code(url: &str) -> Html {
    let Ok(code) = QrCode::new(url) else { return Html::default() };
    let file = code.render::<svg::Color<'_>>().module_dimensions(1, 1).build();

    // It needs no escaping, since the drawing has only numbers in it and none of the text.
    let drawing = Html::from_already_escaped(file[file.find("<svg").unwrap_or(0)..].to_owned());
    html! { .qr role="img" aria-label="The link as a QR code" { (drawing) } }
}

/// Says so if links will not simply open.
pub(crate) fn caveat_note(call: &Call, base: &LinkBase) -> Html {
    let Some(caveat) = base.caveat else { return Html::default() };
    html! {
        .note {
            p.sentence {
                (caveat.what()) "."
                @if caveat == Caveat::UnknownCertificate {
                    " Tell your visitors to choose “Advanced” there and continue."
                }
            }
            @if call.caller.has(Scope::Operate) {
                details {
                    summary { "How to change that" } p.sentence { (with_code(caveat.remedy())) "." }
                }
            } @else {
                p { "The person who runs this library can change that." }
            }
        }
    }
}

/// The Open Graph tags of the page of a link. `cover` is the id of a video.
pub(crate) fn preview(
    call: &Call,
    base: &LinkBase,
    title: &str,
    about: &str,
    cover: Option<&str>,
) -> Html {
    if call.link.is_none() {
        return Html::default();
    }

    let about: String = about.chars().take(PREVIEW_CHARS_MAX).collect();
    html! {
        meta name="robots" content="noindex";
        meta property="og:type" content="video.other";
        meta property="og:title" content=(title);
        meta property="og:description" content=(about);
        @if let Some(cover) = cover {
            meta property="og:image" content={ (base.url) (urls::thumbnail(call, cover)) };
            meta name="twitter:card" content="summary_large_image";
        }
    }
}
