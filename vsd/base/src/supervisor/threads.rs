//! Threads whose panic stops the node.

use std::{sync::OnceLock, thread};

/// The name of the first vital thread of this process that has panicked.
static PANICKED: OnceLock<String> = OnceLock::new();

struct ReportPanic;

impl Drop for ReportPanic {
    fn drop(&mut self) {
        if thread::panicking() {
            PANICKED.get_or_init(|| thread::current().name().unwrap_or_default().to_owned());
        }
    }
}

/// Wraps the body of a thread that writes the metadata or the chunk store, so that its panic stops the node.
pub fn vital_thread<T>(body: impl FnOnce() -> T) -> impl FnOnce() -> T {
    || {
        let _report = ReportPanic;
        body()
    }
}

pub(super) fn panicked_thread() -> Option<&'static str> {
    PANICKED.get().map(String::as_str)
}
