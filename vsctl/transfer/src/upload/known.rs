//! Skips the files of a batch that are unchanged since an earlier upload, and that the library still has.
//!
//! The [cache](super::hash_cache) gives their hashes, and one call asks about a thousand of those. Whatever the library does
//! not call known is uploaded as usual, so every decision about a trashed, damaged or hidden video stays with it.

use std::{
    collections::HashMap,
    path::{Path, PathBuf},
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
    plan,
    resume::new_upload,
    transfer::TransferOptions,
};

/// What the library has answered about a file.
#[derive(Debug)]
pub struct KnownFile {
    hash: StampedHash,
    pub(super) session: v1::Session,
    pub(super) details: Option<v1::EditableDetails>,
}

impl KnownFile {
    /// Whether the file is still the one that the library was asked about.
    pub(super) fn is_current(&self, path: &Path) -> bool {
        FileStamp::of(path) == Some(self.hash.stamp)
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
        let request = v1::FindKnownRequest {
            options: Some(request_of(&transfer.options, context)),
            sha256: page.iter().map(|(_, hash)| hash.sha256.0.to_vec()).collect(),
        };
        let items = match context.query(request, rpc!(upload.find_known)).await {
            Ok(response) => response.items,
            Err(failure) => {
                debug!(what = failure.what, "cannot ask for known files");
                break;
            }
        };

        for v1::KnownUpload { index, session, details } in items {
            if let (Some(&(path, hash)), Some(session)) = (page.get(index as usize), session) {
                known.insert(path.to_owned(), KnownFile { hash, session, details });
            }
        }
    }
    known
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
        ..request_of(&transfer.options, context)
    };
    context.mutate(request, rpc!(upload.begin)).await.map(drop)
}

/// Returns what the uploads of all files of a command ask for.
fn request_of(options: &VideoOptions, context: &Context) -> v1::BeginRequest {
    let on_duplicate = plan::on_duplicate(options, context.ui.can_prompt());
    VideoOptions { on_duplicate, ..options.clone() }.begin_request("", 0)
}
