//! [`SearchService`]: its engine, the state of its index, and its metrics.

use std::{
    sync::{
        Arc, Mutex,
        atomic::{AtomicU64, Ordering::Relaxed},
    },
    time::Instant,
};

use tokio::sync::Semaphore;
use vs_core::{
    error::{ErrorCode, Failure},
    sync::lock,
};
use vs_wire::v1::{self, IndexState};
use vsd_base::{
    boxed,
    call::Call,
    config::Config,
    metrics::{Histogram, Metrics, Value},
    supervisor::TaskEnd,
};
use vsd_core_engine::storage::cipher::StorageKey;
use vsd_core_state::meta::{EventsCommand, table::Role};
use vsd_library::{Library, videos::reader::NodeReader};
use vsd_meta::Meta;

use crate::{
    engine::{Engine, INDEX_FORMAT, Origin},
    frames::index::FrameIndex,
    indexer::Indexer,
    opensearch::index::OpenSearchEngine,
    sqlite::files::SqliteEngine,
};

/// Further searches wait. Each may hold a thread and a connection.
const SEARCHES_AT_ONCE: usize = 8;
const DURATION_BOUNDS_S: [f64; 8] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1.0, 5.0];

#[derive(Debug)]
pub struct SearchService {
    pub meta: Meta,
    pub library: Library,
    /// `None` on a node that keeps no index.
    pub(crate) indexer: Option<Indexer>,
    pub(crate) frames: FrameIndex,
    pub(crate) slots: Semaphore,
    /// When a search last found the engine away.
    pub(crate) engine_failed_at: Mutex<Option<Instant>>,
    pub(crate) durations: Mutex<Histogram>,
    pub(crate) fallbacks: AtomicU64,
}

impl SearchService {
    /// Rewrites this node's index without the words of purged videos. It fails until the index has all events up to this one.
    #[boxed]
    pub async fn erase_purged(&self, last_event: u64) -> Result<(), Failure> {
        self.frames.delete_purged().await;

        let Some(indexer) = self.indexer.as_ref().filter(|indexer| !indexer.engine.is_shared())
        else {
            return Ok(());
        };
        match indexer.engine.checkpoint().await? {
            Some(checkpoint) if checkpoint.position.id >= last_event => {
                indexer.engine.erase_removed().await
            }
            _ => Err(Failure::new(ErrorCode::Busy, "the search index is not up to date")),
        }
    }

    pub fn new(
        config: &Config,
        meta: &Meta,
        library: &Library,
        reader: &Arc<NodeReader>,
        key: Option<&StorageKey>,
    ) -> Result<Self, Failure> {
        let origin = Origin {
            format: INDEX_FORMAT,
            cluster: meta.cluster_id(),
            incarnation: meta.incarnation(),
            has_subtitles: config.search.subtitles,
        };
        let indexer = engine_of(config, meta)?.map(|engine| Indexer {
            meta: meta.clone(),
            library: library.clone(),
            reader: reader.clone(),
            engine,
            origin,
            failure: Mutex::default(),
        });

        Ok(Self {
            meta: meta.clone(),
            library: library.clone(),
            indexer,
            frames: FrameIndex::new(config, meta, library, reader, key),
            slots: Semaphore::new(SEARCHES_AT_ONCE),
            engine_failed_at: Mutex::default(),
            durations: Histogram::new(&DURATION_BOUNDS_S).into(),
            fallbacks: AtomicU64::default(),
        })
    }

    /// Keeps the index current, for ever.
    #[boxed]
    pub async fn keep_indexing(self: Arc<Self>) -> TaskEnd {
        let Some(indexer) = &self.indexer else { return TaskEnd::Disabled };
        indexer.run().await;
        TaskEnd::Unexpected
    }

    /// Makes the fingerprints and the vectors of new videos, for ever.
    #[boxed]
    pub async fn keep_sampling(self: Arc<Self>) {
        self.frames.keep_sampling().await;
    }

