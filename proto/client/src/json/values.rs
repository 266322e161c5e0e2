//! How a row is defined, and conversions that several kinds of rows use.

use serde::Serialize;
use serde_json::Value;
use vs_core::{id::NodeId, limit::DEFAULT_WEIGHT_MILLI};
use vs_wire::v1;

/// None for an empty text, which means unknown in messages.
pub fn non_empty(text: &str) -> Option<String> {
    (!text.is_empty()).then(|| text.to_owned())
}

pub fn node_name(id: u64) -> String {
    NodeId(id).to_string()
}

pub fn scheme_name(scheme: Option<v1::Scheme>) -> Option<String> {
    vs_wire::scheme_from_wire(scheme).ok().map(|scheme| scheme.to_string())
}

/// Weight of a node, 1 for an ordinary one. None when the layout does not have the node.
pub fn weight(milli: u32) -> Option<f64> {
    (milli > 0).then(|| f64::from(milli) / f64::from(DEFAULT_WEIGHT_MILLI))
}

#[allow(clippy::cast_precision_loss, reason = "a share is shown to a tenth of a percent")]
pub fn share(part: u64, whole: u64) -> f64 {
    if whole == 0 { 0.0 } else { part as f64 / whole as f64 }
}

/// A time for programs: `2026-11-21T08:20:00Z`, with milliseconds if there are any. None for 0, which means unknown.
pub fn timestamp(at_ms: impl Into<Option<u64>>) -> Option<String> {
    let at_ms = at_ms.into().filter(|at_ms| *at_ms > 0)?;
    Some(jiff::Timestamp::from_millisecond(i64::try_from(at_ms).ok()?).ok()?.to_string())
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
