//! `vsd healthcheck`: asks the node on this machine whether it is ready, for containers without
//! curl and for scripts that have just started it.

use std::{
    net::SocketAddr,
    thread,
    time::{Duration, Instant},
};

use clap::Args;
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::parse_seconds,
};
use vsd_base::system::print;

use super::config_flags::ConfigFlags;
use crate::readiness;

const TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Debug, Args)]
pub(crate) struct HealthcheckArgs {
    /// Wait up to this long for the node to be ready, such as 30s
    #[arg(long, value_name = "TIME", value_parser = parse_seconds)]
    wait: Option<Duration>,
    #[command(flatten)]
    config: ConfigFlags,
}

/// Runs `vsd healthcheck`.
pub(crate) fn main(args: &HealthcheckArgs) -> Result<Exit, Failure> {
    let addr = args.config.load()?.node.local_addr();
    wait_until_ready(addr, args.wait.unwrap_or_default())?;
    print("ready\n").map(|()| Exit::Ok)
}

/// Asks the node at this address until it is ready, or `limit` has passed. It asks at least once.
pub(super) fn wait_until_ready(addr: SocketAddr, limit: Duration) -> Result<(), Failure> {
    let began = Instant::now();
    while let Err(failure) = check_ready(addr) {
        if began.elapsed() >= limit {
            return Err(failure);
        }
        thread::sleep(RETRY_INTERVAL);
    }
    Ok(())
}

fn check_ready(addr: SocketAddr) -> Result<(), Failure> {
    let Err(why) = readiness::probe(addr, TIMEOUT) else { return Ok(()) };

    // Docker takes only the exit statuses 0 and 1, so every cause gets the same error code.
    Err(Failure::new(ErrorCode::TargetMissed, format!("the node at {addr} is not ready"))
        .because(why)
        .hint("vsctl doctor"))
}
