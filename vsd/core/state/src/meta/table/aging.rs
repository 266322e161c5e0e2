//! Expiry queue, sorted by last activity: the first entry of each kind is the next to expire.
//!
//! An entry may be older than its record's last activity, because a lease that is renewed every few
//! seconds does not move it. So whoever finds a due entry checks the record, and inserts the entry
//! again if there was later activity. Entries store the time of the activity, not the due time, so
//! a changed setting also applies to existing records.

use uuid::Uuid;

use super::{clock::ClusterTime, settings::SettingName};
use crate::meta::{
    kv::{KvStore, TableError, Txn},
    table_def::{TableDef, key, page},
    view::{Read, View},
};
use vs_core::id::VideoId;

/// What expires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum ExpiryKind {
    /// A video in the trash.
    Trash = 1,
    /// An upload that has not ended.
    Upload = 2,
    /// An upload that has ended.
    EndedUpload = 3,
    Client = 4,
}

impl ExpiryKind {
    pub(crate) const ALL: [Self; 4] = [Self::Trash, Self::Upload, Self::EndedUpload, Self::Client];

    fn limit(self) -> SettingName {
        match self {
            Self::Trash => SettingName::TrashKeep,
            Self::Upload => SettingName::UploadExpiry,
            Self::EndedUpload => SettingName::UploadRemember,
            Self::Client => SettingName::ClientExpiry,
        }
    }

    /// How long a record of this kind is kept, in milliseconds.
    pub(crate) fn limit_ms(self, tables: &dyn KvStore) -> Result<u64, TableError> {
        super::settings::value(tables, self.limit())
    }
}

pub(crate) struct ExpiryQueue;

impl TableDef for ExpiryQueue {
    const TAG: u8 = 0x52;
    /// Kind, last activity, id.
    type Id = (u8, ClusterTime, Uuid);
    type Value = ();
}

pub(crate) fn insert(txn: &mut Txn<'_>, kind: ExpiryKind, since: ClusterTime, what: Uuid) {
    txn.put::<ExpiryQueue>(&(kind as u8, since, what), &());
}

pub(crate) fn remove(txn: &mut Txn<'_>, kind: ExpiryKind, since: ClusterTime, what: Uuid) {
    txn.delete::<ExpiryQueue>(&(kind as u8, since, what));
}

/// The oldest entry of a kind, if it is due.
pub(crate) fn first_expired(
    tables: &dyn KvStore,
    kind: ExpiryKind,
    now: ClusterTime,
) -> Result<Option<(ClusterTime, Uuid)>, TableError> {
    let first = page::<ExpiryQueue>(tables, &key::<ExpiryQueue>(&(kind as u8)), None, 1)?;
    let Some(((_, since, what), ())) = first.into_iter().next() else { return Ok(None) };
    Ok((since.plus_ms(kind.limit_ms(tables)?) <= now).then_some((since, what)))
}

impl View<'_> {
    /// Lists the videos in the trash, oldest first.
    pub fn trashed_videos(&self) -> Read<Vec<VideoId>> {
        let prefix = key::<ExpiryQueue>(&(ExpiryKind::Trash as u8));
        let rows = page::<ExpiryQueue>(self.tables, &prefix, None, usize::MAX)?;
        Ok(rows.into_iter().map(|((.., id), ())| VideoId(id)).collect())
    }
}

/// When the oldest entry of a kind is due.
pub(crate) fn first_due_at(
    tables: &dyn KvStore,
    kind: ExpiryKind,
) -> Result<Option<ClusterTime>, TableError> {
    let first = page::<ExpiryQueue>(tables, &key::<ExpiryQueue>(&(kind as u8)), None, 1)?.pop();
    let limit_ms = kind.limit_ms(tables)?;
    Ok(first.map(|((_, since, _), ())| since.plus_ms(limit_ms)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::{kv::MemKvStore, table_def::test::round_trip};

    proptest! {
        #[test]
        fn ages_round_trip(a: (u8, u64, u128), b: (u8, u64, u128)) {
            let id = |(kind, since, what)| ((kind, ClusterTime(since), Uuid::from_u128(what)), ());
            round_trip::<ExpiryQueue>(id(a), id(b));
        }
    }

    #[test]
    fn oldest_entry_expires_first_and_kinds_are_separate() {
        let tables = MemKvStore::default();
        let mut txn = Txn::new(&tables);
        let day = SettingName::UploadExpiry.default_value();
        insert(&mut txn, ExpiryKind::Upload, ClusterTime(20), Uuid::from_u128(2));
        insert(&mut txn, ExpiryKind::Upload, ClusterTime(10), Uuid::from_u128(1));
        assert_eq!(first_expired(&txn, ExpiryKind::Upload, ClusterTime(day + 9)), Ok(None));
        let first = Ok(Some((ClusterTime(10), Uuid::from_u128(1))));
        assert_eq!(first_expired(&txn, ExpiryKind::Upload, ClusterTime(day + 10)), first);
        assert_eq!(first_expired(&txn, ExpiryKind::Trash, ClusterTime(u64::MAX)), Ok(None));
        remove(&mut txn, ExpiryKind::Upload, ClusterTime(10), Uuid::from_u128(1));
        assert_eq!(first_expired(&txn, ExpiryKind::Upload, ClusterTime(day + 10)), Ok(None));
        assert_eq!(first_due_at(&txn, ExpiryKind::Upload), Ok(Some(ClusterTime(day + 20))));
    }
}
