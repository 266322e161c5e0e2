//! Server processes and their resource usage.

use std::{
    fs::{self, OpenOptions},
    io::{ErrorKind, Read, Write},
    net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream},
    path::{Path, PathBuf},
    process::{Child, Command, Stdio},
    sync::atomic::{AtomicU16, Ordering::Relaxed},
    thread,
    time::{Duration, Instant},
};

use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};

use super::{BenchResult, rates::TICK_MS};

/// Server ports. They are below the ephemeral range, so that no outgoing connection takes the port
/// of a restarting server.
const PORTS: std::ops::Range<u16> = 20_000..24_000;
/// Startup timeout.
const START: Duration = Duration::from_secs(30);
/// Poll interval during startup.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// Lines of a log that are shown when its server failed.
const LOG_LINES_SHOWN: usize = 10;

/// A restartable server, stopped on drop.
#[derive(Debug)]
pub(crate) struct Server {
    pub(crate) addr: SocketAddr,
    command: Command,
    log: PathBuf,
    child: Option<Child>,
}

impl Server {
    /// Defines a server that logs to `log`, without starting it.
    pub(crate) fn new(addr: SocketAddr, mut command: Command, log: &Path) -> BenchResult<Self> {
        let file = OpenOptions::new().create(true).append(true).open(log)?;
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(file);
        Ok(Self { addr, command, log: log.to_owned(), child: None })
    }

    /// A `vsd serve` with its data in `dir` and additional `args`.
    pub(crate) fn vsd(dir: &Path, args: &[&str]) -> BenchResult<Self> {
        Self::wrapped_vsd(&[], free_addr()?, dir, args)
    }

    /// Like [`Self::vsd`], but at a given address and behind a [wrapper](super::wrapped_program).
    pub(crate) fn wrapped_vsd(
        wrapper: &[String],
        addr: SocketAddr,
        dir: &Path,
        args: &[&str],
    ) -> BenchResult<Self> {
        fs::create_dir_all(dir)?;
        let mut command = super::wrapped_program(wrapper, "vsd")?;
        command
            .args(["serve", "--listen", &addr.to_string(), "--set", "log.level=error"])
            .args(args);
        command.arg("--data-dir").arg(dir.join("data")).env("HOME", dir);
        Self::new(addr, command, &dir.join("log"))
    }

    /// Starts the server, after any previous process has exited.
    pub(crate) fn start(&mut self) -> BenchResult<()> {
        self.await_end()?;
        self.child = Some(self.command.spawn()?);
        Ok(())
    }

    pub(crate) fn pid(&self) -> u32 {
        self.child.as_ref().map_or(0, Child::id)
    }

    pub(crate) fn signal(&self, signal: Signal) -> BenchResult<()> {
        Ok(kill(Pid::from_raw(i32::try_from(self.pid())?), signal)?)
    }

    pub(crate) fn has_ended(&mut self) -> BenchResult<bool> {
        Ok(match &mut self.child {
            Some(child) => child.try_wait()?.is_some(),
            None => true,
        })
    }

    pub(crate) fn await_end(&mut self) -> BenchResult<()> {
        if let Some(mut child) = self.child.take() {
            child.wait()?;
        }
        Ok(())
    }

    pub(crate) fn await_listening(&mut self) -> BenchResult<()> {
        await_listening(self.addr).map_err(|error| self.failed(&error.to_string()))
    }

    /// Waits until `vsd` is ready, not just listening.
    pub(crate) fn await_ready(&mut self) -> BenchResult<()> {
        let began = Instant::now();
        while !is_ready(self.addr) {
            if self.has_ended()? || began.elapsed() > START {
                return Err(self.failed("vsd does not become ready"));
            }
            thread::sleep(POLL_INTERVAL);
        }
        Ok(())
    }

    /// Builds the error for a failed server.
    pub(crate) fn failed(&self, what: &str) -> Box<dyn std::error::Error + Send + Sync> {
        let log = fs::read_to_string(&self.log).unwrap_or_default();
        let lines: Vec<_> = log.lines().collect();
        let last = lines[lines.len().saturating_sub(LOG_LINES_SHOWN)..].join("\n");
        format!("{what}\n{last}").trim_end().to_owned().into()
    }
}

