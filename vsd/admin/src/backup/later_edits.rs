//! Finds what was edited after a recovery, which a restore must leave as it is.

use std::collections::BTreeSet;

use vs_core::error::Failure;
use vsd_core_state::meta::View;

/// Returns the accounts (`NAME`), groups (`group:NAME`) and channels (by id) that were edited since the recovery. They
/// have no time of their last change, but their entries in the audit log begin with that word.
pub(super) fn edited_since(
    view: &View<'_>,
    recovered_ms: u64,
) -> Result<BTreeSet<String>, Failure> {
    let mut names = BTreeSet::new();
    let mut after = None;
    loop {
        let mut page = view.audit(after)?;
        page.retain(|entry| entry.wall_ms >= recovered_ms);
        let Some(last) = page.last() else { return Ok(names) };
        after = Some((last.wall_ms, last.id));

        // Somebody who was removed cannot keep their account by using it.
        for facts in page.iter().map(|entry| &entry.facts) {
            let name = facts.subject.split([' ', ',']).next().unwrap_or_default();
            let is_by_another = !facts.who.is_empty() && facts.who != name;
            if facts.outcome == "ok" && is_by_another && !facts.action.starts_with("Backup/") {
                names.insert(name.to_owned());
            }
        }
    }
}
