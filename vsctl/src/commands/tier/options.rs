//! The settings of a bucket that the nodes write to, and whether what goes there is encrypted.

use std::path::PathBuf;

use clap::Args;
use vs_client::s3::options::StoreOptions;
use vs_core::{
    bucket::Place,
    error::{ErrorCode, Failure},
};
use vs_wire::v1;
use vsctl_base::key_file::KeyFile;
use vsctl_terminal::app::App;

/// The settings for the nodes. They cannot renew temporary credentials, which is worth a warning.
pub(crate) fn settings_for_nodes(
    store: &StoreOptions,
    app: &App,
) -> Result<v1::BucketSettings, Failure> {
    let settings = store.to_wire()?;
    if settings.credentials.as_ref().is_some_and(|credentials| credentials.token.is_some()) {
        app.ui.message(
            "! these credentials have a session token, so they expire, and the nodes cannot renew \
             them; use credentials without one",
        );
    }
    Ok(settings)
}

/// A bucket that the nodes are to write to.
#[derive(Args, Debug, Default, PartialEq)]
pub(crate) struct NewBucketOptions {
    #[command(flatten)]
    store: StoreOptions,
    /// Encrypt [default: if the nodes encrypt at rest]
    #[arg(long)]
    encrypt: bool,
    /// Encrypt with this key file; created if missing
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// Do not encrypt, even if nodes encrypt at rest
    #[arg(long, conflicts_with_all = ["encrypt", "key_file"])]
    no_encrypt: bool,
    /// Use server-side encryption (SSE-S3)
    #[arg(long)]
    sse: bool,
}

impl NewBucketOptions {
    /// Reads the options for a folder, which is encrypted only on request, since it may have a clear backup already.
    pub(crate) fn read_for_folder(
        &self,
        path: &str,
        name: &str,
    ) -> Result<(v1::BucketSettings, Option<KeyFile>), Failure> {
        if self.sse || self.store != StoreOptions::default() {
            let what = format!("{path} is a folder, but these options apply only to a bucket");
            return Err(Failure::new(ErrorCode::Invalid, what).hint("remove these options"));
        }

        let key = self.key(self.encrypt, name)?;
        let settings = v1::BucketSettings {
            place: path.to_owned(),
            key: key.as_ref().map(|key| key.secret.to_vec()).unwrap_or_default(),
            may_be_plain: self.no_encrypt,
            ..Default::default()
        };
        Ok((settings, key))
    }

    /// Returns the key of `--key-file`, or with `encrypts` that of `NAME.key`.
    fn key(&self, encrypts: bool, name: &str) -> Result<Option<KeyFile>, Failure> {
        let default_path = encrypts.then(|| PathBuf::from(format!("{name}.key")));
        self.key_file.clone().or(default_path).as_deref().map(KeyFile::read_or_draw).transpose()
    }

    /// Without `--key-file`, the key is in `NAME.key` in the current folder.
    pub(crate) async fn read(
        &self,
        place: &str,
        name: &str,
        app: &App,
    ) -> Result<(v1::BucketSettings, Option<KeyFile>), Failure> {
        let place: Place = place.parse()?;
        let store = settings_for_nodes(&self.store, app)?;

        let is_default = !self.no_encrypt
            && app.status().await?.nodes.iter().any(v1::NodeInfo::encrypts_at_rest);
        let key = self.key(self.encrypt || is_default, name)?;

        let settings = v1::BucketSettings {
            place: place.to_string(),
            asks_server_to_encrypt: Some(self.sse),
            key: key.as_ref().map(|key| key.secret.to_vec()).unwrap_or_default(),
            may_be_plain: self.no_encrypt,
            ..store
        };
        Ok((settings, key))
    }
}
