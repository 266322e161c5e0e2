//! What goes wrong in the life of a library, and the first steps of the way back from each.

use std::fs;

use serde_json::Value;
use vs_tests::{
    Node,
    data_disks::{flip_bit_on_disk, replace_disk},
    line::text,
    wait::poll_slowly,
};

use super::{check::tracks_in, model::Saved, owner::Owner};

/// With fewer machines, no scheme keeps its promise.
const MACHINES_MIN: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Disaster {
    LostMachines,
    FlippedBits,
    LostMetadata,
    Fire,
    LostSystemDisk,
    OldImage,
    DamagedFile,
    ReturningDisk,
    Fork,
}

impl Owner {
    /// The library has a backup by now.
    pub(super) fn suffer(&mut self, disaster: Disaster) {
        self.last_read.clear();
        match disaster {
            Disaster::LostMachines if self.machines.nodes.len() > MACHINES_MIN => {
                self.lose_machines()
            }
            Disaster::LostSystemDisk if self.has_sole_voter() => self.lose_system_disk(),
            Disaster::OldImage if self.has_sole_voter() => self.restore_old_image(),
            Disaster::DamagedFile if self.has_sole_voter() => self.damage_any_file(),
            Disaster::ReturningDisk if self.has_lone_mirror() => self.recover_without_newer_disks(),
            Disaster::Fork if self.has_lone_mirror() => self.fork_history(),
            Disaster::ReturningDisk | Disaster::Fork => return self.suffer(Disaster::OldImage),
            Disaster::LostSystemDisk | Disaster::OldImage | Disaster::DamagedFile => {
                return self.suffer(Disaster::LostMachines);
            }
            Disaster::LostMachines if self.machines.disks.count > 1 => self.lose_data_disk(),
            Disaster::LostMachines | Disaster::FlippedBits => self.flip_bits(),
            Disaster::LostMetadata => self.lose_metadata(),
            Disaster::Fire if self.tier_prefix.is_some() => self.burn_with_tier(),
            Disaster::Fire => self.burn(),
        }
        self.follow_hints();
    }

    /// A disk of the first machine dies, and is replaced.
    fn lose_data_disk(&mut self) {
        let disk = self.rng.index(self.machines.disks.count);
        let node = &mut self.machines.nodes[0];
        node.kill();
        replace_disk(node, disk);
        node.restart();
        self.machines.await_all_up();
        if self.machines.disks.is_mirrored {
            self.await_whole_mirrors();
        }
    }

    /// Waits until the mirrors have restored their copies, which the owner does nothing for.
    fn await_whole_mirrors(&self) {
        poll_slowly("whole mirrors", || {
            let disks = self.ask("disk ls -o jsonl").json_lines();
            let is_whole = |disk: &Value| disk["damaged_chunks"] == 0 && disk["sole_videos"] == 0;
            (!disks.is_empty() && disks.iter().all(is_whole)).then_some(())
        });
        assert_eq!(self.items("ls --filter status=damaged"), [] as [Value; 0]);
    }

    /// As many are lost as the quorum survives.
    fn lose_machines(&mut self) {
        let count = self.machines.nodes.len();
        let voters = if count >= 5 { 5 } else { 3 };
        poll_slowly("the voters", || {
            (self.json("status")["cluster"]["voters"] == voters).then_some(())
        });

        let lost = (count - MACHINES_MIN).min(voters / 2);
        for _ in 0..lost {
            let at = self.rng.index(self.machines.nodes.len());
            self.machines.nodes.remove(at).kill();
        }
        poll_slowly("the alarm", || {
            let status = self.ask("status -o json");
            (status.out().matches("--lost").count() == lost).then_some(())
        });
    }

