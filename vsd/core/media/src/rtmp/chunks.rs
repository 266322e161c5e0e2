//! The chunk streams of RTMP, which interleave messages. They have nothing to do with stored chunks.

use std::collections::BTreeMap;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use vs_core::{
    error::{ErrorCode, Failure},
    media::boxes::u32_at,
};

const STREAMS_MAX: usize = 16;
/// For all messages together that have begun and not ended.
pub(super) const OPEN_BYTES_MAX: usize = 8 << 20;
const FIRST_CHUNK_BYTES: usize = 128;

/// In place of a time of 4 h 39 min or more, which then follows the header.
const TIME_IS_EXTENDED: u32 = 0xff_ffff;

const SET_CHUNK_SIZE: u8 = 1;
const ABORT: u8 = 2;

// The forms of a header. Each leaves out more than the one before.
const WHOLE: u8 = 0;
const SAME_STREAM: u8 = 1;
const ONLY_TIME: u8 = 2;
const NOTHING_NEW: u8 = 3;

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Message {
    pub(super) kind: u8,
    pub(super) time_ms: u32,
    pub(super) body: Bytes,
}

/// What the next header of a chunk stream may leave out.
#[derive(Clone, Copy, Debug, Default)]
struct Header {
    kind: u8,
    length: usize,
    time_ms: u32,
    /// The field as it was sent: a time in a whole header, and otherwise a difference.
    time_field: u32,
    is_extended: bool,
}

#[derive(Debug, Default)]
struct ChunkStream {
    header: Header,
    body: Vec<u8>,
}

#[derive(Debug)]
pub(super) struct Reader {
    streams: BTreeMap<u32, ChunkStream>,
    chunk_bytes: usize,
}

impl Default for Reader {
    fn default() -> Self {
        Self { streams: BTreeMap::new(), chunk_bytes: FIRST_CHUNK_BYTES }
    }
}

impl Reader {
    /// Takes whole chunks from `input` until a message is complete.
    pub(super) fn next(&mut self, input: &mut BytesMut) -> Result<Option<Message>, Failure> {
        loop {
            let mut rest = &input[..];
            let Some((id, header)) = self.read_header(&mut rest) else { return Ok(None) };
            self.check_limits(id, header)?;

            let stream = self.streams.entry(id).or_default();
            let missing = header.length.checked_sub(stream.body.len());
            let missing = missing
                .ok_or_else(|| violation("the length of a message changed between chunks"))?;
            let Some(data) = rest.split_off(..missing.min(self.chunk_bytes)) else {
                return Ok(None);
            };
            stream.header = header;
            stream.body.extend_from_slice(data);
            input.advance(input.len() - rest.len());
            if stream.body.len() < header.length {
                continue;
            }

            let body = Bytes::from(std::mem::take(&mut stream.body));
            match (header.kind, u32_at(&body, 0)) {
                (SET_CHUNK_SIZE, Some(bytes @ 1..)) => self.chunk_bytes = bytes as usize,
                (SET_CHUNK_SIZE, _) => return Err(violation("the chunk size is 0")),
                (ABORT, Some(id)) => {
                    self.streams.entry(id).and_modify(|it| it.body = Vec::new());
                }
                (kind, _) => return Ok(Some(Message { kind, time_ms: header.time_ms, body })),
            }
        }
    }

    /// The id of the chunk stream, and its header from now on. `None` until all of it has arrived.
    fn read_header(&self, rest: &mut &[u8]) -> Option<(u32, Header)> {
        let first = rest.try_get_u8().ok()?;
        let form = first >> 6;
        let id = match first & 0x3f {
            0 => 64 + u32::from(rest.try_get_u8().ok()?),
            1 => 64 + u32::from(rest.try_get_u16_le().ok()?),
            id => id.into(),
        };

        let known = self.streams.get(&id);
        let mut header = known.map(|stream| stream.header).unwrap_or_default();
        if form <= ONLY_TIME {
            header.time_field = take_u24(rest)?;
            header.is_extended = header.time_field == TIME_IS_EXTENDED;
        }
        if form <= SAME_STREAM {
            header.length = take_u24(rest)? as usize;
            header.kind = rest.try_get_u8().ok()?;
        }
        if form == WHOLE {
            let _message_stream = rest.try_get_u32().ok()?;
        }

        // Some publishers repeat an extended time in each chunk of a message, and some do not.
        let continues = form == NOTHING_NEW && known.is_some_and(|stream| !stream.body.is_empty());
        if header.is_extended && (!continues || u32_at(rest, 0)? == header.time_field) {
            header.time_field = rest.try_get_u32().ok()?;
        }

        if form == WHOLE {
            header.time_ms = header.time_field;
        } else if !continues {
            header.time_ms = header.time_ms.wrapping_add(header.time_field);
        }
        Some((id, header))
    }

    fn check_limits(&self, id: u32, header: Header) -> Result<(), Failure> {
        let others = self.streams.iter().filter(|(other, _)| **other != id);
        if others.clone().count() >= STREAMS_MAX {
            return Err(violation(format!("it uses more than {STREAMS_MAX} chunk streams")));
        }

        let open_bytes: usize = others.map(|(_, stream)| stream.body.len()).sum();
        if open_bytes + header.length > OPEN_BYTES_MAX {
            return Err(violation(format!(
                "a message is longer than {} MiB",
                OPEN_BYTES_MAX >> 20
            )));
        }
        Ok(())
    }
}

fn take_u24(rest: &mut &[u8]) -> Option<u32> {
    rest.try_get_uint(3).ok()?.try_into().ok()
}

/// Where a message of the server goes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Lane {
    pub(super) chunk_stream: u8,
    pub(super) message_stream: u32,
}

pub(super) fn write(to: &mut Vec<u8>, lane: Lane, kind: u8, body: &[u8]) {
    to.put_u8(WHOLE << 6 | lane.chunk_stream);
    to.put_uint(0, 3);
    to.put_uint(body.len() as u64, 3);
    to.put_u8(kind);
    to.put_u32_le(lane.message_stream);

    for (nth, chunk) in body.chunks(FIRST_CHUNK_BYTES).enumerate() {
        if nth > 0 {
            to.put_u8(NOTHING_NEW << 6 | lane.chunk_stream);
        }
        to.put_slice(chunk);
    }
}

pub(super) fn violation(why: impl std::fmt::Display) -> Failure {
    Failure::new(ErrorCode::Invalid, "RTMP protocol error from the publisher").because(why)
}
