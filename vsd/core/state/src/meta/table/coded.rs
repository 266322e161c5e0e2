//! Codes with parameters, stored where command version 3 stored a sentence.
//!
//! A code is stored as a string of JSON, such as `{"no_node":{"node":2}}`, so that nodes of version
//! 3 can decode it. One without parameters is stored as its bare name. A map, which some builds of
//! version 3 wrote, is read too.

/// Implements `Serialize` and `Deserialize` for an enum with `#[serde(remote = "Self")]` and a
/// variant `Text`, which takes sentences and the codes of newer builds as they are.
macro_rules! stored_as_text {
    ($name:ident) => {
        impl $name {
            /// Parses a stored code, with `Text` as the fallback. Not generic, so that the JSON
            /// parser is compiled once rather than for each decoder.
            #[inline(never)]
            fn from_stored(text: &str) -> Self {
                let mut json = serde_json::Deserializer::from_str(text);
                let code = Self::deserialize(&mut json).and_then(|code| json.end().map(|()| code));
                let bare = || {
                    Self::deserialize(serde::de::value::StrDeserializer::<serde_json::Error>::new(
                        text,
                    ))
                };
                code.or_else(|_| bare()).unwrap_or_else(|_| Self::Text(text.to_owned()))
            }
        }

        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if let Self::Text(text) = self {
                    return serializer.serialize_str(text);
                }
                let mut json = Vec::new();
                Self::serialize(self, &mut serde_json::Serializer::new(&mut json))
                    .map_err(serde::ser::Error::custom)?;
                serializer.serialize_str(String::from_utf8_lossy(&json).trim_matches('"'))
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                struct Stored;
                impl<'de> serde::de::Visitor<'de> for Stored {
                    type Value = $name;

                    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                        f.write_str("a code or a sentence")
                    }

                    fn visit_str<E>(self, text: &str) -> Result<$name, E> {
                        Ok($name::from_stored(text))
                    }

                    fn visit_map<A: serde::de::MapAccess<'de>>(
                        self,
                        map: A,
                    ) -> Result<$name, A::Error> {
                        $name::deserialize(serde::de::value::MapAccessDeserializer::new(map))
                    }
                }
                deserializer.deserialize_any(Stored)
            }
        }
    };
}
pub(super) use stored_as_text;
