//! `vsd healthcheck`: asks the node on this machine whether it is ready, for containers without
//! curl and for scripts that have just started it.

use std::{
    io::{self, Read, Write},
    net::{SocketAddr, TcpStream},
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

const TIMEOUT: Duration = Duration::from_secs(5);
const RETRY_INTERVAL: Duration = Duration::from_millis(100);
const ANSWER_BYTES_MAX: u64 = 64 << 10;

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
    let why = match get_readyz(addr) {
        Ok(response) if response.starts_with("HTTP/1.1 200") => return Ok(()),
        Ok(response) => response.lines().next().unwrap_or("it is starting").to_owned(),
        Err(error) => error.to_string(),
    };

    // Docker takes only the exit statuses 0 and 1, so every cause gets the same error code.
    Err(Failure::new(ErrorCode::TargetMissed, format!("the node at {addr} is not ready"))
        .because(why)
        .hint("vsctl doctor"))
}

fn get_readyz(addr: SocketAddr) -> io::Result<String> {
    let mut stream = TcpStream::connect_timeout(&addr, TIMEOUT)?;
    stream.set_read_timeout(Some(TIMEOUT))?;
    stream.write_all(b"GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;

    let mut response = String::new();
    stream.take(ANSWER_BYTES_MAX).read_to_string(&mut response)?;
    Ok(response)
}
