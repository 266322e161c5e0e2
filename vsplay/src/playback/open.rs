//! Finds a video by its name, and creates the engine that plays it.

use std::{
    sync::{Arc, Mutex},
    time::{Duration, Instant},
};

use vs_client::{
    cli,
    cli::names::{Matches, SCANNED_VIDEOS_MAX, find_matches},
    connect::{
        FailoverClient,
        rpc::{Message, Rpc},
    },
    read::{reader::VideoReader, video::VideoManifest},
    rpc,
};
use vs_core::{
    error::{ErrorCode, Failure},
    limit::PAGE_ITEMS_MAX,
    sync::lock,
    unit,
};
use vs_library::watching::Languages;
use vs_wire::v1::{self, VideoStatus};
use vsplay_core::live::LIVE_DELAY;

use super::{engine::Engine, netem, outbox::Outbox, positions};
use crate::{options::Options, tracks};

/// How long somebody at the keyboard waits for a list or a change.
pub(crate) const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// An idle node has to load its model first.
const SEEN_TIMEOUT: Duration = Duration::from_secs(30);
/// After a read without a quorum, reads are stale for this long, so that not each of them waits to fail.
const STALE_FALLBACK_TIME: Duration = Duration::from_secs(30);
const FIRST_SLICE_POLL: Duration = Duration::from_millis(300);

/// A cluster that has answered, and the options with which its videos are opened.
#[derive(Clone, Debug)]
pub(crate) struct Library {
    pub(crate) cluster: FailoverClient,
    pub(crate) outbox: Outbox,
    pub(crate) options: Arc<Options>,
    /// Whether `--stale` was given.
    pub(crate) stale: bool,
    /// When a read last failed for lack of a quorum. Clones share it.
    pub(crate) quorum_lost_at: Arc<Mutex<Option<Instant>>>,
    /// How long connecting took.
    pub(crate) connect: Duration,
    /// What was chosen in this run. It counts more than the account's languages.
    pub(crate) chosen: Languages,
    /// The moment that a search has found, at which the next video starts.
    pub(crate) moment: Option<Duration>,
}

impl Library {
    fn is_stale(&self) -> bool {
        self.stale
            || lock(&self.quorum_lost_at).is_some_and(|at| at.elapsed() < STALE_FALLBACK_TIME)
    }

    /// Makes the next reads stale if this failure says that there is no quorum. Returns whether it does.
    fn note_lost_quorum(&self, failure: &Failure) -> bool {
        let is_lost = failure.code == ErrorCode::NoQuorum;
        if is_lost {
            *lock(&self.quorum_lost_at) = Some(Instant::now());
        }
        is_lost
    }

    /// Reads the latest state, or without a quorum that of the answering node. `request` gets the consistency to ask for.
    pub(crate) async fn read<Q: Message, T: Message>(
        &self,
        timeout: Duration,
        request: impl Fn(i32) -> Q,
        rpc: Rpc<Q, T>,
    ) -> Result<T, Failure> {
        if !self.is_stale() {
            match self
                .cluster
                .query(timeout, request(v1::Consistency::Linearizable.into()), rpc)
                .await
            {
                Err(failure) if self.note_lost_quorum(&failure) => {}
                answer => return Ok(answer?.value),
            }
        }
        Ok(self.cluster.query(timeout, request(v1::Consistency::Stale.into()), rpc).await?.value)
    }

    pub(crate) async fn browse(
        &self,
        request: v1::BrowseRequest,
    ) -> Result<v1::BrowseResponse, Failure> {
        self.read(
            ANSWER_TIMEOUT,
            |consistency| v1::BrowseRequest { consistency, ..request.clone() },
            rpc!(library.browse),
        )
        .await
    }

