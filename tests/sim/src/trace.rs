//! All events of a case in simulated time. The same seed gives the same bytes.

use std::{io::Write, sync::Mutex};
use vs_core::sync::lock;

use crate::kernel::Kernel;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tracing {
    Off,
    /// Kept in memory for comparison.
    Kept,
    /// Printed to standard output.
    Shown,
}

#[derive(Debug)]
pub struct Trace {
    kernel: Kernel,
    tracing: Tracing,
    kept: Mutex<Vec<String>>,
}

impl Trace {
    pub(crate) fn new(kernel: Kernel, tracing: Tracing) -> Self {
        Self { kernel, tracing, kept: Mutex::default() }
    }

    pub(crate) fn say(&self, line: impl FnOnce() -> String) {
        if self.tracing == Tracing::Off {
            return;
        }
        let now = self.kernel.now();
        let line = format!("{:>6}.{:06} {}", now.as_secs(), now.subsec_micros(), line());
        match self.tracing {
            Tracing::Off => {}
            Tracing::Kept => lock(&self.kept).push(line),
            // standard output may be closed
            Tracing::Shown => drop(writeln!(std::io::stdout(), "{line}")),
        }
    }

    pub(crate) fn take(&self) -> Vec<String> {
        std::mem::take(&mut lock(&self.kept))
    }
}
