//! READ-1: while all nodes are up, every promised video is readable, also during moves, repairs and
//! migrations.

use std::{sync::Arc, time::Duration};

use vs_core::id::VideoId;

use crate::{client::Client, kernel::WORLD, promise::Level, world::World};

/// How often a reader starts again with new metadata, and how long it waits before that.
const ATTEMPTS: usize = 3;
const PAUSE: Duration = Duration::from_secs(3);

/// A client reads one of the videos.
pub(crate) fn look(world: &Arc<World>, number: usize) {
    let ready = world.oracle.promises().into_iter();
    let ready: Vec<_> = ready
        .filter(|(_, promise)| promise.level == Level::Ready && !promise.may_be_hidden)
        .collect();
    let Some((video, _)) = ready.get(number % ready.len().max(1)).copied() else { return };
    let of = Arc::clone(world);
    world.kernel.spawn(WORLD, async move {
        let began = of.kernel.now();
        if of.all_serve()
            && !of.reads(video, number).await
            && of.all_serve()
            && of.oracle.is_shown(video, began)
        {
            of.violated(
                "READ-1",
                format!("video {} cannot be read, and all nodes are up", video.short()),
            );
        }
    });
}

impl World {
    /// Whether a video is readable through some node.
    pub(crate) async fn reads(self: &Arc<Self>, video: VideoId, number: usize) -> bool {
        let client = Client::new(self, crate::run::CHECKERS + number);
        for attempt in number..number + ATTEMPTS {
            if client.read(video, client.choose(attempt as u64)).await {
                return true;
            }
            self.kernel.sleep(PAUSE).await;
        }
        false
    }

    /// Whether all nodes and disks are up, and there is a leader.
    fn all_serve(&self) -> bool {
        let known_leader =
            self.log.leader().is_some_and(|(leader, term)| self.confirms(leader, term));
        known_leader
            && self.active_machines().iter().all(|machine| {
                let serves = machine.node().is_some_and(|node| node.store().is_some());
                serves
                    && machine
                        .drives()
                        .iter()
                        .all(|drive| drive.hidden.is_empty() && drive.reader.is_some())
            })
    }
}
