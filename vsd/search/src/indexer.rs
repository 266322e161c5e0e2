//! Feeds an index from the event stream, and builds it again when that is not enough.
//!
//! An event only says which video to look at. Its document is made from the state, so it does no
//! harm to take an event in twice.

use std::{
    collections::HashSet,
    sync::{Arc, Mutex},
    time::Duration,
};

use futures::future::join_all;
use tokio::{
    task::block_in_place,
    time::{Instant, sleep, timeout},
};
use vs_core::{
    backoff::Backoff,
    error::{ErrorCode, Failure},
    event_type::EventType,
    id::VideoId,
    limit::{PAGE_ITEMS_MAX, SIDECAR_BYTES_MAX},
    manifest::TrackKind,
    sync::lock,
};
use vsd_base::{poll::BEAT, supervisor::idle};
use vsd_core_catalog::search::{document::Document, query::Field};
use vsd_core_state::meta::table::{
    AssetRecord,
    chats::{ChatMode, MESSAGES_MAX},
    journal::{About, Changed, JournalEntry, Report},
};
use vsd_library::{
    Library,
    videos::{find::asset_of, reader::NodeReader},
};
use vsd_meta::Meta;

use crate::engine::{Batch, Checkpoint, Engine, Generation, Origin};

/// How often the index is checked while no events arrive, since it may have disappeared.
const IDLE_INTERVAL: Duration = Duration::from_secs(2);
/// Lets events gather, and leaves the machine to others while a backlog is indexed.
const ROUND_PAUSE: Duration = Duration::from_millis(250);
/// A chat is indexed whole, with its video. So new messages wait this many times as long as the last
/// round took, within these bounds.
const CHAT_PAUSE_FACTOR: u32 = 100;
const CHAT_PAUSE_MAX: Duration = Duration::from_secs(30);
/// The pauses between attempts at subtitles that cannot be read.
const BACKOFF: Backoff = Backoff { first: Duration::from_secs(2), max: Duration::from_secs(120) };
/// The longest pause after a failure.
const FAILURE_PAUSE_MAX: Duration = Duration::from_secs(600);
const SUBTITLE_TIMEOUT: Duration = Duration::from_secs(5);
const VIDEOS_AT_ONCE: usize = 8;
const BATCH_BYTES_MAX: usize = 2 << 20;
const BATCH_VIDEOS_MAX: usize = 1_000;

#[derive(Debug)]
pub(crate) struct Indexer {
    pub(crate) meta: Meta,
    pub(crate) library: Library,
    pub(crate) reader: Arc<NodeReader>,
    pub(crate) engine: Box<dyn Engine>,
    pub(crate) origin: Origin,
    /// Why the indexer's last round failed, if it did.
    pub(crate) failure: Mutex<Option<Failure>>,
}

/// When subtitles that could not be read are tried next.
struct Retry {
    at: Instant,
    pause: Duration,
}

impl Retry {
    fn after(pause: Duration) -> Self {
        Self { at: Instant::now() + pause, pause }
    }
}

impl Indexer {
    /// Runs for ever.
    pub(crate) async fn run(&self) {
        let mut retry = Retry { at: Instant::now(), pause: BACKOFF.first };
        loop {
            let began = Instant::now();
            let seen = self.last_event();
            let round = Box::pin(self.round(&mut retry)).await;
            *lock(&self.failure) = round.clone().err();
            let chat_pause =
                (began.elapsed() * CHAT_PAUSE_FACTOR).clamp(IDLE_INTERVAL, CHAT_PAUSE_MAX);

            // A build that fails near its end must not keep the machine busy with starting over.
            if let Err(failure) = round {
                tracing::warn!(%failure, "cannot update the search index; will retry");
                idle(sleep((2 * began.elapsed()).clamp(IDLE_INTERVAL, FAILURE_PAUSE_MAX))).await;
            }
            self.meta.poller().sleep(ROUND_PAUSE).await;
            self.wait_for_work(seen.unwrap_or(0), began, chat_pause).await;
        }
    }

    /// Waits until the events after `seen` call for the next round, or it is due anyway.
    async fn wait_for_work(&self, mut seen: u64, last_round: Instant, chat_pause: Duration) {
        let mut pause = IDLE_INTERVAL;
        loop {
            // The next round meets an error itself, and reports it.
            let Ok(events) = self.meta.local().view().journal(seen, PAGE_ITEMS_MAX) else { return };
            if events.iter().any(|event| event.report.kind != EventType::MessagePosted) {
                return;
            }
            if let Some(last) = events.last() {
                seen = last.position.id;
                pause = chat_pause;
            }

            if last_round.elapsed() >= pause {
                return;
            }
            self.meta.poller().next_poll(BEAT).await;
        }
    }

