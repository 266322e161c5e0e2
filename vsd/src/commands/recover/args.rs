//! The arguments of `vsd recover`.

use std::path::PathBuf;

use clap::Args;

use crate::commands::stopped_node::NodeArgs;

#[derive(Debug, Args)]
pub(crate) struct RecoverArgs {
    /// Rebuild the metadata from these chunk directories [default: the configured ones]
    #[arg(long, value_name = "DIR", num_args = 0.., conflicts_with = "force_new_cluster")]
    pub(super) from_disks: Option<Vec<PathBuf>>,
    /// Continue even if changes or directories may be missing
    #[arg(long, requires = "from_disks", conflicts_with = "force_new_cluster")]
    pub(super) accept_loss: bool,
    /// Set the owner of the files to this service user
    #[arg(
        long,
        value_name = "NAME",
        requires = "from_disks",
        conflicts_with = "force_new_cluster"
    )]
    pub(super) user: Option<String>,
    /// Turn this node into a single-node cluster, keeping its data
    #[arg(long)]
    pub(super) force_new_cluster: bool,
    #[command(flatten)]
    pub(super) place: NodeArgs,
    /// Show what would be done and lost, and change nothing
    #[arg(long)]
    pub(super) dry_run: bool,
    /// Do not ask for confirmation
    #[arg(short, long)]
    pub(super) yes: bool,
}
