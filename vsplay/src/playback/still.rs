//! Saves a frame as a picture. The gateway makes it, since a terminal usually plays a small rendition.

use std::{
    fs::File,
    io::{ErrorKind, Write},
    time::Duration,
};

use vs_client::connect::{FailoverClient, chunk::ChunkClient};
use vs_core::{
    id::VideoId,
    unit::{format_hms, millis},
};

use super::{
    gateway::{PICTURE_TIMEOUT, find_gateway},
    outbox::Outbox,
    transfer::{EventSender, announce},
};

/// Returns at once. The outcome comes as a notice, and the exit waits for it.
pub(super) fn save(
    video: VideoId,
    position: Duration,
    cluster: FailoverClient,
    outbox: &Outbox,
    events: EventSender,
) {
    let at_exit = outbox.clone();
    outbox.send_slow(async move {
        let name = file_name(video, position);
        let text = match fetch(&cluster, video, position).await {
            Some(png) => match File::create_new(&name).and_then(|mut file| file.write_all(&png)) {
                Ok(()) => format!("saved {name}"),
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                    format!("{name} exists already")
                }
                Err(error) => format!("cannot save {name}: {error}"),
            },
            None => "cannot save a still: no gateway has made it; see `vsctl doctor`".to_owned(),
        };

        announce(&text, &events, &at_exit).await;
    });
}

async fn fetch(
    cluster: &FailoverClient,
    video: VideoId,
    position: Duration,
) -> Option<bytes::Bytes> {
    let gateway = find_gateway(cluster).await?;
    let path = format!("/videos/{video}/frame.png?at_ms={}", millis(position));
    ChunkClient::new(cluster.connector()).get_from_gateway(&gateway, &path, PICTURE_TIMEOUT).await
}

/// As in `vsplay-1a2b3c4d-00-01-02.040.png`. Some file systems allow no colons.
fn file_name(video: VideoId, position: Duration) -> String {
    let time = format_hms(position).replace(':', "-");
    format!("vsplay-{}-{time}.{:03}.png", video.short(), position.subsec_millis())
}
