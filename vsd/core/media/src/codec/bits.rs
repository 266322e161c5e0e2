//! Reads the headers of codecs bit by bit. Every read is `None` past the end.

#[derive(Debug)]
pub struct Bits<'a> {
    bytes: &'a [u8],
    position: usize,
}

impl<'a> Bits<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, position: 0 }
    }

    pub fn flag(&mut self) -> Option<bool> {
        let byte = self.bytes.get(self.position / 8)?;
        let is_set = byte & (0x80 >> (self.position % 8)) != 0;
        self.position += 1;
        Some(is_set)
    }

    /// A number of at most 32 bits.
    pub fn number(&mut self, bits: u32) -> Option<u32> {
        (0..bits).try_fold(0, |number, _| Some(number << 1 | u32::from(self.flag()?)))
    }

    pub(crate) fn skip(&mut self, bits: u32) {
        self.position += bits as usize;
    }

    /// An unsigned Exp-Golomb code. A signed one has the same length.
    pub fn golomb(&mut self) -> Option<u32> {
        for zeros in 0..u32::BITS {
            if self.flag()? {
                return Some((1 << zeros) - 1 + self.number(zeros)?);
            }
        }
        None
    }

    pub(crate) fn skip_golombs(&mut self, count: u32) -> Option<()> {
        (0..count).try_for_each(|_| self.golomb().map(drop))
    }
}