    fn last_event(&self) -> Option<u64> {
        self.meta.local().view().journal_bounds().ok().map(|bounds| bounds.last.id)
    }

    fn is_my_turn(&self) -> bool {
        !self.engine.is_shared() || self.meta.leader_term().is_some()
    }

    async fn round(&self, retry: &mut Retry) -> Result<(), Failure> {
        if !self.is_my_turn() {
            return Ok(());
        }

        loop {
            while self.take_in_events().await? {}
            if Instant::now() < retry.at {
                return Ok(());
            }

            let ids = self.engine.incomplete(VIDEOS_AT_ONCE).await?;
            if ids.is_empty() {
                *retry = Retry::after(BACKOFF.first);
                return Ok(());
            }

            let completed = self.index(Generation::Live, ids, None).await?;
            if completed == 0 {
                *retry = Retry::after(BACKOFF.after(retry.pause));
                return Ok(());
            }
            sleep(ROUND_PAUSE).await;
        }
    }

    /// Takes in one page of events, or builds the index again. Returns whether more may wait.
    pub(crate) async fn take_in_events(&self) -> Result<bool, Failure> {
        let Some(events) = self.next_events().await? else {
            self.rebuild().await?;
            return Ok(true);
        };
        let Some(last) = events.last() else { return Ok(false) };

        let mut seen = HashSet::new();
        let changed = events.iter().filter_map(|event| video_with_new_words(&event.report));
        let ids = changed.filter(|id| seen.insert(*id)).collect();
        let checkpoint = Checkpoint { origin: self.origin, position: last.position };
        self.index(Generation::Live, ids, Some(checkpoint)).await?;
        Ok(events.len() == PAGE_ITEMS_MAX as usize)
    }

    /// The events after the checkpoint. `None` if the index has to be built again instead.
    async fn next_events(&self) -> Result<Option<Vec<JournalEntry>>, Failure> {
        let Some(checkpoint) = self.trusted_checkpoint().await? else { return Ok(None) };
        let state = self.meta.local();
        if checkpoint.position < state.view().journal_bounds()?.dropped {
            return Ok(None);
        }

        let events = state.view().journal(checkpoint.position.id, PAGE_ITEMS_MAX)?;
        if events.iter().any(|event| needs_rebuild(&event.report)) {
            return Ok(None);
        }
        Ok(Some(events))
    }

    /// Deletes an index that was made of something else, since it must not be searched any more.
    async fn trusted_checkpoint(&self) -> Result<Option<Checkpoint>, Failure> {
        let Some(checkpoint) = self.engine.checkpoint().await? else { return Ok(None) };

        // Either this node is still catching up, or the metadata was put back from a copy.
        let is_ahead = self.last_event() < Some(checkpoint.position.id)
            && self.meta.read().await?.view().journal_bounds()?.last < checkpoint.position;
        if is_ahead || checkpoint.origin != self.origin {
            self.engine.delete_live().await?;
            return Ok(None);
        }
        Ok(Some(checkpoint))
    }

    async fn rebuild(&self) -> Result<(), Failure> {
        self.engine.begin_next().await?;
        *lock(&self.failure) = None;

        // What changes from here on is taken in afterwards, from its events.
        let (oldest_first, position) = {
            let (state, catalog) = self.meta.catalog().await?;
            let ids: Vec<_> = catalog.videos().rev().map(|video| video.id).collect();
            (ids, state.view().journal_bounds()?.last)
        };
        let videos = oldest_first.len();
        let checkpoint = Checkpoint { origin: self.origin, position };
        self.index(Generation::Next, oldest_first, Some(checkpoint)).await?;

        self.engine.promote_next().await?;
        tracing::info!(videos, engine = self.engine.name(), "built the search index");
        Ok(())
    }

