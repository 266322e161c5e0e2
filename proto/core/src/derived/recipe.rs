//! The recipe of a derived chunk, as it is stored (`internals/formats.md#recipes`).
//!
//! ```text
//! recipe = 0x01, varint(bytes of ops), ops, literals
//! op     = varint(literal length), varint(copy length), varint(zigzag(gap) * sources + source)
//! ```
//!
//! An op appends the next literals, and then a range of a source. `gap` is the distance from where
//! the recipe's last copy from that source ended, or from 0. Literals that are left over come last.

use std::ops::Range;

const FORMAT: u8 = 1;

/// Bytes that a chunk has in common with a source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CopiedRange {
    /// Where they are in the chunk.
    pub at: usize,
    pub length: usize,
    /// The number of the source.
    pub source: usize,
    /// Where they are in the source, counted from the end of its init segment.
    pub offset: u64,
}

impl CopiedRange {
    /// Where the bytes are in the source.
    #[must_use]
    pub fn in_source(&self) -> Range<u64> {
        self.offset..self.offset + self.length as u64
    }

    /// Where they end in the chunk.
    #[must_use]
    pub fn end(&self) -> usize {
        self.at + self.length
    }
}

/// A decoded recipe.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recipe {
    /// The chunk with its literals in place, and zeros where the copies belong.
    pub frame: Vec<u8>,
    /// In the order of the chunk. Each is inside the chunk and inside its source.
    pub copies: Vec<CopiedRange>,
}

/// Why bytes are no recipe of a chunk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidRecipe {
    #[error("it has format {0}, which this release does not support")]
    UnknownFormat(u8),
    #[error("it is truncated")]
    Truncated,
    #[error("it contains a number that exceeds 64 bits")]
    NumberTooLarge,
    #[error("it copies no bytes, or bytes outside of a track")]
    InvalidCopy,
    #[error("its output length does not match the chunk's")]
    WrongLength,
}

/// The recipe of `chunk`, for an original with this many sources.
///
/// # Panics
/// When the copies overlap, are out of order, or are outside of the chunk.
#[must_use]
pub fn encode(chunk: &[u8], copies: &[CopiedRange], sources: usize) -> Vec<u8> {
    let mut ops = Vec::new();
    let mut literals = Vec::new();
    let mut source_ends = vec![0_u64; sources];
    let mut done = 0;

    for copy in copies {
        let gap = copy.offset.wrapping_sub(source_ends[copy.source]).cast_signed();
        put_varint(&mut ops, (copy.at - done) as u64);
        put_varint(&mut ops, copy.length as u64);
        put_varint(&mut ops, zigzag(gap) * sources as u64 + copy.source as u64);

        literals.extend_from_slice(&chunk[done..copy.at]);
        source_ends[copy.source] = copy.in_source().end;
        done = copy.end();
    }
    literals.extend_from_slice(&chunk[done..]);

    let mut recipe = vec![FORMAT];
    put_varint(&mut recipe, ops.len() as u64);
    recipe.extend(ops);
    recipe.extend(literals);
    recipe
}

/// Decodes the recipe of a chunk of this length. `source_bytes` has the length of each source.
///
/// # Errors
/// When the recipe is damaged, or is not for such a chunk and such sources.
pub fn decode(
    recipe: &[u8],
    chunk_bytes: usize,
    source_bytes: &[u64],
) -> Result<Recipe, InvalidRecipe> {
    let mut frame = vec![0; chunk_bytes];
    let copies = decode_into(recipe, &mut frame, source_bytes)?;
    Ok(Recipe { frame, copies })
}

/// Writes the literal bytes of a recipe into `frame`, and returns the copies that fill all the rest of it.
pub(super) fn decode_into(
    recipe: &[u8],
    frame: &mut [u8],
    source_bytes: &[u64],
) -> Result<Vec<CopiedRange>, InvalidRecipe> {
    let (&format, mut body) = recipe.split_first().ok_or(InvalidRecipe::Truncated)?;
    if format != FORMAT {
        return Err(InvalidRecipe::UnknownFormat(format));
    }
    let ops_bytes = take_length(&mut body)?;
    let (mut ops, mut literals) =
        body.split_at_checked(ops_bytes).ok_or(InvalidRecipe::Truncated)?;

    let chunk_bytes = frame.len();
    let mut copies = Vec::new();
    let mut source_ends = vec![0; source_bytes.len()];
    let mut done = 0;

    while !ops.is_empty() {
        let literal_bytes = take_length(&mut ops)?;
        let literal = literals.split_off(..literal_bytes).ok_or(InvalidRecipe::Truncated)?;
        let place = frame[done..].get_mut(..literal_bytes).ok_or(InvalidRecipe::WrongLength)?;
        place.copy_from_slice(literal);
        done += literal_bytes;

        let copy = take_copy(&mut ops, done, &source_ends, source_bytes)?;
        if copy.length > chunk_bytes - done {
            return Err(InvalidRecipe::WrongLength);
        }
        source_ends[copy.source] = copy.in_source().end;
        done = copy.end();
        copies.push(copy);
    }

    if literals.len() != chunk_bytes - done {
        return Err(InvalidRecipe::WrongLength);
    }
    frame[done..].copy_from_slice(literals);
    Ok(copies)
}