    /// Damages every copy of one track of a video.
    fn flip_bits(&mut self) {
        let Some(id) = self.choose_video(|video| !video.is_trashed) else { return };
        let shown = self.show(&id);

        if shown["scheme"] == "tier:cold" {
            self.flip_bit_in_tier(&shown);
            self.try_command("tier check cold --deep");
        } else {
            let is_fit = |track: &&Value| track["name"] == "v0" || track["kind"] == "subtitle";
            let fit: Vec<_> = tracks_in(&shown).filter(is_fit).collect();
            let track = self.choose(&fit);
            self.flip_bits_on_machines(&id, text(&track["name"]));
            if self.machines.disks.is_mirrored {
                return self.await_whole_mirrors();
            }
        }
        poll_slowly("the mark of damage", || (self.show(&id)["status"] == "damaged").then_some(()));

        // A nightly run may meet the damage before the owner does.
        if self.backed_up.contains(&id) && self.rng.below(2) == 0 {
            self.try_command(&format!("backup create {}", self.backup_folder()));
            self.follow_hints();
            self.check_videos();
            self.back_up();
        }
    }

    fn flip_bit_in_tier(&self, shown: &Value) {
        let (s3, prefix) =
            self.s3.as_ref().zip(self.tier_prefix.as_ref()).expect("there is a tier");
        let keys = s3.keys(&format!("{prefix}/objects/{}/", shown["asset"]));
        eprintln!("  flipping a bit in {keys:?}");

        // Some of them may be left from an earlier move, or be those of a track that was removed.
        keys.iter().for_each(|key| s3.flip_bit(key));
    }

    fn flip_bits_on_machines(&self, id: &str, track: &str) {
        eprintln!("  flipping bits in {track} of {id}");
        let listed = self.items("node ls");
        let id_of = |node: &Node| {
            let row = listed.iter().find(|row| row["addr"] == node.addr() && row["state"] == "up");
            text(&row.expect("the machine is listed")["id"])
        };

        for node in &self.machines.nodes {
            let chunks = self.items(&format!("chunk ls {id} --node {}", id_of(node)));
            let is_own =
                |chunk: &&Value| chunk["node"] == id_of(node) && chunk["superblock"].is_u64();
            for chunk in chunks.iter().filter(is_own).filter(|chunk| chunk["track"] == track) {
                flip_bit_on_disk(&self.machines.admin(), chunk);
            }
        }
        for node in &self.machines.nodes {
            self.ask(&format!("chunk verify --all --node {}", id_of(node)));
        }
    }

    /// The disks with the chunks survive, and a new machine loads the last snapshot.
    fn lose_metadata(&mut self) {
        if self.snapshot.is_none() {
            self.save_snapshot();
        }
        let snapshot = self.snapshot.take().expect("it was saved");

        for node in self.machines.load_snapshot(&snapshot.file.display().to_string()) {
            fs::remove_dir_all(node.data_dir().join("meta")).expect("the folder is removed");
            if snapshot.machines.iter().any(|addr| addr == node.addr()) {
                self.machines.join(node);
            }
        }
        self.machines.await_all_up();
        self.catch_up(&snapshot.saved);
    }

    /// Only the bucket, its key and the backup are left.
    fn burn_with_tier(&mut self) {
        self.command("tier snapshot cold");
        let (s3, prefix) =
            self.s3.as_ref().zip(self.tier_prefix.as_ref()).expect("there is a tier");
        let key = self.home.path().join("cold.key");
        let source = format!("s3://films/{prefix} {} --key-file {}", s3.flags(), key.display());

        self.machines.load_snapshot(&source);
        self.snapshot = None;
        self.catch_up(&self.saved_now());
    }

    /// Only the backup is left.
    fn burn(&mut self) {
        self.machines.found_library(self.machines.nodes.len());
        self.snapshot = None;
        self.videos = self.backup.as_ref().expect("there is a backup").restored();
        self.restore("");
    }

    /// Goes on after the metadata has fallen back to a snapshot.
    fn catch_up(&mut self, snapshot: &Saved) {
        self.videos = snapshot.recovered_with(self.backup.as_ref().expect("there is a backup"));

        // The nightly run comes before the owner has thought of the backup.
        let nightly = self.try_command(&format!("backup create {}", self.backup_folder()));

        if self.items("tier ls").is_empty() {
            self.tier_prefix = None;
        } else {
            self.follow_hints();
            self.try_command("tier check cold");
        }
        self.follow_hints();
        self.follow_hint_of(&nightly);
    }
}
