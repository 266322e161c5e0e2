//! The SeaweedFS baseline: a master, three volume servers and a filer, which keep three durable
//! copies of each file. `curl` is its client.

use std::{
    fs::{self, File},
    net::SocketAddr,
    path::{Path, PathBuf},
    process::Command,
};

use crate::{
    common::{
        BenchResult, package,
        server::{Server, free_addr},
        tools::output_of,
    },
    nodes::wait_until,
};

const VOLUME_SERVERS: usize = 3;
/// Two further copies, on other servers of the same rack.
const REPLICATION: &str = "002";

pub(crate) struct SeaweedFs {
    filer: SocketAddr,
    volume_dirs: Vec<PathBuf>,
    curl: PathBuf,
    _servers: Vec<Server>,
}

impl SeaweedFs {
    /// Starts the servers in a new folder, and waits until they take a file.
    pub(crate) fn start(root: &Path) -> BenchResult<Self> {
        let weed = package::conda_program("weed", "seaweedfs=4.18")?;
        let curl = package::program("curl", "curl")?;

        let replication = format!("-defaultReplication={REPLICATION}");
        let master_args = ["-mdir=.", "-peers=none", "-telemetry=false", &replication];
        let (master, master_addr) =
            start_server(&weed, "master", &root.join("master"), &master_args)?;
        let at_master = format!("-master={master_addr}");
        let mut servers = vec![master];

        let volume_dirs: Vec<_> =
            (0..VOLUME_SERVERS).map(|nth| root.join(format!("volume{nth}"))).collect();
        for dir in &volume_dirs {
            let args = ["-dir=.", "-max=20", "-preStopSeconds=0", &at_master];
            servers.push(start_server(&weed, "volume", dir, &args)?.0);
        }

        let filer_args = ["-defaultStoreDir=.", &at_master];
        let (filer, _) = start_server(&weed, "filer", &root.join("filer"), &filer_args)?;
        let filer_addr = filer.addr;
        servers.push(filer);

        // They are stopped in this order, and the others would wait for a master that is gone.
        servers.reverse();
        let peer = Self { filer: filer_addr, volume_dirs, curl, _servers: servers };

        let probe = root.join("probe");
        fs::write(&probe, vec![1; 1 << 20])?;
        wait_until("SeaweedFS to take a file", || peer.upload(&probe, "probe").map(|()| true))?;
        Ok(peer)
    }

    /// Returns when all three copies are synced.
    pub(crate) fn upload(&self, file: &Path, name: &str) -> BenchResult<()> {
        self.transfer("--upload-file", file, &self.url(&format!("{name}?fsync=true")))
    }

    /// Returns when the file is synced, as `vsctl download` does.
    pub(crate) fn download(&self, name: &str, to: &Path) -> BenchResult<()> {
        self.fetch(&self.url(name), to)?;
        Ok(File::open(to)?.sync_all()?)
    }

    pub(crate) fn url(&self, name: &str) -> String {
        format!("http://{}/{name}", self.filer)
    }

    /// Fetches a URL of either store into a file, and neither syncs nor hashes it.
    pub(crate) fn fetch(&self, url: &str, to: &Path) -> BenchResult<()> {
        self.transfer("--output", to, url)
    }

    /// The size of the files of all volume servers.
    pub(crate) fn stored_bytes(&self) -> BenchResult<f64> {
        let mut bytes = 0;
        for dir in &self.volume_dirs {
            for file in fs::read_dir(dir)? {
                bytes += file?.metadata()?.len();
            }
        }
        Ok(bytes as f64)
    }

    fn transfer(&self, direction: &str, file: &Path, url: &str) -> BenchResult<()> {
        let mut command = Command::new(&self.curl);
        command.args(["--silent", "--show-error", "--fail", "--noproxy", "*", direction]);
        command.arg(file).arg(url);
        output_of("curl", command.output()?).map(drop)
    }
}

/// Starts a server of this kind in `dir`. Returns it, and its address as the others name it.
fn start_server(
    weed: &Path,
    kind: &str,
    dir: &Path,
    args: &[&str],
) -> BenchResult<(Server, String)> {
    fs::create_dir_all(dir)?;
    let addr = free_addr()?;
    let grpc_port = free_addr()?.port();

    let mut command = Command::new(weed);
    command.current_dir(dir).env("HOME", dir).args(["-logtostderr", kind]).args(args);
    command.arg(format!("-ip={}", addr.ip())).arg(format!("-port={}", addr.port()));
    command.arg(format!("-port.grpc={grpc_port}"));

    let mut server = Server::new(addr, command, &dir.with_extension("log"))?;
    server.start()?;
    server.await_listening()?;
    Ok((server, format!("{addr}.{grpc_port}")))
}