/// Reads the last two numbers of an op, and checks that the copy is inside its source.
fn take_copy(
    ops: &mut &[u8],
    at: usize,
    source_ends: &[u64],
    source_bytes: &[u64],
) -> Result<CopiedRange, InvalidRecipe> {
    let length = take_length(ops)?;
    let gap_and_source = take_varint(ops)?;

    let sources = source_bytes.len() as u64;
    let source = gap_and_source.checked_rem(sources).and_then(|no| usize::try_from(no).ok());
    let source = source.ok_or(InvalidRecipe::InvalidCopy)?;
    let gap = unzigzag(gap_and_source / sources);

    let offset = source_ends[source].checked_add_signed(gap).ok_or(InvalidRecipe::InvalidCopy)?;
    let is_inside =
        offset.checked_add(length as u64).is_some_and(|end| end <= source_bytes[source]);
    if length == 0 || !is_inside {
        return Err(InvalidRecipe::InvalidCopy);
    }
    Ok(CopiedRange { at, length, source, offset })
}

/// LEB128: seven bits a byte, the lowest first. The top bit says that another byte follows.
fn put_varint(to: &mut Vec<u8>, mut number: u64) {
    while number >= 0x80 {
        to.push(number.to_le_bytes()[0] | 0x80);
        number >>= 7;
    }
    to.push(number.to_le_bytes()[0]);
}

fn take_varint(from: &mut &[u8]) -> Result<u64, InvalidRecipe> {
    let mut number = 0;
    for shift in (0..u64::BITS).step_by(7) {
        let byte = *from.split_off_first().ok_or(InvalidRecipe::Truncated)?;
        let bits = u64::from(byte & 0x7f);
        if (bits << shift) >> shift != bits {
            break;
        }

        number |= bits << shift;
        if byte < 0x80 {
            return Ok(number);
        }
    }
    Err(InvalidRecipe::NumberTooLarge)
}

fn take_length(from: &mut &[u8]) -> Result<usize, InvalidRecipe> {
    usize::try_from(take_varint(from)?).map_err(|_| InvalidRecipe::NumberTooLarge)
}

/// Maps 0, -1, 1, -2 … to 0, 1, 2, 3 …, so that a small gap of either sign is a short varint.
fn zigzag(gap: i64) -> u64 {
    ((gap << 1) ^ (gap >> 63)).cast_unsigned()
}

fn unzigzag(number: u64) -> i64 {
    (number >> 1).cast_signed() ^ -(number & 1).cast_signed()
}

#[cfg(test)]
mod tests {
    use super::*;

    const GOLDEN: &[u8] = include_bytes!("golden/recipe-v1.bin");
    const SOURCE_BYTES: [u64; 2] = [1_000, 6_000_000_000];

    /// Returns a frame and its copied ranges, with two sources, an offset beyond 32 bits, a step back, and literals at both ends.
    fn example() -> (Vec<u8>, Vec<CopiedRange>) {
        let copies = vec![
            CopiedRange { at: 4, length: 200, source: 1, offset: 5_000_000_000 },
            CopiedRange { at: 204, length: 20, source: 0, offset: 64 },
            CopiedRange { at: 226, length: 12, source: 1, offset: 5_000_000_100 },
        ];
        let frame = [&b"head"[..], &[0; 220], b"..", &[0; 12], b"tail"].concat();
        (frame, copies)
    }

    #[test]
    fn version_1_is_read_and_written_as_it_was() {
        let (frame, copies) = example();

        assert_eq!(encode(&frame, &copies, SOURCE_BYTES.len()), GOLDEN);
        assert_eq!(decode(GOLDEN, frame.len(), &SOURCE_BYTES), Ok(Recipe { frame, copies }));
    }

    #[test]
    fn a_recipe_is_refused_for_another_chunk_and_other_sources() {
        let length = example().0.len();

        for wrong_length in [0, 100, length - 1, length + 1] {
            assert_eq!(
                decode(GOLDEN, wrong_length, &SOURCE_BYTES),
                Err(InvalidRecipe::WrongLength)
            );
        }
        for sources in [&[][..], &[83, SOURCE_BYTES[1]], &[1_000, 5_000_000_199]] {
            assert_eq!(decode(GOLDEN, length, sources), Err(InvalidRecipe::InvalidCopy));
        }
        for end in 0..GOLDEN.len() {
            assert!(decode(&GOLDEN[..end], length, &SOURCE_BYTES).is_err(), "cut at {end}");
        }

        let endless = [&[FORMAT][..], &[0xff; 10]].concat();
        assert_eq!(decode(&endless, 1, &[]), Err(InvalidRecipe::NumberTooLarge));
        assert_eq!(decode(&[2, 0], 0, &[]), Err(InvalidRecipe::UnknownFormat(2)));
    }
}
