//! The job that samples the frames of one video after another, newest first.
//!
//! It is not in the metadata's list of jobs, because those hold a lease on their video. What is left to do follows from the
//! files, so it goes on after a restart.

use std::time::{Duration, Instant};

use futures::{FutureExt, StreamExt, channel::mpsc, future::try_join, stream};
use tokio::task::block_in_place;
use vs_core::{
    error::{ErrorCode, Failure},
    id::AssetId,
    sync::lock,
};
use vsd_base::system::free_bytes;
use vsd_core_frames::{
    fingerprint::{FRAME_MS, FRAMES_MAX, Fingerprint},
    sampling::Sampling,
    shots::ShotPicker,
    vectors::FrameVectors,
};
use vsd_core_state::meta::table::{AssetRecord, SettingName};
use vsd_library::frames::{
    sampler::Sampled,
    vision::{Model, Vision, VisionInput},
};

use super::index::{FailedAttempt, FrameIndex, Product};

/// So many videos are sampled before the library is looked at again, so that a new upload does not wait for an old library.
const BATCH_VIDEOS: usize = 20;
/// A large library is looked at so seldom that this many times as long is spent waiting.
const IDLE_PER_SCAN: u32 = 200;
const IDLE_MAX: Duration = Duration::from_secs(30);
/// The job waits for an upload that has made progress within this time.
const UPLOAD_IDLE_MS: u64 = 10_000;
/// The metadata is on the same disk, and must not run out of room.
const FREE_BYTES_MIN: u64 = 256 << 20;
/// What has failed for a passing reason is tried again after this many pauses.
const RETRY_AFTER_PAUSES: u32 = 60;
/// While others need the disks and the network, the job reads one chunk in this time.
const YIELDING_CHUNK_TIME: Duration = Duration::from_secs(1);

/// What is to be made of one video.
#[derive(Clone, Copy, Debug)]
struct Task {
    asset: AssetId,
    picture_version: u64,
    fingerprint: bool,
    vectors: bool,
}

impl FrameIndex {
    pub(crate) async fn keep_sampling(&self) {
        let mut describe_at = Instant::now();
        loop {
            self.describe_model(&mut describe_at).await;

            let began = Instant::now();
            let tasks = self.next_tasks().await.unwrap_or_else(|failure| {
                tracing::debug!(%failure, "cannot look for videos to sample");
                Vec::new()
            });
            if tasks.is_empty() {
                self.pause_after(began.elapsed()).await;
            }

            // Each batch starts the program anew, since the model may have changed and its processor time is limited.
            let mut vision = None;
            for task in tasks {
                if self.has_active_upload().await {
                    self.pause_after(Duration::ZERO).await;
                    break;
                }
                self.attempt(task, &mut vision).await;
            }
        }
    }

    pub(super) async fn pause_after(&self, scan: Duration) {
        let pause = (scan * IDLE_PER_SCAN).min(IDLE_MAX).max(self.meta.timing().encode_retry);
        self.meta.poller().sleep(pause).await;
    }

    fn is_keeper(&self) -> bool {
        self.keeper().is_some_and(|node| node.id == self.meta.node().0)
    }

    /// Asks a program that was newly installed for its model. One that fails is asked again at `next_at`.
    async fn describe_model(&self, next_at: &mut Instant) {
        if !self.is_keeper() || !Vision::is_installed() {
            *lock(&self.model) = None;
        } else if lock(&self.model).is_none()
            && Instant::now() >= *next_at
            && let Err(failure) = self.start_vision(VisionInput::Frames).await
        {
            tracing::warn!(%failure, "cannot index what is seen");
            *next_at = self.retry_time();
        }
    }

    fn retry_time(&self) -> Instant {
        Instant::now() + RETRY_AFTER_PAUSES * self.meta.timing().encode_retry
    }

    async fn next_tasks(&self) -> Result<Vec<Task>, Failure> {
        let wants_fingerprints =
            self.meta.local().view().setting(SettingName::DuplicatesAuto)? == 1;
        let model = lock(&self.model).clone();
        if !(wants_fingerprints || model.is_some()) || !self.is_keeper() {
            return Ok(Vec::new());
        }

        let pictures = self.pictures().await?;
        Ok(block_in_place(|| {
            if wants_fingerprints {
                lock(&self.fingerprints).load(&pictures);
            }

            let tasks = pictures.iter().rev().map(|(&asset, picture)| {
                let may_make = |product| self.may_make(asset, picture, product);
                let lacks_vectors =
                    |it: &Model| !lock(&self.vectors).has(asset, picture.version, it);
                Task {
                    asset,
                    picture_version: picture.version,
                    fingerprint: wants_fingerprints
                        && may_make(Product::Fingerprint)
                        && !lock(&self.fingerprints).has(asset),
                    vectors: may_make(Product::Vectors)
                        && model.as_ref().is_some_and(lacks_vectors),
                }
            });
            tasks.filter(|task| task.fingerprint || task.vectors).take(BATCH_VIDEOS).collect()
        }))
    }

    async fn has_active_upload(&self) -> bool {
        let Ok((state, catalog)) = self.meta.catalog().await else { return false };
        let view = state.view();
        let (Ok(uploads), Ok(now)) = (catalog.open_upload_records(&view), view.cluster_time())
        else {
            return false;
        };
        uploads.iter().any(|upload| upload.last_active.plus_ms(UPLOAD_IDLE_MS) > now)
    }

