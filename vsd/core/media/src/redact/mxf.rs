//! Redacts an MXF file (SMPTE ST 377-1). It is a row of packets, each with a key, a length and a value. An unrecognised packet
//! becomes a fill packet of zeros, which players skip.

use std::collections::BTreeSet;

use super::{
    blanks::{BlanksBuilder, big_endian, index_of, offset_in},
    error::{DAMAGED, RedactError, UNKNOWN_CODEC},
    tags::{is_harmless_value, is_harmless_xmp},
    units::NalCodec,
    window::{BLOCK_BYTES, Window},
};

type Key = [u8; 16];

const SMPTE_PREFIX: [u8; 4] = [0x06, 0x0e, 0x2b, 0x34];
const FILL_KEY: &Key = b"\x06\x0e\x2b\x34\x01\x01\x01\x02\x03\x01\x02\x10\x01\0\0\0";
/// A key, and a length of at most nine bytes.
const HEADER_BYTES_MAX: u64 = 25;
/// The length of a basic UMID with its tag. An extended UMID is longer, and can hold the place of recording.
const BASIC_UMID_BYTES: u64 = 35;

/// What a packet is, by its key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Role {
    /// The header of a partition, an index, or the timecode of a frame.
    Structure,
    Footer,
    /// The list that says what the tags in the sets of metadata mean.
    Primer,
    /// A set of metadata that describes the packages, tracks and codecs.
    Metadata,
    /// The id of the package that a frame belongs to.
    PackageId,
    Picture,
    Audio,
    /// Frames under a key that we do not know.
    UnknownEssence,
    Fill,
    Unknown,
}

fn role_of(key: &Key) -> Role {
    // The eighth byte is the version of the registry, which does not change the meaning.
    match (&key[4..6], &key[8..]) {
        ([2, 5], [0x0d, 1, 2, 1, 1, 4, ..]) => Role::Footer,
        ([2, 5], [0x0d, 1, 2, 1, 1, 5, ..]) => Role::Primer,
        ([2, _], [0x0d, 1, 2, 1, 1, ..] | [0x0d, 1, 3, 1, 4, 1, 1, _]) => Role::Structure,
        ([2, 0x53], [0x0d, 1, 1, 1, ..]) => Role::Metadata,
        ([2, _], [0x0d, 1, 3, 1, 4, 1, 2, _]) => Role::PackageId,
        ([1, 2], [0x0d, 1, 3, 1, 0x05 | 0x15 | 0x18, ..] | [0x0e, 4, 3, 1, 0x15, ..]) => {
            Role::Picture
        }
        ([1, 2], [0x0d, 1, 3, 1, 0x06 | 0x16, ..]) => Role::Audio,
        // Cameras write their lens settings and positions into data elements.
        ([1, 2], [0x0d, 1, 3, 1, 0x07 | 0x17, ..]) => Role::Unknown,
        ([1, 2], _) => Role::UnknownEssence,
        ([1, 1], [3, 1, 2, 0x10, 1, ..]) => Role::Fill,
        _ => Role::Unknown,
    }
}

