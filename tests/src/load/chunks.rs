//! Clients that put chunks over HTTP while the node is killed and restarted (DUR-1, INT-1).
//!
//! A put without a response may be stored or not, so it is repeated until it is acknowledged. From
//! then on the chunk must be there, unchanged. Chunks are generated from seeds, so their bytes need
//! not be kept.

use std::{
    io,
    sync::{
        Mutex, MutexGuard,
        atomic::{AtomicBool, AtomicU64, Ordering},
    },
    thread,
    time::Duration,
};

use crate::{hash::sha256_of, http, random::Rng};

/// Clients that put chunks at the same time.
pub const CHUNK_CLIENTS: u64 = 16;
/// Bytes of new chunks; once they are stored, only known chunks are put.
const BYTES_MAX: u64 = 256 << 20;
const CHUNK_BYTES_MAX: u64 = 2 << 20;
/// The first asset that chunks belong to: too high to be given to an upload.
const ASSETS: u64 = 1 << 40;
/// Wait before a put is repeated.
const PAUSE: Duration = Duration::from_millis(5);

/// A chunk, by what it is generated from.
#[derive(Clone, Debug)]
struct Chunk {
    asset: u64,
    seed: u64,
    bytes: u64,
    sha256: String,
}

impl Chunk {
    /// A chunk of any valid length; most are short, so that there are many.
    fn new(rng: &mut Rng) -> Self {
        let bytes = match rng.below(8) {
            0 => CHUNK_BYTES_MAX - rng.below(10_000),
            1 => 1 + rng.below(100),
            _ => 1 + rng.below(256 << 10),
        };
        let chunk = Self {
            asset: ASSETS + rng.below(3),
            seed: rng.next_u64(),
            bytes,
            sha256: String::new(),
        };
        Self { sha256: sha256_of(&chunk.content()), ..chunk }
    }

    fn content(&self) -> Vec<u8> {
        let mut rng = Rng::seeded(self.seed);
        let length = usize::try_from(self.bytes).expect("a chunk fits in memory");

        let mut content = Vec::with_capacity(length + 8);
        while content.len() < length {
            content.extend_from_slice(&rng.next_u64().to_le_bytes());
        }
        content.truncate(length);
        content
    }

    fn path(&self) -> String {
        format!("/chunk/{}/{}", self.asset, self.sha256)
    }
}

/// The chunks that are acknowledged.
#[derive(Debug, Default)]
pub struct ChunkLoad {
    chunks: Mutex<Vec<Chunk>>,
    bytes: AtomicU64,
}

impl ChunkLoad {
    fn chunks(&self) -> MutexGuard<'_, Vec<Chunk>> {
        self.chunks.lock().expect("no client failed")
    }

    /// How many chunks are acknowledged.
    #[must_use]
    pub fn len(&self) -> usize {
        self.chunks().len()
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// One client: puts chunks until it is stopped, some of them again.
    pub fn run(&self, addr: &str, is_stopped: &AtomicBool, rng: &mut Rng) {
        while !is_stopped.load(Ordering::SeqCst) {
            match self.known(rng) {
                Some(known) => {
                    if let Some(status) = put(addr, &known, is_stopped) {
                        assert_eq!(
                            status, 200,
                            "an acknowledged chunk was created again: {known:?}"
                        );
                    }
                }
                None => {
                    let new = Chunk::new(rng);
                    if put(addr, &new, is_stopped).is_some() {
                        self.bytes.fetch_add(new.bytes, Ordering::SeqCst);
                        self.chunks().push(new);
                    }
                }
            }
        }
    }

    /// A known chunk to put again: sometimes, and always once enough are stored.
    fn known(&self, rng: &mut Rng) -> Option<Chunk> {
        let is_enough = self.bytes.load(Ordering::SeqCst) >= BYTES_MAX;
        let chunks = self.chunks();
        let puts_again = !chunks.is_empty() && (is_enough || rng.below(8) == 0);
        puts_again.then(|| chunks[rng.index(chunks.len())].clone())
    }

    /// Requires that every acknowledged chunk is there, byte for byte.
    pub fn check(&self, addr: &str) {
        // The clients wait meanwhile. Otherwise each check would leave more for the next one.
        for chunk in self.chunks().iter() {
            let answer =
                http::get(addr, &chunk.path()).unwrap_or_else(|| panic!("no answer for {chunk:?}"));
            let text = || String::from_utf8_lossy(&answer.body);
            assert_eq!(answer.status, 200, "an acknowledged chunk is lost: {chunk:?}: {}", text());
            assert_eq!(
                sha256_of(&answer.body),
                chunk.sha256,
                "an acknowledged chunk has changed: {chunk:?}"
            );
        }
    }
}

/// Puts a chunk until it is acknowledged; the status, or `None` when stopped before.
fn put(addr: &str, chunk: &Chunk, is_stopped: &AtomicBool) -> Option<u16> {
    let content = chunk.content();
    while !is_stopped.load(Ordering::SeqCst) {
        match http::ask(addr, "PUT", &chunk.path(), &[], &content) {
            Ok(answer) if matches!(answer.status, 200 | 201) => return Some(answer.status),
            // the node stops or is overloaded, and has not stored the chunk
            Ok(answer) if answer.status == 503 => thread::sleep(PAUSE),
            Ok(answer) => {
                panic!("{chunk:?}: {} {}", answer.status, String::from_utf8_lossy(&answer.body))
            }
            Err(error) => {
                assert_ne!(error.kind(), io::ErrorKind::WouldBlock, "the node hangs: {chunk:?}");
                thread::sleep(PAUSE);
            }
        }
    }
    None
}
