//! Uploads to one node whose syncs take as long as on a spinning disk. `strace` delays and counts them.

use std::{fs, path::Path};

use crate::{
    BenchContext,
    common::{
        BenchResult, package,
        rates::Rates,
        server::{Server, free_addr},
        table::{Row, Samples, Target},
        tools::Tools,
    },
    nodes::BenchCluster,
    upload::{CLIPS, LargeFile, measure_clips, upload_clips},
};

const SLOW_SYNC_MS: u32 = 20;

pub(crate) fn measure(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    count_syncs(lab)?;

    let large = LargeFile::matroska(lab)?;
    let node = start_traced(&lab.root.join("slow-syncs"), SLOW_SYNC_MS)?;
    measure_clips(lab, &node, &large, &format!("syncs of {SLOW_SYNC_MS} ms"), None)
}

/// Counts without a delay, since slow syncs are shared more often.
fn count_syncs(lab: &mut BenchContext<'_>) -> BenchResult<()> {
    let dir = lab.root.join("counted-syncs");
    let node = start_traced(&dir, 0)?;
    let syncs_so_far = || -> BenchResult<usize> {
        Ok(fs::read_to_string(dir.join("trace"))?.matches("sync(").count())
    };

    let mut syncs = Samples::default();
    for _ in 0..lab.effort.uploads {
        let before = syncs_so_far()?;
        upload_clips(lab.root, &node, &mut Rates::default())?;
        syncs.push((syncs_so_far()? - before) as f64 / CLIPS as f64);
    }

    lab.table.row(&Row {
        what: "syncs for a clip of 10 MB, with its thumbnail",
        unit: "syncs",
        ours: &syncs,
        peer: None,
        target: Some(Target::OursAtMost(10.0)),
    });
    Ok(())
}

/// Starts a node whose syncs are delayed, and are listed in the file `trace` of `dir`.
fn start_traced(dir: &Path, delay_ms: u32) -> BenchResult<BenchCluster> {
    let mut strace = vec![package::program("strace", "strace")?.display().to_string()];
    let options = "--daemonize --follow-forks --seccomp-bpf --decode-fds --signal=none --quiet=all";
    strace.extend(options.split(' ').map(str::to_owned));
    strace.push("--trace=fsync,fdatasync".to_owned());
    strace.push(format!("--inject=fsync,fdatasync:delay_exit={delay_ms}ms"));
    strace.push(format!("--output={}", dir.join("trace").display()));

    let mut server = Server::wrapped_vsd(&strace, free_addr()?, dir, &["--bootstrap"])?;
    server.start()?;
    server.await_ready()?;

    let tools = Tools::new(&dir.join("home"), server.addr.to_string())?;
    BenchCluster::once_formed(vec![server], vec![dir.to_owned()], tools)
}
