//! Codes with parameters, stored where command version 3 stored a sentence.
//!
//! A code is stored as a string of JSON, such as `{"no_node":{"node":2}}`, so that nodes of version 3 can decode it.

/// Implements `Serialize` and `Deserialize` for an enum with `#[serde(remote = "Self")]` and a variant `Text`, which
/// takes sentences and the codes of newer builds as they are.
macro_rules! stored_as_text {
    ($name:ident) => {
        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if let Self::Text(text) = self {
                    return serializer.serialize_str(text);
                }
                let mut json = Vec::new();
                Self::serialize(self, &mut serde_json::Serializer::new(&mut json))
                    .map_err(serde::ser::Error::custom)?;
                serializer.serialize_str(&String::from_utf8_lossy(&json))
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let text = <String as serde::Deserialize>::deserialize(deserializer)?;
                let mut json = serde_json::Deserializer::from_str(&text);
                let code = Self::deserialize(&mut json).and_then(|code| json.end().map(|()| code));
                Ok(code.unwrap_or(Self::Text(text)))
            }
        }
    };
}
pub(super) use stored_as_text;
