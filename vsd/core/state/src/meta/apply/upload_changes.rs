//! Changes of an upload that is under way: what it says of its video, and the epoch that places it.
//!
//! Invariant: the scheme and the epoch of an asset change here only if it has no chunk that anybody
//! will read.

use vs_core::{id::UploadId, limit::DESCRIPTION_CHARS_MAX};

use super::{
    context::{ApplyContext, ApplyError, ApplyResult, check_text, reject},
    uploads::{check_options, check_redundancy, check_tags, check_title},
};
use crate::meta::{
    command::UploadAmendment,
    replay_rules::Rule,
    table::{
        assets::Assets,
        layouts,
        rejection::{Reason, Subject},
        response::Response,
        uploads::{ListingRules, UploadPhase, Uploads},
    },
};

impl ApplyContext<'_, '_> {
    pub(crate) fn upload_amend(&mut self, amendment: &UploadAmendment) -> ApplyResult {
        let (mut upload, mut asset) = self.require_open_upload(amendment.upload)?;
        if upload.phase != UploadPhase::Receiving {
            return reject(Reason::UploadComplete);
        }
        if amendment.is_private && !self.may_mark_private()? {
            return reject(Reason::NotSecured);
        }

        upload.title.clone_from(&amendment.title);
        upload.description.clone_from(&amendment.description);
        upload.tags.clone_from(&amendment.tags);
        upload.options.renditions.clone_from(&amendment.renditions);
        upload.options.renditions.sort();
        upload.options.renditions.dedup();
        upload.redundancy = amendment.redundancy;
        upload.on_duplicate = amendment.on_duplicate.unwrap_or(upload.on_duplicate);
        upload.access.viewers = amendment.is_private.then(Default::default);

        check_title(&upload.title)?;
        check_text(Subject::Description, &upload.description, DESCRIPTION_CHARS_MAX)?;
        check_tags(&upload.tags)?;
        check_options(&upload.options)?;
        check_redundancy(upload.redundancy)?;

        asset.options.clone_from(&upload.options);
        asset.redundancy = upload.redundancy;
        asset.scheme = self.initial_scheme(&upload)?;

        self.txn.put::<Assets>(&asset.id, &asset);
        self.txn.put::<Uploads>(&upload.id, &upload);
        Ok(Response::Done)
    }

    pub(super) fn listing_rules_set(
        &mut self,
        id: UploadId,
        rules: &ListingRules,
    ) -> Result<(), ApplyError> {
        let (mut upload, _) = self.require_open_upload(id)?;
        upload.listing =
            ListingRules { path: upload.listing.path, ..self.listing_rules_to_store(rules)? };
        self.txn.put::<Uploads>(&id, &upload);
        Ok(())
    }

    /// Drops the rules that nodes of an earlier command version would not store.
    pub(super) fn listing_rules_to_store(
        &self,
        rules: &ListingRules,
    ) -> Result<ListingRules, ApplyError> {
        if self.view().follows(Rule::ClosedRepeats)? {
            return Ok(rules.clone());
        }
        Ok(ListingRules { restores_trashed: false, inherited_age: None, ..rules.clone() })
    }

    fn may_mark_private(&self) -> Result<bool, ApplyError> {
        Ok(self.view().security()?.is_some() || self.view().follows(Rule::ClosedRepeats)?)
    }

    pub(crate) fn upload_repin(&mut self, id: UploadId) -> ApplyResult {
        let (mut upload, mut asset) = self.require_open_upload(id)?;
        if !self.view().may_repin(&upload)? {
            return reject(Reason::UploadComplete);
        }
        let Some(current) = self.view().current_epoch()? else {
            return reject(Reason::NotBootstrapped);
        };

        layouts::add_epoch_ref(self.txn, current)?;
        layouts::drop_epoch_ref(self.txn, asset.placement_epoch)?;
        upload.since = current;
        asset.placement_epoch = current;

        // A lost upload may have parts already, and those were cut for its scheme.
        if upload.phase == UploadPhase::Receiving {
            asset.scheme = self.initial_scheme(&upload)?;
        }

        self.txn.put::<Assets>(&asset.id, &asset);
        self.txn.put::<Uploads>(&id, &upload);
        layouts::prune_unused(self.txn)?;
        Ok(Response::Done)
    }
}
