//! The question before videos go to the trash that other uploaded folders contain.

use axum::response::Response;
use serde::Serialize;
use vs_core::error::Failure;
use vsd_base::call::Call;
use vsd_library::videos::change::Change;

use super::forms::Question;
use crate::state::Gateway;

/// The most videos that the question names.
const NAMED_MAX: usize = 10;

/// Returns the page that asks, or `None` if no other folder has any of the videos. Its button posts `confirmed`.
pub(crate) async fn ask(
    gateway: &Gateway,
    call: &Call,
    videos: &[String],
    back: &str,
    confirmed: &(impl Serialize + Sync),
) -> Result<Option<Response>, Failure> {
    let mut sentences = Vec::new();
    for id in videos {
        let planned = gateway.library().change(call, id, Change::Trash, true).await?;
        sentences.extend(
            planned.other_folders_text().map(|folders| format!("“{}”: {folders}", planned.title)),
        );
    }
    if sentences.is_empty() {
        return Ok(None);
    }

    if let more @ 1.. = sentences.len().saturating_sub(NAMED_MAX) {
        sentences.splice(NAMED_MAX.., [format!("The same holds for {more} more")]);
    }
    let consequence = &sentences.join(". ");
    let question =
        Question { title: "Move to the trash?", consequence, yes: "Move to the trash", back };
    Ok(Some(question.ask(call, confirmed)))
}
