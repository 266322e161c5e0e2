//! Remembers where purged videos were downloaded from.

use vs_core::limit::{PAGE_ITEMS_MAX, TAG_CHARS_MAX};

use super::context::{ApplyContext, ApplyError, check_count, check_text};
use crate::meta::{
    replay_rules::Rule,
    table::{Directory, PurgedSource, Subject, VideoRecord, sources::PurgedSources},
};

/// Two tags, and the space between them.
const SOURCE_CHARS_MAX: usize = 2 * TAG_CHARS_MAX + 1;

impl ApplyContext<'_, '_> {
    pub(super) fn remember_source(&mut self, purged: &VideoRecord) -> Result<(), ApplyError> {
        let view = self.view();
        if let Some(mut source) = PurgedSource::of(purged)
            && view.follows(Rule::Playlists)?
        {
            // The row keeps its path when the folder is renamed, so it cannot count on the folder's viewers.
            source.access.viewers = view.folder_rules()?.viewers(
                &view,
                &Directory::default(),
                &source.folder,
                &source.access,
            )?;
            self.txn.put::<PurgedSources>(&source.key(), &source);
        }
        Ok(())
    }

    pub(super) fn purged_sources_add(
        &mut self,
        sources: &[PurgedSource],
    ) -> Result<(), ApplyError> {
        self.require_rule(Rule::Playlists)?;
        check_count(Subject::Videos, sources.len(), PAGE_ITEMS_MAX as usize)?;

        for source in sources {
            check_text(Subject::Source, &source.source, SOURCE_CHARS_MAX)?;
            check_text(Subject::Folder, source.folder.as_str(), TAG_CHARS_MAX)?;
            if self.txn.load::<PurgedSources>(&source.key())?.is_none() {
                self.txn.put::<PurgedSources>(&source.key(), source);
            }
        }
        Ok(())
    }
}
