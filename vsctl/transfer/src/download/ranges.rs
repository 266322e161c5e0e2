//! Writes ranges of an original to files of their own.

use std::{io::Write, path::Path, sync::Arc};

use bytes::Bytes;
use futures::{FutureExt, StreamExt, TryStreamExt, future, stream};
use vs_client::{connect::chunk::ChunkClient, read::reader::VideoReader};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hasher,
    manifest::Track,
    read::chunk_list::{ChunkList, ListedChunk},
};
use vs_export::written_files::{create_beside, file_error, publish};
use vs_library::kept::Extent;
use vsctl_base::context::Context;

use super::fetch::{FETCHES, spawn_fetch};

#[derive(Debug)]
pub(super) struct RangeWriter {
    reader: Arc<VideoReader>,
    client: ChunkClient,
    list: ChunkList,
    /// The chunk that was fetched last, by its offset. The next file usually begins in it.
    last: Option<(u64, Bytes)>,
}

impl RangeWriter {
    pub(super) async fn open(
        reader: &Arc<VideoReader>,
        track: &Track,
        context: &Context,
    ) -> Result<Self, Failure> {
        let mut list = ChunkList::default();
        for no in 0..u32::try_from(track.parts.len()).unwrap_or(u32::MAX) {
            list.push(reader.part(&track.name, no).await?);
        }

        Ok(Self { reader: reader.clone(), client: context.chunks().clone(), list, last: None })
    }

    /// Creates a file, which gets its name once it is verified and durable.
    pub(super) async fn write(
        &mut self,
        extent: Extent,
        dest: &Path,
        modified_ms: u64,
    ) -> Result<(), Failure> {
        let mut file = create_beside(dest)?;
        self.copy(extent, &mut file, dest).await?;
        publish(file, dest, modified_ms)
    }

    /// Writes a range, and fails afterwards if it does not have its hash. `dest` names the sink in a failure.
    pub(super) async fn copy(
        &mut self,
        extent: Extent,
        sink: &mut (dyn Write + Send),
        dest: &Path,
    ) -> Result<(), Failure> {
        let range = extent.range();
        let last = self.last.clone();
        let fetch = |listed: &ListedChunk| match &last {
            Some((offset, bytes)) if *offset == listed.bytes.start => {
                future::ok(bytes.clone()).left_future()
            }
            _ => spawn_fetch(&self.reader, &self.client, listed.part.clone(), listed.chunk)
                .right_future(),
        };

        let mut hasher = Hasher::default();
        let wanted = &self.list.chunks()[self.list.covering(&range)];
        let mut fetched = stream::iter(wanted).map(fetch).buffered(FETCHES);

        for listed in wanted {
            let Some(bytes) = fetched.try_next().await? else { break };
            let part = bytes.get(listed.overlap(&range)).unwrap_or_default();
            hasher.update(part);
            sink.write_all(part).map_err(|error| file_error(dest, "write", &error))?;
            self.last = Some((listed.bytes.start, bytes));
        }

        if hasher.finish() != extent.sha256 {
            return Err(Failure::new(
                ErrorCode::Integrity,
                "the library has other bytes than were uploaded",
            ));
        }
        sink.flush().map_err(|error| file_error(dest, "write", &error))
    }
}
