//! What clients were told about videos, and what follows from it.
//!
//! A change takes effect once between its request and its response. Without a response it may take
//! effect at any time or never, so nothing is claimed about the video until then.

use std::{collections::BTreeMap, time::Duration};

use vs_core::id::VideoId;

use crate::media_file::MediaFile;

/// What was promised about a video.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// The video's original is stored.
    Stored,
    /// The video is playable.
    Ready,
}

/// A video that a client was told about.
#[derive(Clone, Copy, Debug)]
pub struct Promise {
    pub file: MediaFile,
    pub level: Level,
    pub keeps_original: bool,
    /// Whether the video is allowed to be invisible, because it was or may have been deleted.
    pub may_be_hidden: bool,
}

/// How a client changes a video.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Change {
    Shows,
    Hides,
    /// Permanent, because video ids are never reused.
    Purges,
}

/// A change, by its index among those of its video or file.
#[derive(Clone, Copy, Debug)]
pub struct OrderId(usize);

#[derive(Clone, Copy, Debug)]
struct Order {
    change: Change,
    began: Duration,
    /// When it was answered.
    ended: Option<Duration>,
}

impl Order {
    /// Whether it may take effect after something that started at `began`.
    fn may_follow(&self, began: Duration) -> bool {
        self.ended.is_none_or(|ended| ended >= began)
    }

    fn is_over(&self, before: Duration) -> bool {
        self.ended.is_some_and(|ended| ended <= before)
    }
}

#[derive(Clone, Debug)]
struct VideoHistory {
    file: MediaFile,
    level: Level,
    keeps_original: bool,
    orders: Vec<Option<Order>>,
}

#[derive(Clone, Debug, Default)]
pub struct Promises {
    videos: BTreeMap<VideoId, VideoHistory>,
    /// Uploading the same file again restores its videos from the trash.
    uploads: BTreeMap<MediaFile, Vec<Order>>,
}

impl Promises {
    /// A client starts to upload a video.
    pub fn upload(&mut self, file: MediaFile, began: Duration) -> OrderId {
        let uploads = self.uploads.entry(file).or_default();
        uploads.push(Order { change: Change::Shows, began, ended: None });
        OrderId(uploads.len() - 1)
    }

    /// The upload has ended.
    pub fn upload_ended(&mut self, file: MediaFile, id: OrderId, at: Duration) {
        if let Some(upload) = self.uploads.get_mut(&file).and_then(|uploads| uploads.get_mut(id.0))
        {
            upload.ended = Some(at);
        }
    }

    /// A client was told that a video is stored or ready. Its upload started at `began`. Returns
    /// whether the video is new.
    pub fn promise(
        &mut self,
        video: VideoId,
        (file, id): (MediaFile, OrderId),
        keeps_original: bool,
        level: Level,
        at: Duration,
    ) -> bool {
        let Some(began) = self
            .uploads
            .get(&file)
            .and_then(|uploads| uploads.get(id.0))
            .map(|upload| upload.began)
        else {
            return false;
        };

        let is_new = !self.videos.contains_key(&video);
        let history = self.videos.entry(video).or_insert(VideoHistory {
            file,
            level,
            keeps_original,
            orders: Vec::new(),
        });
        history.level = level.max(history.level);
        if !history.all().any(|order| order.change == Change::Shows && order.began == began) {
            history.orders.push(Some(Order { change: Change::Shows, began, ended: Some(at) }));
        }
        is_new
    }

    /// A client changes a video.
    pub fn order(&mut self, video: VideoId, change: Change, began: Duration) -> Option<OrderId> {
        let history = self.videos.get_mut(&video)?;
        history.orders.push(Some(Order { change, began, ended: None }));
        Some(OrderId(history.orders.len() - 1))
    }

    /// The change was answered: done, or rejected without any effect.
    pub fn answered(&mut self, video: VideoId, id: OrderId, is_done: bool, at: Duration) {
        let order = self.videos.get_mut(&video).and_then(|history| history.orders.get_mut(id.0));
        if let Some(order) = order {
            *order =
                if is_done { order.map(|order| Order { ended: Some(at), ..order }) } else { None };
        }
    }

    /// Whether a read that started at `began` has to show the video.
    #[must_use]
    pub fn is_shown(&self, video: VideoId, began: Duration) -> bool {
        self.videos.get(&video).is_some_and(|history| history.is_shown(began))
    }

