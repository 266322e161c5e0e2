//! The upload page. With script it uses tus; without, it posts its form and then shows what has
//! become of the file.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::Deserialize;
use vs_library::files::litter::{PREVIEW_FOLDERS, VOLUME_FOLDERS};
use vs_wire::{
    failure_from_wire,
    v1::{self, SessionState},
};
use vsd_admin::doctor::safety::nodes_by_machine;
use vsd_base::{
    call::Call,
    http::{problem::Reply, request::Params},
};

use super::parts::{assets::asset_url, folder_field::folder_field, frame::Frame};
use crate::state::Shared;

/// The query string of the page.
#[derive(Deserialize, JsonSchema)]
pub(crate) struct UploadPageParams {
    /// The upload that the form has begun.
    id: Option<String>,
    /// The folder to upload into.
    #[serde(default)]
    folder: String,
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Params(params): Params<UploadPageParams>,
) -> Reply {
    if let Some(id) = params.id {
        return progress(&call, gateway.uploader().describe_upload(&call, &id).await?);
    }

    let folder = folder_field(&gateway, &call, "folder", &params.folder).await?;
    let machines = nodes_by_machine(&gateway.meta().cluster_state().nodes).len();
    let content = html! {
        @if machines < 2 {
            p.muted {
                "This library is on one machine. Keep a backup of anything you cannot afford to lose."
            }
        }
        (form(&call, folder))
    };
    let head = html! { script type="module" src=(asset_url("upload/page.js")) {} };
    Ok(Frame { head, ..Frame::titled("Upload") }.narrow(&call, content))
}

fn progress(call: &Call, session: v1::Session) -> Reply {
    use SessionState::{Aborted, Failed, Ready, Rejected};

    // A session that waits for a retry has a failure too, and goes on.
    match (session.state(), session.failure) {
        (Ready, _) if session.is_trashed => {
            let content = html! {
                p.note { "This video is in the trash and was not restored. Keep your file if you still want it." }
                form method="post" action={ "/watch/" (session.video) } {
                    button name="action" value="restore" { "Restore “" (session.title) "”" }
                }
            };
            Ok(Frame::titled("Upload").narrow(call, content))
        }
        (Ready, _) if session.is_of_another => {
            let content = html! {
                p.note { "This video is already in the library, so nothing was added." }
                a.button href={ "/watch/" (session.video) } { "Open “" (session.title) "”" }
            };
            Ok(Frame::titled("Upload").narrow(call, content))
        }
        (Ready, _) => Ok(Redirect::to(&format!("/watch/{}", session.video)).into_response()),
        (Rejected | Failed | Aborted, Some(failure)) => Err(failure_from_wire(failure).into()),
        _ => {
            let content = html! {
                h1 { (session.title) }
                p.note data-reload { "The video is being stored. Keep your file." }
            };
            Ok(Frame { title: "Upload", is_live: true, ..Frame::default() }.around(call, content))
        }
    }
}

fn form(call: &Call, folder: Html) -> Html {
    html! {
        form #upload.fields method="post" action="/upload" enctype="multipart/form-data"
            data-account=[call.caller.holder().map(|holder| &holder.account.name)] {
            input type="hidden" name="on_trashed" value="skip";
            // This has to come before the file.
            input type="hidden" name="keep_unplayable" value="true";
            #drop data-preview-folders=(PREVIEW_FOLDERS.join("/"))
                data-volume-folders=(VOLUME_FOLDERS.join("/")) {
                p #chosen role="status" {}
                label { span { "Choose videos" } input #files type="file" name="file" required; }
                label hidden {
                    span { "Choose a folder" } input #directory type="file" webkitdirectory;
                }
            }
            details #left-out hidden {
                summary { "Files that will not be uploaded" }
                ul.paths tabindex="0" aria-label="Files that will not be uploaded" {}
            }
            label.row #all-files hidden {
                input type="checkbox" name="all_files" value="true";
                "Keep all other files too, even those that belong to no video"
            }
            (folder)
            @if call.caller.account().is_some() {
                label.row {
                    input type="checkbox" name="private" value="true";
                    "Private: only me and library administrators"
                }
            }
            details #more-options {
                summary { "More options" }
                .fields {
                    label { "Title" input name="title" placeholder="Defaults to the file name"; }
                    label { "Description" textarea name="description" rows="2" {} }
                    label { "Tags" input name="tags" placeholder="holiday, year=2024"; }
                    label.row {
                        input type="checkbox" name="renditions" value="auto";
                        "Also create lower resolutions for slow networks"
                    }
                    // Of two fields with one name, the later counts.
                    input type="hidden" name="on_duplicate" value="show";
                    label.row {
                        input type="checkbox" name="on_duplicate" value="new";
                        "Upload even if it is already in the library"
                    }
                }
            }
            .row { button.primary { "Upload" } a #uploaded.button hidden { "Open the folder" } }
        }
        p #tally role="status" {}
        p #kept role="status" {}
        p #albums aria-live="polite" {}
        p #cards aria-live="polite" {}
        section #unstored.note hidden aria-labelledby="unstored-count" {
            .heading { h2 #unstored-count aria-live="polite" {} button { "Clear the list" } }
            p { "Keep your own copies of these files. The list stays in this browser until you clear it." }
            #unstored-files {}
        }
        ul #transfers {}
        template {
            li.panel {
                .heading { a dir="auto" {} button { "Cancel" } button.restore hidden { "Restore" } }
                progress aria-label="Sent" {}
                p.muted role="status" {}
            }
        }
    }
}
