//! The promise of `vsctl verify`: after it has exited with 0, the files may be erased, and then any one device may die.
//!
//! A seed decides what an owner does with cards, disks and backups, and what breaks. After each step, a card is verified. If it
//! passes, each device in turn is taken for destroyed, and the recovery tools must return every file from the others. Memory is
//! always taken for lost, since a dead disk means a restart. What `verify` has printed plays no part in that judgement.

use std::{
    collections::BTreeSet,
    env, fs,
    ops::RangeInclusive,
    path::{Path, PathBuf},
};

use vs_tests::{
    Mount, Node, Tools, files_below,
    line::{must, text, vsctl},
    random::Rng,
    sha256,
    storage::flip_bit_in,
};

use super::layouts::write_file;
use crate::extract::support::{checksums_in, extract};

const STEPS: usize = 8;
const DISKS: usize = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Device {
    System,
    Disk(usize),
    Memory,
}

#[derive(Clone, Copy, Debug)]
enum Step {
    Upload,
    BackUp(Device),
    DeleteBackup(Device),
    DamageBackup(Device),
    /// The library moves from its first disk to this one.
    Move(usize),
    Mirror(usize),
    DamageChunk,
    Purge,
}

struct Household {
    // The node stops before its disks are unmounted.
    node: Node,
    disks: Vec<Mount>,
    memory: Mount,
    rng: Rng,
    cards: Vec<PathBuf>,
    /// The steps so far, for the message of a failure.
    steps: Vec<Step>,
    _mount_points: tempfile::TempDir,
}

impl Household {
    fn new(seed: u64) -> Option<Self> {
        let mount_points = tempfile::TempDir::with_prefix("vs-test-").expect("a folder is created");
        let at = |name: &str| mount_points.path().join(name);
        let disks = (0..DISKS)
            .map(|number| Mount::disk(&at(&format!("disk{number}"))))
            .collect::<Option<_>>()?;
        fs::create_dir(at("memory")).expect("the folder is created");
        let memory = Mount::new(&at("memory"), "32M")?;

        let rng = Rng::seeded(seed.wrapping_mul(0x9e37_79b9_7f4a_7c15));

        // A disk is emptied only once the chunks of purged videos are freed.
        let node = Node::start(&[]);
        node.tools().configure(&[("drop.delay", "1s")]);
        Some(Self {
            node,
            disks,
            memory,
            rng,
            cards: Vec::new(),
            steps: Vec::new(),
            _mount_points: mount_points,
        })
    }

    fn tools(&self) -> &Tools {
        self.node.tools()
    }

    fn lasting_devices() -> impl Iterator<Item = Device> {
        (0..DISKS).map(Device::Disk).chain([Device::System])
    }

    fn device_of(&self, path: &Path) -> Device {
        let disk = self.disks.iter().position(|disk| path.starts_with(disk.path()));
        disk.map_or(Device::System, Device::Disk)
    }

    fn backup_on(&self, device: Device) -> PathBuf {
        match device {
            Device::System => self.node.work_dir().join("films"),
            Device::Disk(number) => self.disks[number].path().join("films"),
            Device::Memory => self.memory.path().join("films"),
        }
    }

    fn chunk_dirs(&self) -> Vec<PathBuf> {
        let rows = self.tools().items(&["disk", "ls"]);
        let dirs = rows.iter().map(|row| PathBuf::from(text(&row["path"])));
        dirs.filter(|dir| dir.is_dir()).collect()
    }

    /// A mishap mostly hits the latest backup, since that is the one which a card depends on.
    fn choose_step(&mut self) -> Step {
        let disk = self.rng.index(DISKS);
        let any = [
            Device::Disk(disk),
            Device::Disk(disk),
            Device::Disk(disk),
            Device::Memory,
            Device::System,
        ][self.rng.index(5)];
        let latest = self.steps.iter().rev().find_map(|step| match step {
            Step::BackUp(device) => Some(*device),
            _ => None,
        });
        let Some(latest) = latest else { return Step::BackUp(any) };

        let hit = if self.rng.below(4) == 0 { any } else { latest };
        let hit_disk = if let Device::Disk(number) = hit { number } else { disk };
        match self.rng.below(16) {
            0..2 => Step::Upload,
            2..7 => Step::BackUp(any),
            7..9 => Step::DeleteBackup(hit),
            9..11 => Step::DamageBackup(hit),
            11..13 => Step::Move(hit_disk),
            13 => Step::Mirror(hit_disk),
            14 => Step::DamageChunk,
            _ => Step::Purge,
        }
    }

