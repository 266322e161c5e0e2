//! A library of one real node, for the tests of this crate and of those above it.

use std::{
    ops::Deref,
    sync::{
        Arc,
        atomic::{AtomicU8, Ordering},
    },
};

use vs_client::connect::chunk::ChunkClient;
use vs_core::{
    id::{Ballot, VideoId},
    manifest::ORIGINAL_TRACK,
};
use vsd_base::boxed;
use vsd_cluster::{testing::TempNode, tier::reader::TierReader};
use vsd_core_state::{
    meta::{Command, UploadBegin, table::Response},
    testing::{self as fixture, ORIGINAL_BYTES},
};
use vsd_meta::testing::propose_accepted;

use crate::library::{reader::NodeReader, service::Library};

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
        let library = Library::start(node.meta.clone(), node.host.clone());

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
        let number = self.videos_added.fetch_add(1, Ordering::Relaxed) + 1;
        let mut upload = fixture::begin(number);
        describe(&mut upload);

        let video = upload.video;
        self.commit_upload(number, upload).await;
        video
    }

    /// Proposes what an uploader would. `number` also stands for the content of the file.
    #[boxed]
    async fn commit_upload(&self, number: u8, begin: UploadBegin) {
        let meta = &self.node.meta;
        let upload = begin.upload;
        let opened = propose_accepted(meta, Command::UploadBegin(Box::new(begin))).await;
        let Response::Opened { asset, .. } = opened else { panic!("not opened: {opened:?}") };

        let ballot = Ballot(1);
        let sha256 = fixture::content_hash(number);
        let put = |track, index| fixture::put(asset, ballot, &fixture::part(track, index, number));
        for command in [
            Command::UploadReceived { upload, ballot, sha256, bytes: ORIGINAL_BYTES },
            put(ORIGINAL_TRACK, 0),
            put(ORIGINAL_TRACK, 1),
            fixture::original_stored(number, ballot, number),
            put("v0", 0),
            fixture::commit(number, vec![fixture::track("v0", ballot, 1, number)], ballot),
        ] {
            propose_accepted(meta, command).await;
        }
    }
}

impl Deref for TempLibrary {
    type Target = Library;

    fn deref(&self) -> &Library {
        &self.library
    }
}
