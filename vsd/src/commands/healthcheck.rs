//! `vsd healthcheck`: asks the node on this machine whether it is ready, for containers without
//! curl.

use std::{
    io::{Read, Write},
    net::TcpStream,
    time::Duration,
};

use vs_core::error::{ErrorCode, Exit, Failure};
use vsd_base::system::print;

use super::config_flags::ConfigFlags;

const TIMEOUT: Duration = Duration::from_secs(5);
const ANSWER_BYTES_MAX: u64 = 64 << 10;

/// Runs `vsd healthcheck`.
pub(crate) fn main(flags: &ConfigFlags) -> Result<Exit, Failure> {
    let addr = flags.load()?.node.local_addr();
    let ask = || {
        let mut stream = TcpStream::connect_timeout(&addr, TIMEOUT)?;
        stream.set_read_timeout(Some(TIMEOUT))?;
        stream
            .write_all(b"GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;
        let mut answer = String::new();
        stream.take(ANSWER_BYTES_MAX).read_to_string(&mut answer).map(|_| answer)
    };

    // Docker takes only the exit statuses 0 and 1, so every cause gets the same error code.
    let why = match ask() {
        Ok(answer) if answer.starts_with("HTTP/1.1 200") => {
            return print("ready\n").map(|()| Exit::Ok);
        }
        Ok(answer) => answer.lines().next().unwrap_or("it is starting").to_owned(),
        Err(error) => error.to_string(),
    };
    Err(Failure::new(ErrorCode::TargetMissed, format!("the node at {addr} is not ready"))
        .because(why)
        .hint("vsctl doctor"))
}
