//! What befalls the system disk of a stopped node, and an owner who then follows its hints.
//!
//! The folder `chunks` in the data directory stands for a data disk that is mounted there.

use std::{
    ffi::OsStr,
    fs::{self, OpenOptions},
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
};

use tempfile::TempDir;

use super::node::{Node, files_below};
use crate::{
    program::{self, Output},
    random::Rng,
};

const DATA_DISK: &str = "chunks";

/// A copy of a node's data directory.
#[derive(Debug)]
pub struct Image(TempDir);

impl Image {
    #[must_use]
    pub fn take(node: &Node) -> Self {
        let folder = TempDir::with_prefix("vs-test-").expect("a temporary folder is created");
        copy(&entries(&node.data_dir()), folder.path());
        Self(folder)
    }

    /// Puts the system disk back as it was, and leaves the data disk as it is.
    pub fn restore_system_disk(&self, node: &Node) {
        wipe(node);
        copy(&system_entries(self.0.path()), &node.data_dir());
    }

    /// Puts both disks back, as a snapshot of a virtual machine does.
    pub fn restore_machine(&self, node: &Node) {
        self.restore_system_disk(node);
        fs::remove_dir_all(node.data_dir().join(DATA_DISK)).expect("the folder is removed");
        copy(&[self.0.path().join(DATA_DISK)], &node.data_dir());
    }
}

/// Deletes all of the data directory but the chunks.
pub fn wipe(node: &Node) {
    program::run(program::bare("rm").arg("-rf").args(system_entries(&node.data_dir()))).ok();
}

/// Lists the files below the data directory that have content, in order.
#[must_use]
pub fn files_of(node: &Node) -> Vec<PathBuf> {
    let mut files = files_below(&node.data_dir());
    files.retain(|file| file.metadata().is_ok_and(|it| it.len() > 0) && !file.ends_with("reserve"));
    files.sort();
    files
}

/// Flips one bit of a file. Padding is avoided, since damage there would show nothing.
pub fn flip_any_bit(path: &Path, rng: &mut Rng) {
    let bytes = fs::read(path).expect("the file is read");
    let drawn = rng.index(bytes.len());
    let at = (0..=drawn).rfind(|at| bytes[*at] != 0).unwrap_or(drawn);
    let bit = rng.below(8);
    eprintln!("  flipping bit {bit} of byte {at} in {}", path.display());

    let file = OpenOptions::new().write(true).open(path).expect("the file is opened");
    file.write_all_at(&[bytes[at] ^ (1 << bit)], at as u64).expect("the file is written");
}

/// Returns the first command of `vsd` in the last hint of a text.
#[must_use]
#[track_caller]
pub fn hinted_command(printed: &str) -> &str {
    let (_, hint) =
        printed.rsplit_once("hint: ").unwrap_or_else(|| panic!("no hint in: {printed}"));
    let command = hint.split('`').skip(1).step_by(2).find(|command| command.starts_with("vsd "));
    command.unwrap_or_else(|| panic!("the hint names no command of vsd: {printed}"))
}

/// Types the command that a node has named when it failed, and confirms it.
pub fn follow_hint(node: &Node, printed: &str) -> Output {
    let command = hinted_command(printed);
    let yes = if command.starts_with("vsd recover") { " --yes" } else { "" };
    let output = node.shell(&format!("{command}{yes}"));
    eprintln!("  {output}");
    output
}

/// Starts a node. If it refuses, the one command that it names has to help. Returns what that
/// command has printed, if there was one.
pub fn start_by_hint(node: &mut Node) -> Option<Output> {
    let refusal = node.try_restart().err()?;
    let output = follow_hint(node, &refusal).ok().into_inner();
    node.restart();
    Some(output)
}

fn entries(dir: &Path) -> Vec<PathBuf> {
    fs::read_dir(dir).expect("the folder is read").flatten().map(|entry| entry.path()).collect()
}

fn system_entries(dir: &Path) -> Vec<PathBuf> {
    entries(dir)
        .into_iter()
        .filter(|path| path.file_name() != Some(OsStr::new(DATA_DISK)))
        .collect()
}

fn copy(from: &[PathBuf], to: &Path) {
    program::run(program::bare("cp").arg("-a").args(from).arg(to)).ok();
}
