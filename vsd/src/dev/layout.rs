//! The ports and directories of the nodes of `vsd dev`. The node with the index 0 has the first port and the directory `n1`.

use std::{net::SocketAddr, path::PathBuf};

use vs_core::error::{ErrorCode, Failure};

use super::node::DevNode;

pub(crate) const NODES_MAX: u16 = 16;

#[derive(Debug)]
pub(crate) struct NodeLayout {
    pub(crate) first_port: u16,
    /// The folder that has the directories of the nodes.
    pub(crate) dir: PathBuf,
    pub(crate) supervisor: SocketAddr,
}

impl NodeLayout {
    pub(crate) fn dir_of(&self, index: u16) -> PathBuf {
        self.dir.join(format!("n{}", index + 1))
    }

    pub(crate) fn existing_dirs(&self) -> Vec<PathBuf> {
        (0..NODES_MAX).map(|index| self.dir_of(index)).filter(|dir| dir.exists()).collect()
    }

    /// Creates the directory of a node, and returns the node without starting it.
    pub(crate) fn prepare(&self, index: u16) -> Result<DevNode, Failure> {
        let addr = addr_of(self.first_port, index)?;
        let dir = self.dir_of(index);
        std::fs::create_dir_all(&dir).map_err(|error| {
            Failure::new(ErrorCode::LocalFile, "cannot create the data folder").because(error)
        })?;

        // Any earlier node can admit it, since the first one may be down by then.
        let earlier = (0..index).map(|earlier| addr_of(self.first_port, earlier));
        let seeds = earlier.collect::<Result<Vec<_>, _>>()?;
        Ok(DevNode::new(addr, dir, seeds, self.supervisor))
    }
}

pub(crate) fn addr_of(first_port: u16, index: u16) -> Result<String, Failure> {
    match first_port.checked_add(index) {
        Some(port) => Ok(format!("127.0.0.1:{port}")),
        None => Err(Failure::new(ErrorCode::Invalid, "the last port would be above 65535")),
    }
}

/// Checks that nothing listens on an address. Another daemon on the port would look like a node that is ready.
pub(crate) fn check_free(addr: &str) -> Result<(), Failure> {
    std::net::TcpListener::bind(addr).map(drop).map_err(|error| {
        Failure::new(ErrorCode::Conflict, format!("cannot listen on {addr}"))
            .because(error)
            .hint("use a different port with `vsd dev --port 7410`")
    })
}
