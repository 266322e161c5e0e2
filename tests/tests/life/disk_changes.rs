//! The owner adds a disk, mirrors, replaces and removes it, and the machine may die at each step.

use std::fs;

use vs_tests::{data_disks::disk_path, line::text};

use super::owner::Owner;

impl Owner {
    /// Works on the first machine, which ends with the disks that it began with.
    pub(super) fn change_disks(&mut self) {
        let node = &self.machines.nodes[0];
        let addr = node.addr().to_owned();
        let own = node.data_dir().join("chunks").display().to_string();
        let [first, second] = [0, 1].map(|number| {
            let dir = disk_path(node, 100 + 2 * self.step + number).join("vstack");
            fs::create_dir_all(&dir).expect("the folder is created");
            dir.display().to_string()
        });
        let nodes = self.items("node ls");
        let row = nodes.iter().rfind(|row| row["addr"] == addr).expect("it is a member");
        let flags = format!("--node {} --yes", text(&row["id"]));

        // A setting lists the disks of such a machine.
        if self.machines.disks.count > 1 {
            let refused =
                self.try_command(&format!("disk drain {} {flags}", disk_path(node, 0).display()));
            refused.exits_nonzero();
            return;
        }

        self.machines.nodes[0]
            .add_setting(&format!("storage.disk_names={own}=own,{first}=first,{second}=second"));
        self.kill_and_start_first();
        for change in [
            format!("add {first}"),
            "mirror on".to_owned(),
            format!("replace {first} {second}"),
            "mirror off".to_owned(),
            format!("rm {second}"),
        ] {
            if self.rng.below(2) == 0 {
                self.command(&format!("disk {change} {flags} --no-wait"));
                self.kill_and_start_first();
            }
            self.command(&format!("disk {change} {flags}"));
        }
        self.last_read.clear();
    }

    fn kill_and_start_first(&mut self) {
        self.machines.nodes[0].kill();
        self.machines.nodes[0].restart();
        self.machines.await_all_up();
    }
}
