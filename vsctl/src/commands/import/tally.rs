//! Says what has become of each entry of a list.
//!
//! Invariant: each listed entry gets exactly one status, and each error of yt-dlp is in a status or is returned.

use std::collections::{HashMap, HashSet};

use super::{
    availability::Unavailable, entry::Entry, entry_status::EntryStatus, known::ImportIndex,
    yt_dlp::RunOutcome,
};

/// Gives the listed entries the ids that they got when they were opened, and adds those that were not listed. A listed page
/// with several videos gives way to those.
pub(super) fn merge(mut listed: Vec<Entry>, opened: Vec<Entry>) -> Vec<Entry> {
    let with_id = opened.iter().filter(|entry| entry.final_source().is_some());
    let opened_pages =
        HashSet::<String>::from_iter(with_id.filter_map(Entry::page).map(str::to_owned));

    let mut known = HashSet::<String>::from_iter(
        listed.iter().filter_map(|entry| Some(entry.final_source()?.line())),
    );
    let without_id = listed.iter().enumerate().filter(|(_, entry)| entry.final_source().is_none());
    let mut waiting =
        HashMap::<_, _>::from_iter(without_id.map(|(at, entry)| (entry.position(), at)));

    for entry in opened {
        // Only its own page may show that an entry is not available.
        if entry.unavailable().is_some()
            && let Some(same) = listed.iter_mut().find(|other| other.may_be(&entry))
        {
            *same = entry;
            continue;
        }

        let Some(source) = entry.final_source() else { continue };
        let is_new = known.insert(source.line());
        match waiting.remove(&entry.position()) {
            Some(at) => listed[at] = entry,
            None if is_new => listed.push(entry),
            None => {}
        }
    }

    listed.retain(|entry| {
        entry.final_source().is_some() || !opened_pages.contains(entry.linked_page())
    });
    listed
}

/// Returns the status of each entry, and takes the errors that explain one out of `run`.
pub(super) fn statuses(
    entries: &[Entry],
    known: &ImportIndex,
    run: &mut RunOutcome,
) -> Vec<EntryStatus> {
    let explained = Vec::from_iter(entries.iter().map(|entry| {
        let settled = entry.final_source().and_then(|source| known.status_of(&source));
        settled.or_else(|| status_by_site(entry, &mut run.errors))
    }));

    // The error of a download names no video. Errors come in the order of the list.
    let statuses = explained.into_iter().map(|status| match status {
        Some(status) => status,
        None if run.is_aborted => EntryStatus::NotTried,
        None if run.errors.is_empty() => EntryStatus::Filtered,
        None => EntryStatus::Failed(run.errors.remove(0)),
    });
    statuses.collect()
}

fn status_by_site(entry: &Entry, errors: &mut Vec<String>) -> Option<EntryStatus> {
    let Some(at) = errors.iter().position(|error| entry.is_named_in(error)) else {
        return entry.unavailable().map(EntryStatus::Unavailable);
    };
    let error = errors.remove(at);
    match Unavailable::of_error(&error) {
        Some(reason) if entry.is_in_list() => Some(EntryStatus::Unavailable(reason)),
        _ => Some(EntryStatus::Failed(error)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn entry(id: &str, live_status: &str) -> Entry {
        let fields = json!({ "id": id, "ie_key": "Youtube", "playlist_id": "p", "live_status": live_status });
        serde_json::from_value(fields).expect("it is valid")
    }

    #[test]
    fn each_entry_gets_its_own_error() {
        let entries = [entry("a", ""), entry("b", "is_upcoming"), entry("c", ""), entry("d", "")];
        let mut run = RunOutcome {
            errors: vec!["HTTP Error 403".to_owned(), "[youtube] c: Private video".to_owned()],
            ..RunOutcome::default()
        };

        let wanted = [
            EntryStatus::Failed("HTTP Error 403".to_owned()),
            EntryStatus::Unavailable(Unavailable::Scheduled),
            EntryStatus::Unavailable(Unavailable::Private),
            EntryStatus::Filtered,
        ];
        assert_eq!(statuses(&entries, &ImportIndex::default(), &mut run), wanted);
    }

    #[test]
    fn an_entry_that_turns_out_to_be_live_is_not_available() {
        let entries = merge(vec![entry("a", ""), entry("b", "")], vec![entry("b", "is_live")]);
        assert_eq!(
            statuses(&entries, &ImportIndex::default(), &mut RunOutcome::default()),
            [EntryStatus::Filtered, EntryStatus::Unavailable(Unavailable::Running)]
        );
    }

    #[test]
    fn what_follows_an_abort_is_not_taken_for_filtered() {
        let mut run = RunOutcome { is_aborted: true, ..RunOutcome::default() };
        assert_eq!(
            statuses(&[entry("a", "")], &ImportIndex::default(), &mut run),
            [EntryStatus::NotTried]
        );
    }
}
