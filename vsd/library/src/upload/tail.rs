//! The end of a file, which its client sends first because it holds the index of an MP4.
//!
//! ffmpeg reads the index before any frame, so without it such a file could have no head start. The
//! bytes come again in their place, and only those are spooled.

use bytes::Bytes;
use vs_core::{error::Failure, limit::TAIL_BYTES_MAX};
use vs_wire::v1;

use super::begin::invalid;

/// The last bytes of a file, as its client says that they will be.
#[derive(Clone, Debug)]
pub(super) struct Tail {
    /// Where they begin in the file.
    pub(super) offset: u64,
    pub(super) bytes: Bytes,
}

impl Tail {
    /// This many bytes of the file from the offset `at`, if all of them are in the tail.
    pub(super) fn read(&self, at: u64, bytes: usize) -> Option<Bytes> {
        let start = usize::try_from(at.checked_sub(self.offset)?).ok()?;
        let end = start.checked_add(bytes)?;
        (end <= self.bytes.len()).then(|| self.bytes.slice(start..end))
    }

    /// The part of the tail that lies before the offset `end` of the file, if that is within the tail.
    pub(super) fn until(&self, end: u64) -> Option<Bytes> {
        self.read(self.offset, usize::try_from(end.checked_sub(self.offset)?).ok()?)
    }
}

/// Collects a tail from the first messages of an `Append` call.
#[derive(Debug, Default)]
pub(super) struct TailBuilder(Vec<u8>);

impl TailBuilder {
    pub(super) fn push(&mut self, message: &v1::AppendRequest) -> Result<(), Failure> {
        if !message.data.is_empty() {
            return Err(invalid("a message has both data and a part of the tail".to_owned()));
        }
        if self.0.len() + message.tail.len() > TAIL_BYTES_MAX {
            return Err(invalid(format!("the tail exceeds the maximum of {TAIL_BYTES_MAX} bytes")));
        }
        self.0.extend_from_slice(&message.tail);
        Ok(())
    }

    /// The tail of a file with this declared size. `None` if none was sent, or it cannot be one.
    pub(super) fn finish(self, file_bytes: Option<u64>) -> Option<Tail> {
        let offset = file_bytes?.checked_sub(self.0.len() as u64)?;
        if self.0.is_empty() { None } else { Some(Tail { offset, bytes: self.0.into() }) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(tail: impl Into<Bytes>) -> v1::AppendRequest {
        v1::AppendRequest { tail: tail.into(), ..v1::AppendRequest::default() }
    }

    #[test]
    fn only_ranges_inside_the_tail_are_read_from_it() {
        let mut builder = TailBuilder::default();
        builder.push(&message("678")).expect("it is short");
        builder.push(&message("9")).expect("it is short");
        let tail = builder.finish(Some(10)).expect("it fits");

        assert_eq!(tail.read(7, 3), Some(Bytes::from("789")));
        assert_eq!([tail.read(5, 2), tail.read(9, 2), tail.read(u64::MAX, 2)], [None, None, None]);
    }

    #[test]
    fn a_tail_has_a_limit() {
        let mut builder = TailBuilder::default();
        builder.push(&message(vec![0; TAIL_BYTES_MAX])).expect("it is at the limit");
        assert!(builder.push(&message("x")).is_err());
        assert!(builder.finish(Some(10)).is_none(), "it is longer than its file");
    }
}
