//! Parses the value of a flag that has a few named choices.

use clap::builder::{PossibleValuesParser, TypedValueParser};

/// Parses an enum of a library, which does not know clap.
pub(crate) fn one_of<T: Copy + Send + Sync>(
    choices: &'static [(&str, T)],
) -> impl TypedValueParser<Value = T> {
    PossibleValuesParser::new(choices.iter().map(|(name, _)| *name)).try_map(|typed| {
        choices
            .iter()
            .find(|(name, _)| *name == typed)
            .map(|(_, value)| *value)
            .ok_or("invalid value")
    })
}
