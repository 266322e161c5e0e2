//! Videos that are made by the commands of an upload alone, without media.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    time::{Duration, Instant},
};

use bytes::Bytes;
use futures::{StreamExt, TryStreamExt, stream};
use tokio::runtime::Handle;
use uuid::Uuid;
use vs_client::connect::{
    Connector,
    chunk::{ChunkClient, PutHeaders},
};
use vs_core::{
    hash::Hash,
    id::{AssetId, Ballot, ClusterId, NodeId, UploadId, Version, VideoId},
    layout::Scheme,
    limit::{CHUNK_BYTES_MAX, SEGMENT_SECONDS},
    manifest::{ChunkRef, ORIGINAL_TRACK, Track, TrackKind},
};
use vs_library::{
    dates::clues::DateClues,
    folder::{FOLDER_TAG, FolderPath},
    naming::VideoFacts,
};
use vsd_core_cluster::cluster::track_builder::{EncodedPart, GroupData, StoredGroup, TrackBuilder};
use vsd_core_state::meta::{
    Command, UploadBegin,
    table::{NodeSpec, OnDuplicate, Redundancy, Response, Role, SourceInfo, TrackOptions},
};
use vsd_meta::bench::LogClient;

use crate::{common::BenchResult, dialogue};

/// Videos created concurrently.
const CONCURRENCY: usize = 512;
/// Time limit and delay for retries of an upload command.
const TIME_LIMIT: Duration = Duration::from_secs(60);
const PAUSE: Duration = Duration::from_millis(100);
/// A two-minute video: 40 MB, with a 2 Mbit/s video track and audio.
pub(crate) const ORIGINAL_CHUNKS: u64 = 20;
const SEGMENTS: u64 = 12;
const PICTURE_CHUNKS: usize = 2;
const AUDIO_CHUNK_BYTES: u32 = 160_000;

/// What is stored of a video.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Content {
    /// Each video's manifest lists chunks that no node has.
    Absent,
    /// Like [`Self::Absent`], but every tenth video is a film.
    AbsentWithFilms,
    /// Like [`Self::Absent`], but all are clips of the years 2000 to 2024.
    AbsentClips,
    Subtitles,
}

/// Proposes commands to a cluster.
#[derive(Debug)]
pub(crate) struct VideoLibrary {
    log: LogClient,
    chunks: ChunkClient,
    addr: SocketAddr,
    leader: NodeId,
    /// The node that owns the uploads.
    uploader: NodeId,
}

impl VideoLibrary {
    pub(crate) fn new(cluster: ClusterId, leader: NodeId, addr: SocketAddr) -> Self {
        let direct = LogClient::new(cluster, [(leader, &*addr.to_string())], Handle::current());
        Self {
            log: direct,
            chunks: ChunkClient::new(&Connector::default()),
            addr,
            leader,
            uploader: leader,
        }
    }

    /// Creates videos on behalf of a node that never runs. A running node resumes its own uploads
    /// twice a minute, which would interfere with a long fill.
    pub(crate) async fn fill(
        &mut self,
        videos: u64,
        content: Content,
    ) -> BenchResult<Vec<VideoId>> {
        let spec = NodeSpec {
            addr: String::new(),
            zone: "default".to_owned(),
            roles: [Role::Uploader].into(),
            version: NodeSpec::own_version(),
        };
        let Response::Node { node, .. } =
            self.propose(Command::NodeJoin { key: Uuid::new_v4(), spec }).await?
        else {
            return Err("the uploader was not registered".into());
        };
        self.uploader = node;
        let made = create_videos(self, videos, content).await?;
        self.propose(Command::NodeRemove { node, layout: None, lost: false, job: None }).await?;
        self.uploader = self.leader;
        Ok(made)
    }

    pub(crate) async fn propose(&self, command: Command) -> BenchResult<Response> {
        Ok(self.log.propose(self.leader, command).await?)
    }

    /// Proposes an idempotent upload command. Retries without a response, since the node may be busy
    /// with a snapshot.
    async fn propose_with_retry(&self, command: Command) -> BenchResult<Response> {
        let end = Instant::now() + TIME_LIMIT;
        loop {
            match self.log.propose(self.leader, command.clone()).await {
                Err(failure) if failure.code.is_retryable() && Instant::now() < end => {
                    tokio::time::sleep(PAUSE).await
                }
                answer => return Ok(answer?),
            }
        }
    }
}

