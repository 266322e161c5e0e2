//! The page that gives a phone its password for WebDAV, and tells when each phone has last sent a video.

use std::time::Duration;

use axum::{
    extract::State,
    http::header,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::text::{counted, fold};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_base::{call::Call, http::problem::Reply, system::wall_ms};
use vsd_core_state::meta::table::sent::PHONE_NAME_CHARS_MAX;

use crate::{
    state::Shared,
    web::parts::{
        folder_field::folder_field,
        forms::{Fields, Question, SMALL_FORM},
        frame::Frame,
        words::{span, with_code},
    },
};

/// Where a new phone sends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(inline)]
enum Destination {
    Private,
    /// The folder that a phone with this name has, or else a private one.
    Same,
    /// The folder in the field `folder`.
    Folder,
}

#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct PhoneForm {
    name: String,
    #[serde(default)]
    folder: String,
    /// With it, a page asks before others get to see the phone's videos. Without it, the phone sends to `folder`.
    destination: Option<Destination>,
    #[serde(default)]
    confirmed: bool,
}

#[derive(Debug, Deserialize, Serialize, JsonSchema)]
pub(crate) struct RevokedPhone {
    /// The id of the phone's token.
    id: String,
    #[serde(default)]
    confirmed: bool,
}

pub(crate) async fn page(State(gateway): Shared, call: Call) -> Reply {
    let phones = gateway.access.list_phones(&call.caller).await?.items;
    let folder = folder_field(&gateway, &call, "folder", "").await?;
    let private_audience = gateway.access.private_phone_seen_by(&call.caller)?;
    let content = html! {
        p {
            "An app that backs up to WebDAV can upload a phone's videos here automatically. "
            "Its password allows uploads to one folder, but not watching or deleting."
        }
        @if !phones.is_empty() {
            form method="post" action="/phones/revoke" { ul.lines { @for phone in &phones { (line_of(phone)) } } }
        }
        h2 { "Add a phone" }
        form.fields method="post" {
            label { "Phone name" input name="name" required maxlength=(PHONE_NAME_CHARS_MAX); }
            fieldset.audience {
                legend { "Who sees its videos" }
                label.row {
                    input type="radio" name="destination" value="private" checked;
                    span { "Only " (private_audience) ", in a private folder" }
                }
                @if !phones.is_empty() {
                    label.row {
                        input type="radio" name="destination" value="same";
                        "Same as before (new password for an existing phone)"
                    }
                }
                label.row {
                    input type="radio" name="destination" value="folder";
                    "Anyone who can see the folder I choose"
                }
                .chosen { (folder) }
            }
            p.muted { "To give a phone a new password, enter the same name again. Its upload history is kept." }
            .row { button.primary { "Create password" } }
        }
    };
    Ok(Frame::titled("Phones").narrow(&call, content))
}

/// Lists the files that a phone has sent, and that the library does not keep.
fn removed_files(phone: &v1::Phone) -> Html {
    let unnamed = phone.removed_count.saturating_sub(phone.removed_paths.len() as u64);
    html! {
        details {
            summary { (counted(phone.removed_count, "file")) " later trashed, deleted or trimmed" }
            @for path in &phone.removed_paths { p.muted dir="auto" { (path) } }
            @if unnamed > 0 { p.muted { "and " (counted(unnamed, "older one")) } }
        }
    }
}

fn ago(wall_time_ms: u64) -> String {
    span(Duration::from_millis(wall_ms().saturating_sub(wall_time_ms))) + " ago"
}

fn report_line(verb: &str, report: Option<&v1::PhoneReport>) -> Html {
    html! {
        @if let Some(report) = report {
            p.note { bdi { (report.path) } " was " (verb) " " (ago(report.at_ms)) ": " (with_code(&report.what)) "." }
        }
    }
}

