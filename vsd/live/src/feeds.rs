//! Finds the feed that a viewer needs, or starts what makes it. All viewers on a node share it.

use std::{
    sync::{Arc, Weak},
    time::Duration,
};

use tokio::time::sleep;
use vs_core::{id::VideoId, sync::lock};
use vsd_core_state::meta::table::streams::{Publisher, StreamRecord};

use crate::{
    feed::{Feed, FeedReader, FeedWriter},
    hub::{Hub, POLL_INTERVAL, Quality, Variant},
    relay, variants,
};

/// How long it takes until an ffmpeg that has failed is started again.
const CONVERSION_PAUSE: Duration = Duration::from_secs(3);

impl Hub {
    /// Waits for a take, and reads it. `None` once the stream has ended.
    pub(crate) async fn next_take(
        self: &Arc<Self>,
        video: VideoId,
        variant: Variant,
    ) -> Option<FeedReader> {
        loop {
            let stream = self.stream(video).ok().filter(StreamRecord::is_open)?;
            if let Some(publisher) = stream.publisher
                && let Some(feed) = self.feed(video, publisher, variant)
                && let Some(reader) = feed.read().await
            {
                return Some(reader);
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Finds or starts a feed of a take. It is `None` if this node should have the publisher, and
    /// has not.
    pub(crate) fn feed(
        self: &Arc<Self>,
        video: VideoId,
        publisher: Publisher,
        variant: Variant,
    ) -> Option<Arc<Feed>> {
        let take = (video, publisher.ballot);
        let is_here = publisher.node == self.meta.node();

        // The lower quality is made once, where the stream arrives, so that all gateways have the same.
        let source = match variant {
            Variant { is_for_webrtc: true, quality } => {
                Some(self.feed(video, publisher, quality.into())?)
            }
            _ if !is_here => None,
            Variant { quality: Quality::Low, .. } => {
                Some(self.feed(video, publisher, Quality::Source.into())?)
            }
            _ => return lock(&self.ingests).get(&take).map(|ingest| ingest.feed.clone()),
        };

        let mut feeds = lock(&self.feeds);
        feeds.retain(|_, feed| feed.upgrade().is_some_and(|feed| !feed.has_ended()));
        if let Some(running) = feeds.get(&(take, variant)).and_then(Weak::upgrade) {
            return Some(running);
        }

        let hub = self.clone();
        let feed = match source {
            Some(source) => Feed::produced_by(|writer| hub.convert(video, variant, source, writer)),
            None => Feed::produced_by(|writer| async move {
                if let Err(failure) =
                    relay::receive(&hub, video, publisher, variant.quality, &writer).await
                {
                    tracing::debug!(%video, %failure, "cannot relay a stream");
                }
            }),
        };
        feeds.insert((take, variant), Arc::downgrade(&feed));
        Some(feed)
    }

    async fn convert(
        self: Arc<Self>,
        video: VideoId,
        variant: Variant,
        source: Arc<Feed>,
        writer: FeedWriter,
    ) {
        let Some(source) = source.read().await else { return };
        let made = if variant.is_for_webrtc {
            variants::make_for_webrtc(&self.ffmpeg, source, &writer).await
        } else {
            variants::make_low(&self.ffmpeg, source, &writer).await
        };

        if let Err(failure) = made {
            tracing::warn!(%video, %failure, "cannot convert a stream for its viewers; will retry");
            sleep(CONVERSION_PAUSE).await;
        }
    }
}
