//! The thread that syncs the Raft log. All writes that wait when a sync begins share it.

use std::{
    io,
    sync::{
        Arc, OnceLock,
        atomic::{AtomicBool, Ordering},
        mpsc,
    },
    thread::JoinHandle,
};

use openraft::storage::IOFlushed;
use rocksdb::DB;
use tokio::sync::oneshot;
use vsd_base::supervisor::vital_thread;

use super::{types::TypeConfig, unsynced::UnsyncedAppends};

/// Stands in for the disk in tests: it gets the real sync, and may delay it or fail instead.
pub(crate) type SyncHook = Box<dyn Fn(&dyn Fn() -> io::Result<()>) -> io::Result<()> + Send + Sync>;

/// Syncs the log for all that wait.
pub(super) struct Syncer {
    waiting: Option<mpsc::Sender<Waiter>>,
    shared: Arc<Shared>,
    thread: Option<JoinHandle<()>>,
}

#[derive(Default)]
struct Shared {
    is_poisoned: AtomicBool,
    hook: OnceLock<SyncHook>,
}

/// Waits until what was written before it is durable.
pub(super) enum Waiter {
    Append(IOFlushed<TypeConfig>, UnsyncedAppends),
    Task(oneshot::Sender<io::Result<()>>),
}

impl Waiter {
    fn complete(self, result: io::Result<()>) {
        match self {
            Self::Append(callback, unsynced) => {
                unsynced.finish(&result);
                callback.io_completed(result);
            }
            // a caller that has gone needs no response
            Self::Task(done) => drop(done.send(result)),
        }
    }
}

impl Syncer {
    pub(super) fn start(db: Arc<DB>) -> io::Result<Self> {
        let (waiting, waiters) = mpsc::channel();
        let shared = Arc::<Shared>::default();
        let of_thread = shared.clone();
        let thread = std::thread::Builder::new()
            .name("raft-sync".to_owned())
            .spawn(vital_thread(move || of_thread.serve(&db, &waiters)))?;
        Ok(Self { waiting: Some(waiting), shared, thread: Some(thread) })
    }

    /// Completes `waiter` once everything written so far is durable.
    pub(super) fn enqueue(&self, waiter: Waiter) {
        let unsent = match &self.waiting {
            Some(waiting) => waiting.send(waiter).err().map(|mpsc::SendError(waiter)| waiter),
            None => Some(waiter),
        };
        if let Some(waiter) = unsent {
            waiter.complete(Err(io::Error::other("the log is closed")));
        }
    }

    pub(super) fn is_poisoned(&self) -> bool {
        self.shared.is_poisoned.load(Ordering::SeqCst)
    }

    pub(super) fn poison(&self) {
        self.shared.is_poisoned.store(true, Ordering::SeqCst);
    }

    #[cfg(test)]
    pub(super) fn set_hook(&self, hook: SyncHook) {
        assert!(self.shared.hook.set(hook).is_ok(), "the log has a hook already");
    }
}

impl Drop for Syncer {
    fn drop(&mut self) {
        // Closing the channel ends the thread.
        self.waiting.take();
        if let Some(thread) = self.thread.take() {
            // its panic, if any, was logged where it happened
            let _ = thread.join();
        }
    }
}

impl Shared {
    /// Syncs once for all waiters that have arrived, and then answers them.
    fn serve(&self, db: &DB, waiters: &mpsc::Receiver<Waiter>) {
        while let Ok(first) = waiters.recv() {
            let sharing: Vec<_> = std::iter::once(first).chain(waiters.try_iter()).collect();
            let failure = self.sync(db).err().map(|error| error.to_string());
            if let Some(why) = &failure {
                self.is_poisoned.store(true, Ordering::SeqCst);
                tracing::error!(%why, "cannot sync the metadata log: this node no longer accepts commands");
            }

            for waiter in sharing {
                waiter.complete(
                    failure.as_ref().map_or(Ok(()), |why| Err(io::Error::other(why.clone()))),
                );
            }
        }
    }

    fn sync(&self, db: &DB) -> io::Result<()> {
        if self.is_poisoned.load(Ordering::SeqCst) {
            return Err(io::Error::other("an earlier sync failed"));
        }

        let sync = || db.flush_wal(true).map_err(io::Error::other);
        match self.hook.get() {
            Some(hook) => hook(&sync),
            None => sync(),
        }
    }
}
