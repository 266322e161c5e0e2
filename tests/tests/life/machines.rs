//! The machines of a library with accounts, and its admin's log-in.

use std::{
    fs::{self, Permissions},
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
};

use serde_json::Value;
use vs_tests::{
    FirstStart, Node, Tools,
    claim::free_port,
    data_disks::{disk_path, use_disks},
    line::{must, vsctl},
    program::vsd,
    secured::log_in,
    wait::poll_slowly,
};

/// The data disks that each machine has.
#[derive(Clone, Copy, Debug)]
pub(super) struct Disks {
    pub(super) count: usize,
    pub(super) is_mirrored: bool,
}

impl Disks {
    pub(super) const ONE: Self = Self { count: 1, is_mirrored: false };
}

pub(super) struct Machines {
    pub(super) disks: Disks,
    root: PathBuf,
    /// The nodes that the owner still has.
    pub(super) nodes: Vec<Node>,
    /// How many were ever set up.
    count: usize,
    admin: Tools,
}

impl Machines {
    /// A new, empty library of so many machines.
    pub(super) fn new(root: &Path, count: usize, disks: Disks) -> Self {
        let admin = Tools::new(root, String::new());
        let mut machines =
            Self { root: root.to_owned(), disks, nodes: Vec::new(), count: 0, admin };
        machines.found_library(count);
        machines
    }

    /// The admin's programs, with every machine as endpoint. The log-in belongs to the address at
    /// which it was made, so that stays among them even if its machine is lost.
    pub(super) fn admin(&self) -> Tools {
        let mut endpoints = self.addresses();
        endpoints.retain(|addr| addr != self.admin.endpoint());
        endpoints.push(self.admin.endpoint().to_owned());
        self.admin.at(&endpoints.join(","))
    }

    pub(super) fn addresses(&self) -> Vec<String> {
        self.nodes.iter().map(|node| node.addr().to_owned()).collect()
    }

    /// Replaces all machines by those of a new, empty library.
    pub(super) fn found_library(&mut self, count: usize) {
        let mut first = self.new_machine();
        first.restart();
        must(first.tools(), "cluster secure --yes");

        self.admin = first.tools().clone();
        self.nodes = vec![first];
        self.add(count - 1);
    }

    /// Replaces all machines by one that has loaded a snapshot, and returns the old ones, stopped.
    /// `source` has the arguments that name the snapshot.
    pub(super) fn load_snapshot(&mut self, source: &str) -> Vec<Node> {
        self.nodes.iter_mut().for_each(Node::kill);
        let mut first = self.new_machine();
        let load = Vec::from_iter(["snapshot", "load"].into_iter().chain(source.split(' ')));
        vsd(&load, &first.data_dir()).ok().says(&["--join"]);
        first.restart();

        let token = poll_slowly("a token for the admin", || {
            Some(first.vsd(&["admin-token"])).filter(|output| output.code == 0)
        });
        self.admin = first.tools().clone();
        log_in(&self.admin, token.out().trim()).ok();
        std::mem::replace(&mut self.nodes, vec![first])
    }

    pub(super) fn add(&mut self, count: usize) {
        for _ in 0..count {
            let node = self.new_machine();
            self.join(node);
        }
        self.await_all_up();
    }

    /// Starts a machine with `--join` and a token.
    pub(super) fn join(&mut self, mut node: Node) {
        let token = poll_slowly("a token to join with", || {
            Some(vsctl(&self.admin(), "node token")).filter(|output| output.code == 0)
        });
        let file = node.work_dir().join("join.token");
        fs::write(&file, token.stdout)
            .and_then(|()| fs::set_permissions(&file, Permissions::from_mode(0o600)))
            .expect("the file is written");

        node.add_setting(&format!("node.token_file={}", file.display()));
        node.set_first_start(FirstStart::Join(self.nodes[0].addr().to_owned()));
        node.restart();
        self.nodes.push(node);
    }

    /// Waits until every machine is up, and has a share of the chunks.
    pub(super) fn await_all_up(&self) {
        poll_slowly("every machine to be up", || {
            let list = vsctl(&self.admin(), "node ls -o json");
            let rows = (list.code == 0).then(|| list.json())?["items"].as_array()?.clone();
            let is_up = |row: &Value| row["state"] == "up" && row["weight"].as_f64() > Some(0.0);
            let has_row = |addr: &String| rows.iter().any(|row| row["addr"] == *addr && is_up(row));
            self.addresses().iter().all(has_row).then_some(())
        });
    }

    /// Stops all machines, and returns their chunk directories.
    pub(super) fn shelve_disks(&mut self) -> Vec<PathBuf> {
        let mut dirs = Vec::new();
        for node in &mut self.nodes {
            node.kill();
            match self.disks.count {
                1 => dirs.push(node.data_dir().join("chunks")),
                count => dirs.extend((0..count).map(|disk| disk_path(node, disk))),
            }
        }
        dirs
    }

    fn new_machine(&mut self) -> Node {
        self.count += 1;
        let folder = self.root.join(format!("machine-{}", self.count));
        let mut node = Node::at(folder, &format!("127.0.0.1:{}", free_port()));
        node.add_setting("worker.encoder=x264");
        if self.disks.count > 1 {
            use_disks(&mut node, 0..self.disks.count);
            node.add_setting(if self.disks.is_mirrored {
                "storage.copies=2"
            } else {
                "storage.copies=1"
            });
        }
        node
    }
}
