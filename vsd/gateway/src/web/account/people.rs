//! The page on which an admin invites people, changes their accounts and removes them.

use std::time::Duration;

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    unit::{human_bytes, parse_bytes},
};
use vs_wire::v1::{self, create_token_request::Grant};
use vsd_access::accounts::{self, AccountAction, change_account};
use vsd_base::{
    call::Call,
    http::problem::{Reply, invalid},
};

use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        forms::{Fields, Question},
        frame::Frame,
        share_link::{caveat_note, link_box},
        words::span,
    },
};

const INVITATION_LIFETIME: Duration = Duration::from_secs(7 * 86_400);
const ROLES: [(&str, &str); 4] = [
    ("viewer", "Viewer: watches"),
    ("uploader", "Uploader: watches, uploads and shares"),
    ("operator", "Operator: manages all videos and the machines"),
    ("admin", "Admin: manages everything, people too"),
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum PersonAction {
    /// Adds the account, and invites it.
    Add,
    Invite,
    Save,
    Remove,
}

#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct PersonForm {
    action: PersonAction,
    name: String,
    role: Option<String>,
    /// Such as `500 GiB`, or empty for none.
    quota: Option<String>,
    #[serde(default)]
    confirmed: bool,
}

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    Ok(show(&call, &all_people(&gateway, &call).await?, None, Markup::default()))
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<PersonForm>,
) -> Reply {
    let people = all_people(&gateway, &call).await?;
    let typed = Some(&form).filter(|form| form.action == PersonAction::Add);
    let changed = Box::pin(apply(&gateway, &call, &form, &people)).await;
    Ok(changed
        .unwrap_or_else(|failure| form_again(failure, |note| show(&call, &people, typed, note))))
}

async fn all_people(gateway: &Gateway, call: &Call) -> Result<Vec<v1::Account>, Failure> {
    if call.caller.account().is_none() {
        return Err(Failure::new(ErrorCode::Denied, "this library has no accounts"));
    }
    accounts::list(&gateway.node.meta).await
}

async fn apply(
    gateway: &Gateway,
    call: &Call,
    form: &PersonForm,
    people: &[v1::Account],
) -> Result<Response, Failure> {
    let meta = &gateway.node.meta;
    let name = form.name.trim().to_lowercase();
    let before = people.iter().find(|person| person.name == name);
    let mut request =
        v1::AccountRequest { name: name.clone(), role: form.role.clone(), ..Default::default() };

    let action = match form.action {
        PersonAction::Add if before.is_some() => {
            return Err(
                invalid(format!("{name} has an account already")).hint("choose another name")
            );
        }
        PersonAction::Add => {
            change_account(meta, call, AccountAction::Add, request).await?;
            return invite(gateway, call, &name).await;
        }
        PersonAction::Invite => return invite(gateway, call, &name).await,
        PersonAction::Remove if !form.confirmed => {
            let consequence = "they can no longer log in, and their links end. Their videos stay";
            let question = Question {
                title: &format!("Remove {name}?"),
                consequence,
                yes: "Remove",
                back: "/people",
            };
            return Ok(question.ask(call, &PersonForm { confirmed: true, ..form.clone() }));
        }
        PersonAction::Remove => {
            call.audit(format!("remove {name}"));
            AccountAction::Remove
        }
        PersonAction::Save => {
            // The page shows a rounded quota, which must not replace the exact one.
            let typed = form.quota.as_deref().filter(|_| form.quota != before.map(quota_text));
            request.quota_bytes = typed.map(parse_quota).transpose()?;
            AccountAction::Set
        }
    };

    change_account(meta, call, action, request).await?;
    Ok(Redirect::to("/people").into_response())
}

fn quota_text(person: &v1::Account) -> String {
    person.quota_bytes.map(human_bytes).unwrap_or_default()
}

/// Parses a quota into bytes. An empty text gives 0, which stands for no quota in a request.
fn parse_quota(text: &str) -> Result<u64, Failure> {
    match parse_bytes(text.trim()) {
        _ if text.trim().is_empty() => Ok(0),
        Ok(bytes @ 1..) if text.contains(char::is_alphabetic) => Ok(bytes),
        _ => Err(invalid("the limit is no size").hint("write it like 500 GB, or leave it empty")),
    }
}

async fn invite(gateway: &Gateway, call: &Call, name: &str) -> Result<Response, Failure> {
    let grant = Grant::Invitation(v1::InvitationGrant { account: name.to_owned() });
    let (_, secret) =
        gateway.access.issue(call, grant, Some(INVITATION_LIFETIME), String::new()).await?;

    let base = gateway.access.link_base(call);
    let content = html! {
        p {
            "Give this link only to " (name) ", who chooses a password with it. "
            "It works once, within " (span(INVITATION_LIFETIME)) "."
        }
        (caveat_note(call, &base))
        (link_box(name, &base.invitation(secret)))
        p { a.button href="/people" { "Done" } }
    };
    Ok(Frame::titled("Invitation").narrow(call, content))
}

fn show(call: &Call, people: &[v1::Account], typed: Option<&PersonForm>, note: Markup) -> Response {
    let content = html! {
        (note)
        @for person in people { (person_form(person)) }
        h2 { "Invite somebody" }
        form.fields method="post" aria-label="Invite somebody" {
            label {
                "Name, of the letters a to z and digits"
                input name="name" value=[typed.map(|form| &form.name)] autocapitalize="none"
                    autocomplete="off" required;
            }
            (role_field(typed.and_then(|form| form.role.as_deref()).unwrap_or_default()))
            .row { button.primary name="action" value="add" { "Invite" } }
        }
    };
    Frame::titled("People").narrow(call, content)
}

fn person_form(person: &v1::Account) -> Markup {
    html! {
        details.panel {
            summary {
                strong { (person.name) }
                span.muted {
                    " · " (person.role)
                    @if person.used_bytes > 0 { " · " (human_bytes(person.used_bytes)) }
                    @if !person.issuer.is_empty() { " · single sign-on" }
                    @else if !person.has_password { " · no password yet" }
                }
            }
            form.fields method="post" aria-label=(person.name) {
                input type="hidden" name="name" value=(person.name);
                (role_field(&person.role))
                label {
                    "Limit for uploads"
                    input name="quota" value=(quota_text(person))
                        placeholder="None, or such as 500 GB";
                }
                .row {
                    button.primary name="action" value="save" { "Save" }
                    button name="action" value="invite" { "Link for a new password" }
                    button name="action" value="remove" { "Remove" }
                }
            }
        }
    }
}

fn role_field(current: &str) -> Markup {
    html! {
        label {
            "Role"
            select name="role" {
                @for (role, what) in ROLES {
                    option value=(role) selected[role == current] { (what) }
                }
            }
        }
    }
}
