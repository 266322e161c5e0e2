//! How a command is told to reach a store.

use std::{env, path::PathBuf};

use clap::Args;
use vs_core::{
    bucket::{BucketSpec, DEFAULT_REGION, Place},
    error::Failure,
    text::{shell_quote, shell_quote_path},
};
use vs_wire::v1;

use super::{bucket::Bucket, credentials::Credentials};
use crate::cli::secret_file::read_short_text;

// The options that say how a store is reached. A doc comment would replace the help of commands.
// Beside `--credentials-file <FILE>` there is room for 47 characters. If any option of a command has
// a longer help, clap gives each option two lines, and the help no longer fits one screen.
#[derive(Args, Clone, Debug, Default, PartialEq)]
pub struct StoreOptions {
    /// Server: http[s]://HOST[:PORT] [default: AWS]
    #[arg(long)]
    url: Option<String>,
    /// The bucket's region [default: us-east-1]
    #[arg(long, value_name = "NAME")]
    region: Option<String>,
    /// AWS credentials file [default: AWS_* variables]
    #[arg(long, value_name = "FILE")]
    credentials_file: Option<PathBuf>,
    /// Trust the CA certificates in this PEM file
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
    /// The CA certificates that a library has for the store.
    #[arg(skip)]
    known_authorities_pem: String,
    /// Credentials that the user has typed.
    #[arg(skip)]
    typed_credentials: Option<Credentials>,
}

impl StoreOptions {
    /// Takes what was not given from the target of a nightly backup.
    pub fn fill_from(&mut self, bucket: &v1::BucketInfo, authorities_pem: &str) {
        if !bucket.url.is_empty() {
            self.url.get_or_insert_with(|| bucket.url.clone());
        }
        self.region.get_or_insert_with(|| bucket.region.clone());
        authorities_pem.clone_into(&mut self.known_authorities_pem);
    }

    /// Whether the server was named, by `--url` or by [`Self::fill_from`].
    #[must_use]
    pub fn has_url(&self) -> bool {
        self.url.is_some()
    }

    /// Whether a file or the environment has credentials.
    #[must_use]
    pub fn has_credentials(&self) -> bool {
        self.credentials_file.is_some() || Credentials::from_environment("").is_ok()
    }

    pub fn set_credentials(&mut self, credentials: Credentials) {
        self.typed_credentials = Some(credentials);
    }

    /// As they are typed. A hint without them would send the next command to AWS.
    pub fn arguments(&self) -> impl Iterator<Item = String> {
        let options = [
            ("--url", self.url.as_deref().map(shell_quote)),
            ("--region", self.region.as_deref().map(shell_quote)),
            ("--credentials-file", self.credentials_file.as_deref().map(shell_quote_path)),
            ("--ca-file", self.ca_file.as_deref().map(shell_quote_path)),
        ];
        options.into_iter().filter_map(|(flag, value)| Some(format!("{flag} {}", value?)))
    }

    /// For the nodes.
    ///
    /// # Errors
    /// When a file cannot be read.
    pub fn to_wire(&self) -> Result<v1::BucketSettings, Failure> {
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
    ///
    /// # Errors
    /// When a file cannot be read, or there are no credentials.
    pub fn open(&self, place: Place, asks_server_to_encrypt: bool) -> Result<Bucket, Failure> {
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
                .unwrap_or_else(|| self.known_authorities_pem.clone()),
            asks_server_to_encrypt,
        };
        let credentials = match (&self.credentials_file, &self.typed_credentials) {
            (Some(path), _) => Credentials::from_file(path)?,
            (None, Some(typed)) => typed.clone(),
            (None, None) => Credentials::from_environment("this command")?,
        };
        Bucket::new(&spec, credentials)
    }
}