/// Creates the given number of videos.
pub(crate) async fn create_videos(
    library: &VideoLibrary,
    count: u64,
    content: Content,
) -> BenchResult<Vec<VideoId>> {
    stream::iter(0..count)
        .map(|nth| make(library, nth, content))
        .buffer_unordered(CONCURRENCY)
        .try_collect()
        .await
}

async fn make(library: &VideoLibrary, nth: u64, content: Content) -> BenchResult<VideoId> {
    let upload = if matches!(content, Content::AbsentWithFilms) && nth % 10 == 1 {
        let title = format!("Film No{nth} ({})", 1950 + nth % 73);
        Upload::begin_in(library, format!("Films/{title}"), title).await?
    } else if matches!(content, Content::AbsentClips) {
        let title =
            format!("VID_{}{:02}{:02}_101502_{nth}", 2000 + nth % 25, 1 + nth % 12, 1 + nth % 28);
        Upload::begin_in(library, "Family".to_owned(), title).await?
    } else {
        Upload::begin(library, nth).await?
    };
    if matches!(content, Content::Subtitles) {
        return upload.finish_with_subtitles(dialogue::webvtt(&dialogue::cues(nth)).into()).await;
    }

    let (original, parts) = upload.gather(original(), ORIGINAL_CHUNKS, 1, chunk_bytes_max());
    for part in parts {
        upload.put(part).await?;
    }
    upload.finish(original).await
}

/// Every other video is an episode, in series of five seasons with ten episodes each.
fn folder_and_title(nth: u64) -> (String, String) {
    if nth % 2 == 1 {
        return (format!("Clips/{}", nth / 1_000), format!("Video {nth:06}"));
    }

    let season = nth % 100 / 20 + 1;
    let episode = nth % 20 / 2 + 1;
    (format!("Shows/Show {}/Season {season}", nth / 100), format!("S{season:02}E{episode:02}"))
}

/// An upload in progress.
pub(crate) struct Upload<'a> {
    library: &'a VideoLibrary,
    id: UploadId,
    asset: AssetId,
    version: Version,
    ballot: Ballot,
}

impl<'a> Upload<'a> {
    pub(crate) async fn begin(library: &'a VideoLibrary, nth: u64) -> BenchResult<Self> {
        let (folder, title) = folder_and_title(nth);
        Self::begin_in(library, folder, title).await
    }

    async fn begin_in(
        library: &'a VideoLibrary,
        folder: String,
        title: String,
    ) -> BenchResult<Self> {
        let id = UploadId::from_random(rand::random());
        let date_clues = Some(DateClues::of_path(&FolderPath::of_tag(&folder), &title));
        let begin = UploadBegin {
            upload: id,
            video: VideoId::from_random(rand::random()),
            node: library.uploader,
            file_name: format!("{title}.mp4"),
            title,
            description: String::new(),
            tags: BTreeMap::from([(FOLDER_TAG.to_owned(), folder)]),
            size: None,
            options: TrackOptions { renditions: Vec::new(), keep_original: true, is_pack: false },
            redundancy: Redundancy::Auto,
            on_duplicate: OnDuplicate::Skip,
            offered_sha256: None,
            file_modified_ms: None,
            tus_metadata: String::new(),
            repairs: None,
            keeps_unplayable: false,
            listing: Default::default(),
            facts: VideoFacts { date_clues, ..VideoFacts::default() },
            access: Default::default(),
        };

        match library.propose_with_retry(Command::UploadBegin(Box::new(begin))).await? {
            Response::Opened { asset, version, ballot, .. } => {
                Ok(Self { library, id, asset, version, ballot })
            }
            other => Err(format!("not opened: {other:?}").into()),
        }
    }

    /// Builds a track and its manifest parts.
    pub(crate) fn gather(
        &self,
        track: Track,
        segments: u64,
        chunks: usize,
        bytes: u32,
    ) -> (Track, Vec<EncodedPart>) {
        let segment_us =
            if track.kind == TrackKind::Original { 0 } else { SEGMENT_SECONDS * 1_000_000 };
        // unique for each video
        let name = format!("{} {}", self.id, track.name);
        let mut builder = TrackBuilder::new(track, self.ballot, Scheme::REPLICATED);

        let mut parts = Vec::new();
        for segment in 0..segments {
            let chunks = (0..chunks).map(|nth| format!("{name} {segment} {nth}").into()).collect();
            for GroupData { no, data, .. } in
                builder.push_segment(segment * segment_us, segment_us, chunks)
            {
                // the bytes are never stored, so their length can be overstated
                let data =
                    data.iter().map(|chunk| ChunkRef { hash: Hash::of(chunk), bytes }).collect();
                parts.extend(
                    builder.group_stored(no, StoredGroup { data, ..StoredGroup::default() }),
                );
            }
        }

        let (track, last) = builder.finish();
        parts.extend(last);
        (track, parts)
    }

