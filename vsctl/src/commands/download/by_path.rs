//! `vsctl download PATH`: uploaded files by their paths.

use std::{
    io::{self, IsTerminal},
    path::{Path, PathBuf},
};

use vs_core::{
    error::{ErrorCode, Exit, Failure},
    manifest::ORIGINAL_TRACK,
};
use vs_export::tree_folder::MissingFile;
use vs_library::kept::{Extent, path::KeptPath};
use vs_wire::v1;
use vsctl_terminal::app::{App, exit_for_batch};
use vsctl_transfer::download::{file::check_free, tree::FileFetcher};

use super::{
    args::{DownloadArgs, is_file, is_folder, is_stdout},
    as_uploaded::{Arrival, Downloaded, FILES, FileRow, TreeRequest, write_files},
};
use crate::commands::files::find::get_files;

/// The versions of the files that a command names, the newest first.
pub(super) struct NamedFiles {
    files: Vec<Vec<v1::StoredFile>>,
    /// The second of two words, if that names no file of the library.
    output: Option<PathBuf>,
}

/// Returns `None` if the words name videos.
pub(super) async fn find(args: &DownloadArgs, app: &App) -> Result<Option<NamedFiles>, Failure> {
    // Only a video has tracks, or can be salvaged.
    if args.track != ORIGINAL_TRACK || args.salvage {
        return Ok(None);
    }
    let typed = |word: &PathBuf| KeptPath::typed(word.as_os_str().as_encoded_bytes());
    let mut names = Vec::from_iter(args.words.iter().map(typed));
    let mut found = get_files(&names, app).await?;

    let mut output = None;
    if let ([first, second], None) = (&names[..], &args.to) {
        let is_other_file = found
            .get(second)
            .is_some_and(|second| found.get(first).is_some_and(|first| first != second));
        if !is_other_file || is_folder(&args.words[1]) {
            found.retain(|name, _| name == first);
            names.pop();
            output = Some(args.words[1].clone());
        }
    }

    if found.is_empty() && args.versions {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "`--versions` needs `--as-uploaded`, or the path of a file",
        )
        .hint("write a path at the top of the library as `/NAME`"));
    }
    if found.is_empty() {
        return Ok(None);
    }
    if let Some(other) = names.iter().find(|name| !found.contains_key(*name)) {
        return Err(Failure::new(
            ErrorCode::NotFound,
            format!("file `{}` not found", KeptPath::new(other)),
        )
        .hint(
            "see `vsctl ls --files`; download videos by their titles in a command of their own",
        ));
    }
    Ok(Some(NamedFiles {
        files: names.iter().filter_map(|name| found.remove(name)).collect(),
        output,
    }))
}

/// Writes one file under its name or to the named output, and several under their paths below `--to`.
pub(super) async fn run(named: NamedFiles, args: &DownloadArgs, app: &App) -> anyhow::Result<Exit> {
    FILES.check(&app.style)?;
    let is_single = named.files.len() == 1;
    let (newest, earlier) = split_versions(named.files, args.versions)?;

    let output = match (&named.output, &args.to) {
        (None, Some(to)) if is_single && is_file(to) => Some(to),
        (output, _) => output.as_ref(),
    };
    if let (Some(dest), [file]) = (output.filter(|output| !is_folder(output)), &newest[..]) {
        return write_to(dest, file, args, app).await;
    }

    // Without `--to`, a single file gets only its name, as a video does.
    let root = args.to.as_deref().or(named.output.as_deref()).unwrap_or(Path::new("."));
    let placed = |files: Vec<v1::StoredFile>| {
        let by_name = |file: v1::StoredFile| v1::StoredFile {
            path: KeptPath::new(&file.path).name().to_owned(),
            ..file
        };
        if is_single && args.to.is_none() {
            files.into_iter().map(by_name).collect()
        } else {
            files
        }
    };
    let (newest, earlier) = (placed(newest), placed(earlier));
    if let ([file], true) = (&newest[..], args.force && is_single && args.to.is_none()) {
        return write_to(&root.join(KeptPath::new(&file.path).to_local()), file, args, app).await;
    }

    let request = TreeRequest {
        folder: "",
        root,
        with_versions: args.versions,
        verification: args.verification(),
    };
    let done = write_files(&newest, &earlier, request, app).await?;
    done.print(root, true, app)?;
    exit_for_batch(done.failures, done.rows.len(), app)
}

/// Returns the newest and the earlier versions outside the trash. Fails for a file that has nothing to download.
fn split_versions(
    files: Vec<Vec<v1::StoredFile>>,
    with_versions: bool,
) -> Result<(Vec<v1::StoredFile>, Vec<v1::StoredFile>), Failure> {
    for versions in &files {
        let is_wanted =
            |file: &v1::StoredFile| !file.is_trashed && (with_versions || !file.is_earlier);
        if let Some(first) = versions.first()
            && !versions.iter().any(is_wanted)
        {
            let path = KeptPath::new(&first.path);
            return Err(if first.is_trashed {
                Failure::new(ErrorCode::NotFound, format!("{path} is in the trash"))
                    .hint("take it out with `vsctl restore`")
            } else {
                Failure::new(ErrorCode::NotFound, format!("{path} has only earlier versions"))
                    .hint("add `--versions`")
            });
        }
    }
    Ok(files
        .into_iter()
        .flatten()
        .filter(|file| !file.is_trashed)
        .partition(|file| !file.is_earlier))
}

async fn write_to(
    dest: &Path,
    file: &v1::StoredFile,
    args: &DownloadArgs,
    app: &App,
) -> anyhow::Result<Exit> {
    if args.versions {
        return Err(Failure::new(
            ErrorCode::Invalid,
            "cannot download several versions to one file",
        )
        .hint("specify a folder: `--to DIR`")
        .into());
    }
    let extent = Extent::from(&file.extent.clone().unwrap_or_default());
    let mut fetcher = FileFetcher::new(args.verification(), app);

    if is_stdout(dest) && !app.dry_run {
        if io::stdout().is_terminal() {
            return Err(Failure::new(
                ErrorCode::Invalid,
                "refusing to write a file to the terminal",
            )
            .hint("specify a file, or use a pipe")
            .into());
        }
        fetcher.to_stdout(&file.holder, extent).await?;
        return Ok(Exit::Ok);
    }

    check_free(dest, args.force)?;
    let missing =
        MissingFile::at(dest.to_owned(), dest.symlink_metadata().ok(), extent, file.modified_at_ms);
    if !app.dry_run {
        fetcher.fetch(&file.holder, missing).await?;
    }
    let rows = vec![FileRow::new(dest, &file.holder, extent, Arrival::Written)];
    Downloaded { rows, failures: Vec::new() }.print(dest, true, app)?;
    Ok(Exit::Ok)
}
