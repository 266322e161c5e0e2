//! Settings of the whole cluster. The keys of durations end in `_ms`; other units are in the key `unit`.

use schemars::JsonSchema;
use serde::Serialize;
use vs_wire::v1;

/// Units of settings, as messages name them.
pub const MILLISECONDS: &str = "ms";

pub const BYTES_PER_SECOND: &str = "bytes_per_s";

pub const SWITCH: &str = "switch";

/// A setting of the cluster, with its default and its range.
#[derive(Debug, Serialize, JsonSchema)]
pub struct SettingRow {
    name: String,
    #[serde(flatten)]
    numbers: Numbers,
    is_set: bool,
    about: String,
    unit: String,
    /// In the response to a change, the risks of the new value.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<String>,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(untagged)]
enum Numbers {
    Duration { value_ms: u64, default_ms: u64, min_ms: u64, max_ms: u64 },
    Other { value: u64, default: u64, min: u64, max: u64 },
}

impl SettingRow {
    pub fn new(setting: &v1::Setting) -> Self {
        let v1::Setting { value, default, min, max, .. } = *setting;
        let numbers = match setting.unit.as_str() {
            MILLISECONDS => {
                Numbers::Duration { value_ms: value, default_ms: default, min_ms: min, max_ms: max }
            }
            _ => Numbers::Other { value, default, min, max },
        };
        Self {
            name: setting.name.clone(),
            numbers,
            is_set: setting.is_set,
            warnings: setting.warnings.clone(),
            about: setting.about.clone(),
            unit: setting.unit.clone(),
        }
    }
}
