//! The objects under one prefix of a real store.

use std::{
    ops::Range,
    sync::{Arc, Mutex},
    time::Duration,
};

use bytes::Bytes;
use futures::future::BoxFuture;
use hyper::{Request, Uri};
use object_store::{
    GetOptions, ObjectStore, ObjectStoreExt, RetryConfig, StaticCredentialProvider,
    aws::{AmazonS3, AmazonS3Builder, AwsAuthorizer, AwsCredential},
    client::HttpRequestBody,
    list::{PaginatedListOptions, PaginatedListStore},
    path::Path,
};
use tokio::time::{Instant, sleep};
use vs_core::{
    bucket::{
        BucketSpec, ListedObject, ObjectPage, RequestRetries, Store, StoreError, StoreFuture,
    },
    error::{ErrorCode, Failure},
    site::Site,
    sync::lock,
};

use super::{
    credentials::Credentials,
    transport::{Transport, broken, unwrapped},
};
use crate::{cli::site::site_of_bucket, outbound::http::HttpClient};

/// For how long requests are retried while a person waits to hear whether the settings are right.
pub const SHORT_RETRY_TIMEOUT: Duration = Duration::from_secs(4);
const URL_BYTES_MAX: usize = 512;
const REGION_BYTES_MAX: usize = 64;

/// Cheap to clone.
#[derive(Clone, Debug)]
pub struct Bucket {
    pub(super) spec: BucketSpec,
    /// The URL of the bucket, without a slash at its end.
    pub(super) endpoint: String,
    pub(super) s3: AmazonS3,
    pub(super) transport: Transport,
}

impl Bucket {
    /// Sends nothing yet.
    ///
    /// # Errors
    /// When the address, the region or the keys cannot be right.
    pub fn new(spec: &BucketSpec, credentials: Credentials) -> Result<Self, Failure> {
        credentials.check()?;
        let url = url_of_bucket(spec)?;
        let endpoint = url.to_string().trim_end_matches('/').to_owned();
        let transport = Transport(Arc::new(HttpClient::new(&url, &spec.authorities_pem)?));

        let Credentials { key_id, secret: secret_key, token } = credentials;
        let keys = StaticCredentialProvider::new(AwsCredential { key_id, secret_key, token });
        let mut builder = AmazonS3Builder::new()
            .with_bucket_name(&spec.place.bucket)
            .with_region(&spec.region)
            // With this style the endpoint is taken as it is, and ours has the bucket in it.
            .with_virtual_hosted_style_request(true)
            .with_endpoint(&endpoint)
            .with_credentials(Arc::new(keys))
            .with_http_connector(transport.clone())
            .with_retry(RetryConfig { max_retries: 0, ..RetryConfig::default() })
            // The transport adds a checksum that more stores check.
            .with_unsigned_payload(true)
            .with_disable_bulk_delete(true);
        if spec.asks_server_to_encrypt {
            let option =
                "aws_server_side_encryption".parse().expect("object_store has this option");
            builder = builder.with_config(option, "AES256");
        }

        let s3 = builder.build().map_err(|error| invalid("invalid S3 settings").because(error))?;
        Ok(Self { spec: spec.clone(), endpoint, s3, transport })
    }

    #[must_use]
    pub fn spec(&self) -> &BucketSpec {
        &self.spec
    }

    /// A whole object, or `None` if it is missing.
    ///
    /// # Errors
    /// When the store does not tell within [`SHORT_RETRY_TIMEOUT`].
    #[inline(never)]
    pub fn find<'a>(&'a self, key: &'a str) -> BoxFuture<'a, Result<Option<Bytes>, StoreError>> {
        Box::pin(async move {
            match retry(SHORT_RETRY_TIMEOUT, || self.get(key, None)).await {
                Err(StoreError::Missing) => Ok(None),
                found => found.map(Some),
            }
        })
    }

    /// Bytes that have no checksum. They are read until the same have come twice.
    ///
    /// # Errors
    /// When it is missing, or the store does not tell within `retry_timeout`.
    #[inline(never)]
    pub fn get_agreed<'a>(
        &'a self,
        key: &'a str,
        range: Option<Range<u64>>,
        retry_timeout: Duration,
    ) -> BoxFuture<'a, Result<Bytes, StoreError>> {
        Box::pin(async move {
            let seen =
                Mutex::new(vec![retry(retry_timeout, || self.get(key, range.clone())).await?]);
            retry(retry_timeout, || async {
                let bytes = self.get(key, range.clone()).await?;
                let mut seen = lock(&seen);
                if seen.contains(&bytes) {
                    return Ok(bytes);
                }
                seen.push(bytes);
                Err(StoreError::Changed)
            })
            .await
        })
    }

    /// The store copies an object of at most 5 GB.
    ///
    /// # Errors
    /// When the request fails.
    pub async fn copy(&self, from: &str, to: &str) -> Result<(), StoreError> {
        self.s3.copy(&self.path(from)?, &self.path(to)?).await.map_err(unwrapped)
    }

    /// The response to a request that `object_store` has no call for. `target` follows the bucket in
    /// the URL.
    pub(super) async fn get_xml(&self, target: &str) -> Result<String, StoreError> {
        let keys = self.s3.credentials().get_credential().await.map_err(unwrapped)?;
        let mut request = Request::get(format!("{}/{target}", self.endpoint))
            .body(HttpRequestBody::empty())
            .map_err(broken)?;
        AwsAuthorizer::new(&keys, "s3", &self.spec.region)
            .try_authorize(&mut request, None)
            .map_err(unwrapped)?;

        let answer = self.transport.exchange(request).await?;
        Ok(String::from_utf8_lossy(answer.body()).into_owned())
    }

    pub(super) fn path(&self, key: &str) -> Result<Path, StoreError> {
        Path::parse(format!("{}{key}", self.spec.place.prefix))
            .map_err(|error| StoreError::Lasting(invalid("invalid object name").because(error)))
    }
}

