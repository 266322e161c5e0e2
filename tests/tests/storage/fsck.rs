//! `vsd fsck` and `vsd inspect` on data directories of a real node: what they find and fix, and
//! that checking changes nothing.

use std::{
    collections::BTreeMap,
    fs::{self, OpenOptions},
    io::Write,
    os::unix::fs::{FileExt, MetadataExt},
    path::{Path, PathBuf},
};

use nix::sys::{signal::Signal, stat::Mode};
use serde_json::Value;
use vs_tests::{
    Node, Output,
    media::{Clip, numbered},
    program::{self, bare, is_safe_text, keys, run, vsd},
    sha256,
};

const RECORD_HEADER: u64 = 128;
/// Offset of a superblock's first record.
const FIRST_RECORD: u64 = 8192;

fn fsck(node: &Node, flags: &[&str]) -> Output {
    vsd(&[&["fsck"], flags].concat(), &node.data_dir())
}

/// Every path in a folder with its content and modification time.
fn snapshot(folder: &Path) -> BTreeMap<PathBuf, (Option<String>, i64, i64)> {
    let mut entries = BTreeMap::new();
    let mut folders = vec![folder.to_owned()];
    while let Some(path) = folders.pop() {
        let metadata = path.symlink_metadata().expect("the file exists");
        if metadata.is_dir() {
            folders.extend(
                fs::read_dir(&path)
                    .expect("the folder is readable")
                    .map(|entry| entry.expect("the entry is readable").path()),
            );
        }
        let content = metadata.is_file().then(|| sha256(&path));
        entries.insert(path, (content, metadata.mtime(), metadata.mtime_nsec()));
    }
    entries
}

fn superblock(node: &Node, number: u32) -> PathBuf {
    node.data_dir().join("chunks").join(format!("{number:08}.vsb"))
}

fn flip_bit_at(path: &Path, offset: u64) {
    let file = OpenOptions::new().read(true).write(true).open(path).expect("the file exists");
    let mut byte = [0];
    file.read_exact_at(&mut byte, offset).expect("the offset is within the file");
    file.write_all_at(&[byte[0] ^ 4], offset).expect("the file is written");
}

/// The records of a superblock, as `vsd inspect` lists them.
fn records(node: &Node, number: u32) -> Vec<Value> {
    let output = vsd(&["inspect", "superblock", &number.to_string(), "--json"], &node.data_dir())
        .ok()
        .json();
    output["records"].as_array().expect("records are a list").clone()
}

fn findings(output: &Output, severity: &str) -> Vec<Value> {
    let all = output.json()["findings"].as_array().expect("findings are a list").clone();
    all.into_iter().filter(|finding| finding["severity"] == severity).collect()
}

fn kinds(output: &Output, severity: &str) -> Vec<String> {
    findings(output, severity)
        .iter()
        .map(|finding| finding["kind"].as_str().expect("the kind is text").to_owned())
        .collect()
}

/// A stopped node with one video.
fn stopped() -> (Node, String) {
    let mut node = Node::start(&[]);
    let video = node.tools().upload(
        &numbered(Clip::Standard, 1, &node.work_dir()),
        &["--title", "Only\u{1b}[31m Copy"],
    );
    assert_eq!(node.stop(Signal::SIGTERM), 143);
    (node, video.id)
}

