//! Writes identical chunks of a part once. Parallel writes could choose different handoff nodes, and
//! a part records only one set of replicas for a hash.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex, MutexGuard},
};

use vs_core::{hash::Hash, sync::lock};

/// The part's number in the track, and the hash of a group's data.
type DedupKey = (u32, Hash);

/// Whether a group has been written. Locked during the write.
type WrittenFlag = Arc<futures::lock::Mutex<bool>>;

/// What has been written for a track's open parts.
#[derive(Debug, Default)]
pub(super) struct WriteDedup(Mutex<BTreeMap<DedupKey, WrittenFlag>>);

impl WriteDedup {
    /// The result of `write`, or the default if an identical group was written for the same part.
    /// If a concurrent write of the group fails, this one runs instead.
    ///
    /// # Errors
    /// Returns the errors of `write`.
    pub(super) async fn write_once<T: Default, E>(
        &self,
        part: u32,
        key: Hash,
        write: impl AsyncFnOnce() -> Result<T, E>,
    ) -> Result<T, E> {
        let cell = self.open().entry((part, key)).or_default().clone();
        let mut is_written = cell.lock().await;
        if *is_written {
            return Ok(T::default());
        }
        let written = write().await?;
        *is_written = true;
        Ok(written)
    }

    /// Parts before this one are complete.
    pub(super) fn forget_parts_before(&self, part: u32) {
        self.open().retain(|(open, _), _| *open >= part);
    }

    /// Locks the map. Every change is one insertion or removal, so a panic elsewhere cannot leave
    /// it inconsistent.
    fn open(&self) -> MutexGuard<'_, BTreeMap<DedupKey, WrittenFlag>> {
        lock(&self.0)
    }
}

#[cfg(test)]
mod tests {
    use std::{cell, future::poll_fn, task::Poll};

    use futures::{executor::block_on, future::join_all};

    use super::*;

    /// Lets other tasks run.
    async fn give_way() {
        let mut has = false;
        let later = poll_fn(|context| {
            context.waker().wake_by_ref();
            if std::mem::replace(&mut has, true) { Poll::Ready(()) } else { Poll::Pending }
        });
        later.await;
    }

    #[test]
    fn identical_chunks_are_written_once_per_part() {
        let (once, writes) = (WriteDedup::default(), cell::Cell::new(0_u32));
        let write = |part, name: &'static [u8]| {
            once.write_once(part, Hash::of(name), async || {
                writes.set(writes.get() + 1);
                let nth = writes.get();
                give_way().await;
                if nth == 1 { Err("no quorum") } else { Ok(vec![nth]) }
            })
        };
        let zeros = block_on(join_all((0..9).map(|_| write(0, b"zeros"))));
        assert_eq!(zeros.iter().filter(|written| written.is_err()).count(), 1, "{zeros:?}");
        let results: Vec<_> = zeros.into_iter().flatten().flatten().collect();
        assert_eq!((results, writes.get()), (vec![2], 2), "one failed, one did it");

        assert_eq!(block_on(write(0, b"zeros")), Ok(vec![]));
        assert_eq!(block_on(write(0, b"other")), Ok(vec![3]));
        assert_eq!(block_on(write(1, b"zeros")), Ok(vec![4]), "each part says all of its own");
        once.forget_parts_before(1);
        assert_eq!(
            (block_on(write(1, b"zeros")), once.open().len()),
            (Ok(vec![]), 1),
            "nothing is kept of what is complete"
        );
    }
}
