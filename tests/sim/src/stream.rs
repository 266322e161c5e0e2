//! Live streams: a publisher sends takes to one node after the other, which record them with the
//! daemon's code. It does not wait for a take to end, so an earlier one may still be running.

use std::{collections::BTreeMap, sync::Arc, time::Duration};

use bytes::Bytes;
use futures::{StreamExt, stream};
use uuid::Uuid;
use vs_core::{error::Failure, hash::Hash, id::VideoId};
use vsd_core_cluster::cluster::{MetaState, NodeHost};
use vsd_core_media::{
    frames::{Frame, FrameKind},
    live::{
        item::Unit,
        packager::Packager,
        recorder::{Recorder, Slice},
        sequencer::Sequencer,
    },
};
use vsd_core_state::{
    meta::{Command, NewStream, StreamCommand},
    stream_format::{AudioFormat, Format, VideoCodec, VideoFormat},
};

use crate::{client::Client, invariant::live1::Picture, node::Node, random::Stream, world::World};

const PICTURE_US: u64 = 500_000;
const SLICE_PAUSE: Duration = Duration::from_secs(2);
const TAKE_PAUSE_MAX: Duration = Duration::from_secs(30);
/// The share of streams that are ended explicitly. The rest end because their publisher does not come back.
const ENDED_PERMILLE: u64 = 600;

/// What one connection sends.
#[derive(Clone, Copy, Debug)]
struct SentTake {
    video: VideoId,
    connection: Uuid,
    pictures: u64,
    keyframe_every: u64,
}

impl Client {
    pub(crate) async fn stream(&self, takes: u64) {
        let mut rng = Stream::of(self.world.seed(), &format!("stream {}", self.number));
        let video = VideoId::from_random(rng.bytes());
        let new = NewStream {
            key: Hash::of(&self.number.to_le_bytes()),
            title: format!("stream {}", self.number),
            description: String::new(),
            tags: BTreeMap::new(),
            access: Default::default(),
            schedule: Default::default(),
        };
        self.order(Command::stream(video, StreamCommand::Create(new))).await;

        for _ in 0..takes {
            let take = SentTake {
                video,
                connection: Uuid::from_bytes(rng.bytes()),
                pictures: rng.between(1, 50),
                keyframe_every: rng.between(3, 16),
            };
            self.send_take(take, self.choose(rng.roll()));
            self.world.kernel.sleep(rng.duration(Duration::ZERO, TAKE_PAUSE_MAX)).await;
        }
        if rng.permille(ENDED_PERMILLE) {
            self.order(Command::stream(video, StreamCommand::End)).await;
        }
    }

    /// The take runs in the node's process, so it dies and freezes with that.
    fn send_take(&self, take: SentTake, machine: usize) {
        let Some(node) = self.world.machine(machine).and_then(|machine| machine.node()) else {
            return;
        };
        let world = Arc::clone(&self.world);

        self.world.begin(node.process(), async move {
            let outcome = Box::pin(take.record_at(&node, &world)).await;
            world.trace.say(|| format!("{} {take:?}: {outcome:?}", node.id()));
        });
    }
}

impl SentTake {
    async fn record_at(self, node: &Node, world: &World) -> Result<(), Failure> {
        let Some(seen) = node.linearizable_state().await?.view().stream(self.video)? else {
            return Ok(());
        };
        let recorder = Recorder::begin(node, &seen, self.connection).await?;

        let paced = stream::iter(self.slices(&recorder)?).then(|slice| async {
            world.kernel.sleep(SLICE_PAUSE).await;
            slice
        });
        let recorded = recorder.record(node, recorder.take(format(), 0), paced).await;
        if recorded.is_ok() {
            world.oracle.recorded(
                self.video,
                Picture { ballot: recorder.ballot, number: self.pictures - 1 },
            );
        }
        recorder.disconnect(node, recorded.is_ok(), None).await.and(recorded)
    }

    /// The audio is the silence that the sequencer adds.
    fn slices(self, recorder: &Recorder) -> Result<Vec<Slice>, Failure> {
        let mut sequencer = Sequencer::new(format().audio, recorder.start());
        let mut items = Vec::new();
        for number in 0..self.pictures {
            items.extend(sequencer.push(Frame {
                kind: if number % self.keyframe_every == 0 {
                    FrameKind::Key
                } else {
                    FrameKind::Delta
                },
                time_us: number * PICTURE_US,
                delay_us: 0,
                data: Picture { ballot: recorder.ballot, number }.to_bytes(),
            })?);
        }
        items.extend(sequencer.finish());

        let mut packager = Packager::new(format().audio);
        let parts: Vec<_> = items.into_iter().filter_map(|item| packager.push(item)).collect();
        Ok(parts.split_inclusive(|part| part.ends >= Unit::Slice).map(Vec::from).collect())
    }
}

fn format() -> Format {
    let config = Bytes::from_static(&[1, 66, 0, 30, 0xff, 0xe0, 0]);
    let video = VideoFormat { codec: VideoCodec::H264, config, width: 64, height: 64 };
    Format { video, audio: Some(AudioFormat::Opus) }
}
