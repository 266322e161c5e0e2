//! How a store is reached, and whether what goes there is encrypted.

use std::{env, path::PathBuf};

use clap::Args;
use vs_client::{
    cli::secret_file::read_short_text,
    s3::{bucket::Bucket, credentials::Credentials},
};
use vs_core::{
    bucket::{BucketSpec, DEFAULT_REGION, Place},
    error::Failure,
    text::{shell_quote, shell_quote_path},
};
use vs_wire::v1;

use super::key_file::KeyFile;
use crate::app::App;

#[derive(Args, Debug, Default, PartialEq)]
pub(crate) struct StoreOptions {
    /// The server, as http[s]://HOST[:PORT] [default: AWS]
    #[arg(long)]
    url: Option<String>,
    /// The bucket's region [default: us-east-1]
    #[arg(long, value_name = "NAME")]
    region: Option<String>,
    /// Keys in AWS's form [default: AWS_* variables]
    #[arg(long, value_name = "FILE")]
    credentials_file: Option<PathBuf>,
    /// Trust the authorities in this PEM file for TLS
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
}

impl StoreOptions {
    /// As they are typed. A hint without them would send the next command to AWS.
    pub(crate) fn arguments(&self) -> impl Iterator<Item = String> {
        let options = [
            ("--url", self.url.as_deref().map(shell_quote)),
            ("--region", self.region.as_deref().map(shell_quote)),
            ("--credentials-file", self.credentials_file.as_deref().map(shell_quote_path)),
            ("--ca-file", self.ca_file.as_deref().map(shell_quote_path)),
        ];
        options.into_iter().filter_map(|(flag, value)| Some(format!("{flag} {}", value?)))
    }

    /// For the nodes.
    pub(crate) fn to_wire(&self) -> Result<v1::BucketSettings, Failure> {
        let credentials =
            self.credentials_file.as_deref().map(Credentials::from_file).transpose()?;
        Ok(v1::BucketSettings {
            url: self.url.clone(),
            region: self.region.clone(),
            authorities_pem: self.ca_file.as_deref().map(read_short_text).transpose()?,
            credentials: credentials.map(|Credentials { key_id, secret, token }| {
                v1::BucketCredentials { key_id, secret, token }
            }),
            ..Default::default()
        })
    }

    /// For this program, which also follows AWS's variables for the address and the region.
    pub(crate) fn open(
        &self,
        place: Place,
        asks_server_to_encrypt: bool,
    ) -> Result<Bucket, Failure> {
        let given = |option: &Option<String>, variables: [&str; 2]| {
            option.clone().or_else(|| {
                variables
                    .iter()
                    .find_map(|name| env::var(name).ok().filter(|value| !value.is_empty()))
            })
        };
        let spec = BucketSpec {
            place,
            url: given(&self.url, ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"]).unwrap_or_default(),
            region: given(&self.region, ["AWS_REGION", "AWS_DEFAULT_REGION"])
                .unwrap_or(DEFAULT_REGION.to_owned()),
            authorities_pem: self
                .ca_file
                .as_deref()
                .map(read_short_text)
                .transpose()?
                .unwrap_or_default(),
            asks_server_to_encrypt,
        };
        let credentials = match &self.credentials_file {
            Some(path) => Credentials::from_file(path)?,
            None => Credentials::from_environment("vsctl")?,
        };
        Bucket::new(&spec, credentials)
    }
}

/// A bucket that the nodes are to write to.
#[derive(Args, Debug, Default, PartialEq)]
pub(crate) struct NewBucketOptions {
    #[command(flatten)]
    store: StoreOptions,
    /// Encrypt before sending [default: if nodes do at rest]
    #[arg(long)]
    encrypt: bool,
    /// Encrypt with this key; a missing file gets a new one
    #[arg(long, value_name = "FILE")]
    key_file: Option<PathBuf>,
    /// Do not encrypt, although the nodes do at rest
    #[arg(long, conflicts_with_all = ["encrypt", "key_file"])]
    no_encrypt: bool,
    /// Ask the store to encrypt with its own keys (SSE-S3)
    #[arg(long)]
    sse: bool,
}

impl NewBucketOptions {
    /// Without `--key-file`, the key is in `NAME.key` in the current folder.
    pub(crate) async fn read(
        &self,
        place: &str,
        name: &str,
        app: &App,
    ) -> Result<(v1::BucketSettings, Option<KeyFile>), Failure> {
        let place: Place = place.parse()?;
        let store = self.store.to_wire()?;

        let is_default = !self.no_encrypt
            && app.status().await?.nodes.iter().any(v1::NodeInfo::encrypts_at_rest);
        let default_path =
            (self.encrypt || is_default).then(|| PathBuf::from(format!("{name}.key")));
        let key = self
            .key_file
            .clone()
            .or(default_path)
            .as_deref()
            .map(KeyFile::read_or_draw)
            .transpose()?;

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
