//! The videos to play in turn, and the prefetch of the next one.

use std::{
    collections::VecDeque,
    sync::Arc,
    time::{Duration, Instant},
};

use rand::seq::SliceRandom;
use tokio::{sync::oneshot, task::JoinHandle};
use vs_client::rpc;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    id::VideoId,
    limit::PAGE_ITEMS_MAX,
    natural::NaturalKey,
    text::fold,
};
use vs_library::{folder::FolderPath, watching::Languages};
use vs_wire::v1;
use vsplay_core::event::Event;

use crate::playback::{
    engine::Engine,
    open::{ANSWER_TIMEOUT, Library},
};

/// The videos that are still to be played.
pub(super) struct PlayList {
    library: Library,
    videos: VecDeque<String>,
    /// With `--loop`, the videos of this round that could be opened. They make up the next round.
    played: Vec<String>,
    /// Whether each episode is followed by the next. A list of several videos is played as it is.
    follows_series: bool,
    /// How many videos the playlist has that is being played.
    playlist_length: Option<usize>,
    /// The last video that could not be opened. It decides the exit code.
    skipped: Option<Failure>,
    /// The task that prefetches the first of `videos`. It returns its engine when the sender is
    /// dropped.
    prefetch: Option<(oneshot::Sender<()>, JoinHandle<Option<Engine>>)>,
}

impl PlayList {
    pub(super) fn new(library: Library) -> Self {
        Self {
            library,
            videos: VecDeque::new(),
            played: Vec::new(),
            follows_series: false,
            playlist_length: None,
            prefetch: None,
            skipped: None,
        }
    }

    /// Replaces the list by these videos, or by those of `--folder` or `--playlist`.
    pub(super) async fn fill(&mut self, named: Vec<String>) -> Result<(), Failure> {
        if let Some(playlist) = self.library.options.playlist.clone() {
            return self.fill_with_playlist(&playlist, None).await;
        }

        let options = &self.library.options;
        self.follows_series = options.is_interactive && named.len() == 1 && !options.loops;
        self.playlist_length = None;

        let videos = match &options.folder {
            Some(folder) => videos_in(&FolderPath::of_tag(&fold(folder)), &self.library).await?,
            None if named.is_empty() => videos_in(&FolderPath::default(), &self.library).await?,
            None => named,
        };
        self.begin_round(videos);
        Ok(())
    }

    fn begin_round(&mut self, mut videos: Vec<String>) {
        if self.library.options.shuffles {
            videos.shuffle(&mut rand::rng());
        }
        self.videos = videos.into();
        self.played.clear();
        self.prefetch = None;
    }

    /// Replaces the list by the videos of a playlist, from `first` on.
    pub(super) async fn fill_with_playlist(
        &mut self,
        playlist: &str,
        first: Option<&str>,
    ) -> Result<(), Failure> {
        let (playlist, mut videos) = self.library.playlist(playlist).await?;
        if videos.is_empty() {
            let what = format!("the playlist {} is empty", playlist.name);
            return Err(Failure::new(ErrorCode::NotFound, what).hint("vsctl playlist add NAME ID"));
        }

        self.follows_series = false;
        self.playlist_length = Some(videos.len());

        let start = videos.iter().position(|video| Some(video.as_str()) == first);
        self.begin_round(videos.split_off(start.unwrap_or(0)));
        self.played = videos;
        Ok(())
    }

    pub(super) fn has_next(&self) -> bool {
        !self.videos.is_empty() || self.library.options.loops
    }

    /// Has the first video start at this moment, in place of where it was left.
    pub(super) fn start_at(&mut self, moment: Option<Duration>) {
        self.library.moment = moment;
    }

    /// Queues the episode after this video. Returns the video's place in its season or its playlist, as in `2 of 11`.
    pub(super) async fn follow(&mut self, current: &Engine) -> Option<String> {
        if let Some(length) = self.playlist_length {
            return Some(format!("{} of {length}", length - self.videos.len()));
        }
        if !self.follows_series {
            return None;
        }

        // If this fails, the video still plays.
        let request = v1::GetNeighboursRequest { video: current.manifest.id.to_string() };
        let asked =
            self.library.cluster.query(ANSWER_TIMEOUT, request, rpc!(library.get_neighbours));
        let v1::Neighbours { number, count, next, .. } = asked.await.ok()?.value;
        self.videos.extend(next.map(|next| next.id));
        (count > 0).then(|| format!("{number} of {count}"))
    }

    /// Has the following videos play in these languages, if they have them.
    pub(super) fn prefer(&mut self, chosen: &Languages) {
        if self.library.chosen == *chosen {
            return;
        }
        self.library.chosen.clone_from(chosen);
        self.prefetch = None;

        // An episode without the language of the command line is played all the same.
        if self.follows_series {
            let tracks = &mut Arc::make_mut(&mut self.library.options).tracks;
            tracks.audio = chosen.audio.clone().filter(|name| name == "off");
            tracks.subs = chosen.subtitles.clone().filter(|name| name == "off");
        }
    }