    /// A playlist by its name or its id, and the ids of all its videos.
    pub(crate) async fn playlist(
        &self,
        name: &str,
    ) -> Result<(v1::Playlist, Vec<String>), Failure> {
        let mut request = v1::BrowseRequest::of(v1::Shelf::Playlist, name, PAGE_ITEMS_MAX);
        let mut videos = Vec::new();
        loop {
            let page = self.browse(request.clone()).await?;
            videos.extend(page.videos().map(|video| video.id.clone()));

            match page.next_offset(request.offset) {
                None => return Ok((page.playlist.unwrap_or_default(), videos)),
                Some(next) => request.offset = next,
            }
        }
    }

    pub(crate) async fn describe(&self, video: &str) -> Result<v1::VideoDetail, Failure> {
        let request = |consistency| v1::GetVideoRequest {
            video: video.to_owned(),
            consistency,
            ..Default::default()
        };
        self.read(ANSWER_TIMEOUT, request, rpc!(meta.get_video)).await
    }

    /// Finds the videos that words, a pattern or a folder may mean. A failure counts as no match.
    pub(crate) async fn loose_matches(&self, typed: &str) -> Option<Matches> {
        let list = async |request: v1::ListVideosRequest| {
            let with_consistency =
                |consistency| v1::ListVideosRequest { consistency, ..request.clone() };
            self.read(ANSWER_TIMEOUT, with_consistency, rpc!(meta.list_videos)).await
        };
        find_matches(typed, &[], SCANNED_VIDEOS_MAX, list).await.ok()?
    }

    /// Fetches a video's record, without the other details that [`Self::describe`] returns.
    pub(crate) async fn video(&self, id: &str) -> Result<v1::Video, Failure> {
        Ok(self.describe(id).await?.video.unwrap_or_default())
    }

    /// The ranked matches for the words of a request of the list [`v1::Shelf::Search`].
    pub(crate) async fn search(
        &self,
        request: v1::BrowseRequest,
    ) -> Result<v1::BrowseResponse, Failure> {
        // Any other order would have to read the record of every match.
        let sort = if request.order() == v1::Order::Added { "-created_at" } else { "" };
        let ranked = |consistency| v1::FindRequest {
            sort: sort.to_owned(),
            fuzzy: true,
            text: request.name.clone(),
            offset: request.offset,
            limit: request.limit,
            consistency,
            with_series: true,
            ..Default::default()
        };
        self.read(ANSWER_TIMEOUT, ranked, rpc!(search.find)).await
    }

    /// The videos with moments whose picture fits these words.
    pub(crate) async fn find_seen(
        &self,
        words: &str,
        offset: u64,
        limit: u32,
    ) -> Result<v1::BrowseResponse, Failure> {
        let request = |consistency| v1::FindRequest {
            text: words.to_owned(),
            seen: true,
            offset,
            limit,
            consistency,
            ..Default::default()
        };
        self.read(SEEN_TIMEOUT, request, rpc!(search.find)).await
    }

    /// For a stream that has just begun, this waits until its first seconds are recorded.
    async fn load_manifest(&self, video: &str, stale: bool) -> Result<VideoManifest, Failure> {
        let timeout = self.options.settings.progress_timeout;
        let id = cli::resolve_video(&self.cluster, video, stale, timeout).await?;
        let began = Instant::now();

        loop {
            let manifest = VideoManifest::load_from(&self.cluster, &id, stale, timeout).await?;
            let stream = manifest.video.stream();
            if stream.is_open()
                && let Some(program) = self.options.player.program()
            {
                let failure = Failure::new(
                    ErrorCode::NotSupported,
                    format!("cannot play a live stream through {program}"),
                );
                return Err(failure.hint(format!(
                    "run it directly with the HLS address from `vsctl live show {}`",
                    manifest.id.short()
                )));
            }

            if !stream.is_open() || !manifest.tracks.is_empty() {
                return Ok(manifest);
            }
            if stream == v1::StreamState::Scheduled || began.elapsed() > timeout {
                return Err(Failure::new(ErrorCode::Conflict, "the stream has not started")
                    .hint("`vsctl live ls` shows when it is live"));
            }
            tokio::time::sleep(FIRST_SLICE_POLL).await;
        }
    }