impl Store for Bucket {
    fn get<'a>(&'a self, key: &'a str, range: Option<Range<u64>>) -> StoreFuture<'a, Bytes> {
        Box::pin(async move {
            let options = GetOptions { range: range.map(Into::into), ..GetOptions::default() };
            let answer = self.s3.get_opts(&self.path(key)?, options).await.map_err(unwrapped)?;
            answer.bytes().await.map_err(unwrapped)
        })
    }

    fn put<'a>(&'a self, key: &'a str, pieces: Vec<Bytes>) -> StoreFuture<'a, ()> {
        Box::pin(async move {
            self.s3
                .put(&self.path(key)?, pieces.into_iter().collect())
                .await
                .map(drop)
                .map_err(unwrapped)
        })
    }

    fn delete<'a>(&'a self, key: &'a str) -> StoreFuture<'a, ()> {
        Box::pin(async move {
            match self.s3.delete(&self.path(key)?).await.map_err(unwrapped) {
                Err(StoreError::Missing) => Ok(()),
                deleted => deleted,
            }
        })
    }

    fn list<'a>(&'a self, start: &'a str, token: Option<String>) -> StoreFuture<'a, ObjectPage> {
        Box::pin(async move {
            let prefix = &self.spec.place.prefix;
            let options = PaginatedListOptions { page_token: token, ..Default::default() };
            let page = self
                .s3
                .list_paginated(Some(&format!("{prefix}{start}")), options)
                .await
                .map_err(not_listed)?;

            let objects = page.result.objects.iter().filter_map(|object| {
                let key = object.location.as_ref().strip_prefix(prefix)?.to_owned();
                Some(ListedObject { key, bytes: object.size })
            });
            Ok(ObjectPage {
                objects: objects.collect(),
                next_token: page.page_token.filter(|token| !token.is_empty()),
            })
        })
    }
}

/// Repeats a request as [`RequestRetries`] says.
///
/// # Errors
/// That of the last attempt.
pub async fn retry<T, F: Future<Output = Result<T, StoreError>>>(
    retry_timeout: Duration,
    attempt: impl Fn() -> F,
) -> Result<T, StoreError> {
    let began = Instant::now();
    let mut backoff = RequestRetries::new(retry_timeout);
    loop {
        match attempt().await {
            Err(error) => sleep(backoff.pause_after(error, began.elapsed())?).await,
            done => return done,
        }
    }
}

/// All objects whose keys begin with `start`, or a little more than `count_max` of them.
///
/// # Errors
/// When a page cannot be had within `retry_timeout`.
#[inline(never)]
pub fn list_all<'a>(
    store: &'a dyn Store,
    start: &'a str,
    count_max: usize,
    retry_timeout: Duration,
) -> BoxFuture<'a, Result<Vec<ListedObject>, StoreError>> {
    Box::pin(async move {
        let mut all = Vec::new();
        let mut token = None;
        loop {
            let page = retry(retry_timeout, || store.list(start, token.clone())).await?;
            all.extend(page.objects);
            token = page.next_token;
            if token.is_none() || all.len() > count_max {
                return Ok(all);
            }
        }
    })
}

/// Finds the hardware beneath a bucket, by where its server's name leads from this machine.
///
/// # Errors
/// When the address or the region cannot be right.
pub fn site_of(spec: &BucketSpec) -> Result<Site, Failure> {
    let url = url_of_bucket(spec)?;
    let server = url.authority().ok_or_else(|| invalid("invalid S3 server URL"))?;
    Ok(site_of_bucket(server, &spec.place.bucket))
}

fn url_of_bucket(BucketSpec { place, url, region, .. }: &BucketSpec) -> Result<Uri, Failure> {
    let is_plain = region.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(&byte));
    if !is_plain || !(1..=REGION_BYTES_MAX).contains(&region.len()) {
        return Err(invalid("invalid region").hint("use a region name such as eu-central-1"));
    }

    let bucket = &place.bucket;
    let text = match url.trim_end_matches('/') {
        // AWS's certificate does not cover a name with further dots.
        "" if bucket.contains('.') => format!("https://s3.{region}.amazonaws.com/{bucket}"),
        "" => format!("https://{bucket}.s3.{region}.amazonaws.com"),
        server => format!("{server}/{bucket}"),
    };
    let is_server = |parsed: &Uri| {
        // A port that is no number would count as the default one.
        let has_valid_port =
            parsed.port().is_some() || parsed.authority().map(|it| it.as_str()) == parsed.host();
        matches!(parsed.scheme_str(), Some("http" | "https"))
            && has_valid_port
            && !url.contains(['@', '?', '#'])
            && url.len() <= URL_BYTES_MAX
    };
    text.parse().ok().filter(is_server).ok_or_else(|| {
        invalid("invalid S3 server URL")
            .hint("use `--url http[s]://HOST[:PORT]`, without credentials or a bucket")
    })
}

/// With the bucket in `--url` too, a store takes a listing for the request of an object.
fn not_listed(error: object_store::Error) -> StoreError {
    match unwrapped(error) {
        StoreError::Missing => StoreError::Lasting(
            invalid("bucket not found at this URL").hint("remove the bucket name from `--url`"),
        ),
        error => error,
    }
}

fn invalid(what: &str) -> Failure {
    Failure::new(ErrorCode::Invalid, what)
}
