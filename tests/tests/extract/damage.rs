//! Random damage to a shelved disk costs only the videos whose bytes it has hit.

use std::{
    fs::{self, OpenOptions},
    ops::Range,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

use nix::sys::signal::Signal;
use tempfile::TempDir;
use vs_tests::{
    Node,
    data_disks::disk_path,
    media::{Clip, numbered},
    program,
    random::Rng,
    sha256,
    storage::Video,
};

use super::support::{PARTIAL, checksums_in, extract, files_in};

const VIDEOS: u64 = 4;
const BLOCK_BYTES: u64 = 64 << 10;
/// At least what the header and the authentication tag add to a stored chunk.
const RECORD_OVERHEAD_BYTES: u64 = 128;
const JOURNAL_BLOCK_BYTES: u64 = 4 << 10;

/// The only data disk of a library whose system disk is gone.
struct ShelvedDisk {
    dir: PathBuf,
    key_file: Option<PathBuf>,
    videos: Vec<StoredVideo>,
    node: Node,
    _key_folder: TempDir,
}

struct StoredVideo {
    sha256: String,
    /// The name of the superblock and the bytes in it, for each of its chunks.
    extents: Vec<(String, Range<u64>)>,
}

#[derive(Clone, Copy, Debug)]
enum Fault {
    FlippedBit,
    LostBlock,
}

impl ShelvedDisk {
    fn new(is_encrypted: bool) -> Self {
        let key_folder = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        let key_file = is_encrypted.then(|| key_folder.path().join("vsd.key"));
        let mut setting = None;
        if let Some(file) = &key_file {
            program::run(program::bare(program::path("vsd")).arg("new-key").arg(file)).ok();
            setting = Some(format!("storage.key_file={}", file.display()));
        }
        let mut node = Node::start_with_disks(1, setting.as_deref().as_slice());

        let tools = node.tools().clone();
        let store =
            |number| Video::store(&tools, &numbered(Clip::Short, number, tools.home()), &[]);
        let stored: Vec<_> = (1..=VIDEOS).map(store).collect();
        let videos = stored.iter().map(|video| StoredVideo::locate(video, &node)).collect();

        node.stop(Signal::SIGTERM);
        node.wipe();
        Self { dir: disk_path(&node, 0), key_file, videos, node, _key_folder: key_folder }
    }

    /// Damages one file in a copy of the disk, and compares what comes out with what was hit.
    fn damage_and_extract(&self, name: &str, fault: Fault, rng: &mut Rng) {
        let round = TempDir::new_in(self.node.work_dir()).expect("a temporary folder is created");
        let [copy, out] = ["copy", "out"].map(|folder| round.path().join(folder));
        program::run(program::bare("cp").arg("-a").arg(&self.dir).arg(&copy)).ok();
        let damaged = damage(&copy.join(name), fault, rng);

        let key_file = self.key_file.iter().map(|file| file.to_str().expect("it is UTF-8"));
        let flags: Vec<_> = key_file.flat_map(|file| ["--key-file", file]).collect();
        let output = extract(&[copy], &out, &flags);
        let what = format!("{fault:?} at {damaged:?} of {name}: {output}");

        let extracted = checksums_in(&out);
        let lost: Vec<_> =
            self.videos.iter().filter(|it| !extracted.contains(&it.sha256)).collect();
        assert!(lost.iter().all(|video| video.is_hit(name, &damaged)), "{what}");
        assert_eq!(output.code, if lost.is_empty() { 0 } else { PARTIAL }, "{what}");
    }
}

impl StoredVideo {
    fn locate(video: &Video, node: &Node) -> Self {
        let mut extents = Vec::new();
        for chunk in node.tools().items(&["chunk", "ls", &video.id]) {
            let number = |key: &str| chunk[key].as_u64().expect("the chunk is stored");
            let end = number("offset") + number("bytes") + RECORD_OVERHEAD_BYTES;
            extents.push((format!("{:08}.vsb", number("superblock")), number("offset")..end));
        }
        Self { sha256: sha256(&video.path), extents }
    }

    fn is_hit(&self, file: &str, damaged: &Range<u64>) -> bool {
        let overlaps = |bytes: &Range<u64>| bytes.start < damaged.end && damaged.start < bytes.end;
        self.extents.iter().any(|(name, bytes)| name == file && overlaps(bytes))
    }
}

/// Returns the bytes that were damaged. A file begins and ends with its own structure, so half of the faults lie there.
fn damage(path: &Path, fault: Fault, rng: &mut Rng) -> Range<u64> {
    let bytes = fs::read(path).expect("the file is read");
    let used = bytes.iter().rposition(|byte| *byte != 0).map_or(1, |last| last + 1);
    let near_edge = rng.index(used.min(64));
    let at = [near_edge, used - 1 - near_edge, rng.index(used), rng.index(used)][rng.index(4)];

    let (start, written) = match fault {
        Fault::FlippedBit => (at as u64, vec![bytes[at] ^ (1 << rng.below(8))]),
        Fault::LostBlock => {
            let start = at as u64 / BLOCK_BYTES * BLOCK_BYTES;
            let length = BLOCK_BYTES.min(bytes.len() as u64 - start);
            (start, vec![0; usize::try_from(length).expect("a block is small")])
        }
    };
    let file = OpenOptions::new().write(true).open(path).expect("the file is opened");
    file.write_all_at(&written, start).expect("the file is written");
    start..start + written.len() as u64
}

/// Hits each file of a plain and of an encrypted disk with both faults, so many times.
fn damage_each_file(rounds: usize, mut rng: Rng) {
    for is_encrypted in [false, true] {
        let disk = ShelvedDisk::new(is_encrypted);
        let mut files = files_in(&disk.dir);
        files.retain(|file| file.metadata().is_ok_and(|it| it.len() > 0));
        let names = files.iter().filter_map(|file| file.file_name()?.to_str());
        let names: Vec<_> = names.filter(|name| *name != "reserve").collect();
        assert!(names.len() >= 4, "{names:?}");

        for name in names.iter().cycle().take(rounds * names.len()) {
            disk.damage_and_extract(name, Fault::FlippedBit, &mut rng);
            disk.damage_and_extract(name, Fault::LostBlock, &mut rng);
        }
    }
}

/// JRN-4, REC-4
#[test]
fn damage_costs_only_the_videos_that_it_hits() {
    damage_each_file(2, Rng::seeded(109));
}

/// REC-4
#[test]
fn a_journal_that_ends_early_never_hides_a_video() {
    let disk = ShelvedDisk::new(false);
    let mut journals = files_in(&disk.dir);
    journals.retain(|file| file.extension().is_some_and(|it| it == "vsj"));
    let length = journals[0].metadata().expect("the journal exists").len();

    // The journal and its twin lose one block after the other, through the last uploads.
    for blocks in (1..length / JOURNAL_BLOCK_BYTES).rev().take(10) {
        for journal in &journals {
            let file = OpenOptions::new().write(true).open(journal).expect("the file is opened");
            file.set_len(blocks * JOURNAL_BLOCK_BYTES).expect("the file is cut");
        }

        let out = disk.node.work_dir().join(format!("out-{blocks}"));
        let output = extract(std::slice::from_ref(&disk.dir), &out, &[]);
        let extracted = checksums_in(&out);
        let is_whole = disk.videos.iter().all(|video| extracted.contains(&video.sha256));
        assert_eq!(output.code == 0, is_whole, "with {blocks} blocks: {output}");
    }
}

#[test]
#[ignore = "takes several minutes; run by `make long`"]
fn much_damage_costs_only_the_videos_that_it_hits() {
    damage_each_file(40, Rng::new());
}
