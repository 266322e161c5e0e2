//! Finds boxes in MP4 data (ISO/IEC 14496-12). Invalid data has no boxes.

/// Fields of a visual sample entry before its boxes.
pub const VISUAL_ENTRY_BYTES: usize = 78;
/// The size of an audio sample entry's fields before its child boxes. They end with the sample rate, in 16.16 bits.
pub const AUDIO_ENTRY_BYTES: usize = 28;

/// The beginning of a box. Its length may be anything, since it is not checked.
#[derive(Clone, Copy, Debug)]
pub struct BoxHeader {
    pub kind: [u8; 4],
    pub header_bytes: usize,
    /// The length of the box, with its header.
    pub length: u64,
}

impl BoxHeader {
    /// The header of a box whose length has 64 bits.
    pub const BYTES_MAX: usize = 16;

    /// `None` if the bytes end within the header.
    #[must_use]
    pub fn parse(bytes: &[u8]) -> Option<Self> {
        // A length of 1 means that the real length follows the kind.
        let (header_bytes, length) = match u32_at(bytes, 0)? {
            1 => (Self::BYTES_MAX, u64::from_be_bytes(*bytes.get(8..)?.first_chunk()?)),
            length => (8, length.into()),
        };
        Some(Self { kind: *bytes.get(4..)?.first_chunk()?, header_bytes, length })
    }
}

/// The boxes directly inside `parent`, with their contents. Stops at the first invalid one.
pub fn boxes(parent: &[u8]) -> impl Iterator<Item = ([u8; 4], &[u8])> {
    let mut rest = parent;
    std::iter::from_fn(move || {
        let (whole, behind) = rest.split_at_checked(u32_at(rest, 0)? as usize)?;
        let (kind, body) = whole.get(4..)?.split_first_chunk()?;
        rest = behind;
        Some((*kind, body))
    })
}

/// The content of the first box of a kind.
#[must_use]
pub fn find<'a>(parent: &'a [u8], kind: &[u8; 4]) -> Option<&'a [u8]> {
    boxes(parent).find(|(name, _)| name == kind).map(|(_, body)| body)
}

/// A box that describes the codec or the colours of a video track, such as `avcC`.
#[must_use]
pub fn find_in_visual_entry<'a>(trak: &'a [u8], kind: &[u8; 4]) -> Option<&'a [u8]> {
    find(sample_entry(trak)?.get(VISUAL_ENTRY_BYTES..)?, kind)
}

/// The content of the box that describes the samples of a track.
#[must_use]
pub fn sample_entry(trak: &[u8]) -> Option<&[u8]> {
    let stsd = [b"mdia", b"minf", b"stbl", b"stsd"].into_iter().try_fold(trak, find)?;
    boxes(stsd.get(8..)?).next().map(|(_, entry)| entry)
}

/// The big-endian number at a byte offset; none if the data is too short.
#[must_use]
pub fn u32_at(bytes: &[u8], at: usize) -> Option<u32> {
    bytes.get(at..)?.first_chunk().copied().map(u32::from_be_bytes)
}

/// `N` big-endian words at a byte offset.
#[must_use]
pub fn words_at<const N: usize>(bytes: &[u8], at: usize) -> Option<[u32; N]> {
    let mut words = [0; N];
    for (nth, word) in words.iter_mut().enumerate() {
        *word = u32_at(bytes, at + 4 * nth)?;
    }
    Some(words)
}
