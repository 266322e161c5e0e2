//! Keeps the node's marker file up to date, and uses it to tell an empty data directory from a lost
//! library.

use std::{
    io,
    path::{Path, PathBuf},
    sync::Arc,
    time::Duration,
};

use futures::future::join_all;
use vs_client::{
    cli::{complete_hint, marker::NodeMarker},
    connect::{Client, Connector, channel::call},
};
use vs_core::{
    error::{ErrorCode, Failure},
    hash::Hash,
    id::{ClusterId, NodeId},
    text::shell_quote_path,
};
use vs_wire::v1;
use vsd_base::{
    config::Config,
    files::{create_dir_synced, write_atomically},
};
use vsd_meta::{Meta, tls::node::TLS_FILE};

/// How long a former member may take to say which cluster it is of.
const PROBE_TIMEOUT: Duration = Duration::from_secs(3);
/// How often the marker is compared with the list of nodes.
const UPDATE_INTERVAL: Duration = Duration::from_millis(500);

/// The marker of one data directory.
#[derive(Clone, Debug)]
pub struct MarkerFile {
    dir: PathBuf,
    name: String,
    data_dir: PathBuf,
    listen: String,
}

/// The parts of a marker that change while its node runs.
#[derive(Clone, PartialEq, Eq)]
struct Written {
    members: Vec<String>,
    has_tls: bool,
}

impl MarkerFile {
    /// The marker of the configured data directory. Returns `None` if there is no folder for
    /// markers.
    pub fn of(config: &Config) -> Option<Self> {
        let named = Some(config.node.marker_dir.clone()).filter(|dir| !dir.as_os_str().is_empty());
        // links are not followed: their target may be the disk that is missing
        let data_dir: PathBuf =
            std::path::absolute(&config.node.data_dir).ok()?.components().collect();
        let name = format!(
            "{:016x}.toml",
            Hash::of(data_dir.as_os_str().as_encoded_bytes()).leading_u64()
        );
        Some(Self {
            dir: named.or_else(dir_of_unit).or_else(NodeMarker::default_dir)?,
            name,
            data_dir,
            listen: config.node.listen.to_string(),
        })
    }

    fn path(&self) -> PathBuf {
        self.dir.join(&self.name)
    }

    /// Reads the marker. A node works without one, so a damaged one is only logged.
    fn read(&self) -> Option<NodeMarker> {
        match NodeMarker::try_read(&self.path()) {
            Ok(marker) => Some(marker),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => {
                tracing::warn!(
                    path = %self.path().display(),
                    %error,
                    "cannot read the marker file; ignoring the node addresses saved in it"
                );
                None
            }
        }
    }

    /// Addresses of the other nodes when this one last ran.
    pub fn members(&self) -> Vec<String> {
        self.read().map(|marker| marker.members).unwrap_or_default()
    }

    /// The command that starts the node with the flags that it last had.
    pub fn start_command(&self) -> Option<String> {
        self.read().map(|marker| marker.start)
    }

    /// Whether the node had no others when it last ran, if the marker says so.
    pub fn was_alone(&self) -> Option<bool> {
        self.read().map(|marker| marker.members.is_empty())
    }

    /// Writes the marker. A node works without one, so a failure is only logged.
    pub fn write(&self, cluster: ClusterId, node: NodeId, members: Vec<String>) {
        let marker = NodeMarker {
            cluster,
            data_dir: self.data_dir.display().to_string(),
            addr: self.listen.clone(),
            members,
            start: complete_hint("vsd start"),
            node: Some(node),
            has_tls: self.data_dir.join(TLS_FILE).exists(),
        };

        let write = || {
            create_dir_synced(&self.dir)?;
            write_atomically(
                &self.dir,
                &self.name,
                &toml::to_string(&marker).map_err(io::Error::other)?,
            )
        };
        if let Err(error) = write() {
            tracing::warn!(
                path = %self.path().display(),
                %error,
                "cannot write the marker; set node.marker_dir"
            );
        }
    }

    /// Writes the marker, and again whenever the other nodes change or the cluster gets TLS.
    pub fn keep_updated(self, cluster: ClusterId, meta: Meta) {
        let mut written = None;
        self.update(cluster, &meta, &mut written);

        let supervisor = meta.supervisor().clone();
        let marker = Arc::new(self);
        let start = move || marker.clone().update_for_ever(cluster, meta.clone(), written.clone());
        tokio::spawn(supervisor.restarting("marker", start));
    }

