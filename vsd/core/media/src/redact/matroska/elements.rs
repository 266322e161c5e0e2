//! Reads the elements of EBML (RFC 8794).

use std::ops::Range;

use crate::redact::blanks::{big_endian, index_of, offset_in};

/// The ids of the elements whose content is read.
pub(super) mod id {
    pub(crate) const HEADER: u64 = 0x1a45_dfa3;
    pub(crate) const SEGMENT: u64 = 0x1853_8067;
    pub(crate) const CLUSTER: u64 = 0x1f43_b675;
    pub(crate) const SIMPLE_BLOCK: u64 = 0xa3;
    pub(crate) const BLOCK_GROUP: u64 = 0xa0;
    pub(crate) const BLOCK: u64 = 0xa1;
    pub(crate) const BLOCK_ADDITIONS: u64 = 0x75a1;
    pub(crate) const TRACK_ENTRY: u64 = 0xae;
    pub(crate) const TRACK_NUMBER: u64 = 0xd7;
    pub(crate) const CODEC_ID: u64 = 0x86;
    pub(crate) const CODEC_PRIVATE: u64 = 0x63a2;
    pub(crate) const CONTENT_ENCODINGS: u64 = 0x6d80;
    pub(crate) const VIDEO: u64 = 0xe0;
    pub(crate) const ALPHA_MODE: u64 = 0x53c0;
    pub(crate) const SIMPLE_TAG: u64 = 0x67c8;
    pub(crate) const TAG_NAME: u64 = 0x45a3;
    pub(crate) const ATTACHED_FILE: u64 = 0x61a7;
    pub(crate) const FILE_DATA: u64 = 0x465c;
}

/// An element, and where it is in the file.
#[derive(Clone, Debug)]
pub(super) struct Element {
    pub(super) id: u64,
    start: u64,
    pub(super) content: Range<u64>,
}

impl Element {
    pub(super) const HEADER_BYTES_MAX: u64 = 12;

    /// Reads the header of the element at `start`. Returns `None` if it is invalid, or if the element does not end by `limit`.
    /// A segment or a cluster may have an unknown length, and then reaches to `limit`.
    pub(super) fn parse(start: u64, bytes: &[u8], limit: u64) -> Option<Self> {
        let id_bytes = bytes.first()?.leading_zeros() as usize + 1;
        if id_bytes > 4 {
            return None;
        }
        let (id, rest) = bytes.split_at_checked(id_bytes)?;
        let id = big_endian(id);
        let (length, rest) = split_number(rest)?;
        let content_start = start + offset_in(bytes, rest);

        let length_bits = 7 * (offset_in(bytes, rest) - id_bytes as u64);
        let is_unknown = length == (1 << length_bits) - 1;
        let end = if is_unknown && matches!(id, id::SEGMENT | id::CLUSTER) {
            limit
        } else {
            content_start + length
        };
        (content_start <= end && end <= limit).then_some(Self {
            id,
            start,
            content: content_start..end,
        })
    }

    pub(super) fn range(&self) -> Range<u64> {
        self.start..self.content.end
    }

    /// Returns where a part of this element's `content` is in the file.
    pub(super) fn offset_of(&self, content: &[u8], part: &[u8]) -> u64 {
        self.content.start + offset_in(content, part)
    }
}

/// Splits off a number of variable length. The leading zeros of its first byte count its further bytes.
pub(super) fn split_number(bytes: &[u8]) -> Option<(u64, &[u8])> {
    let first = bytes.first().filter(|first| **first != 0)?;
    let length = first.leading_zeros() as usize + 1;
    let (number, rest) = bytes.split_at_checked(length)?;
    Some((big_endian(number) & ((1 << (7 * length)) - 1), rest))
}

/// Returns the content of the first element with this id within the content of a group.
pub(super) fn find(mut group: &[u8], id: u64) -> Option<&[u8]> {
    loop {
        let element = Element::parse(0, group, group.len() as u64)?;
        let (whole, rest) = group.split_at(index_of(element.content.end));
        if element.id == id {
            return Some(&whole[index_of(element.content.start)..]);
        }
        group = rest;
    }
}