    /// Begins to fetch the next video once all the rest of this one is buffered.
    pub(super) fn prefetch(&mut self, current: &Engine, screen_lines: u32) {
        let is_due = self.prefetch.is_none()
            && current.player.selected().all(|track| current.player.is_fed(track));
        if !is_due {
            return;
        }
        let Some(video) = self.videos.front().cloned() else { return };

        let library = self.library.clone();
        let (take, mut taken) = oneshot::channel();
        let task = tokio::spawn(async move {
            // If this fails, the video is opened again in its turn, and the error is reported then.
            let mut engine = library.open(&video, Instant::now()).await.ok()?;
            engine.dispatch(Event::ScreenLines(screen_lines));
            engine.dispatch(Event::Prefetch);

            loop {
                tokio::select! {
                    () = engine.process_next_event() => {}
                    _ = &mut taken => return Some(engine),
                }
            }
        });
        self.prefetch = Some((take, task));
    }

    /// Opens the next video, skipping those that cannot be opened. At the end of the list it
    /// returns none, or the failure of the last video that was skipped.
    pub(super) async fn next(&mut self, began: Instant) -> Result<Option<Engine>, Failure> {
        let mut notices = Vec::new();
        while let Some(video) = self.pop() {
            let opened = self.open(&video, began).await;
            // `--start` and the moment of a search apply only to the first video.
            self.library.moment = None;
            Arc::make_mut(&mut self.library.options).settings.start = Duration::ZERO;

            match opened {
                Ok(mut engine) => {
                    self.played.push(engine.manifest.id.to_string());
                    notices.iter().for_each(|notice: &String| engine.notify(notice));
                    return Ok(Some(engine));
                }
                Err(failure) if matches!(failure.code.exit_status(), Exit::Unavailable) => {
                    return Err(failure);
                }
                Err(failure) => {
                    notices.push(format!("skipped {video}: {}", failure.what));
                    self.skipped = Some(self.with_matches(&video, failure).await);
                }
            }
        }

        // The last notice would only repeat the failure itself.
        notices.pop();
        match self.skipped.take() {
            Some(failure) => Err(notices.into_iter().fold(failure, Failure::because)),
            None => Ok(None),
        }
    }

    /// Takes the next video. A loop ends after a round in which no video could be opened.
    fn pop(&mut self) -> Option<String> {
        if self.videos.is_empty() && self.library.options.loops {
            let played = std::mem::take(&mut self.played);
            self.begin_round(played);
            Arc::make_mut(&mut self.library.options).resumes = false;
        }
        self.videos.pop_front()
    }

    /// Names the videos that may have been meant by a name that was not found.
    async fn with_matches(&self, name: &str, failure: Failure) -> Failure {
        if failure.code == ErrorCode::NotFound
            && name.parse::<VideoId>().is_err()
            && failure.why.is_empty()
            && let Some(matches) = self.library.loose_matches(name).await
        {
            return matches.explain(name, failure);
        }
        failure
    }

    async fn open(&mut self, video: &str, began: Instant) -> Result<Engine, Failure> {
        // The closure drops the sender before the task is awaited, which makes the task return.
        if let Some(task) = self.prefetch.take().map(|(_, task)| task)
            && let Ok(Some(mut engine)) = task.await
        {
            engine.dispatch(Event::Resume);
            return Ok(engine);
        }
        self.library.open(video, began).await
    }
}

/// The playable videos in a folder or below it. The folder's case must be folded.
async fn videos_in(folder: &FolderPath, library: &Library) -> Result<Vec<String>, Failure> {
    let mut request = v1::ListVideosRequest {
        limit: PAGE_ITEMS_MAX,
        statuses: vec![v1::VideoStatus::Ready.into()],
        ..Default::default()
    };

    let mut found = Vec::new();
    loop {
        let timeout = library.options.settings.progress_timeout;
        let next_page = |consistency| v1::ListVideosRequest { consistency, ..request.clone() };
        let page = library.read(timeout, next_page, rpc!(meta.list_videos)).await?;

        for video in page.items {
            let own_folder = FolderPath::of_tag(&fold(video.folder().as_str()));
            if folder.is_top() || folder.contains(&own_folder) {
                found.push((
                    format!("{}/{}", own_folder.as_str(), fold(&video.file_name)),
                    video.id,
                ));
            }
        }

        request.page_token = page.next_page_token;
        if request.page_token.is_empty() {
            break;
        }
    }

    if found.is_empty() {
        return Err(match &library.options.folder {
            Some(typed) => {
                Failure::new(ErrorCode::NotFound, format!("no videos in the folder `{typed}`"))
                    .hint("vsctl folder ls")
            }
            None => Failure::new(ErrorCode::NotFound, "there are no videos yet")
                .hint("upload one: `vsctl upload FILE`"),
        });
    }
    found.sort_by_cached_key(|(path, _)| NaturalKey::of(path));
    Ok(found.into_iter().map(|(_, id)| id).collect())
}
