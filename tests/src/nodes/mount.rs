//! File systems of limited size, where the machine allows mounting.

use std::{
    fs,
    os::unix::fs::FileExt,
    path::{Path, PathBuf},
    process::Command,
};

use nix::sys::statvfs::statvfs;

use crate::{program, skip};

/// The smallest block of ext4.
const BLOCK_BYTES: usize = 1_024;

/// A mounted file system; unmounted when dropped.
#[derive(Debug)]
pub struct Mount(PathBuf);

impl Mount {
    /// Mounts a tmpfs of this size; `None` where mounting is not allowed.
    #[must_use]
    pub fn new(at: &Path, size: &str) -> Option<Self> {
        let mut command = program::bare("mount");
        let output = program::run(
            command.args(["-t", "tmpfs", "-o", &format!("size={size}"), "tmpfs"]).arg(at),
        );
        if output.code != 0 {
            skip(&format!("mounting is not allowed ({})", output.err.trim()));
            return None;
        }
        Some(Self(at.to_owned()))
    }

    /// Mounts a new btrfs in a file beside the folder; `None` without `mkfs.btrfs` or where
    /// mounting is not allowed.
    #[must_use]
    pub fn btrfs(at: &Path, size: &str) -> Option<Self> {
        Self::on_loop_device(at, size, "btrfs")
    }

    /// Makes a file system of this kind in the file `AT.img`, and mounts it. `None` without the rights.
    #[must_use]
    pub fn on_loop_device(at: &Path, size: &str, kind: &str) -> Option<Self> {
        let script =
            r#"truncate -s "$1" "$0.img" && "mkfs.$2" -q "$0.img" && mount -o loop "$0.img" "$0""#;
        let output =
            program::run(program::bare("sh").args(["-c", script]).arg(at).args([size, kind]));
        if output.code != 0 {
            skip(&format!("{kind} cannot be mounted ({})", output.err.trim()));
            return None;
        }
        Some(Self(at.to_owned()))
    }

    /// Mounts a small ext4 at a new folder, as a USB disk or a card would be. `None` without the rights.
    #[must_use]
    pub fn disk(at: &Path) -> Option<Self> {
        fs::create_dir(at).expect("the folder is created");
        Self::on_loop_device(at, "64M", "ext4")
    }

    /// Takes a [disk](Self::disk) away, and leaves its empty mount point.
    pub fn unplug(&self) {
        program::run(program::bare("umount").arg(&self.0)).ok();
    }

    pub fn plug_in(&self) {
        let script = r#"mount -o loop "$0.img" "$0""#;
        program::run(program::bare("sh").args(["-c", script]).arg(&self.0)).ok();
    }

    /// Flips a bit of a file on a [disk](Self::disk) behind the kernel's back, so that the page cache keeps the earlier bytes.
    /// The file must be longer than 1 KiB. Copies of it on that disk are damaged too.
    pub fn flip_bit_below_cache(&self, file: &Path) {
        program::run(program::bare("sync").arg("--file-system").arg(&self.0)).ok();
        let bytes = fs::read(file).expect("the file is read");
        let block_of_file =
            &bytes[(bytes.len() - 1) / BLOCK_BYTES * BLOCK_BYTES - BLOCK_BYTES..][..BLOCK_BYTES];

        let image_path = self.0.with_added_extension("img");
        let image = fs::read(&image_path).expect("the image is read");
        let blocks = (0..).step_by(BLOCK_BYTES).zip(image.chunks(BLOCK_BYTES));
        let image_file =
            fs::File::options().write(true).open(image_path).expect("the image is opened");
        for (offset, _) in blocks.filter(|(_, block)| *block == block_of_file) {
            image_file.write_all_at(&[block_of_file[0] ^ 1], offset).expect("the image is written");
        }
        assert!(
            fs::read(file).expect("the file is read") == bytes,
            "the page cache hides the damage"
        );
    }

    /// Mounts a pool of one branch at a new folder. `None` without mergerfs or FUSE.
    #[must_use]
    pub fn mergerfs(at: &Path, branch: &Path) -> Option<Self> {
        let script = r#"mergerfs -o minfreespace=1M "$1" "$0""#;
        Self::by_fuse(at, program::bare("sh").args(["-c", script]).arg(at).arg(branch))
    }

    /// Creates a folder, and runs a command that mounts it and returns. `None` if that fails.
    #[must_use]
    pub fn by_fuse(at: &Path, command: &mut Command) -> Option<Self> {
        fs::create_dir(at).expect("the folder is created");
        let output = program::run(command);
        if output.code != 0 {
            skip(&format!("mounting is not allowed ({})", output.err.trim()));
            return None;
        }
        Some(Self(at.to_owned()))
    }

    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0
    }

    /// Used bytes and all bytes.
    #[must_use]
    pub fn space(&self) -> (u64, u64) {
        let disk = statvfs(&self.0).expect("the file system is mounted");
        let bytes = |blocks: u64| blocks * disk.fragment_size();
        (bytes(disk.blocks() - disk.blocks_free()), bytes(disk.blocks()))
    }

    /// Drops all that has not reached the [loop device](Self::on_loop_device), as a power cut does.
    /// No process may use the file system.
    pub fn cut_power(&self) {
        let script = r#"cp --sparse=always "$0.img" "$0.cut" && umount "$0" &&
            mv "$0.cut" "$0.img" && mount -o loop "$0.img" "$0""#;
        program::run(program::bare("sh").args(["-c", script]).arg(&self.0)).ok();
    }

    /// Remounts with this option: `ro` or `rw`.
    pub fn remount(&self, option: &str) {
        let mut command = program::bare("mount");
        program::run(command.args(["-o", &format!("remount,{option}")]).arg(&self.0)).ok();
    }
}

impl Drop for Mount {
    fn drop(&mut self) {
        let _ = program::run(program::bare("umount").arg("-l").arg(&self.0));
    }
}
