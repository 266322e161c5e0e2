//! The marker of a node: a file outside its data directory that says which library is in there.
//!
//! `vsd` writes it, and tells a lost library from a new one by it. Clients read it to say how the
//! node is started.

use std::{
    fs, io,
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};
use vs_core::id::{ClusterId, NodeId};

use super::config_file::state_dir;

/// The contents of a marker file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeMarker {
    pub cluster: ClusterId,
    pub data_dir: String,
    /// Where this node listens.
    pub addr: String,
    /// Addresses of the other nodes.
    pub members: Vec<String>,
    /// The command that starts the node.
    pub start: String,
    /// The id of the node. It is missing in markers of earlier releases.
    #[serde(default)]
    pub node: Option<NodeId>,
    /// Whether the cluster uses TLS. If so, a node that replaces this one needs a join token.
    #[serde(default)]
    pub has_tls: bool,
}

impl NodeMarker {
    /// Where the nodes of this user keep their markers, unless `node.marker_dir` is set.
    #[must_use]
    pub fn default_dir() -> Option<PathBuf> {
        Some(state_dir().ok()?.join("nodes"))
    }

    /// None if the file is missing or damaged.
    #[must_use]
    pub fn read(path: &Path) -> Option<Self> {
        Self::try_read(path).ok()
    }

    /// Reads a marker file.
    ///
    /// # Errors
    /// `NotFound` if the file is missing, `InvalidData` if it is damaged, and other I/O errors.
    pub fn try_read(path: &Path) -> io::Result<Self> {
        let text = fs::read_to_string(path)?;
        toml::from_str::<Self>(&text)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error.message()))
    }

    /// The flags of [`Self::start`] apart from `--listen`, each with a space before it.
    #[must_use]
    pub fn flags_without_listen(&self) -> String {
        let flags = self.start.find(" --").map_or("", |at| &self.start[at..]);
        flags.replace(&format!(" --listen {}", self.addr), "")
    }

    /// The markers in the default folder, beginning with the one that was written last.
    #[must_use]
    pub fn of_this_user() -> Vec<Self> {
        let listing = Self::default_dir().and_then(|dir| fs::read_dir(dir).ok());
        let mut files: Vec<_> = listing.into_iter().flatten().flatten().collect();
        files.sort_by_key(|file| file.metadata().and_then(|metadata| metadata.modified()).ok());
        files.iter().rev().filter_map(|file| Self::read(&file.path())).collect()
    }

    /// The node of this user that listened last at one of these addresses.
    #[must_use]
    pub fn listening_at(addrs: &[String]) -> Option<Self> {
        let on_loopback =
            |addr: &str| addr.replace("0.0.0.0", "127.0.0.1").replace("localhost", "127.0.0.1");
        Self::of_this_user()
            .into_iter()
            .find(|marker| addrs.iter().any(|addr| on_loopback(addr) == on_loopback(&marker.addr)))
    }
}
