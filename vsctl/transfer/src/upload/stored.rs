//! Finds the inputs that the library has, without uploading them.

use std::collections::BTreeSet;

use futures::TryStreamExt;
use vs_client::rpc;
use vs_core::{error::Failure, id::VideoId};
use vs_library::kept::FILES_MAX;
use vs_wire::v1::{self, FileState};
use vsctl_base::{context::Context, ui::ProgressReporter};

use super::{send::hash_with_progress, source::FileSource};
use crate::{scan::files::Input, verify::check_files};

/// Returns the video of each input, if there is one outside the trash. Only files with the size of a stored one are read.
pub async fn find_stored(
    inputs: &[&Input],
    reporter: &ProgressReporter,
    context: &Context,
) -> Result<Vec<Option<VideoId>>, Failure> {
    let open = |input: &&Input| {
        if let Input::File(path, _) = input { FileSource::open(path).ok() } else { None }
    };

    let mut found = Vec::new();
    for page in inputs.chunks(FILES_MAX) {
        let sources = Vec::from_iter(page.iter().map(open));
        found.extend(find_page(&sources, reporter, context).await?);
    }
    Ok(found)
}

async fn find_page(
    sources: &[Option<FileSource>],
    reporter: &ProgressReporter,
    context: &Context,
) -> Result<Vec<Option<VideoId>>, Failure> {
    let by_size = |source: &Option<FileSource>| v1::FileName {
        name: String::new(),
        bytes: source.as_ref().map_or(0, |source| source.version.size),
    };
    let request = v1::FindFilesRequest { files: sources.iter().map(by_size).collect() };
    let alike = context.query(request, rpc!(library.find_files)).await?.found;

    let mut positions = Vec::new();
    let mut files = Vec::new();
    for at in BTreeSet::from_iter(alike.iter().map(|found| found.index as usize)) {
        let Some(Some(source)) = sources.get(at) else { continue };
        let name = source.file_name();

        if let Some(sha256) = hash_with_progress(source, &name, &reporter.task(&name)).await? {
            positions.push(at);
            files.push(v1::LocalFile {
                path: name,
                sha256: sha256.0.to_vec(),
                holder: String::new(),
            });
        }
    }

    let mut stored = vec![None; sources.len()];
    let mut checks = check_files(v1::CheckFilesRequest { files, dry_run: true }, context).await?;
    while let Some(check) = checks.try_next().await? {
        if let (Some(at), Ok(id)) = (positions.get(check.index as usize), check.holder.parse()) {
            stored[*at] = (check.state() != FileState::Trashed).then_some(id);
        }
    }
    Ok(stored)
}
