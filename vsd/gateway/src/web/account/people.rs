//! The page on which an admin invites people, changes their accounts and removes them.

use std::{collections::BTreeSet, time::Duration};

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
use vsd_access::{accounts::AccountAction, issue::NewToken};
use vsd_base::{
    call::Call,
    http::problem::{Reply, invalid},
};

use super::{
    age_limit::{AgeFields, notes_on_old_limits},
    groups, preview,
};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::form_again,
        forms::{Fields, Question},
        frame::Frame,
        seen_by,
        share_link::{caveat_note, link_box},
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

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum PersonAction {
    /// Adds the account, and invites it.
    Add,
    Invite,
    Save,
    Remove,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Reach {
    Everything,
    /// The folders in the fields `folder` and `only`.
    Limited,
}

#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct PersonForm {
    action: PersonAction,
    name: String,
    role: Option<String>,
    /// The account's quota, such as `500 GiB`, or empty for none.
    quota: Option<String>,
    display_name: Option<String>,
    reach: Option<Reach>,
    /// The ticked folders.
    #[serde(default)]
    folder: Vec<String>,
    /// The highest age rating, or empty for any.
    age: Option<String>,
    /// Further folders, one on each line.
    #[serde(default)]
    only: String,
    /// The ticked folders in which the age limit allows unrated videos.
    #[serde(default)]
    unrated_folder: Vec<String>,
    /// Further such folders, one on each line.
    #[serde(default)]
    unrated_in: String,
    #[serde(default)]
    confirmed: bool,
}

/// All that the page shows.
struct Household {
    people: Vec<v1::Account>,
    groups: Vec<v1::Group>,
    /// The folders that can be ticked.
    folders: Vec<String>,
    notes_on_old_limits: Markup,
}

/// Joins the ticked folders with those that were typed, one on each line.
fn folders_of(ticked: &[String], typed: &str) -> v1::Folders {
    let lines = typed.lines().map(str::trim).filter(|line| !line.is_empty());
    let paths = BTreeSet::from_iter(lines.chain(ticked.iter().map(String::as_str)));
    v1::Folders { paths: paths.into_iter().map(str::to_owned).collect() }
}

impl PersonForm {
    /// Builds the request that updates an account. It omits the settings that are unchanged.
    fn changes_to(&self, name: &str, before: Option<&v1::Account>) -> v1::AccountRequest {
        let had = before.and_then(|person| person.only.as_ref());
        let only = folders_of(&self.folder, &self.only);
        let old_name = before.map_or("", |person| &person.display_name);

        v1::AccountRequest {
            name: name.to_owned(),
            role: self.role.clone(),
            display_name: self.display_name.clone().filter(|new| new.trim() != old_name),
            everything: self.reach == Some(Reach::Everything) && had.is_some(),
            only: Some(only).filter(|new| self.reach == Some(Reach::Limited) && had != Some(new)),
            ..Default::default()
        }
    }
}

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    Ok(show(&call, &household(&gateway, &call).await?, None, Markup::default()))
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
    let typed = if form.action == PersonAction::Add { Some(&form) } else { None };
    Ok(form_again(failure, |note| show(&call, &household, typed, note)))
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
    let mut request = form.changes_to(name, before);
    if let Some(typed) = &form.age {
        let age = parse_age(typed)?;
        if age != before.and_then(|person| person.age_limit) {
            request.age_limit = age;
            request.any_age = age.is_none();
        }

        let unrated_in = folders_of(&form.unrated_folder, &form.unrated_in);
        let had = before.and_then(|person| person.unrated_in.as_ref());
        if age.is_some() && had != Some(&unrated_in) {
            request.unrated_in = Some(unrated_in);
        }
    }

    let action = match form.action {
        PersonAction::Add if before.is_some() => {
            let name = name.to_ascii_lowercase();
            return Err(
                invalid(format!("{name} already has an account")).hint("choose another name")
            );
        }
        PersonAction::Add => {
            let added = gateway.access.change_account(call, AccountAction::Add, request).await?;
            return invite(gateway, call, &added.name, &added.warnings).await;
        }
        PersonAction::Invite => return invite(gateway, call, name, &[]).await,
        PersonAction::Remove if !form.confirmed => {
            let consequence =
                "they can no longer log in, and their links are revoked. Their videos are kept";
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
            request = v1::AccountRequest { name: request.name, ..Default::default() };
            AccountAction::Remove
        }
        PersonAction::Save => {
            // The page shows a rounded quota, which must not replace the exact one.
            let typed =
                if form.quota == before.map(quota_text) { None } else { form.quota.as_deref() };
            request.quota_bytes = typed.map(parse_quota).transpose()?;
            AccountAction::Set
        }
    };

    let changed = gateway.access.change_account(call, action, request).await?;
    if changed.warnings.is_empty() {
        return Ok(Redirect::to("/people").into_response());
    }
    Ok(show(call, &household(gateway, call).await?, None, notes(&changed.warnings)))
}

