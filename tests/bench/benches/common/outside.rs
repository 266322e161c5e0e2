//! The servers of `.dev/servers.sh`.

use std::{
    fs,
    net::SocketAddr,
    os::unix::process::CommandExt,
    path::{Path, PathBuf},
    process::Command,
};

use nix::{
    sys::signal::{Signal, killpg},
    unistd::Pid,
};
use tempfile::TempDir;

use super::{
    BenchResult,
    server::{Server, free_addr},
    tools::{output_of, wait_until},
};

/// How many ports in a row a server may take.
const PORTS: usize = 8;

/// Runs the script to its end.
pub(crate) fn run_script(args: &[&str]) -> BenchResult<()> {
    output_of("servers.sh", script(args).output()?).map(drop)
}

/// Returns the folder of the package.
pub(crate) fn install(package: &str) -> BenchResult<PathBuf> {
    let printed = output_of("servers.sh", script(&["install", package]).output()?)?;
    Ok(String::from_utf8(printed)?.trim().into())
}

fn script(args: &[&str]) -> Command {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let mut command = Command::new(root.join(".dev/servers.sh"));
    command.args(args).current_dir(root);
    command
}

/// A running third-party server. Dropping it kills all its processes.
pub(crate) struct OutsideServer {
    pub(crate) addr: SocketAddr,
    server: Server,
    data: TempDir,
}

impl OutsideServer {
    /// Installs the server of this name if need be, and waits until it listens.
    pub(crate) fn start(name: &str) -> BenchResult<Self> {
        // It also takes the ports after its own.
        let mut addr = free_addr()?;
        for _ in 1..PORTS {
            free_addr()?;
        }

        let data = TempDir::with_prefix("vs-server-")?;
        let mut command = script(&[name]);
        command.arg(data.path()).arg(addr.port().to_string()).process_group(0);
        let mut server = Server::new(addr, command, &data.path().join("output"))?;
        server.start()?;

        wait_until(name, || {
            if server.has_ended()? {
                return Err(server.failed(&format!("{name} does not start")));
            }
            // The mock of Kafka chooses its port itself.
            if let Ok(port) =
                fs::read_to_string(data.path().join("port")).unwrap_or_default().parse()
            {
                addr.set_port(port);
            }
            Ok(std::net::TcpStream::connect(addr).is_ok())
        })?;
        Ok(Self { addr, server, data })
    }

    pub(crate) fn data_dir(&self) -> &Path {
        self.data.path()
    }

    pub(crate) fn pid(&self) -> u32 {
        self.server.pid()
    }
}

impl Drop for OutsideServer {
    fn drop(&mut self) {
        let _ = killpg(Pid::from_raw(self.pid().cast_signed()), Signal::SIGKILL);
    }
}
