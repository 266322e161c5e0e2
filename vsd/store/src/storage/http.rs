//! Chunks over HTTP/1.1: `PUT`, `GET` and `HEAD` of `/chunk/{asset}/{sha256}`. There is no `DELETE`
//! (SEC-1).
//!
//! | status | of a PUT | of a GET |
//! |---|---|---|
//! | 200, 201 | already durable; new and durable | the chunk |
//! | 202 | it has `VS-Chain`, and the body has the [answers](super::relay) | |
//! | 206, 416 | | a range of it; no byte of it is in the range |
//! | 304, 412 | | the caller has it; `If-Match` names another |
//! | 400 | not a chunk's path or an invalid header `VS-…` | not a chunk's path |
//! | 403 | sent by a web page | |
//! | 404 | | not stored here |
//! | 408, 413 | the body took too long; over 2 MiB | |
//! | 421 | `VS-Node` names another node | |
//! | 422 | the body does not hash to its name, or does not match `VS-CRC32C` | |
//! | 500 | the disk failed to write | the chunk is damaged |
//! | 503 | no more writes here; too many requests | the disk failed to read; too many requests |
//! | 507 | the disk is full | |
//!
//! A GET may ask for one range of bytes (RFC 9110 §14). It also answers for a chunk that is derived or
//! in a tier, with 503 if that cannot be had now. A HEAD says only what is stored.
//!
//! A GET with `VS-Spin-Up` does not wait for a disk that is starting. It gets 503 with the same header,
//! so that its sender can tell that from a node that hangs.

use std::{fmt::Debug, ops::Range, str::FromStr, sync::Arc, time::Duration};

use axum::{
    Router,
    body::{Body, HttpBody},
    extract::{Path, State},
    http::{HeaderMap, StatusCode, header},
    response::{IntoResponse, Response},
    routing::get,
};
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::BodyExt;
use tokio::{
    sync::{OwnedSemaphorePermit, Semaphore},
    time::{Instant, timeout, timeout_at},
};
use vs_client::connect::{
    chain::parse_chain,
    chunk::{
        CACHED_ON_HEADER, CHAIN_HEADER, CRC_HEADER, FREES_SPACE_HEADER, INDEX_HEADER, NODE_HEADER,
        SPIN_UP_HEADER,
    },
};
use vs_core::{
    crc::Crc,
    error::Failure,
    hash::ChunkHash,
    id::{AssetId, NodeId},
    limit::CHUNK_BYTES_MAX,
    pool::transfer_buffer,
};
use vsd_core_cluster::cluster::{PutError, PutOptions, chain::is_valid_chain};
use vsd_core_engine::storage::{
    ChunkReadError, InvalidChunk, Put, VerifiedChunk, WriteError, WriteHints, WriteOutcome,
};

use super::{
    conditional::{RequestedRange, requested_range, unmet_condition},
    relay::{ChainSender, Relay},
    store::ChunkStore,
};

/// Chunks being received and written, in bytes.
const PUT_BYTES_MAX: usize = 64 << 20;
/// Chunks being read and sent, in bytes: more, because players may be slow to take them.
const GET_BYTES_MAX: usize = 256 << 20;
/// How long a request waits for its share of memory before it is sent elsewhere.
const MEMORY_WAIT: Duration = Duration::from_secs(5);
/// How long a GET waits for a disk that may be starting, if its sender will ask again.
const SPIN_UP_WAIT: Duration = Duration::from_millis(750);
/// How long a client may take to send a chunk: 35 kB/s is enough.
const BODY_DEADLINE: Duration = Duration::from_secs(60);
/// A chunk never changes, so caches may keep it for ever: in HTTP that is a year.
pub const CACHE_FOR_EVER: &str = "public, max-age=31536000, immutable";

/// What the chunk API needs of the metadata, which this folder knows nothing of.
pub trait AssetLookup: Debug + Send + Sync {
    /// Whether the asset may still be that of an upload, as far as this node knows.
    fn is_uploading(&self, asset: AssetId) -> bool;

