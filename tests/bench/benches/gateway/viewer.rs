//! One of many HLS players. It has one connection, keeps its buffer full, and goes to another server when
//! its own fails.

use std::{cell::RefCell, io::ErrorKind, net::SocketAddr, sync::Arc, time::Duration};

use tokio::{
    io::AsyncWriteExt,
    net::TcpStream,
    time::{Instant, sleep, sleep_until, timeout},
};

use crate::{
    BUFFER_S,
    common::{BenchResult, http::body_range},
    pieces::Piece,
};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
/// As long as hls.js waits after an error.
const RETRY_PAUSE: Duration = Duration::from_secs(1);

thread_local! {
    /// Bodies are counted and dropped, so all viewers share it.
    static BUFFER: RefCell<Vec<u8>> = RefCell::new(vec![0; 256 << 10]);
}

/// What all viewers watch.
pub(crate) struct Programme {
    /// The playlists and init segments.
    pub(crate) openers: Vec<String>,
    pub(crate) pieces: Vec<Piece>,
}

#[derive(Default)]
pub(crate) struct Experience {
    /// From wanting a file to its last byte, with new connections and retries.
    pub(crate) answers_ms: Vec<f64>,
    pub(crate) failures: u32,
    pub(crate) stalls: u32,
    pub(crate) bytes: usize,
}

pub(crate) struct Viewer {
    /// The addresses of the servers. The viewer uses the first.
    servers: Vec<SocketAddr>,
    connection: Option<TcpStream>,
    leaves_at: Instant,
    experience: Experience,
}

impl Viewer {
    pub(crate) fn new(servers: Vec<SocketAddr>, leaves_at: Instant) -> Self {
        Self { servers, connection: None, leaves_at, experience: Experience::default() }
    }

    pub(crate) async fn watch(
        mut self,
        programme: Arc<Programme>,
        arrives_at: Instant,
    ) -> Experience {
        sleep_until(arrives_at).await;
        let (first, later) = programme.pieces.split_at(2);
        for path in programme.openers.iter().chain(first.iter().map(|(_, path)| path)) {
            self.fetch(path).await;
        }

        let mut began = Instant::now();
        for (start_s, path) in later {
            let due = began + Duration::from_secs_f64(*start_s);
            sleep_until(self.leaves_at.min(due - Duration::from_secs_f64(BUFFER_S))).await;
            if Instant::now() >= self.leaves_at {
                break;
            }

            self.fetch(path).await;
            let late = due.elapsed();
            self.experience.stalls += u32::from(!late.is_zero());
            began += late;
        }
        self.experience
    }

    async fn fetch(&mut self, path: &str) {
        let began = Instant::now();
        while !matches!(timeout(ANSWER_TIMEOUT, self.get(path)).await, Ok(Ok(()))) {
            self.experience.failures += 1;
            if Instant::now() >= self.leaves_at {
                return;
            }
            self.servers.rotate_left(1);
            sleep(RETRY_PAUSE).await;
        }
        self.experience.answers_ms.push(began.elapsed().as_secs_f64() * 1e3);
    }

    async fn get(&mut self, path: &str) -> BenchResult<()> {
        // Like a browser, it notices that an idle connection was closed, and tries each address of a name.
        let is_open = |stream: &TcpStream| {
            stream.try_read(&mut [0]).is_err_and(|error| error.kind() == ErrorKind::WouldBlock)
        };
        let mut stream = match self.connection.take().filter(is_open) {
            Some(stream) => stream,
            None => TcpStream::connect(&self.servers[..]).await?,
        };
        stream
            .write_all(format!("GET {path} HTTP/1.1\r\nhost: localhost\r\n\r\n").as_bytes())
            .await?;

        let mut received = 0;
        let mut length = usize::MAX;
        while received < length {
            stream.readable().await?;
            BUFFER.with_borrow_mut(|buffer| -> BenchResult<()> {
                let count = match stream.try_read(buffer) {
                    Err(error) if error.kind() == ErrorKind::WouldBlock => return Ok(()),
                    Ok(0) => return Err("the server closed the connection".into()),
                    read => read?,
                };
                if received == 0 {
                    length = body_range(&buffer[..count], path)?.ok_or("the head was cut")?.end;
                }
                received += count;
                Ok(())
            })?;
        }

        self.experience.bytes += received;
        self.connection = Some(stream);
        Ok(())
    }
}
