//! The page that renames a folder and chooses who sees it, and the field that names a folder.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    text::counted,
};
use vs_wire::v1;
use vsd_base::{call::Call, http::problem::Reply};

use super::audience::{Audience, audience_fields};
use super::stopped_links;
use crate::{
    state::{Gateway, Shared},
    web::parts::{
        errors::{for_people, form_again},
        forms::{Fields, Question, buttons},
        frame::Frame,
        shown::{EditForm, Setting},
        urls::{changed_folder_page, folder_page},
    },
};

const TITLE: &str = "Edit folder";

#[derive(Clone, Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default)]
pub(crate) struct FolderForm {
    folder: String,
    /// The folder's full new path.
    to: String,
    audience: Option<Audience>,
    viewer: Vec<String>,
    /// Whether the consequences that a question has named are meant.
    confirmed: bool,
    /// Hashes of the values that the page has shown.
    shown: String,
}

impl EditForm for FolderForm {
    const SETTINGS: &[Setting] = &[("the viewers", &["audience", "viewer"])];

    fn shown(&self) -> &str {
        &self.shown
    }
}

/// The form for a folder as it is now.
async fn current_form(gateway: &Gateway, call: &Call, folder: &str) -> Result<FolderForm, Failure> {
    let (audience, viewer) =
        Audience::of(gateway.library().own_viewers(&call.caller, folder).await?);
    let folder = folder.to_owned();
    let form = FolderForm {
        to: folder.clone(),
        folder,
        audience: Some(audience),
        viewer,
        ..FolderForm::default()
    };
    Ok(FolderForm { shown: form.hashes(), ..form })
}

pub(crate) async fn page(
    State(gateway): Shared,
    call: Call,
    Fields(asked): Fields<FolderForm>,
) -> Reply {
    let form = current_form(&gateway, &call, &asked.folder).await?;
    Ok(Frame::titled(TITLE).narrow(&call, fields(&gateway, &call, &form).await?))
}

pub(crate) async fn save(
    State(gateway): Shared,
    call: Call,
    Fields(form): Fields<FolderForm>,
) -> Reply {
    match Box::pin(apply(&gateway, &call, &form)).await {
        Ok(warnings) => show_saved(&gateway, &call, &form.to, &warnings).await,
        Err(refusal) if refusal.code == ErrorCode::NotConfirmed => {
            let back = folder_page(&form.folder);
            let question = Question {
                title: "Save these changes?",
                consequence: &refusal.what,
                yes: "Yes, continue",
                back: &back,
            };
            Ok(question.ask(&call, &FolderForm { confirmed: true, ..form }))
        }
        Err(failure) => {
            let form = form.rebased_on(&current_form(&gateway, &call, &form.folder).await?);
            let fields = fields(&gateway, &call, &form).await?;
            Ok(form_again(failure, |note| {
                Frame::titled(TITLE).narrow(&call, html! { (note) (fields) })
            }))
        }
    }
}

/// Leads to the folder, unless there are warnings or stopped links to show first.
async fn show_saved(gateway: &Gateway, call: &Call, folder: &str, warnings: &[String]) -> Reply {
    let back = changed_folder_page(folder);
    let asked = v1::StoppedLinksRequest { videos: Vec::new(), folder: Some(folder.to_owned()) };
    let stopped = gateway.access.stopped_links(&call.caller, &asked).await?;
    if warnings.is_empty() && stopped.is_empty() {
        return Ok(Redirect::to(&back).into_response());
    }

    let content = html! {
        @for warning in warnings { p.note.sentence { (warning) "." } }
        (stopped_links::form(&stopped, &back))
        @if stopped.is_empty() { a.button href=(back) { "Back to the folder" } }
    };
    Ok(Frame::titled("Saved").narrow(call, content))
}

/// Applies the form to its folder, and returns warnings. The viewers are set first, so that they
/// move with the folder.
async fn apply(gateway: &Gateway, call: &Call, form: &FolderForm) -> Result<Vec<String>, Failure> {
    let library = gateway.library();
    let rename = (form.to != form.folder).then(|| v1::RenameFolderRequest {
        from: form.folder.clone(),
        to: form.to.clone(),
        may_widen: form.confirmed,
        dry_run: false,
    });

    library.check_folder_remains(&call.caller, &form.folder).await?;
    let before = current_form(gateway, call, &form.folder).await?;
    form.check_is_current(&before)?;
    let new_audience = if form.hashes() == before.shown { None } else { form.audience };
    let viewers = new_audience.map(|audience| v1::SetFolderViewersRequest {
        folder: form.folder.clone(),
        viewers: audience.viewers(&form.viewer),
        dry_run: false,
    });

    // What would fail or ask does so before anything is changed.
    let consequences = consequences(gateway, call, rename.clone(), viewers.clone()).await?;
    if !consequences.is_empty() && !form.confirmed {
        return Err(Failure::new(ErrorCode::NotConfirmed, consequences.join("; ")));
    }

    let mut warnings = Vec::new();
    if let Some(request) = viewers {
        let effect = library.set_folder_viewers(call, request).await?;
        warnings.extend(effect.warnings.iter().filter_map(|warning| for_people(warning)));
    }
    if let Some(request) = rename {
        library.rename_folder(call, request).await?;
    }
    Ok(warnings)
}

/// All that somebody should know before these changes are made, for one question.
async fn consequences(
    gateway: &Gateway,
    call: &Call,
    rename: Option<v1::RenameFolderRequest>,
    viewers: Option<v1::SetFolderViewersRequest>,
) -> Result<Vec<String>, Failure> {
    let library = gateway.library();
    let mut consequences = Vec::new();

    if let Some(request) = &rename {
        let plan = |may_widen| {
            let request = v1::RenameFolderRequest { may_widen, dry_run: true, ..request.clone() };
            library.rename_folder(call, request)
        };
        let v1::RenameFolderResponse { left, merges, .. } = match plan(false).await {
            Err(refusal) if refusal.code == ErrorCode::NotConfirmed => {
                consequences.push(refusal.what);
                plan(true).await?
            }
            planned => planned?,
        };
        if merges {
            consequences.push(format!(
                "the folder {} already exists, so the two would be merged, which cannot be undone",
                request.to
            ));
        }
        if left > 0 {
            let videos = counted(left, "video");
            consequences.push(format!(
                "the folder would be split in two, because {videos} owned by others would stay in {}",
                request.from
            ));
        }
    }

    // What counts is whether the viewers see the folder where it ends up.
    if let Some(request) = viewers {
        let folder = rename.map_or(request.folder, |rename| rename.to);
        let request = v1::SetFolderViewersRequest { folder, dry_run: true, ..request };
        if let Some(shortfall) = library.set_folder_viewers(call, request).await?.shortfall {
            consequences.push(shortfall.what);
            let remedy = |path| format!("to avoid this, use the path {path}");
            consequences.extend(shortfall.move_to.map(remedy));
        }
    }
    Ok(consequences)
}

async fn fields(gateway: &Gateway, call: &Call, form: &FolderForm) -> Result<Html, Failure> {
    let audience = audience_fields(gateway, call, form.audience, &form.viewer).await?;
    Ok(html! {
        form.fields method="post" {
            input type="hidden" name="folder" value=(form.folder);
            (form.shown_field())
            label { "Path, such as Holidays/2024" input name="to" value=(form.to) required; }
            (audience)
            (buttons("Save", &folder_page(&form.folder)))
        }
    })
}
