//! [`FrameIndex`]: answers which assets are copies, and which show something, on whichever node it is asked.

use std::{
    collections::BTreeMap,
    path::PathBuf,
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use tokio::task::block_in_place;
use vs_client::connect::{Client, channel::call};
use vs_core::{
    error::{ErrorCode, Failure},
    id::{AssetId, NodeId},
    sync::lock,
};
use vs_wire::v1;
use vsd_base::config::{Config, MediaConfig};
use vsd_core_engine::storage::cipher::StorageKey;
use vsd_core_frames::vectors::Vector;
use vsd_core_state::meta::table::Role;
use vsd_library::{
    Library,
    frames::{
        sampler::Sampler,
        vision::{HOW_TO_GET_VISION, Model, Vision, VisionInput},
    },
    videos::reader::NodeReader,
};
use vsd_meta::Meta;

use super::{
    fingerprints::Fingerprints,
    pictures::{Picture, Pictures, pictures_in},
    vectors::Vectors,
};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(2);
/// The first answer has to wait until the model and the files are read.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(120);

/// What is made of the frames of a video.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Product {
    Fingerprint,
    Vectors,
}

/// A product that could not be made.
#[derive(Clone, Copy, Debug)]
pub(super) struct FailedAttempt {
    pub(super) picture_version: u64,
    /// `None` if the video itself is the cause. It is then tried again only after a restart.
    pub(super) retry_at: Option<Instant>,
}

#[derive(Debug)]
pub(crate) struct FrameIndex {
    pub(super) meta: Meta,
    pub(super) library: Library,
    pub(super) reader: Arc<NodeReader>,
    pub(super) data_dir: PathBuf,
    pub(super) limits: MediaConfig,
    pub(super) sampler: Sampler,

    pub(super) fingerprints: Mutex<Fingerprints>,
    pub(super) vectors: Mutex<Vectors>,
    pub(super) failed: Mutex<BTreeMap<(AssetId, Product), FailedAttempt>>,
    /// The model that the program has last described.
    pub(super) model: Mutex<Option<Model>>,
    /// The program that encodes queries.
    pub(super) queries: Arc<tokio::sync::Mutex<Option<Vision>>>,
    /// When pictures were last searched, unless all has been unloaded since.
    pub(super) searched_at: Mutex<Option<Instant>>,
}

impl FrameIndex {
    pub(crate) fn new(
        config: &Config,
        meta: &Meta,
        library: &Library,
        reader: &Arc<NodeReader>,
        key: Option<&StorageKey>,
    ) -> Self {
        let data_dir = &config.node.data_dir;
        Self {
            meta: meta.clone(),
            library: library.clone(),
            reader: reader.clone(),
            data_dir: data_dir.clone(),
            limits: config.media.clone(),
            sampler: Sampler::new(&config.media),
            fingerprints: Fingerprints::open(data_dir, key).into(),
            vectors: Vectors::open(data_dir, key).into(),
            failed: Mutex::default(),
            model: Mutex::default(),
            queries: Arc::default(),
            searched_at: Mutex::default(),
        }
    }

    /// The worker with the lowest id. One that is down keeps the job, since another would have to begin again.
    pub(super) fn keeper(&self) -> Option<v1::NodeInfo> {
        let nodes = self.meta.cluster_state().nodes.into_iter();
        nodes
            .filter(|node| node.has_role(Role::Worker) && !node.is_removed())
            .min_by_key(|it| it.id)
    }

    /// Whether pictures can be searched.
    pub(crate) fn has_vision(&self) -> bool {
        self.keeper().and_then(|node| node.report).is_some_and(|report| report.has_vision)
    }

    /// The keeper, unless that is this node.
    fn other_keeper(&self) -> Result<Option<v1::NodeInfo>, Failure> {
        let keeper = self.keeper().ok_or_else(|| {
            Failure::new(ErrorCode::Conflict, "no node has the role `worker`")
                .because("a worker looks at the frames of the videos")
        })?;
        Ok((keeper.id != self.meta.node().0).then_some(keeper))
    }

    pub(crate) async fn copy_pairs(&self) -> Result<v1::CopyPairs, Failure> {
        let Some(keeper) = self.other_keeper()? else { return self.own_copy_pairs().await };
        let asked = async {
            let mut search = self.connect(&keeper).await?.search();
            call(ANSWER_TIMEOUT, search.get_copy_pairs(v1::GetCopyPairsRequest {})).await
        };
        asked.await.map_err(|failure| blame(&keeper, failure))
    }

    pub(crate) async fn seen_assets(&self, text: String) -> Result<v1::SeenAssets, Failure> {
        let Some(keeper) = self.other_keeper()? else { return self.own_seen_assets(&text).await };
        let asked = async {
            let mut search = self.connect(&keeper).await?.search();
            call(ANSWER_TIMEOUT, search.get_seen_assets(v1::GetSeenAssetsRequest { text })).await
        };
        asked.await.map_err(|failure| blame(&keeper, failure))
    }

