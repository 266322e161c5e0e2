//! Decides which videos the histories on the disks have, and who may see each of them.

use std::{collections::BTreeSet, path::Path};

use vs_core::{error::Failure, id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_export::{
    folder::Exporting,
    tables::{FolderViewers, RemovedSource, SavedPlaylist},
};
use vs_library::folder::{FOLDER_TAG, FolderPath};
use vsd_admin::backup::tables::{folders, playlists};
use vsd_cluster::journal::replayed::ReplayedHistory;
use vsd_core_cluster::journal::{
    histories::{Ancestry, videos_only_in},
    replay::Replay,
};
use vsd_core_state::meta::{
    TableError, View,
    table::{AssetIdState, Directory, VideoRecord, videos::Videos},
};
use vsd_library::videos::describe::viewer_names;
use vsd_store::storage::disk::ReadOnlyDisk;

use super::{
    disks::Disks,
    found_video::{FoundVideo, VideoState},
    report::Report,
};

const TRASH_FOLDER: &str = "Trash";
const PURGED_FOLDER: &str = "Purged";

/// Which videos are asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Selection {
    /// All that nobody has purged.
    Kept,
    WithPurged,
    GivenUp,
}

/// The histories on the disks, and the videos to write from them.
pub(super) struct Listing {
    pub(super) videos: Vec<FoundVideo>,
    /// The bytes of chunks whose upload no history has seen to its end. The rest may be in a journal that is lost.
    pub(super) unnamed_bytes: u64,
    /// The newest first.
    histories: Vec<ReplayedHistory>,
    selection: Selection,
    are_viewers_known: bool,
    has_accounts: bool,
    /// The videos that an earlier history in the list has decided on.
    decided: BTreeSet<VideoId>,
}

impl Listing {
    pub(super) fn build(
        disks: &Disks,
        selection: Selection,
        scratch: &Path,
        report: &Report,
    ) -> Result<Self, Failure> {
        report.show_activity("replaying the journals");
        let files = disks.journals.files();
        let planned = Replay::of_each_history(&files);
        let newest = planned[0].last;
        let (replays, histories) = replay_each(planned, scratch, report)?;

        let outdated = if replays[0].last == newest {
            disks.why_outdated(&replays[0], View::new(&histories[0].tables()))?
        } else {
            Some("the newest journal cannot be replayed".to_owned())
        };
        if let Some(why) = &outdated
            && selection != Selection::GivenUp
        {
            report.message(&format!(
                "! all videos are private, since their viewers may have changed: {why}"
            ));
        }

        let mut has_accounts = false;
        for history in &histories {
            has_accounts |= View::new(&history.tables()).security()?.is_some();
        }

        let mut listing = Self {
            videos: Vec::new(),
            unnamed_bytes: count_unnamed_bytes(disks, &histories)?,
            histories,
            selection,
            are_viewers_known: outdated.is_none(),
            has_accounts,
            decided: BTreeSet::new(),
        };
        listing.add_newest(disks)?;
        for older in 1..replays.len() {
            listing.add_given_up(older, &replays, disks)?;
        }
        if selection == Selection::WithPurged {
            for replay in Replay::from_each_base(&files) {
                match ReplayedHistory::without_purges(&replay, scratch) {
                    Ok(history) => listing.add_purged(history)?,
                    Err(failure) => report.add_unread(failure),
                }
            }
        }

        listing.videos.sort_by_key(|video| (video.state, video.record.created_ms, video.id()));
        Ok(listing)
    }

    pub(super) fn newest_history(&self) -> &ReplayedHistory {
        &self.histories[0]
    }

    pub(super) fn history_of(&self, video: &FoundVideo) -> &ReplayedHistory {
        &self.histories[video.history]
    }

    fn add_newest(&mut self, disks: &Disks) -> Result<(), Failure> {
        for record in all_videos(&self.histories[0])? {
            // The library may keep no journal, and then an archived one is the newest.
            let state =
                if disks.is_given_up(&record) { VideoState::GivenUp } else { VideoState::Listed };
            self.add(record, state, 0)?;
        }
        Ok(())
    }