    /// The verified bytes of a chunk that is derived or in a tier; `None` if the asset has no such chunk.
    fn rebuild(
        &self,
        asset: AssetId,
        hash: ChunkHash,
    ) -> BoxFuture<'static, Result<Option<Bytes>, Failure>>;
}

#[derive(Clone, Debug)]
struct Api {
    node: NodeId,
    store: Arc<ChunkStore>,
    assets: Arc<dyn AssetLookup>,
    peers: Arc<dyn ChainSender>,
    put_memory: Arc<Semaphore>,
    get_memory: Arc<Semaphore>,
}

/// The routes of the chunk API. `node` is this node's id, which `VS-Node` is checked against.
pub fn router(
    store: Arc<ChunkStore>,
    node: NodeId,
    assets: Arc<dyn AssetLookup>,
    peers: Arc<dyn ChainSender>,
) -> Router {
    let put_memory = Arc::new(Semaphore::new(PUT_BYTES_MAX));
    let get_memory = Arc::new(Semaphore::new(GET_BYTES_MAX));
    Router::new()
        .route("/chunk/{asset}/{hash}", get(get_chunk).head(head_chunk).put(put_chunk))
        .with_state(Api { node, store, assets, peers, put_memory, get_memory })
}

/// Why a request failed: the status, and a line for people.
struct HttpError(StatusCode, String);

impl HttpError {
    fn new(status: StatusCode, why: impl Into<String>) -> Self {
        Self(status, why.into())
    }
}

impl IntoResponse for HttpError {
    fn into_response(self) -> Response {
        (self.0, [(header::CACHE_CONTROL, "no-store")], format!("{}\n", self.1)).into_response()
    }
}

type ChunkPath = Path<(String, String)>;

async fn put_chunk(
    State(api): State<Api>,
    Path(name): ChunkPath,
    headers: HeaderMap,
    body: Body,
) -> Result<Response, HttpError> {
    let (asset, hash) = parse_chunk_path(&name)?;
    if headers.contains_key(header::ORIGIN) {
        return Err(HttpError::new(
            StatusCode::FORBIDDEN,
            "chunks cannot be uploaded from a web page",
        ));
    }
    let terms = parse_terms(&headers)?;
    let chain = parse_next_nodes(&headers, api.node)?;
    check_node(&headers, api.node)?;
    let share = reserve_memory(&api.put_memory, expected_bytes(&body)?).await?;

    let Some(next) = chain else {
        let bytes = read_body(body, |_| {}).await?;
        return Ok(store_chunk(&api, asset, hash, bytes, terms).await?.into_response());
    };

    let relay = Relay::start(&*api.peers, next, asset, hash, body.size_hint().exact(), terms);
    let bytes = read_body(body, |slice| relay.pass_on(slice)).await?;
    let own = api.node;
    let stored = async move {
        let stored = store_chunk(&api, asset, hash, bytes, terms).await;

        // A slow node further down the chain must not keep other chunks from this one.
        drop(share);
        match stored {
            Ok(_) => Ok(()),
            Err(HttpError(StatusCode::INSUFFICIENT_STORAGE, why)) => Err(PutError::Full(why)),
            Err(HttpError(_, why)) => Err(PutError::Failed(why)),
        }
    };
    Ok((StatusCode::ACCEPTED, relay.into_body(own, stored)).into_response())
}

/// What the headers of a PUT say of its chunk. A log index of 0 protects nothing from garbage collection.
fn parse_terms(headers: &HeaderMap) -> Result<PutOptions, HttpError> {
    Ok(PutOptions {
        frees_space: parse_number(headers, FREES_SPACE_HEADER)? == Some(1_u64),
        crc: parse_number(headers, CRC_HEADER)?.map(Crc),
        cached_on: parse_number(headers, CACHED_ON_HEADER)?.map(NodeId),
        ..PutOptions::at_index(parse_number(headers, INDEX_HEADER)?.unwrap_or(0))
    })
}

