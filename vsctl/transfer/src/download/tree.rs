//! Lists the uploaded files of a library, and fetches them.

use std::{
    fs::File,
    path::Path,
    sync::Arc,
    time::{Duration, UNIX_EPOCH},
};

use futures::TryStreamExt;
use vs_client::{cli::failure_from_chain, read::reader::VideoReader};
use vs_core::{
    error::Failure,
    manifest::{ORIGINAL_TRACK, Track},
};
use vs_export::tree_folder::MissingFile;
use vs_library::{file_names::NAME_BYTES_MAX, kept::Extent};
use vs_wire::{failure_from_status, v1};
use vsctl_base::{context::Context, text::short_id};

use super::{
    file::{Verification, WriteMode},
    ranges::RangeWriter,
    source::{Source, find_track},
};

/// A whole original of this size shows its progress, and can be resumed.
const LARGE_BYTES: u64 = 16 << 20;

/// Lists the files below a folder, or with `words` those whose names have them. Those of one video or pack follow each other.
pub async fn list_files(
    folder: &str,
    words: &[String],
    context: &Context,
) -> Result<v1::StoredFiles, Failure> {
    let client = context.node_client().await?;
    let request = v1::ListFilesRequest { folder: folder.to_owned(), words: words.to_vec() };
    let mut pages = context.call_node("ListFiles", client.files().list_files(request)).await?;

    let mut all = v1::StoredFiles { folder: folder.to_owned(), ..Default::default() };
    while let Some(page) = pages.try_next().await.map_err(|status| failure_from_status(&status))? {
        if page.gaps.is_some() {
            all.gaps = page.gaps;
            all.folder = page.folder;
        }
        all.files.extend(page.files);
        all.others.extend(page.others);
        all.left_out.extend(page.left_out);
        all.without_original.extend(page.without_original);
    }
    Ok(all)
}

/// Fetches files from the originals of their videos and packs.
#[derive(Debug)]
pub struct FileFetcher<'a> {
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

impl<'a> FileFetcher<'a> {
    pub fn new(verification: Verification, context: &'a Context) -> Self {
        Self { verification, context, holder: None }
    }

    /// Writes a file from the holder with this id.
    pub async fn fetch(&mut self, holder: &str, file: MissingFile) -> Result<(), Failure> {
        Box::pin(self.write_new(holder, file.extent, &file.path, file.modified_ms)).await?;
        file.finish()
    }

    pub async fn to_stdout(&mut self, holder: &str, extent: Extent) -> Result<(), Failure> {
        let ranges = &mut self.open(holder).await?.ranges;
        ranges.copy(extent, &mut std::io::stdout(), Path::new("standard output")).await
    }

    async fn open(&mut self, id: &str) -> Result<&mut OpenHolder, Failure> {
        let holder = match self.holder.take() {
            Some(holder) if holder.id == id => holder,
            _ => OpenHolder::open(id, self.context).await?,
        };
        Ok(self.holder.insert(holder))
    }

    async fn write_new(
        &mut self,
        holder: &str,
        extent: Extent,
        dest: &Path,
        modified_ms: u64,
    ) -> Result<(), Failure> {
        let Self { verification, context, .. } = *self;
        let holder = self.open(holder).await?;

        // A long name leaves no room for the suffix of a resumable file.
        let has_long_name = dest.file_name().is_some_and(|name| name.len() > NAME_BYTES_MAX);
        if extent.sha256 != holder.original.sha256 || extent.bytes < LARGE_BYTES || has_long_name {
            return holder.ranges.write(extent, dest, modified_ms).await;
        }

        let part_suffix = &format!(".{}.part", short_id(&holder.id));
        let mode = WriteMode { part_suffix, resume: true, force: false, verification };
        let source = Source::Stored(holder.original.clone());
        let written = source.to_file(&holder.reader, dest, mode, context).await;
        written.map_err(|error| failure_from_chain(error.chain()))?;

        // Some network shares refuse to set the time, which is no reason to fail.
        let modified = UNIX_EPOCH + Duration::from_millis(modified_ms);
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
