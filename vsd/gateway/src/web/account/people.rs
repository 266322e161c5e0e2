//! The page on which an admin invites people, changes their accounts and removes them.

use std::{collections::BTreeSet, time::Duration};

use axum::{
    extract::State,
    response::{IntoResponse, Redirect, Response},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_core::{
    error::{ErrorCode, Failure},
    unit::human_bytes,
};
use vs_wire::v1::{self, create_token_request::Grant};
use vsd_access::{accounts::AccountAction, issue::NewToken};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::Params,
    },
};

use super::{
    age_limit::{AgeFields, notes_on_old_limits},
    groups,
    person_form::{PersonAction, PersonForm, Reach},
    preview,
};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        forms::{Fields, Question},
        frame::Frame,
        seen_by,
        share_link::{caveat_note, link_box},
        shown::EditForm,
        urls::with_query,
        words::span,
    },
};

const INVITATION_LIFETIME: Duration = Duration::from_secs(7 * 86_400);

/// Each person has a list of folders, so it is short. Other folders are typed.
const TOP_FOLDERS_MAX: u32 = 50;
const SUBFOLDERS_MAX: u32 = 8;
const ROLES: [(&str, &str); 5] = [
    ("viewer", "Viewer: watches"),
    ("uploader", "Uploader: watches, uploads and shares"),
    ("editor", "Editor: also edits and shares any video they can see"),
    ("operator", "Operator: manages all videos and the machines"),
    ("admin", "Admin: manages everything, including people"),
];

/// All that the page shows.
struct Household {
    people: Vec<v1::Account>,
    groups: Vec<v1::Group>,
    /// The folders that can be ticked.
    folders: Vec<String>,
    notes_on_old_limits: Html,
}

#[derive(Default, Deserialize, JsonSchema)]
#[serde(default)]
pub(crate) struct PeopleParams {
    /// The account that was just saved.
    saved: String,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(PeopleParams { saved }): Params<PeopleParams>,
) -> Reply {
    let household = household(&gateway, &call).await?;
    let is_saved = household.people.iter().any(|person| person.name == saved);
    Ok(show(&call, &household, None, html! { @if is_saved { (saved_note(&saved, &[])) } }))
}

pub(crate) async fn change(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<PersonForm>,
) -> Reply {
    require_accounts(&call)?;
    let people = gateway.access.list_accounts().await?;
    let failure = match Box::pin(apply(&gateway, &call, &form, &people)).await {
        Ok(response) => return Ok(response),
        Err(failure) => failure,
    };

    let household = household(&gateway, &call).await?;
    Ok(form_again(failure, |note| show(&call, &household, Some(&form), note)))
}

fn require_accounts(call: &Call) -> Result<(), Failure> {
    match call.caller.account() {
        Some(_) => Ok(()),
        None => Err(Failure::new(ErrorCode::Denied, "this library has no accounts")),
    }
}

async fn household(gateway: &Gateway, call: &Call) -> Result<Household, Failure> {
    require_accounts(call)?;
    let groups = gateway.access.list_groups(&call.caller).await?;
    let people = gateway.access.list_accounts().await?;
    Ok(Household {
        notes_on_old_limits: notes_on_old_limits(gateway, call, &people).await?,
        people,
        groups,
        folders: tickable_folders(gateway, call).await?,
    })
}

/// Lists the folders at the top, and the subfolders of each that has few.
async fn tickable_folders(gateway: &Gateway, call: &Call) -> Result<Vec<String>, Failure> {
    let library = gateway.library();
    let top = library
        .browse(&call.caller, v1::BrowseRequest::of(v1::Shelf::Subfolders, "", TOP_FOLDERS_MAX))
        .await?;

    let mut paths = Vec::new();
    for folder in top.folders() {
        paths.push(folder.path.clone());
        let below = library
            .browse(
                &call.caller,
                v1::BrowseRequest::of(v1::Shelf::Subfolders, &folder.path, SUBFOLDERS_MAX),
            )
            .await?;
        if below.total <= u64::from(SUBFOLDERS_MAX) && paths.len() < TOP_FOLDERS_MAX as usize {
            paths.extend(below.folders().map(|folder| folder.path.clone()));
        }
    }
    Ok(paths)
}

