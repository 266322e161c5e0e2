//! The chunk API on a real directory, without a network.

mod checks;
pub(crate) mod dirs;
pub(crate) mod gc;
pub(crate) mod identities;

use std::{os::unix::fs::FileExt, path::Path, sync::Arc};

use axum::{
    Router,
    body::Body,
    http::{Method, Request, StatusCode, header},
};
use bytes::Bytes;
use http_body_util::BodyExt;
use tower::ServiceExt;
use vs_client::connect::chain::ChainBody;
use vs_core::{
    hash::Hash,
    id::{AssetId, DirId, NodeId},
    limit::CHUNK_BYTES_MAX,
};
use vsd_base::metrics::Metrics;
use vsd_core_cluster::cluster::{PutError, PutOptions, io::ChainAnswers};
use vsd_core_engine::storage::{
    ChunkKey, EngineConfig, ReadOnlyReason, VerifiedChunk, WriteOutcome,
};

use super::{
    dir_set::Arrangement,
    directory::{DirLimits, Directory},
    disk::RealDisk,
    http::router,
    store::ChunkStore,
};

fn config() -> EngineConfig {
    EngineConfig::new(DirId(1), [1; 32])
}

fn open(path: &Path, config: EngineConfig) -> (Arc<ChunkStore>, Router) {
    let dir = Directory::open(RealDisk::new(path, None), path, config, DirLimits::new(85))
        .expect("opens");
    let store =
        Arc::new(ChunkStore::new(Arrangement::separate(vec![dir]), None).expect("a thread"));
    (Arc::clone(&store), router(store, NodeId(1), Arc::new(NothingDerived), Arc::new(FullPeers)))
}

/// Other nodes, all of which are full.
#[derive(Debug)]
struct FullPeers;

impl super::relay::ChainSender for FullPeers {
    fn pass_on(
        &self,
        chain: Vec<NodeId>,
        _: AssetId,
        _: Hash,
        _: ChainBody,
        _: PutOptions,
    ) -> ChainAnswers<'static> {
        let full = |node| (node, Err(PutError::Full(String::new())));
        Box::pin(futures::stream::iter(chain.into_iter().map(full)))
    }
}

#[derive(Debug)]
struct NothingDerived;

impl super::http::AssetLookup for NothingDerived {
    fn is_uploading(&self, asset: AssetId) -> bool {
        asset == AssetId(7)
    }

    fn rebuild(
        &self,
        _: AssetId,
        _: Hash,
    ) -> futures::future::BoxFuture<'static, Result<Option<Bytes>, vs_core::error::Failure>> {
        Box::pin(async { Ok(None) })
    }
}

struct Answer {
    status: StatusCode,
    headers: header::HeaderMap,
    body: Bytes,
}

impl Answer {
    fn header(&self, name: &str) -> &str {
        self.headers.get(name).map_or("", |value| value.to_str().expect("text"))
    }
}

async fn send(
    router: &Router,
    method: Method,
    uri: &str,
    headers: &[(&str, &str)],
    body: impl Into<Body>,
) -> Answer {
    let mut request = Request::builder().method(method).uri(uri);
    for (name, value) in headers {
        request = request.header(*name, *value);
    }
    let request = request.body(body.into()).expect("a request");
    let (head, body) = router.clone().oneshot(request).await.expect("an answer").into_parts();
    let body = body.collect().await.expect("a body").to_bytes();
    Answer { status: head.status, headers: head.headers, body }
}

async fn put(router: &Router, uri: &str, body: impl Into<Body>) -> StatusCode {
    send(router, Method::PUT, uri, &[("vs-index", "17")], body).await.status
}

async fn get(router: &Router, uri: &str, headers: &[(&str, &str)]) -> Answer {
    send(router, Method::GET, uri, headers, Body::empty()).await
}

fn uri(bytes: &[u8]) -> String {
    format!("/chunk/7/{}", Hash::of(bytes))
}

/// The lines of the response to a PUT that is to be passed on to these nodes, sorted.
async fn put_in_chain(router: &Router, uri: &str, next: &str) -> Result<Vec<String>, StatusCode> {
    let answer = send(router, Method::PUT, uri, &[("vs-chain", next)], "chunk").await;
    if answer.status != StatusCode::ACCEPTED {
        return Err(answer.status);
    }
    let mut lines =
        Vec::from_iter(String::from_utf8_lossy(&answer.body).lines().map(str::to_owned));
    lines.sort();
    Ok(lines)
}

