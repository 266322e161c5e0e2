//! The items of one take, from one writer to any number of readers on this node.

use std::{
    sync::{Arc, Mutex},
    vec,
};

use tokio::sync::broadcast;
use tokio_util::{sync::CancellationToken, task::AbortOnDropHandle};
use vs_core::sync::lock;
use vsd_core_media::live::item::{Item, Opening, Unit};

/// How many items a reader may be behind, which is about 40 s. One that is further behind is cut
/// off.
const UNREAD_ITEMS_MAX: usize = 4_096;

#[derive(Debug)]
pub(crate) struct Feed {
    shared: Arc<Shared>,
    /// The task of a relay or a conversion, which ends with the last reader.
    _producer: Option<AbortOnDropHandle<()>>,
}

#[derive(Debug, Default)]
struct Shared {
    /// What readers begin with and follow. It is `None` before the feed is opened, and after it has
    /// ended.
    open: Mutex<Option<OpenFeed>>,
    has_begun: CancellationToken,
}

#[derive(Debug)]
struct OpenFeed {
    opening: Opening,
    /// The items of the segment before the current one. A new reader begins with both, so that it
    /// need not wait for a keyframe.
    previous_segment: Vec<Item>,
    current_segment: Vec<Item>,
    readers: broadcast::Sender<Item>,
}

/// The one writer of a feed. The feed ends when this is dropped.
#[derive(Debug)]
pub(crate) struct FeedWriter(Arc<Shared>);

#[derive(Debug)]
pub(crate) struct FeedReader {
    pub(crate) opening: Opening,
    backlog: vec::IntoIter<Item>,
    later: broadcast::Receiver<Item>,
    _feed: Arc<Feed>,
}

impl Feed {
    pub(crate) fn new() -> (Arc<Self>, FeedWriter) {
        let shared = Arc::<Shared>::default();
        (Arc::new(Self { shared: shared.clone(), _producer: None }), FeedWriter(shared))
    }

    pub(crate) fn produced_by<F: Future<Output = ()> + Send + 'static>(
        produce: impl FnOnce(FeedWriter) -> F,
    ) -> Arc<Self> {
        let shared = Arc::<Shared>::default();
        let producer = tokio::spawn(produce(FeedWriter(shared.clone())));
        Arc::new(Self { shared, _producer: Some(AbortOnDropHandle::new(producer)) })
    }

    pub(crate) fn has_ended(&self) -> bool {
        self.shared.has_begun.is_cancelled() && lock(&self.shared.open).is_none()
    }

    /// A new reader, as soon as the feed is opened. It is `None` if the feed has ended.
    pub(crate) async fn read(self: Arc<Self>) -> Option<FeedReader> {
        self.shared.has_begun.cancelled().await;

        lock(&self.shared.open).as_ref().map(|open| FeedReader {
            opening: open.opening.clone(),
            backlog: [&open.previous_segment[..], &open.current_segment].concat().into_iter(),
            later: open.readers.subscribe(),
            _feed: self.clone(),
        })
    }
}

impl FeedWriter {
    pub(crate) fn open(&self, opening: Opening) {
        let readers = broadcast::Sender::new(UNREAD_ITEMS_MAX);
        *lock(&self.0.open) = Some(OpenFeed {
            opening,
            previous_segment: Vec::new(),
            current_segment: Vec::new(),
            readers,
        });
        self.0.has_begun.cancel();
    }

    pub(crate) fn push(&self, item: Item) {
        let mut open = lock(&self.0.open);
        let Some(open) = open.as_mut() else { return };
        open.current_segment.push(item.clone());

        match &item {
            Item::Frame(frame) if !frame.is_audio() => {
                open.opening.now_us = open.opening.now_us.max(frame.time_us)
            }
            Item::Cut { ends: Unit::Segment, .. } => {
                open.opening.sequence += u64::from(!open.previous_segment.is_empty());
                open.previous_segment = std::mem::take(&mut open.current_segment);
            }
            _ => {}
        }

        // There may be no reader.
        let _ = open.readers.send(item);
    }
}

impl Drop for FeedWriter {
    fn drop(&mut self) {
        *lock(&self.0.open) = None;
        self.0.has_begun.cancel();
    }
}

impl FeedReader {
    /// The next item. It is `None` at the end, and if the reader has fallen behind. Cancel-safe.
    pub(crate) async fn next(&mut self) -> Option<Item> {
        match self.backlog.next() {
            Some(item) => Some(item),
            None => self.later.recv().await.ok(),
        }
    }
}
