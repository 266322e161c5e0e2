//! Asks whether a change is also meant for the copies, parts and extras of a film.

use axum::response::Response;
use maud::{Html, html};
use serde::Serialize;
use vs_wire::v1;
use vsd_base::call::Call;

use super::{forms::hidden_fields, frame::Frame};

/// A page that lists related videos. Its buttons post the form again, with `with_related`.
pub(crate) struct RelatedQuestion<'a> {
    pub(crate) title: &'a str,
    /// What else the person agrees to, if anything.
    pub(crate) consequence: Option<&'a str>,
    /// How many videos the person has chosen.
    pub(crate) chosen: usize,
    pub(crate) related: &'a [v1::RelatedVideo],
    pub(crate) back: &'a str,
}

impl RelatedQuestion<'_> {
    pub(crate) fn ask(&self, call: &Call, form: &impl Serialize) -> Response {
        let content = html! {
            @if let Some(consequence) = self.consequence { p.note.sentence { (consequence) "." } }
            p { "Based on their names, these videos are related to your selection:" }
            (related_list(self.related))
            form.row method="post" {
                (hidden_fields(form))
                button.primary name="with_related" value="true" { "All " (self.chosen + self.related.len()) " videos" }
                button name="with_related" value="false" { "Only my selection" }
                a.button href=(self.back) { "Cancel" }
            }
        };
        Frame::titled(self.title).narrow(call, content)
    }
}

/// Each line leads to the page that edits that video.
pub(crate) fn related_list(related: &[v1::RelatedVideo]) -> Html {
    html! {
        ul.lines #related {
            @for video in related { li { a href={ "/edit/" (video.id) } dir="auto" { (video.label()) } } }
        }
    }
}
