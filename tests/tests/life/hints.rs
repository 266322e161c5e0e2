//! An owner who does what `status` and errors say, and nothing else.

use serde_json::Value;
use vs_tests::{Output, line::text, wait::poll_none_slowly};

use super::{model::Media, owner::Owner};

/// The commands that the owner types as `status` prints them.
const TYPED_AS_PRINTED: [&str; 2] = ["vsctl redundancy set ", "vsctl tier claim "];

/// The commands of `vsctl` that a text has in backticks, without the program's name.
fn commands_in(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2).filter_map(|command| command.strip_prefix("vsctl "))
}

impl Owner {
    /// Does what `status` says until nothing moves any more, and no check of `doctor` fails.
    pub(super) fn follow_hints(&mut self) {
        let mut calm_since = None;
        poll_none_slowly(|| {
            let mut open = self.follow_status();
            open.extend(self.unfinished_moves());

            // A pass of repair that began during the trouble may not have seen all of it.
            let last_pass = self.ask("repair status -o json").json()["last_pass_at"].clone();
            if !open.is_empty() {
                calm_since = None;
            } else if *calm_since.get_or_insert(last_pass.clone()) == last_pass {
                open.push("another pass of repair".to_owned());
            } else {
                let checks = self.ask("doctor -o jsonl").json_lines();
                open.extend(
                    checks.iter().filter(|it| it["status"] == "failed").map(Value::to_string),
                );
            }
            open
        });
    }

    /// Waits until every video is stored by the scheme that it should have.
    pub(super) fn await_moves(&self) {
        if !self.unfinished_moves().is_empty() {
            poll_none_slowly(|| self.unfinished_moves());
        }
    }

    fn unfinished_moves(&self) -> Vec<String> {
        let is_listed =
            |row: &&Value| self.videos.get(text(&row["id"])).is_none_or(|it| !it.is_trashed);
        let is_moving = |row: &&Value| row["scheme"] != row["wanted"] || row["owed"] != 0;
        self.items("redundancy ls")
            .iter()
            .filter(is_listed)
            .filter(is_moving)
            .map(Value::to_string)
            .collect()
    }

    /// Follows each note once. Returns those that need attention.
    fn follow_status(&mut self) -> Vec<String> {
        let status = self.ask("status -o json").json();
        let notes = status["notes"].as_array().expect("notes are a list").iter();
        let notes = notes.map(|note| text(note).to_owned());
        notes.filter(|note| self.follow_remedy(note) || note.contains("repair status")).collect()
    }

    /// Returns whether it asks for anything that the owner can do.
    fn follow_remedy(&mut self, remedy: &str) -> bool {
        if remedy.contains("--lost") {
            self.remove_lost_nodes();
        } else if remedy.contains("vsctl backup restore DIR") {
            // The remedy begins with the nodes that are down.
            if self.json("status")["nodes_down"] == 0 {
                self.repair_damaged_videos();
            }
        } else if remedy.contains("bring nodes back or add new ones") {
            if self.json("status")["nodes_down"] == 0 && self.machines.nodes.len() < 3 {
                if self.rng.below(2) == 0 {
                    self.machines.add(1);
                } else {
                    commands_in(remedy)
                        .for_each(|line| drop(self.command(&format!("{line} --yes"))));
                }
            }
        } else if TYPED_AS_PRINTED.iter().any(|start| remedy.contains(&format!("`{start}"))) {
            commands_in(remedy).for_each(|line| drop(self.try_command(&format!("{line} --yes"))));
        } else if remedy.contains("if you do not need them, purge them") {
            self.purge_damaged_trash(remedy);
        } else if remedy.contains("vsctl tier check") {
            self.enter_tier_secrets();
        } else {
            return false;
        }
        true
    }

    fn purge_damaged_trash(&mut self, remedy: &str) {
        for id in commands_in(remedy).flat_map(|line| line.split(' ').skip(1)) {
            self.command(&format!("purge {id} --yes"));
            self.videos.retain(|known, _| !known.starts_with(id));
        }
    }

    fn remove_lost_nodes(&self) {
        let own = self.machines.addresses();
        for node in self.items("node ls") {
            if node["state"] == "down" && !own.iter().any(|addr| node["addr"] == *addr) {
                let remove = format!("node rm {} --lost --yes --no-wait", text(&node["id"]));
                if self.try_command(&remove).err.contains("--accept-loss") {
                    self.try_command(&format!("{remove} --accept-loss"));
                }
            }
        }
    }

    fn enter_tier_secrets(&self) {
        let Some(s3) = &self.s3 else { return };
        if self.try_command("tier check cold").err.contains("vsctl tier set") {
            let key = self.home.path().join("cold.key");
            self.command(&format!("tier set cold {} --key-file {}", s3.flags(), key.display()));
        }
    }

    /// "Restore a backup, or upload the same file again": the owner begins with either.
    fn repair_damaged_videos(&mut self) {
        for row in self.items("ls --filter status=damaged") {
            let id = text(&row["id"]);
            let file = self.videos.get(id).and_then(|video| match &video.media {
                Media::Original { file, .. } => Some(file.clone()),
                Media::Tracks { .. } => None,
            });
            let is_backed_up = self.backed_up.contains(id);

            match file {
                Some(file) if !is_backed_up || self.rng.below(2) == 0 => {
                    drop(self.upload_file(&file, "--no-resume"))
                }
                _ if is_backed_up => {}
                // The product has said that it is lost, and the owner has no other copy.
                _ => {
                    self.command(&format!("purge {id} --yes"));
                    self.videos.remove(id);
                    continue;
                }
            }
            if is_backed_up {
                self.restore(id);
            }
        }
    }

    /// Restores these videos, or all if `ids` is empty.
    pub(super) fn restore(&self, ids: &str) {
        let restore = format!("backup restore {} --yes {ids}", self.backup_folder());
        let output = self.try_command(restore.trim_end());
        if output.code != 0 {
            self.follow_hint_of(&output);
            self.try_command(restore.trim_end()).ok();
        }
    }

    /// Types the commands that a failed one has named.
    pub(super) fn follow_hint_of(&self, failed: &Output) {
        for line in commands_in(&failed.err) {
            self.try_command(&format!("{line} --yes")).ok();
        }
    }
}
