//! The list of a video's uploaded files on its Edit page, and the removal of one of them.

use axum::{
    extract::State,
    response::{IntoResponse, Redirect},
};
use maud::{Html, html};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    unit::human_bytes,
};
use vs_library::kept::{Extent, path::KeptPath};
use vs_wire::v1::{self, Consistency};
use vsd_base::{
    call::Call,
    http::{
        problem::{Reply, invalid},
        request::InPath,
    },
};

use crate::{
    state::Shared,
    web::parts::forms::{Fields, Question, hidden_fields},
};

#[derive(Debug, Default, Deserialize, Serialize, JsonSchema)]
#[serde(default)]
pub(crate) struct KeptFileForm {
    /// The SHA-256 of the file, in hexadecimal.
    sha256: String,
    /// The file's name, for the question.
    name: String,
    confirmed: bool,
}

pub(super) fn list(video: &str, files: &[v1::StoredFile]) -> Html {
    let files = Vec::from_iter(
        files.iter().filter_map(|file| Some((file, Extent::from(file.extent.as_ref()?)))),
    );
    html! {
        @if !files.is_empty() {
            h2 #kept { "Uploaded files" }
            p.muted { "Only those who may edit this video get them." }
            ul.lines { @for (file, extent) in &files { (line_of(video, file, *extent)) } }
        }
    }
}

fn line_of(video: &str, file: &v1::StoredFile, extent: Extent) -> Html {
    let path = KeptPath::new(&file.path);
    let name = KeptPath::new(path.name()).to_string();
    let form =
        KeptFileForm { sha256: extent.sha256.to_string(), name: name.clone(), confirmed: false };
    html! {
        li {
            a href={ "/videos/" (video) "/files/" (extent.sha256) } title=(path) { bdi { (name) } }
            span.muted { (human_bytes(extent.bytes)) @if file.is_earlier { ", earlier version" } }
            @if file.is_in_pack && !file.is_earlier {
                form method="post" action={ "/edit/" (video) "/remove-file" } {
                    (hidden_fields(&form))
                    button aria-label={ "Remove " (name) } { "Remove" }
                }
            }
        }
    }
}

pub(crate) async fn remove(
    State(gateway): Shared,
    call: Call,
    InPath(name): InPath,
    Fields(form): Fields<KeptFileForm>,
) -> Reply {
    let video = gateway.library().find(&call.caller, &name).await?.id.to_string();
    let back = &format!("/edit/{video}#kept");
    if !form.confirmed {
        let consequence = &format!(
            "the file {} and any identical one move to the trash, also for other videos that share them. It may be your only copy",
            form.name
        );
        let question = Question { title: "Remove this file?", consequence, yes: "Remove", back };
        return Ok(question.ask(&call, &KeptFileForm { confirmed: true, ..form }));
    }

    let sha256: Hash =
        form.sha256.parse().map_err(|_| invalid("`sha256` must be 64 hexadecimal digits"))?;
    let mut files =
        gateway.library().detail(&call.caller, &video, Consistency::Linearizable).await?.files;
    files.retain(|file| {
        let has_hash =
            file.extent.as_ref().is_some_and(|extent| Extent::from(extent).sha256 == sha256);
        has_hash && file.is_in_pack && !file.is_earlier
    });
    if files.is_empty() {
        return Err(Failure::new(ErrorCode::NotFound, "the video no longer has this file").into());
    }

    gateway.library().remove_files_of_packs(&call, &files).await?;
    Ok(Redirect::to(back).into_response())
}
