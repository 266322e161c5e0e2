//! Skips the files of a batch that are unchanged since an earlier upload, and that the library still has.
//!
//! The [cache](super::hash_cache) gives their hashes, and one call asks about a thousand of those. Whatever the library does
//! not call known is uploaded as usual, so every decision about a trashed, damaged or hidden video stays with it.

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use tracing::debug;
use vs_client::rpc;
use vs_core::error::Failure;
use vs_library::kept::FILES_MAX;
use vs_wire::v1;
use vsctl_base::context::Context;

use super::{
    hash_cache::{FileStamp, HashCache, StampedHash},
    options::{OnDuplicate, VideoOptions},
    resume::new_upload,
    transfer::TransferOptions,
};

/// An older answer is asked for again, since its video may have been removed or damaged during the files before it.
const ANSWER_AGE_MAX: Duration = Duration::from_secs(5);

/// What the library has answered about a file.
#[derive(Debug)]
pub struct KnownFile {
    hash: StampedHash,
    asked_at: Instant,
    pub(super) session: v1::Session,
    pub(super) details: Option<v1::EditableDetails>,
}

impl KnownFile {
    /// Returns an answer that holds now. `None` if the file has changed, or the library no longer knows it.
    pub(super) async fn confirm(
        self,
        path: &Path,
        transfer: &TransferOptions,
        context: &Context,
    ) -> Option<Self> {
        if FileStamp::of(path) != Some(self.hash.stamp) {
            return None;
        }
        if self.asked_at.elapsed() < ANSWER_AGE_MAX {
            return Some(self);
        }
        ask(&[(path, self.hash)], transfer, context).await.ok()?.remove(path)
    }
}

/// Returns the known files among these. After a failure there are fewer, and the uploads of the others report it.
pub async fn find_known<'a>(
    paths: impl Iterator<Item = &'a Path>,
    cache: &mut HashCache,
    transfer: &TransferOptions,
    context: &Context,
) -> HashMap<PathBuf, KnownFile> {
    let mut known = HashMap::new();
    let skips_duplicates = transfer.options.on_duplicate == OnDuplicate::Skip;
    if !skips_duplicates || transfer.verifies_duplicates || !transfer.resumable {
        return known;
    }

    let remembered = Vec::from_iter(paths.filter_map(|path| Some((path, cache.get(path)?))));
    for page in remembered.chunks(FILES_MAX) {
        match ask(page, transfer, context).await {
            Ok(found) => known.extend(found),
            Err(failure) => {
                debug!(what = failure.what, "cannot ask for known files");
                break;
            }
        }
    }
    known
}

async fn ask(
    files: &[(&Path, StampedHash)],
    transfer: &TransferOptions,
    context: &Context,
) -> Result<HashMap<PathBuf, KnownFile>, Failure> {
    let asked_at = Instant::now();
    let request = v1::FindKnownRequest {
        options: Some(request_of(&transfer.options)),
        sha256: files.iter().map(|(_, hash)| hash.sha256.0.to_vec()).collect(),
    };
    let items = context.query(request, rpc!(upload.find_known)).await?.items;

    let with_path = |v1::KnownUpload { index, session, details }| {
        let &(path, hash) = files.get(index as usize)?;
        Some((path.to_owned(), KnownFile { hash, asked_at, session: session?, details }))
    };
    Ok(items.into_iter().filter_map(with_path).collect())
}

/// Makes the video of a known file the one that `@last` means, as its upload would have.
pub async fn mark_as_last(
    session: &v1::Session,
    transfer: &TransferOptions,
    context: &Context,
) -> Result<(), Failure> {
    let request = v1::BeginRequest {
        upload: new_upload().to_string(),
        sha256: session.sha256.clone(),
        size: session.size,
        title: session.title.clone(),
        only_if_known: true,
        ..request_of(&transfer.options)
    };
    context.mutate(request, rpc!(upload.begin)).await.map(drop)
}

/// Returns what the uploads of all files of a command ask for.
fn request_of(options: &VideoOptions) -> v1::BeginRequest {
    options.begin_request("", 0)
}