    async fn connect(&self, keeper: &v1::NodeInfo) -> Result<Client, Failure> {
        let addrs = std::slice::from_ref(&keeper.addr);
        Client::connect(self.meta.connector(), addrs, CONNECT_TIMEOUT).await
    }

    /// Lists the pairs among this node's fingerprints. It asks no other node, so two cannot wait for each other.
    pub(crate) async fn own_copy_pairs(&self) -> Result<v1::CopyPairs, Failure> {
        let pictures = self.current_pictures().await?;
        block_in_place(|| {
            let mut fingerprints = lock(&self.fingerprints);
            fingerprints.load(&pictures);

            let unsampled =
                self.unsampled(&pictures, Product::Fingerprint, |id, _| fingerprints.has(id));
            Ok(v1::CopyPairs { pairs: fingerprints.pairs(), unsampled: Some(unsampled) })
        })
    }

    /// Searches this node's vectors.
    pub(crate) async fn own_seen_assets(&self, text: &str) -> Result<v1::SeenAssets, Failure> {
        *lock(&self.searched_at) = Some(Instant::now());
        let (model, query) = self.encode_query(text).await?;
        let pictures = self.current_pictures().await?;

        block_in_place(|| {
            let mut vectors = lock(&self.vectors);
            let assets = vectors.search(&pictures, &model, &query);

            let has = |id, picture: &Picture| vectors.has(id, picture.version, &model);
            let unsampled = self.unsampled(&pictures, Product::Vectors, has);
            Ok(v1::SeenAssets { assets, unsampled: Some(unsampled) })
        })
    }

    /// An upload that the asking node knows of must count as pending, so this node catches up first.
    async fn current_pictures(&self) -> Result<Pictures, Failure> {
        self.meta.freshest().await;
        self.pictures().await
    }

    pub(super) async fn pictures(&self) -> Result<Pictures, Failure> {
        let (_, catalog) = self.meta.catalog().await?;
        Ok(block_in_place(|| pictures_in(&catalog)))
    }

    async fn encode_query(&self, text: &str) -> Result<(Model, Vector), Failure> {
        if !Vision::is_installed() {
            let why = format!("vsd-vision is not installed on {}", self.meta.node());
            let failure = Failure::new(ErrorCode::Conflict, "cannot search what is seen");
            return Err(failure.because(why).hint(HOW_TO_GET_VISION));
        }

        let mut slot = self.queries.clone().lock_owned().await;
        let is_current = |it: &Vision| lock(&self.model).as_ref() == Some(&it.model);
        let mut vision = match slot.take().filter(is_current) {
            Some(vision) => vision,
            None => self.start_vision(VisionInput::Queries).await?,
        };

        // The exchange goes on if its caller gives up, so that the model stays loaded and answers the right query next.
        let line = Vec::from_iter(text.split_whitespace()).join(" ") + "\n";
        let exchange = tokio::spawn(async move {
            let vector = vision.encode(line.as_bytes()).await?;
            Ok((slot.insert(vision).model.clone(), vector))
        });
        exchange.await.map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot encode the query").because(error)
        })?
    }

    pub(super) async fn start_vision(&self, input: VisionInput) -> Result<Vision, Failure> {
        let vision = Vision::start(&self.limits, input).await?;
        *lock(&self.model) = Some(vision.model.clone());
        Ok(vision)
    }

    /// Lists the assets that are not in the trash and do not have a product.
    fn unsampled(
        &self,
        pictures: &Pictures,
        product: Product,
        mut has: impl FnMut(AssetId, &Picture) -> bool,
    ) -> v1::Unsampled {
        let mut unsampled = v1::Unsampled::default();
        for (&id, picture) in pictures {
            if !picture.is_listed || has(id, picture) {
                continue;
            }
            if self.may_make(id, picture, product) {
                unsampled.pending.push(id.0);
            } else {
                unsampled.skipped.push(id.0);
            }
        }
        unsampled
    }

    pub(super) fn may_make(&self, id: AssetId, picture: &Picture, product: Product) -> bool {
        let has_failed = lock(&self.failed).get(&(id, product)).is_some_and(|attempt| {
            attempt.picture_version == picture.version
                && attempt.retry_at.is_none_or(|at| Instant::now() < at)
        });
        picture.is_listed && picture.is_on_nodes && !has_failed
    }
}

/// Names a keeper that does not answer. The client would otherwise try the other nodes, which all ask that one.
fn blame(keeper: &v1::NodeInfo, failure: Failure) -> Failure {
    if !matches!(failure.code, ErrorCode::Unreachable | ErrorCode::Timeout) {
        return failure;
    }
    Failure::new(ErrorCode::OtherServer, format!("cannot reach {}", NodeId(keeper.id)))
        .because("it keeps the fingerprints and the vectors")
        .hint("start it, or see `vsctl status`")
}
