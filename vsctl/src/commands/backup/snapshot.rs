//! `vsctl cluster snapshot --save`: the metadata of a running node in a file.

use std::{io::Write, path::Path};

use vs_client::{
    cli::{
        local_files::{folder_of, sync_name},
        rename::rename_no_replace,
    },
    connect::Client,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::NodeId,
    text::shell_quote_path,
};
use vs_export::written_files::file_error;
use vs_wire::{failure_from_status, v1};
use vsctl_terminal::{app::App, output::human};

use crate::commands::node::find::{NodeArgs, NodeConnection};

/// Saves the metadata of a node in a new file. Only its owner may read the file, since it has the
/// hashes of passwords.
pub(crate) async fn save(node: Option<NodeId>, file: &Path, app: &App) -> anyhow::Result<Exit> {
    if file.symlink_metadata().is_ok() {
        return Err(Failure::new(
            ErrorCode::Conflict,
            format!("{} already exists", file.display()),
        )
        .hint("choose a different file name")
        .into());
    }

    let NodeConnection { node, client } = NodeConnection::open(&NodeArgs { node }, app).await?;
    let bytes = if app.dry_run { 0 } else { download(&client, file, app).await? };

    let path = shell_quote_path(file);
    let done = format!(
        "saved the metadata of {node} to {path} ({})\n  check it: vsd snapshot info {path}",
        human::bytes(&app.style, bytes)
    );
    app.report_change(&format!("save the metadata of {node} to {path}"), &done);
    Ok(Exit::Ok)
}

/// Writes the snapshot to a temporary file, which gets its name only when it is complete and
/// synced. Returns its size.
async fn download(client: &Client, file: &Path, app: &App) -> Result<u64, Failure> {
    let failed = |error| file_error(file, "write", &error);
    let mut partial = tempfile::NamedTempFile::new_in(folder_of(file)).map_err(failed)?;

    let mut stream = app
        .call_node("SaveSnapshot", client.operations().save_snapshot(v1::SaveSnapshotRequest {}))
        .await?;
    let mut bytes = 0;
    while let Some(message) =
        stream.message().await.map_err(|status| failure_from_status(&status))?
    {
        partial.write_all(&message.data).map_err(failed)?;
        bytes += message.data.len() as u64;
    }

    partial.as_file().sync_all().map_err(failed)?;
    rename_no_replace(partial.path(), file).and_then(|()| sync_name(file)).map_err(failed)?;
    Ok(bytes)
}
