//! What becomes of an empty data directory: a new library, a new member, or an error.

use uuid::Uuid;
use vs_core::{
    error::{ErrorCode, Failure},
    id::{ClusterId, NodeId},
};
use vsd_base::{boxed, config::Config};
use vsd_core_state::meta::table::Role;
use vsd_store::storage::identity::DirIdentity;

use super::{
    data_dir::{self, DataDir, InitMode, NodeStage},
    marker::MarkerFile,
    recovery_method::RecoveryMethod,
};

/// How a node with an empty data directory starts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StartMode {
    /// As the first node of a cluster. With `is_old_given_up`, even where a library was before.
    Bootstrap { is_old_given_up: bool },
    /// By joining the cluster that one of these nodes is a member of.
    Join(Vec<String>),
    /// Refuse to start: the node must already have data.
    Existing,
}

impl StartMode {
    /// The nodes to ask for admission; none unless the node joins.
    pub fn members(&self) -> &[String] {
        if let Self::Join(members) = self { members } else { &[] }
    }
}

/// Locks the data directory, and initializes it if it is empty and `mode` allows that.
#[boxed]
pub async fn open_data_dir(
    config: &Config,
    mode: &StartMode,
    marker: Option<&MarkerFile>,
) -> Result<DataDir, Failure> {
    let root = &config.node.data_dir;
    if data_dir::is_unused(root)? {
        check_chunks_unowned(config)?;
        match (marker, mode) {
            (Some(marker), StartMode::Existing) => marker.check_no_library(false).await?,
            (Some(marker), StartMode::Bootstrap { is_old_given_up }) => {
                marker.check_no_library(*is_old_given_up).await?
            }
            _ => {}
        }
    }

    let init = match mode {
        StartMode::Bootstrap { .. } => InitMode::Bootstrap(ClusterId::from_random(rand::random())),
        StartMode::Join(_) => InitMode::Join(Uuid::from_bytes(rand::random())),
        StartMode::Existing => InitMode::Refuse,
    };
    let data = DataDir::open(root, init, &config.node.listen.to_string())?;
    let can_be_first =
        [Role::Metadata, Role::Storage].iter().all(|role| config.node.roles.contains(role));
    if data.identity.stage == NodeStage::Bootstrapping && !can_be_first {
        return Err(Failure::new(
            ErrorCode::Config,
            "the first node of a cluster requires the `metadata` and `storage` roles",
        ));
    }
    Ok(data)
}

/// The node that all directories of `storage.dirs` belong to, if there is exactly one. Those that
/// are empty or cannot be read are ignored.
pub fn owner_of_chunks(config: &Config) -> Option<(ClusterId, NodeId)> {
    let owner = |dir: &std::path::PathBuf| {
        DirIdentity::read(dir).ok()?.map(|identity| (identity.cluster, identity.node))
    };
    let mut owners = config.storage.dirs.iter().filter_map(owner);
    let first = owners.next()?;
    owners.all(|other| other == first).then_some(first)
}

/// Refuses a new node whose disks all belong to a node: that one has lost its data directory.
fn check_chunks_unowned(config: &Config) -> Result<(), Failure> {
    let Some((cluster, node)) = owner_of_chunks(config) else { return Ok(()) };
    Err(Failure::new(
        ErrorCode::DataDir,
        format!("no node found in {}", config.node.data_dir.display()),
    )
    .because(format!(
        "the data in storage.dirs belongs to {node} of cluster {cluster}; nothing was changed"
    ))
    .hint(format!(
        "mount the disk of node.data_dir; if it is lost, {}",
        RecoveryMethod::of(config).hint()
    )))
}
