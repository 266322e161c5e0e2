//! How a row is defined, and conversions that several kinds of rows use.

use std::{borrow::Cow, fmt};

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Serialize, Serializer};
use serde_json::Value;
use vs_core::{id::NodeId, limit::DEFAULT_WEIGHT_MILLI};
use vs_wire::v1;

/// None for an empty text, which means unknown in messages.
pub fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

/// Formats a node id as in `n3`.
pub fn node_name(id: u64) -> String {
    NodeId(id).to_string()
}

/// Returns the name of a redundancy scheme, such as `replicate(3)`, or the label of its tier. None if the message has no valid
/// scheme.
pub fn scheme_name(scheme: Option<&v1::Scheme>) -> Option<String> {
    let on_nodes =
        || vs_wire::scheme_from_wire(scheme.cloned()).ok().map(|scheme| scheme.to_string());
    tier_label(&scheme?.tier).or_else(on_nodes)
}

/// `tier:cold`, unless the name is empty.
pub(crate) fn tier_label(name: &str) -> Option<String> {
    (!name.is_empty()).then(|| format!("tier:{name}"))
}

/// Weight of a node, 1 for an ordinary one. None when the layout does not have the node.
pub fn weight(milli: u32) -> Option<f64> {
    (milli > 0).then(|| f64::from(milli) / f64::from(DEFAULT_WEIGHT_MILLI))
}

/// `part` as a fraction of `whole`, and 0 of nothing.
#[allow(clippy::cast_precision_loss, reason = "a share is shown to a tenth of a percent")]
pub fn share(part: u64, whole: u64) -> f64 {
    if whole == 0 { 0.0 } else { part as f64 / whole as f64 }
}

/// A time for programs: `2026-11-21T08:20:00Z`, with milliseconds if there are any.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Timestamp(pub(crate) jiff::Timestamp);

/// The time that is `at_ms` after 1970. None for 0, which means unknown in messages.
pub fn timestamp(at_ms: impl Into<Option<u64>>) -> Option<Timestamp> {
    let at_ms = at_ms.into().filter(|at_ms| *at_ms > 0)?;
    jiff::Timestamp::from_millisecond(i64::try_from(at_ms).ok()?).ok().map(Timestamp)
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

impl Serialize for Timestamp {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl JsonSchema for Timestamp {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Timestamp".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({ "type": "string", "format": "date-time" })
    }
}

/// The time of a key in milliseconds since 1970.
pub fn time_ms(row: &Value, key: &str) -> Option<u64> {
    let at: jiff::Timestamp = row.get(key)?.as_str()?.parse().ok()?;
    u64::try_from(at.as_millisecond()).ok()
}

/// The keys of a row that always has all of them.
pub fn keys<T: Serialize + Default>() -> Vec<String> {
    match serde_json::to_value(T::default()) {
        Ok(Value::Object(row)) => row.into_iter().map(|(key, _)| key).collect(),
        _ => Vec::new(),
    }
}

/// Defines a row: each JSON key with its type and its value. `new` makes a row from the parameters.
#[macro_export]
macro_rules! json_row {
    ($(#[$doc:meta])* $vis:vis struct $name:ident($($parameter:ident: $source:ty),*) {
        $($(#[$attribute:meta])* $key_vis:vis $key:ident: $type:ty = $value:expr,)*
    }) => {
        $(#[$doc])*
        #[derive(Clone, Debug, Default, serde::Serialize)]
        $vis struct $name {
            $($(#[$attribute])* $key_vis $key: $type,)*
        }

        impl $name {
            $vis fn new($($parameter: $source),*) -> Self {
                Self { $($key: $value,)* }
            }
        }
    };
}
pub use json_row as row;
