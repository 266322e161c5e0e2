//! The arguments that the subcommands share.

use std::path::PathBuf;

use clap::Args;
use vs_client::s3::options::StoreOptions;
use vs_core::error::Failure;
use vsctl_backup::{
    format::{contents::Backup, runs::parse_until_ms},
    medium::place::BackupPlace,
    selection::Selection,
};

#[derive(Args, Debug)]
pub(crate) struct PlaceArgs {
    /// The backup folder, or s3://BUCKET/PREFIX
    dir: PathBuf,
    #[command(flatten)]
    store: StoreOptions,
    /// The key of an encrypted backup in a bucket
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
}

impl From<PlaceArgs> for BackupPlace {
    fn from(PlaceArgs { dir, store, key_file }: PlaceArgs) -> Self {
        Self { dir, store, key_file }
    }
}

impl PlaceArgs {
    pub(super) async fn open(self) -> Result<Backup, Failure> {
        Backup::open(BackupPlace::from(self).open().await?)
    }
}

#[derive(Args, Debug)]
pub(super) struct SelectionArgs {
    /// Only these (id, prefix or title), even if removed
    #[arg(value_name = "ID")]
    videos: Vec<String>,
    /// Include removed videos and replaced files
    #[arg(long, conflicts_with = "videos")]
    removed: bool,
    /// Use the last run up to this date or time
    #[arg(long, value_name = "TIME", value_parser = parse_until_ms)]
    at: Option<u64>,
}

impl From<SelectionArgs> for Selection {
    fn from(SelectionArgs { videos, removed, at }: SelectionArgs) -> Self {
        Self { videos, removed, at }
    }
}
