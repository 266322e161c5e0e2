//! `vsctl download --as-uploaded`: a folder with all its files, under the names that they were uploaded with.

use std::path::Path;

use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_library::kept::path::KeptPath;
use vs_wire::v1;
use vsctl_base::text::{hash_text, short_id};
use vsctl_terminal::{
    app::{App, exit_for_batch},
    output::{
        self, human,
        schema::{Column, Schema, keys, row},
    },
    ui::command_line_without,
};
use vsctl_transfer::download::{
    file::Verification,
    tree::{Arrival, TreeWriter, list_files},
};

row! {
    struct FileRow(dest: &Path, file: &v1::StoredFile, extent: &v1::Extent, arrival: Arrival) {
        path: String = dest.display().to_string(),
        bytes: u64 = extent.bytes,
        sha256: String = hash_text(&extent.sha256),
        /// The id of the video or the pack that has its bytes.
        stored_in: String = file.holder.clone(),
        /// Whether the folder had it already.
        present: bool = arrival == Arrival::Present,
    }
}

static FILES: Schema = Schema {
    id: "path",
    keys: keys::<FileRow>,
    columns: &[
        Column::text("path", "PATH").elastic(),
        Column::bytes("bytes", "SIZE"),
        Column::text("stored_in", "STORED IN"),
    ],
};

/// Writes each file, and continues after one that fails, unless the others would fail too.
pub(super) async fn run(
    folder: &str,
    root: &Path,
    verification: Verification,
    app: &App,
) -> anyhow::Result<Exit> {
    FILES.check(&app.style)?;
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; resume with: {}",
        command_line_without("--force")
    )));

    let listed = list_files(folder, app).await?;
    let mut failures = Vec::from_iter(listed.without_original.iter().map(|path| {
        Failure::new(
            ErrorCode::NotFound,
            format!("{}: its original was not kept", KeptPath::new(path)),
        )
    }));

    let mut writer = TreeWriter::new(root, verification, app);
    let mut rows = Vec::new();
    for file in &listed.files {
        let dest = writer.destination(file);

        match writer.write(file).await {
            Ok(arrival) => rows.extend(
                file.extent.as_ref().map(|extent| FileRow::new(&dest, file, extent, arrival)),
            ),
            Err(failure) if failure.code == ErrorCode::NoSpace || failure.code.is_retryable() => {
                return Err(failure.into());
            }
            Err(failure) => failures
                .push(Failure { what: format!("{}: {}", dest.display(), failure.what), ..failure }),
        }
    }

    print(&rows, root, app)?;
    exit_for_batch(failures, rows.len(), app)
}

fn print(rows: &[FileRow], root: &Path, app: &App) -> anyhow::Result<()> {
    if !app.style.is_plain() {
        return output::list(&app.style, &FILES, rows, None);
    }

    if app.dry_run {
        for FileRow { path, bytes, stored_in, .. } in rows.iter().filter(|row| !row.present) {
            let size = human::bytes(&app.style, *bytes);
            app.ui.plan(&sanitize(&format!(
                "plan: write {path} ({size}) from {}",
                short_id(stored_in)
            )));
        }
        return Ok(());
    }

    let size = human::bytes(&app.style, rows.iter().map(|row| row.bytes).sum());
    let present = match rows.iter().filter(|row| row.present).count() {
        0 => String::new(),
        count => format!(", {count} already downloaded"),
    };
    let summary =
        format!("✓ {}  {size}  {}  verified{present}", counted(rows.len(), "file"), root.display());
    output::write_sentences(&app.style, &(sanitize(&summary) + "\n"))
}
