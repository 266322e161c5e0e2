//! Notes the names that clients of WebDAV send, and the receipts of routine uploads.

use vs_core::{id::VideoId, limit::PAGE_ITEMS_MAX};
use vs_library::{
    folder::FolderPath,
    kept::{KeptFile, version::UploadedAs},
};

use super::{
    context::{ApplyContext, ApplyError, check_count, check_text},
    uploads::check_title,
};
use crate::meta::replay_rules::Rule;
use crate::meta::{
    command::library::{FinalName, SentChange},
    table::{
        EventKind, Subject, VideoRecord,
        receipts::{Receipt, Receipts, Received},
        sent::{
            SENT_NAMES_MAX, SENT_PATH_CHARS_MAX, Sender, Senders, SentName, SentNames, SentRecord,
        },
        uploads::FILE_NAME_CHARS_MAX,
        videos::FIRST_REVISION,
    },
};

impl ApplyContext<'_, '_> {
    pub(super) fn change_sent(
        &mut self,
        sender: &Sender,
        change: &SentChange,
    ) -> Result<(), ApplyError> {
        match change {
            SentChange::Put { path, file } => {
                self.put_sent(sender, SentName { path: path.clone(), file: *file })
            }
            SentChange::Forget { path } => self.forget_sent(sender, path),
            SentChange::Move { from, to, video } => {
                // A retry finds the file moved.
                let Some(file) = self.view().sent_name(sender, from)?.and_then(|name| name.file)
                else {
                    return Ok(());
                };
                self.forget_sent(sender, from)?;
                self.put_sent(sender, SentName { path: to.clone(), file: Some(file) })?;
                video.as_ref().map_or(Ok(()), |name| self.give_final_name(file.video, name))
            }
            SentChange::Report { kind, report } => {
                check_text(Subject::FileName, &report.path, SENT_PATH_CHARS_MAX)?;
                check_text(Subject::Message, &report.what, SENT_PATH_CHARS_MAX)?;

                let mut totals = self.view().sender_totals(sender)?;
                *totals.last_report(*kind) = Some(report.clone());
                self.txn.put::<Senders>(&sender.key(), &totals);
                Ok(())
            }
            SentChange::Restore { names } => {
                check_count(Subject::SentNames, names.len(), PAGE_ITEMS_MAX as usize)?;
                for name in names {
                    if self.view().sent_name(sender, &name.path)?.is_none() {
                        self.put_sent(sender, name.clone())?;
                    }
                }
                Ok(())
            }
        }
    }

    pub(super) fn add_receipts(&mut self, receipts: &[Receipt]) -> Result<(), ApplyError> {
        check_count(Subject::Videos, receipts.len(), PAGE_ITEMS_MAX as usize)?;
        for receipt in receipts {
            if self.txn.load::<Receipts>(&receipt.key())?.is_none() {
                self.txn.put::<Receipts>(&receipt.key(), receipt);
            }
        }
        Ok(())
    }

    /// Lets a later upload of the video's file know that it was purged.
    pub(super) fn remember_purged_file(&mut self, video: &VideoRecord) -> Result<(), ApplyError> {
        let view = self.view();
        if let Some(sha256) = view.asset(video.asset)?.and_then(|asset| asset.sha256)
            && view.follows(Rule::ClosedRepeats)?
        {
            let owner = view.receipt_owner(&video.access)?;
            self.add_receipts(&[Receipt { owner, item: Received::Purged { sha256 } }])?;
        }
        Ok(())
    }

    /// Whoever purges a damaged video still wants its file, so that may be sent again.
    pub(super) fn forget_receipt_if_damaged(
        &mut self,
        video: &VideoRecord,
    ) -> Result<(), ApplyError> {
        let Some(sha256) = self
            .view()
            .asset(video.asset)?
            .filter(|asset| asset.damaged)
            .and_then(|asset| asset.sha256)
        else {
            return Ok(());
        };
        let owner = self.view().receipt_owner(&video.access)?;
        let key = Receipt { owner, item: Received::File { sha256, video: video.id } }.key();
        if self.txn.load::<Receipts>(&key)?.is_some() {
            self.txn.delete::<Receipts>(&key);
        }
        Ok(())
    }

    fn put_sent(&mut self, sender: &Sender, name: SentName) -> Result<(), ApplyError> {
        check_text(Subject::FileName, name.path.as_str(), SENT_PATH_CHARS_MAX)?;
        let mut totals = self.view().sender_totals(sender)?;

        // An upload may have filled the file since its empty record was proposed.
        if name.file.is_some_and(|file| file.is_empty()) {
            let listed = self.view().sent_name(sender, &name.path)?.and_then(|name| name.file);
            if listed.is_some_and(|file| !file.is_empty()) {
                return Ok(());
            }
        }

        if let Some(file) = name.file.filter(|file| !file.is_empty()) {
            totals.last_sent_ms = totals.last_sent_ms.max(Some(file.sent_ms));
            self.add_receipts(&[Receipt {
                owner: sender.owner,
                item: Received::File { sha256: file.sha256, video: file.video },
            }])?;
        }

        let mut path = name.path.clone();
        while !path.is_top() && self.view().sent_name(sender, &path)?.is_none() {
            totals.names += 1;
            self.store_sent(sender, SentName { path: path.clone(), file: None });
            path = path.parent();
        }
        if name.file.is_some() {
            self.store_sent(sender, name);
        }

        self.txn.put::<Senders>(&sender.key(), &totals);
        check_count(Subject::SentNames, totals.names, SENT_NAMES_MAX)
    }

    fn store_sent(&mut self, sender: &Sender, name: SentName) {
        self.txn.put::<SentNames>(
            &sender.key_of(&name.path),
            &SentRecord { sender: sender.clone(), name },
        );
    }

    pub(super) fn forget_sent(
        &mut self,
        sender: &Sender,
        path: &FolderPath,
    ) -> Result<(), ApplyError> {
        if self.view().sent_name(sender, path)?.is_some() {
            let mut totals = self.view().sender_totals(sender)?;
            totals.names = totals.names.saturating_sub(1);
            self.txn.put::<Senders>(&sender.key(), &totals);
            self.txn.delete::<SentNames>(&sender.key_of(path));
        }
        Ok(())
    }

    fn give_final_name(&mut self, id: VideoId, name: &FinalName) -> Result<(), ApplyError> {
        let Some(mut video) =
            self.view().video(id)?.filter(|video| video.revision == FIRST_REVISION)
        else {
            return Ok(());
        };
        check_text(Subject::FileName, &name.file_name, FILE_NAME_CHARS_MAX)?;
        check_title(&name.title)?;

        video.file_name.clone_from(&name.file_name);
        video.title.clone_from(&name.title);
        video.facts.date_clues = Some(name.clues);
        self.store_video_change(video, EventKind::VideoEdited { video: id })?;
        self.move_video(self.require_video(id)?, &name.folder)?;

        // The temporary name was no path of an upload.
        let video = self.require_video(id)?;
        match (video.kept_files(), video.own_file()) {
            ([sent], Some(named))
                if sent.version.is_some_and(|it| it.uploaded_as == UploadedAs::SingleVideo) =>
            {
                let new_path =
                    |file: &KeptFile| (file.path != named.path).then(|| named.path.clone());
                self.change_holder(id, |this, video| this.move_files(video, new_path))
            }
            _ => Ok(()),
        }
    }
}
