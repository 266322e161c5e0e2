//! The frames of a journal file (`internals/formats.md#metadata-journal`).
//!
//! | bytes | content |
//! |---|---|
//! | 4 | magic `VSJF` |
//! | 4 | [`FrameKind`] |
//! | 4 | length of the payload |
//! | 4 | CRC-32C of the payload as it is stored |
//! | 16 | the nonce of an encrypted payload |
//! | 16 | its tag |
//! | 4 | CRC-32C of the file's salt, the frame's offset and the bytes above |
//! | n | the payload in the form of [`vs_core::codec`], and zeros up to the next block |
//!
//! Numbers are little-endian. The first two frames are copies of the [`FileHeader`], in plain and
//! with a salt of zeros.

use std::{collections::BTreeMap, fmt};

use bytes::Bytes;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use vs_core::{
    cipher::{StorageKey, Tag},
    codec,
    crc::Crc,
    id::{ClusterId, NodeId},
};

use super::position::LogPosition;

pub const FORMAT: u32 = 1;
/// Frames begin at multiples of this, so that a torn write cannot damage an earlier frame.
pub const BLOCK_BYTES: u64 = 4_096;
/// The offset of the first frame after the two copies of the file header.
pub(super) const BODY_START: u64 = 2 * BLOCK_BYTES;
pub(super) const FRAME_HEADER_BYTES: usize = 52;
/// A frame is closed once it has this many bytes of rows or entries.
pub const FRAME_BYTES_TARGET: usize = 1 << 20;
/// The longest payload that is read. It has room for the longest batch of the log.
const PAYLOAD_BYTES_MAX: u32 = 64 << 20;

const MAGIC: &[u8; 4] = b"VSJF";
const NAME_PREFIX: &str = "metadata-";
const NAME_SUFFIX: &str = ".vsj";
const TWIN_SUFFIX: &str = ".twin.vsj";

pub(super) type Nonce = [u8; 16];

#[must_use]
pub fn file_name(generation: u32) -> String {
    format!("{NAME_PREFIX}{generation:08}{NAME_SUFFIX}")
}

/// Returns the name of a generation's [twin](super::twin). Earlier releases ignore such a file.
#[must_use]
pub fn twin_name(generation: u32) -> String {
    format!("{NAME_PREFIX}{generation:08}{TWIN_SUFFIX}")
}

/// Returns the generation of a journal file or of its twin, or `None` for any other file.
#[must_use]
pub fn generation_of(name: &str) -> Option<u32> {
    let (digits, _) = name.strip_prefix(NAME_PREFIX)?.split_once('.')?;
    let generation = digits.parse().ok()?;
    (file_name(generation) == name || twin_name(generation) == name).then_some(generation)
}

/// The node that keeps a journal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalOwner {
    pub cluster: ClusterId,
    pub node: NodeId,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileHeader {
    pub format: u32,
    pub owner: JournalOwner,
    /// The salt is random, so that neither stale blocks nor a user's text can pass for a frame.
    pub(super) salt: [u8; 16],
    /// The id of the key that encrypts all other frames, if one does.
    pub key_id: Option<[u8; 8]>,
}

/// What a node needs besides its metadata to run on a new system.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeContext {
    /// The key files of the data directory, by name. The key for encryption at rest is never one.
    pub key_files: BTreeMap<String, String>,
    /// The effective configuration, as TOML.
    pub config: String,
    pub is_sole_voter: bool,
}

impl fmt::Debug for NodeContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("NodeContext").finish_non_exhaustive()
    }
}

/// A key of the state with its value.
pub type Row = (Bytes, Bytes);

/// The frame that completes a base.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct BaseEnd {
    pub(super) position: LogPosition,
    pub(super) row_frames: usize,
}

/// One committed entry of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct JournalEntry {
    /// The [`LogPosition::wall_ms`] after this entry.
    pub wall_ms: u64,
    /// The entry as the log encodes it.
    pub bytes: Bytes,
}

/// Consecutive entries of the log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct EntryBatch {
    /// The position before the first entry.
    pub(super) after: LogPosition,
    pub(super) entries: Vec<JournalEntry>,
}

impl EntryBatch {
    /// Returns the position after the last entry.
    pub(super) fn last(&self) -> LogPosition {
        LogPosition {
            incarnation: self.after.incarnation,
            index: self.after.index.saturating_add(self.entries.len() as u64),
            wall_ms: self.entries.last().map_or(self.after.wall_ms, |entry| entry.wall_ms),
        }
    }
}

