//! EVT-1: a change and its event are in the same log entry.
//!
//! A consumer that knows nothing but the events keeps a mirror of the videos, nodes and jobs. After
//! every entry, that mirror equals the state. So no event about what it holds is missing, late,
//! early or made up. Accounts and viewers are left to the black-box tests.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::{
    event_type::EventType,
    id::{JobId, NodeId, VideoId},
    limit::PAGE_ITEMS_MAX,
    manifest::TrackKind,
};
use vsd_core_state::meta::{
    TableError, View,
    table::{
        IngestStatus,
        journal::{About, Changed, Report, StreamPosition},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Video {
    title: String,
    is_trashed: bool,
    is_damaged: bool,
    /// Known once it is ready.
    tracks: Option<BTreeSet<String>>,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Mirror {
    position: StreamPosition,
    videos: BTreeMap<VideoId, Video>,
    nodes: BTreeSet<NodeId>,
    open_jobs: BTreeSet<JobId>,
}

/// Takes in the events of the entry that was just committed. Returns what is wrong, if anything.
pub(crate) fn committed(
    mirror: &mut Option<Mirror>,
    view: View<'_>,
) -> Result<Option<String>, TableError> {
    let truth = Mirror::of(view)?;
    let mut wrong = None;
    if let Some(mirror) = mirror {
        for entry in view.journal(mirror.position.id, PAGE_ITEMS_MAX)? {
            mirror.position =
                StreamPosition { id: entry.position.id, number: mirror.position.number + 1 };
            mirror.follow(&entry.report, &truth);
        }
        wrong = (*mirror != truth)
            .then(|| format!("events give {mirror:?}, but the state is {truth:?}"));
    }
    *mirror = Some(truth);
    Ok(wrong)
}

impl Mirror {
    fn of(view: View<'_>) -> Result<Self, TableError> {
        let mut videos = BTreeMap::new();
        for record in view.videos(None, PAGE_ITEMS_MAX)? {
            let mut video = Video {
                title: record.title,
                is_trashed: record.trashed.is_some(),
                ..Video::default()
            };
            if let Some(asset) = view.asset(record.asset)? {
                let shown =
                    asset.tracks.into_iter().filter(|track| track.kind != TrackKind::Hidden);
                video.tracks = (asset.status == IngestStatus::Ready)
                    .then(|| shown.map(|track| track.name).collect());
                video.is_damaged = asset.damaged;
            }
            videos.insert(record.id, video);
        }

        let nodes = view.all_nodes()?.into_iter().filter(|node| !node.removed);
        let open_jobs =
            view.jobs(None, PAGE_ITEMS_MAX)?.into_iter().filter(|job| !job.state.is_over());
        Ok(Self {
            position: view.journal_bounds()?.last,
            videos,
            nodes: nodes.map(|node| node.id).collect(),
            open_jobs: open_jobs.map(|job| job.id).collect(),
        })
    }

    fn follow(&mut self, report: &Report, truth: &Self) {
        use EventType::*;

        match (&report.about, report.kind) {
            (About::Node { id, .. }, NodeJoined) => _ = self.nodes.insert(*id),
            (About::Node { id, .. }, NodeRemoved) => _ = self.nodes.remove(id),
            (About::Job { id, .. }, JobDone | JobFailed | JobCancelled) => {
                _ = self.open_jobs.remove(id)
            }
            (About::Job { id, .. }, _) => _ = self.open_jobs.insert(*id),

            (About::Video(said), VideoAdded) => {
                self.videos
                    .insert(said.id, Video { title: said.title.clone(), ..Video::default() });
            }
            (About::Video(said), VideoPurged) => _ = self.videos.remove(&said.id),
            (About::Video(said), kind) => {
                let video = self.videos.entry(said.id).or_default();
                match kind {
                    VideoEdited => video.title.clone_from(&said.title),
                    VideoTrashed | VideoRestored => video.is_trashed = kind == VideoTrashed,
                    VideoDamaged | VideoRepaired => video.is_damaged = kind == VideoDamaged,
                    _ => {}
                }
                // These tell a consumer to fetch the list of tracks.
                if kind == VideoReady || report.changed.contains(&Changed::Content) {
                    video.tracks = truth.videos.get(&said.id).and_then(|now| now.tracks.clone());
                }
            }

            (About::Track { video, name, .. }, kind) => {
                match (&mut self.videos.entry(video.id).or_default().tracks, kind) {
                    (Some(tracks), TrackAdded) => _ = tracks.insert(name.clone()),
                    (Some(tracks), TrackRemoved) => _ = tracks.remove(name),
                    _ => {}
                }
            }
            _ => {}
        }
    }
}
