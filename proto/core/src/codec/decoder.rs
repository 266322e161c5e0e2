//! Hands MessagePack to serde.
//!
//! rmp-serde writes these bytes and could read them too. But its whole parser is generic, and was
//! compiled again for each of 400 stored types and names of fields, which was more than half of the
//! code of the daemon's cores. Here only the last step is generic, and a struct, a name and an enum are
//! each accepted only in the form in which they are written. The tests compare the two readers.

use std::fmt::Display;

use serde::{
    Deserializer,
    de::{
        self, DeserializeSeed, EnumAccess, MapAccess, SeqAccess, VariantAccess, Visitor,
        value::{BorrowedStrDeserializer, SeqDeserializer},
    },
    forward_to_deserialize_any,
};

use super::tokens::{Malformed, Token, Tokens};

/// How deep containers may be nested. Each level takes stack.
pub(super) const DEPTH_MAX: u32 = 64;

impl de::Error for Malformed {
    fn custom<T: Display>(message: T) -> Self {
        Self(message.to_string())
    }
}

/// A serde deserializer over the bytes of one value.
#[derive(Debug)]
pub(super) struct Decoder<'de> {
    tokens: Tokens<'de>,
    depth: u32,
}

impl<'de> Decoder<'de> {
    pub(super) fn new(bytes: &'de [u8]) -> Self {
        Self { tokens: Tokens { rest: bytes }, depth: 0 }
    }

    pub(super) fn is_at_end(&self) -> bool {
        self.tokens.rest.is_empty()
    }

    /// Goes into a container that has so many values, or pairs.
    fn enter(&mut self, items: u32) -> Result<Container<'_, 'de>, Malformed> {
        if self.depth == DEPTH_MAX {
            return Err(Malformed(format!("values are nested more than {DEPTH_MAX} deep")));
        }
        self.depth += 1;
        Ok(Container { decoder: self, items_left: items })
    }

    fn enter_map(&mut self) -> Result<Container<'_, 'de>, Malformed> {
        match self.tokens.read()? {
            Token::Map(pairs) => self.enter(pairs),
            other => Err(unexpected(other, "a map")),
        }
    }

    fn read_name(&mut self) -> Result<&'de str, Malformed> {
        match self.tokens.read()? {
            Token::Text(name) => Ok(name),
            other => Err(unexpected(other, "a name")),
        }
    }

    /// A variant without data is its name. Any other is a map from its name to its data.
    fn read_variant(&mut self) -> Result<Variant<'_, 'de>, Malformed> {
        match self.tokens.read()? {
            Token::Text(name) => Ok(Variant { name, data: None }),
            Token::Map(1) => {
                let name = self.read_name()?;
                Ok(Variant { name, data: Some(self.enter(0)?) })
            }
            other => Err(unexpected(other, "a variant")),
        }
    }
}

/// Names only the kind of a token, since its content may be long or secret.
fn unexpected(found: Token<'_>, expected: &str) -> Malformed {
    let found = match found {
        Token::Nil => "nil",
        Token::Bool(_) => "a boolean",
        Token::Unsigned(_) | Token::Signed(_) | Token::Float(_) => "a number",
        Token::Text(_) => "a string",
        Token::Bytes(_) => "bytes",
        Token::Array(_) => "an array",
        Token::Map(_) => "a map",
    };
    Malformed(format!("found {found}, expected {expected}"))
}

impl<'de> Deserializer<'de> for &mut Decoder<'de> {
    type Error = Malformed;

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        match self.tokens.read()? {
            Token::Nil => visitor.visit_unit(),
            Token::Bool(value) => visitor.visit_bool(value),
            Token::Unsigned(number) => visitor.visit_u64(number),
            Token::Signed(number) => visitor.visit_i64(number),
            Token::Float(number) => visitor.visit_f64(number),
            Token::Text(text) => visitor.visit_borrowed_str(text),
            Token::Bytes(bytes) => visitor.visit_borrowed_bytes(bytes),
            Token::Array(values) => self.enter(values)?.visit_as_array(visitor),
            Token::Map(pairs) => self.enter(pairs)?.visit_as_map(visitor),
        }
    }

    forward_to_deserialize_any! {
        bool u8 u16 u32 u64 i8 i16 i32 i64 f32 f64 char str string bytes byte_buf unit ignored_any
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        if self.tokens.skip_nil() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        visitor.visit_borrowed_str(self.read_name()?)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        match self.tokens.read()? {
            Token::Array(values) => self.enter(values)?.visit_as_array(visitor),
            // A field may have been written as bytes, and be a list of numbers in this release.
            Token::Bytes(bytes) => {
                SeqDeserializer::new(bytes.iter().copied()).deserialize_any(visitor)
            }
            other => Err(unexpected(other, "an array")),
        }
    }

    fn deserialize_tuple<V: Visitor<'de>>(
        self,
        _length: usize,
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Malformed> {
        self.enter_map()?.visit_as_map(visitor)
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        self.deserialize_map(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _length: usize,
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _name: &'static str,
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        match self.tokens.read()? {
            Token::Array(0) | Token::Nil => visitor.visit_unit(),
            other => Err(unexpected(other, "an empty array")),
        }
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _name: &'static str,
        _variants: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        visitor.visit_enum(self.read_variant()?)
    }
}