/// The nodes that a PUT is to be passed on to; `None` if it is no part of a chain.
fn parse_next_nodes(headers: &HeaderMap, own: NodeId) -> Result<Option<Vec<NodeId>>, HttpError> {
    let Some(header) = headers.get(CHAIN_HEADER) else { return Ok(None) };
    match header.to_str().ok().and_then(parse_chain) {
        Some(next) if is_valid_chain(own, &next) => Ok(Some(next)),
        _ => Err(HttpError::new(
            StatusCode::BAD_REQUEST,
            format!("{CHAIN_HEADER} is not a short list of other nodes"),
        )),
    }
}

/// Checks a chunk and stores it durably.
async fn store_chunk(
    api: &Api,
    asset: AssetId,
    hash: ChunkHash,
    bytes: Bytes,
    terms: PutOptions,
) -> Result<StatusCode, HttpError> {
    // Whoever sends a checksum could store any bytes under any name. So it counts only where no
    // reader trusts that name yet, and never for bytes that would replace a copy (SEC-1).
    let is_first_write =
        api.assets.is_uploading(asset) && api.store.chunk_bytes(asset, hash).is_none();
    let crc = if is_first_write { terms.crc } else { None };
    let verified =
        tokio::task::spawn_blocking(move || VerifiedChunk::receive(bytes, hash, crc)).await;
    let chunk = verified
        .map_err(|ended| HttpError::new(StatusCode::SERVICE_UNAVAILABLE, ended.to_string()))?
        .map_err(|error| match error {
            InvalidChunk::TooLong => too_long(),
            InvalidChunk::Empty | InvalidChunk::Mismatch { .. } | InvalidChunk::WrongCrc => {
                HttpError::new(StatusCode::UNPROCESSABLE_ENTITY, error.to_string())
            }
        })?;

    // The index is recorded before the PUT is queued, so that garbage collection does not delete a
    // replica that the sender counts on.
    api.store.record_sender_index(asset, terms.log_index);

    let bypasses_cache = terms.cached_on.is_some_and(|node| node != api.node);
    let hints = WriteHints { bypasses_cache, ..WriteHints::default() };
    match api.store.put(Put { asset, chunk, frees_space: terms.frees_space, hints }).await {
        Ok(WriteOutcome::Created) => Ok(StatusCode::CREATED),
        Ok(_) => Ok(StatusCode::OK),
        Err(error) => {
            let status = match error {
                WriteError::Full => StatusCode::INSUFFICIENT_STORAGE,
                WriteError::ReadOnly(_) => StatusCode::SERVICE_UNAVAILABLE,
                WriteError::Io(_) => StatusCode::INTERNAL_SERVER_ERROR,
            };
            tracing::debug!(%asset, %hash, %error, "chunk not stored");
            Err(HttpError::new(status, error.to_string()))
        }
    }
}

async fn get_chunk(
    State(api): State<Api>,
    Path(name): ChunkPath,
    headers: HeaderMap,
) -> Result<Response, HttpError> {
    let (asset, hash) = parse_chunk_path(&name)?;
    let unmet = unmet_condition(&headers, hash);
    if let Some(status) = unmet
        && api.store.chunk_bytes(asset, hash).is_some()
    {
        return Ok(chunk_response(status, hash, Body::empty()));
    }

    let reading = read_stored(&api, asset, hash);
    let stored = if headers.contains_key(SPIN_UP_HEADER) && api.store.may_spin_up(asset, hash) {
        let Ok(stored) = timeout(SPIN_UP_WAIT, reading).await else {
            let refusal =
                HttpError::new(StatusCode::SERVICE_UNAVAILABLE, "the disk is spinning up");
            return Ok(([(SPIN_UP_HEADER, "1")], refusal).into_response());
        };
        stored?
    } else {
        reading.await?
    };
    let (bytes, share) = match stored {
        Some(stored) => stored,
        None => rebuild(&api, asset, hash).await?,
    };
    // That a derived chunk exists is known only now.
    if let Some(status) = unmet {
        return Ok(chunk_response(status, hash, Body::empty()));
    }

    let length = bytes.len();
    let body = |range: Range<usize>| {
        Body::from(Bytes::from_owner(OutgoingBytes { bytes: bytes.slice(range), _share: share }))
    };
    Ok(match requested_range(&headers, hash, length) {
        RequestedRange::All => chunk_response(StatusCode::OK, hash, body(0..length)),
        RequestedRange::Part(range) => {
            let content_range = format!("bytes {}-{}/{length}", range.start, range.end - 1);
            let response = chunk_response(StatusCode::PARTIAL_CONTENT, hash, body(range));
            ([(header::CONTENT_RANGE, content_range)], response).into_response()
        }
        RequestedRange::Unsatisfiable => {
            let refusal =
                HttpError::new(StatusCode::RANGE_NOT_SATISFIABLE, "the range is outside the chunk");
            ([(header::CONTENT_RANGE, format!("bytes */{length}"))], refusal).into_response()
        }
    })
}

