//! Rates of transfers, each with the processor time that it has cost.

use std::fs;

use super::{
    BenchResult,
    table::{Row, Samples, Table, Target, timed},
};

/// The unit of processor time in `/proc`, fixed by the Linux ABI.
pub(crate) const TICK_MS: f64 = 10.0;

/// The rounds of one kind of transfer.
#[derive(Clone, Debug, Default)]
pub(crate) struct Rates {
    pub(crate) mb_per_s: Samples,
    /// The time of all processes and of the kernel, so nothing else may run on the machine.
    cpu_ms_per_mb: Samples,
}

impl Rates {
    /// Runs a transfer of this many bytes as one round, and returns its result.
    pub(crate) fn measure<T>(
        &mut self,
        bytes: f64,
        transfer: impl FnOnce() -> BenchResult<T>,
    ) -> BenchResult<T> {
        let busy_before_ms = machine_busy_ms()?;
        let (result, took) = timed(transfer);
        let busy_ms = machine_busy_ms()? - busy_before_ms;

        let mb = bytes / 1e6;
        self.mb_per_s.push(mb / took.as_secs_f64());
        self.cpu_ms_per_mb.push(busy_ms / mb);
        result
    }

    /// Adds a row for the rate, and one for its processor time.
    pub(crate) fn report(
        &self,
        table: &mut Table,
        what: &str,
        peer: Option<(&str, &Self)>,
        target: Option<Target>,
    ) {
        table.row(&Row {
            what,
            unit: "MB/s",
            ours: &self.mb_per_s,
            peer: peer.map(|(name, rates)| (name, &rates.mb_per_s)),
            target,
        });
        table.row(&Row {
            what: "  … processor time",
            unit: "ms/MB",
            ours: &self.cpu_ms_per_mb,
            peer: peer.map(|(name, rates)| (name, &rates.cpu_ms_per_mb)),
            target: None,
        });
    }
}

/// The time that all cores have worked since the boot.
fn machine_busy_ms() -> BenchResult<f64> {
    let stat = fs::read_to_string("/proc/stat")?;
    let fields = stat.split_whitespace().skip(1).take(7);
    let ticks: Vec<f64> = fields.map(str::parse).collect::<Result<_, _>>()?;

    let [user, nice, system, _idle, _iowait, irq, softirq] = ticks[..] else {
        return Err("/proc/stat has too few fields".into());
    };
    Ok((user + nice + system + irq + softirq) * TICK_MS)
}
