//! As much of S3 as a tier uses, for one bucket in memory. It checks no signature.

use std::{
    collections::BTreeMap,
    sync::{Arc, Mutex},
};

use axum::{
    Router,
    extract::State,
    http::{HeaderMap, Method, StatusCode, Uri, header},
    response::{IntoResponse, Response},
};
use bytes::Bytes;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;
use vs_core::sync::lock;

const ETAG: [(header::HeaderName, &str); 1] = [(header::ETAG, "\"1\"")];

/// The bucket `films` on a free port.
pub(super) struct MemoryBucket {
    pub(super) url: String,
    contents: Arc<Mutex<Contents>>,
    _server: AbortOnDropHandle<()>,
}

#[derive(Default)]
struct Contents {
    objects: BTreeMap<String, Bytes>,
    keeps_versions: bool,
}

impl MemoryBucket {
    pub(super) async fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port is free");
        let url = format!("http://{}", listener.local_addr().expect("it is bound"));

        let contents = Arc::<Mutex<Contents>>::default();
        let router = Router::new().fallback(answer).with_state(contents.clone());
        let server = tokio::spawn(async move {
            axum::serve(listener, router).await.expect("the port is served");
        });
        Self { url, contents, _server: AbortOnDropHandle::new(server) }
    }

    pub(super) fn put(&self, key: &str, bytes: impl Into<Bytes>) {
        lock(&self.contents).objects.insert(key.to_owned(), bytes.into());
    }

    pub(super) fn remove(&self, key: &str) {
        lock(&self.contents).objects.remove(key);
    }

    pub(super) fn objects(&self) -> BTreeMap<String, Bytes> {
        lock(&self.contents).objects.clone()
    }

    pub(super) fn keys(&self) -> Vec<String> {
        self.objects().into_keys().collect()
    }

    pub(super) fn keep_versions(&self) {
        lock(&self.contents).keeps_versions = true;
    }
}

async fn answer(
    State(contents): State<Arc<Mutex<Contents>>>,
    method: Method,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let Some(key) = uri.path().strip_prefix("/films") else { return missing("NoSuchBucket") };
    let key = key.trim_start_matches('/');

    let mut contents = lock(&contents);
    if key.is_empty() {
        contents.describe(uri.query().unwrap_or_default())
    } else if method == Method::PUT {
        contents.objects.insert(key.to_owned(), body);
        ETAG.into_response()
    } else if method == Method::DELETE {
        contents.objects.remove(key);
        StatusCode::NO_CONTENT.into_response()
    } else {
        contents.objects.get(key).map_or_else(|| missing("NoSuchKey"), |it| read(it, &headers))
    }
}

impl Contents {
    /// A setting of the bucket, or a listing.
    fn describe(&self, query: &str) -> Response {
        let value_of = |name: &str| query.split('&').find_map(|pair| pair.strip_prefix(name));
        if value_of("versioning=").is_some() {
            let status = if self.keeps_versions { "<Status>Enabled</Status>" } else { "" };
            return format!("<Versioning>{status}</Versioning>").into_response();
        }
        if value_of("lifecycle=").is_some() {
            return missing("NoSuchLifecycleConfiguration");
        }

        let prefix = value_of("prefix=").unwrap_or_default().replace("%2F", "/");
        let mut listing = String::new();
        for (key, bytes) in self.objects.iter().filter(|(key, _)| key.starts_with(&prefix)) {
            listing += &format!(
                "<Contents><Key>{key}</Key><Size>{}</Size>\
                 <LastModified>2020-01-01T00:00:00Z</LastModified></Contents>",
                bytes.len()
            );
        }
        format!("<ListBucketResult>{listing}</ListBucketResult>").into_response()
    }
}

fn read(object: &Bytes, headers: &HeaderMap) -> Response {
    let Some(range) = headers.get(header::RANGE) else {
        return (ETAG, object.clone()).into_response();
    };
    let range = range.to_str().expect("it is text").trim_start_matches("bytes=");
    let (first, last) = range.split_once('-').expect("it has two ends");
    let [first, last] = [first, last].map(|end| end.parse::<usize>().expect("it is a number"));

    let place = [(header::CONTENT_RANGE, format!("bytes {range}/{}", object.len()))];
    (StatusCode::PARTIAL_CONTENT, ETAG, place, object.slice(first..=last)).into_response()
}

fn missing(code: &str) -> Response {
    (StatusCode::NOT_FOUND, format!("<Error><Code>{code}</Code></Error>")).into_response()
}
