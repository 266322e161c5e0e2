//! The list of groups on the page People, and the page of one group.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{error::Failure, text::counted};
use vs_wire::v1;
use vsd_access::groups::GroupAction;
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, not_found},
        request::Params,
    },
};
use vsd_core_state::meta::table::groups::PROVIDER_PREFIX;

use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        forms::{Fields, Question},
        frame::Frame,
        seen_by::person,
        shown::{EditForm, Setting},
        urls::with_query,
    },
};

const PAGE: &str = "/people#groups";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum GroupButton {
    Add,
    Save,
    Remove,
}

#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct GroupForm {
    action: GroupButton,
    name: String,
    #[serde(default)]
    member: Vec<String>,
    #[serde(default)]
    confirmed: bool,
    /// Hashes of the values that the page has shown.
    #[serde(default)]
    shown: String,
}

impl GroupForm {
    fn of(group: &v1::Group) -> Self {
        let form = Self {
            action: GroupButton::Save,
            name: group.name.clone(),
            member: group.members.clone(),
            confirmed: false,
            shown: String::new(),
        };
        Self { shown: form.hashes(), ..form }
    }
}

impl EditForm for GroupForm {
    const SETTINGS: &[Setting] = &[("the members", &["member"])];

    fn shown(&self) -> &str {
        &self.shown
    }
}

/// The query string of the page of one group.
#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct Named {
    name: String,
}

/// Each group has a page of its own, since its form has a field for every account.
pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(Named { name }): Params<Named>,
) -> Reply {
    let form = current_form(&gateway, &call, &name).await?;
    let people = gateway.access.list_accounts().await?;
    Ok(show(&call, &form, &people, Html::default()))
}

async fn current_form(gateway: &Gateway, call: &Call, name: &str) -> Result<GroupForm, Failure> {
    let all = gateway.access.list_groups(&call.caller).await?;
    all.iter()
        .find(|group| group.name == name)
        .map(GroupForm::of)
        .ok_or_else(|| not_found("such group"))
}

fn show(call: &Call, form: &GroupForm, people: &[v1::Account], note: Html) -> Response {
    Frame::titled(&format!("Group {}", form.name))
        .narrow(call, html! { (note) (group_form(form, people)) })
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<GroupForm>,
) -> Reply {
    let name = form.name.trim().to_owned();
    if form.action == GroupButton::Save && !form.shown.is_empty() {
        let current = current_form(&gateway, &call, &name).await?;
        if let Err(conflict) = form.check_is_current(&current) {
            // Their removals stay, so that saving again lets nobody back in unasked.
            let people = gateway.access.list_accounts().await?;
            let conflict = conflict
                .hint("the form shows the members as they are now, so make your change again");
            return Ok(form_again(conflict, |note| show(&call, &current, &people, note)));
        }
    }

    let members = Some(v1::Viewers { names: form.member.clone() });
    let (action, members) = match form.action {
        GroupButton::Add => (GroupAction::Add, members),
        GroupButton::Save => (GroupAction::Set, members),
        GroupButton::Remove if form.confirmed => (GroupAction::Remove, None),
        GroupButton::Remove => {
            let question = Question {
                title: &format!("Remove the group {name}?"),
                consequence: if name.starts_with(PROVIDER_PREFIX) {
                    "its members will lose access to what is shared with it until they log in again"
                } else {
                    "its members will lose access to what is shared with it"
                },
                yes: "Remove",
                back: PAGE,
            };
            return Ok(question.ask(&call, &GroupForm { confirmed: true, ..form }));
        }
    };

    let request = v1::GroupRequest { name, members, ..Default::default() };
    gateway.access.change_group(&call, action, request).await?;
    Ok(Redirect::to(PAGE).into_response())
}

/// The groups, and the form that adds one.
pub(super) fn section(groups: &[v1::Group], people: &[v1::Account]) -> Html {
    html! {
        h2 #groups { "Groups" }
        p.muted { "Videos and folders shared with a group are visible to all current and future members." }
        @for group in groups {
            p.panel {
                a href=(with_query("/people/groups", &[("name", &group.name)])) dir="auto" { (group.name) }
                span.muted { " · " (counted(group.members.len(), "member")) }
            }
        }
        details.panel {
            summary { "Add a group" }
            form.fields method="post" action="/people/groups" aria-label="Add a group" {
                label {
                    "Group name (letters a to z and digits)"
                    input name="name" pattern="[a-zA-Z0-9._@\\-]+" autocapitalize="none" autocomplete="off" required;
                }
                (member_fields(&[], people))
                .row { button.primary name="action" value="add" { "Add" } }
            }
        }
    }
}

fn group_form(group: &GroupForm, people: &[v1::Account]) -> Html {
    let is_of_provider = group.name.starts_with(PROVIDER_PREFIX);
    html! {
        form.fields method="post" action="/people/groups" {
            input type="hidden" name="name" value=(group.name);
            (group.shown_field())
            @if is_of_provider {
                p { "Members reported by single sign-on: " (group.member.join(", ")) }
            } @else {
                (member_fields(&group.member, people))
            }
            .row {
                @if !is_of_provider { button.primary name="action" value="save" { "Save" } }
                button name="action" value="remove" { "Remove" }
                a.button href=(PAGE) { "Cancel" }
            }
        }
    }
}

fn member_fields(members: &[String], people: &[v1::Account]) -> Html {
    html! {
        fieldset.audience {
            legend { "Members" }
            @for account in people {
                label.row {
                    input type="checkbox" name="member" value=(account.name)
                        checked[members.contains(&account.name)];
                    span { (person(&account.name, &account.display_name)) }
                }
            }
        }
    }
}
