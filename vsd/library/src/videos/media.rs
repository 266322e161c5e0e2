//! Reads any range of a track's bytes, through the node's reader.

use std::{
    collections::BTreeMap,
    ops::Range,
    sync::{Arc, Mutex},
};

use bytes::Bytes;
use futures::{
    FutureExt, StreamExt, TryStreamExt,
    stream::{self, BoxStream},
};
use tokio_util::task::AbortOnDropHandle;
use vs_client::{read::video::VideoManifest, span::Span};
use vs_core::{
    error::{ErrorCode, Failure},
    manifest::{Track, TrackKind},
    media::details::Chapter,
    sync::lock,
};
use vsd_core_media::{
    encode::renditions::plan::Plan,
    live::joined::{FragmentExcerpt, JoinedFile},
    packaging::{presentation::Presentation, retime::Retimer},
};

use super::{
    lookup::PlayableVideo,
    reader::{NodeReader, OpenVideo},
    service::Library,
    tracks::not_indexed,
};

/// Chunks of a derived original that are being rebuilt for one reader.
const REBUILDS_AHEAD: usize = 3;

pub type ByteStream = BoxStream<'static, Result<Bytes, Failure>>;

/// One version of a video, ready to be read.
#[derive(Debug)]
pub struct Media {
    /// The video's tracks, except hidden ones.
    pub tracks: Vec<Track>,
    pub chapters: Vec<Chapter>,
    /// None until the fragments are indexed.
    pub presentation: Option<Presentation>,
    pub video: OpenVideo,
    pub(super) reader: Arc<NodeReader>,
    /// The cached plans of the renditions whose pieces have been requested, by name.
    plans: Mutex<BTreeMap<String, Arc<Plan>>>,
}

impl Media {
    /// Reads the video's manifest and its index. This blocks.
    pub fn open(
        library: &Library,
        reader: &Arc<NodeReader>,
        found: &PlayableVideo,
    ) -> Result<Arc<Self>, Failure> {
        let shown = found.asset.tracks.iter().filter(|track| track.kind != TrackKind::Hidden);
        Ok(Arc::new(Self {
            tracks: shown.cloned().collect(),
            chapters: found.video.chapters(found.asset.chapters()).to_vec(),
            presentation: found.presentation()?,
            video: library.open_playable(found)?,
            reader: reader.clone(),
            plans: Mutex::default(),
        }))
    }

    /// The newest known manifest.
    pub fn manifest(&self) -> Arc<VideoManifest> {
        self.video.reader.manifest()
    }

    /// The first track of this kind.
    pub fn first(&self, kind: TrackKind) -> Option<&Track> {
        self.tracks.iter().find(|track| track.kind == kind)
    }

    /// What playlists are made of, or why the video cannot be played.
    pub fn playable(&self) -> Result<&Presentation, Failure> {
        if self.manifest().video.stream().is_open() {
            let failure =
                Failure::new(ErrorCode::Conflict, "not available until the stream has ended");
            return Err(failure.hint("until then, play master.m3u8"));
        }
        let presentation = self.presentation.as_ref().ok_or_else(not_indexed)?;
        if presentation.streams.is_empty() {
            let hint = format!("see why: `vsctl show {}`", self.manifest().id);
            return Err(
                Failure::new(ErrorCode::Conflict, "the video has no tracks to play").hint(hint)
            );
        }
        Ok(presentation)
    }

    /// How a rendition is made. `None` if the name is none, or there is no source for it.
    pub(super) fn plan(&self, name: &str) -> Option<Arc<Plan>> {
        let mut plans = lock(&self.plans);
        if !plans.contains_key(name) {
            plans.insert(name.to_owned(), Arc::new(Plan::of(self.presentation.as_ref()?, name)?));
        }
        plans.get(name).cloned()
    }

    /// The bytes of a track behind its init segment. A chunk is read when the one before it was
    /// taken, unless it has to be rebuilt.
    pub fn read(self: &Arc<Self>, track: &Track, range: Range<u64>) -> ByteStream {
        let media = self.clone();
        let name = track.name.clone();
        let positions = self.video.lists.get(&name).map_or(0..0, |list| list.covering(&range));

        let read = move |position: usize| {
            let listed = media.video.lists[&name].chunks()[position].clone();
            let slice = listed.overlap(&range);
            let media = media.clone();
            async move { media.reader.chunk_range(&media.video, &listed, slice).await }
        };
        if !track.is_derived() {
            return stream::iter(positions).then(read).boxed();
        }

        // Each has a task of its own, so that it is rebuilt while an earlier one is sent.
        let span = Span::current();
        let start = move |position| {
            let task = AbortOnDropHandle::new(tokio::spawn(span.clone().around(read(position))));
            task.map(|ended| {
                ended.map_err(|panic| Failure::new(ErrorCode::Internal, panic.to_string()))?
            })
        };
        stream::iter(positions).map(start).buffered(REBUILDS_AHEAD).boxed()
    }

    /// What stands in for the original of a stream that has ended.
    pub fn recording(&self) -> Option<JoinedFile<'_>> {
        if self.manifest().video.stream().is_open() { None } else { JoinedFile::of(&self.tracks) }
    }

    /// Reads a byte range of a track like [`Self::read`]. For the original of an ended stream,
    /// reads its [`Self::recording`].
    pub fn read_file(self: &Arc<Self>, track: &Track, range: Range<u64>) -> ByteStream {
        let recording = if track.kind == TrackKind::Original { self.recording() } else { None };
        let Some(recording) = recording else {
            return self.read(track, range);
        };

        let excerpt = recording.excerpt(&self.video.lists, &range);
        let header = Some(excerpt.header).filter(|header| !header.is_empty());
        let media = self.clone();
        let fragments =
            stream::iter(excerpt.fragments).then(move |fragment| media.clone().join(fragment));
        stream::iter(header.map(Ok)).chain(fragments).boxed()
    }

    async fn join(self: Arc<Self>, fragment: FragmentExcerpt) -> Result<Bytes, Failure> {
        let mut stored = Vec::with_capacity(fragment.source_bytes());
        for (name, range) in &fragment.sources {
            let Some(track) = self.tracks.iter().find(|track| track.name == *name) else {
                continue;
            };
            let mut chunks = self.read(track, range.clone());
            while let Some(chunk) = chunks.try_next().await? {
                stored.extend_from_slice(&chunk);
            }
        }
        fragment.make_of(&stored)
    }

    /// Whole fragments, with the times that go with the patched init segment.
    pub fn read_fragments(self: &Arc<Self>, track: &Track, range: Range<u64>) -> ByteStream {
        let (mut retimer, _) = Retimer::new(&track.init);
        self.read(track, range)
            .map_ok(move |bytes| stream::iter(retimer.push(bytes)).map(Ok))
            .try_flatten()
            .boxed()
    }

    /// Subtitles or a poster.
    pub async fn read_whole(self: &Arc<Self>, track: &Track) -> Result<Bytes, Failure> {
        Ok(self.read(track, 0..track.bytes).try_collect::<Vec<_>>().await?.concat().into())
    }
}