    /// A command may be refused, as a move to the library's own disk is. The owner then just goes on.
    fn take(&mut self, step: Step) {
        self.steps.push(step);
        match step {
            Step::Upload => self.upload_card(),
            Step::BackUp(device) => {
                let naming = if device == Device::Disk(0) { " --as-files" } else { "" };
                vsctl(
                    self.tools(),
                    &format!("backup create {} --new{naming}", self.backup_on(device).display()),
                );
            }
            Step::DeleteBackup(device) => drop(fs::remove_dir_all(self.backup_on(device))),
            Step::DamageBackup(device) => self.damage_any_file(&self.backup_on(device)),
            Step::Move(disk) => {
                let from = self.chunk_dirs().remove(0);
                vsctl(
                    self.tools(),
                    &format!(
                        "disk replace {} {} --yes",
                        from.display(),
                        self.disks[disk].path().display()
                    ),
                );
            }
            Step::Mirror(disk) => {
                vsctl(
                    self.tools(),
                    &format!("disk add {} --yes", self.disks[disk].path().display()),
                );
                vsctl(self.tools(), "disk mirror on --yes");
            }
            Step::DamageChunk => self.damage_any_chunk(),
            Step::Purge => {
                if let Some(video) = self.any_video() {
                    must(self.tools(), &format!("purge {video} --yes"));
                }
            }
        }
    }

    fn upload_card(&mut self) {
        let number = self.cards.len();
        let card = self.tools().home().join(format!("card{number}"));
        for name in [format!("C{number}.mp4"), format!("C{number}.xml")] {
            write_file(&card.join(&name), &name);
        }
        must(self.tools(), &format!("upload -r {}", card.display()));
        self.cards.push(card);
    }

    fn any_video(&mut self) -> Option<String> {
        let videos = self.tools().ls(&[]);
        (!videos.is_empty()).then(|| text(&videos[self.rng.index(videos.len())]["id"]).to_owned())
    }

    /// Flips a bit of a saved original, or of a record.
    fn damage_any_file(&mut self, backup: &Path) {
        let mut files = files_below(backup);
        files.retain(|file| {
            file.parent() != Some(&backup.join("v-stack"))
                && file.metadata().is_ok_and(|it| it.len() > 0)
        });
        files.sort();
        if files.is_empty() {
            return;
        }

        let file = &files[self.rng.index(files.len())];
        let mut bytes = fs::read(file).expect("it is read");
        let at = self.rng.index(bytes.len());
        bytes[at] ^= 1;
        fs::write(file, bytes).expect("it is written");
    }

    fn damage_any_chunk(&mut self) {
        let Some(video) = self.any_video() else { return };
        let chunks = self.tools().items(&["chunk", "ls", &video]);
        let Some(chunk) = chunks.get(self.rng.index(chunks.len().max(1))) else { return };

        let disks = self.tools().items(&["disk", "ls"]);
        if let Some(disk) = disks.iter().find(|disk| disk["id"] == chunk["dir"]) {
            drop(flip_bit_in(Path::new(text(&disk["path"])), chunk));
        }
    }

    /// Returns the files of a card, or now and then a video that lies in the backup which names its files by title.
    fn choose_files(&mut self) -> Vec<PathBuf> {
        let mut in_backup = files_below(&self.backup_on(Device::Disk(0)));
        in_backup.retain(|file| file.extension().is_some_and(|it| it == "mp4"));
        if self.rng.below(4) == 0
            && let Some(file) = in_backup.into_iter().min()
        {
            return vec![file];
        }
        files_below(&self.cards[self.rng.index(self.cards.len())])
    }

    /// Returns a disk that the owner puts into a drawer while verifying, now and then.
    fn choose_unplugged(&mut self, files: &[PathBuf]) -> Option<usize> {
        let disk = self.rng.index(4 * DISKS);
        let mut in_use = self.chunk_dirs().into_iter().chain(files.iter().cloned());
        let is_free =
            disk < DISKS && in_use.all(|path| self.device_of(&path) != Device::Disk(disk));
        is_free.then_some(disk)
    }