/// The type of a frame's payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FrameKind {
    /// A [`FileHeader`].
    Header = 1,
    /// A [`NodeContext`], which replaces any earlier one.
    Context = 2,
    /// A list of [`Row`]s of the base.
    Rows = 3,
    /// A [`BaseEnd`].
    BaseEnd = 4,
    /// An [`EntryBatch`].
    Entries = 5,
    /// The mark that the library went on without this journal. Its payload is nil.
    End = 6,
}

impl FrameKind {
    fn from_number(number: u32) -> Option<Self> {
        let all =
            [Self::Header, Self::Context, Self::Rows, Self::BaseEnd, Self::Entries, Self::End];
        all.into_iter().find(|kind| *kind as u32 == number)
    }
}

/// The header of a frame, after its checksum was verified.
#[derive(Clone, Copy, Debug)]
pub(super) struct FrameHeader {
    pub(super) kind: FrameKind,
    pub(super) payload_bytes: u32,
    payload_crc: Crc,
    nonce: Nonce,
    tag: Tag,
}

impl FrameHeader {
    /// Returns the length of the whole frame, with its padding.
    pub(super) fn frame_bytes(&self) -> u64 {
        (FRAME_HEADER_BYTES as u64 + u64::from(self.payload_bytes)).next_multiple_of(BLOCK_BYTES)
    }
}

/// Encodes and decodes the frames of one file. The default is for the copies of the file header.
#[derive(Clone, Debug, Default)]
pub(super) struct FrameCodec {
    pub(super) salt: [u8; 16],
    pub(super) key: Option<StorageKey>,
}

impl FrameCodec {
    /// Returns the frame to write at `offset`. A nonce must never be used twice.
    pub(super) fn encode(
        &self,
        kind: FrameKind,
        value: &impl Serialize,
        offset: u64,
        nonce: Nonce,
    ) -> Vec<u8> {
        let mut payload = codec::encode(value);
        let tag = self.key.as_ref().map_or(Tag::default(), |key| key.encrypt(&nonce, &mut payload));
        let payload_bytes = u32::try_from(payload.len()).expect("a frame is far below 4 GiB");

        let mut frame = MAGIC.to_vec();
        for number in [kind as u32, payload_bytes, Crc::of(&payload).0] {
            frame.extend(number.to_le_bytes());
        }
        frame.extend(nonce);
        frame.extend(tag);
        frame.extend(self.header_crc(&frame, offset));

        let block_bytes = usize::try_from(BLOCK_BYTES).expect("a block is small");
        frame.extend_from_slice(&payload);
        frame.resize(frame.len().next_multiple_of(block_bytes), 0);
        frame
    }

    /// Returns `None` unless a frame of this file was written at `offset` with these bytes.
    pub(super) fn decode_header(
        &self,
        bytes: &[u8; FRAME_HEADER_BYTES],
        offset: u64,
    ) -> Option<FrameHeader> {
        let (fields, crc) = bytes.split_last_chunk()?;
        let rest = fields.strip_prefix(MAGIC)?;
        if *crc != self.header_crc(fields, offset) {
            return None;
        }

        let (kind, rest) = rest.split_first_chunk()?;
        let (payload_bytes, rest) = rest.split_first_chunk()?;
        let (payload_crc, rest) = rest.split_first_chunk()?;
        let (nonce, tag) = rest.split_first_chunk()?;
        let header = FrameHeader {
            kind: FrameKind::from_number(u32::from_le_bytes(*kind))?,
            payload_bytes: u32::from_le_bytes(*payload_bytes),
            payload_crc: Crc(u32::from_le_bytes(*payload_crc)),
            nonce: *nonce,
            tag: tag.try_into().ok()?,
        };
        (header.payload_bytes <= PAYLOAD_BYTES_MAX).then_some(header)
    }

    /// Returns `None` if the payload is damaged.
    pub(super) fn decode_payload<T: DeserializeOwned>(
        &self,
        header: &FrameHeader,
        mut payload: Vec<u8>,
    ) -> Option<T> {
        if Crc::of(&payload) != header.payload_crc {
            return None;
        }
        if let Some(key) = &self.key
            && !key.decrypt(&header.nonce, header.tag, &mut payload)
        {
            return None;
        }
        codec::decode(&payload).ok()
    }

    fn header_crc(&self, fields: &[u8], offset: u64) -> [u8; 4] {
        Crc::of(&[&self.salt[..], &offset.to_le_bytes(), fields].concat()).to_le_bytes()
    }
}
