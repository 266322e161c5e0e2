//! The rows of a table as a backup stores them. Only the node understands their values.

use serde::{Deserialize, Serialize, de::DeserializeOwned};
use serde_json::Value;
use vs_core::error::{ErrorCode, Failure};
use vs_wire::v1;

/// The tables that the user can name rows of, apart from those that exports have too.
pub(crate) const ACCOUNTS: &str = "account";
pub(crate) const CHANNELS: &str = "channel";
pub(crate) const LINKS: &str = "link";

/// A [`v1::SavedRow`] in a backup.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Row {
    pub(crate) key: String,
    pub(crate) value: Value,
    #[serde(skip_serializing_if = "is_zero")]
    pub(crate) edited: u64,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) name: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(crate) video: String,
    /// Whether the library no longer had it at the last run.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_removed: bool,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

impl Row {
    pub(crate) fn new(key: String, value: &impl Serialize) -> Self {
        Self { key, value: serde_json::json!(value), ..Self::default() }
    }

    pub(crate) fn from_wire(row: v1::SavedRow) -> Result<Self, Failure> {
        let value = row.value_json.parse();
        let value = value
            .map_err(|_| Failure::new(ErrorCode::Internal, "the server sent an invalid row"))?;
        Ok(Self {
            key: row.key,
            value,
            edited: row.edited,
            name: row.name,
            video: row.video,
            is_removed: false,
        })
    }

    pub(crate) fn to_wire(&self) -> v1::SavedRow {
        v1::SavedRow {
            key: self.key.clone(),
            value_json: self.value.to_string(),
            edited: self.edited,
            ..Default::default()
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Table {
    pub(crate) rows: Vec<Row>,
    /// The ids of the rows that its library has deleted.
    pub(crate) tombstones: Vec<String>,
}

impl Table {
    /// Lists the rows that the library had at the last run.
    pub(crate) fn present_rows(&self) -> impl Iterator<Item = &Row> {
        self.rows.iter().filter(|row| !row.is_removed)
    }

    /// Decodes the values of a table that exports have too.
    pub(crate) fn values<T: DeserializeOwned>(&self) -> Result<Vec<T>, Failure> {
        let values = self.present_rows().map(|row| T::deserialize(&row.value));
        values.collect::<Result<_, _>>().map_err(|error| {
            Failure::new(ErrorCode::NotSupported, "cannot read a row of another release")
                .because(error)
        })
    }
}

/// The library that a table was saved from, and where its history stood.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Origin {
    pub(crate) cluster: String,
    pub(crate) incarnation: u64,
    pub(crate) checkpoint: String,
    /// By the clock of the server.
    pub(crate) saved_at_ms: u64,
}

/// A table as it was read from a backup.
#[derive(Clone, Debug, Default)]
pub(crate) struct StoredTable {
    pub(crate) table: Table,
    pub(crate) origin: Origin,
    /// Whether it has every row that its library had at `origin`, so that the absence of one means something.
    pub(crate) is_whole: bool,
}
