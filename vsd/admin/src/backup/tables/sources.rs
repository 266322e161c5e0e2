//! Where trashed and purged videos were downloaded from, so that an import into a restored library does not fetch them again.

use vs_core::{error::Failure, hash::Hash, limit::PAGE_ITEMS_MAX};
use vs_export::tables::{REMOVED_SOURCES, RemovedSource};
use vs_library::folder::FolderPath;
use vs_wire::v1;
use vsd_core_state::meta::{
    LibraryCommand, View,
    table::{Principals, PurgedSource, VideoAccess},
};

use super::plan::{Planner, Table, after_videos, cursor_of, page_of, saved_row};

pub(super) struct RemovedSources;

impl Table for RemovedSources {
    fn describe(&self) -> v1::BackupTable {
        after_videos(REMOVED_SOURCES)
    }

    /// The first page also has the videos in the trash.
    fn save(&self, view: &View<'_>, page_token: &str, _: u64) -> Result<v1::SavedRows, Failure> {
        let after: Option<Hash> = cursor_of(page_token)?;
        let mut sources = view.purged_sources(after, PAGE_ITEMS_MAX)?;
        let next = sources.get(PAGE_ITEMS_MAX as usize - 1).map(PurgedSource::key);
        if after.is_none() {
            for id in view.trashed_videos()? {
                sources.extend(view.video(id)?.as_ref().and_then(PurgedSource::of));
            }
        }

        let mut rows = Vec::new();
        for source in sources {
            let saved = RemovedSource {
                folder: source.folder.to_string(),
                owner: view.owner(&source.access)?.map(|owner| owner.name).unwrap_or_default(),
                private: source.access.viewers.is_some(),
                source: source.source,
            };
            rows.push(saved_row(saved.key(), &saved));
        }
        Ok(page_of(rows, next))
    }

    fn restore(&self, planner: &mut Planner<'_>) -> Result<(), Failure> {
        let source_of = |saved: RemovedSource| PurgedSource {
            source: saved.source,
            folder: FolderPath::of_tag(&saved.folder),
            access: VideoAccess {
                owner: planner.ids.account(&saved.owner),
                viewers: saved.private.then(Principals::new),
                is_confined: false,
            },
        };

        let sources = Vec::from_iter(planner.values()?.into_iter().map(source_of));
        if !sources.is_empty() {
            planner.fill("removed imports", LibraryCommand::PurgedSourcesAdd { sources });
        }
        Ok(())
    }
}