    /// Writes these videos, and the checkpoint with the last of them. Returns how many are complete.
    async fn index(
        &self,
        generation: Generation,
        ids: Vec<VideoId>,
        checkpoint: Option<Checkpoint>,
    ) -> Result<usize, Failure> {
        let as_of = self.meta.local().view().journal_bounds()?.last.id;
        let mut batch = Batch::default();
        let mut batch_bytes = 0;
        let mut complete = 0;

        // No read is under way during a write, which would use up its time.
        for group in ids.chunks(VIDEOS_AT_ONCE) {
            let documents = join_all(group.iter().map(|id| self.document(*id))).await;
            for (id, document) in group.iter().zip(documents) {
                let Some(document) = document? else {
                    batch.removed.push(*id);
                    continue;
                };
                batch_bytes += document.words(Field::Everything).len();
                complete += usize::from(document.is_complete);
                batch.documents.push(document);
            }

            if batch_bytes >= BATCH_BYTES_MAX || batch.documents.len() >= BATCH_VIDEOS_MAX {
                self.write(generation, Batch { as_of, ..std::mem::take(&mut batch) }).await?;
                batch_bytes = 0;
            }
            tokio::task::yield_now().await;
        }

        self.write(generation, Batch { as_of, checkpoint, ..batch }).await?;
        Ok(complete)
    }

    async fn write(&self, generation: Generation, batch: Batch) -> Result<(), Failure> {
        if !self.is_my_turn() {
            return Err(Failure::new(ErrorCode::NotLeader, "another node now updates the index"));
        }
        self.engine.write(generation, batch).await
    }

    /// `None` if the video is gone. One in the trash stays, so that it is found once it is restored.
    async fn document(&self, id: VideoId) -> Result<Option<Document>, Failure> {
        let (video, asset) = {
            let state = self.meta.local();
            let Some(video) = state.view().video(id)? else { return Ok(None) };
            let asset = asset_of(&state.view(), &video)?;
            (video, asset)
        };

        let mut document = Document::new(&video, &asset);
        if self.origin.has_subtitles
            && let Err(failure) = Box::pin(self.add_subtitles(&mut document, &asset)).await
        {
            tracing::debug!(video = %id, %failure, "cannot index subtitles; will retry");
            document.is_complete = false;
        }

        // Whoever sees a video finds its messages, so they are left out while they are hidden.
        let state = self.meta.local();
        let chat = state.view().chat(id)?;
        if chat.posted > 0 && chat.mode != ChatMode::Off {
            let messages = block_in_place(|| state.view().messages(id, 0, MESSAGES_MAX))?;
            block_in_place(|| {
                messages.iter().for_each(|(_, message)| document.add_message(message))
            });
        }
        Ok(Some(document))
    }

    async fn add_subtitles(
        &self,
        document: &mut Document,
        asset: &AssetRecord,
    ) -> Result<(), Failure> {
        let tracks: Vec<_> =
            asset.tracks.iter().filter(|track| track.kind == TrackKind::Subtitle).collect();
        if tracks.is_empty() {
            return Ok(());
        }

        let video = block_in_place(|| self.library.open_asset(asset))?;
        let mut outcome = Ok(());
        for track in tracks {
            let mut webvtt = Vec::new();
            for listed in video.lists.get(&track.name).map_or(&[][..], |list| list.chunks()) {
                let read =
                    timeout(SUBTITLE_TIMEOUT, self.reader.uncached_chunk(&video, listed)).await;
                // A lost chunk must not hide the other tracks.
                match read.map_err(|_| Failure::new(ErrorCode::Timeout, "no node responded"))? {
                    Ok(chunk) => webvtt.extend_from_slice(&chunk),
                    Err(failure) => outcome = Err(failure),
                }
                if webvtt.len() > SIDECAR_BYTES_MAX {
                    break;
                }
            }
            block_in_place(|| {
                document.add_subtitles(&track.name, &String::from_utf8_lossy(&webvtt))
            });
        }
        outcome
    }
}

fn needs_rebuild(report: &Report) -> bool {
    matches!(report.kind, EventType::SearchRebuilding | EventType::ClusterRecovered)
}

fn video_with_new_words(report: &Report) -> Option<VideoId> {
    let has_words =
        |part: &Changed| !matches!(part, Changed::Owner | Changed::Viewers | Changed::Redundancy);
    match (&report.about, report.kind) {
        (
            About::Video(_),
            EventType::VideoTrashed | EventType::VideoRestored | EventType::VideoDamaged,
        ) => None,
        (About::Video(video), EventType::VideoEdited) => {
            report.changed.iter().any(has_words).then_some(video.id)
        }
        (About::Video(video) | About::Track { video, kind: TrackKind::Subtitle, .. }, _) => {
            Some(video.id)
        }
        _ => None,
    }
}
