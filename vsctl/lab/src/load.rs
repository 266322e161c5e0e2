//! Clients that put load on the cluster while faults happen: they upload, download and play videos,
//! and read and write metadata. All results go to the oracle.

use std::{
    cell::{Cell, RefCell},
    time::{Duration, Instant},
};

use uuid::Uuid;
use vs_client::{
    connect::{ClientSession, FailoverClient, chunk::ChunkClient},
    read::{reader::VideoReader, video::VideoManifest},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hasher,
    manifest::{ORIGINAL_TRACK, Part, Track},
};
use vs_wire::v1;
use vsctl_terminal::{app::App, output};
use vsctl_transfer::upload::options::WaitUntil;

use crate::{
    clips::TestVideos,
    oracle::{AcknowledgedVideo, Operation, OperationResult, Oracle},
    upload::upload_test_video,
};

/// The tag of all test videos; its value is the name of the lab.
pub(crate) const TAG: &str = "lab";
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(90);
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// Pauses between operations.
const UPLOAD_PAUSE: Duration = Duration::from_millis(500);
const CHUNK_PAUSE: Duration = Duration::from_millis(20);
const CALL_PAUSE: Duration = Duration::from_millis(50);
/// Most videos to upload.
const VIDEOS_MAX: usize = 200;
/// Most videos to play.
const PLAYED_MAX: usize = 3;

/// The clients of one lab.
#[derive(Debug)]
pub(crate) struct LoadGenerator {
    /// The value of [`TAG`] for the videos of this lab.
    pub name: String,
    pub(crate) oracle: RefCell<Oracle>,
    began: Instant,
    is_over: Cell<bool>,
    clips: RefCell<TestVideos>,
    uploader: App,
    cluster: FailoverClient,
    session: ClientSession,
    chunks: ChunkClient,
}

impl LoadGenerator {
    pub(crate) fn new(clips: TestVideos, endpoints: &[String], app: &App) -> Self {
        let cluster = FailoverClient::new(app.connector(), endpoints.to_vec());
        Self {
            name: Uuid::new_v4().simple().to_string(),
            oracle: RefCell::default(),
            began: Instant::now(),
            is_over: Cell::new(false),
            clips: RefCell::new(clips),
            uploader: app.for_background(endpoints),
            session: ClientSession::new(FailoverClient::new(app.connector(), endpoints.to_vec())),
            cluster,
            chunks: ChunkClient::new(app.connector()),
        }
    }

    /// Time since the start of the lab.
    pub(crate) fn now(&self) -> Duration {
        self.began.elapsed()
    }

    /// Ends all clients after their current operation.
    pub(crate) fn stop(&self) {
        self.is_over.set(true);
    }

    /// Runs all clients until [`stop`](Self::stop).
    pub(crate) async fn run(&self) {
        let register = self.first_video();
        tokio::join!(
            self.upload_loop(),
            self.download_loop(),
            self.playback_loop(),
            self.write_loop(&register),
            self.read_loop(&register)
        );
    }

    /// The id of the first acknowledged video; empty if there is none.
    pub(crate) fn first_video(&self) -> String {
        self.oracle.borrow().videos.first().map(|video| video.video.clone()).unwrap_or_default()
    }

    fn record(&self, op: Operation, ended: OperationResult) {
        let now = self.now();
        self.oracle.borrow_mut().record(op, ended, now);
    }

    async fn upload_loop(&self) {
        let mut has_warned = false;
        while !self.is_over.get() && self.oracle.borrow().videos.len() < VIDEOS_MAX {
            // Failures are expected under faults, and the oracle counts them. It does not learn of
            // a test video that cannot be written.
            if let Err(failure) = self.upload().await
                && failure.code == ErrorCode::LocalFile
                && !has_warned
            {
                output::warn(&format!("! {failure}"));
                has_warned = true;
            }
            tokio::time::sleep(UPLOAD_PAUSE).await;
        }
    }

