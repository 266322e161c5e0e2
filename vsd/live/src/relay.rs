//! Carries a feed from the node that receives a stream to one that has viewers.

use std::time::Duration;

use futures::{Stream, StreamExt, stream};
use tokio::time::timeout;
use vs_client::connect::channel::call;
use vs_core::{
    codec,
    error::{ErrorCode, Failure},
    id::VideoId,
};
use vs_wire::{failure_from_status, v1};
use vsd_core_state::meta::table::streams::{PUBLISHER_SILENCE_MS, Publisher};

use crate::{
    feed::{FeedReader, FeedWriter},
    hub::{Hub, POLL_INTERVAL, Quality},
};

pub(crate) fn send(reader: FeedReader) -> impl Stream<Item = v1::Relayed> + Send {
    let opening = codec::encode(&reader.opening);
    let items = stream::unfold(reader, |mut reader| async {
        Some((codec::encode(&reader.next().await?), reader))
    });
    stream::iter([opening]).chain(items).map(|encoded| v1::Relayed { encoded })
}

/// Writes the take of another node to `feed`. It returns when the take has ended, even if its node
/// never says so.
pub(crate) async fn receive(
    hub: &Hub,
    video: VideoId,
    publisher: Publisher,
    quality: Quality,
    feed: &FeedWriter,
) -> Result<(), Failure> {
    let replaced = async {
        while hub.stream(video).is_ok_and(|stream| stream.publisher == Some(publisher)) {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        // Its last frames may still be on their way.
        tokio::time::sleep(POLL_INTERVAL).await;
    };

    tokio::select! {
        copied = Box::pin(copy(hub, video, publisher, quality, feed)) => copied,
        () = replaced => Ok(()),
    }
}

async fn copy(
    hub: &Hub,
    video: VideoId,
    publisher: Publisher,
    quality: Quality,
    feed: &FeedWriter,
) -> Result<(), Failure> {
    let silence_max = Duration::from_millis(PUBLISHER_SILENCE_MS);
    let request = v1::RelayRequest {
        video: video.to_string(),
        ballot: publisher.ballot.0,
        low_quality: quality == Quality::Low,
    };
    let mut client = hub.connect_to(publisher.node).await?.live();
    let mut messages = call(2 * silence_max, client.relay(request)).await?;

    let unreadable =
        |error| Failure::new(ErrorCode::Internal, "a relayed frame is corrupt").because(error);
    let mut is_open = false;
    while let Ok(Some(message)) = timeout(silence_max, messages.next()).await {
        let v1::Relayed { encoded } = message.map_err(|status| failure_from_status(&status))?;
        if std::mem::replace(&mut is_open, true) {
            feed.push(codec::decode(&encoded).map_err(unreadable)?);
        } else {
            feed.open(codec::decode(&encoded).map_err(unreadable)?);
        }
    }
    Ok(())
}
