//! Hashes local files as their medium has them, and has the library read what it stores of them.
//!
//! Invariant: every file gets an answer, and one that was not read on both sides is never intact.

use std::{
    io,
    path::{Path, PathBuf},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
};

use futures::{SinkExt, Stream, StreamExt, TryStreamExt, channel::mpsc, future::try_join, stream};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
};
use vs_export::checksum::{ReadFrom, length_and_hash_with_progress};
use vs_library::kept::{Extent, FILES_MAX, path::KeptPath};
use vs_wire::{failure_from_status, v1};
use vsctl_base::{context::Context, ui::ProgressTask};

/// One file is hashed while the next is read. More would make a card or a hard disk seek.
const FILES_AT_ONCE: usize = 2;

#[derive(Debug)]
pub struct VerifiedFile {
    pub path: PathBuf,
    pub outcome: Outcome,
}

#[derive(Debug)]
pub enum Outcome {
    Checked { bytes: u64, sha256: Hash, check: Box<v1::FileCheck> },
    Unreadable(io::Error),
}

impl VerifiedFile {
    /// Returns the library's answer, if that has found the file intact.
    #[must_use]
    pub fn intact_check(&self) -> Option<&v1::FileCheck> {
        match &self.outcome {
            Outcome::Checked { check, .. } if check.state() == v1::FileState::Intact => Some(check),
            Outcome::Checked { .. } | Outcome::Unreadable(_) => None,
        }
    }
}

/// Sends an answer for each file to `checked`, in their order. The library checks some while later ones are hashed.
pub async fn verify(
    paths: Vec<PathBuf>,
    checked: mpsc::UnboundedSender<VerifiedFile>,
    context: &Context,
) -> Result<(), Failure> {
    let reporter = context.ui.progress_reporter();
    let size = |path: &PathBuf| path.metadata().map_or(0, |file| file.len());
    let total = paths.iter().map(size).sum();
    let hashing = Progress::start(reporter.task("local files"), "hashing", "local files", total);
    let checking = Progress::start(reporter.task("library"), "checking", "library", total);

    let (queue, hashed) = mpsc::channel(FILES_MAX);
    let hash_all = async {
        let files =
            stream::iter(paths).map(|path| hash_file(path, &hashing)).buffered(FILES_AT_ONCE);
        // The queue closes early only after a failure, which is reported.
        let _ = files.map(Ok).forward(queue.sink_map_err(drop)).await;
        Ok(())
    };

    let check_all = async {
        let mut pages = hashed.ready_chunks(FILES_MAX);
        while let Some(mut page) = pages.next().await {
            check_page(&mut page, &checking, context).await?;
            for file in page {
                // The receiver, too, goes away only after a failure.
                let _ = checked.unbounded_send(file);
            }
        }
        Ok(())
    };

    try_join(hash_all, check_all).await.map(drop)
}

/// A file of the library, as it has listed it.
#[derive(Debug)]
pub struct StoredFile {
    /// From the top of the library.
    pub path: PathBuf,
    pub holder: String,
    pub extent: Extent,
}

/// Like [`verify`], for files of the library.
pub async fn verify_stored(
    files: Vec<StoredFile>,
    checked: mpsc::UnboundedSender<VerifiedFile>,
    context: &Context,
) -> Result<(), Failure> {
    let total = files.iter().map(|file| file.extent.bytes).sum();
    let reporter = context.ui.progress_reporter();
    let checking = Progress::start(reporter.task("library"), "checking", "library", total);

    let unchecked = |StoredFile { path, holder, extent }: &StoredFile| {
        let check = Box::new(v1::FileCheck { holder: holder.clone(), ..v1::FileCheck::default() });
        VerifiedFile {
            path: path.clone(),
            outcome: Outcome::Checked { bytes: extent.bytes, sha256: extent.sha256, check },
        }
    };
    for page in files.chunks(FILES_MAX) {
        let mut page = Vec::from_iter(page.iter().map(unchecked));
        check_page(&mut page, &checking, context).await?;
        for file in page {
            // The receiver goes away only after a failure.
            let _ = checked.unbounded_send(file);
        }
    }
    Ok(())
}

/// Returns a file that is yet to be checked, or one that cannot be read.
async fn hash_file(path: PathBuf, progress: &Progress) -> VerifiedFile {
    let outcome = match hash_unchanged(&path, progress.clone()).await {
        Ok((bytes, sha256)) => Outcome::Checked { bytes, sha256, check: Box::default() },
        Err(error) => Outcome::Unreadable(error),
    };
    VerifiedFile { path, outcome }
}

async fn hash_unchanged(path: &Path, progress: Progress) -> io::Result<(u64, Hash)> {
    let before = path.metadata()?;
    if !before.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }

    let (bytes, sha256) =
        length_and_hash_with_progress(path, ReadFrom::Medium, move |bytes| progress.add(bytes))
            .await?;

    let after = path.metadata()?;
    if after.len() != bytes || after.modified()? != before.modified()? {
        return Err(io::Error::other("it changed while it was being read"));
    }
    Ok((bytes, sha256))
}

/// Fills in the library's answers. A file that gets none stays unchecked.
async fn check_page(
    page: &mut [VerifiedFile],
    progress: &Progress,
    context: &Context,
) -> Result<(), Failure> {
    let mut request = v1::CheckFilesRequest::default();
    let mut answers = Vec::new();

    for VerifiedFile { path, outcome } in page {
        let Outcome::Checked { bytes, sha256, check } = outcome else { continue };
        let name = KeptPath::from_bytes(path.file_name().unwrap_or_default().as_encoded_bytes());
        request.files.push(v1::LocalFile {
            path: name.as_str().to_owned(),
            sha256: sha256.0.to_vec(),
            holder: check.holder.clone(),
        });
        answers.push((*bytes, &mut **check));
    }

    let mut checks = check_files(request, context).await?;
    while let Some(check) = checks.try_next().await? {
        let unasked = || {
            Failure::new(
                ErrorCode::Internal,
                "the node has answered for a file that was not asked for",
            )
        };
        let (bytes, answer) = answers.get_mut(check.index as usize).ok_or_else(unasked)?;
        progress.add(*bytes);
        **answer = check;
    }
    Ok(())
}

pub(crate) async fn check_files(
    request: v1::CheckFilesRequest,
    context: &Context,
) -> Result<impl Stream<Item = Result<v1::FileCheck, Failure>> + use<>, Failure> {
    let client = context.node_client().await?;
    let checks = context.call_node("CheckFiles", client.files().check_files(request)).await?;
    Ok(checks.map_err(|status| failure_from_status(&status)))
}

/// A task's count of bytes, which several threads add to.
#[derive(Clone)]
struct Progress {
    task: Arc<ProgressTask>,
    done: Arc<AtomicU64>,
    total: u64,
}

impl Progress {
    fn start(task: ProgressTask, stage: &'static str, label: &str, total: u64) -> Self {
        task.start_stage(stage, label, 0, total, "bytes");
        Self { task: Arc::new(task), done: Arc::default(), total }
    }

    fn add(&self, bytes: u64) {
        self.task.set(self.done.fetch_add(bytes, Ordering::Relaxed) + bytes, self.total);
    }
}