    /// Whether a read that started at `began` must not show it.
    #[must_use]
    pub fn is_gone(&self, video: VideoId, began: Duration) -> bool {
        let Some(history) = self.videos.get(&video) else { return false };
        let hides = |hide: &Order| match hide.change {
            Change::Shows => false,
            Change::Purges => true,
            Change::Hides => {
                let uploads = self.uploads.get(&history.file).into_iter().flatten();
                let shows =
                    history.all().filter(|order| order.change == Change::Shows).chain(uploads);
                !shows.into_iter().any(|show| show.may_follow(hide.began))
            }
        };
        history.all().any(|order| order.is_over(began) && hides(order))
    }

    /// What a reader may expect of a video now.
    #[must_use]
    pub fn get(&self, video: VideoId, now: Duration) -> Option<Promise> {
        self.videos.get(&video).map(|history| history.promise(now))
    }

    #[must_use]
    pub fn all(&self, now: Duration) -> BTreeMap<VideoId, Promise> {
        self.videos.iter().map(|(video, history)| (*video, history.promise(now))).collect()
    }
}

impl VideoHistory {
    fn all(&self) -> impl Iterator<Item = &Order> {
        self.orders.iter().flatten()
    }

    fn is_shown(&self, began: Duration) -> bool {
        let stays = |show: &Order| {
            let mut hides = self.all().filter(|order| order.change != Change::Shows);
            !hides.any(|hide| hide.may_follow(show.began))
        };
        self.all()
            .any(|order| order.change == Change::Shows && order.is_over(began) && stays(order))
    }

    fn promise(&self, now: Duration) -> Promise {
        let Self { file, level, keeps_original, .. } = *self;
        Promise { file, level, keeps_original, may_be_hidden: !self.is_shown(now) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// A video that was promised after 2 s. Its upload started after 1 s.
    fn promised() -> (Promises, VideoId, MediaFile) {
        let mut promises = Promises::default();
        let video = VideoId::from_random([1; 16]);
        let file = MediaFile::new(1, 1);
        let upload = promises.upload(file, SECOND);
        assert!(promises.promise(video, (file, upload), true, Level::Ready, SECOND * 2));
        promises.upload_ended(file, upload, SECOND * 2);
        (promises, video, file)
    }

    fn visibility(promises: &Promises, video: VideoId, at: u32) -> (bool, bool) {
        (promises.is_shown(video, SECOND * at), promises.is_gone(video, SECOND * at))
    }

    #[test]
    fn visibility_is_unknown_until_a_change_is_answered() {
        let (mut promises, video, _) = promised();
        assert_eq!(visibility(&promises, video, 3), (true, false));
        let order = promises.order(video, Change::Hides, SECOND * 3).expect("a known video");
        assert_eq!(visibility(&promises, video, 4), (false, false));
        let mut refused = promises.clone();
        refused.answered(video, order, false, SECOND * 5);
        assert_eq!(visibility(&refused, video, 6), (true, false), "as before");
        promises.answered(video, order, true, SECOND * 5);
        assert_eq!(visibility(&promises, video, 6), (false, true));
        assert_eq!(
            visibility(&promises, video, 4),
            (false, false),
            "a read that began while it was in doubt"
        );
    }

    #[test]
    fn later_request_makes_a_hidden_video_visible_again() {
        let (mut promises, video, file) = promised();
        let early = promises.upload(file, SECOND * 3);
        let order = promises.order(video, Change::Hides, SECOND * 4).expect("a known video");
        promises.answered(video, order, true, SECOND * 5);
        assert_eq!(
            visibility(&promises, video, 6),
            (false, false),
            "the upload may take it out of the trash"
        );
        promises.promise(video, (file, early), true, Level::Ready, SECOND * 6);
        promises.upload_ended(file, early, SECOND * 6);
        assert_eq!(
            visibility(&promises, video, 7),
            (false, false),
            "it may have been listed before it was hidden"
        );
        let restore = promises.order(video, Change::Shows, SECOND * 8).expect("a known video");
        promises.answered(video, restore, true, SECOND * 9);
        assert_eq!(visibility(&promises, video, 10), (true, false));
    }

    #[test]
    fn purged_video_never_reappears() {
        let (mut promises, video, file) = promised();
        promises.upload(file, SECOND * 3);
        let order = promises.order(video, Change::Purges, SECOND * 3).expect("a known video");
        promises.answered(video, order, true, SECOND * 4);
        assert_eq!(visibility(&promises, video, 5), (false, true));
    }
}