#[tokio::test]
async fn each_answer_of_a_chain_names_its_node() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (_store, router) = open(dir.path(), config());

    let lines = put_in_chain(&router, &uri(b"chunk"), "3,2").await.expect("it is accepted");
    assert_eq!(lines, ["1 durable", "2 full", "3 full"]);
    assert_eq!(get(&router, &uri(b"chunk"), &[]).await.body, "chunk");

    let lines = put_in_chain(&router, &uri(b"another"), "").await.expect("it is accepted");
    assert_eq!(lines, ["1 failed"]);
}

#[tokio::test]
async fn an_invalid_chain_is_refused() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (_store, router) = open(dir.path(), config());

    for next in ["2,1", "2,2", "2,3,4,5,6", "127.0.0.1:7400", "2,,3"] {
        let refused = put_in_chain(&router, &uri(b"chunk"), next).await;
        assert_eq!(refused, Err(StatusCode::BAD_REQUEST), "{next}");
    }
}

#[tokio::test]
async fn a_range_is_served_from_the_page_cache_only_if_its_blocks_are_intact() {
    const BLOCK_BYTES: usize = CHUNK_BYTES_MAX / 8;

    let dir = tempfile::tempdir().expect("a scratch directory");
    let (store, router) = open(dir.path(), config());
    let bytes = Vec::from_iter((0..251).cycle().take(CHUNK_BYTES_MAX));
    assert_eq!(put(&router, &uri(&bytes), bytes.clone()).await, StatusCode::CREATED);
    let key = ChunkKey { asset: AssetId(7), hash: Hash::of(&bytes) };
    let read = |range| store.read_cached_range(key.asset, key.hash, range);

    // Some file systems, such as tmpfs, have no reads that do not wait.
    if read(0..CHUNK_BYTES_MAX).is_none() {
        return assert_eq!(read(0..10), None);
    }

    let location = store.dirs()[0].reader().locate(&key).expect("it is stored");
    let superblock = dir.path().join(format!("{:08}.vsb", location.superblock));
    let file = std::fs::File::options().write(true).open(superblock).expect("it exists");
    let in_second_block = location.offset + 3 * BLOCK_BYTES as u64 / 2;
    file.write_all_at(&[0xff], in_second_block).expect("damaged");

    let behind = 2 * BLOCK_BYTES + 5..3 * BLOCK_BYTES + 5;
    assert!(read(behind.clone()).is_some_and(|read| read == bytes[behind]));
    assert_eq!(read(BLOCK_BYTES..BLOCK_BYTES + 10), None);
    assert_eq!(get(&router, &uri(&bytes), &[]).await.status, StatusCode::INTERNAL_SERVER_ERROR);
}

#[tokio::test]
async fn a_put_is_durable_and_read_back_after_a_crash() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let bytes = vec![5; CHUNK_BYTES_MAX];
    let (_store, router) = open(dir.path(), config());
    assert_eq!(put(&router, &uri(&bytes), bytes.clone()).await, StatusCode::CREATED);
    assert_eq!(put(&router, &uri(&bytes), bytes.clone()).await, StatusCode::OK);

    let after = tempfile::tempdir().expect("a scratch directory");
    for file in std::fs::read_dir(dir.path()).expect("a directory") {
        let file = file.expect("a file");
        std::fs::copy(file.path(), after.path().join(file.file_name()))
            .expect("copied as it is now");
    }
    let (store, router) = open(after.path(), config());
    let answer = get(&router, &uri(&bytes), &[]).await;
    assert_eq!((answer.status, &answer.body[..]), (StatusCode::OK, &bytes[..]));
    assert_eq!(answer.header("etag"), format!("\"{}\"", Hash::of(&bytes)));
    assert_eq!(answer.header("cache-control"), "public, max-age=31536000, immutable");
    assert_eq!(put(&router, &uri(&bytes), bytes.clone()).await, StatusCode::OK);
    assert_eq!(store.stats()[0].1.chunks, 1);
}

