//! Live streams beside MediaMTX: the delay from sender to screen, the viewers that one core
//! carries, and the memory of a long stream.

#[path = "../common/mod.rs"]
mod common;
mod delay;
mod hls_viewer;
mod http;
mod load;
mod servers;
mod webrtc_viewer;

use std::{
    env,
    os::unix::process::CommandExt,
    process::{Command, ExitCode},
};

use crate::{
    common::{BenchResult, Options, package, table::Table},
    servers::Servers,
};

const PARTS: [&str; 3] = ["delay", "viewers", "memory"];
const IS_ISOLATED: &str = "VS_BENCH_IS_ISOLATED";

fn main() -> ExitCode {
    common::exit(Options::parse(&common::args(), &PARTS).and_then(|options| measure(&options)))
}

fn measure(options: &Options) -> BenchResult<()> {
    if env::var_os(IS_ISOLATED).is_none() {
        return run_isolated();
    }
    let mut table = Table::new(options.is_quick);

    if options.wants("delay") {
        delay::measure(&mut table, &Servers::start()?, options.is_quick)?;
    }
    if options.wants("viewers") {
        load::measure_viewers(&mut table, &Servers::start()?, options.is_quick)?;
    }
    if options.wants("memory") {
        load::measure_memory(&mut table, &Servers::start()?, options.is_quick)?;
    }
    table.close(options.json.as_deref())
}

/// MediaMTX answers mDNS on every interface, so everything runs in a network that has only loopback.
fn run_isolated() -> BenchResult<()> {
    servers::installed("mediamtx")?;
    servers::installed("ffmpeg")?;

    let mut command = Command::new("unshare");
    command.args(["--net", "--map-root-user", "sh", "-c", r#""$0" link set lo up && exec "$@""#]);
    command.arg(package::program("ip", "iproute2")?).arg(env::current_exe()?).args(common::args());
    Err(format!("cannot run unshare: {}", command.env(IS_ISOLATED, "1").exec()).into())
}
