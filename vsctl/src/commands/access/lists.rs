//! Parses the lists of names and folders that these commands take.

use clap::builder::{StringValueParser, TypedValueParser};

/// One item of a list with commas, where people type `ana, ben`.
pub(crate) fn list_item() -> impl TypedValueParser<Value = String> {
    StringValueParser::new().map(|item| item.trim().to_owned())
}
