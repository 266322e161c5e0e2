//! Finds what was edited after a recovery, which a restore must leave as it is.

use std::collections::BTreeSet;

use vs_core::error::Failure;
use vsd_core_state::meta::{
    TableError, View,
    table::{AuditFacts, AuditTarget, groups::GROUP_PREFIX},
};

/// Returns the accounts, groups and channels that were edited since the recovery.
pub(super) fn edited_since(
    view: &View<'_>,
    recovered_ms: u64,
) -> Result<BTreeSet<AuditTarget>, Failure> {
    let mut edited = BTreeSet::new();
    let mut after = None;
    loop {
        let mut page = view.audit(after)?;
        page.retain(|entry| entry.wall_ms >= recovered_ms);
        let Some(last) = page.last() else { return Ok(edited) };
        after = Some((last.wall_ms, last.id));

        for facts in page.iter().map(|entry| &entry.facts) {
            edited.extend(edited_by(view, facts)?);
        }
    }
}

fn edited_by(view: &View<'_>, facts: &AuditFacts) -> Result<BTreeSet<AuditTarget>, TableError> {
    if facts.outcome != "ok" || facts.who.is_empty() || facts.action.starts_with("Backup/") {
        return Ok(BTreeSet::new());
    }
    let mut targets = match &facts.targets {
        Some(targets) => targets.clone(),
        None => guess_target(view, &facts.subject)?.into_iter().collect(),
    };

    // Somebody who was removed cannot keep their account by using it.
    if let Some(own) = view.account_named(&facts.who)? {
        targets.remove(&AuditTarget::Account(own.id));
    }
    Ok(targets)
}

/// An entry from before command version 25 only begins with the name of its target. So does that of a
/// folder with the same name, which then keeps an account from being removed.
fn guess_target(view: &View<'_>, subject: &str) -> Result<Option<AuditTarget>, TableError> {
    let word = subject.split([' ', ',']).next().unwrap_or_default();
    if let Some(group) = word.strip_prefix(GROUP_PREFIX) {
        return Ok(view.group_named(group)?.map(|group| AuditTarget::Group(group.id)));
    }
    if let Some(account) = view.account_named(word)? {
        return Ok(Some(AuditTarget::Account(account.id)));
    }
    Ok(word.parse().ok().map(AuditTarget::Channel))
}
