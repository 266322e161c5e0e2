//! Runs `vsd serve` in the background, and waits until it is ready.
//!
//! The daemon reports that as it would to systemd, on a socket. Asking its port would not do, since
//! another program may be answering there.

use std::{
    env,
    fs::File,
    io::{self, BufRead, BufReader, Seek, SeekFrom},
    os::{
        linux::net::SocketAddrExt,
        unix::net::{SocketAddr, UnixDatagram},
    },
    path::Path,
    process::{Child, Command, ExitStatus, Stdio},
    time::{Duration, Instant},
};

use vs_core::error::{ErrorCode, Failure};
use vsd_base::config::ConfigSources;

use super::log_file;

/// How long a start may take. A node may have to scan large disks, or wait for its cluster.
pub(super) const START_TIMEOUT: Duration = Duration::from_mins(5);
/// After this long, the daemon's warnings are shown, since they say what it is waiting for.
const QUIET_TIME: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// How a start has ended.
#[derive(Debug)]
pub(super) enum Launch {
    Ready {
        pid: u32,
    },
    /// The daemon keeps running.
    TimedOut,
    /// The daemon has exited. `error` is the message that it has written last, if any.
    Exited {
        status: ExitStatus,
        error: String,
    },
}

/// Starts the daemon with this configuration. `members` are nodes of its cluster.
pub(super) fn launch(
    sources: &ConfigSources,
    members: &[String],
    data_dir: &Path,
) -> Result<Launch, Failure> {
    spawn_and_wait(sources, members, data_dir).map_err(|error| {
        Failure::new(ErrorCode::LocalFile, "cannot start the daemon").because(error)
    })
}

fn spawn_and_wait(
    sources: &ConfigSources,
    members: &[String],
    data_dir: &Path,
) -> io::Result<Launch> {
    let socket_name = format!("vsd-start-{:032x}", rand::random::<u128>());
    let socket = UnixDatagram::bind_addr(&SocketAddr::from_abstract_name(&socket_name)?)?;
    socket.set_read_timeout(Some(POLL_INTERVAL))?;

    let log = log_file::open(data_dir)?;
    let mut new_lines = BufReader::new(File::open(log_file::path(data_dir))?);
    new_lines.seek(SeekFrom::End(0))?;

    let mut serve = serve_command(sources, members)?;
    serve.env("NOTIFY_SOCKET", format!("@{socket_name}"));
    serve.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
    wait_until_ready(serve.spawn()?, &socket, new_lines)
}

fn serve_command(sources: &ConfigSources, members: &[String]) -> io::Result<Command> {
    let mut serve = Command::new(env::current_exe()?);
    serve.args(["serve", "--detached"]);

    if let Some(file) = &sources.file {
        serve.arg("--config").arg(file);
    }
    for (key, value) in &sources.overrides {
        serve.args(["--set", &format!("{key}={value}")]);
    }
    if !members.is_empty() {
        serve.args(["--join", &members.join(",")]);
    }
    Ok(serve)
}

#[allow(clippy::print_stderr, reason = "the user waits for the start")]
fn wait_until_ready(
    mut daemon: Child,
    socket: &UnixDatagram,
    mut log: BufReader<File>,
) -> io::Result<Launch> {
    let began = Instant::now();
    let mut message = [0; 64];
    let mut lines = Vec::new();
    let mut shown = 0;
    let mut is_announced = false;

    while began.elapsed() < START_TIMEOUT {
        if socket.recv(&mut message).is_ok_and(|length| &message[..length] == b"READY=1") {
            return Ok(Launch::Ready { pid: daemon.id() });
        }

        // The log is read after the status, so that it has the last words of a daemon that has exited.
        let status = daemon.try_wait()?;
        lines.extend((&mut log).lines().map_while(Result::ok));
        if let Some(status) = status {
            let error_at =
                lines.iter().rposition(|line| line.starts_with("error:")).unwrap_or(lines.len());
            return Ok(Launch::Exited { status, error: lines[error_at..].join("\n") });
        }

        if began.elapsed() >= QUIET_TIME {
            if !std::mem::replace(&mut is_announced, true) {
                eprintln!("the node is still starting; Ctrl-C leaves it running in the background");
            }
            for warning in lines[shown..].iter().filter(|line| line.contains("WARN")) {
                eprintln!("{warning}");
            }
            shown = lines.len();
        }
    }
    Ok(Launch::TimedOut)
}
