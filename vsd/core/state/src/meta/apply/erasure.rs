//! Takes the words of purged videos out of the rows that [still have them](crate::meta::remnants).

use std::collections::BTreeMap;

use vs_core::limit::PAGE_ITEMS_MAX;
use vs_library::naming::VideoFacts;

use super::context::{ApplyContext, ApplyError, check_count};
use crate::meta::{
    kv::TableError,
    remnants::Remnant,
    replay_rules::Rule,
    table::{
        EventKind, Subject,
        audit::Audit,
        erasure::{Erasure, ErasureRecord, Purges},
        events::Events,
        jobs::Jobs,
        journal::{About, Journal},
        sent::{Senders, SentNames, SentRecord},
        tokens::Tokens,
        uploads::Uploads,
    },
    table_def::TableDef,
};

impl ApplyContext<'_, '_> {
    /// Makes the next round of erasure due.
    pub(super) fn note_purge(&mut self) -> Result<(), TableError> {
        if self.view().follows(Rule::Erasure)? {
            let mut record = self.view().erasure()?;
            let first_ms = record.waiting.map_or(self.wall_ms, |waiting| waiting.first_ms);
            record.waiting = Some(Purges { first_ms, index: self.index });
            self.txn.put::<Erasure>(&(), &record);
        }
        Ok(())
    }

    /// Ends a round that has found the remnants of all purges up to `index`.
    pub(super) fn erasure_end(&mut self, index: u64) -> Result<(), ApplyError> {
        let Some(waiting) = self.view().erasure()?.waiting else { return Ok(()) };
        let record = ErasureRecord {
            waiting: (waiting.index != index)
                .then_some(Purges { first_ms: self.wall_ms, ..waiting }),
            cleared: Some(Purges { index: self.index, ..waiting }),
        };
        self.txn.put::<Erasure>(&(), &record);
        Ok(())
    }

    pub(super) fn remnants_erase(&mut self, remnants: &[Remnant]) -> Result<(), ApplyError> {
        check_count(Subject::Videos, remnants.len(), PAGE_ITEMS_MAX as usize)?;
        remnants.iter().try_for_each(|remnant| self.erase(*remnant))
    }

    fn erase(&mut self, remnant: Remnant) -> Result<(), ApplyError> {
        match remnant {
            Remnant::StreamEvent(id) => self.change_row::<Journal>(&id, |event| {
                if let About::Video(video) | About::Track { video, .. } = &mut event.report.about {
                    video.title.clear();
                    video.file_name.clear();
                    video.facts = VideoFacts::default();
                }
            }),
            Remnant::Event(number) => self.change_row::<Events>(&number, |event| {
                if let EventKind::VideoPurged { title, .. } = &mut event.kind {
                    title.clear();
                }
            }),
            Remnant::Job(id) => self.change_row::<Jobs>(&id, |job| job.description.clear()),
            Remnant::Upload(id) => self.change_row::<Uploads>(&id, |upload| {
                upload.title.clear();
                upload.description.clear();
                upload.file_name.clear();
                upload.tus_metadata.clear();
                upload.tags = BTreeMap::new();
                upload.facts = VideoFacts::default();
            }),
            Remnant::Link(hash) => self.change_row::<Tokens>(&hash, |link| link.label.clear()),
            Remnant::AuditEntry { wall_ms, id } => {
                self.change_row::<Audit>(&(!wall_ms, id), |entry| {
                    let subject = &mut entry.facts.subject;
                    subject.truncate(subject.find(' ').unwrap_or(subject.len()));
                })
            }
            Remnant::SentName(folder, name) => match self.txn.load::<SentNames>(&(folder, name))? {
                Some(record) => self.erase_sent_name(record),
                None => Ok(()),
            },
        }
    }

    fn erase_sent_name(
        &mut self,
        SentRecord { sender, name }: SentRecord,
    ) -> Result<(), ApplyError> {
        self.forget_sent(&sender, &name.path)?;

        self.change_row::<Senders>(&sender.key(), |totals| {
            totals.last_notice.take_if(|notice| notice.path == name.path.as_str());
        })
    }

    /// A row that has expired meanwhile stays away.
    fn change_row<T: TableDef>(
        &mut self,
        id: &T::Id,
        change: impl FnOnce(&mut T::Value),
    ) -> Result<(), ApplyError> {
        if let Some(mut row) = self.txn.load::<T>(id)? {
            change(&mut row);
            self.txn.put::<T>(id, &row);
        }
        Ok(())
    }
}
