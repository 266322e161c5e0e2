//! Decides which messages a notifier sends, and words them.

use std::collections::{BTreeMap, BTreeSet};

use vs_core::text::sanitize;

/// The most problems that a notifier keeps open. Further ones wait until some have ended.
const OPEN_PROBLEMS_MAX: usize = 100;
const HEADLINE_CHARS_MAX: usize = 150;
/// ntfy turns a message of more than 4,096 bytes into an attachment.
const DETAIL_BYTES_MAX: usize = 2_500;

/// One problem, as a notifier gets it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Notice {
    /// What is wrong, without the title of any video.
    pub what: String,
    pub what_with_titles: String,
    pub remedy: String,
    pub is_urgent: bool,
}

/// The result of one look at the library.
#[derive(Clone, Debug, Default)]
pub struct ProblemList {
    /// The problems by keys that stay the same while they last.
    pub problems: BTreeMap<String, Notice>,
    /// False just after a start or an election. A problem that is missing then may still exist.
    pub is_complete: bool,
    /// Whether heartbeat addresses may be called.
    pub is_all_well: bool,
}

impl ProblemList {
    /// Adds a problem, unless its topic has one that is as urgent. One that worsens is announced again.
    pub fn add(&mut self, topic: &str, notice: Notice) {
        let key = if notice.is_urgent { urgent_key(topic) } else { topic.to_owned() };
        self.problems.entry(key).or_insert(notice);
    }

    /// Whether a problem is over, and has not just become urgent.
    fn has_ended(&self, key: &str) -> bool {
        self.is_complete
            && !self.problems.contains_key(key)
            && !self.problems.contains_key(&urgent_key(key))
    }
}

fn urgent_key(topic: &str) -> String {
    format!("{topic}/urgent")
}

/// A message for a person.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Announcement {
    pub(super) subject: String,
    pub(super) body: String,
    pub(super) is_urgent: bool,
}

/// The beginning or the end of a problem.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Change {
    Began { key: String, notice: Notice },
    Ended { key: String, headline: String },
}

impl Change {
    pub(super) fn announcement(&self, with_titles: bool) -> Announcement {
        match self {
            Self::Began { notice, .. } => {
                let what =
                    sanitize(if with_titles { &notice.what_with_titles } else { &notice.what });
                let detail = &what[..what.floor_char_boundary(DETAIL_BYTES_MAX)];
                Announcement {
                    subject: format!("V-Stack: {}", headline(&what)),
                    body: format!("{detail}\n\nWhat to do: {}", sanitize(&notice.remedy)),
                    is_urgent: notice.is_urgent,
                }
            }
            Self::Ended { headline, .. } => Announcement {
                subject: format!("V-Stack, resolved: {headline}"),
                body: format!(
                    "This problem is resolved: {headline}\n\nRun `vsctl status` to check for others."
                ),
                is_urgent: false,
            },
        }
    }

    /// Records the change among the open problems.
    pub(super) fn apply_to(&self, open: &mut BTreeMap<String, String>) {
        match self {
            Self::Began { key, notice } => open.insert(key.clone(), headline(&notice.what)),
            Self::Ended { key, .. } => open.remove(key),
        };
    }
}

fn headline(what: &str) -> String {
    let line = sanitize(what);
    match line.char_indices().nth(HEADLINE_CHARS_MAX) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line,
    }
}

/// Finds the changes in successive lists. A change counts once two lists in a row have it, so that a
/// passing state sends nothing.
#[derive(Debug)]
pub(super) struct ChangeDetector {
    open: BTreeMap<String, String>,
    /// The keys in which the last list differed from `open`.
    unconfirmed: BTreeSet<String>,
}

impl ChangeDetector {
    pub(super) fn new(announced: BTreeMap<String, String>) -> Self {
        Self { open: announced, unconfirmed: BTreeSet::new() }
    }

    pub(super) fn observe(&mut self, list: &ProblemList) -> Vec<Change> {
        let seen_before = std::mem::take(&mut self.unconfirmed);
        let mut is_confirmed = |key: &String| {
            if !seen_before.contains(key) {
                self.unconfirmed.insert(key.clone());
            }
            seen_before.contains(key)
        };

        let mut changes = Vec::new();
        for (key, notice) in &list.problems {
            let has_room = self.open.len() + changes.len() < OPEN_PROBLEMS_MAX;
            if !self.open.contains_key(key) && is_confirmed(key) && has_room {
                changes.push(Change::Began { key: key.clone(), notice: notice.clone() });
            }
        }
        for (key, headline) in &self.open {
            if list.has_ended(key) && is_confirmed(key) {
                changes.push(Change::Ended { key: key.clone(), headline: headline.clone() });
            }
        }

        changes.iter().for_each(|change| change.apply_to(&mut self.open));
        changes
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each character is one list: `!` has the problem, `U` has it urgently, `.` has not, and `?` is incomplete.
    fn changes(lists: &str) -> String {
        let mut detector = ChangeDetector::new(BTreeMap::new());
        let mut found = String::new();
        for letter in lists.chars() {
            let mut list = ProblemList { is_complete: letter != '?', ..ProblemList::default() };
            if matches!(letter, '!' | 'U') {
                list.add("disk", Notice { is_urgent: letter == 'U', ..Notice::default() });
            }
            found.push(match detector.observe(&list).last() {
                Some(Change::Began { .. }) => 'B',
                Some(Change::Ended { .. }) => 'E',
                None => '-',
            });
        }
        found
    }

    #[test]
    fn a_problem_is_announced_once_at_each_end() {
        assert_eq!(changes(".!!!!....!!"), "--B---E---B");
    }

    #[test]
    fn a_problem_that_worsens_is_not_resolved() {
        assert_eq!(changes("!!UU!!.."), "-B-B-E-E");
    }

    #[test]
    fn a_passing_state_sends_nothing() {
        assert_eq!(changes("!.!.!!.!.!"), "-----B----");
    }

    #[test]
    fn an_incomplete_list_ends_no_problem() {
        assert_eq!(changes("!!???!"), "-B----");
    }

    #[test]
    fn a_title_appears_only_on_request() {
        let notice = Notice {
            what: "damage".into(),
            what_with_titles: "Wedding\r\nBcc: x".into(),
            ..Notice::default()
        };
        let change = Change::Began { key: String::new(), notice };
        assert!(!format!("{:?}", change.announcement(false)).contains("Wedding"));

        let subject = change.announcement(true).subject;
        assert!(subject.contains("Wedding") && !subject.contains(['\r', '\n']), "{subject:?}");
    }
}
