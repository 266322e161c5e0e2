//! The disasters that take or turn back the metadata of one machine, and leave its chunks.

use nix::sys::signal::Signal;
use vs_tests::system_disk::{Image, files_of, flip_any_bit, start_by_hint, wipe};

use super::{acts::Act, files::ClipKind, owner::Owner};

impl Owner {
    pub(super) fn has_sole_voter(&self) -> bool {
        self.machines.nodes.len() < 3 && self.json("status")["cluster"]["voters"] == 1
    }

    /// Makes the sole voter the first machine, which is the one that these disasters hit.
    fn put_voter_first(&mut self) {
        let cluster = self.json("status")["cluster"].take();
        let members = cluster["members"].as_array().expect("there are members");
        let voter = members.iter().find(|it| it["id"] == cluster["leader"]).expect("one leads");
        self.machines.nodes.sort_by_key(|node| voter["addr"] != node.addr());
    }

    pub(super) fn lose_system_disk(&mut self) {
        self.put_voter_first();
        self.act(Act::Upload(ClipKind::Plain));
        self.machines.nodes[0].kill();
        wipe(&self.machines.nodes[0]);
        self.start_first_machine();
    }

    pub(super) fn restore_old_image(&mut self) {
        self.put_voter_first();
        self.machines.nodes[0].stop(Signal::SIGTERM);
        let image = Image::take(&self.machines.nodes[0]);
        self.start_first_machine();
        self.act(Act::Edit);
        self.act(Act::Upload(ClipKind::Plain));

        self.machines.nodes[0].kill();
        image.restore_system_disk(&self.machines.nodes[0]);
        self.start_first_machine();
    }

    pub(super) fn damage_any_file(&mut self) {
        self.put_voter_first();
        self.machines.nodes[0].stop(Signal::SIGTERM);

        // Half of the time it is a part of the Raft log, which few of all files are.
        let mut files = files_of(&self.machines.nodes[0]);
        if self.rng.below(2) == 0 {
            let log = self.machines.nodes[0].data_dir().join("meta/raft");
            files.retain(|file| file.starts_with(&log) && file.extension().is_some());
        }
        flip_any_bit(&self.choose(&files), &mut self.rng);

        self.start_first_machine();
        self.ask("chunk verify --all");
    }

    /// Starts the first machine, and does what it and its recovery ask for.
    pub(super) fn start_first_machine(&mut self) {
        let hints = start_by_hint(&mut self.machines.nodes[0]).map(|it| it.err).unwrap_or_default();
        self.follow_recovery(&hints);
    }

    /// Does what a recovery has asked for, once its machine runs.
    pub(super) fn follow_recovery(&mut self, hints: &str) {
        if hints.contains("--join") {
            for mut other in self.machines.nodes.split_off(1) {
                other.stop(Signal::SIGTERM);
                self.machines.join(other);
            }
        }
        self.machines.await_all_up();

        if hints.contains("backup create") {
            self.snapshot = None;
            self.follow_hints();
            let refusal = self.try_command(&format!("backup create {}", self.backup_folder()));
            self.follow_hint_of(&refusal);
        }
    }
}
