//! Writes a folder of the library as it was uploaded.
//!
//! Invariants:
//! - Nothing is written outside the destination, even through a link in it.
//! - No file is replaced.

use std::{
    fs::File,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, UNIX_EPOCH},
};

use futures::TryStreamExt;
use vs_client::{cli::failure_from_chain, read::reader::VideoReader};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{ORIGINAL_TRACK, Track},
};
use vs_export::{
    checksum::has_content,
    written_files::{create_folder, sync_present},
};
use vs_library::kept::{Extent, path::KeptPath};
use vs_wire::{failure_from_status, v1};
use vsctl_base::{context::Context, text::short_id};

use super::{
    file::{Verification, WriteMode},
    ranges::RangeWriter,
    source::{Source, find_track},
};

/// A whole original of this size shows its progress, and can be resumed.
const LARGE_BYTES: u64 = 16 << 20;

/// Lists the files below a folder. Those of one video or pack follow each other.
pub async fn list_files(folder: &str, context: &Context) -> Result<v1::StoredFiles, Failure> {
    let client = context.node_client().await?;
    let request = v1::ListFilesRequest { folder: folder.to_owned() };
    let mut pages = context.call_node("ListFiles", client.files().list_files(request)).await?;

    let mut all = v1::StoredFiles::default();
    while let Some(page) = pages.try_next().await.map_err(|status| failure_from_status(&status))? {
        all.files.extend(page.files);
        all.without_original.extend(page.without_original);
    }
    Ok(all)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Arrival {
    Written,
    /// The destination had it already.
    Present,
}

/// Writes files below one local folder.
#[derive(Debug)]
pub struct TreeWriter<'a> {
    root: &'a Path,
    verification: Verification,
    context: &'a Context,
    /// The video or the pack that was read last.
    holder: Option<OpenHolder>,
}

#[derive(Debug)]
struct OpenHolder {
    id: String,
    reader: Arc<VideoReader>,
    original: Track,
    ranges: RangeWriter,
}

impl<'a> TreeWriter<'a> {
    pub fn new(root: &'a Path, verification: Verification, context: &'a Context) -> Self {
        Self { root, verification, context, holder: None }
    }

    pub fn destination(&self, file: &v1::StoredFile) -> PathBuf {
        self.root.join(KeptPath::new(&file.path).to_local())
    }

    /// Writes a file or an empty folder. A dry run only tells whether it would.
    pub async fn write(&mut self, file: &v1::StoredFile) -> Result<Arrival, Failure> {
        let dest = self.destination(file);
        self.check_no_link_above(&dest)?;

        let extent = file.extent.as_ref().map(Extent::from);
        if dest.symlink_metadata().is_ok() {
            return self.check_present(&dest, extent).await;
        }
        if self.context.dry_run {
            return Ok(Arrival::Written);
        }

        match extent {
            Some(extent) => Box::pin(self.write_new(file, extent, &dest)).await?,
            None => create_folder(&dest)?,
        }
        Ok(Arrival::Written)
    }

    fn check_no_link_above(&self, dest: &Path) -> Result<(), Failure> {
        let mut folders = dest.ancestors().skip(1).take_while(|folder| *folder != self.root);

        match folders.find(|folder| folder.is_symlink()) {
            Some(link) => Err(Failure::new(
                ErrorCode::Conflict,
                format!("{} is a symbolic link", link.display()),
            )
            .hint("download into an empty folder")),
            None => Ok(()),
        }
    }

    async fn check_present(&self, dest: &Path, extent: Option<Extent>) -> Result<Arrival, Failure> {
        let is_equal = match extent {
            Some(extent) => has_content(dest, extent.bytes, extent.sha256).await,
            None => dest.is_dir(),
        };
        if !is_equal {
            return Err(Failure::new(
                ErrorCode::Conflict,
                "it exists with other content, and was not overwritten",
            )
            .hint("move it away, or download into an empty folder"));
        }

        if !self.context.dry_run {
            sync_present(dest)?;
        }
        Ok(Arrival::Present)
    }

    async fn write_new(
        &mut self,
        file: &v1::StoredFile,
        extent: Extent,
        dest: &Path,
    ) -> Result<(), Failure> {
        create_folder(dest.parent().unwrap_or(self.root))?;

        let holder = match self.holder.take() {
            Some(holder) if holder.id == file.holder => holder,
            _ => OpenHolder::open(&file.holder, self.context).await?,
        };
        let holder = self.holder.insert(holder);

        if extent.sha256 != holder.original.sha256 || extent.bytes < LARGE_BYTES {
            return holder.ranges.write(extent, dest, file.modified_at_ms).await;
        }

        let part_suffix = &format!(".{}.part", short_id(&holder.id));
        let mode =
            WriteMode { part_suffix, resume: true, force: false, verification: self.verification };
        let source = Source::Stored(holder.original.clone());
        let written = source.to_file(&holder.reader, dest, mode, self.context).await;
        written.map_err(|error| failure_from_chain(error.chain()))?;

        // Some network shares refuse to set the time, which is no reason to fail.
        let modified = UNIX_EPOCH + Duration::from_millis(file.modified_at_ms);
        let _ = File::open(dest).and_then(|written| written.set_modified(modified));
        Ok(())
    }
}

impl OpenHolder {
    async fn open(id: &str, context: &Context) -> Result<Self, Failure> {
        let reader = Arc::new(VideoReader::new(
            context.load_manifest(id).await?,
            context.connection.stale.value,
        ));
        let original = find_track(&reader.manifest(), ORIGINAL_TRACK)?.clone();
        let ranges = RangeWriter::open(&reader, &original, context).await?;

        Ok(Self { id: id.to_owned(), reader, original, ranges })
    }
}