#[tokio::test]
async fn a_checksum_stands_for_the_hash_only_in_the_first_write_of_an_upload() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (_store, router) = open(dir.path(), config());
    let put_with_crc = async |uri: &str, summed: &[u8], sent: &'static [u8]| {
        let crc = vs_core::crc::Crc::of(summed).0.to_string();
        send(&router, Method::PUT, uri, &[("vs-crc32c", &crc)], sent).await.status
    };
    let refused = StatusCode::UNPROCESSABLE_ENTITY;

    // A bit has flipped between the checksum and the hash.
    assert_eq!(put_with_crc(&uri(b"chunj"), b"chunk", b"chunj").await, refused);
    assert_eq!(put_with_crc(&uri(b"chunk"), b"chunk", b"chunk").await, StatusCode::CREATED);
    assert_eq!(put_with_crc(&uri(b"unhashed"), b"other", b"other").await, StatusCode::CREATED);

    assert_eq!(put_with_crc(&uri(b"chunk"), b"other", b"other").await, refused);
    assert_eq!(get(&router, &uri(b"chunk"), &[]).await.body, &b"chunk"[..]);

    let of_a_video = format!("/chunk/8/{}", Hash::of(b"chunk"));
    assert_eq!(put_with_crc(&of_a_video, b"other", b"other").await, refused);
}

#[tokio::test]
async fn concurrent_puts_share_fsyncs() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (store, _) = open(dir.path(), config());
    let put = |name: u8| {
        let store = Arc::clone(&store);
        let bytes = Bytes::from(vec![name; 100_000]);
        let chunk =
            VerifiedChunk::verify(bytes.clone(), Hash::of(&bytes)).expect("the hash matches");
        tokio::spawn(async move {
            store.put(vsd_core_engine::storage::Put::new(AssetId(1), chunk)).await
        })
    };
    let tasks: Vec<_> = (0..64).map(|name| put(name % 32)).collect();
    let mut created = 0;
    for task in tasks {
        let outcome = task.await.expect("no panic").expect("stored");
        created += usize::from(outcome == WriteOutcome::Created);
    }
    assert!(created >= 32, "each chunk is created once, {created}");
    assert_eq!(store.stats()[0].1.chunks, 32);
    store.shutdown();
    assert_eq!(store.stats()[0].1.read_only_reason, Some(ReadOnlyReason::Stopped));
    drop(store);
    let superblocks = open(dir.path(), config()).0.dirs()[0].reader().superblocks();
    assert!(superblocks.iter().all(|superblock| superblock.sealed), "{superblocks:?}");
}

#[tokio::test]
async fn bad_puts_are_refused_each_with_its_status() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (store, router) = open(dir.path(), config());
    let good = uri(b"good");
    let too_long = vec![0; CHUNK_BYTES_MAX + 1];

    assert_eq!(put(&router, &good, "bad").await, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(put(&router, &uri(b""), "").await, StatusCode::UNPROCESSABLE_ENTITY);
    assert_eq!(
        put(&router, &uri(&too_long), too_long.clone()).await,
        StatusCode::PAYLOAD_TOO_LARGE
    );

    // The limit also holds for a body whose length is not announced.
    let pieces = too_long
        .chunks(1 << 20)
        .map(|piece| Ok::<_, std::io::Error>(piece.to_vec()))
        .collect::<Vec<_>>();
    let unannounced = Body::from_stream(tokio_stream::iter(pieces));
    assert_eq!(put(&router, &uri(&too_long), unannounced).await, StatusCode::PAYLOAD_TOO_LARGE);

    for index in ["", "x", "-1", "18446744073709551616"] {
        let answer = send(&router, Method::PUT, &good, &[("vs-index", index)], "good").await;
        assert_eq!(answer.status, StatusCode::BAD_REQUEST, "{index}");
    }
    for uri in
        ["/chunk/a7/00", "/chunk/7/00", &good.replace("/7/", "/+7/"), &good.replace("/7/", "/x/")]
    {
        assert_eq!(put(&router, uri, "good").await, StatusCode::BAD_REQUEST, "{uri}");
    }

    assert_eq!(
        send(&router, Method::DELETE, &good, &[], "").await.status,
        StatusCode::METHOD_NOT_ALLOWED
    );

    assert_eq!(store.stats()[0].1.chunks, 0);
    let answer = send(&router, Method::PUT, &good, &[], "good").await;
    assert_eq!(answer.status, StatusCode::CREATED, "an index is not required");
}

