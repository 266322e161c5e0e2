//! The form that names the links which a restriction has stopped, and keeps the chosen ones.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_wire::v1;
use vsd_base::{call::Call, http::problem::Reply};

use crate::{
    state::Shared,
    web::parts::{forms::Fields, urls},
};

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct KeepForm {
    /// The id of each link to resume. The ids of the only videos that it is to show again may follow, after spaces.
    #[serde(default)]
    keep: Vec<String>,
    /// The page to return to.
    back: String,
}

/// Returns nothing if there are no links.
pub(super) fn form(links: &[v1::StoppedLink], back: &str) -> Html {
    html! {
        @if !links.is_empty() {
            form.fields method="post" action="/links/keep" {
                input type="hidden" name="back" value=(back);
                @for v1::StoppedLink { id, what, may_keep, videos } in links {
                    .panel {
                        p dir="auto" { (what) "." }
                        @if *may_keep {
                            label.row {
                                input type="checkbox" name="keep" value={ (id) " " (videos.join(" ")) };
                                "Keep this link playing"
                            }
                        }
                    }
                }
                .row { button.primary { "Done" } }
            }
        }
    }
}

pub(crate) async fn keep(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<KeepForm>,
) -> Reply {
    for link in &form.keep {
        let mut words = link.split_whitespace().map(str::to_owned);
        let ids = vec![words.next().unwrap_or_default()];
        let request = v1::ResumeLinksRequest { ids, videos: words.collect(), dry_run: false };
        gateway.access.resume_links(&call, &request).await?;
    }
    Ok(Redirect::to(urls::on_this_site(&form.back)).into_response())
}