/// A stored chunk with its share of memory; `None` if this node does not have it.
async fn read_stored(
    api: &Api,
    asset: AssetId,
    hash: ChunkHash,
) -> Result<Option<(Bytes, OwnedSemaphorePermit)>, HttpError> {
    let unreadable = |error: ChunkReadError| {
        let status = match error {
            ChunkReadError::NotFound => return Ok(None),
            ChunkReadError::Corrupt { .. } => StatusCode::INTERNAL_SERVER_ERROR,
            ChunkReadError::Io(_) => StatusCode::SERVICE_UNAVAILABLE,
        };
        tracing::warn!(%asset, %hash, "{error}");
        Err(HttpError::new(status, error.to_string()))
    };

    // Wait for the disk first, so that requests that wait for a slow disk hold no memory.
    let reading = match api.store.begin_read(asset, hash).await {
        Ok(reading) => reading,
        Err(error) => return unreadable(error),
    };
    let share = reserve_memory(&api.get_memory, reading.bytes() as usize).await?;
    reading.read().await.map(|bytes| Some((bytes, share))).or_else(unreadable)
}

/// A chunk that this node does not store but can provide, with its share of memory.
async fn rebuild(
    api: &Api,
    asset: AssetId,
    hash: ChunkHash,
) -> Result<(Bytes, OwnedSemaphorePermit), HttpError> {
    // Clients take 500 for a damaged copy on this node, which has none.
    let rebuilt = api.assets.rebuild(asset, hash).await.map_err(|failure| {
        tracing::debug!(%asset, %hash, %failure, "cannot rebuild a chunk for a client");
        HttpError::new(StatusCode::SERVICE_UNAVAILABLE, failure.to_string())
    })?;
    let bytes = rebuilt.ok_or_else(not_found)?;

    // Only now, so that rebuilds that wait for their turn do not hold up the reads of players.
    let share = reserve_memory(&api.get_memory, bytes.len()).await?;
    Ok((bytes, share))
}

/// Answered from the index, without reading the disk.
async fn head_chunk(
    State(api): State<Api>,
    Path(name): ChunkPath,
    headers: HeaderMap,
) -> Result<Response, HttpError> {
    let (asset, hash) = parse_chunk_path(&name)?;
    let length = api.store.chunk_bytes(asset, hash).ok_or_else(not_found)?;
    if let Some(status) = unmet_condition(&headers, hash) {
        return Ok(chunk_response(status, hash, Body::empty()));
    }
    let response = chunk_response(StatusCode::OK, hash, Body::empty());
    Ok(([(header::CONTENT_LENGTH, length)], response).into_response())
}

/// Bytes being sent, with their share of memory.
struct OutgoingBytes {
    bytes: Bytes,
    _share: OwnedSemaphorePermit,
}

