//! The fields that choose who may see a video or a folder.

use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::error::Failure;
use vs_wire::v1;
use vsd_base::call::Call;
use vsd_core_state::meta::table::groups::GROUP_PREFIX;

use crate::{state::Gateway, web::parts::seen_by::person};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum Audience {
    Everyone,
    /// The accounts and groups in the fields `viewer`.
    Chosen,
}

impl Audience {
    /// The values of the fields for these viewers.
    pub(super) fn of(viewers: Option<v1::Viewers>) -> (Self, Vec<String>) {
        let Some(v1::Viewers { mut names }) = viewers else { return (Self::Everyone, Vec::new()) };
        names.sort();
        (Self::Chosen, names)
    }

    pub(super) fn viewers(self, ticked: &[String]) -> Option<v1::Viewers> {
        (self == Self::Chosen).then(|| v1::Viewers { names: ticked.to_vec() })
    }
}

/// The fields that choose who may watch. A library without accounts has no such fields.
pub(super) async fn audience_fields(
    gateway: &Gateway,
    call: &Call,
    audience: Option<Audience>,
    ticked: &[String],
) -> Result<Html, Failure> {
    if call.caller.account().is_none() {
        return Ok(Html::default());
    }

    let accounts = gateway.access.list_accounts().await?;
    let groups = gateway.access.list_groups(&call.caller).await?;
    let choice = |value: &String, label: Html| {
        html! {
            label.row {
                input type="checkbox" name="viewer" value=(value) checked[ticked.contains(value)];
                span { (label) }
            }
        }
    };

    let has_limits =
        accounts.iter().any(|account| account.only.is_some() || account.age_limit.is_some());
    let is_chosen = audience == Some(Audience::Chosen);
    Ok(html! {
        fieldset.audience {
            legend { "Who can see it" }
            label.row {
                input type="radio" name="audience" value="everyone" checked[!is_chosen];
                "Everyone with an account" @if has_limits { ", subject to their own restrictions" }
            }
            label.row {
                input type="radio" name="audience" value="chosen" checked[is_chosen];
                "Only some people"
            }
            .chosen {
                @for v1::Group { name, .. } in &groups {
                    (choice(&format!("{GROUP_PREFIX}{name}"), html! { "Group " bdi { (name) } }))
                }
                @for account in &accounts {
                    (choice(&account.name, person(&account.name, &account.display_name)))
                }
                p.muted {
                    "The uploader and library administrators can always see a video."
                }
            }
        }
    })
}
