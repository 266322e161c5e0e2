//! Measures how fast this machine is, so that costs from different machines can be added up.
//!
//! The speed of a virtual machine changes with its load and with the hour. So a fixed piece of work
//! is timed again and again while the tests run, and not once before them.

use std::{
    collections::BTreeSet,
    hint::black_box,
    sync::mpsc::{self, RecvTimeoutError, Sender},
    thread::{self, JoinHandle},
    time::Duration,
};

use anyhow::Result;
use nix::sys::resource::UsageWho;

use crate::process::processor_time;

const SAMPLE_INTERVAL: Duration = Duration::from_secs(3);
/// What [`time_fixed_work`] takes on a Xeon at 2 GHz while the tests run.
const REFERENCE_TIME: Duration = Duration::from_millis(41);

/// A thread that times the fixed work until [`Calibration::finish`] is called.
#[derive(Debug)]
pub(crate) struct Calibration {
    stop: Sender<()>,
    sampler: JoinHandle<Result<Vec<Duration>>>,
}

impl Calibration {
    pub(crate) fn start() -> Self {
        let (stop, stopped) = mpsc::channel();
        let sampler = thread::spawn(move || {
            let mut samples = vec![time_fixed_work()?];
            while stopped.recv_timeout(SAMPLE_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                samples.push(time_fixed_work()?);
            }
            Ok(samples)
        });
        Self { stop, sampler }
    }

    /// Returns how many times as fast as the reference machine this one was.
    pub(crate) fn finish(self) -> Result<f64> {
        drop(self.stop);
        let mut samples = self.sampler.join().expect("the sampler does not panic")?;

        samples.sort_unstable();
        Ok(REFERENCE_TIME.div_duration_f64(samples[samples.len() / 2]))
    }
}

/// Times formatting, allocating and comparing, which is much of what nodes do in tests.
fn time_fixed_work() -> Result<Duration> {
    let before = processor_time(UsageWho::RUSAGE_THREAD)?;

    let mut keys = BTreeSet::new();
    for number in 0..20_000_u32 {
        keys.insert(number.reverse_bits().to_string());
    }
    black_box(keys);

    Ok(processor_time(UsageWho::RUSAGE_THREAD)?.saturating_sub(before))
}
