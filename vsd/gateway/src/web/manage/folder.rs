//! The page that renames a folder and chooses who sees it, and the field that names a folder.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Markup, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;
use vsd_base::{call::Call, http::problem::Reply};

use super::audience::{Audience, audience_fields};
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::{for_people, form_again},
        forms::{Fields, Question, buttons},
        frame::Frame,
        urls::folder_page,
    },
};

const TITLE: &str = "Edit folder";
const SUGGESTED_FOLDERS_MAX: usize = 200;

#[derive(Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default)]
pub(crate) struct FolderForm {
    folder: String,
    /// Its whole new path.
    to: String,
    audience: Option<Audience>,
    viewer: Vec<String>,
    /// Whether a rename may change who sees its videos.
    confirmed: bool,
}

/// A field for a path, which suggests the folders that were added to last.
pub(crate) async fn folder_field(
    gateway: &Gateway,
    call: &Call,
    name: &str,
    value: &str,
) -> Result<Markup, Failure> {
    let known = gateway.library().recent_folders(&call.caller, SUGGESTED_FOLDERS_MAX).await?;
    Ok(html! {
        label {
            "Folder"
            input name=(name) value=(value) list="folders" autocomplete="off"
                placeholder="None, or such as Holidays/2024";
        }
        datalist #folders { @for folder in known { option value=(folder) {} } }
    })
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Fields(asked): Fields<FolderForm>,
) -> Reply {
    let (audience, viewer) =
        Audience::of(gateway.library().own_viewers(&call.caller, &asked.folder).await?);
    let form = FolderForm { to: asked.folder.clone(), audience: Some(audience), viewer, ..asked };
    Ok(Frame::titled(TITLE).narrow(&call, fields(&gateway, &call, &form).await?))
}

pub(crate) async fn save(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<FolderForm>,
) -> Reply {
    match Box::pin(apply(&gateway, &call, &form)).await {
        Ok(warnings) if warnings.is_empty() => {
            Ok(Redirect::to(&folder_page(&form.to)).into_response())
        }
        Ok(warnings) => {
            let content = html! {
                @for warning in warnings { p.note.sentence { (warning) "." } }
                a.button href=(folder_page(&form.to)) { "Back to the folder" }
            };
            Ok(Frame::titled("Saved").narrow(&call, content))
        }
        Err(refusal) if refusal.code == ErrorCode::NotConfirmed => {
            let back = folder_page(&form.folder);
            Ok(Question::about_move(&refusal, &back)
                .ask(&call, &FolderForm { confirmed: true, ..form }))
        }
        Err(failure) => {
            let fields = fields(&gateway, &call, &form).await?;
            Ok(form_again(failure, |note| {
                Frame::titled(TITLE).narrow(&call, html! { (note) (fields) })
            }))
        }
    }
}

/// Applies the form to its folder, and returns warnings. The viewers are set first, so that they
/// move with the folder.
async fn apply(gateway: &Gateway, call: &Call, form: &FolderForm) -> Result<Vec<String>, Failure> {
    let library = gateway.library();
    let mut warnings = Vec::new();

    // A rename that would fail or ask does so before anything is changed.
    let is_renamed = form.to != form.folder;
    let rename = |dry_run| v1::RenameFolderRequest {
        from: form.folder.clone(),
        to: form.to.clone(),
        may_widen: form.confirmed,
        dry_run,
    };
    if is_renamed {
        library.rename_folder(call, rename(true)).await?;
    }

    let before = Audience::of(library.own_viewers(&call.caller, &form.folder).await?);
    if let Some(audience) = form.audience.filter(|new| (*new, form.viewer.clone()) != before) {
        let viewers = audience.viewers(&form.viewer);
        let request =
            v1::SetFolderViewersRequest { folder: form.folder.clone(), viewers, dry_run: false };
        let effect = library.set_folder_viewers(call, request).await?;
        warnings.extend(effect.warnings.iter().filter_map(|warning| for_people(warning)));
    }

    if is_renamed && library.rename_folder(call, rename(false)).await?.left > 0 {
        warnings.push("the videos of other people stay in the old folder".to_owned());
    }
    Ok(warnings)
}

async fn fields(gateway: &Gateway, call: &Call, form: &FolderForm) -> Result<Markup, Failure> {
    let audience = audience_fields(gateway, call, form.audience, &form.viewer).await?;
    Ok(html! {
        form.fields method="post" {
            input type="hidden" name="folder" value=(form.folder);
            label { "Path, such as Holidays/2024" input name="to" value=(form.to) required; }
            (audience)
            (buttons("Save", &folder_page(&form.folder)))
        }
    })
}