    pub(crate) async fn put(&self, part: EncodedPart) -> BenchResult<()> {
        let Self { asset, version, ballot, .. } = *self;
        self.library
            .propose_with_retry(Command::PartPut { asset, version, ballot, part: part.bytes })
            .await?;
        Ok(())
    }

    /// Stores one chunk, and lists it in every track, so that nothing needs repair.
    pub(crate) async fn finish_with_subtitles(&self, webvtt: Bytes) -> BenchResult<VideoId> {
        let VideoLibrary { chunks, addr, leader, .. } = self.library;
        let headers = PutHeaders::new(*leader, 0);
        let hash = Hash::of(&webvtt);
        chunks
            .put(&addr.to_string(), headers, self.asset, hash, webvtt.clone(), TIME_LIMIT)
            .await?;

        self.list(self.with_one_chunk(original(), 0, &webvtt).await?).await?;
        let subtitles = Track::new("s0", TrackKind::Subtitle, "webvtt");
        let tracks = vec![
            self.with_one_chunk(audio(), SEGMENT_SECONDS * 1_000_000, &webvtt).await?,
            self.with_one_chunk(subtitles, 0, &webvtt).await?,
        ];
        self.commit(tracks).await
    }

    async fn with_one_chunk(
        &self,
        track: Track,
        duration_us: u64,
        chunk: &Bytes,
    ) -> BenchResult<Track> {
        let mut builder = TrackBuilder::new(track, self.ballot, Scheme::REPLICATED);
        builder.push_segment(0, duration_us, vec![chunk.clone()]);
        let data = vec![ChunkRef { hash: Hash::of(chunk), bytes: u32::try_from(chunk.len())? }];
        let parts = builder.group_stored(0, StoredGroup { data, ..StoredGroup::default() });

        let (track, last) = builder.finish();
        for part in parts.into_iter().chain(last) {
            self.put(part).await?;
        }
        Ok(track)
    }

    async fn list(&self, original: Track) -> BenchResult<()> {
        let upload = self.id;
        let ballot = self.ballot;
        let sha256 = original.sha256;
        let bytes = original.bytes;
        self.library
            .propose_with_retry(Command::UploadReceived { upload, ballot, sha256, bytes })
            .await?;

        let source = SourceInfo { container: "mp4".to_owned(), ..SourceInfo::default() };
        let stored = Command::OriginalStored {
            upload,
            ballot,
            source,
            track: Box::new(original),
            sidecars: Vec::new(),
        };
        self.library.propose_with_retry(stored).await?;
        Ok(())
    }

    /// Lists the video and creates its tracks. The original's parts must be committed.
    pub(crate) async fn finish(&self, original: Track) -> BenchResult<VideoId> {
        self.list(original).await?;

        let picture = Track {
            width: 1280,
            height: 720,
            fps_milli: 25_000,
            ..Track::new("v0", TrackKind::Video, "h264")
        };
        let made = [
            self.gather(picture, SEGMENTS, PICTURE_CHUNKS, chunk_bytes_max()),
            self.gather(audio(), SEGMENTS, 1, AUDIO_CHUNK_BYTES),
        ];

        let mut tracks = Vec::new();
        for (track, parts) in made {
            for part in parts {
                self.put(part).await?;
            }
            tracks.push(track);
        }
        self.commit(tracks).await
    }

    async fn commit(&self, tracks: Vec<Track>) -> BenchResult<VideoId> {
        let Self { id: upload, ballot, .. } = *self;
        let commit = Command::Commit {
            upload,
            ballot,
            tracks,
            source: None,
            failure: None,
            cause: None,
            sidecars: Vec::new(),
        };
        match self.library.propose_with_retry(commit).await? {
            Response::Listed { video, .. } => Ok(video),
            other => Err(format!("not listed: {other:?}").into()),
        }
    }
}

pub(crate) fn chunk_bytes_max() -> u32 {
    u32::try_from(CHUNK_BYTES_MAX).unwrap_or(u32::MAX)
}

pub(crate) fn original() -> Track {
    Track::new(ORIGINAL_TRACK, TrackKind::Original, "mp4")
}

fn audio() -> Track {
    Track { sample_rate: 48_000, channels: 2, ..Track::new("a0", TrackKind::Audio, "aac") }
}