    /// Loads the manifest of a video and prepares its playback. The times of the report count from
    /// `began`.
    pub(crate) async fn open(&self, video: &str, began: Instant) -> Result<Engine, Failure> {
        let Self { cluster, outbox, options, connect, chosen, moment, .. } = self.clone();
        let mut options = Options::clone(&options);

        let mut stale = self.is_stale();
        let manifest = match self.load_manifest(video, stale).await {
            Err(failure) if !stale && self.note_lost_quorum(&failure) => {
                stale = true;
                self.load_manifest(video, stale).await?
            }
            loaded => loaded?,
        };
        let is_live = manifest.video.stream().is_open();
        cluster.add_endpoints(manifest.nodes.values().map(|node| node.addr.clone()));
        if self.stale
            && options.headless
            && let Some(age) = manifest.age
        {
            eprintln!("note: stale read, {} old", unit::duration_in_words(age));
        }

        // Scripts get the same tracks whatever their account has watched.
        if options.saves_position {
            let remembered = manifest.languages.clone().unwrap_or_default();
            let languages = Languages {
                audio: chosen.audio.or(remembered.audio),
                subtitles: chosen.subtitles.or(remembered.subtitles),
            };
            tracks::prefer(&mut options.tracks, &manifest.tracks, languages);
        }
        let tracks = tracks::select_tracks(&manifest.tracks, &options.tracks)
            .map_err(|failure| explain_missing_tracks(failure, &manifest))?;
        let end = tracks
            .selected
            .iter()
            .map(|track| Duration::from_micros(track.duration_us))
            .max()
            .unwrap_or_default();
        if options.settings.start >= end && !end.is_zero() {
            let start = unit::format_hms(options.settings.start);
            let end = unit::format_hms(end);
            return Err(Failure::new(
                ErrorCode::Invalid,
                format!("--start {start} is past the end of the video ({end})"),
            ));
        }

        let end = options.settings.end.unwrap_or(end);
        let present = (is_live && !options.has_start && options.settings.end.is_none())
            .then(|| end.saturating_sub(LIVE_DELAY));
        // Subtitles may go on after the end of their video.
        let moment = moment.filter(|moment| *moment < end).or(present);
        let left_at = options.saves_position.then(|| positions::load(manifest.id, &manifest.video));
        let left_at = left_at.flatten().filter(|position| *position < end);
        let resumed = if options.resumes && moment.is_none() { left_at } else { None };
        options.settings.start = moment.or(resumed).unwrap_or(options.settings.start);

        if let Some(links) = &options.netem {
            netem::install(links, &manifest);
        }
        let mut engine = Engine::new(
            cluster,
            outbox,
            VideoReader::new(manifest, stale),
            tracks,
            &options,
            connect,
            began,
        )
        .await?;
        engine.may_be_lookup = resumed.is_none() && moment.or(left_at).is_some();
        if stale && !self.stale {
            engine.notify("no quorum: playing from this node's metadata, which may be out of date");
        }
        if let Some(position) = resumed {
            engine.notify(&format!(
                "resumed at {}; --no-resume starts over",
                unit::format_hms(position)
            ));
        }
        Ok(engine)
    }
}

/// Replaces the failure by a more helpful one if the video has no track but its original.
fn explain_missing_tracks(failure: Failure, manifest: &VideoManifest) -> Failure {
    if manifest.tracks.iter().any(|track| track.kind != vs_core::manifest::TrackKind::Original) {
        return failure;
    }

    let is_processing =
        matches!(manifest.video.status(), VideoStatus::Uploading | VideoStatus::Processing);
    let id = manifest.id.short();
    let (code, what, hint) = if is_processing {
        (
            ErrorCode::Conflict,
            "the video is still being processed",
            format!("`vsctl show {id}` shows when it is ready"),
        )
    } else {
        (
            ErrorCode::NotSupported,
            "the video has no tracks to play",
            format!("download the original: `vsctl download {id}`"),
        )
    };

    let mut failure = Failure::new(code, what);
    if !manifest.video.note.is_empty() {
        failure = failure.because(&manifest.video.note);
    }
    failure.hint(hint)
}