#[test]
fn a_stopped_node_is_clean_and_checking_changes_nothing() {
    let (mut node, video) = stopped();
    let before = snapshot(&node.data_dir());
    let output = fsck(&node, &[]).ok();
    assert!(output.out().contains("clean") && output.out().contains("d1"), "{output}");
    let deep = fsck(&node, &["--deep", "--json"]).ok();
    let report = deep.json();
    assert_eq!(keys(&report), ["data_dir", "deep", "fix", "clean", "dirs", "metadata", "findings"]);
    assert!(
        report["clean"] == true && report["findings"].as_array().is_some_and(Vec::is_empty),
        "{deep}"
    );
    let dir = &report["dirs"][0];
    let metadata = &report["metadata"];
    assert_eq!(dir["chunks"], metadata["chunks_named"], "{deep}");
    assert!(dir["sealed"] == 1 && metadata["records"].as_u64() > Some(0), "{deep}");
    let listed = records(&node, 1);
    assert_eq!(dir["chunks"].as_u64(), Some(listed.len() as u64));
    let hash = listed[0]["hash"].as_str().expect("the hash is text");
    vsd(&["inspect", "chunk", &hash[..8]], &node.data_dir()).ok();
    assert_eq!(snapshot(&node.data_dir()), before, "nothing has changed");

    let fixed = fsck(&node, &["--deep", "--fix", "--json"]).ok();
    assert_eq!(kinds(&fixed, "mended"), Vec::<String>::new(), "there is nothing to fix");

    node.restart();
    let refused = fsck(&node, &["--fix"]);
    refused.fails(6, "VS-E0601");
    let pid = node.pid().to_string();
    assert!(
        refused.err.contains(&format!("process {pid}"))
            && refused.err.contains(&format!("kill {pid}")),
        "{refused}"
    );
    fsck(&node, &[]).fails(6, "VS-E0601");
    assert_eq!(records(&node, 1).len(), listed.len(), "inspect works while the node runs");
    assert_eq!(node.tools().show(&video)["id"], video.as_str());
}

#[test]
fn a_damaged_payload_is_found_by_a_deep_check_and_reported_with_its_video() {
    let (node, video) = stopped();
    let bad = records(&node, 1)[2].clone();
    let hash = bad["hash"].as_str().expect("the hash is text");
    let offset = bad["offset"].as_u64().expect("the offset is a number");
    flip_bit_at(&superblock(&node, 1), offset + RECORD_HEADER + 1000);
    fsck(&node, &[]).ok();

    let output = fsck(&node, &["--deep"]);
    assert_eq!(output.code, 1, "{output}");
    for part in
        [hash, "superblock 1:", &format!(" at {offset},"), &video[..8], "1 finding needs attention"]
    {
        assert!(output.out().contains(part), "{part}: {output}");
    }
    assert!(is_safe_text(&output.out()), "{output}");
    assert!(output.err.starts_with("hint: ") && output.err.contains("vsctl upload"), "{output}");
    let fixed = fsck(&node, &["--deep", "--fix", "--json"]);
    assert_eq!(
        (fixed.code, kinds(&fixed, "attention")),
        (1, vec!["quarantined".to_owned()]),
        "{fixed}"
    );
    let finding = &findings(&fixed, "attention")[0];
    assert_eq!(
        (&finding["hash"], &finding["superblock"], &finding["offset"]),
        (&bad["hash"], &1.into(), &offset.into())
    );

    assert_eq!(records(&node, 1)[2]["state"], "bad_payload");
    let chunk =
        vsd(&["inspect", "chunk", hash, "--asset", "1", "--json"], &node.data_dir()).ok().json();
    let item = &chunk["items"][0];
    assert_eq!(
        (&item["live"], &item["crc32c"], &item["offset"]),
        (&true.into(), &"bad".into(), &offset.into())
    );
    let text = vsd(&["inspect", "chunk", &hash[..10]], &node.data_dir()).ok();
    assert!(text.out().contains("live") && text.out().contains("bad"), "{text}");

    // a damaged header is found without a deep check
    flip_bit_at(&superblock(&node, 1), FIRST_RECORD + 20);
    let plain = fsck(&node, &["--json"]);
    assert_eq!(
        (plain.code, kinds(&plain, "attention")),
        (1, vec!["quarantined".to_owned()]),
        "{plain}"
    );
}