    /// Verifies files, and checks the promise if they pass. Returns whether they have.
    fn verify(&self, files: &[PathBuf]) -> bool {
        let paths = Vec::from_iter(files.iter().map(|file| file.display().to_string()));
        if vsctl(self.tools(), &format!("verify {}", paths.join(" "))).code != 0 {
            return false;
        }

        let dirs = self.chunk_dirs();
        let backups = Vec::from_iter(
            Self::lasting_devices().map(|device| (device, self.recover_backup(device, files))),
        );
        for destroyed in Self::lasting_devices() {
            let surviving = backups.iter().filter(|(device, _)| *device != destroyed);
            let mut recovered =
                BTreeSet::from_iter(surviving.flat_map(|(_, hashes)| hashes).cloned());
            if !files.iter().all(|file| recovered.contains(&sha256(file))) {
                let dirs = Vec::from_iter(
                    dirs.iter().filter(|dir| self.device_of(dir) != destroyed).cloned(),
                );
                recovered.extend(self.recover(|to| drop(extract(&dirs, to, &[]))));
            }

            for file in files {
                assert!(
                    recovered.contains(&sha256(file)),
                    "{} is lost with {destroyed:?} after {:?}",
                    file.display(),
                    self.steps
                );
            }
        }
        true
    }

    /// Returns the hashes of the files that the backup on a device gives, once the verified files are erased.
    fn recover_backup(&self, device: Device, erased: &[PathBuf]) -> BTreeSet<String> {
        let backup = self.backup_on(device);
        if !backup.exists() {
            return BTreeSet::new();
        }

        // Extracting from a copy tells the library nothing.
        let copy = self.node.work_dir().join("copy");
        self.tools()
            .shell(&format!("rm -rf {0} && cp -r {1} {0}", copy.display(), backup.display()))
            .ok();
        for inside in erased.iter().filter_map(|file| file.strip_prefix(&backup).ok()) {
            fs::remove_file(copy.join(inside)).expect("it is erased");
        }
        self.recover(|to| {
            drop(vsctl(
                self.tools(),
                &format!("backup extract {} --to {}", copy.display(), to.display()),
            ))
        })
    }

    /// Returns the hashes of the files that a recovery writes into a new folder, with those in its packs.
    fn recover(&self, write_to: impl FnOnce(&Path)) -> BTreeSet<String> {
        let folder = self.node.work_dir().join("recovered");
        drop(fs::remove_dir_all(&folder));
        write_to(&folder);

        self.tools().shell(&format!(
            "find {0} -name '*.tar' -exec tar -C {0} -xf {{}} ';'",
            folder.display()
        ));
        checksums_in(&folder)
    }
}

/// Returns how often `verify` has passed, or `None` if disks cannot be mounted.
fn live(seed: u64) -> Option<usize> {
    eprintln!("run again with VS_SEED={seed}");
    let mut household = Household::new(seed)?;
    household.take(Step::Upload);

    let mut passes = 0;
    for _ in 0..STEPS {
        let step = household.choose_step();
        household.take(step);
        let files = household.choose_files();
        let unplugged = household.choose_unplugged(&files).map(|disk| &household.disks[disk]);

        unplugged.inspect(|disk| disk.unplug());
        passes += usize::from(household.verify(&files));
        unplugged.inspect(|disk| disk.plug_in());
    }

    // Whatever has happened, a new card passes once it is in a backup on a disk of its own.
    let spare = Mount::disk(&household.node.work_dir().join("spare"))?;
    household.take(Step::Upload);
    vsctl(household.tools(), &format!("backup create {}/films", spare.path().display()));
    let card = household.cards.last().expect("one was uploaded");
    vsctl(household.tools(), &format!("verify {}", card.display())).ok();
    Some(passes)
}

/// `VS_SEED` repeats one household instead.
fn live_all(seeds: RangeInclusive<u64>) {
    if let Some(seed) = env::var("VS_SEED").ok().and_then(|seed| seed.parse().ok()) {
        live(seed);
        return;
    }

    let passes: Option<usize> = seeds.clone().map(live).sum();
    assert!(
        passes.is_none_or(|passes| passes >= seeds.count()),
        "the promise was checked only {passes:?} times"
    );
}

/// VER-1
#[test]
fn what_verify_passes_survives_any_one_device() {
    live_all(1..=8);
}

/// VER-1
#[test]
#[ignore = "takes minutes; run by `make long`"]
fn what_verify_passes_survives_in_many_households() {
    live_all(9..=100);
}
