//! Reads a file in large blocks, for parsers that ask for a few bytes at a time.

use std::ops::Range;

use bytes::Bytes;
use futures::future::BoxFuture;
use vs_core::error::Failure;

use super::{
    blanks::{BlanksBuilder, index_of},
    error::RedactError,
};

/// How much is read at a time.
pub(super) const BLOCK_BYTES: u64 = 4 << 20;
/// The longest index, frame or other part that is held in memory.
pub(super) const PART_BYTES_MAX: u64 = 128 << 20;
pub(super) const TOO_LARGE: RedactError =
    RedactError::Unrecognised("a part of it is too large to be checked");

/// Reads a range of a file.
pub type ReadRange<'a> =
    &'a (dyn Fn(Range<u64>) -> BoxFuture<'static, Result<Bytes, Failure>> + Sync);

/// A file, with the block of it that was read last.
pub(super) struct Window<'a> {
    pub(super) file_bytes: u64,
    read: ReadRange<'a>,
    start: u64,
    block: Bytes,
}

impl<'a> Window<'a> {
    pub(super) fn new(file_bytes: u64, read: ReadRange<'a>) -> Self {
        Self { file_bytes, read, start: 0, block: Bytes::new() }
    }

    /// Returns the bytes of a range, or fewer at the end of the file.
    pub(super) async fn get(&mut self, range: Range<u64>) -> Result<Bytes, RedactError> {
        let end = range.end.min(self.file_bytes);
        let start = range.start.min(end);
        if end - start > PART_BYTES_MAX {
            return Err(TOO_LARGE);
        }

        if start < self.start || end > self.start + self.block.len() as u64 {
            let block_end = self.file_bytes.min(end.max(start + BLOCK_BYTES));
            self.block = (self.read)(start..block_end).await?;
            self.start = start;
        }
        Ok(self.block.slice(index_of(start - self.start)..index_of(end - self.start)))
    }

    /// Overwrites a range of any length with zeros, unless it consists of zeros already.
    pub(super) async fn zero(
        &mut self,
        range: Range<u64>,
        blanks: &mut BlanksBuilder,
    ) -> Result<(), RedactError> {
        for start in range.clone().step_by(index_of(BLOCK_BYTES)) {
            let block = self.get(start..range.end.min(start + BLOCK_BYTES)).await?;
            if block.iter().any(|byte| *byte != 0) {
                blanks.fill(start..range.end, b"\0");
                break;
            }
        }
        Ok(())
    }
}
