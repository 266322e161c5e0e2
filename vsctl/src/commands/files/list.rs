//! `vsctl ls --files`: lists uploaded files by their paths.

use clap::Args;
use vs_client::cli::OutputFormat;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize, shell_quote},
};
use vs_json::values::{Timestamp, timestamp};
use vs_library::{
    folder::FolderPath,
    kept::{Extent, gaps::Gaps, path::KeptPath},
};
use vs_wire::v1;
use vsctl_terminal::{
    app::App,
    output::{
        self,
        schema::{Column, Schema, keys, row},
    },
};
use vsctl_transfer::download::tree::list_files;

/// The most files that a search for videos mentions.
const MENTIONED_MAX: usize = 10;

#[derive(Args, Debug, Default)]
pub(crate) struct FileListArgs {
    /// List the uploaded files instead, with photos and documents
    #[arg(long, conflicts_with_all = ["filter", "list", "sort", "page_token", "watch", "posters", "as_account"])]
    pub(crate) files: bool,
    /// With --files: also the earlier versions
    #[arg(long, requires = "files", hide_short_help = true)]
    versions: bool,
    /// With --files: the files in the trash
    #[arg(long, requires = "files", hide_short_help = true)]
    trashed: bool,
}

row! {
    struct FileRow(folder: &FolderPath, file: &v1::StoredFile, extent: Extent) {
        /// From the top of the library.
        path: String = KeptPath::new(&file.path).under(folder).as_str().to_owned(),
        /// `newest`, or `earlier` if a later upload has taken its path.
        version: &'static str = if file.is_earlier { "earlier" } else { "newest" },
        trashed: bool = file.is_trashed,
        bytes: u64 = extent.bytes,
        sha256: String = extent.sha256.to_string(),
        modified_at: Option<Timestamp> = timestamp(file.modified_at_ms),
        uploaded_at: Option<Timestamp> = timestamp(file.uploaded_at_ms),
        /// Null unless the file is a video.
        video_id: Option<String> = (!file.is_in_pack).then(|| file.holder.clone()),
    }
}

static FILES: Schema = Schema {
    id: "path",
    keys: keys::<FileRow>,
    columns: &[
        Column::text("path", "PATH").essential().elastic(),
        Column::bytes("bytes", "SIZE"),
        Column::time("modified_at", "MODIFIED"),
        Column::text("version", "VERSION"),
        Column::time("uploaded_at", "UPLOADED").wide(),
        Column::text("sha256", "SHA256").wide(),
    ],
};

/// Lists the files in a folder and below it. `words` are looked for in their names.
pub(crate) async fn run(
    args: &FileListArgs,
    folder: &str,
    words: &[String],
    limit: Option<u32>,
    app: &App,
) -> anyhow::Result<Exit> {
    FILES.check(&app.style)?;
    let listed = list_files(folder, words, app).await?;
    let folder = FolderPath::of_tag(&listed.folder);
    // A node of the previous release tells no gaps. It would list all files, whatever was asked for.
    if listed.gaps.is_none() && (!words.is_empty() || args.versions || args.trashed) {
        return Err(Failure::new(ErrorCode::NotSupported, "this node can only list all files")
            .hint("upgrade vsd")
            .into());
    }

    let is_wanted = |file: &&v1::StoredFile| {
        file.is_trashed == args.trashed && (!file.is_earlier || args.versions || args.trashed)
    };
    let mut rows = rows_of(&folder, listed.files.iter().chain(&listed.others).filter(is_wanted));
    let present = rows.len();
    rows.truncate(limit.map_or(usize::MAX, |limit| limit as usize));
    if app.style.format == OutputFormat::Name {
        // These are piped into other commands, which would take a bare name for the title of a video.
        rows.iter_mut()
            .filter(|row| !row.path.contains('/'))
            .for_each(|row| row.path.insert(0, '/'));
    }
    output::list(&app.style, &FILES, &rows, None)?;

    if !app.style.is_plain() || args.trashed || args.versions {
        return Ok(Exit::Ok);
    }
    if rows.is_empty() {
        app.ui.message("no files");
    }
    if let count @ 1.. = listed.others.iter().filter(|file| !file.is_trashed).count() {
        app.ui.message(&format!(
            "note: `--versions` also lists {}",
            counted(count, "earlier version")
        ));
    }
    if let Err(incomplete) = Gaps::from(listed.gaps.unwrap_or_default()).check(present as u64) {
        app.ui.message(&format!("! {}", incomplete.what));
    }
    Ok(Exit::Ok)
}

/// Returns the rows by path, and the versions of each path newest first.
fn rows_of<'a>(
    folder: &FolderPath,
    files: impl Iterator<Item = &'a v1::StoredFile>,
) -> Vec<FileRow> {
    let mut rows = Vec::from_iter(
        files.filter_map(|file| Some(FileRow::new(folder, file, file.extent.as_ref()?.into()))),
    );
    rows.sort_by(|a, b| {
        (&a.path, b.version, b.uploaded_at).cmp(&(&b.path, a.version, a.uploaded_at))
    });
    rows
}

/// Tells a person who has searched for videos of the other files with these words. Returns whether there are any.
///
/// They go to standard error, so that a script which pipes the videos into `rm` gets no files.
pub(crate) async fn mention_matches(folder: &str, words: &[String], app: &App) -> bool {
    let found: Result<_, Failure> = list_files(folder, words, app).await;
    // A node of the previous release ignores the words, and tells no gaps.
    let Some(listed) = found.ok().filter(|listed| listed.gaps.is_some()) else { return false };

    let rows = rows_of(
        &FolderPath::of_tag(&listed.folder),
        listed.files.iter().filter(|file| file.is_in_pack),
    );
    if rows.is_empty() {
        return false;
    }

    app.ui.message(&format!("found {} by name:", counted(rows.len(), "file")));
    rows.iter()
        .take(MENTIONED_MAX)
        .for_each(|row| app.ui.message(&format!("  {}", KeptPath::new(&row.path))));
    let words = Vec::from_iter(words.iter().map(|word| shell_quote(word))).join(" ");
    app.ui.message(&sanitize(&format!(
        "list them with `vsctl ls --files {words}`, and get one with `vsctl download PATH`"
    )));
    true
}
