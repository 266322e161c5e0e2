//! A video that a journal has, and that is to be written.

use vs_core::id::VideoId;
use vsd_core_state::meta::table::VideoRecord;

/// What has become of a video. They are written in this order, so that the listed ones keep their names.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum VideoState {
    Listed,
    /// Only a history other than the newest has it.
    GivenUp,
    Trashed,
    Purged,
}

/// A video that is to be written.
#[derive(Debug)]
pub(super) struct FoundVideo {
    /// Its folder is that of the export.
    pub(super) record: VideoRecord,
    pub(super) state: VideoState,
    /// Who sees it in the export, given its folders too. `None` stands for every account.
    pub(super) viewers: Option<Vec<String>>,
    pub(super) own_viewers: Option<Vec<String>>,
    /// Whether no history on the disks has accounts.
    pub(super) had_no_accounts: bool,
    /// About how long its file is.
    pub(super) file_bytes: u64,
    /// The position of its history among those of the listing.
    pub(super) history: usize,
}

impl FoundVideo {
    pub(super) fn id(&self) -> VideoId {
        self.record.id
    }
}
