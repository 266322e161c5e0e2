//! The owner of the library: what they have, what they have saved, and how they type commands.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::PathBuf,
};

use serde_json::Value;
use tempfile::TempDir;
use vs_tests::{
    Checked, Output, Tools,
    line::{must, vsctl},
    random::Rng,
    s3::S3,
    wait::poll_slowly,
};

use super::{
    machines::{Disks, Machines},
    model::{Saved, Video, Videos},
};

/// The exit codes of a command that may succeed a moment later.
const CONFLICT: i32 = 6;
const UNAVAILABLE: i32 = 7;

pub(super) struct Owner {
    pub(super) rng: Rng,
    /// The number of the present step. It also names what that step makes.
    pub(super) step: usize,
    pub(super) machines: Machines,
    pub(super) videos: Videos,
    pub(super) backup: Option<Saved>,
    /// The videos that any run of the backup has copied.
    pub(super) backed_up: BTreeSet<String>,
    pub(super) snapshot: Option<Snapshot>,
    /// The S3 server, which is started when the first video moves to a tier.
    pub(super) s3: Option<S3>,
    /// The prefix of the tier `cold`, if this library has one.
    pub(super) tier_prefix: Option<String>,
    /// How each video was stored when it was last read. A disaster voids that.
    pub(super) last_read: BTreeMap<String, Value>,
    /// The MD5 of the pictures of each track that was decoded, by the SHA-256 of the track.
    pub(super) decoded: BTreeMap<String, String>,
    /// The owner's home folder. This field is last, so that the folder is deleted after the machines have stopped.
    pub(super) home: TempDir,
}

pub(super) struct Snapshot {
    pub(super) saved: Saved,
    pub(super) file: PathBuf,
    /// The addresses of the machines that it knows.
    pub(super) machines: Vec<String>,
}

impl Owner {
    /// Sets a library up, with the accounts `ana` and `ben`.
    pub(super) fn new(rng: Rng, machine_count: usize, disks: Disks) -> Self {
        let home = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        let machines = Machines::new(home.path(), machine_count, disks);
        must(&machines.admin(), "user add ana --role uploader");
        must(&machines.admin(), "user add ben");

        // Chunks that an old snapshot names are then soon gone, as they would be after a week.
        machines.admin().configure(&[("drop.delay", "1s")]);
        Self {
            rng,
            step: 0,
            machines,
            videos: Videos::new(),
            backup: None,
            backed_up: BTreeSet::new(),
            snapshot: None,
            s3: None,
            tier_prefix: None,
            last_read: BTreeMap::new(),
            decoded: BTreeMap::new(),
            home,
        }
    }

    pub(super) fn admin(&self) -> Tools {
        self.machines.admin()
    }

    pub(super) fn backup_folder(&self) -> String {
        self.home.path().join("backup").display().to_string()
    }

    /// The videos as they are now.
    pub(super) fn saved_now(&self) -> Saved {
        Saved { step: self.step, videos: self.videos.clone() }
    }

    /// Types a command, once more for as long as there is no quorum. It is printed, so that the
    /// output of a failed test tells the whole life.
    pub(super) fn try_command(&self, line: &str) -> Output {
        let output = self.ask(line);
        eprintln!("  vsctl {line}: exit {}", output.code);
        output.err.lines().for_each(|said| eprintln!("    {said}"));
        output
    }

    /// Runs a command that must succeed. Retries on a conflict, since a video may be busy with a worker or a move.
    #[track_caller]
    pub(super) fn command(&self, line: &str) -> Checked {
        let output = self.try_command(line);
        if output.code != CONFLICT {
            return output.ok();
        }
        poll_slowly(&output.to_string(), || Some(self.ask(line)).filter(|it| it.code != CONFLICT))
            .ok()
    }

    /// Runs a command that changes nothing.
    pub(super) fn ask(&self, line: &str) -> Output {
        let run = || Some(vsctl(&self.admin(), line)).filter(|output| output.code != UNAVAILABLE);
        run().unwrap_or_else(|| poll_slowly(&format!("an answer to `{line}`"), run))
    }

    #[track_caller]
    pub(super) fn json(&self, line: &str) -> Value {
        self.ask(&format!("{line} -o json")).ok().json()
    }

    #[track_caller]
    pub(super) fn items(&self, line: &str) -> Vec<Value> {
        self.json(line)["items"].as_array().expect("items are a list").clone()
    }

    #[track_caller]
    pub(super) fn show(&self, id: &str) -> Value {
        self.json(&format!("show {id}"))
    }

    pub(super) fn choose<T: Clone>(&mut self, choices: &[T]) -> T {
        choices[self.rng.index(choices.len())].clone()
    }

    /// Draws the id of one of these videos, in a way that does not depend on their random ids.
    pub(super) fn choose_video(&mut self, is_fit: impl Fn(&Video) -> bool) -> Option<String> {
        let mut fit: Vec<_> = self.videos.iter().filter(|(_, video)| is_fit(video)).collect();
        fit.sort_by_key(|(_, video)| &video.details.created_at);
        let ids: Vec<_> = fit.into_iter().map(|(id, _)| id.clone()).collect();
        (!ids.is_empty()).then(|| self.choose(&ids))
    }

    pub(super) fn video_mut(&mut self, id: &str) -> &mut Video {
        self.videos.get_mut(id).expect("the model has the video")
    }
}
