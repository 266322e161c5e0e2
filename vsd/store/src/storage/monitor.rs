//! The thread that looks after one directory: it notices a slow or lost disk, and reads the disk space.

use std::{
    io,
    sync::{
        Arc,
        mpsc::{self, RecvTimeoutError},
    },
    thread::{self, JoinHandle},
    time::Duration,
};

use vsd_base::supervisor::vital_thread;
use vsd_core_engine::storage::Disk;

use super::directory::Directory;

/// How often a directory is checked for slowness, and after how many checks its disk space is read.
const WATCH_INTERVAL: Duration = Duration::from_millis(250);
const REFRESH_EVERY: u32 = 4;
/// How often both happen while its disk is not used.
const UNUSED_WATCH_INTERVAL: Duration = Duration::from_secs(5);

/// The handle of the thread, which ends when this is dropped.
#[derive(Debug)]
pub(super) struct Monitor<D: Disk> {
    dir: Arc<Directory<D>>,
    _stop: mpsc::Sender<()>,
    thread: JoinHandle<()>,
}

impl<D: Disk + 'static> Monitor<D> {
    pub(super) fn start(dir: &Arc<Directory<D>>) -> io::Result<Self> {
        let watched = dir.clone();
        let (stop, stopped) = mpsc::channel();
        let thread = thread::Builder::new()
            .name(format!("watch-{}", dir.id()))
            .spawn(vital_thread(move || watch(&watched, &stopped)))?;
        Ok(Self { dir: dir.clone(), _stop: stop, thread })
    }
}

impl<D: Disk> Monitor<D> {
    pub(super) fn dir(&self) -> &Directory<D> {
        &self.dir
    }

    /// Ends the threads, and waits for them.
    pub(super) fn stop_all(monitors: Vec<Self>) {
        let threads: Vec<_> = monitors.into_iter().map(|monitor| monitor.thread).collect();
        for thread in threads {
            // A panic was already reported where it happened.
            drop(thread.join());
        }
    }
}

/// Checks a directory periodically until it is stopped. Does not call a slow disk.
fn watch<D: Disk + 'static>(dir: &Directory<D>, stopped: &mpsc::Receiver<()>) {
    let mut checks: u32 = 0;
    loop {
        let is_unused = dir.may_sleep();
        let interval = if is_unused { UNUSED_WATCH_INTERVAL } else { WATCH_INTERVAL };
        if stopped.recv_timeout(interval) != Err(RecvTimeoutError::Timeout) {
            return;
        }

        checks = checks.wrapping_add(1);
        dir.log_stall_changes();
        if (is_unused || checks.is_multiple_of(REFRESH_EVERY)) && !dir.is_slow() {
            dir.refresh();
        }
    }
}