    /// Adds the videos of an older history that no newer one has ever known.
    fn add_given_up(
        &mut self,
        older: usize,
        replays: &[Replay<'_, ReadOnlyDisk>],
        disks: &Disks,
    ) -> Result<(), Failure> {
        let mut records = all_videos(&self.histories[older])?;
        let mut unknown: BTreeSet<_> = records.iter().map(|record| record.id).collect();
        for newer in 0..older {
            let last = replays[older].last;
            let may_be_forked = last.incarnation != replays[newer].last.incarnation
                || replays[newer].divergence_of(last).is_some();
            let ancestry = if may_be_forked { Ancestry::MaybeForked } else { Ancestry::Linear };

            let [own, other] = [older, newer].map(|at| self.histories[at].tables());
            let only_here = videos_only_in(View::new(&own), View::new(&other), ancestry)?;
            unknown = &unknown & &only_here.iter().map(|video| video.id).collect();
        }

        // A node has made the comparison when more was known.
        records.retain(|record| unknown.contains(&record.id) || disks.is_given_up(record));
        records.into_iter().try_for_each(|record| self.add(record, VideoState::GivenUp, older))
    }

    fn add_purged(&mut self, history: ReplayedHistory) -> Result<(), Failure> {
        let records = all_videos(&history)?;
        self.histories.push(history);

        let position = self.histories.len() - 1;
        records.into_iter().try_for_each(|record| self.add(record, VideoState::Purged, position))
    }

    /// Adds a video, unless it was added already or is not asked for.
    fn add(
        &mut self,
        mut record: VideoRecord,
        state: VideoState,
        history: usize,
    ) -> Result<(), Failure> {
        let is_wanted = self.selection != Selection::GivenUp || state == VideoState::GivenUp;
        if !self.decided.insert(record.id) || !is_wanted {
            return Ok(());
        }
        let is_trashed = record.trashed.is_some() && state != VideoState::Purged;
        let state = if is_trashed { VideoState::Trashed } else { state };

        let tables = self.histories[history].tables();
        let view = View::new(&tables);
        let Some(asset) = view.asset(record.asset)? else { return Ok(()) };

        let mut viewers = Some(Vec::new());
        let mut own_viewers = Some(Vec::new());
        if state == VideoState::Listed && self.are_viewers_known {
            let names_of = |ids| viewer_names(&view, ids).map(|viewers| viewers.names);
            let ids = view.folder_rules()?.viewers(
                &view,
                &Directory::default(),
                &record.folder(),
                &record.access,
            )?;
            viewers = ids.as_ref().map(names_of).transpose()?;
            own_viewers = record.access.viewers.as_ref().map(names_of).transpose()?;
        }

        let top_folder = match state {
            VideoState::Listed | VideoState::GivenUp => None,
            VideoState::Trashed => Some(TRASH_FOLDER),
            VideoState::Purged => Some(PURGED_FOLDER),
        };
        if let Some(top) = top_folder {
            let folder = FolderPath::of_tag(top).join(record.folder().as_str());
            record.tags.insert(FOLDER_TAG.to_owned(), folder.to_string());
        }

        self.videos.push(FoundVideo {
            file_bytes: asset.original().map_or(asset.track_bytes(), |original| original.bytes),
            had_no_accounts: !self.has_accounts,
            record,
            state,
            viewers,
            own_viewers,
            history,
        });
        Ok(())
    }

    /// Whether the export gets what belongs to the library as a whole.
    fn has_library_tables(&self) -> bool {
        self.selection != Selection::GivenUp
    }

    /// Lists the viewers of folders. They only ever narrow who sees a video, so stale ones do no harm.
    pub(super) fn folder_viewers(&self) -> Result<Vec<FolderViewers>, Failure> {
        if !self.has_library_tables() {
            return Ok(Vec::new());
        }
        folders::saved_rules(&View::new(&self.histories[0].tables()))
    }

    pub(super) fn playlists(&self) -> Result<Vec<SavedPlaylist>, Failure> {
        if !self.has_library_tables() {
            return Ok(Vec::new());
        }

        let tables = self.histories[0].tables();
        let view = View::new(&tables);
        let mut all = Vec::new();
        for record in view.playlists()? {
            let mut playlist = playlists::saved_playlist(&view, &record)?;
            if self.has_accounts && !self.are_viewers_known {
                playlist.viewers = Some(Vec::new());
            }
            all.push(playlist);
        }
        Ok(all)
    }

    /// Lists the downloads that were purged, so that no import fetches them again.
    pub(super) fn removed_sources(&self) -> Result<Vec<RemovedSource>, Failure> {
        if !self.has_library_tables() {
            return Ok(Vec::new());
        }

        let tables = self.histories[0].tables();
        let view = View::new(&tables);
        let mut removed = Vec::new();
        let mut after = None;
        loop {
            let page = view.purged_sources(after, PAGE_ITEMS_MAX)?;
            let Some(last) = page.last() else { return Ok(removed) };
            after = Some(last.key());

            for purged in page {
                removed.push(RemovedSource {
                    owner: view.owner(&purged.access)?.map(|owner| owner.name).unwrap_or_default(),
                    private: purged.access.viewers.is_some(),
                    folder: purged.folder.to_string(),
                    source: purged.source,
                });
            }
        }
    }
}

/// Replays the histories, and leaves out those that fail. It fails only if all of them do.
fn replay_each<'a>(
    planned: Vec<Replay<'a, ReadOnlyDisk>>,
    scratch: &Path,
    report: &Report,
) -> Result<(Vec<Replay<'a, ReadOnlyDisk>>, Vec<ReplayedHistory>), Failure> {
    let mut replayed = Vec::new();
    let mut failures = Vec::new();
    for replay in planned {
        match ReplayedHistory::of(&replay, scratch) {
            Ok(history) => replayed.push((replay, history)),
            Err(failure) => failures.push(failure),
        }
    }

    if replayed.is_empty() {
        return Err(failures.remove(0));
    }
    failures.into_iter().for_each(|failure| report.add_unread(failure));
    Ok(replayed.into_iter().unzip())
}

/// Adds up the chunks whose upload no history has seen to its end.
fn count_unnamed_bytes(disks: &Disks, histories: &[ReplayedHistory]) -> Result<u64, TableError> {
    let mut unnamed_bytes = 0;
    for (asset, bytes) in disks.chunks.bytes_by_asset() {
        let mut is_named = false;
        for history in histories {
            let tables = history.tables();
            let view = View::new(&tables);
            is_named |= match view.asset_id_state(asset)? {
                AssetIdState::Live | AssetIdState::Dead => true,
                AssetIdState::Open => !view.videos_of(asset, 1)?.is_empty(),
                AssetIdState::Unallocated | AssetIdState::Unknown => false,
            };
        }

        if !is_named {
            unnamed_bytes += bytes;
        }
    }
    Ok(unnamed_bytes)
}

fn all_videos(history: &ReplayedHistory) -> Result<Vec<VideoRecord>, TableError> {
    let mut records = Vec::new();
    View::new(&history.tables()).for_each::<Videos>(|record| {
        records.push(record.clone());
        Ok(())
    })?;
    Ok(records)
}
