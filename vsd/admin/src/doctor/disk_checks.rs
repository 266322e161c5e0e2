//! The checks of a node's disks. They may block.

use std::{
    fs,
    io::Write,
    path::{Path, PathBuf},
    time::{Duration, Instant},
};

use nix::sys::statvfs::statvfs;
use vs_client::cli::block_device::{Mount, disks_of};
use vs_core::unit::{duration_in_words, human_bytes};
use vsd_base::config::Config;

use super::{
    check::{Check, list_or},
    smart::smart,
};

const INODES_MIN: u64 = 1_000;
const SYNC_SAMPLES: usize = 5;
/// No more syncs begin after this time. A busy disk is then reported as slow, and not as dead.
const SYNC_SAMPLING_MAX: Duration = Duration::from_secs(2);
/// How many syncs have to fit into an election timeout. A vote takes a sync on both sides, and has
/// to fit into the shortest election timeout several times.
const SYNCS_PER_ELECTION_TIMEOUT: u32 = 8;

/// Checks the data directory and the chunk directories that exist.
pub(crate) fn run(config: &Config) -> Vec<Check> {
    let root = &config.node.data_dir;
    let dirs: Vec<_> =
        std::iter::once(root).chain(&config.storage.dirs).filter(|dir| dir.is_dir()).collect();

    let mut in_memory = Vec::new();
    let mut remote = Vec::new();
    let mut of_unknown_kind = Vec::new();
    for dir in &dirs {
        let place = |mount: &Mount| format!("{} is on {}", dir.display(), mount.kind);
        match Mount::of(dir) {
            Some(mount) if mount.is_in_memory() => in_memory.push(place(&mount)),
            Some(mount) if mount.is_on_network() => remote.push(place(&mount)),
            Some(_) => {}
            None => of_unknown_kind.push(dir.display().to_string()),
        }
    }
    let has_unknown_kind = !of_unknown_kind.is_empty();
    let unknown_kind = format!("cannot tell the file system of {}", of_unknown_kind.join(" and "));
    let has_unknown_space = dirs.iter().any(|dir| statvfs(dir.as_path()).is_err());
    let unknown_space = "cannot read the free space of every directory";

    let few_inodes = dirs.iter().filter(|dir| {
        statvfs(dir.as_path())
            .is_ok_and(|disk| disk.files() > 0 && disk.files_available() < INODES_MIN)
    });
    let few_inodes: Vec<_> =
        few_inodes.map(|dir| format!("{} is running out of inodes", dir.display())).collect();

    let spins = disks_of(root).first().and_then(|disk| {
        Some(fs::read_to_string(format!("/sys/block/{disk}/queue/rotational")).ok()?.trim() == "1")
    });
    let (sync, is_slow) = sync_check(config);
    let kind = match spins {
        Some(true) => "a hard disk or virtual disk",
        Some(false) => "an SSD",
        None => "a disk of unknown type",
    };

    let inodes = Check::new("disk-inodes", list_or(&few_inodes, "enough free inodes"))
        .fail_if(!few_inodes.is_empty(), "remove small files from that disk; see `df -i`");
    let disk_type = Check::new("disk-type", format!("the metadata is on {kind}")).warn_if(
        spins == Some(true) && is_slow,
        "put node.data_dir on an SSD, and list the hard disks in storage.dirs",
    );
    let ram_disk = list_or(&in_memory, "no directory is on a RAM disk");
    let ram_disk = Check::new("memory-file-system", ram_disk).fail_if(
        !in_memory.is_empty(),
        "its contents are lost on reboot: stop vsd, and move the directory to a disk",
    );
    let network = list_or(&remote, "all directories are local");
    let network = Check::new("network-file-system", network).warn_if(
        !remote.is_empty(),
        "the file server may lose synced data or be shared by nodes: run vsd on the machine with \
         the disks",
    );

    vec![
        space(config, &dirs).unknown_if(has_unknown_space, unknown_space),
        inodes.unknown_if(has_unknown_space, unknown_space),
        disk_type.unknown_if(spins.is_none(), format!("the metadata is on {kind}")),
        sync.warn_if(
            is_slow,
            "elections may time out: move node.data_dir to a faster or dedicated disk",
        ),
        smart(&dirs),
        ram_disk.unknown_if(has_unknown_kind, &unknown_kind),
        network.unknown_if(has_unknown_kind, &unknown_kind),
    ]
}

/// The check of how long a sync in the data directory takes, and whether that is too slow.
fn sync_check(config: &Config) -> (Check, bool) {
    let root = &config.node.data_dir;
    match time_sync(root) {
        Ok(took) => {
            let detail = format!("syncing the metadata disk takes {}", duration_in_words(took));
            let is_slow = took > config.metadata.election_timeout.0 / SYNCS_PER_ELECTION_TIMEOUT;
            (Check::new("disk-sync", detail), is_slow)
        }
        Err(error) => {
            let detail = format!("cannot write to {}: {error}", root.display());
            let check = Check::new("disk-sync", detail);
            (check.fail_if(true, "free some space, or see `dmesg`"), false)
        }
    }
}

/// Judges the fullest of the disks.
fn space(config: &Config, dirs: &[&PathBuf]) -> Check {
    let usage = |dir: &&PathBuf| {
        let disk = statvfs(dir.as_path()).ok()?;
        let used = disk.blocks().saturating_sub(disk.blocks_free());
        let percent = (used * 100).checked_div(used + disk.blocks_available())?;
        Some((
            percent,
            format!(
                "{} is {percent} % full, {} free",
                dir.display(),
                human_bytes(disk.blocks_available() * disk.fragment_size())
            ),
        ))
    };

    let (percent, fullest) = dirs.iter().filter_map(usage).max().unwrap_or_default();
    let remedy = "add a disk or a node, or empty the trash: `vsctl df`";
    Check::new("disk-space", fullest)
        .fail_if(percent >= u64::from(config.storage.full_percent), remedy)
        .warn_if(percent >= u64::from(config.storage.warn_percent), remedy)
}

/// The median time of a few small writes with a sync each.
fn time_sync(dir: &Path) -> std::io::Result<Duration> {
    let path = dir.join("doctor.tmp");
    let mut file = fs::File::create(&path)?;
    fs::remove_file(path)?;

    let mut times = Vec::new();
    while times.len() < SYNC_SAMPLES && times.iter().sum::<Duration>() < SYNC_SAMPLING_MAX {
        let began = Instant::now();
        file.write_all(&[1; 4096]).and_then(|()| file.sync_data())?;
        times.push(began.elapsed());
    }
    times.sort_unstable();
    Ok(times[times.len() / 2])
}