/// An array or a map that is being read.
#[derive(Debug)]
struct Container<'a, 'de> {
    decoder: &'a mut Decoder<'de>,
    items_left: u32,
}

impl<'de> Container<'_, 'de> {
    fn visit_as_array<V: Visitor<'de>>(mut self, visitor: V) -> Result<V::Value, Malformed> {
        let value = visitor.visit_seq(&mut self)?;
        self.leave().map(|()| value)
    }

    fn visit_as_map<V: Visitor<'de>>(mut self, visitor: V) -> Result<V::Value, Malformed> {
        let value = visitor.visit_map(&mut self)?;
        self.leave().map(|()| value)
    }

    /// Items that the visitor has left would be read as the values after the container.
    fn leave(self) -> Result<(), Malformed> {
        if self.items_left > 0 {
            return Err(Malformed(format!("{} more items than expected", self.items_left)));
        }
        self.decoder.depth -= 1;
        Ok(())
    }

    fn next<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Malformed> {
        if self.items_left == 0 {
            return Ok(None);
        }
        self.items_left -= 1;
        seed.deserialize(&mut *self.decoder).map(Some)
    }

    /// Every item takes at least a byte, so a damaged count cannot reserve much memory.
    fn items_left_max(&self) -> usize {
        self.decoder.tokens.rest.len().min(self.items_left as usize)
    }
}

impl<'de> SeqAccess<'de> for Container<'_, 'de> {
    type Error = Malformed;

    fn next_element_seed<T: DeserializeSeed<'de>>(
        &mut self,
        seed: T,
    ) -> Result<Option<T::Value>, Malformed> {
        self.next(seed)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.items_left_max())
    }
}

impl<'de> MapAccess<'de> for Container<'_, 'de> {
    type Error = Malformed;

    fn next_key_seed<K: DeserializeSeed<'de>>(
        &mut self,
        seed: K,
    ) -> Result<Option<K::Value>, Malformed> {
        self.next(seed)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Malformed> {
        seed.deserialize(&mut *self.decoder)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.items_left_max())
    }
}

/// A variant of an enum whose name has been read.
#[derive(Debug)]
struct Variant<'a, 'de> {
    name: &'de str,
    /// The map whose one value is next, unless the variant was written as its bare name.
    data: Option<Container<'a, 'de>>,
}

impl<'a, 'de> Variant<'a, 'de> {
    fn into_data(self) -> Result<Container<'a, 'de>, Malformed> {
        self.data.ok_or_else(|| Malformed(format!("the variant `{}` has no data", self.name)))
    }
}

impl<'de> EnumAccess<'de> for Variant<'_, 'de> {
    type Error = Malformed;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Malformed> {
        Ok((seed.deserialize(BorrowedStrDeserializer::new(self.name))?, self))
    }
}

impl<'de> VariantAccess<'de> for Variant<'_, 'de> {
    type Error = Malformed;

    fn unit_variant(self) -> Result<(), Malformed> {
        let Some(data) = self.data else { return Ok(()) };
        match data.decoder.tokens.read()? {
            Token::Nil => data.leave(),
            other => Err(unexpected(other, "a variant without data")),
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Malformed> {
        let data = self.into_data()?;
        let value = seed.deserialize(&mut *data.decoder)?;
        data.leave().map(|()| value)
    }

    fn tuple_variant<V: Visitor<'de>>(
        self,
        _length: usize,
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        let data = self.into_data()?;
        let value = data.decoder.deserialize_seq(visitor)?;
        data.leave().map(|()| value)
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Malformed> {
        let data = self.into_data()?;
        let value = data.decoder.deserialize_map(visitor)?;
        data.leave().map(|()| value)
    }
}
