//! A library with its search service, and short ways to fill and search it.

use std::{
    path::PathBuf,
    sync::Arc,
    time::{Duration, Instant},
};

use vs_core::{
    error::Failure,
    id::{Ballot, VideoId},
    manifest::ORIGINAL_TRACK,
    media::details::Chapter,
};
use vs_library::folder::FOLDER_TAG;
use vs_wire::v1::{self, entry::Item};
use vsd_base::{boxed, call::Call};
use vsd_cluster::testing::call_of;
use vsd_core_state::{
    access::caller::Caller,
    meta::{
        Command, UploadBegin,
        table::{Response, SourceInfo},
    },
    testing as fixture,
};
use vsd_library::{
    testing::TempLibrary,
    videos::change::{Change, Edit},
};
use vsd_meta::testing::propose_accepted;

use super::corpus::VIDEOS;
use crate::service::SearchService;

const TIMEOUT: Duration = Duration::from_secs(60);
/// The number of the concert's upload. [`TempLibrary`] counts its own from 1.
const CONCERT: u8 = 255;

/// No indexer runs in the background: the index changes only when a test lets it catch up.
pub(super) struct TempSearch {
    pub(super) search: Arc<SearchService>,
    pub(super) library: TempLibrary,
}

impl TempSearch {
    /// One without videos and without an index.
    #[boxed]
    pub(super) async fn new() -> Self {
        Self::of(TempLibrary::new().await)
    }

    /// Starts the service with the library's configuration, and with any index that it has.
    pub(super) fn of(library: TempLibrary) -> Self {
        let node = &library.node;
        let search = SearchService::new(&node.config, &node.meta, &library, &library.reader, None);
        Self { search: Arc::new(search.expect("the settings are valid")), library }
    }

    /// Closes the index.
    pub(super) fn stop(self) -> TempLibrary {
        self.library
    }

    /// An indexed library of one video, `Wedding`.
    #[boxed]
    pub(super) async fn with_wedding() -> Self {
        let node = Self::new().await;
        node.add("Wedding", &["Hello", "Cake for all", "Music", "More cake"]).await;
        node.catch_up().await;
        node
    }

    /// An indexed library of all videos of the corpus.
    #[boxed]
    pub(super) async fn filled() -> Self {
        let node = Self::new().await;
        for (path, cues) in VIDEOS {
            node.add(path, cues).await;
        }
        node.add_concert().await;
        node.catch_up().await;
        node
    }

    /// Adds a video as if `PATH.mp4` had been uploaded with these cues.
    #[boxed]
    pub(super) async fn add(&self, path: &str, cues: &[&str]) -> VideoId {
        let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
        let describe = |upload: &mut UploadBegin| {
            upload.title = name.to_owned();
            upload.file_name = format!("{name}.mp4");
            if !folder.is_empty() {
                upload.tags.insert(FOLDER_TAG.to_owned(), folder.to_owned());
            }
        };

        let id = self.library.add_video_with(describe).await;
        if !cues.is_empty() {
            self.add_subtitles(&id.to_string(), cues).await;
        }
        id
    }

    /// The cues begin at 1, 3, 5 and 7 seconds.
    #[boxed]
    pub(super) async fn add_subtitles(&self, video: &str, cues: &[&str]) {
        let mut webvtt = "WEBVTT\n\n".to_owned();
        for (second, text) in (1..).step_by(2).zip(cues) {
            webvtt += &format!("00:00:0{second}.000 --> 00:00:0{}.900\n{text}\n\n", second + 1);
        }

        let request = v1::AddTrackRequest {
            video: video.to_owned(),
            sidecar: Some(v1::Sidecar { data: webvtt.into_bytes(), ..Default::default() }),
            ..Default::default()
        };
        self.library.add_track(&anybody(), request).await.expect("the subtitles are stored");
    }

