//! Counters from which ids are allocated. They only grow, so no id is allocated twice.
//!
//! A later incarnation of the cluster sets their high bits, so that ids of lost log entries stay
//! unused.

use vs_core::id::INCARNATION_BIT;

use crate::meta::{
    kv::{KvStore, TableError, Txn},
    table_def::{TableDef, load},
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Counter {
    Asset = 1,
    Node = 2,
    Dir = 3,
    Epoch = 4,
    Event = 5,
    Job = 7,
    /// The number of open client sessions plus one: not an id, but counted the same way.
    OpenClients = 6,
    /// The number of remembered closed sessions plus one.
    ClosedClients = 8,
    /// All sinks share it, so a sink has no revision of a removed one with the same name.
    SinkRevision = 9,
    Tier = 10,
}

const FIRST: u64 = 1;

pub(crate) struct Counters;

impl TableDef for Counters {
    const TAG: u8 = 0x01;
    type Id = u8;
    type Value = u64;
}

/// The number that [`allocate`] returns next.
pub(crate) fn peek_next(tables: &dyn KvStore, counter: Counter) -> Result<u64, TableError> {
    Ok(load::<Counters>(tables, &(counter as u8))?.unwrap_or(FIRST))
}

/// Takes the next number of a counter.
pub(crate) fn allocate(txn: &mut Txn<'_>, counter: Counter) -> Result<u64, TableError> {
    let number = peek_next(txn, counter)?;
    txn.put::<Counters>(&(counter as u8), &number.saturating_add(1));
    Ok(number)
}

/// Continues with the first number of an incarnation.
pub(crate) fn start_incarnation(
    txn: &mut Txn<'_>,
    counter: Counter,
    incarnation: u16,
) -> Result<(), TableError> {
    let number = peek_next(txn, counter)?.max(u64::from(incarnation) << INCARNATION_BIT);
    txn.put::<Counters>(&(counter as u8), &number);
    Ok(())
}

/// Reverts one [`allocate`]. It is only for the counters of sessions, never for ids.
pub(crate) fn decrement(txn: &mut Txn<'_>, counter: Counter) -> Result<(), TableError> {
    let number = peek_next(txn, counter)?;
    txn.put::<Counters>(&(counter as u8), &number.saturating_sub(1).max(FIRST));
    Ok(())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::meta::{kv::MemKvStore, table_def::test::round_trip};

    proptest! {
        #[test]
        fn counters_round_trip(a: (u8, u64), b: (u8, u64)) {
            round_trip::<Counters>(a, b);
        }
    }

    #[test]
    fn numbers_start_at_one_and_differ() {
        let tables = MemKvStore::default();
        let mut txn = Txn::new(&tables);
        assert_eq!(
            [allocate(&mut txn, Counter::Asset), allocate(&mut txn, Counter::Asset)],
            [Ok(1), Ok(2)]
        );
        assert_eq!(allocate(&mut txn, Counter::Node), Ok(1));
    }
}
