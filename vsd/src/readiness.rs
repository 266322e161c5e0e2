//! Asks a node on this machine whether it is ready. The callers have no async runtime, so this
//! writes the one request by hand.

use std::{
    io::{self, BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpStream},
    time::Duration,
};

const STATUS_LINE_BYTES_MAX: u64 = 1 << 10;

/// Returns why the node is not ready, unless `/readyz` responds with 200.
pub(crate) fn probe(addr: SocketAddr, timeout: Duration) -> Result<(), String> {
    let status_line = get_status_line(addr, timeout).map_err(|error| error.to_string())?;
    match status_line.trim_end() {
        "" => Err("it is starting".to_owned()),
        line if line.starts_with("HTTP/1.1 200") => Ok(()),
        line => Err(line.to_owned()),
    }
}

fn get_status_line(addr: SocketAddr, timeout: Duration) -> io::Result<String> {
    let mut stream = TcpStream::connect_timeout(&addr, timeout)?;
    stream.set_read_timeout(Some(timeout))?;
    stream.write_all(b"GET /readyz HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")?;

    let mut line = String::new();
    BufReader::new(stream.take(STATUS_LINE_BYTES_MAX)).read_line(&mut line)?;
    Ok(line)
}