#[test]
fn traces_of_a_crash_are_normal_and_damage_is_fixed_where_possible() {
    let mut node = Node::start(&[]);
    let file = numbered(Clip::Standard, 1, &node.work_dir());
    let video = node.tools().upload(&file, &[]).id;
    node.kill();
    let path = superblock(&node, 1);
    OpenOptions::new()
        .append(true)
        .open(&path)
        .and_then(|mut file| file.write_all(&[7; 6000]))
        .expect("the file is extended");
    let before = snapshot(&node.data_dir());
    for flags in [&["--json"][..], &["--json", "--deep"]] {
        let output = fsck(&node, flags).ok();
        assert_eq!(kinds(&output, "note"), ["unsealed", "torn_tail"], "{output}");
    }
    assert_eq!(snapshot(&node.data_dir()), before);
    let fixed = fsck(&node, &["--fix"]).ok();
    assert!(fixed.out().contains("fixed") && fixed.out().contains("sealed"), "{fixed}");
    let clean = fsck(&node, &["--deep", "--json"]).ok();
    assert_eq!(clean.json()["findings"], Value::Array(vec![]), "{clean}");

    // damage at the end of the footer and in its entries
    for before_end in [10, 4000] {
        // the fix makes the file longer
        let bytes = fs::metadata(&path).expect("the file exists").len();
        flip_bit_at(&path, bytes - before_end);
        let output = fsck(&node, &["--json"]);
        assert_eq!(
            (output.code, kinds(&output, "attention")),
            (1, vec!["footer_damaged".to_owned()]),
            "{output}"
        );
        assert!(fsck(&node, &[]).exits(1).err.contains("vsd fsck --fix"));
        let fixed = fsck(&node, &["--fix", "--json"]).ok();
        assert_eq!(kinds(&fixed, "mended"), ["footer_damaged"], "{fixed}");
        assert_eq!(
            fsck(&node, &["--deep", "--json"]).ok().json()["findings"],
            Value::Array(vec![])
        );
    }
    flip_bit_at(&path, 30);
    let fixed = fsck(&node, &["--fix", "--json"]).ok();
    assert_eq!(kinds(&fixed, "mended"), ["header_copy"], "{fixed}");
    fsck(&node, &["--deep"]).ok();

    node.restart();
    assert_eq!(node.tools().download(&video, &node.work_dir().join("copy.mp4")), sha256(&file));
}

#[test]
fn missing_chunks_and_metadata_are_found() {
    let (node, video) = stopped();
    let chunks = records(&node, 1).len();
    fs::rename(superblock(&node, 1), node.work_dir().join("aside")).expect("the file is renamed");
    let output = fsck(&node, &["--json"]);
    assert_eq!((output.code, kinds(&output, "attention").len()), (1, chunks), "{output}");
    let missing = &findings(&output, "attention")[0];
    assert!(
        missing["kind"] == "chunk_missing"
            && missing["needed_by"][0].as_str().is_some_and(|by| by.contains(&video[..8])),
        "{output}"
    );
    fs::rename(node.work_dir().join("aside"), superblock(&node, 1)).expect("the file is renamed");
    fsck(&node, &[]).ok();

    let state = node.data_dir().join("meta/state/g1");
    let tables = fs::read_dir(&state)
        .expect("the folder is readable")
        .map(|entry| entry.expect("the entry is readable").path());
    let table = tables
        .filter(|path| path.extension().is_some_and(|ending| ending == "sst"))
        .max()
        .expect("there is a table");
    flip_bit_at(&table, 300);
    let output = fsck(&node, &["--json"]);
    assert!(
        output.code == 1 && kinds(&output, "attention").contains(&"metadata".to_owned()),
        "{output}"
    );
    fs::remove_dir_all(node.data_dir().join("meta/raft")).expect("the folder is removed");
    let output = fsck(&node, &["--json"]);
    assert!(
        output.code == 1 && kinds(&output, "attention").contains(&"metadata".to_owned()),
        "{output}"
    );
    assert!(!node.data_dir().join("meta/raft").exists(), "it is not created again");
}