fn notes(warnings: &[String]) -> Markup {
    html! { @for warning in warnings { p.note role="status" { (warning) "." } } }
}

fn quota_text(person: &v1::Account) -> String {
    person.quota_bytes.map(human_bytes).unwrap_or_default()
}

fn parse_age(text: &str) -> Result<Option<u32>, Failure> {
    let typed = Some(text.trim()).filter(|text| !text.is_empty());
    typed.map(str::parse).transpose().map_err(|_| invalid("the age must be a number"))
}

/// Parses a quota into bytes. An empty text gives 0, which stands for no quota in a request.
fn parse_quota(text: &str) -> Result<u64, Failure> {
    match parse_bytes(text.trim()) {
        _ if text.trim().is_empty() => Ok(0),
        Ok(bytes @ 1..) if text.contains(char::is_alphabetic) => Ok(bytes),
        _ => {
            Err(invalid("invalid upload limit")
                .hint("enter a size such as 500 GB, or leave it empty"))
        }
    }
}

async fn invite(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    warnings: &[String],
) -> Result<Response, Failure> {
    let grant = Grant::Invitation(v1::InvitationGrant { account: name.to_owned() });
    let lifetime = Some(INVITATION_LIFETIME);
    let new = NewToken { grant, lifetime, label: String::new(), frame_sites: Vec::new() };
    let (_, secret) = gateway.access.issue(call, new).await?;

    let base = gateway.access.link_base(call);
    let content = html! {
        (notes(warnings))
        p {
            "Give this link only to " (name) ", who can use it to choose a password. "
            "It works once and expires in " (span(INVITATION_LIFETIME)) "."
        }
        (caveat_note(call, &base))
        (link_box(name, &base.invitation(secret)))
        p { a.button href="/people" { "Done" } }
    };
    Ok(Frame::titled("Invitation").narrow(call, content))
}

fn show(call: &Call, household: &Household, typed: Option<&PersonForm>, note: Markup) -> Response {
    let ticked = typed.map(|form| &form.folder[..]).unwrap_or_default();
    let is_limited = typed.is_some_and(|form| form.reach == Some(Reach::Limited));
    let age_fields = typed.map_or_else(AgeFields::default, |form| AgeFields {
        age: form.age.clone(),
        ticked: &form.unrated_folder,
        typed: &form.unrated_in,
    });

    let content = html! {
        (note)
        (household.notes_on_old_limits)
        @for person in &household.people { (person_form(person, &household.folders)) }
        h2 { "Invite someone" }
        form.fields method="post" aria-label="Invite someone" {
            label {
                "Name"
                input name="name" value=[typed.map(|form| &form.name)] autocapitalize="none"
                    autocomplete="off" required;
            }
            (role_field(typed.and_then(|form| form.role.as_deref()).unwrap_or_default()))
            (reach_fields(is_limited, &household.folders, ticked, typed.map_or("", |form| &form.only)))
            (age_fields.markup(&household.folders))
            .row { button.primary name="action" value="add" { "Invite" } }
        }
        (groups::section(&household.groups, &household.people))
    };
    Frame::titled("People").narrow(call, content)
}

fn person_form(person: &v1::Account, tickable: &[String]) -> Markup {
    let folders = person.only.as_ref().map(|only| &only.paths[..]).unwrap_or_default();
    html! {
        details.panel {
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
                label {
                    "Display name"
                    input name="display_name" value=(person.display_name) autocomplete="off" dir="auto";
                }
                (role_field(&person.role))
                (reach_fields(person.only.is_some(), tickable, folders, ""))
                (AgeFields::of(person).markup(tickable))
                label {
                    "Upload limit"
                    input name="quota" value=(quota_text(person))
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

fn reach_fields(is_limited: bool, tickable: &[String], ticked: &[String], typed: &str) -> Markup {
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