fn line_of(phone: &v1::Phone) -> Html {
    html! {
        li {
            div {
                strong dir="auto" { (phone.name) }
                p.muted {
                    (phone.account) " · into " bdi { (FolderPath::of_tag(&phone.folder)) } " · "
                    @if phone.last_sent_at_ms == 0 { "no uploads yet" } @else { "last upload " (ago(phone.last_sent_at_ms)) }
                }
                p.muted { "Its videos are visible to " (phone.seen_by) "." }
                (report_line("refused", phone.last_refusal.as_ref()))
                (report_line("stored", phone.last_notice.as_ref()))
                @if phone.removed_count > 0 { (removed_files(phone)) }
            }
            button name="id" value=(phone.id) aria-label={ "Revoke " (phone.name) } { "Revoke" }
        }
    }
}

pub(crate) async fn add(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<PhoneForm>,
) -> Reply {
    let request = v1::AddPhoneRequest {
        name: form.name.clone(),
        folder: form.folder.trim().to_owned(),
        default_folder: matches!(form.destination, Some(Destination::Private | Destination::Same)),
        always_private: form.destination == Some(Destination::Private),
        ..Default::default()
    };

    if form.destination.is_some() && !form.confirmed {
        let plan = v1::AddPhoneRequest { dry_run: true, ..request.clone() };
        let phone = gateway.access.add_phone(&call, plan).await?.phone.unwrap_or_default();
        if phone.seen_by != gateway.access.private_phone_seen_by(&call.caller)? {
            let folder = FolderPath::of_tag(&phone.folder);
            let question = Question {
                title: "Share everything this phone uploads?",
                consequence: &format!(
                    "it uploads to {folder}, where each video is immediately visible to {}",
                    phone.seen_by
                ),
                yes: "Create password",
                back: "/phones",
            };
            return Ok(question.ask(&call, &PhoneForm { confirmed: true, ..form }));
        }

        let known = gateway.access.list_phones(&call.caller).await?.items;
        let is_same =
            |old: &&v1::Phone| old.account == phone.account && fold(&old.name) == fold(&phone.name);
        if let Some(old) = known.iter().find(is_same).filter(|old| old.folder != phone.folder) {
            let [from, to] = [&old.folder, &phone.folder].map(|tag| FolderPath::of_tag(tag));
            let question = Question {
                title: "Change where this phone uploads?",
                consequence: &format!(
                    "it has uploaded to {from} so far, and will upload to {to}. To keep its folder, go back and choose \
                     “Same as before”"
                ),
                yes: "Create password",
                back: "/phones",
            };
            return Ok(question.ask(&call, &PhoneForm { confirmed: true, ..form }));
        }
    }

    let new = gateway.access.add_phone(&call, request).await?;
    let phone = new.phone.unwrap_or_default();

    let content = html! {
        p data-address="/phones" { "Choose WebDAV in the app and enter these details. The password is shown only once." }
        @for warning in &new.warnings { p.note.sentence { (with_code(warning)) } }
        .fields {
            @for (label, value) in [("Address", &new.url), ("User name", &phone.account), ("Password", &new.password)] {
                label { (label) input readonly value=(value); }
            }
        }
        p {
            "Its videos go into " bdi { (FolderPath::of_tag(&phone.folder)) } " and are visible to " (phone.seen_by) "."
        }
        p { "Set the app to send only videos, and only from the phone to the server. Photos are not stored here." }
        a.button href="/phones" { "Done" }
    };
    Ok(([(header::CACHE_CONTROL, "no-store")], Frame::titled(&phone.name).narrow(&call, content))
        .into_response())
}

pub(crate) async fn revoke(
    State(gateway): Shared,
    call: Call,
    Fields(RevokedPhone { id, confirmed }): Fields<RevokedPhone, SMALL_FORM>,
) -> Reply {
    if !confirmed {
        let question = Question {
            title: "Revoke this phone's password?",
            consequence: "the phone can no longer upload. Its videos are kept",
            yes: "Revoke",
            back: "/phones",
        };
        return Ok(question.ask(&call, &RevokedPhone { id, confirmed: true }));
    }
    gateway
        .access
        .revoke_token(&call, &v1::RevokeTokenRequest { id, dry_run: false, ends_links: None })
        .await?;
    Ok(Redirect::to("/phones").into_response())
}