    /// Uploads a new video.
    pub(crate) async fn upload(&self) -> Result<(), Failure> {
        let path = self.clips.borrow_mut().next()?;
        let title = format!("lab {}", &self.name[..8]);
        let tag = v1::Tag { key: TAG.to_owned(), value: self.name.clone() };
        let upload = upload_test_video(path.clone(), title, tag, WaitUntil::Stored, &self.uploader);
        let uploaded = tokio::time::timeout(UPLOAD_TIMEOUT, upload).await;
        // A file that stays is deleted with its folder.
        let _ = std::fs::remove_file(&path);

        let Ok(outcome) = uploaded else {
            self.record(Operation::Upload, OperationResult::Unknown);
            return Ok(());
        };
        if let Some(failure) = outcome.failure {
            self.record(Operation::Upload, OperationResult::from_failure(&failure));
            return Err(failure);
        }
        let Some(video) =
            outcome.session.map(|session| session.video).filter(|video| !video.is_empty())
        else {
            self.record(Operation::Upload, OperationResult::Unknown);
            return Err(Failure::new(
                ErrorCode::Internal,
                "an upload was acknowledged without a video id",
            ));
        };

        let acknowledged = AcknowledgedVideo { video, sha256: outcome.sha256.unwrap_or_default() };
        self.oracle.borrow_mut().videos.push(acknowledged);
        self.record(Operation::Upload, OperationResult::Acknowledged);
        Ok(())
    }

    /// Downloads one video after the other.
    async fn download_loop(&self) {
        for nth in 0.. {
            if self.is_over.get() {
                return;
            }
            let count = self.oracle.borrow().videos.len().max(1);
            let video = self.oracle.borrow().videos.get(nth % count).cloned();
            if let Some(video) = video {
                // The oracle has the result.
                let _ = self.download(&video).await;
            }
            tokio::time::sleep(CHUNK_PAUSE).await;
        }
    }

    /// Plays the first videos over and over. This needs metadata only at the start.
    async fn playback_loop(&self) {
        let mut opened: Vec<(VideoReader, Vec<Part>)> = Vec::new();
        for nth in 0.. {
            if self.is_over.get() {
                return;
            }
            let next = self.oracle.borrow().videos.get(opened.len()).cloned();
            if opened.len() < PLAYED_MAX
                && let Some(video) = next
                && let Ok(video) = self.open(&video).await
            {
                opened.push(video);
            }

            if let Some((reader, parts)) = opened.get(nth % opened.len().max(1)) {
                for part in parts {
                    // The oracle has the result.
                    let _ = self.chunks_of(reader, part, |_| ()).await;
                }
            }
            tokio::time::sleep(CHUNK_PAUSE).await;
        }
    }

    /// Downloads a video, and returns whether it equals the upload.
    pub(crate) async fn download(&self, video: &AcknowledgedVideo) -> Result<bool, Failure> {
        let hash = match self.hash_original(&video.video).await {
            Ok(hash) => hash,
            Err(failure) => {
                self.record(Operation::Download, OperationResult::Failed);
                return Err(failure);
            }
        };
        self.record(Operation::Download, OperationResult::Acknowledged);
        Ok(self.oracle.borrow_mut().check_download(video, &hash))
    }

    async fn hash_original(&self, video: &str) -> Result<String, Failure> {
        let loaded = VideoManifest::load_from(&self.cluster, video, false, CALL_TIMEOUT).await?;
        let reader = VideoReader::new(loaded, false);

        let mut hasher = Hasher::default();
        let manifest = reader.manifest();
        let track = manifest.track(ORIGINAL_TRACK).ok_or_else(|| {
            Failure::new(ErrorCode::NotFound, format!("video {video} has no original"))
        })?;
        self.read(&reader, track, |bytes| hasher.update(bytes)).await?;
        Ok(hasher.finish().to_string())
    }

    /// Reads all metadata that is needed to play a video.
    async fn open(&self, video: &AcknowledgedVideo) -> Result<(VideoReader, Vec<Part>), Failure> {
        let loaded =
            VideoManifest::load_from(&self.cluster, &video.video, true, CALL_TIMEOUT).await?;
        let reader = VideoReader::new(loaded, true);

        let mut parts = Vec::new();
        for track in reader.manifest().tracks.iter().filter(|track| track.name != ORIGINAL_TRACK) {
            for no in part_indexes(track) {
                parts.push(reader.part(&track.name, no).await?);
            }
        }
        Ok((reader, parts))
    }

