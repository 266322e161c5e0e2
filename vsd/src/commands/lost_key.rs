//! `vsd lost-key`: lets a node go on after a key for encryption at rest was lost. To the cluster
//! that is a replaced disk.
//!
//! Invariant: nothing is deleted, since the key may turn up and other nodes may have no copy.

use std::{
    fs::{self, File},
    io,
    path::Path,
};

use clap::Args;
use vs_client::cli::complete_hint;
use vs_core::{
    error::{ErrorCode, Failure},
    text::shell_quote_path,
};
use vsd_base::{files::create_dir_synced, system::print};
use vsd_cluster::join::data_dir;
use vsd_core_engine::storage::{InspectError, cipher::KeyRing, open_by_number, superblock_numbers};
use vsd_library::upload::spool::Spool;
use vsd_store::storage::{
    disk::RealDisk,
    identity::{IDENTITY, IS_NEW, SET_ASIDE},
    key_file::{key_file, read_keys},
};

use super::{
    config_flags::ConfigFlags,
    file_owner::FileOwner,
    new_key::add_key,
    stopped_node::{ChunkDir, chunk_dirs, lock_dir},
};

#[derive(Debug, Args)]
pub(crate) struct LostKeyArgs {
    /// Only show what would be set aside
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    flags: ConfigFlags,
}

/// Sets aside the chunks and spooled uploads whose key is missing, and prints what to do next.
pub(crate) fn main(args: &LostKeyArgs) -> Result<(), Failure> {
    let config = args.flags.load()?;
    let _owner = FileOwner::of_data_dir(&config);
    let data = data_dir::open_stopped(
        &config.node.data_dir,
        &format!("vsd lost-key, process {}", std::process::id()),
    )?;

    // Under systemd the key comes as a credential, which this command does not get. All keys would
    // look lost.
    let file = key_file(&config.storage).ok_or_else(|| {
        Failure::new(
            ErrorCode::Config,
            "cannot tell which keys are lost: no key file is configured",
        )
        .hint("add `--set storage.key_file=FILE`, with the file that the node uses or will use")
    })?;
    let keys = if file.exists() {
        read_keys(&file).map_err(|failure| unreadable(failure, &file))?.1
    } else {
        KeyRing::default()
    };

    // The key comes first: if its path is mistyped or its disk is not mounted, nothing is moved.
    let mut report = match (file.exists(), args.dry_run) {
        (true, _) => String::new(),
        (false, true) => format!("plan: create a new key in {}\n", file.display()),
        (false, false) => add_key(&file)?,
    };

    let mut set_aside_folders = Vec::new();
    for dir in chunk_dirs(&config)?.dirs {
        let _lock = lock_dir(&dir)?;
        let failed = |error| {
            Failure::new(ErrorCode::DataDir, format!("cannot use {}", dir.path.display()))
                .because(error)
        };
        if !needs_lost_key(&dir, &keys).map_err(failed)? {
            continue;
        }

        let aside = dir.path.join(SET_ASIDE).join(dir.id.to_string());
        if args.dry_run {
            report += &format!("plan: move the chunks of {} to {}\n", dir.id, aside.display());
        } else {
            set_aside(&dir.path, &aside).map_err(failed)?;
            report += &format!("✓ moved the chunks of {} to {}\n", dir.id, aside.display());
            set_aside_folders.push(shell_quote_path(&aside));
        }
    }

    if args.dry_run {
        return print(if report.is_empty() {
            "no directory needs a missing key\n"
        } else {
            &report
        });
    }

    let spool = data.spool();
    Spool::new(spool.clone(), keys)
        .set_aside_unreadable(&config.node.data_dir.join(SET_ASIDE))
        .map_err(|error| {
            Failure::new(ErrorCode::DataDir, format!("cannot use {}", spool.display()))
                .because(error)
        })?;
    if report.is_empty() {
        return print("no directory needs a missing key\n");
    }
    print(&(report + &next_steps(&set_aside_folders)))
}

/// The steps that the operator has to take next. The order matters: while the node is stopped, the
/// cluster still counts its chunks as there.
fn next_steps(set_aside_folders: &[String]) -> String {
    let mut steps = format!("  1. start the node: {}\n", complete_hint("vsd serve"));
    if set_aside_folders.is_empty() {
        return steps;
    }

    steps += "  2. wait until `vsctl repair status` shows nothing degraded or missing; if no other node has a \
              video, restore it from a backup\n";
    steps += &format!(
        "  3. only after `vsctl doctor` reports no failed checks: rm -r {}\n",
        set_aside_folders.join(" ")
    );
    steps += "  if you find the key before then: put its line at the top of the key file, move \
              the folder elsewhere, and add it to storage.dirs\n";
    steps
}

/// Adds the hint for a key file that cannot be read. A file that is there may still hold a key.
fn unreadable(failure: Failure, file: &Path) -> Failure {
    let file = shell_quote_path(file);
    failure.hint(format!(
        "if none of its keys can be recovered: `mv {file} {file}.damaged`, then run this command again"
    ))
}

fn needs_lost_key(dir: &ChunkDir, keys: &KeyRing) -> io::Result<bool> {
    // An earlier run was interrupted.
    if dir.path.join(SET_ASIDE).join(dir.id.to_string()).exists() {
        return Ok(true);
    }

    let disk = RealDisk::new(&dir.path, None);
    let mut key_ids = superblock_numbers(&disk)?.into_iter().filter_map(|number| {
        match open_by_number(&disk, number) {
            Ok(superblock) => superblock.key_id,
            // An empty file has no chunks that could need a key.
            Err(InspectError::Empty) => None,
            Err(error) => {
                let path = dir.path.display();
                eprintln!(
                    "warning: cannot check the key of superblock {number} in {path}: {error}"
                );
                None
            }
        }
    });
    Ok(key_ids.any(|id| keys.get(id).is_err()))
}

/// Leaves the directory as a new, empty disk. It may be a mount point, so its files move into a
/// folder within it.
fn set_aside(dir: &Path, aside: &Path) -> io::Result<()> {
    create_dir_synced(aside)?;
    for entry in fs::read_dir(dir)? {
        let name = entry?.file_name();
        if ![SET_ASIDE, "lost+found", IDENTITY, IS_NEW].iter().any(|kept| name == *kept) {
            fs::rename(dir.join(&name), aside.join(&name))?;
        }
    }

    // The identity goes last: until then this command finds the directory again.
    File::create(dir.join(IS_NEW))?;
    File::open(dir)?.sync_all()?;
    fs::rename(dir.join(IDENTITY), aside.join(IDENTITY))?;
    File::open(aside)?.sync_all()?;
    File::open(dir)?.sync_all()
}
