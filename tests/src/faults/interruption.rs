//! Nodes that are killed or frozen in the middle of a move, two at a time, while every video must
//! stay readable.

use crate::{
    media::{Clip, numbered},
    nodes::Cluster,
    storage::Video,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    Kill,
    Freeze,
}

/// The nodes that a fault hits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Target {
    /// The leader, which also executes the moves.
    Leader,
    /// A node that chunks are written to.
    Receiver,
    Both,
}

/// Every fault of one node.
pub const FAULTS: [(Target, Fault); 4] = [
    (Target::Leader, Fault::Kill),
    (Target::Receiver, Fault::Freeze),
    (Target::Leader, Fault::Freeze),
    (Target::Receiver, Fault::Kill),
];

/// Every fault of leader and receiver.
pub const ALL_FAULTS: [(Target, Fault); 6] = [
    FAULTS[0],
    FAULTS[1],
    FAULTS[2],
    FAULTS[3],
    (Target::Both, Fault::Kill),
    (Target::Both, Fault::Freeze),
];

/// The videos that must be readable all the time.
#[derive(Debug, Default)]
pub struct StoredVideos {
    pub videos: Vec<Video>,
    uploads: u64,
}

impl StoredVideos {
    #[must_use]
    pub fn new(videos: Vec<Video>) -> Self {
        Self { videos, uploads: 0 }
    }

    /// Injects the fault, and kills another node if it hits only one. Reads every video and uploads
    /// one before they come back.
    pub fn interrupt(
        &mut self,
        cluster: &mut Cluster,
        receiver: usize,
        target: Target,
        fault: Fault,
    ) {
        let leader = cluster.await_leader();
        let mut hit = match target {
            Target::Leader => vec![leader],
            Target::Receiver => vec![receiver],
            Target::Both => vec![leader, receiver],
        };
        // the receiver may lead
        hit.dedup();
        let others: Vec<_> =
            (0..cluster.size()).filter(|at| ![leader, receiver].contains(at)).collect();
        // a different one each time
        let other = others.get(self.videos.len() % others.len()).copied();
        let killed = if hit.len() < 2 { other } else { None };

        eprintln!("{fault:?} of {target:?}: nodes {hit:?}; {killed:?} is killed too");
        for at in &hit {
            match fault {
                Fault::Kill => cluster.kill(*at),
                Fault::Freeze => cluster.freeze(*at),
            }
        }
        killed.iter().for_each(|at| cluster.kill(*at));

        // Reads and uploads must work while these nodes are down.
        let down: Vec<_> = hit.iter().chain(&killed).copied().collect();
        self.assert_reads_without(cluster, &down);
        self.uploads += 1;
        let file = numbered(Clip::Short, 1_000 + self.uploads, &cluster.work_dir());
        self.videos.push(Video::store_when_available(&cluster.any_node(), &file));

        for at in &hit {
            match fault {
                Fault::Kill => cluster.node_mut(*at).launch(),
                Fault::Freeze => cluster.thaw(*at),
            }
        }
        killed.iter().for_each(|at| cluster.node_mut(*at).launch());
        down.iter().for_each(|at| cluster.node_mut(*at).await_ready());
        cluster.any_node().await_available();
    }

    /// Requires that every video can be read while these nodes are down.
    #[track_caller]
    pub fn assert_reads_without(&self, cluster: &Cluster, down: &[usize]) {
        let up: Vec<_> = (0..cluster.size()).filter(|at| !down.contains(at)).collect();
        let _ = cluster.await_leader_among(&up);
        let tools = cluster.any_node();
        tools.await_available();
        self.videos.iter().for_each(|video| video.assert_reads(&tools));
    }

    /// Kills these nodes, requires that every video can be read, and restarts them.
    #[track_caller]
    pub fn assert_survives(&self, cluster: &mut Cluster, lost: &[usize]) {
        cluster.kill_all(lost);
        self.assert_reads_without(cluster, lost);
        cluster.restart_all(lost);
    }
}
