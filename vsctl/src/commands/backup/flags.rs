//! The arguments that the subcommands share.

use std::path::PathBuf;

use clap::Args;
use vs_client::s3::options::StoreOptions;
use vs_core::error::Failure;
use vs_wire::v1;
use vsctl_backup::{
    format::{contents::Backup, runs::parse_until_ms},
    medium::place::BackupPlace,
    selection::Selection,
};
use vsctl_terminal::app::App;

use super::target;

#[derive(Args, Debug)]
pub(crate) struct PlaceArgs {
    /// A folder, s3://BUCKET/PREFIX, or the name of a schedule
    dir: PathBuf,
    #[command(flatten)]
    store: StoreOptions,
    /// The key of an encrypted backup
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
}

impl PlaceArgs {
    /// Returns the place, and the target if it was given by its name.
    pub(super) async fn resolve(
        self,
        app: &App,
    ) -> Result<(BackupPlace, Option<v1::BackupSchedule>), Failure> {
        let Self { dir, store, key_file } = self;
        let mut place = BackupPlace { dir, store, key_file };
        let target = Box::pin(target::resolve(&mut place, app)).await?;
        Ok((place, target))
    }

    pub(super) async fn open(self, app: &App) -> Result<Backup, Failure> {
        Backup::open(self.resolve(app).await?.0.open().await?)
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
