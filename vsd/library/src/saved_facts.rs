//! Reads the facts that a restore hands back without knowing them.

use vs_core::error::{ErrorCode, Failure};
use vs_library::naming::VideoFacts;
use vs_wire::v1;

/// Returns the typed facts of a request, completed by those in its JSON.
pub(crate) fn facts_of(
    typed: Option<v1::VideoFacts>,
    more_json: &str,
) -> Result<VideoFacts, Failure> {
    let typed = VideoFacts::from(typed.unwrap_or_default());
    if more_json.is_empty() {
        return Ok(typed);
    }

    let more = serde_json::from_str(more_json).map_err(|error| {
        Failure::new(ErrorCode::Invalid, "invalid saved metadata").because(error)
    })?;
    Ok(typed.or(more))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fact_that_the_client_does_not_know_is_restored() {
        let typed = v1::VideoFacts { year: Some(1999), ..Default::default() };
        let facts = facts_of(Some(typed), r#"{"edition":"Extended"}"#).expect("it is valid");

        assert_eq!((facts.year, facts.edition.as_deref()), (Some(1999), Some("Extended")));
    }
}