impl AsRef<[u8]> for OutgoingBytes {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

fn chunk_response(status: StatusCode, hash: ChunkHash, body: Body) -> Response {
    let headers = [
        (header::ETAG, format!("\"{hash}\"")),
        (header::CACHE_CONTROL, CACHE_FOR_EVER.to_owned()),
        (header::ACCEPT_RANGES, "bytes".to_owned()),
        (header::CONTENT_TYPE, "application/octet-stream".to_owned()),
    ];
    (status, headers, body).into_response()
}

fn parse_chunk_path((asset, hash): &(String, String)) -> Result<(AssetId, ChunkHash), HttpError> {
    let is_decimal = asset.bytes().all(|byte| byte.is_ascii_digit());
    match (asset.parse(), hash.parse()) {
        (Ok(asset), Ok(hash)) if is_decimal => Ok((AssetId(asset), hash)),
        _ => Err(HttpError::new(
            StatusCode::BAD_REQUEST,
            "invalid path: expected /chunk/{asset number}/{sha256 in hexadecimal}",
        )),
    }
}

/// A caller that counts replicas by node must not be answered by another node that has the address
/// now.
fn check_node(headers: &HeaderMap, own: NodeId) -> Result<(), HttpError> {
    match parse_number::<u64>(headers, NODE_HEADER)? {
        Some(other) if other != own.0 => Err(HttpError::new(
            StatusCode::MISDIRECTED_REQUEST,
            format!("this is {own}, not {}", NodeId(other)),
        )),
        _ => Ok(()),
    }
}

fn parse_number<T: FromStr>(headers: &HeaderMap, name: &str) -> Result<Option<T>, HttpError> {
    let Some(number) = headers.get(name) else { return Ok(None) };
    let parsed = number.to_str().ok().and_then(|text| text.parse().ok());
    parsed
        .map(Some)
        .ok_or_else(|| HttpError::new(StatusCode::BAD_REQUEST, format!("{name} is not a number")))
}

/// How much memory the body may take: its length if known, or that of the longest chunk.
fn expected_bytes(body: &Body) -> Result<usize, HttpError> {
    match body.size_hint().exact() {
        Some(bytes) => usize::try_from(bytes)
            .ok()
            .filter(|&bytes| bytes <= CHUNK_BYTES_MAX)
            .ok_or_else(too_long),
        None => Ok(CHUNK_BYTES_MAX),
    }
}

/// Waits for a share of a memory budget, which is released when dropped.
async fn reserve_memory(
    memory: &Arc<Semaphore>,
    bytes: usize,
) -> Result<OwnedSemaphorePermit, HttpError> {
    let permits = u32::try_from(bytes).map_err(|_| too_long())?;
    let acquired = timeout(MEMORY_WAIT, Arc::clone(memory).acquire_many_owned(permits)).await;
    let busy = || HttpError::new(StatusCode::SERVICE_UNAVAILABLE, "too many requests for chunks");
    acquired.ok().and_then(Result::ok).ok_or_else(busy)
}

/// Reads a body that is no longer than a chunk. `on_slice` gets its bytes as they arrive.
async fn read_body(mut body: Body, mut on_slice: impl FnMut(Bytes)) -> Result<Bytes, HttpError> {
    let deadline = Instant::now() + BODY_DEADLINE;
    let mut buffer = transfer_buffer(expected_bytes(&body)?);
    let mut length = 0;
    loop {
        let frame = timeout_at(deadline, body.frame()).await;
        let frame = frame.map_err(|_| {
            HttpError::new(StatusCode::REQUEST_TIMEOUT, "timed out reading the request body")
        })?;
        let Some(frame) = frame else { return Ok(buffer.freeze().slice(..length)) };
        let frame =
            frame.map_err(|error| HttpError::new(StatusCode::BAD_REQUEST, error.to_string()))?;
        let Ok(data) = frame.into_data() else { continue };

        let room = buffer.as_mut().get_mut(length..length + data.len()).ok_or_else(too_long)?;
        room.copy_from_slice(&data);
        length += data.len();
        on_slice(data);
    }
}

fn not_found() -> HttpError {
    HttpError::new(StatusCode::NOT_FOUND, "not stored here")
}

fn too_long() -> HttpError {
    HttpError::new(
        StatusCode::PAYLOAD_TOO_LARGE,
        format!("the chunk exceeds the maximum of {CHUNK_BYTES_MAX} bytes"),
    )
}
