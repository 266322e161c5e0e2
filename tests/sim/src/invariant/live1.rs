//! LIVE-1: a committed slice is on a write quorum. A recording has the beginning of each take, in
//! the order of their ballots, and all of a take that its node has recorded to the end.

use std::sync::Arc;

use bytes::Bytes;
use vs_core::{
    hash::Hash,
    id::{Ballot, VideoId},
    manifest::Part,
};
use vsd_core_cluster::cluster::MetaState;
use vsd_core_state::meta::StoredSlice;

use super::dur1;
use crate::{client::Client, reader::Consistency, replica::Replica, world::World};

const MARK: &str = "<picture>";
/// The network may lose requests also after the faults have ended.
const READ_ATTEMPTS: u64 = 3;

/// What a simulated picture consists of.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Picture {
    pub(crate) ballot: Ballot,
    /// The frame number, which starts at 0 in each take.
    pub(crate) number: u64,
}

impl Picture {
    pub(crate) fn to_bytes(self) -> Bytes {
        format!("{MARK}{} {} ", self.ballot.0, self.number).into()
    }

    fn all_in(track: &[u8]) -> Vec<Self> {
        let parse = |text: &str| {
            let mut numbers = text.split(' ').map_while(|word| word.parse().ok());
            Some(Self { ballot: Ballot(numbers.next()?), number: numbers.next()? })
        };
        String::from_utf8_lossy(track).split(MARK).skip(1).filter_map(parse).collect()
    }

    fn may_follow(self, before: Option<Self>) -> bool {
        match self.number.checked_sub(1) {
            Some(number) => before == Some(Self { number, ..self }),
            None => before.is_none_or(|before| before.ballot < self.ballot),
        }
    }
}

pub(crate) fn slice_committed(
    world: &Arc<World>,
    after: &Replica,
    video: VideoId,
    slice: &StoredSlice,
) {
    let state = after.snapshot();
    let Ok(Some(stream)) = state.view().stream(video) else { return };
    let Ok(Some(asset)) = state.view().asset(stream.asset) else { return };

    for (track, added) in asset.tracks.iter().zip(&slice.tracks) {
        let part = Part {
            segments: vec![added.segment.clone()],
            misplaced: added.misplaced.clone(),
            ..Part::empty(track, 0, 0)
        };
        dur1::part_named(world, after, asset.id, asset.version, &part.encode().0);
    }
}

/// Reads every stream that has ended, once the cluster has recovered.
pub(crate) async fn check_recordings(client: &Client) {
    let streams = client.world.log.truth().snapshot().view().streams(None).unwrap_or_default();

    for stream in streams.iter().filter(|stream| !stream.is_open()) {
        let violated = |what: &str| {
            client.world.violated("LIVE-1", format!("stream {} {what}", stream.video.short()))
        };
        let Some(pictures) = read_pictures(client, stream.video).await else {
            return violated("cannot be read, or does not match its hashes");
        };

        let mut before = None;
        if let Some(stray) =
            pictures.iter().find(|picture| !picture.may_follow(before.replace(**picture)))
        {
            violated(&format!("has {stray:?} out of order"));
        }
        for last in client.world.oracle.recorded_in(stream.video) {
            if !pictures.contains(&last) {
                violated(&format!("lacks {last:?}"));
            }
        }
    }
}

async fn read_pictures(client: &Client, video: VideoId) -> Option<Vec<Picture>> {
    for machine in (0..READ_ATTEMPTS).map(|attempt| client.choose(attempt)) {
        if let Some(Some(info)) = client.video_info(video, machine, Consistency::Linearizable).await
            && let Ok(tracks) = client.read_tracks(&info, machine).await
        {
            let hashes = tracks.iter().map(|(_, bytes)| Hash::of(bytes));
            let is_intact = hashes.eq(info.head.tracks.iter().map(|track| track.sha256));
            return is_intact
                .then(|| tracks.iter().flat_map(|(_, bytes)| Picture::all_in(bytes)).collect());
        }
    }
    None
}
