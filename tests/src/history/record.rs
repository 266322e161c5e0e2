//! A complete history and its checks.

use std::collections::BTreeMap;

use crate::linearizability::{
    check,
    videos::{Output, VideoModel, VideoOperation, VideoState, forget_unseen_titles, revision_seen},
};

/// A video that all clients use, with the file by which it is created.
#[derive(Clone, Debug)]
pub struct SharedVideo {
    pub id: String,
    pub(super) sha256: Vec<u8>,
    pub(super) bytes: u64,
    pub(super) file_name: String,
    /// The video's state when the history began.
    pub(super) initial: VideoState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Create,
    Rename,
    CompareAndSet,
    Delete,
    Read,
    List,
}

/// One operation of a client.
#[derive(Clone, Debug)]
pub struct Record {
    pub kind: Kind,
    /// `None` for a list, which has all videos.
    pub(super) video: Option<usize>,
    pub(super) client: usize,
    pub(super) called: u64,
    pub(super) returned: u64,
    /// Whether its outcome is known.
    pub(super) is_known: bool,
    /// The operations to check, by video.
    pub(super) operations: Vec<(usize, VideoOperation)>,
}

/// All operations of all clients. Times are microseconds since the history began.
#[derive(Clone, Debug)]
pub struct History {
    pub videos: Vec<SharedVideo>,
    records: Vec<Record>,
    /// The operations to check of each video.
    by_video: Vec<Vec<VideoOperation>>,
}

impl History {
    pub(super) fn new(videos: Vec<SharedVideo>, records: Vec<Record>) -> Self {
        let mut by_video = vec![Vec::new(); videos.len()];
        for (video, operation) in records.iter().flat_map(|record| &record.operations) {
            by_video[*video].push(operation.clone());
        }
        by_video
            .iter_mut()
            .for_each(|operations| operations.sort_by_key(|operation| operation.called));
        Self { videos, records, by_video }
    }

    /// Operations whose outcome is known.
    #[must_use]
    pub fn completed(&self) -> usize {
        self.records.iter().filter(|record| record.is_known).count()
    }

    /// Uploads that have ended as duplicates.
    #[must_use]
    pub fn completed_uploads(&self) -> usize {
        self.records.iter().filter(|record| record.is_known && record.kind == Kind::Create).count()
    }

    /// For each video the share of its operations that overlapped one of another client. Lists do
    /// not count.
    #[must_use]
    pub fn overlaps(&self) -> Vec<f64> {
        (0..self.videos.len()).map(|video| self.overlap(video)).collect()
    }

    fn overlap(&self, video: usize) -> f64 {
        let operations: Vec<_> =
            self.records.iter().filter(|record| record.video == Some(video)).collect();
        let overlaps = |one: &&&Record| {
            let meets =
                |other: &&Record| one.called <= other.returned && other.called <= one.returned;
            operations.iter().any(|other| other.client != one.client && meets(other))
        };
        let overlapping = operations.iter().filter(overlaps).count();
        f64::from(u32::try_from(overlapping).unwrap_or(u32::MAX))
            / f64::from(u32::try_from(operations.len().max(1)).unwrap_or(u32::MAX))
    }

    /// Counts of operations and overlaps, in a few lines.
    #[must_use]
    pub fn summary(&self) -> String {
        let mut kinds: BTreeMap<Kind, (usize, usize)> = BTreeMap::new();
        for record in &self.records {
            let (known, unknown) = kinds.entry(record.kind).or_default();
            *(if record.is_known { known } else { unknown }) += 1;
        }
        let kinds: Vec<_> = kinds
            .iter()
            .map(|(kind, (known, unknown))| format!("{kind:?} {known}+{unknown}"))
            .collect();
        let overlaps: Vec<_> =
            self.overlaps().iter().map(|share| format!("{:.0} %", share * 100.0)).collect();
        let completed = self.completed();
        let all = self.records.len();
        format!(
            "{completed} operations of known outcome and {} of unknown on {} videos\nkinds \
             (known+unknown): {}\noverlapping operations of each video: {}",
            all - completed,
            self.videos.len(),
            kinds.join(", "),
            overlaps.join(", ")
        )
    }

    /// Why it is not linearizable, if it is not.
    #[must_use]
    pub fn violation(&self) -> Option<String> {
        let of_video = |(video, operations): (&SharedVideo, &Vec<VideoOperation>)| {
            let mut operations = operations.clone();
            forget_unseen_titles(&mut operations);
            let violation = check::<VideoModel>(&video.initial, &operations).err()?;
            Some(format!("video {}: {violation}", video.id))
        };
        self.videos.iter().zip(&self.by_video).find_map(of_video)
    }

    #[track_caller]
    pub fn assert_linearizable(&self) {
        if let Some(why) = self.violation() {
            panic!("not linearizable: {why}");
        }
    }

    /// Makes one read return a state that was known to be outdated when it was called. Returns its
    /// video.
    pub fn inject_stale_read(&mut self) -> Option<usize> {
        let (video, (read, older)) = (0..)
            .zip(&self.by_video)
            .find_map(|(video, all)| Some((video, find_stale_read(all)?)))?;
        self.by_video[video][read].output = Some(Output::Seen(older));
        Some(video)
    }

    /// Makes one change increment the revision twice, as all later outputs show. Returns its video.
    pub fn inject_double_apply(&mut self) -> Option<usize> {
        self.by_video.iter_mut().position(|operations| {
            // an operation of unknown outcome would explain it
            if operations.iter().any(|operation| operation.output.is_none()) {
                return false;
            }
            let mut seen: Vec<_> = operations.iter().filter_map(revision_seen).collect();
            seen.sort_unstable();
            seen.dedup();
            if seen.len() <= 2 {
                return false;
            }
            let from = seen[seen.len() / 2];
            for operation in operations {
                if let Some(
                    Output::Seen(VideoState { revision, .. }) | Output::Done(Some(revision)),
                ) = &mut operation.output
                    && *revision >= from
                {
                    *revision += 1;
                }
            }
            true
        })
    }
}

/// A read, and a state that is older than what another read had returned before it.
fn find_stale_read(operations: &[VideoOperation]) -> Option<(usize, VideoState)> {
    let states = operations.iter().filter_map(|operation| match &operation.output {
        Some(Output::Seen(state)) => Some(state.clone()),
        _ => None,
    });
    let oldest = states.min_by_key(|state| state.revision)?;
    let read = operations.iter().rposition(|operation| revision_seen(operation).is_some())?;
    let before = operations.iter().filter(|operation| operation.returned < operations[read].called);
    let known = before.filter_map(revision_seen).max()?;
    (oldest.revision < known).then_some((read, oldest))
}
