//! What the daemon asks of its machine: clocks, signals, systemd, file limits, standard output.

use std::{
    io::{ErrorKind, Write},
    net::UdpSocket,
    os::{
        linux::net::SocketAddrExt,
        unix::net::{SocketAddr, UnixDatagram},
    },
    path::Path,
    sync::LazyLock,
    time::{Duration, SystemTime, UNIX_EPOCH},
};

use nix::sys::{
    resource::{Resource, getrlimit, setrlimit},
    signal::Signal,
    statvfs::statvfs,
};
use vs_core::{
    error::{ErrorCode, Exit, Failure},
    unit::millis,
};

/// Tells systemd a state, `READY=1` or `STOPPING=1` (sd_notify(3)); without systemd it does
/// nothing.
pub fn sd_notify(state: &str) {
    let Some(path) = std::env::var_os("NOTIFY_SOCKET") else { return };
    let path = path.to_string_lossy().into_owned();
    let address = match path.strip_prefix('@') {
        Some(name) => SocketAddr::from_abstract_name(name),
        None => SocketAddr::from_pathname(&path),
    };
    let sent = address
        .and_then(|address| UnixDatagram::unbound()?.send_to_addr(state.as_bytes(), &address));

    // `vsd start` listens only until the node is ready.
    if let Err(error) = sent
        && error.kind() != ErrorKind::ConnectionRefused
    {
        tracing::warn!(%error, "cannot notify systemd of {state}");
    }
}

/// The wall time, shifted to the time zone of this machine. That is UTC if none is set.
pub fn local_ms() -> u64 {
    let offset = jiff::tz::TimeZone::system().to_offset(jiff::Timestamp::now());
    wall_ms().saturating_add_signed(i64::from(offset.seconds()) * 1_000)
}

/// Keeps systemd from ending a start that takes long: a node may wait for its cluster, or scan
/// large disks.
pub async fn extend_start_timeout() {
    const INTERVAL: Duration = Duration::from_secs(5);
    const EXTENSION: Duration = Duration::from_secs(90);
    loop {
        sd_notify(&format!("EXTEND_TIMEOUT_USEC={}", EXTENSION.as_micros()));
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Ends the process without the destructors of C++: RocksDB aborts if they run while another thread
/// closes a database.
pub fn exit_now(exit: Exit) -> ! {
    let _ = std::io::stdout().flush();
    signal_hook::low_level::exit((exit as u8).into())
}

/// Free bytes of the file system of a path, if it tells them.
pub fn free_bytes(path: &Path) -> Option<u64> {
    statvfs(path).ok().map(|stat| stat.blocks_available() * stat.fragment_size())
}

/// Writes to standard output. A pipe that was closed early is not an error.
pub fn print(text: &str) -> Result<(), Failure> {
    let mut stdout = std::io::stdout().lock();
    match stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        Err(error) => {
            Err(Failure::new(ErrorCode::LocalFile, "cannot write to standard output")
                .because(error))
        }
        Ok(()) => Ok(()),
    }
}

/// Raises the limit of open files to the hard limit. A descriptor stays open for each superblock,
/// so the usual 1,024 would run out at a terabyte.
pub fn raise_fd_limit() {
    let raised = getrlimit(Resource::RLIMIT_NOFILE)
        .and_then(|(_, most)| setrlimit(Resource::RLIMIT_NOFILE, most, most));
    if let Err(error) = raised {
        tracing::warn!(%error, "cannot raise the open file limit");
    }
}

/// The exit status of a process that this signal stopped.
pub fn exit_for_signal(signal: Signal) -> Exit {
    if signal == Signal::SIGTERM { Exit::Terminated } else { Exit::Interrupted }
}

/// The first of SIGINT and SIGTERM. From the first poll on neither ends the process by itself.
pub async fn stop_signal() -> Signal {
    use tokio::signal::unix::{SignalKind, signal};
    let awaited = |kind| async move {
        match signal(kind) {
            Ok(mut signals) => signals.recv().await,
            Err(_) => std::future::pending().await,
        }
    };
    tokio::select! {
        _ = awaited(SignalKind::interrupt()) => Signal::SIGINT,
        _ = awaited(SignalKind::terminate()) => Signal::SIGTERM,
    }
}

/// A moment of the wall clock as JSON has it.
pub fn rfc3339(at_ms: u64) -> String {
    let at = i64::try_from(at_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    at.unwrap_or_default().to_string()
}

/// The wall clock, for display.
pub fn wall_ms() -> u64 {
    millis(SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default())
}

/// The name of this machine; empty if it cannot be read.
pub fn host_name() -> String {
    nix::unistd::gethostname().unwrap_or_default().to_string_lossy().into_owned()
}

/// The address of this machine on its default route, or else its name.
pub(crate) static REACHABLE_HOST: LazyLock<String> = LazyLock::new(|| {
    // connecting a UDP socket only chooses a route; nothing is sent to this address from RFC 5737
    let routed = UdpSocket::bind("0.0.0.0:0")
        .and_then(|socket| socket.connect("203.0.113.1:9").and_then(|()| socket.local_addr()));
    routed.map_or_else(|_| host_name(), |addr| addr.ip().to_string())
});
