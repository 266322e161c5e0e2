//! How far the words of purged videos are erased (`internals/erasure.md`).

use serde::{Deserialize, Serialize};

use crate::meta::{
    table_def::{TableDef, load},
    view::{Read, View},
};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ErasureRecord {
    /// The purges whose words other tables may still have.
    pub waiting: Option<Purges>,
    /// The last round that has cleared the tables. Each node then rewrites its files.
    pub cleared: Option<Purges>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Purges {
    /// The wall time of the first of them.
    pub first_ms: u64,
    /// The log index of the last of them, or of the entry that has ended their round.
    pub index: u64,
}

pub(crate) struct Erasure;

impl TableDef for Erasure {
    const TAG: u8 = 0xa6;
    type Id = ();
    type Value = ErasureRecord;
}

impl View<'_> {
    pub fn erasure(&self) -> Read<ErasureRecord> {
        Ok(load::<Erasure>(self.tables, &())?.unwrap_or_default())
    }
}