    async fn read(
        &self,
        reader: &VideoReader,
        track: &Track,
        mut take: impl FnMut(&[u8]),
    ) -> Result<(), Failure> {
        for no in part_indexes(track) {
            let part = reader.part(&track.name, no).await?;
            self.chunks_of(reader, &part, &mut take).await?;
        }
        Ok(())
    }

    /// Reads the chunks of a part one by one, and records each read.
    async fn chunks_of(
        &self,
        reader: &VideoReader,
        part: &Part,
        mut take: impl FnMut(&[u8]),
    ) -> Result<(), Failure> {
        for chunk in part.chunks() {
            let read = reader.chunk(&self.chunks, part, chunk).await;
            self.record(
                Operation::Chunk,
                if read.is_ok() { OperationResult::Acknowledged } else { OperationResult::Failed },
            );
            take(&read?);
            tokio::time::sleep(CHUNK_PAUSE).await;
        }
        Ok(())
    }

    /// Writes increasing numbers to the register, which is the description of a video.
    async fn write_loop(&self, register: &str) {
        while !self.is_over.get() {
            let number = self.oracle.borrow_mut().next_write();
            let request = v1::EditVideoRequest {
                video: register.to_owned(),
                description: Some(number.to_string()),
                ..v1::EditVideoRequest::default()
            };
            let edit = rpc!(meta.edit_video);
            match self.session.mutate(CALL_TIMEOUT, request, edit).await {
                Ok(_) => {
                    self.oracle.borrow_mut().acknowledge_write(number);
                    self.record(Operation::Write, OperationResult::Acknowledged);
                }
                Err(failure) => {
                    self.record(Operation::Write, OperationResult::from_failure(&failure))
                }
            }
            tokio::time::sleep(CALL_PAUSE).await;
        }
    }

    /// Reads the register, and checks each value against the writes acknowledged before.
    async fn read_loop(&self, register: &str) {
        while !self.is_over.get() {
            let floor = self.oracle.borrow().last_acknowledged_write();
            let request = v1::GetVideoRequest {
                video: register.to_owned(),
                ..v1::GetVideoRequest::default()
            };
            let get = rpc!(meta.get_video);
            match self.cluster.query(CALL_TIMEOUT, request, get).await {
                Ok(answer) => {
                    let description =
                        answer.value.video.map(|video| video.description).unwrap_or_default();
                    // The description is empty until the first write, which counts as 0.
                    self.oracle.borrow_mut().check_read(floor, description.parse().unwrap_or(0));
                    self.record(Operation::Read, OperationResult::Acknowledged);
                }
                Err(_) => self.record(Operation::Read, OperationResult::Failed),
            }
            tokio::time::sleep(CALL_PAUSE).await;
        }
    }

    /// Purges all videos of this lab, including those whose upload has an unknown result.
    pub(crate) async fn clean_up(&self) -> Result<(), Failure> {
        let mut page_token = String::new();
        loop {
            let request = v1::ListVideosRequest { page_token, ..v1::ListVideosRequest::default() };
            let list = rpc!(meta.list_videos);
            let page = self.cluster.query(CALL_TIMEOUT, request, list).await?.value;

            let is_of_lab = |tag: &v1::Tag| tag.key == TAG && tag.value == self.name;
            for video in page.items.into_iter().filter(|video| video.tags.iter().any(is_of_lab)) {
                let request = v1::VideoRef { video: video.id, dry_run: false, with_related: false };
                let purge = rpc!(meta.purge_video);
                self.session.mutate(CALL_TIMEOUT, request, purge).await?;
            }

            page_token = page.next_page_token;
            if page_token.is_empty() {
                self.session.close().await;
                return Ok(());
            }
        }
    }
}

/// The indexes of the parts of a track.
fn part_indexes(track: &Track) -> std::ops::Range<u32> {
    0..u32::try_from(track.parts.len()).unwrap_or(u32::MAX)
}
