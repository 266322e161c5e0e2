//! Lets the title and the folder of a video follow its file, as far as nobody has set them.

use std::path::{Path, absolute};

use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Failure},
    text::{sanitize, shell_quote},
};
use vs_library::{
    folder::{FOLDER_TAG, FolderPath},
    naming::VideoFacts,
};
use vs_wire::v1;
use vsctl_base::text::short_id;
use vsctl_terminal::app::App;
use vsctl_transfer::upload::transfer::TransferOptions;

/// Changes the video whose file was at `from`, and is now at `to`.
pub(super) async fn follow(
    id: &str,
    from: &Path,
    to: &Path,
    transfer: &TransferOptions,
    app: &App,
) -> Result<(), Failure> {
    let request = v1::GetVideoRequest { video: id.to_owned(), ..Default::default() };
    let video = app.query(request, rpc!(meta.get_video)).await?.video.unwrap_or_default();
    if video.status() == v1::VideoStatus::Trashed {
        return Ok(());
    }
    let Some(settings) = video.settings.as_ref() else {
        return Ok(());
    };

    let roots: Vec<_> = transfer.roots.iter().flat_map(absolute).collect();
    let (before, _) = transfer.options.for_path(from, &roots);
    let (after, _) = transfer.options.for_path(to, &transfer.roots);

    // The new name may have the id of a database.
    let mut new_tags = after.tags.clone();
    new_tags.retain(|tag| !before.tags.contains(tag) && tag.key != FOLDER_TAG);
    new_tags.retain(|tag| video.tags.iter().all(|own| own.key != tag.key));
    let mut edit = v1::EditVideoRequest {
        set_tags: new_tags,
        video: video.id.clone(),
        if_revision: video.revision,
        ..Default::default()
    };

    let folder = after.folder();
    let moves = video.folder() == before.folder() && video.folder() != folder;
    if !settings.has_own_title {
        let file_name = to.file_name().unwrap_or_default().to_string_lossy().into_owned();
        edit.title = Some(after.title_of(&file_name).trim().to_owned());
        // The old source folder must not stay, so there always is a new one.
        let source_folder = after.facts.source_folder.clone().or(Some(folder.clone()));
        edit.facts = Some(
            VideoFacts { source_folder, renamed_to: Some(file_name), ..VideoFacts::default() }
                .into(),
        );
    } else if !moves && edit.set_tags.is_empty() {
        return Ok(());
    }

    let change = async |edit| app.mutate(edit, rpc!(meta.edit_video)).await;
    let with_move = if moves { moved(edit.clone(), &folder) } else { edit.clone() };
    let changed = match change(with_move).await {
        Err(failure) if failure.code == ErrorCode::NotConfirmed => {
            let path = shell_quote(if folder.is_top() { "/" } else { folder.as_str() });
            app.ui.message(&sanitize(&format!(
                "! {}: video not moved, because more people would see it in the new folder; \
                 to move it anyway: vsctl mv {} {path}",
                to.display(),
                short_id(&video.id)
            )));
            change(edit).await?
        }
        changed => changed?,
    };

    if changed.title != video.title || changed.folder() != video.folder() {
        let place = changed.folder();
        app.ui.message(&sanitize(&format!(
            "✓ {}: it is now {} in {place}",
            to.display(),
            changed.title
        )));
    }
    Ok(())
}

fn moved(mut edit: v1::EditVideoRequest, folder: &FolderPath) -> v1::EditVideoRequest {
    if folder.is_top() {
        edit.unset_tags.push(FOLDER_TAG.to_owned());
    } else {
        edit.set_tags.push(v1::Tag { key: FOLDER_TAG.to_owned(), value: folder.to_string() });
    }
    edit
}