    async fn update_for_ever(
        self: Arc<Self>,
        cluster: ClusterId,
        meta: Meta,
        mut written: Option<Written>,
    ) {
        loop {
            meta.poller().next_poll(UPDATE_INTERVAL).await;
            self.update(cluster, &meta, &mut written);
        }
    }

    fn update(&self, cluster: ClusterId, meta: &Meta, written: &mut Option<Written>) {
        let Ok(nodes) = meta.stale().state.view().all_nodes() else { return };
        let others = nodes.into_iter().filter(|node| !node.removed && node.id != meta.node());
        let members: Vec<_> = others.map(|node| node.spec.addr).collect();

        let now = Written { members: members.clone(), has_tls: meta.tls().authority().is_some() };
        if written.replace(now.clone()) != Some(now) {
            tokio::task::block_in_place(|| self.write(cluster, meta.node(), members));
        }
    }

    /// For an empty data directory: refuses it if a library was there. `is_given_up` overrules
    /// that, unless other nodes of that library run.
    pub(crate) async fn check_no_library(&self, is_given_up: bool) -> Result<(), Failure> {
        let path = self.path();
        if !path.exists() {
            return Ok(());
        }

        let lost = Failure::new(
            ErrorCode::DataDir,
            format!("the library in {} is missing", self.data_dir.display()),
        );
        let lost = lost.because("the directory is empty: is its disk mounted?");

        let marker = self.read();
        if let Some(marker) = &marker
            && let Some(member) = living_member(marker).await
        {
            return Err(lost
                .because(format!(
                    "its cluster {} is still running at {member}",
                    marker.cluster.short()
                ))
                .because(format!(
                    "to create a second, separate library here: rm {}",
                    shell_quote_path(&path)
                ))
                .hint(join_hint(marker, member)));
        }
        if is_given_up { Ok(()) } else { Err(explain_loss(lost, &path, marker)) }
    }
}

/// The folder that systemd makes for `config/vsd.service`.
fn dir_of_unit() -> Option<PathBuf> {
    std::env::split_paths(&std::env::var_os("STATE_DIRECTORY")?)
        .find(|dir| dir.ends_with("vsd-marker"))
}

fn join_hint(marker: &NodeMarker, members: &str) -> String {
    // Without `--endpoint` a hint would get the address of this node, which does not answer.
    let vsctl = format!("vsctl --endpoint {members}");
    let join = if marker.has_tls {
        format!(
            "as an admin run `{vsctl} node token > join.token`, then on this machine `vsd init --join \
             {members} --token-file join.token`"
        )
    } else {
        format!("join as a new node with `vsd init --join {members}`")
    };
    let old = marker.node.map_or("NODE".to_owned(), |node| node.to_string());
    format!(
        "mount the disk; if it is lost, {join}, start the node, and remove its old id with \
         `{vsctl} node rm {old} --lost`"
    )
}

fn explain_loss(lost: Failure, path: &Path, marker: Option<NodeMarker>) -> Failure {
    let held = marker
        .as_ref()
        .map_or("a library".to_owned(), |marker| format!("cluster {}", marker.cluster.short()));
    let lost = lost
        .because(format!("{} records that it held {held}; nothing was changed", path.display()));
    match marker.filter(|marker| !marker.members.is_empty()) {
        Some(marker) => lost
            .because("`--new` creates an empty library")
            .hint(join_hint(&marker, &marker.members.join(","))),
        None => lost
            .because("if its chunks were on other disks, see `vsd help recover`")
            .hint("mount the disk; to create an empty library instead: `vsd init --new`"),
    }
}

/// The address of a former fellow member that still runs the marker's cluster.
async fn living_member(marker: &NodeMarker) -> Option<&String> {
    let cluster_at = async |addr: &String| {
        let client =
            Client::connect(&Connector::default(), std::slice::from_ref(addr), PROBE_TIMEOUT)
                .await
                .ok()?;
        let request =
            v1::StatusRequest { consistency: v1::Consistency::Stale.into(), only_versions: false };
        match call(PROBE_TIMEOUT, client.admin().status(request)).await {
            // it does not say which cluster it is, so it may be this one
            Err(failure) if failure.code == ErrorCode::Unauthenticated => Some(marker.cluster),
            status => status.ok()?.cluster_id.parse().ok(),
        }
    };

    let clusters = join_all(marker.members.iter().map(cluster_at)).await;
    marker
        .members
        .iter()
        .zip(clusters)
        .find(|(_, cluster)| *cluster == Some(marker.cluster))
        .map(|(addr, _)| addr)
}