    /// Deletes the fingerprints and the vectors of purged videos, for ever.
    #[boxed]
    pub async fn keep_tidying(self: Arc<Self>) {
        self.frames.keep_tidying().await;
    }

    /// Whether [`Self::find`] can search what is seen.
    pub fn has_vision(&self) -> bool {
        self.frames.has_vision()
    }

    /// The request is an event, so it also reaches the nodes that are down now.
    #[boxed]
    pub(crate) async fn rebuild(
        &self,
        call: &Call,
        dry_run: bool,
    ) -> Result<v1::RebuildIndexResponse, Failure> {
        if !dry_run {
            call.audit("search index");
        }
        let state = self.meta.change(call, EventsCommand::SearchRebuild, dry_run).await?;
        Ok(v1::RebuildIndexResponse { position: state.view().journal_bounds()?.last.id })
    }

    /// The index that this node searches.
    #[boxed]
    pub async fn index(&self) -> v1::SearchIndex {
        let mut index = v1::SearchIndex { node: self.meta.node().0, ..Default::default() };
        let Some(indexer) = &self.indexer else { return index };

        index.engine = indexer.engine.name().to_owned();
        let inspected = self.inspect(indexer, &mut index).await;
        if let Some(failure) = inspected.err().or_else(|| lock(&indexer.failure).clone()) {
            index.set_state(IndexState::Failing);
            index.error = failure.to_string();
        }
        index
    }

    async fn inspect(&self, indexer: &Indexer, index: &mut v1::SearchIndex) -> Result<(), Failure> {
        let checkpoint = indexer.engine.checkpoint().await?;
        let Some(checkpoint) = checkpoint.filter(|it| it.origin == indexer.origin) else {
            index.set_state(IndexState::Building);
            return Ok(());
        };

        let size = indexer.engine.size().await?;
        index.set_state(IndexState::Ready);
        index.position = checkpoint.position.id;
        index.lag =
            checkpoint.position.events_until(self.meta.local().view().journal_bounds()?.last);
        index.videos = size.videos;
        index.incomplete = size.incomplete;
        index.bytes = size.bytes;
        Ok(())
    }

    pub fn metrics(&self, index: &v1::SearchIndex, to: &mut Metrics) {
        let durations = Value::Histogram(lock(&self.durations).clone());
        to.push("search_duration_seconds", "How long searches took.", Vec::new(), durations);
        to.total(
            "search_fallbacks_total",
            "Searches without the index.",
            self.fallbacks.load(Relaxed),
        );
        if index.state() == IndexState::Off {
            return;
        }

        let is_ready = index.state() == IndexState::Ready;
        to.total("search_index_ready", "1 while the index is in use and updated.", is_ready.into());
        to.total("search_index_bytes", "Size of the index.", index.bytes);
        to.total("search_index_videos", "Videos in the index.", index.videos);
        to.total("search_index_lag_events", "Events not yet indexed.", index.lag);
    }
}

fn engine_of(config: &Config, meta: &Meta) -> Result<Option<Box<dyn Engine>>, Failure> {
    let data_dir = &config.node.data_dir;
    let is_asked =
        config.node.roles.iter().any(|role| matches!(role, Role::Gateway | Role::Metadata));
    if config.search.url.is_empty() && is_asked {
        return Ok(Some(Box::new(SqliteEngine::new(data_dir))));
    }

    if let Err(failure) = SqliteEngine::remove_files(data_dir) {
        tracing::warn!(%failure, "cannot delete a search index that is no longer used");
    }
    if config.search.url.is_empty() {
        return Ok(None);
    }
    let engine = OpenSearchEngine::new(&config.search, meta.cluster_id()).map_err(|failure| {
        Failure::new(ErrorCode::Config, "cannot use search.password_file or search.ca_file")
            .because(failure)
    })?;
    Ok(Some(Box::new(engine)))
}
