//! `vsctl download --as-uploaded`: a folder with all its files, under the names that they were uploaded with.

use std::{collections::HashMap, path::Path};

use vs_client::cli::{failure_from_chain, print_failure};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    text::{counted, sanitize},
};
use vs_export::tree_folder::TreeFolder;
use vs_library::{
    folder::FolderPath,
    kept::{Extent, gaps::Gaps, numbering::with_remark, path::KeptPath},
};
use vs_wire::v1::{self, LeftOutReason};
use vsctl_base::context::Context;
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
    tree::{FileFetcher, list_files},
};

use super::by_title::{TakenNames, download_bare};
use crate::commands::files::left_out::print_left_out;
use crate::commands::names::find_video;

/// What is to be downloaded, and where to.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TreeRequest<'a> {
    /// Empty for the whole library.
    pub(super) folder: &'a str,
    pub(super) root: &'a Path,
    pub(super) with_versions: bool,
    pub(super) verification: Verification,
}

impl<'a> TreeRequest<'a> {
    pub(crate) fn of_library(root: &'a Path) -> Self {
        Self { folder: "", root, with_versions: false, verification: Verification::Chunks }
    }
}

/// What a download has done with a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Arrival {
    Written,
    /// It has taken the place of an earlier version.
    Updated,
    /// The folder had it already.
    Present,
}

row! {
    pub(super) struct FileRow(dest: &Path, holder: &str, extent: Extent, arrival: Arrival) {
        path: String = dest.display().to_string(),
        bytes: u64 = extent.bytes,
        sha256: String = extent.sha256.to_string(),
        /// The id under which its bytes are stored, for `vsctl chunk ls`.
        stored_in: String = holder.to_owned(),
        /// Whether the folder had it already.
        present: bool = arrival == Arrival::Present,
        /// Whether it has replaced an earlier version in the folder.
        updated: bool = arrival == Arrival::Updated,
    }
}

pub(super) static FILES: Schema = Schema {
    id: "path",
    keys: keys::<FileRow>,
    columns: &[
        Column::text("path", "PATH").elastic(),
        Column::bytes("bytes", "SIZE"),
        Column::text("stored_in", "STORED IN").wide(),
    ],
};

/// The files that were written, and those that have failed.
#[derive(Default)]
pub(super) struct Downloaded {
    pub(super) rows: Vec<FileRow>,
    pub(super) failures: Vec<Failure>,
}

pub(crate) async fn run(request: TreeRequest<'_>, app: &App) -> anyhow::Result<Exit> {
    FILES.check(&app.style)?;
    app.ui.set_interrupt_message(Some(format!(
        "interrupted; resume with: {}",
        command_line_without("--force")
    )));

    let listed = list_files(request.folder, &[], app).await?;
    let folder = FolderPath::of_tag(&listed.folder);
    let earlier = Vec::from_iter(listed.others.into_iter().filter(|file| !file.is_trashed));
    let uploaded = listed.files.iter().filter(|file| file.extent.is_some()).count()
        + listed.without_original.len();

    if listed.files.is_empty()
        && let Some(moved) =
            listed.left_out.iter().find(|video| video.reason() == LeftOutReason::Elsewhere)
    {
        print_left_out(&listed.left_out, app);
        let origin = KeptPath::new(&moved.path).folder();
        return Err(Failure::new(ErrorCode::NotFound, format!("no files were uploaded into {folder}"))
            .hint(format!("its videos were uploaded into other folders, such as {origin}; pass one of those to `--folder`"))
            .into());
    }

    let mut done = write_files(&listed.files, &earlier, request, app).await?;
    for path in &listed.without_original {
        let what = format!("{}: its original was not kept", KeptPath::new(path));
        done.failures.push(Failure::new(ErrorCode::NotFound, what));
    }

    // The whole library has its clips and recordings too. An earlier version that was written is not left out either.
    let (pathless, mut left_out): (Vec<_>, Vec<_>) = listed
        .left_out
        .into_iter()
        .partition(|video| folder.is_top() && video.reason() == LeftOutReason::NoPath);
    left_out.retain(|video| !request.with_versions || video.reason() != LeftOutReason::Replaced);
    write_by_title(&pathless, &listed.files, request, &mut done, app).await?;

    let gaps = Gaps::from(listed.gaps.unwrap_or_default());
    let complete = gaps.check(uploaded as u64).map_err(|failure| failure.hint(gaps.hint(&folder)));
    done.print(request.root, complete.is_ok(), app)?;
    print_left_out(&left_out, app);
    if !earlier.is_empty() && !request.with_versions {
        let versions = counted(earlier.len(), "earlier version");
        let flags = if folder.is_top() {
            "vsctl download --as-uploaded --versions --to DIR"
        } else {
            "--versions"
        };
        app.ui.message(&format!("note: left out {versions}; to get those too, use `{flags}`"));
    }

    if let Err(incomplete) = complete {
        if done.failures.is_empty() {
            return Err(incomplete.into());
        }
        print_failure(&incomplete, app.connection.color.value);
    }
    exit_for_batch(done.failures, done.rows.len(), app)
}