async fn apply(
    gateway: &Gateway,
    call: &Call,
    form: &PersonForm,
    people: &[v1::Account],
) -> Result<Response, Failure> {
    let name = form.name.trim();
    let before = people.iter().find(|person| person.name.eq_ignore_ascii_case(name));

    match form.action {
        PersonAction::Add if before.is_some() => {
            let name = name.to_ascii_lowercase();
            Err(invalid(format!("{name} already has an account")).hint("choose another name"))
        }
        PersonAction::Add => {
            let request = form.changes_to(&v1::Account::default())?;
            let added = gateway.access.change_account(call, AccountAction::Add, request).await?;
            invite(gateway, call, &added.name, notes(&added.warnings)).await
        }
        PersonAction::Invite if form.is_edited() => {
            let saved = save(gateway, call, form, before).await?;
            invite(gateway, call, name, saved_note(&saved.name, &saved.warnings)).await
        }
        PersonAction::Invite => invite(gateway, call, name, Html::default()).await,
        PersonAction::Remove => remove(gateway, call, form).await,
        PersonAction::Save => {
            let saved = save(gateway, call, form, before).await?;
            if saved.warnings.is_empty() {
                return Ok(
                    Redirect::to(&with_query("/people", &[("saved", &saved.name)])).into_response()
                );
            }
            Ok(show(
                call,
                &household(gateway, call).await?,
                None,
                saved_note(&saved.name, &saved.warnings),
            ))
        }
    }
}

async fn save(
    gateway: &Gateway,
    call: &Call,
    form: &PersonForm,
    before: Option<&v1::Account>,
) -> Result<v1::Account, Failure> {
    // The service says what to do about an account that is missing.
    let before = before.cloned().unwrap_or_default();
    if !before.name.is_empty() {
        form.check_is_current(&PersonForm::of(&before))?;
    }
    gateway.access.change_account(call, AccountAction::Set, form.changes_to(&before)?).await
}

async fn remove(gateway: &Gateway, call: &Call, form: &PersonForm) -> Result<Response, Failure> {
    let name = form.name.trim();
    if !form.confirmed {
        let consequence =
            "they can no longer log in, and their links are revoked. Their videos are kept";
        let question = Question {
            title: &format!("Remove {name}?"),
            consequence,
            yes: "Remove",
            back: "/people",
        };
        return Ok(
            question.ask(call, &[("action", "remove"), ("name", name), ("confirmed", "true")])
        );
    }

    call.audit(format!("remove {name}"));
    let request = v1::AccountRequest { name: name.to_owned(), ..Default::default() };
    let removed = gateway.access.change_account(call, AccountAction::Remove, request).await?;
    if removed.warnings.is_empty() {
        return Ok(Redirect::to("/people").into_response());
    }
    Ok(show(call, &household(gateway, call).await?, None, notes(&removed.warnings)))
}