impl Drop for Server {
    /// Uses a signal that lets the server stop its children.
    fn drop(&mut self) {
        if let Some(child) = &mut self.child {
            let _ =
                kill(Pid::from_raw(i32::try_from(child.id()).unwrap_or(i32::MAX)), Signal::SIGTERM);
            let began = Instant::now();
            while matches!(child.try_wait(), Ok(None)) && began.elapsed() < START {
                thread::sleep(POLL_INTERVAL);
            }
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

/// A free address that was not returned before.
pub(crate) fn free_addr() -> BenchResult<SocketAddr> {
    static NEXT: AtomicU16 = AtomicU16::new(0);
    let count = PORTS.end - PORTS.start;
    // concurrent benchmarks start at different ports
    let begin = u16::try_from(std::process::id() % u32::from(count))?;
    for _ in 0..count {
        let port = PORTS.start + (begin + NEXT.fetch_add(1, Relaxed)) % count;
        if let Ok(listener) = TcpListener::bind((Ipv4Addr::LOCALHOST, port)) {
            return Ok(listener.local_addr()?);
        }
    }
    Err("no port is free".into())
}

pub(crate) fn await_listening(addr: SocketAddr) -> BenchResult<()> {
    let began = Instant::now();
    loop {
        match TcpStream::connect(addr) {
            Ok(_) => return Ok(()),
            Err(error)
                if error.kind() != ErrorKind::ConnectionRefused || began.elapsed() > START =>
            {
                return Err(format!("no answer from {addr}: {error}").into());
            }
            Err(_) => thread::sleep(POLL_INTERVAL),
        }
    }
}

/// Reads a single-valued metric from `/metrics`.
pub(crate) fn metric(addr: SocketAddr, name: &str) -> BenchResult<f64> {
    let mut stream = TcpStream::connect(addr)?;
    stream.set_read_timeout(Some(START))?;
    stream.write_all(b"GET /metrics HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n")?;
    let mut answer = String::new();
    stream.read_to_string(&mut answer)?;
    let value = answer.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '));
    Ok(value.ok_or_else(|| format!("{addr} has no metric {name}"))?.trim().parse()?)
}

fn is_ready(addr: SocketAddr) -> bool {
    let ask = || -> std::io::Result<bool> {
        let mut stream = TcpStream::connect(addr)?;
        stream.set_read_timeout(Some(Duration::from_secs(1)))?;
        stream
            .write_all(b"GET /readyz HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n")?;
        let mut answer = [0; 12];
        stream.read_exact(&mut answer)?;
        Ok(answer.ends_with(b"200"))
    };
    ask().unwrap_or(false)
}

/// CPU time of the processes and their live children.
pub(crate) fn cpu_time_ms(servers: &[u32]) -> BenchResult<f64> {
    let mut spent = 0.0;
    for entry in fs::read_dir("/proc")? {
        let Some(pid) = entry?.file_name().to_str().and_then(|name| name.parse::<u32>().ok())
        else {
            continue;
        };
        let Ok(stat) = fs::read_to_string(format!("/proc/{pid}/stat")) else { continue };
        let Some((_, fields)) = stat.rsplit_once(") ") else { continue };
        let fields: Vec<&str> = fields.split(' ').collect();
        if servers.contains(&pid) || fields[1].parse().is_ok_and(|parent| servers.contains(&parent))
        {
            spent += (fields[11].parse::<f64>()? + fields[12].parse::<f64>()?) * TICK_MS;
        }
    }
    Ok(spent)
}

/// CPU time of the children of a process that have ended.
pub(crate) fn ended_children_cpu_ms(pid: u32) -> BenchResult<f64> {
    let stat = fs::read_to_string(format!("/proc/{pid}/stat"))?;
    let fields: Vec<_> = stat.rsplit_once(") ").ok_or("no fields")?.1.split(' ').collect();
    Ok((fields[13].parse::<f64>()? + fields[14].parse::<f64>()?) * TICK_MS)
}

/// Bytes that a process wrote to disk.
pub(crate) fn written_bytes(pid: u32) -> BenchResult<f64> {
    figure(&format!("/proc/{pid}/io"), "write_bytes:")
}

/// Resident memory of a process in MB.
pub(crate) fn resident_mb(pid: u32) -> BenchResult<f64> {
    Ok(figure(&format!("/proc/{pid}/status"), "VmRSS:")? * 1024.0 / 1e6)
}

/// The most that was ever resident.
pub(crate) fn peak_mb(pid: u32) -> BenchResult<f64> {
    Ok(figure(&format!("/proc/{pid}/status"), "VmHWM:")? * 1024.0 / 1e6)
}

fn figure(file: &str, name: &str) -> BenchResult<f64> {
    let text = fs::read_to_string(file)?;
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    let value = line
        .and_then(|line| line.split_whitespace().next())
        .ok_or_else(|| format!("no {name} in {file}"))?;
    Ok(value.parse()?)
}

/// A cluster whose leader can be killed.
pub(crate) trait FailoverTarget {
    type Writer: Writer;

    fn server(&mut self, nth: usize) -> &mut Server;

    /// Waits until every member is up and caught up; returns the leader.
    async fn wait_until_healthy(&self) -> BenchResult<usize>;

    /// A writer that tries the member `first` before the others.
    async fn writer(&self, first: usize) -> BenchResult<Self::Writer>;
}

pub(crate) trait Writer {
    /// Writes a value, and retries until it is acknowledged.
    async fn write(&mut self) -> BenchResult<()>;
}
