//! `vsd recover`: begins a new incarnation of a cluster on one stopped node.
//!
//! [`from_disks`] is for a sole voter whose metadata is lost, damaged or old. [`new_cluster`] is for
//! a node with intact metadata whose cluster has lost most of its voters.

mod args;
mod forks;
mod from_disks;
mod guards;
mod new_cluster;
mod rehearsal;
mod source;

use vs_core::error::{ErrorCode, Failure};

pub(crate) use self::args::RecoverArgs;

/// Runs `vsd recover`.
pub(crate) fn main(args: &RecoverArgs) -> Result<(), Failure> {
    let config = args.place.config().map_err(|failure| match args.from_disks {
        Some(_) => failure.because("without a configuration, `--data-dir DIR` is enough"),
        None => failure,
    })?;
    match &args.from_disks {
        Some(dirs) => from_disks::run(args, dirs, &config),
        None if args.force_new_cluster => new_cluster::run(args, &config),
        None => Err(Failure::new(
            ErrorCode::Invalid,
            "either `--from-disks` or `--force-new-cluster` is required",
        )
        .hint(
            "if the only voter's metadata is lost, damaged or outdated: `vsd recover --from-disks \
                 --dry-run`; if other voters are lost: `vsd recover --force-new-cluster --dry-run`",
        )),
    }
}
