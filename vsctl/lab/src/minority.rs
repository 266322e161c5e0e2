//! Probes a node that is cut off from the majority: what it must still do, and what it must refuse
//! (AVL-1).

use std::time::Duration;

use vs_client::{
    connect::{
        Client, Connector,
        channel::call,
        chunk::{ChunkClient, ChunkError},
    },
    read::video::VideoManifest,
};
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;

use crate::{cluster::Member, verdict::MinorityProbe};

/// By then a node without a majority has reported that.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(8);
const STALL_TIMEOUT: Duration = Duration::from_secs(3);

/// Reads a video and a chunk from the node, and tries to change the video.
pub(crate) async fn probe_minority(
    connector: &Connector,
    member: &Member,
    video: &str,
) -> MinorityProbe {
    let mut probe = MinorityProbe { node: member.id.to_string(), ..MinorityProbe::default() };
    let client = match Client::connect(
        connector,
        std::slice::from_ref(&member.addr),
        ANSWER_TIMEOUT,
    )
    .await
    {
        Ok(client) => client,
        Err(failure) => {
            probe.errors.push(failure.to_string());
            return probe;
        }
    };

    match VideoManifest::load(&client, video, true, ANSWER_TIMEOUT).await {
        Ok(manifest) => {
            probe.reads_stale = true;
            match probe_chunk(connector, member, &manifest).await {
                Ok(serves_chunks) => probe.serves_chunks = serves_chunks,
                Err(failure) => {
                    probe.serves_chunks = Some(false);
                    probe.errors.push(failure.to_string());
                }
            }
        }
        Err(failure) => probe.errors.push(failure.to_string()),
    }

    match write(&client, video).await {
        Ok(()) => probe.errors.push("accepted a write".to_owned()),
        Err(failure) if failure.code == ErrorCode::NoQuorum => probe.refuses_writes = true,
        Err(failure) => probe.errors.push(failure.to_string()),
    }
    probe
}

/// Whether the node serves a chunk that should be there. None when it has no chunk of this video.
async fn probe_chunk(
    connector: &Connector,
    member: &Member,
    manifest: &VideoManifest,
) -> Result<Option<bool>, Failure> {
    let chunks = ChunkClient::new(connector);
    // A derived original is rebuilt from chunks that may be on the other side of the cut.
    for track in manifest.stored_tracks().filter(|track| !track.parts.is_empty()) {
        let part = manifest.part(track, 0).await?;
        for chunk in part.chunks() {
            // The first holder is certain to have it.
            if manifest.holders(&part, chunk).iter().take(1).any(|holder| *holder == member.id) {
                let read = chunks
                    .get(&member.addr, manifest.asset, chunk.hash, STALL_TIMEOUT, |_, _| ())
                    .await;
                return match read {
                    Ok(_) => Ok(Some(true)),
                    Err(ChunkError::Absent { .. }) => Ok(None),
                    Err(error) => Err(Failure::new(ErrorCode::Unreachable, error.to_string())),
                };
            }
        }
    }
    Ok(None)
}

async fn write(client: &Client, video: &str) -> Result<(), Failure> {
    let request = v1::EditVideoRequest {
        video: video.to_owned(),
        set_tags: vec![v1::Tag { key: "cut-off".to_owned(), value: String::new() }],
        ..v1::EditVideoRequest::default()
    };
    call(ANSWER_TIMEOUT, client.meta().edit_video(request)).await.map(drop)
}
