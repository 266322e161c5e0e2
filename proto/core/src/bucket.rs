//! A prefix in a bucket of S3, and what is asked of the store that has it.

use std::{fmt, ops::Range, str::FromStr, time::Duration};

use bytes::Bytes;
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};

use crate::{
    backoff::Backoff,
    error::{ErrorCode, Failure},
};

pub const URL_SCHEME: &str = "s3://";
pub const DEFAULT_REGION: &str = "us-east-1";
const BUCKET_CHARS_MAX: usize = 63;
const PREFIX_BYTES_MAX: usize = 256;

const BACKOFF: Backoff = Backoff { first: Duration::from_millis(50), max: Duration::from_secs(5) };
/// Bytes may change on their way. An object counts as changed once it was wrong this often.
const WRONG_READS_MAX: u32 = 6;

/// `s3://BUCKET/PREFIX`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    pub bucket: String,
    /// Empty, or names that each end with a slash. So `films/` is not a part of `films2/`.
    pub prefix: String,
}

/// A place, and how its store is reached. It has no secret.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketSpec {
    pub place: Place,
    /// Empty for AWS.
    pub url: String,
    pub region: String,
    /// Empty for the authorities that the machine trusts.
    pub authorities_pem: String,
    pub asks_server_to_encrypt: bool,
}

impl FromStr for Place {
    type Err = Failure;

    fn from_str(text: &str) -> Result<Self, Failure> {
        // The text is not quoted, since somebody may have put keys into it.
        let invalid = |why: String| {
            Failure::new(ErrorCode::Invalid, "invalid S3 location")
                .because(why)
                .hint("use s3://BUCKET/PREFIX, and specify the server with `--url`")
        };
        let Some(rest) = text.strip_prefix(URL_SCHEME) else {
            return Err(invalid(format!("it must start with {URL_SCHEME}")));
        };
        let (bucket, path) = rest.split_once('/').unwrap_or((rest, ""));

        let is_plain =
            bucket.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-_".contains(&byte));
        if !is_plain || bucket.starts_with('.') || !(1..=BUCKET_CHARS_MAX).contains(&bucket.len()) {
            return Err(invalid(format!(
                "a bucket name must be 1 to {BUCKET_CHARS_MAX} letters, digits, `.`, `-` and `_`"
            )));
        }

        let names: Vec<_> = path.split_terminator('/').collect();
        let is_odd =
            |name: &&str| matches!(*name, "" | "." | "..") || name.contains(char::is_control);
        if names.iter().any(is_odd) || path.len() > PREFIX_BYTES_MAX {
            return Err(invalid(format!(
                "a prefix must be at most {PREFIX_BYTES_MAX} bytes, with no `//`, `.`, `..` or control characters"
            )));
        }
        Ok(Self {
            bucket: bucket.to_owned(),
            prefix: names.iter().flat_map(|name| [name, "/"]).collect(),
        })
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(format!("{URL_SCHEME}{}/{}", self.bucket, self.prefix).trim_end_matches('/'))
    }
}

impl Place {
    /// The place that contains this one, unless it is the whole bucket.
    #[must_use]
    pub fn parent(&self) -> Option<Self> {
        let end = self.prefix.strip_suffix('/')?.rfind('/').map_or(0, |slash| slash + 1);
        Some(Self { bucket: self.bucket.clone(), prefix: self.prefix[..end].to_owned() })
    }
}