    async fn yield_to_people(&self) {
        let nodes = self.meta.cluster_state().nodes;
        let has_viewers = nodes.iter().filter_map(|it| it.report.as_ref()).any(|it| it.has_viewers);
        if has_viewers || self.has_active_upload().await {
            tokio::time::sleep(YIELDING_CHUNK_TIME).await;
        }
    }

    /// Does a task, and notes what could not be made.
    async fn attempt(&self, task: Task, vision: &mut Option<Vision>) {
        let Err(failure) = Box::pin(self.sample(task, vision)).await else { return };
        tracing::warn!(asset = %task.asset, %failure, "cannot sample the frames of a video");

        // After a failure of both, the next round tries the fingerprint alone. It does not depend on the model.
        let product = if task.vectors { Product::Vectors } else { Product::Fingerprint };
        let is_transient = failure.code != ErrorCode::MediaRejected;
        self.note_failure(task, product, is_transient.then(|| self.retry_time()));

        // A full disk or a node that is down would otherwise fail the whole library at once.
        if is_transient {
            self.pause_after(Duration::ZERO).await;
        }
    }

    fn note_failure(&self, task: Task, product: Product, retry_at: Option<Instant>) {
        let attempt = FailedAttempt { picture_version: task.picture_version, retry_at };
        lock(&self.failed).insert((task.asset, product), attempt);
    }

    async fn sample(&self, task: Task, idle_vision: &mut Option<Vision>) -> Result<(), Failure> {
        // The video may have changed since the task was listed. The next round then knows.
        let asset = self.meta.local().view().asset(task.asset)?;
        let is_same = |it: &AssetRecord| it.picture_version() == Some(task.picture_version);
        let Some(asset) = asset.filter(|it| is_same(it) && it.tier().is_none()) else {
            return Ok(());
        };
        if task.fingerprint && asset.duration_ms() > FRAMES_MAX as u64 * FRAME_MS {
            self.note_failure(task, Product::Fingerprint, None);
            return Ok(());
        }
        self.check_room()?;

        // The program is put back only after a success, because an error may leave an answer in its pipe.
        let mut vision = match (task.vectors, idle_vision.take()) {
            (true, None) => Some(self.start_vision(VisionInput::Frames).await?),
            (true, running) => running,
            (false, _) => None,
        };
        let (frames, vectors) = self.decode(&asset, task, vision.as_mut()).await?;

        let stored = block_in_place(|| {
            if task.fingerprint {
                let fingerprint = Fingerprint::new(&frames);
                lock(&self.fingerprints).add(&asset, &fingerprint)?;
            }
            if let Some(vision) = &vision {
                lock(&self.vectors).add(asset.id, task.picture_version, &vision.model, &vectors)?;
            }
            std::io::Result::Ok(())
        });
        *idle_vision = vision;
        stored.map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot write a file").because(error)
        })
    }

    fn check_room(&self) -> Result<(), Failure> {
        let free = block_in_place(|| free_bytes(&self.data_dir));
        if free.is_some_and(|bytes| bytes < FREE_BYTES_MIN) {
            return Err(Failure::new(ErrorCode::NoSpace, "the disk of the data directory is full"));
        }
        Ok(())
    }

    /// Decodes a video once. Returns the frames for its fingerprint, and its vectors if there is a program for those.
    async fn decode(
        &self,
        asset: &AssetRecord,
        task: Task,
        vision: Option<&mut Vision>,
    ) -> Result<(Vec<u8>, FrameVectors), Failure> {
        let no_track = || Failure::new(ErrorCode::MediaRejected, "there is no video track");
        let track = asset.video_track().ok_or_else(no_track)?;
        let video = &block_in_place(|| self.library.open_asset(asset))?;
        let listed = video.lists.get(&track.name).ok_or_else(no_track)?.chunks();

        // The cache is left to the viewers.
        let chunks = stream::iter(listed).then(|chunk| {
            self.yield_to_people().then(move |()| self.reader.uncached_chunk(video, chunk))
        });
        let samplings = [
            task.fingerprint.then_some(Sampling::FINGERPRINT),
            vision.as_ref().map(|vision| Sampling::for_model(vision.model.side)),
        ];
        let samplings = Vec::from_iter(samplings.into_iter().flatten());

        let (sender, frames) = mpsc::channel(0);
        let sampling = self.sampler.sample(track, chunks.boxed(), &samplings, sender);
        Ok(try_join(take_frames(frames, &samplings, vision), sampling).await?.0)
    }
}

/// Collects the frames of a fingerprint, and has the model encode those of the others that are picked.
async fn take_frames(
    mut frames: mpsc::Receiver<Sampled>,
    samplings: &[Sampling],
    vision: Option<&mut Vision>,
) -> Result<(Vec<u8>, FrameVectors), Failure> {
    let mut fingerprint = Vec::new();
    let mut vectors = FrameVectors::default();
    let mut model = vision.map(|it| (ShotPicker::new(Sampling::for_model(it.model.side)), it));

    while let Some((at, frame)) = frames.next().await {
        if samplings[at] == Sampling::FINGERPRINT {
            if fingerprint.len() >= FRAMES_MAX * frame.len() {
                return Err(Failure::new(ErrorCode::MediaRejected, "it is longer than a day"));
            }
            fingerprint.extend_from_slice(&frame);
        } else if let Some((picker, vision)) = &mut model
            && let Some(start_ms) = picker.push(&frame)
        {
            vectors.0.push((start_ms, vision.encode(&frame).await?));
        }
    }
    Ok((fingerprint, vectors))
}