fn saved_note(name: &str, warnings: &[String]) -> Html {
    html! { p.note #saved role="status" { "The changes to " (name) " were saved." } (notes(warnings)) }
}

fn notes(warnings: &[String]) -> Html {
    html! { @for warning in warnings { p.note role="status" { (warning) "." } } }
}

async fn invite(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    note: Html,
) -> Result<Response, Failure> {
    let grant = Grant::Invitation(v1::InvitationGrant { account: name.to_owned() });
    let lifetime = Some(INVITATION_LIFETIME);
    let new = NewToken {
        grant,
        lifetime,
        label: String::new(),
        frame_sites: Vec::new(),
        with_location: false,
    };
    let (_, secret) = gateway.access.issue(call, new).await?;

    let base = gateway.access.invitation_base(call, name)?;
    let content = html! {
        (note)
        // Posting the form again would revoke the link that is shown here.
        p data-address="/people" {
            "Give this link only to " (name) ", who can use it to log in and choose a password. "
            "It works once and expires in " (span(INVITATION_LIFETIME)) "."
        }
        (caveat_note(call, &base))
        (link_box(name, &base.invitation(secret)))
        p { a.button href="/people" { "Done" } }
    };
    Ok(Frame::titled("Invitation").narrow(call, content))
}

/// `typed` is a form that has failed, whose values are shown again.
fn show(call: &Call, household: &Household, typed: Option<&PersonForm>, note: Html) -> Response {
    let empty = PersonForm::of(&v1::Account::default());
    let (new, edited) = match typed {
        Some(form) if form.action == PersonAction::Add => (form, None),
        _ => (&empty, typed),
    };

    let content = html! {
        (note)
        (household.notes_on_old_limits)
        @for person in &household.people {
            (person_form(person, edited.filter(|form| form.name == person.name), &household.folders))
        }
        h2 { "Invite someone" }
        form.fields method="post" aria-label="Invite someone" {
            label {
                "Name"
                input name="name" value=(new.name) autocapitalize="none" autocomplete="off" required;
            }
            (rights_fields(new, &household.folders))
            .row { button.primary name="action" value="add" { "Invite" } }
        }
        (groups::section(&household.groups, &household.people))
    };
    Frame::titled("People").narrow(call, content)
}

/// The role of a person, and the limits on what they see.
fn rights_fields(form: &PersonForm, tickable: &[String]) -> Html {
    html! {
        (role_field(form.role.as_deref().unwrap_or_default()))
        (reach_fields(form.reach == Some(Reach::Limited), tickable, &form.folder, &form.only))
        (AgeFields::of(form).markup(tickable))
    }
}

fn person_form(person: &v1::Account, typed: Option<&PersonForm>, tickable: &[String]) -> Html {
    let current = PersonForm::of(person);
    let form = match typed {
        Some(typed) if typed.action != PersonAction::Remove => typed.rebased_on(&current),
        _ => current,
    };

    html! {
        details.panel open[typed.is_some()] {
            summary {
                strong { (seen_by::person(&person.name, &person.display_name)) }
                span.muted {
                    " · " (person.role)
                    @if person.only.is_some() { " · limited" }
                    @if let Some(age) = person.age_limit { " · up to age " (age) }
                    @if person.used_bytes > 0 { " · " (human_bytes(person.used_bytes)) }
                    @if !person.issuer.is_empty() { " · single sign-on" }
                    @else if !person.has_password { " · no password yet" }
                }
            }
            form.fields method="post" aria-label=(person.name) {
                input type="hidden" name="name" value=(person.name);
                (form.shown_field())
                label {
                    "Display name"
                    input name="display_name" value=[&form.display_name] autocomplete="off" dir="auto";
                }
                (rights_fields(&form, tickable))
                label {
                    "Upload limit"
                    input name="quota" value=[&form.quota]
                        placeholder="Optional, e.g. 500 GB";
                }
                .row {
                    button.primary name="action" value="save" { "Save" }
                    button name="action" value="invite" { "Password reset link" }
                    button name="action" value="remove" { "Remove" }
                    a.button href=(preview::url(&person.name, 0)) { "See what they see" }
                    @if person.age_limit.is_some() {
                        a.button href=(preview::unrated_url(&person.name, 0)) { "Their unrated videos" }
                    }
                }
            }
        }
    }
}

fn reach_fields(is_limited: bool, tickable: &[String], ticked: &[String], typed: &str) -> Html {
    html! {
        fieldset.audience {
            legend { "What they can see" }
            label.row {
                input type="radio" name="reach" value="everything" checked[!is_limited];
                "Everything that is not private"
            }
            label.row {
                input type="radio" name="reach" value="limited" checked[is_limited];
                "Only some folders"
            }
            .chosen {
                @for path in BTreeSet::from_iter(tickable.iter().chain(ticked)) {
                    label.row { input type="checkbox" name="folder" value=(path) checked[ticked.contains(path)]; bdi { (path) } }
                }
                label { "Other folders, one per line" textarea name="only" rows="1" { (typed) } }
                p.muted { "They also see videos that are shared with them by name." }
            }
        }
    }
}

fn role_field(current: &str) -> Html {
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