impl BucketSpec {
    /// Whether one contains the other. It cannot tell if two URLs name one server.
    #[must_use]
    pub fn overlaps(&self, other: &Self) -> bool {
        let contains = |outer: &Place, inner: &Place| {
            outer.bucket == inner.bucket && inner.prefix.starts_with(&outer.prefix)
        };
        self.url == other.url
            && (contains(&self.place, &other.place) || contains(&other.place, &self.place))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The store itself has said so. A 404 of a proxy does not count.
    #[error("an object is missing from the bucket")]
    Missing,
    #[error("the S3 server returned different data than was written")]
    Changed,
    /// The store has the object, and has said that it does not return it, as from an archive.
    #[error("{0}")]
    Withheld(Failure),
    /// Another attempt may succeed.
    #[error("{0}")]
    Transient(Failure),
    /// Somebody has to correct the keys, the address or the bucket.
    #[error("{0}")]
    Lasting(Failure),
}

impl From<StoreError> for Failure {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Missing | StoreError::Changed => {
                Self::new(ErrorCode::Integrity, error.to_string())
            }
            StoreError::Withheld(failure)
            | StoreError::Transient(failure)
            | StoreError::Lasting(failure) => failure,
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedObject {
    pub key: String,
    pub bytes: u64,
}

#[derive(Debug, Default)]
pub struct ObjectPage {
    pub objects: Vec<ListedObject>,
    /// `None` on the last page.
    pub next_token: Option<String>,
}

pub type StoreFuture<'a, T> = BoxFuture<'a, Result<T, StoreError>>;

/// The objects under one prefix, which all keys are relative to. Each call is one request with a time
/// limit. It may take effect although it has failed, also much later.
pub trait Store: fmt::Debug + Send + Sync {
    /// The caller has to check the bytes.
    fn get<'a>(&'a self, key: &'a str, range: Option<Range<u64>>) -> StoreFuture<'a, Bytes>;

    /// The caller has to read it back, since some stores check no checksum.
    fn put<'a>(&'a self, key: &'a str, pieces: Vec<Bytes>) -> StoreFuture<'a, ()>;

    /// Deletes an object. A missing object is not an error.
    fn delete<'a>(&'a self, key: &'a str) -> StoreFuture<'a, ()>;

    /// The objects whose keys begin with `start`.
    fn list<'a>(&'a self, start: &'a str, token: Option<String>) -> StoreFuture<'a, ObjectPage>;
}

/// Writes a short object, and reads it back.
///
/// # Errors
/// Those of the store, and `Changed`.
pub async fn put_checked(store: &dyn Store, key: &str, bytes: Bytes) -> Result<(), StoreError> {
    store.put(key, vec![bytes.clone()]).await?;
    if store.get(key, None).await? == bytes { Ok(()) } else { Err(StoreError::Changed) }
}

/// The pauses between the attempts at one request.
#[derive(Debug)]
pub struct RequestRetries {
    retry_timeout: Duration,
    pause: Duration,
    wrong_reads: u32,
}

impl RequestRetries {
    /// No attempt begins later than `retry_timeout` after the first, unless the bytes were wrong.
    #[must_use]
    pub fn new(retry_timeout: Duration) -> Self {
        Self { retry_timeout, pause: BACKOFF.first, wrong_reads: 0 }
    }

    /// How long to wait after this error.
    ///
    /// # Errors
    /// The error itself, if it is time to give up.
    pub fn pause_after(
        &mut self,
        error: StoreError,
        elapsed: Duration,
    ) -> Result<Duration, StoreError> {
        let pause = self.pause;
        self.wrong_reads += u32::from(error == StoreError::Changed);
        match error {
            StoreError::Changed if self.wrong_reads < WRONG_READS_MAX => Ok(BACKOFF.first),
            StoreError::Transient(_) if elapsed + pause < self.retry_timeout => {
                self.pause = BACKOFF.after(pause);
                Ok(pause)
            }
            _ => Err(error),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_place_stays_inside_its_bucket_and_overlaps_no_neighbour(text in "s3://[ab./é %\n]{0,9}") {
            let Ok(place) = text.parse::<Place>() else { return Ok(()) };
            prop_assert_eq!(place.to_string().parse(), Ok(place.clone()));
            let path = format!("/{}/{}", place.bucket, place.prefix);
            prop_assert!(!path.contains("/../"));

            let spec = |text: String| BucketSpec { place: text.parse().expect("it is valid"), ..BucketSpec::default() };
            let [own, child, neighbour] = ["", "/x", "x"].map(|end| spec(format!("{place}{end}")));
            prop_assert!(own.overlaps(&child) && child.overlaps(&own) && !own.overlaps(&neighbour));
            prop_assert_eq!(child.place.parent(), Some(place));
        }
    }
}