    /// Adds a video with chapters. Only an upload brings chapters, so this proposes what an uploader would.
    #[boxed]
    async fn add_concert(&self) {
        let begin = UploadBegin {
            title: "Concert".to_owned(),
            file_name: "MVI_4711.mkv".to_owned(),
            description: "Orchestré".to_owned(),
            tags: [("place".to_owned(), "castle".to_owned())].into(),
            ..fixture::begin(CONCERT)
        };
        let upload = begin.upload;
        let opened = self.propose(Command::UploadBegin(Box::new(begin))).await;
        let Response::Opened { asset, .. } = opened else { panic!("not opened: {opened:?}") };

        let chapters = [("Overture", 0), ("Dance of the candles", 6_000_000)]
            .map(|(title, start_us)| Chapter { title: title.to_owned(), start_us });
        let source = SourceInfo { chapters: chapters.into(), ..SourceInfo::default() };

        let ballot = Ballot(1);
        let sha256 = fixture::content_hash(CONCERT);
        let put = |track, no| fixture::put(asset, ballot, &fixture::part(track, no, CONCERT));
        let tracks = vec![fixture::track("v0", ballot, 1, CONCERT)];
        for command in [
            Command::UploadReceived { upload, ballot, sha256, bytes: fixture::ORIGINAL_BYTES },
            put(ORIGINAL_TRACK, 0),
            put(ORIGINAL_TRACK, 1),
            fixture::original_stored(CONCERT, ballot, CONCERT),
            put("v0", 0),
            Command::Commit {
                upload,
                ballot,
                tracks,
                source: Some(source),
                failure: None,
                cause: None,
                sidecars: Vec::new(),
            },
        ] {
            self.propose(command).await;
        }
    }

    #[boxed]
    pub(super) async fn propose(&self, command: Command) -> Response {
        propose_accepted(&self.library.node.meta, command).await
    }

    #[boxed]
    pub(super) async fn change(&self, video: &str, change: Change) {
        self.library.change(&anybody(), video, change, false).await.expect("it is changed");
    }

    pub(super) async fn set_description(&self, video: &str, description: &str) {
        let edit = Edit { description: Some(description.to_owned()), ..Edit::default() };
        self.change(video, Change::Edit(Box::new(edit))).await;
    }

    /// Lets the index take in all that has happened.
    pub(super) async fn catch_up(&self) {
        self.try_catch_up().await.expect("the index is written");
    }

    #[boxed]
    pub(super) async fn try_catch_up(&self) -> Result<(), Failure> {
        let indexer = self.search.indexer.as_ref().expect("the node keeps an index");
        while indexer.take_in_events().await? {}
        Ok(())
    }

    pub(super) fn index_folder(&self) -> PathBuf {
        self.library.node.meta.data_dir().join("search")
    }

    pub(super) async fn page(&self, request: v1::FindRequest) -> v1::BrowseResponse {
        self.search.find(&Caller::AuthDisabled, request).await.expect("it answers")
    }

    /// The titles of the matches, in their order.
    pub(super) async fn found(&self, text: &str) -> Vec<String> {
        titles(&self.page(typed(text)).await)
    }
}

pub(super) fn anybody() -> Call {
    call_of(Caller::AuthDisabled)
}

pub(super) fn typed(text: &str) -> v1::FindRequest {
    v1::FindRequest { text: text.to_owned(), ..Default::default() }
}

pub(super) fn videos(page: &v1::BrowseResponse) -> Vec<&v1::Video> {
    let videos = page.entries.iter().map(|entry| match &entry.item {
        Some(Item::Video(video)) => video,
        other => panic!("not a video: {other:?}"),
    });
    videos.collect()
}

pub(super) fn titles(page: &v1::BrowseResponse) -> Vec<String> {
    videos(page).into_iter().map(|video| video.title.clone()).collect()
}

pub(super) async fn wait_until(what: &str, holds: impl AsyncFn() -> bool) {
    let began = Instant::now();
    while !holds().await {
        assert!(began.elapsed() < TIMEOUT, "waited in vain for {what}");
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
}
