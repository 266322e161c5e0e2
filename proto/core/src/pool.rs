//! Pools of buffers for chunks.
//!
//! A new buffer of 2 MiB costs a page fault for every 4 KiB, about as much as reading it from the
//! page cache.

use std::{
    ops::Range,
    sync::{Arc, LazyLock, Mutex},
};

use bytes::Bytes;

use crate::sync::lock;

/// Shorter buffers are not pooled.
const KEPT_BYTES_MIN: usize = 64 << 10;
/// The most memory that is kept.
const IDLE_BYTES_MAX: usize = 64 << 20;

const PAGE_BYTES: usize = 4096;

/// Returns a buffer from the pool that all transfers of this process share. It may still hold the bytes of its last use.
#[must_use]
pub fn transfer_buffer(length: usize) -> PooledBuffer {
    static POOL: LazyLock<Arc<BufferPool>> = LazyLock::new(Arc::default);
    POOL.take(length)
}

/// Buffers that are not in use, the longest unused first.
#[derive(Debug, Default)]
pub struct BufferPool(Mutex<Vec<Vec<u8>>>);

/// A buffer that returns to its pool when it is dropped.
#[derive(Debug)]
pub struct PooledBuffer {
    bytes: Vec<u8>,
    used: Range<usize>,
    pool: Arc<BufferPool>,
}

impl BufferPool {
    /// A buffer of `length` bytes. It may still hold the bytes of its last use.
    pub fn take(self: &Arc<Self>, length: usize) -> PooledBuffer {
        // There are only a few sizes, so that buffers can be reused. Each has a page for alignment
        // and one for a header, or a whole chunk would take a buffer of twice its size.
        let size = length.saturating_sub(PAGE_BYTES).next_power_of_two() + 2 * PAGE_BYTES;

        let mut idle = lock(&self.0);
        let fitting = idle.iter().rposition(|bytes| bytes.len() == size).map(|at| idle.remove(at));
        drop(idle);
        let bytes = fitting.unwrap_or_else(|| vec![0; size]);

        // The buffer starts on a page boundary. malloc returns an address 16 bytes past one, and
        // AMD's Zen 3 and 4 copy to that from the page cache many times more slowly.
        let start = bytes.as_ptr().align_offset(PAGE_BYTES) % PAGE_BYTES;
        PooledBuffer { bytes, used: start..start + length, pool: Arc::clone(self) }
    }
}

impl AsMut<[u8]> for PooledBuffer {
    fn as_mut(&mut self) -> &mut [u8] {
        &mut self.bytes[self.used.clone()]
    }
}

impl PooledBuffer {
    /// Shares the buffer without a copy. It returns to the pool with the last reference.
    pub fn freeze(self) -> Bytes {
        Bytes::from_owner(self)
    }
}

impl AsRef<[u8]> for PooledBuffer {
    fn as_ref(&self) -> &[u8] {
        &self.bytes[self.used.clone()]
    }
}

impl Drop for PooledBuffer {
    fn drop(&mut self) {
        let bytes = std::mem::take(&mut self.bytes);
        if bytes.len() < KEPT_BYTES_MIN {
            return;
        }

        let mut idle = lock(&self.pool.0);
        idle.push(bytes);
        while idle.iter().map(Vec::len).sum::<usize>() > IDLE_BYTES_MAX {
            idle.remove(0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn buffers_are_reused_and_the_pool_is_bounded() {
        let pool = Arc::new(BufferPool::default());
        let mut buffer = pool.take(100_000);
        buffer.as_mut().fill(7);
        let bytes = buffer.freeze();
        let part = bytes.slice(10..20);
        drop(bytes);
        assert_eq!((&part[..], pool.0.lock().expect("sound").len()), (&[7; 10][..], 0));
        drop(part);
        assert_eq!(pool.0.lock().expect("sound").len(), 1);
        assert_eq!(pool.take(70_000).as_ref().len(), 70_000, "a buffer of the same size class");
        assert_eq!(pool.0.lock().expect("sound").len(), 1);
        let many: Vec<_> = (0..100).map(|_| pool.take(2 << 20)).collect();
        drop(many);
        assert!(
            pool.0.lock().expect("sound").iter().map(Vec::len).sum::<usize>() <= IDLE_BYTES_MAX
        );
    }
}