#[test]
fn invalid_superblocks_are_clear_errors() {
    let (node, _) = stopped();
    let good = superblock(&node, 1);
    let folder = node.work_dir();
    let make = |name: &str, bytes: &[u8]| {
        fs::write(folder.join(name), bytes).expect("the file is written");
        folder.join(name)
    };
    let header = fs::read(&good).expect("the file is readable")[..8192].to_vec();
    let random_bytes: Vec<u8> =
        (0..100_000u32).flat_map(|n| n.wrapping_mul(2_654_435_761).to_le_bytes()).collect();
    let sparse = make("00000001.vsb", &header);
    OpenOptions::new()
        .write(true)
        .open(&sparse)
        .and_then(|file| file.set_len(1 << 40))
        .expect("the file is extended");
    let pipe = folder.join("00000009.vsb");
    nix::unistd::mkfifo(&pipe, Mode::S_IRUSR).expect("the pipe is created");
    let folder_as_file = folder.join("00000008.vsb");
    fs::create_dir(&folder_as_file).expect("the folder is created");
    let cases = [
        (make("empty.vsb", b""), 8, "VS-E0801"),
        (make("zeros.vsb", &[0; 100_000]), 8, "VS-E0801"),
        (make("noise.vsb", &random_bytes), 8, "VS-E0801"),
        (make("short.vsb", b"VSSUPERB"), 8, "VS-E0801"),
        (folder_as_file, 1, "VS-E0103"),
        (pipe, 1, "VS-E0103"),
        (folder.join("none.vsb"), 5, "VS-E0501"),
    ];
    for (path, exit, code) in &cases {
        let output = run(bare(program::path("vsd")).args(["inspect", "superblock"]).arg(path));
        output.fails(*exit, code);
        assert!(output.out().is_empty(), "{output}");
    }
    let report = run(bare(program::path("vsd")).args(["inspect", "superblock"]).arg(&sparse)).ok();
    assert!(report.out().contains("1.0 TiB") && report.out().contains("0 records"), "{report}");
    let truncated = make("cut.vsb", &fs::read(&good).expect("the file is readable")[..200_000]);
    let output =
        run(bare(program::path("vsd")).args(["inspect", "superblock", "--json"]).arg(&truncated))
            .ok()
            .json();
    assert_eq!(output["footer"]["state"], "missing");

    let dir = node.data_dir();
    vsd(&["inspect", "superblock", "4711"], &dir).fails(5, "VS-E0501");
    vsd(&["inspect", "chunk", "00000000"], &dir).fails(5, "VS-E0501");
    for bad in ["1234567", "xyzxyzxyz", &"0".repeat(65)] {
        vsd(&["inspect", "chunk", bad], &dir).fails(2, "VS-E0201");
    }
    vsd(&["fsck"], &folder.join("nobody")).fails(3, "VS-E0302");
    vsd(&["fsck"], &folder).fails(3, "VS-E0302");

    // the same in a data directory: each is reported, the others are checked, and none is removed
    fs::create_dir(superblock(&node, 8)).expect("the folder is created");
    fs::copy(folder.join("noise.vsb"), superblock(&node, 9)).expect("the file is copied");
    fs::copy(&good, superblock(&node, 10)).expect("the file is copied");
    let output = fsck(&node, &["--json", "--deep"]);
    assert_eq!(output.code, 1, "{output}");
    assert_eq!(
        kinds(&output, "attention"),
        ["cut_off", "unreadable", "header_lost", "other_number"],
        "{output}"
    );
    let fixed = fsck(&node, &["--json", "--fix"]);
    assert_eq!(fixed.code, 1, "{fixed}");
    assert!([8, 9, 10].iter().all(|number| superblock(&node, *number).exists()));
}

#[test]
fn a_pipe_that_is_closed_early_is_no_error() {
    let (node, _) = stopped();
    let line = format!(
        "{{ '{}' inspect superblock '{}'; echo ended with $? >&2; }} | head -n 1",
        program::path("vsd").display(),
        superblock(&node, 1).display()
    );
    let output = run(bare("sh").args(["-c", &line])).ok();
    assert!(
        output.out().starts_with("superblock") && output.out().lines().count() == 1,
        "{output}"
    );
    assert_eq!(output.err, "ended with 0\n", "{output}");
}