#[tokio::test]
async fn a_full_disk_and_a_stopped_writer_give_different_errors() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (store, router) = open(dir.path(), config());
    assert_eq!(put(&router, &uri(b"here"), "here").await, StatusCode::CREATED);
    store.shutdown();
    assert_eq!(put(&router, &uri(b"new"), "new").await, StatusCode::SERVICE_UNAVAILABLE);
    assert_eq!(get(&router, &uri(b"here"), &[]).await.body, "here");
    let (_store, router) = open(dir.path(), EngineConfig { full_percent: 0, ..config() });
    assert_eq!(put(&router, &uri(b"new"), "new").await, StatusCode::INSUFFICIENT_STORAGE);
    assert_eq!(put(&router, &uri(b"here"), "here").await, StatusCode::OK);
}

#[tokio::test]
async fn ranges_conditions_and_heads() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (_store, router) = open(dir.path(), config());
    let uri = uri(b"0123456789");
    let tag = format!("\"{}\"", Hash::of(b"0123456789"));
    assert_eq!(get(&router, &uri, &[]).await.status, StatusCode::NOT_FOUND);
    put(&router, &uri, "0123456789").await;

    let part = get(&router, &uri, &[("range", "bytes=2-4")]).await;
    assert_eq!((part.status, &part.body[..]), (StatusCode::PARTIAL_CONTENT, &b"234"[..]));
    assert_eq!(part.header("content-range"), "bytes 2-4/10");
    let behind = get(&router, &uri, &[("range", "bytes=10-")]).await;
    assert_eq!(
        (behind.status, behind.header("content-range")),
        (StatusCode::RANGE_NOT_SATISFIABLE, "bytes */10")
    );
    let resumed = get(&router, &uri, &[("range", "bytes=7-"), ("if-range", &tag)]).await;
    assert_eq!(resumed.body, "789");
    let other = get(&router, &uri, &[("range", "bytes=7-"), ("if-range", "\"other\"")]).await;
    assert_eq!((other.status, other.body.len()), (StatusCode::OK, 10));

    for known in [tag.as_str(), &format!("\"x\", W/{tag}"), "*"] {
        let answer = get(&router, &uri, &[("if-none-match", known)]).await;
        assert_eq!((answer.status, answer.body.len()), (StatusCode::NOT_MODIFIED, 0), "{known}");
    }
    let head = send(&router, Method::HEAD, &uri, &[], "").await;
    assert_eq!(
        (head.status, head.header("content-length"), head.header("etag")),
        (StatusCode::OK, "10", &*tag)
    );
    let of_another_asset = uri.replace("/7/", "/8/");
    assert_eq!(
        send(&router, Method::HEAD, &of_another_asset, &[], "").await.status,
        StatusCode::NOT_FOUND
    );
}

#[tokio::test]
async fn a_damaged_copy_is_never_served_and_a_put_repairs_it() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (store, router) = open(dir.path(), config());
    let uri = uri(b"precious");
    put(&router, &uri, "precious").await;
    let file = std::fs::OpenOptions::new()
        .write(true)
        .open(dir.path().join("00000001.vsb"))
        .expect("a superblock");
    file.write_all_at(b"P", 8192 + 128).expect("written");
    assert_eq!(get(&router, &uri, &[]).await.status, StatusCode::INTERNAL_SERVER_ERROR);
    assert_eq!(store.stats()[0].1.corrupt_reads, 1);
    assert_eq!(store.intact_tally(AssetId(7)), None);

    assert_eq!(put(&router, &uri, "precious").await, StatusCode::CREATED);
    assert_eq!(store.intact_tally(AssetId(7)).map(|tally| tally.chunks), Some(1));
    assert_eq!(get(&router, &uri, &[]).await.body, "precious");
}

#[tokio::test]
async fn metrics_are_prometheus_text() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (store, router) = open(dir.path(), config());
    put(&router, &uri(b"x"), "x").await;

    let text = Metrics::of(|to| store.metrics(to)).encode();
    for line in [
        "vsd_chunks 1",
        "vsd_chunk_bytes 1",
        r#"vsd_puts_total{outcome="created"} 1"#,
        "vsd_writable 1",
        r#"vsd_dir_chunks{dir="1"} 1"#,
        r#"vsd_dir_slow{dir="1"} 0"#,
        r#"vsd_dir_put_seconds_count{dir="1"} 1"#,
    ] {
        assert!(text.lines().any(|given| given == line), "{line} is missing from\n{text}");
    }
}