/// Writes each file below the request's folder, and continues after one that fails, unless the others would fail too.
pub(super) async fn write_files(
    newest: &[v1::StoredFile],
    earlier: &[v1::StoredFile],
    request: TreeRequest<'_>,
    app: &App,
) -> Result<Downloaded, Failure> {
    let mut replaceable = HashMap::<_, Vec<_>>::new();
    for file in earlier {
        replaceable
            .entry(file.path.as_str())
            .or_default()
            .extend(file.extent.as_ref().map(Extent::from));
    }
    let mut wanted = Vec::from_iter(newest.iter().map(|file| (KeptPath::new(&file.path), file)));
    if request.with_versions {
        wanted.extend(earlier.iter().map(|file| (path_of_earlier(file), file)));
    }

    let context: &Context = app;
    let mut folder = TreeFolder::open(request.root, wanted.iter().map(|(path, _)| path), context)?;
    let mut fetcher = FileFetcher::new(request.verification, app);
    let mut done = Downloaded::default();
    for (path, file) in &wanted {
        let dest = folder.destination(path);
        let Some(extent) = file.extent.as_ref().map(Extent::from) else {
            done.add(&dest, folder.add_empty_folder(path).map(|()| None))?;
            continue;
        };

        let replaceable = replaceable.get(path.as_str()).map_or(&[][..], Vec::as_slice);
        let write = async {
            let Some(missing) =
                folder.prepare(path, extent, file.modified_at_ms, replaceable).await?
            else {
                return Ok(Arrival::Present);
            };
            let arrival =
                if missing.replaces_earlier() { Arrival::Updated } else { Arrival::Written };
            if !app.dry_run {
                fetcher.fetch(&file.holder, missing).await?;
            }
            Ok(arrival)
        };
        let row =
            write.await.map(|arrival| Some(FileRow::new(&dest, &file.holder, extent, arrival)));
        done.add(&dest, row)?;
    }

    done.rows.sort_by(|a, b| a.path.cmp(&b.path));
    Ok(done)
}

/// Adds the time of the upload in UTC and the start of the hash, as in `edit (2027-01-10 114603 1a2b3c4d).kdenlive`.
fn path_of_earlier(file: &v1::StoredFile) -> KeptPath {
    let time = jiff::Timestamp::from_millisecond(file.uploaded_at_ms.cast_signed())
        .unwrap_or_default()
        .strftime("%Y-%m-%d %H%M%S");
    let sha256 = file
        .extent
        .as_ref()
        .map(|extent| Extent::from(extent).sha256.to_string())
        .unwrap_or_default();
    with_remark(&KeptPath::new(&file.path), &format!("{time} {sha256:.8}"))
}

/// Writes the videos that have no uploaded path, under their titles.
async fn write_by_title(
    videos: &[v1::LeftOutVideo],
    files: &[v1::StoredFile],
    request: TreeRequest<'_>,
    done: &mut Downloaded,
    app: &App,
) -> Result<(), Failure> {
    let mut taken = TakenNames::default();
    taken.paths.extend(done.rows.iter().map(|row| row.path.clone().into()));

    taken
        .paths
        .extend(files.iter().map(|file| request.root.join(KeptPath::new(&file.path).to_local())));
    let context: &Context = app;
    let mut folder = TreeFolder::open(request.root, std::iter::empty(), context)?;

    for v1::LeftOutVideo { video, title, .. } in videos {
        if find_video(video, app).await.is_ok_and(|video| video.is_unrecorded_stream()) {
            app.ui.message(&sanitize(&format!(
                "note: left out the stream {title}, which has no finished recording"
            )));
            continue;
        }
        let written =
            Box::pin(download_bare(video, &mut folder, request.verification, &mut taken, app))
                .await;
        let row = written.map_err(|error| failure_from_chain(error.chain())).map(
            |(dest, track, was_there)| {
                let arrival = if was_there { Arrival::Present } else { Arrival::Written };
                Some(FileRow::new(&dest, video, Extent::whole(track.bytes, track.sha256), arrival))
            },
        );
        done.add(Path::new(title), row)?;
    }
    Ok(())
}

impl Downloaded {
    /// Fails only if the other files would fail too.
    fn add(
        &mut self,
        dest: &Path,
        outcome: Result<Option<FileRow>, Failure>,
    ) -> Result<(), Failure> {
        match outcome {
            Ok(row) => self.rows.extend(row),
            Err(failure) if failure.code == ErrorCode::NoSpace || failure.code.is_retryable() => {
                return Err(failure);
            }
            Err(failure) => self
                .failures
                .push(Failure { what: format!("{}: {}", dest.display(), failure.what), ..failure }),
        }
        Ok(())
    }

    /// Prints the rows or their summary, which has a check mark only if nothing is missing.
    pub(super) fn print(&self, root: &Path, is_complete: bool, app: &App) -> anyhow::Result<()> {
        if !app.style.is_plain() {
            return output::list(&app.style, &FILES, &self.rows, None);
        }

        if app.dry_run {
            for FileRow { path, bytes, updated, .. } in self.rows.iter().filter(|row| !row.present)
            {
                let verb = if *updated { "update" } else { "write" };
                app.ui.plan(&sanitize(&format!(
                    "plan: {verb} {path} ({})",
                    human::bytes(&app.style, *bytes)
                )));
            }
            return Ok(());
        }

        let mark = if is_complete && self.failures.is_empty() { "✓" } else { "!" };
        let size = human::bytes(&app.style, self.rows.iter().map(|row| row.bytes).sum());
        let mut summary = format!(
            "{mark} {}  {size}  {}  verified",
            counted(self.rows.len(), "file"),
            root.display()
        );
        let count = |is_counted: fn(&FileRow) -> bool| {
            self.rows.iter().filter(|row| is_counted(row)).count()
        };
        for (count, what) in [
            (count(|row| row.updated), "updated"),
            (count(|row| row.present), "already downloaded"),
        ] {
            summary.extend((count > 0).then(|| format!(", {count} {what}")));
        }
        output::write_sentences(&app.style, &(sanitize(&summary) + "\n"))
    }
}
