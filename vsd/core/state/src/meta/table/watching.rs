//! What each viewer has watched, in which languages, and which marks they skip.

use serde::{Deserialize, Serialize};
use uuid::Uuid;
use vs_core::{
    id::{AccountId, VideoId},
    limit::PAGE_ITEMS_MAX,
};
use vs_library::{marks::Skips, watching::Languages};

use super::accounts::{AccountRecord, FIRST_ACCOUNT};
use crate::meta::{
    table_def::{KeyPart, TableDef, key, load, page},
    view::{Read, View, clamped},
};

/// The most positions in one command, which is then about as long as a part of a manifest.
pub const PROGRESS_BATCH_MAX: usize = 2_000;
/// The most viewers of one video that are listed.
const VIEWERS_MAX: usize = 20_000;

/// Somebody who watches: an account, or whoever uses a library without accounts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(transparent)]
pub struct ViewerId(pub(crate) AccountId);

impl ViewerId {
    /// The viewer of a library without accounts. It is also that of the account `admin`, so that
    /// nothing is forgotten when the library gets accounts.
    pub const FIRST: Self = Self(AccountId(Uuid::nil()));

    #[must_use]
    pub fn of(account: &AccountRecord) -> Self {
        if account.name == FIRST_ACCOUNT { Self::FIRST } else { Self(account.id) }
    }
}

impl KeyPart for ViewerId {
    fn ser_key(&self, out: &mut Vec<u8>) {
        self.0.ser_key(out);
    }

    fn deser_key(bytes: &mut &[u8]) -> Option<Self> {
        AccountId::deser_key(bytes).map(Self)
    }
}

/// How far a viewer has come in a video.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Progress {
    /// Where playing goes on. It is 0 again once the video was played to its end.
    pub position_ms: u64,
    pub is_watched: bool,
    /// Wall time of the report. Of two reports, the later one counts.
    pub at_ms: u64,
}

pub(crate) struct Progresses;

impl TableDef for Progresses {
    const TAG: u8 = 0x70;
    type Id = (ViewerId, VideoId);
    type Value = Progress;
}

/// Finds the rows to remove when a video is purged.
pub(crate) struct ProgressByVideo;

impl TableDef for ProgressByVideo {
    const TAG: u8 = 0x71;
    type Id = (VideoId, ViewerId);
    type Value = ();
}

pub(crate) struct ViewerLanguages;

impl TableDef for ViewerLanguages {
    const TAG: u8 = 0x72;
    type Id = ViewerId;
    type Value = Languages;
}

pub(crate) struct ViewerSkips;

impl TableDef for ViewerSkips {
    const TAG: u8 = 0x74;
    type Id = ViewerId;
    type Value = Skips;
}

impl View<'_> {
    pub fn progress(&self, viewer: ViewerId, video: VideoId) -> Read<Option<Progress>> {
        load::<Progresses>(self.tables, &(viewer, video))
    }

    /// A page of the positions of all viewers.
    pub fn all_progress(
        &self,
        after: Option<(ViewerId, VideoId)>,
        limit: u32,
    ) -> Read<Vec<((ViewerId, VideoId), Progress)>> {
        page::<Progresses>(self.tables, &[Progresses::TAG], after.as_ref(), clamped(limit))
    }

    /// A page of what a viewer has played, in the order of the videos' ids.
    pub fn progress_of(
        &self,
        viewer: ViewerId,
        after: Option<VideoId>,
    ) -> Read<Vec<(VideoId, Progress)>> {
        let prefix = key::<Progresses>(&viewer);
        let after = after.map(|video| (viewer, video));
        let rows =
            page::<Progresses>(self.tables, &prefix, after.as_ref(), clamped(PAGE_ITEMS_MAX))?;
        Ok(rows.into_iter().map(|((_, video), progress)| (video, progress)).collect())
    }

    /// How far everybody has come in a video.
    pub fn progress_in(&self, video: VideoId) -> Read<Vec<(ViewerId, Progress)>> {
        let prefix = key::<ProgressByVideo>(&video);
        let mut found = Vec::new();
        for ((_, viewer), ()) in page::<ProgressByVideo>(self.tables, &prefix, None, VIEWERS_MAX)? {
            found.extend(self.progress(viewer, video)?.map(|progress| (viewer, progress)));
        }
        Ok(found)
    }

    pub fn skips(&self, viewer: ViewerId) -> Read<Skips> {
        Ok(load::<ViewerSkips>(self.tables, &viewer)?.unwrap_or_default())
    }

    /// The account of a viewer, if the library has accounts and has not removed this one.
    pub fn account_of_viewer(&self, viewer: ViewerId) -> Read<Option<AccountRecord>> {
        if viewer == ViewerId::FIRST {
            self.account_named(FIRST_ACCOUNT)
        } else {
            self.account(viewer.0)
        }
    }

    pub fn languages(&self, viewer: ViewerId) -> Read<Languages> {
        Ok(load::<ViewerLanguages>(self.tables, &viewer)?.unwrap_or_default())
    }
}
