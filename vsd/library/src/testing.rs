//! A library of one real node, for the tests of this crate and of those above it.

use std::{
    ops::Deref,
    sync::{
        Arc,
        atomic::{AtomicU8, Ordering},
    },
    time::Duration,
};

use vs_client::connect::chunk::ChunkClient;
use vs_core::id::VideoId;
use vsd_base::boxed;
use vsd_cluster::{testing::TempNode, tier::reader::TierReader};
use vsd_core_state::{meta::UploadBegin, testing as fixture};

use crate::videos::{reader::NodeReader, service::Library};

const CACHE_BYTES: u64 = 16 << 20;

/// An empty library in a temporary folder. It can be used as a [`Library`].
#[derive(Debug)]
pub struct TempLibrary {
    library: Library,
    pub reader: Arc<NodeReader>,
    videos_added: AtomicU8,
    pub node: TempNode,
}

impl TempLibrary {
    #[boxed]
    pub async fn new() -> Self {
        let node = TempNode::new().await;
        let library = Library::start(node.meta.clone(), node.host.clone(), &node.config.node);

        let tiers = TierReader::new(&node.config, node.host.clone(), None);
        let chunks = ChunkClient::new(node.meta.connector());
        let reader = Arc::new(NodeReader::new(node.store.clone(), tiers, chunks, CACHE_BYTES));
        Self { library, reader, videos_added: AtomicU8::new(0), node }
    }

    /// Lists a video with this title.
    pub async fn add_video(&self, title: &str) -> VideoId {
        self.add_video_with(|upload| title.clone_into(&mut upload.title)).await
    }

    /// Lists a video, whose details `describe` sets. It has an original and the track `v0` in the
    /// metadata, but no node has their chunks. A library takes 255 such videos.
    pub async fn add_video_with(&self, describe: impl FnOnce(&mut UploadBegin)) -> VideoId {
        self.add_video_lasting(Duration::from_micros(1), describe).await
    }

    /// Adds a video like [`Self::add_video_with`], with the given duration.
    pub async fn add_video_lasting(
        &self,
        duration: Duration,
        describe: impl FnOnce(&mut UploadBegin),
    ) -> VideoId {
        let number = self.videos_added.fetch_add(1, Ordering::Relaxed) + 1;
        let mut upload = fixture::begin(number);
        describe(&mut upload);

        let video = upload.video;
        self.node.commit_upload(number, upload, duration).await;
        video
    }
}

impl Deref for TempLibrary {
    type Target = Library;

    fn deref(&self) -> &Library {
        &self.library
    }
}
