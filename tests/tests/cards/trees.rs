//! Random trees come back from the library, its backup, an export and its bare disks, and no damage passes `verify`.

use std::{ffi::OsStr, fs, os::unix::ffi::OsStrExt, path::Path};

use nix::sys::signal::Signal;
use vs_tests::{
    Node, Tools,
    data_disks::flip_bit_on_disk,
    files_below,
    line::{must, text, vsctl},
    random::Rng,
    repo,
};

use super::layouts::{assert_same_tree, set_date, write_file};
use crate::extract::support::extract;

const FOLDERS: [&str; 6] =
    ["", "Day 1", "Day 1/Proxy", "Übung/深い", ".hidden", "PRIVATE/M4ROOT/CLIP"];
const STEMS: [&[u8]; 6] = [b"a", b"C0001", b"C0001M01", b"it's $(b) -x", b"caf\xe9", &[b'n'; 200]];
const EXTENSIONS: [&str; 8] = [".mp4", ".mp4", ".xml", ".srt", ".THM", ".bin", "", ".mp4.part"];
/// Around the sizes of a block of tar and of a chunk.
const SIZES: [usize; 6] = [0, 1, 511, 512, 70_000, 5 << 20];

fn write_random_tree(root: &Path, rng: &mut Rng) {
    write_file(&root.join("first.mp4"), "first");
    fs::create_dir(root.join("empty")).expect("it is created");

    for _ in 0..24 {
        let extension = EXTENSIONS[rng.index(EXTENSIONS.len())];
        let name = [STEMS[rng.index(STEMS.len())], extension.as_bytes()].concat();
        let path = root.join(FOLDERS[rng.index(FOLDERS.len())]).join(OsStr::from_bytes(&name));

        // Few seeds make equal files under several names.
        write_file(&path, &rng.below(8).to_string());
        if [".bin", ""].contains(&extension) {
            let noise = (0..SIZES[rng.index(SIZES.len())])
                .map(|at| if at < 8 { 1 } else { rng.next_u64().to_le_bytes()[7] });
            fs::write(&path, Vec::from_iter(noise)).expect("it is written");
            set_date(&path, 1_000_000_000 + rng.below(1 << 28));
        }
    }
}

/// Runs a command that fills a new library, and asserts that this returns the tree.
fn assert_comes_back(tools: &Tools, line: &str) {
    let other = Node::start(&[]);
    let tools = &tools.at(other.addr());

    must(tools, line);
    must(tools, "download --folder Tree --to returned --as-uploaded");
    assert_same_tree(tools, "tree", "returned");
    must(tools, "verify tree --copies 1");
    tools.shell("rm -r returned").ok();
}

#[test]
fn a_random_tree_comes_back_from_everywhere() {
    let mut node = Node::start(&[]);
    let tools = &node.tools().clone();
    write_random_tree(&tools.home().join("tree"), &mut Rng::new());

    must(tools, "upload -r tree --all-files --folder Tree");
    must(tools, "download --folder Tree --to out --as-uploaded");
    assert_same_tree(tools, "tree", "out");

    must(tools, "backup create saved");
    must(tools, "export exported");
    node.stop(Signal::SIGTERM);
    extract(&[node.data_dir().join("chunks")], &tools.home().join("extracted"), &[]).ok();

    assert_comes_back(tools, "backup restore saved");
    assert_comes_back(tools, "upload -r exported");
    assert_comes_back(tools, "upload -r extracted");
}

#[test]
fn a_tree_comes_back_from_the_backup_and_the_export_of_an_earlier_build() {
    let node = Node::start(&[]);
    let tools = node.tools();
    let archive = repo::root().join("tests/fixtures/kept-files-v26.tar.gz");
    tools.shell(&format!("tar -xzf {}", archive.display())).ok();

    must(tools, "backup verify backup");
    must(tools, "backup extract backup --to unpacked --as-uploaded");
    assert_same_tree(tools, "tree", "unpacked/Tree");
    assert_comes_back(tools, "backup restore backup");
    assert_comes_back(tools, "upload -r export");
}

#[test]
fn no_damage_passes_verify() {
    let node = Node::start_with_disks(2, &["storage.copies=2"]);
    let rng = &mut Rng::new();
    let tools = node.tools();
    write_random_tree(&tools.home().join("tree"), rng);
    must(tools, "upload -r tree --all-files");
    let verified = vsctl(tools, "verify tree -o json").ok();
    verified.says(&["are intact, on 2 disks"]);

    let mut files = files_below(&tools.home().join("tree"));
    files.retain(|file| file.metadata().is_ok_and(|file| file.len() > 0));
    for _ in 0..5 {
        let file = &files[rng.index(files.len())];
        let whole = fs::read(file).expect("it is read");
        let mut damaged = whole.clone();
        damaged[rng.index(whole.len())] ^= 0x80;

        fs::write(file, damaged).expect("it is written");
        vsctl(tools, "verify tree").exits(9);
        fs::write(file, whole).expect("it is written");
    }

    // Each chunk of one holder loses one of its two copies.
    let rows = verified.json();
    let rows = rows["items"].as_array().expect("it has rows");
    let mut chunks = tools.items(&["chunk", "ls", text(&rows[rng.index(rows.len())]["stored_in"])]);
    chunks.dedup_by_key(|chunk| chunk["hash"].clone());
    chunks.iter().for_each(|chunk| flip_bit_on_disk(tools, chunk));
    vsctl(tools, "verify tree").exits(9).says(&["on 1 disk", "found a damaged copy of"]);
}
