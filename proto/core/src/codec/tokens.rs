//! Splits MessagePack into tokens. Nothing here is generic, so it is compiled once.

use rmp::Marker;

/// Why bytes are not the value that was asked for.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(super) struct Malformed(pub(super) String);

/// A plain value, or the beginning of a container.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Token<'a> {
    Nil,
    Bool(bool),
    Unsigned(u64),
    Signed(i64),
    Float(f64),
    Text(&'a str),
    Bytes(&'a [u8]),
    /// The start of an array with this many values.
    Array(u32),
    /// The start of a map with this many key-value pairs.
    Map(u32),
}

/// The bytes that are not read yet.
#[derive(Debug)]
pub(super) struct Tokens<'a> {
    pub(super) rest: &'a [u8],
}

impl<'a> Tokens<'a> {
    /// Reads the next token.
    pub(super) fn read(&mut self) -> Result<Token<'a>, Malformed> {
        let [marker] = self.take()?;

        Ok(match Marker::from_u8(marker) {
            Marker::Null => Token::Nil,
            Marker::True => Token::Bool(true),
            Marker::False => Token::Bool(false),

            Marker::FixPos(number) => Token::Unsigned(number.into()),
            Marker::U8 => Token::Unsigned(self.take_u8()?.into()),
            Marker::U16 => Token::Unsigned(self.take_u16()?.into()),
            Marker::U32 => Token::Unsigned(self.take_u32()?.into()),
            Marker::U64 => Token::Unsigned(u64::from_be_bytes(self.take()?)),

            Marker::FixNeg(number) => Token::Signed(number.into()),
            Marker::I8 => Token::Signed(i8::from_be_bytes(self.take()?).into()),
            Marker::I16 => Token::Signed(i16::from_be_bytes(self.take()?).into()),
            Marker::I32 => Token::Signed(i32::from_be_bytes(self.take()?).into()),
            Marker::I64 => Token::Signed(i64::from_be_bytes(self.take()?)),

            Marker::F32 => Token::Float(f32::from_be_bytes(self.take()?).into()),
            Marker::F64 => Token::Float(f64::from_be_bytes(self.take()?)),

            Marker::FixStr(length) => self.take_text(length.into())?,
            Marker::Str8 => self.take_u8().and_then(|length| self.take_text(length))?,
            Marker::Str16 => self.take_u16().and_then(|length| self.take_text(length))?,
            Marker::Str32 => self.take_u32().and_then(|length| self.take_text(length))?,

            Marker::Bin8 => {
                Token::Bytes(self.take_u8().and_then(|length| self.take_slice(length))?)
            }
            Marker::Bin16 => {
                Token::Bytes(self.take_u16().and_then(|length| self.take_slice(length))?)
            }
            Marker::Bin32 => {
                Token::Bytes(self.take_u32().and_then(|length| self.take_slice(length))?)
            }

            Marker::FixArray(values) => Token::Array(values.into()),
            Marker::Array16 => Token::Array(self.take_u16()?),
            Marker::Array32 => Token::Array(self.take_u32()?),

            Marker::FixMap(pairs) => Token::Map(pairs.into()),
            Marker::Map16 => Token::Map(self.take_u16()?),
            Marker::Map32 => Token::Map(self.take_u32()?),

            // The rest are extension types, which no release writes, and one byte that MessagePack
            // does not use.
            _ => return Err(Malformed(format!("invalid marker byte {marker:#04x}"))),
        })
    }

    /// Reads the next token only if it is nil, and returns whether it was.
    pub(super) fn skip_nil(&mut self) -> bool {
        let after_nil = self.rest.strip_prefix(&[Marker::Null.to_u8()]);
        self.rest = after_nil.unwrap_or(self.rest);
        after_nil.is_some()
    }

    fn take<const N: usize>(&mut self) -> Result<[u8; N], Malformed> {
        let (bytes, rest) = self.rest.split_first_chunk().ok_or_else(cut_off)?;
        self.rest = rest;
        Ok(*bytes)
    }

    fn take_u8(&mut self) -> Result<u32, Malformed> {
        Ok(u8::from_be_bytes(self.take()?).into())
    }

    fn take_u16(&mut self) -> Result<u32, Malformed> {
        Ok(u16::from_be_bytes(self.take()?).into())
    }

    fn take_u32(&mut self) -> Result<u32, Malformed> {
        Ok(u32::from_be_bytes(self.take()?))
    }

    fn take_slice(&mut self, length: u32) -> Result<&'a [u8], Malformed> {
        self.rest.split_off(..length as usize).ok_or_else(cut_off)
    }

    fn take_text(&mut self, length: u32) -> Result<Token<'a>, Malformed> {
        let text = str::from_utf8(self.take_slice(length)?);
        text.map(Token::Text)
            .map_err(|error| Malformed(format!("a string is not valid UTF-8: {error}")))
    }
}

fn cut_off() -> Malformed {
    Malformed("the value is truncated".to_owned())
}
