//! Fetches a snapshot from the bucket of a tier, for `vsd snapshot load` and `vsd snapshot info`.

use std::{
    fs::File,
    path::{Path, PathBuf},
};

use clap::Args;
use vs_client::s3::{bucket::Bucket, key_file::read_key, options::StoreOptions};
use vs_core::{
    bucket::{Place, URL_SCHEME},
    cipher::StorageKey,
    error::{ErrorCode, Failure},
};
use vsd_base::system::rfc3339;
use vsd_cluster::tier::snapshot_objects::{Head, StoredSnapshot};

#[derive(Debug, Args)]
pub(super) struct TierArgs {
    #[command(flatten)]
    store: StoreOptions,
    /// Key file for the tier or its snapshots
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// Use the previous snapshot; repeat to go further back
    #[arg(long, action = clap::ArgAction::Count)]
    older: u8,
}

impl TierArgs {
    /// The snapshot that is meant, if `source` is a place in a bucket.
    pub(super) fn fetch(&self, source: &Path) -> Result<Option<(Head, File)>, Failure> {
        let text = source.to_string_lossy();
        if !text.starts_with(URL_SCHEME) {
            return self.check_unused(&text).map(|()| None);
        }

        let place: Place = text.parse()?;
        let key_file = self.key_file.as_deref().ok_or_else(|| {
            Failure::new(ErrorCode::Config, "tier snapshots are encrypted")
                .hint("specify the key with `--key-file FILE`")
        })?;
        let key = StorageKey::new(&read_key(key_file)?);
        let bucket = self.store.open(place.clone(), false)?;

        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| {
            Failure::new(ErrorCode::Internal, "cannot start threads").because(error)
        })?;
        runtime.block_on(self.download(&bucket, &place, &key)).map(Some)
    }

    fn check_unused(&self, source: &str) -> Result<(), Failure> {
        if self.key_file.is_none() && self.older == 0 && self.store == StoreOptions::default() {
            return Ok(());
        }
        let what = format!("{source} is a file, but these options only apply to a tier");
        Err(Failure::new(ErrorCode::Invalid, what)
            .hint("use s3://BUCKET/PREFIX, or omit these options"))
    }

    #[allow(clippy::print_stderr, reason = "which snapshot is used")]
    async fn download(
        &self,
        bucket: &Bucket,
        place: &Place,
        key: &StorageKey,
    ) -> Result<(Head, File), Failure> {
        let mut snapshots = StoredSnapshot::list(bucket).await?;
        snapshots.retain(StoredSnapshot::is_complete);
        let Some(snapshot) = snapshots.get(usize::from(self.older)) else {
            let (what, hint) = match snapshots.len() {
                0 => (format!("no snapshots found in {place}"), "specify the tier's prefix"),
                count => (
                    format!("no older snapshot: {place} has only {count}"),
                    "pass `--older` fewer times",
                ),
            };
            return Err(Failure::new(ErrorCode::NotFound, what).hint(hint));
        };

        let taken = rfc3339(snapshot.name.taken_ms);
        eprintln!("reading the snapshot from {taken}, one of {} in {place}", snapshots.len());
        snapshot.download(bucket, key).await.map_err(|failure| match failure.code {
            ErrorCode::Integrity => Failure::new(failure.code, "the snapshot is damaged")
                .because(failure)
                .hint("add `--older` to use the previous one"),
            _ => failure,
        })
    }
}
