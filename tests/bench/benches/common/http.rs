//! A load of HTTP/1.1 GETs. Each client thread has one connection and one buffer.

use std::{
    io::{Read, Write},
    net::{SocketAddr, TcpStream},
    ops::Range,
    thread,
    time::{Duration, Instant},
};

use super::{
    BenchResult,
    server::cpu_time_ms,
    table::{Samples, mb_per_s},
};

/// The longest answer.
const BUFFER_BYTES: usize = 8 << 20;

/// Requests the paths for the given time and returns MB/s. Adds the server's CPU time per answer to
/// `cores`.
pub(crate) fn load(
    addr: SocketAddr,
    server: u32,
    paths: &[String],
    in_flight: usize,
    seconds: f64,
    cores: &mut Samples,
) -> BenchResult<f64> {
    let spent_before = cpu_time_ms(&[server])?;
    let began = Instant::now();
    let end = began + Duration::from_secs_f64(seconds);

    let client = |nth: usize| {
        move || -> BenchResult<Vec<usize>> {
            let mut connection = Connection::open(addr)?;
            let mut got = Vec::new();
            // each thread starts at a different chunk
            for path in paths.iter().cycle().skip(nth * paths.len() / in_flight) {
                if Instant::now() >= end {
                    break;
                }
                got.push(connection.get(path)?.len());
            }
            Ok(got)
        }
    };

    let got = thread::scope(|scope| {
        let clients: Vec<_> = (0..in_flight).map(|nth| scope.spawn(client(nth))).collect();
        let join = |client: thread::ScopedJoinHandle<'_, BenchResult<Vec<usize>>>| {
            client.join().unwrap_or(Err("panicked".into()))
        };
        clients.into_iter().map(join).collect::<BenchResult<Vec<_>>>()
    })?
    .concat();

    let took = began.elapsed();
    cores.push((cpu_time_ms(&[server])? - spent_before) / got.len().max(1) as f64);
    Ok(mb_per_s(got.iter().sum(), took))
}

/// A keep-alive connection and its read buffer.
pub(crate) struct Connection {
    stream: TcpStream,
    buffer: Vec<u8>,
    /// Further lines of each request, each with its line break.
    headers: String,
}

impl Connection {
    pub(crate) fn open(addr: SocketAddr) -> BenchResult<Self> {
        let stream = TcpStream::connect(addr)?;
        stream.set_nodelay(true)?;
        Ok(Self { stream, buffer: vec![0; BUFFER_BYTES], headers: String::new() })
    }

    pub(crate) fn with_token(self, token: &str) -> Self {
        Self { headers: format!("authorization: Bearer {token}\r\n"), ..self }
    }

    pub(crate) fn get(&mut self, path: &str) -> BenchResult<&[u8]> {
        self.ask("GET", path)
    }

    /// A request without a body.
    pub(crate) fn ask(&mut self, method: &str, path: &str) -> BenchResult<&[u8]> {
        self.stream.write_all(
            format!("{method} {path} HTTP/1.1\r\nhost: localhost\r\n{}\r\n", self.headers)
                .as_bytes(),
        )?;
        let mut filled = 0;
        let mut wanted = None;
        while wanted.as_ref().is_none_or(|body: &Range<usize>| filled < body.end) {
            match self.stream.read(&mut self.buffer[filled..])? {
                0 => return Err(format!("{path}: the server closed the connection").into()),
                read => filled += read,
            }
            if wanted.is_none() {
                wanted = body_range(&self.buffer[..filled], path)?;
            }
        }
        Ok(&self.buffer[wanted.unwrap_or_default()])
    }
}

/// Where the body is, once the header is complete.
pub(crate) fn body_range(begin: &[u8], path: &str) -> BenchResult<Option<Range<usize>>> {
    let Some(end) = begin.windows(4).position(|window| window == b"\r\n\r\n") else {
        return Ok(None);
    };
    let head = String::from_utf8_lossy(&begin[..end]).to_lowercase();
    let length = head
        .lines()
        .find_map(|line| line.strip_prefix("content-length:"))
        .map(|value| value.trim().parse::<usize>());
    match length {
        Some(Ok(bytes)) if head.starts_with("http/1.1 200") => Ok(Some(end + 4..end + 4 + bytes)),
        _ => Err(format!("{path}: {head}").into()),
    }
}