pub(super) async fn redact(
    file: &mut Window<'_>,
    blanks: &mut BlanksBuilder,
) -> Result<(), RedactError> {
    let mut known_tags = BTreeSet::new();
    let mut has_media = false;
    let mut has_footer = false;

    let mut start = 0;
    while let Some(header) = Header::parse(&file.get(start..start + HEADER_BYTES_MAX).await?) {
        let length = header.value_bytes;
        let value_start = start + header.bytes;
        let end =
            value_start.checked_add(length).filter(|end| *end <= file.file_bytes).ok_or(DAMAGED)?;
        let value = value_start..end;

        let role = role_of(&header.key);
        has_media |= matches!(role, Role::Picture | Role::Audio);
        has_footer |= role == Role::Footer;
        match role {
            Role::Structure | Role::Footer | Role::Audio => {}
            Role::PackageId if length <= BASIC_UMID_BYTES => {}
            Role::Primer => known_tags = tags_of_primer(&file.get(value).await?),
            Role::Metadata => redact_set(value_start, &file.get(value).await?, &known_tags, blanks)
                .ok_or(DAMAGED)?,
            Role::Picture => {
                if is_h264(&file.get(value_start..end.min(value_start + 5)).await?) {
                    for (at, unit) in NalCodec::H264.redacted_in_stream(&file.get(value).await?) {
                        blanks.write(value_start + at, &unit);
                    }
                }
            }
            Role::UnknownEssence => return Err(UNKNOWN_CODEC),
            Role::Fill => file.zero(value, blanks).await?,
            Role::Unknown
                if length <= BLOCK_BYTES && is_harmless_xmp(&file.get(value.clone()).await?) => {}
            Role::Unknown | Role::PackageId => {
                blanks.fill(start..start + FILL_KEY.len() as u64, FILL_KEY);
                blanks.fill(value, b"\0");
            }
        }
        start = end;
    }

    // Bytes that are no packet are a trailer only behind the footer. Before it, frames may follow them.
    if start < file.file_bytes && !has_footer {
        return Err(DAMAGED);
    }
    file.zero(start..file.file_bytes, blanks).await?;
    if has_media { Ok(()) } else { Err(UNKNOWN_CODEC) }
}

/// Whether a frame begins with a NAL unit of H.264. The start codes that begin a frame of MPEG-2 are 0, or above 0xb0.
fn is_h264(frame: &[u8]) -> bool {
    matches!(frame, [0, 0, 0, 1, 1..0x80, ..] | [0, 0, 1, 1..0x80, ..])
}

/// The key and the length with which a packet begins.
#[derive(Debug)]
struct Header {
    key: Key,
    /// The length of the header itself.
    bytes: u64,
    value_bytes: u64,
}

impl Header {
    fn parse(head: &[u8]) -> Option<Self> {
        let (&key, rest) =
            head.split_first_chunk::<16>().filter(|(key, _)| key.starts_with(&SMPTE_PREFIX))?;

        // A length is one byte below 128, or else 128 plus the number of bytes that follow.
        let (&first, rest) = rest.split_first()?;
        let Some(following) = first.checked_sub(0x80) else {
            return Some(Self { key, bytes: 17, value_bytes: first.into() });
        };
        let value_bytes = big_endian(rest.get(..following.into())?);
        Some(Self { key, bytes: 17 + u64::from(following), value_bytes })
    }
}

/// Returns the tags that stand for items of SMPTE's public dictionary, except positions, and for Apple's items of HDR.
fn tags_of_primer(primer: &[u8]) -> BTreeSet<u64> {
    let (entries, _) = primer.get(8..).unwrap_or_default().as_chunks::<18>();
    let is_known = |key: &[u8]| {
        key.starts_with(&SMPTE_PREFIX)
            && matches!(key[8..], [1..=6, ..] | [7, 2, ..] | [0x0e, 0x20, 4, ..])
    };
    entries
        .iter()
        .filter(|entry| is_known(&entry[2..]))
        .map(|entry| big_endian(&entry[..2]))
        .collect()
}

/// Blanks the unrecognised items in a set of metadata. Each item has a tag and a length of two bytes each.
fn redact_set(
    offset: u64,
    set: &[u8],
    known_tags: &BTreeSet<u64>,
    blanks: &mut BlanksBuilder,
) -> Option<()> {
    /// Tags below this one have a fixed meaning, which writers may leave out of the primer.
    const FIRST_DYNAMIC_TAG: u64 = 0x8000;

    let mut rest = set;
    while !rest.is_empty() {
        let (tag, length) = rest.split_off(..4)?.split_at(2);
        let tag = big_endian(tag);
        let value = rest.split_off(..index_of(big_endian(length)))?;

        // Text is in UTF-16, such as a comment that an editor has carried over.
        let text = Vec::from_iter(value.iter().copied().filter(|byte| *byte != 0));
        let is_known = tag < FIRST_DYNAMIC_TAG || known_tags.contains(&tag);
        if !is_known || !is_harmless_value(&text) {
            blanks.zero(offset + offset_in(set, value), value);
        }
    }
    Some(())
}
