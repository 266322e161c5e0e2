//! Twenty clients that upload, download and play at once, and require that each of it succeeds.

use std::{
    path::Path,
    sync::{
        Mutex,
        atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering},
    },
    thread::{self, Scope, ScopedJoinHandle},
    time::Duration,
};
use vs_core::sync::lock;

use crate::{
    media::{Clip, numbered},
    random::Rng,
    storage::Video,
    tools::Tools,
};

const CLIENTS: u64 = 20;
/// The length of the cycle of client roles: in every five clients, one uploads, two download and two play.
const ROLES: u64 = 5;
/// A client's pause between two actions.
const PAUSE: Duration = Duration::from_secs(1);

/// The videos that clients read, to which they add, and what they have done.
#[derive(Debug, Default)]
pub struct ClientLoad {
    videos: Mutex<Vec<LoadedVideo>>,
    /// How often the layout was changed so far.
    pub layout_changes: AtomicUsize,
    pub reads: AtomicU64,
    pub uploads: AtomicU64,
}

#[derive(Clone, Debug)]
pub struct LoadedVideo {
    pub video: Video,
    /// How often the layout had been changed when its upload began.
    pub changes_before: usize,
}

impl ClientLoad {
    /// A load that begins with these videos.
    #[must_use]
    pub fn new(videos: &[Video]) -> Self {
        let load = Self::default();
        videos.iter().for_each(|video| load.add(video.clone(), 0));
        load
    }

    fn add(&self, video: Video, changes_before: usize) {
        lock(&self.videos).push(LoadedVideo { video, changes_before });
    }

    /// Every video that is acknowledged.
    #[must_use]
    pub fn videos(&self) -> Vec<LoadedVideo> {
        lock(&self.videos).clone()
    }

    fn any_video(&self, rng: &mut Rng) -> Video {
        let videos = lock(&self.videos);
        videos[rng.index(videos.len())].video.clone()
    }

    /// Starts the clients, which run until they are stopped.
    pub fn start<'scope, 'env>(
        &'env self,
        scope: &'scope Scope<'scope, 'env>,
        tools: &Tools,
        work_dir: &Path,
        is_stopped: &'env AtomicBool,
    ) -> Vec<ScopedJoinHandle<'scope, ()>> {
        let client = |no: u64| {
            let tools = tools.other_user(&format!("client-{no}")).low_priority();
            let folder = work_dir.join(format!("client-{no}"));
            std::fs::create_dir_all(&folder).expect("the folder is new");

            scope.spawn(move || {
                let mut rng = Rng::seeded(no.wrapping_mul(0x9e37_79b9_7f4a_7c15));
                for turn in 0.. {
                    if is_stopped.load(Ordering::SeqCst) {
                        return;
                    }
                    match no % ROLES {
                        0 => self.upload(&tools, no * 1_000_000 + turn, &folder),
                        role => self.read(&tools, &mut rng, role <= 2, &folder),
                    }
                    thread::sleep(PAUSE);
                }
            })
        };

        (0..CLIENTS).map(client).collect()
    }

    fn upload(&self, tools: &Tools, number: u64, folder: &Path) {
        let changes_before = self.layout_changes.load(Ordering::SeqCst);
        let video = Video::store(tools, &numbered(Clip::Short, number, folder), &[]);
        self.uploads.fetch_add(1, Ordering::SeqCst);
        self.add(video, changes_before);
    }

    fn read(&self, tools: &Tools, rng: &mut Rng, downloads: bool, folder: &Path) {
        let mut video = self.any_video(rng);
        // downloads are written next to this path, and other clients may read the same video
        video.path = folder.join("video.mp4");
        if downloads {
            video.assert_downloads(tools, &[]);
        } else {
            video.assert_plays(tools, &[]);
        }
        self.reads.fetch_add(1, Ordering::SeqCst);
    }
}
